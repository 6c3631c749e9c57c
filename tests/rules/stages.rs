//! The direction of imports between the layers of a crate, and between the stages of What changed.

use crate::features::leading_name;
use crate::{assert_no_violations, read_text, tracked_files};
use std::collections::BTreeSet;
use std::path::Path;

/// The table that opens the `lib.rs` of each of these crates gives the order of its layers.
const LAYERED_CRATES: [&str; 8] = [
    "evidence",
    "ledger",
    "file-readers",
    "analysis",
    "numbers",
    "scan",
    "core-services",
    "workflows",
];

const FOLDER: &str = "crates/scan/src/changes";
/// In order. Any other module in the folder is a driver, which may import them all.
const STAGES: [&str; 6] = ["fetch", "interpret", "measure", "find", "word", "relate"];

#[test]
fn no_layer_of_a_crate_imports_a_later_one() {
    let files = tracked_files();
    let mut violations = Vec::new();
    for name in LAYERED_CRATES {
        let folder = Path::new("crates").join(name).join("src");
        let crate_root = read_text(&folder.join("lib.rs"));
        let layers = list_layers(&crate_root);
        for path in &files {
            let Ok(inner) = path.strip_prefix(&folder) else { continue };
            let inner = inner.to_string_lossy();
            let layer = leading_name(&inner);
            if layer == "lib" || inner.contains("tests") {
                continue;
            }
            assert!(layers.contains(&layer), "add `{layer}` to the table in {name}'s lib.rs");
            for module in list_upward_imports(&layers, &inner, &read_text(path)) {
                violations.push(format!("{}: crate::{module}", path.display()));
            }
        }
    }
    assert_no_violations("import each item from its own or an earlier layer", violations);
}

#[test]
fn a_layer_may_import_neither_a_later_one_nor_an_alias() {
    let layers = list_layers("//! | Module |\n//! | [`id`] |\n//! | `model` |\n//! | `view` |");
    let source = "use crate::id::Slug; use crate::{failed, view::Page}; use super::super::view;
        use crate::state::State; use super::event::Event;
        /// See [`crate::view`].";
    assert_eq!(list_upward_imports(&layers, "model/item.rs", source), ["view", "view", "state"]);
}

#[test]
fn no_stage_of_what_changed_imports_a_later_one() {
    let mut modules = BTreeSet::new();
    let mut violations = Vec::new();
    for path in tracked_files() {
        let Ok(inner) = path.strip_prefix(FOLDER) else { continue };
        let inner = inner.to_string_lossy();
        modules.insert(leading_name(&inner).to_owned());
        for name in list_forbidden_imports(&inner, &read_text(&path)) {
            violations.push(format!("{}: changes::{name}", path.display()));
        }
    }
    assert!(STAGES.iter().all(|stage| modules.contains(*stage)), "found only {modules:?}");
    assert_no_violations(
        "import each item from its own or an earlier stage, with one stage in each `use`",
        violations,
    );
}

#[test]
fn a_stage_may_import_neither_a_later_one_nor_a_driver() {
    let source = "use super::score::MOVED; use crate::changes::fetch::samples::Grid;
        use crate::changes::word::naming; use super::super::view::Details;";
    assert_eq!(list_forbidden_imports("measure/select.rs", source), ["word", "view"]);
    assert!(list_forbidden_imports("scan.rs", source).is_empty());
}

fn list_layers(crate_root: &str) -> Vec<&str> {
    let cells = crate_root.lines().filter_map(|line| line.strip_prefix("//! | "));
    cells
        .filter_map(|cell| cell.trim_start_matches('[').strip_prefix('`'))
        .map(leading_name)
        .collect()
}

/// `file` is relative to the crate's `src`. Comments and the file's tests may name any layer. An
/// alias of a module is forbidden, as it hides its layer.
fn list_upward_imports(layers: &[&str], file: &str, source: &str) -> Vec<String> {
    let rank = |name: &str| layers.iter().position(|layer| *layer == name);
    let is_upward = |path: &&str| {
        let name = leading_name(path);
        let is_module =
            name.starts_with(char::is_lowercase) && path.starts_with(&format!("{name}::"));
        match rank(name) {
            // The subjects of `ledger` define the types that its model and the later layers are made of.
            Some(_) if name == "subjects" && layers.contains(&"model") => {
                rank(leading_name(file)) < rank("model")
            }
            Some(other) => Some(other) > rank(leading_name(file)),
            None => is_module,
        }
    };
    let lines = source.lines().take_while(|line| !line.ends_with("mod tests {"));
    let code: String = lines.filter(|line| !line.trim_start().starts_with("//")).collect();
    let code = code.replace(&"super::".repeat(file.split('/').count()), "crate::");
    let paths = code.split("crate::").skip(1).flat_map(split_group);
    paths.filter(is_upward).map(|path| leading_name(path).to_owned()).collect()
}

/// The paths that `text` starts with, which are several if it opens a group such as `{a, b::C}`.
fn split_group(text: &str) -> Vec<&str> {
    match text.strip_prefix('{').and_then(|group| group.split_once(';')) {
        Some((group, _)) => group.split(',').map(str::trim).collect(),
        None => vec![text],
    }
}

/// `file` is relative to the folder. What `changes.rs` re-exports is forbidden, as it hides its stage.
fn list_forbidden_imports(file: &str, source: &str) -> Vec<String> {
    let rank = |name: &str| STAGES.iter().position(|stage| *stage == name);
    let Some(own) = rank(leading_name(file)) else { return Vec::new() };
    // As many `super`s as the file is deep also lead to `changes`.
    let source = source.replace(&"super::".repeat(file.split('/').count()), "crate::changes::");
    let names = source.split("crate::changes::").skip(1).map(leading_name);
    names.filter(|name| rank(name).is_none_or(|other| other > own)).map(str::to_owned).collect()
}
