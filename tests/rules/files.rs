//! Which folders may contain SQL, colours and unescaped elements.

use crate::{assert_no_violations, read_text, tracked_files};
use std::path::PathBuf;

#[test]
fn sql_appears_only_in_the_store() {
    let sources = tracked_files().into_iter().filter(|path| {
        path.extension().is_some_and(|extension| extension == "rs") && !path.starts_with("tests")
    });
    let elsewhere = sources.filter(|path| {
        !path.starts_with("crates/store") && !path.iter().any(|part| part == "tests")
    });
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
    let is_view = |path: &PathBuf| {
        path.starts_with("app/src") && !path.ends_with("raw_text.rs") && !path.ends_with("shell.rs")
    };
    let violations = tracked_files()
        .into_iter()
        .filter(is_view)
        .filter(|path| has_unescaped_content(&read_text(path)));
    assert_no_violations(
        "raw-text elements outside app/src/ui/raw_text.rs",
        violations.map(|path| path.display().to_string()).collect(),
    );
}

fn has_unescaped_content(source: &str) -> bool {
    let count = |text: &str| source.matches(text).count();
    let has_children = |tag: &str| count(&format!("</{tag}>")) > count(&format!("></{tag}>"));
    ["textarea", "noscript"].into_iter().any(has_children)
        || count("<script") + count("<style") > 0
        || count("<Title ") > count("<Title text=\"")
}
