//! Points out what a copied query has brought along from another tool: a dashboard's variables, or
//! Lucene in a KQL search.
//!
//! Such text may also be meant literally, so a hint never keeps a query from running.

mod lucene;

use super::variables::{Variable, list_promql_variables, list_variables};
use crate::query::QuerySpec;
use crate::query::scanner::{self, TokenKind};
use lucene::describe_lucene_syntax;

/// More names would bury the advice.
const MAX_NAMED_VARIABLES: usize = 8;

/// Sentences that name the foreign syntax in a query, and say what to write instead.
pub fn find_syntax_hint(spec: &QuerySpec) -> Option<String> {
    match spec {
        QuerySpec::PromqlRange { text, .. } | QuerySpec::PromqlInstant { text } => {
            describe_variables(&list_promql_variables(text))
        }
        QuerySpec::QueryString { text, .. } => find_lucene_hint(text),
        _ => find_kql_hint(&spec.kql()?.text),
    }
}

/// Like [`find_syntax_hint`], for the text of a KQL search.
pub fn find_kql_hint(text: &str) -> Option<String> {
    describe_variables(&list_search_variables(text)).or_else(|| describe_lucene_syntax(text))
}

/// Like [`find_syntax_hint`], for a Lucene query string.
pub fn find_lucene_hint(text: &str) -> Option<String> {
    describe_variables(&list_search_variables(text))
}

/// Logs are full of dollar signs, as in `Outer$Inner` or `"$HOME is not set"`. A variable therefore
/// has to start a word, or to be all that its quotes hold.
fn list_search_variables(text: &str) -> Vec<Variable<'_>> {
    let mut variables = list_variables(text);
    variables.retain(|variable| {
        !text.get(..variable.start).is_some_and(|before| before.ends_with(char::is_alphanumeric))
    });
    for phrase in scanner::kql(text).filter(|token| token.kind == TokenKind::Quoted) {
        variables.retain(|variable| {
            !phrase.span().contains(&variable.start)
                || phrase.text.trim_matches('"') == variable.written
        });
    }
    variables
}

fn describe_variables(variables: &[Variable<'_>]) -> Option<String> {
    let mut names = Vec::new();
    for variable in variables {
        let name = format!("{:.60}", variable.written);
        if names.len() < MAX_NAMED_VARIABLES && !names.contains(&name) {
            names.push(name);
        }
    }
    let (last, others) = names.split_last()?;
    Some(if others.is_empty() {
        format!("{last} looks like a dashboard variable. Replace it with its value.")
    } else {
        let others = others.join(", ");
        format!("{others} and {last} look like dashboard variables. Replace each with its value.")
    })
}
