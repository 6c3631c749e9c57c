//! The ways around the escaping of `app/src/markup/html.rs`, which the compiler cannot close.

use crate::{read_text, tracked_files};

const HOME: &str = "app/src/markup/html.rs";

#[test]
fn only_markup_that_another_crate_has_escaped_is_trusted() {
    let callers = [
        // The engine draws the chart of leadership.
        "app/src/markup/leadership.rs",
        // The ledger renders the sections of the post-mortem.
        "app/src/markup/report_editor.rs",
        // `Scope::describe` puts fixed words between the names that its caller escapes.
        "app/src/markup/scope.rs",
        // These two show drawings of `charts::inline`.
        "app/src/markup/tally.rs",
        "app/src/markup/wall/course.rs",
    ];
    assert_eq!(list_uses("::trust"), callers);
}

/// Maud's `PreEscaped` and `Render` accept any string as markup.
#[test]
fn only_the_type_for_markup_names_maud() {
    for name in ["maud", "from_template"] {
        let mut files = list_uses(name);
        files.dedup();
        assert_eq!(files, [HOME], "use `markup::html::html!` instead of `{name}`");
    }
}

/// The file of each occurrence of `name` in the code of `app`.
fn list_uses(name: &str) -> Vec<String> {
    let mut files = Vec::new();
    for path in tracked_files().iter().filter(|path| path.starts_with("app/src")) {
        let source = read_text(path);
        let code = source.lines().filter(|line| !line.trim_start().starts_with("//"));
        files.extend(code.flat_map(|line| line.matches(name)).map(|_| path.display().to_string()));
    }
    files.sort();
    files
}
