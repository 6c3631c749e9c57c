//! The ways around the escaping of the crate `safe-html`, which the compiler cannot close.

use crate::{read_text, tracked_files};

const MAUD_HOME: &str = "app/src/markup/html.rs";

#[test]
fn only_markup_that_was_escaped_elsewhere_is_trusted() {
    let callers = [
        // Maud has escaped its template.
        (MAUD_HOME, 2),
        // The ledger renders the sections of the post-mortem.
        ("app/src/markup/report_editor.rs", 1),
        // `Scope::describe` puts fixed words between the names that its caller escapes.
        ("app/src/markup/scope.rs", 1),
        // It shows drawings of `charts::inline`.
        ("app/src/markup/tally.rs", 1),
        // A `ChartProof` is stored, and so holds strings.
        ("crates/charts/src/inline/figure/leadership.rs", 2),
        // These two take the SVG that ECharts has drawn.
        ("crates/charts/src/leadership_chart/plan.rs", 1),
        ("crates/core-services/src/renderer.rs", 1),
        // The trait `Resolver` returns strings.
        ("crates/ledger/src/text/html.rs", 2),
        // The style sheet, and the drawings that arrive as strings.
        ("crates/report/src/html.rs", 2),
        // The trait `DraftControls` returns strings.
        ("crates/report/src/html/report/editing.rs", 2),
        // `crates/workflows/src/exports/stored_markup.rs` checks a chart that comes from storage.
        ("crates/views/src/proof/html.rs", 2),
    ];
    let expected: Vec<&str> =
        callers.into_iter().flat_map(|(file, count)| vec![file; count]).collect();
    assert_eq!(list_uses("Html::trust"), expected);
}

#[test]
fn no_markup_is_escaped_by_hand() {
    assert_eq!(list_uses("escape_html("), [""; 0], "use `safe_html::format_html!` instead");
}

/// Maud's `PreEscaped` and `Render` accept any string as markup.
#[test]
fn only_the_macro_for_templates_names_maud() {
    for name in ["maud", "from_template"] {
        let mut files = list_uses(name);
        files.dedup();
        assert_eq!(files, [MAUD_HOME], "use `markup::html::html!` instead of `{name}`");
    }
}

/// The file of each occurrence of `name` in the product's code outside `safe-html`.
fn list_uses(name: &str) -> Vec<String> {
    let mut files = Vec::new();
    for path in tracked_files() {
        let is_product = path.iter().any(|part| part == "src")
            && path.extension().is_some_and(|extension| extension == "rs");
        if !is_product || path.starts_with("crates/safe-html") {
            continue;
        }
        let source = read_text(&path);
        let lines = source.lines().take_while(|line| !line.ends_with("mod tests {"));
        let code = lines.filter(|line| !line.trim_start().starts_with("//"));
        files.extend(code.flat_map(|line| line.matches(name)).map(|_| path.display().to_string()));
    }
    files.sort();
    files
}
