//! Only `compat` knows the variants of `QuerySpec`, because the one for ES|QL also carries
//! statements.

use crate::{assert_no_violations, read_text, tracked_files};
use std::path::Path;

const VARIANTS: [&str; 5] = ["PromqlRange", "PromqlInstant", "QueryDsl", "QueryString", "Esql"];
/// An import or alias would hide the variants from this rule.
const RENAMINGS: [&str; 4] = ["QuerySpec::*", "QuerySpec::{", "QuerySpec as ", "= QuerySpec;"];
/// Tests are exempt, because they also show that the released variants keep working.
const EXEMPT: [&str; 4] = ["compat", "compat.rs", "tests", "tests.rs"];

#[test]
fn queries_are_read_through_their_kind_and_built_by_constructors() {
    let mut violations = Vec::new();
    for path in tracked_files().into_iter().filter(|path| is_product_code(path)) {
        let source = read_text(&path);
        for (number, line) in find_violations(&source) {
            violations.push(format!("{}:{number}: {line}", path.display()));
        }
    }
    assert_no_violations(
        "variants of QuerySpec outside compat; use QuerySpec::kind or a constructor",
        violations,
    );
}

fn is_product_code(path: &Path) -> bool {
    let is_exempt = path.iter().any(|part| EXEMPT.iter().any(|name| part == *name));
    path.extension().is_some_and(|extension| extension == "rs") && !is_exempt
}

/// The offending lines, numbered from 1. Comments and a final module of tests are skipped.
fn find_violations(source: &str) -> Vec<(usize, &str)> {
    let code = source.split("#[cfg(test)]\nmod tests {").next().unwrap_or_default();
    let mut violations = Vec::new();
    let mut is_inside_impl = false;
    for (index, line) in code.lines().enumerate() {
        if line.starts_with("impl") {
            is_inside_impl = line.ends_with(" QuerySpec {") || line.ends_with("::QuerySpec {");
        } else if line == "}" {
            is_inside_impl = false;
        }
        let names_variant = |owner: &str| {
            VARIANTS.iter().any(|variant| line.contains(&format!("{owner}::{variant}")))
        };
        let is_violation = names_variant("QuerySpec")
            || (is_inside_impl && names_variant("Self"))
            || RENAMINGS.iter().any(|renaming| line.contains(renaming))
            || line.contains("is_esql");
        if is_violation && !line.trim_start().starts_with("//") {
            violations.push((index + 1, line.trim()));
        }
    }
    violations
}

#[test]
fn the_rule_on_queries_finds_each_way_to_name_a_variant() {
    for source in [
        "let QuerySpec::Esql { text, .. } = ask;",
        "evidence::query::QuerySpec::PromqlInstant { text }",
        "use evidence::query::QuerySpec::*;",
        "use evidence::query::{QuerySpec as Text, Query};",
        "if ask.is_esql() {}",
        "impl QuerySpec {\n    Self::QueryDsl { .. } => 1,\n}",
    ] {
        assert_eq!(find_violations(source).len(), 1, "{source}");
    }
    for source in [
        "QueryKind::Esql { .. } => QuerySpec::esql(text, field),",
        "/// See [`QuerySpec::Esql`].",
        "impl QuerySpec {\n}\nimpl Endpoint {\n    Self::Esql => 1,\n}",
        "#[cfg(test)]\nmod tests {\n    QuerySpec::PromqlInstant { text }\n}",
    ] {
        assert_eq!(find_violations(source), [], "{source}");
    }
}
