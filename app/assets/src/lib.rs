//! The built web assets: scripts, WebAssembly and styles.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::io::{self, Read as _};
use std::sync::{Arc, Mutex, OnceLock};

use brotli_decompressor::Decompressor;
use flate2::{Compression, read::GzEncoder};
use rust_embed::Embed;
pub use rust_embed::EmbeddedFile;

/// The Brotli files of `app/web/dist`: embedded in a release build, read from disk in a debug build.
#[derive(Embed)]
#[folder = "../web/dist"]
#[allow_missing = true]
struct Stored;

/// The assets, each as `NAME`, `NAME.br` and `NAME.gz`.
pub struct Site;

impl Site {
    /// Only `NAME.br` is stored. The first call for another form blocks while it is made, and every
    /// form has the metadata of the stored file.
    pub fn get(name: &str) -> Option<EmbeddedFile> {
        type Slot = Arc<OnceLock<Option<Vec<u8>>>>;
        // Keyed by content, because a debug build's files change while it runs.
        static FORMS: Mutex<BTreeMap<([u8; 32], bool), Slot>> = Mutex::new(BTreeMap::new());

        if name.ends_with(".br") {
            return Stored::get(name);
        }
        let (name, is_gzip) = name.strip_suffix(".gz").map_or((name, false), |name| (name, true));
        let EmbeddedFile { data, metadata } = Stored::get(&format!("{name}.br"))?;
        let slot = FORMS.lock().ok()?.entry((metadata.sha256_hash(), is_gzip)).or_default().clone();
        let form = slot.get_or_init(|| recode(&data, is_gzip).ok()).clone()?;
        Some(EmbeddedFile { data: form.into(), metadata })
    }

    /// The names of the assets, without the suffix of an encoding.
    pub fn iter() -> impl Iterator<Item = Cow<'static, str>> + 'static {
        Stored::iter().filter_map(|name| Some(Cow::Owned(name.strip_suffix(".br")?.to_owned())))
    }
}

fn recode(brotli: &[u8], is_gzip: bool) -> io::Result<Vec<u8>> {
    let (mut plain, mut bytes) = (Decompressor::new(brotli, 8_192), Vec::new());
    if is_gzip {
        GzEncoder::new(plain, Compression::default()).read_to_end(&mut bytes)?;
    } else {
        plain.read_to_end(&mut bytes)?;
    }
    Ok(bytes)
}

/// The script that renders charts on the server, or `None` if this build lacks it.
pub fn chart_script() -> Option<Vec<u8>> {
    chart_script::get().map(<[u8]>::to_vec)
}
