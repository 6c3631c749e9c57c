//! Loads recorded responses from `tests/samples`.

use std::path::{Path, PathBuf};

pub fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/samples")
}

/// Panics if the sample is missing.
pub fn load(name: &str) -> Vec<u8> {
    let path = folder().join(name);
    std::fs::read(&path)
        .unwrap_or_else(|error| panic!("cannot read the sample {}: {error}", path.display()))
}

/// Lists the JSON files in `directory` as `directory/name.json`.
pub fn list(directory: &str) -> Vec<String> {
    let entries =
        std::fs::read_dir(folder().join(directory)).expect("the samples are part of the checkout");
    let names = entries
        .map(|entry| entry.expect("readable").file_name().into_string().expect("plain names"));
    let mut names: Vec<String> = names
        .filter(|name| name.ends_with(".json"))
        .map(|name| format!("{directory}/{name}"))
        .collect();
    names.sort();
    names
}
