//! Loads the files of `tests/samples` for the Rust tests of a crate in `crates/`.

use evidence::time::Micros;
use std::io::Read;

/// 1 January 2027, after all samples.
pub const NOW: Micros = Micros(1_798_761_600_000_000);

pub fn load(name: &str) -> Vec<u8> {
    std::fs::read(format!("{}/../../tests/samples/{name}", env!("CARGO_MANIFEST_DIR"))).expect(name)
}

pub fn load_text(name: &str) -> String {
    let (bytes, mut text) = (load(name), String::new());
    if !name.ends_with(".gz") {
        return String::from_utf8(bytes).expect(name);
    }
    flate2::read::GzDecoder::new(bytes.as_slice()).read_to_string(&mut text).expect(name);
    text
}
