//! Tests of matching and correcting. `tests/lab/traps.test.mjs` runs the catalog on real servers.

#![expect(clippy::expect_used, reason = "test helpers")]

mod catalog;
mod nesting;
mod patterns;
mod precision;

use std::fs;
use std::path::{Path, PathBuf};
use traps::{QueryResult, Tree, built_in};

fn locate(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(path)
}

fn read(path: &str) -> String {
    fs::read_to_string(locate(path)).expect(path)
}

/// Parses a language name, a space and a query.
fn parse(line: &str) -> Tree {
    let (language, text) = line.split_once(' ').expect(line);
    Tree::parse(language.parse().expect(line), text, Some(15)).expect(line)
}

fn list_raised(tree: &Tree, result: QueryResult<'_>) -> Vec<&'static str> {
    let raised = built_in().iter().filter(|trap| trap.is_raised(tree, result));
    raised.map(|trap| trap.id.as_str()).collect()
}
