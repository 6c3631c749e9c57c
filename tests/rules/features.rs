//! The direction of imports within `app`.

use crate::{assert_no_violations, read_text, tracked_files};
use std::collections::{BTreeMap, BTreeSet};

/// The features that each feature imports.
type Imports = BTreeMap<String, BTreeSet<String>>;

#[test]
fn features_import_each_other_without_a_cycle() {
    let mut imports = Imports::new();
    for path in tracked_files() {
        let Ok(inner) = path.strip_prefix("app/src/features") else { continue };
        let inner = inner.to_string_lossy();
        // As many `super`s as the file is deep also lead to `features`.
        let parent = "super::".repeat(inner.split('/').count());
        let source = read_text(&path).replace(&format!("use {parent}"), "use crate::features::");
        let feature = leading_name(&inner);
        let others = find_features(&source).filter(|other| *other != feature);
        imports.entry(feature.to_owned()).or_default().extend(others.map(str::to_owned));
    }
    assert!(imports.values().any(|others| !others.is_empty()), "found no imports");
    assert_eq!(find_cycle(&imports), None, "move the shared code to `ui` or a lower feature");
}

#[test]
fn the_component_set_imports_no_feature() {
    assert_no_imports("ui", "features");
}

#[test]
fn server_functions_import_no_feature() {
    assert_no_imports("api", "features");
}

#[test]
fn markup_imports_no_feature_or_server_function() {
    assert_no_imports("markup", "features");
    assert_no_imports("markup", "crate::api");
}

#[test]
fn a_cycle_is_named_without_the_features_that_lead_to_it() {
    let edges = [("a", "b"), ("b", "c"), ("c", "d"), ("d", "b")];
    let imports = edges.map(|(from, to)| (from.to_owned(), BTreeSet::from([to.to_owned()])));
    assert_eq!(find_cycle(&imports.into()).as_deref(), Some("b -> c -> d -> b"));
}

fn assert_no_imports(module: &str, forbidden: &str) {
    let mut files = tracked_files();
    files.retain(|path| path.with_extension("").starts_with(format!("app/src/{module}")));
    assert!(!files.is_empty(), "found no files in `{module}`");
    files.retain(|path| read_text(path).contains(&format!("{forbidden}::")));
    assert_no_violations(
        &format!("files in `{module}` that import `{forbidden}`"),
        files.iter().map(|path| path.display().to_string()).collect(),
    );
}

fn find_features(source: &str) -> impl Iterator<Item = &str> {
    assert!(!source.contains("features::{"), "import each feature in its own `use`");
    source.split("features::").skip(1).map(leading_name)
}

pub(crate) fn leading_name(text: &str) -> &str {
    text.split(|letter: char| !letter.is_alphanumeric() && letter != '_').next().unwrap_or_default()
}

fn find_cycle(imports: &Imports) -> Option<String> {
    imports.keys().find_map(|feature| follow(imports, &[], feature))
}

/// Searches depth first from `feature`, which was reached through `trail`.
fn follow(imports: &Imports, trail: &[&str], feature: &str) -> Option<String> {
    let extended = [trail, &[feature]].concat();
    match trail.iter().position(|earlier| *earlier == feature) {
        Some(start) => Some(extended.split_at(start).1.join(" -> ")),
        None => imports.get(feature)?.iter().find_map(|next| follow(imports, &extended, next)),
    }
}
