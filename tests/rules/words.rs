//! Text that must not appear in the repository.

use crate::{assert_no_violations, read_text, tracked_files};

/// A clone must work on any machine.
#[test]
fn no_machine_paths_or_registry_urls() {
    let path_heads = ["/ro", "/wo", "/ho"].map(|head| {
        format!(
            "{head}{}",
            if head == "/ho" {
                "me/"
            } else if head == "/ro" {
                "ot/"
            } else {
                "rk/"
            }
        )
    });
    let mut violations = Vec::new();
    for path in tracked_files() {
        for (number, line) in read_text(&path).lines().enumerate() {
            let has_path = path_heads.iter().any(|head| line.contains(head.as_str()));
            let has_address = path.ends_with("package-lock.json") && line.contains("\"resolved\"");
            if (has_path && !is_sample(&path)) || has_address {
                violations.push(format!("{}:{}: {}", path.display(), number + 1, line.trim()));
            }
        }
    }
    assert_no_violations("machine paths or registry URLs", violations);
}

/// Responses recorded from real servers are exempt.
fn is_sample(path: &std::path::Path) -> bool {
    path.starts_with("tests/samples")
}

#[test]
fn no_unfinished_work_markers() {
    let marks = [
        "todo!(",
        "unimplemented!(",
        concat!("TO", "DO"),
        concat!("FIX", "ME"),
        concat!("XX", "X"),
    ];
    let mut violations = Vec::new();
    for path in tracked_files() {
        let code = path.extension().is_some_and(|extension| {
            ["rs", "js", "mjs", "css", "toml", "sql"].iter().any(|known| extension == *known)
        });
        if !code || is_sample(&path) || path.ends_with("words.rs") {
            continue;
        }
        for (number, line) in read_text(&path).lines().enumerate() {
            if marks.iter().any(|mark| line.contains(mark)) {
                violations.push(format!("{}:{}: {}", path.display(), number + 1, line.trim()));
            }
        }
    }
    assert_no_violations("marks of unfinished work", violations);
}
