//! Which folders may contain SQL, colours and unescaped elements.

use crate::{assert_no_violations, read_text, tracked_files};

#[test]
fn sql_appears_only_in_the_store() {
    let sources = tracked_files().into_iter().filter(|path| {
        path.extension().is_some_and(|extension| extension == "rs") && !path.starts_with("tests")
    });
    let elsewhere = sources
        .filter(|path| !path.starts_with("store") && !path.iter().any(|part| part == "tests"));
    assert_no_violations(
        "SQL outside store",
        elsewhere
            .filter(|path| read_text(path).contains("sqlx::"))
            .map(|path| path.display().to_string())
            .collect(),
    );
}

#[test]
fn colours_are_defined_only_in_tokens() {
    let sheets = tracked_files()
        .into_iter()
        .filter(|path| path.starts_with("style") && !path.ends_with("tokens.css"));
    let hex = |line: &str| {
        line.split('#').skip(1).any(|rest| {
            rest.len() >= 3
                && rest.bytes().take(3).all(|byte| byte.is_ascii_hexdigit())
                && line.contains(':')
        })
    };
    let violations = sheets.flat_map(|path| {
        let lines = read_text(&path);
        let found: Vec<String> = lines
            .lines()
            .enumerate()
            .filter(|(_, line)| hex(line))
            .map(|(number, line)| format!("{}:{}: {}", path.display(), number + 1, line.trim()))
            .collect();
        found
    });
    assert_no_violations("hex colours outside style/tokens.css", violations.collect());
}

/// Leptos does not escape the content of these elements.
#[test]
fn raw_text_elements_get_their_content_through_the_shared_components() {
    let is_unescaped = |line: &&str| {
        line.contains("<textarea") && !line.contains("></textarea>")
            || line.contains("<Title ") && !line.contains("<Title text=\"")
            || ["<script", "<style", "<noscript"].iter().any(|tag| line.contains(tag))
    };
    let views = tracked_files().into_iter().filter(|path| {
        ["app/src/pages", "app/src/panels", "app/src/ui"]
            .iter()
            .any(|folder| path.starts_with(folder))
    });
    let mut wrong = Vec::new();
    for path in views.filter(|path| !path.ends_with("raw_text.rs")) {
        wrong.extend(
            read_text(&path)
                .lines()
                .filter(is_unescaped)
                .map(|line| format!("{}: {}", path.display(), line.trim())),
        );
    }
    assert_no_violations("raw-text elements outside app/src/ui/raw_text.rs", wrong);
}

#[test]
fn shared_components_import_no_feature() {
    let components = tracked_files().into_iter().filter(|path| path.starts_with("app/src/ui"));
    let violations = components.filter(|path| {
        let source = read_text(path);
        source.contains("crate::features") || source.contains("crate::layout")
    });
    assert_no_violations(
        "app/src/ui imports a feature or the layout",
        violations.map(|path| path.display().to_string()).collect(),
    );
}
