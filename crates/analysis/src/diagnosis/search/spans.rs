//! Locates the conditions in a query string or KQL, so that one can be replaced in the user's text.

use super::condition::{Condition, Dialect, Operator};
use regex::Regex;
use std::ops::Range;
use std::sync::LazyLock;

const LUCENE_TOKEN: &str = r#"(?xs)
    (?<open>\() | (?<close>\)(?:\^[\d.]+)?) | (?<not>[-!]) | (?<join>\+|&&|\|\|)
  | (?<field>(?:\\.|[^\s():"\\\[{/<>])+) \s*:
  | (?<value> [<>=]*"(?:\\.|[^"\\])*"[~^\d.]* | [\[{][^\]}]*[\]}] | /(?:\\.|[^/\\])*/
      | (?:\\.|[^\s()"\\])+ )"#;
const KQL_TOKEN: &str = r#"(?xs)
    (?<open>\() | (?<close>\)) | (?<nested>\{)
  | (?<field>"(?:\\.|[^"\\])*" | (?:\\.|[^\s(){}:<>"\\])+) \s*(?::|(?<comparison>[<>]=?))
  | (?<value>"(?:\\.|[^"\\])*" | (?:\\.|[^\s(){}:<>"\\])+)"#;

#[expect(clippy::unwrap_used, reason = "fixed patterns, compiled by the tests")]
static TOKENS: LazyLock<[Regex; 2]> =
    LazyLock::new(|| [LUCENE_TOKEN, KQL_TOKEN].map(|pattern| Regex::new(pattern).unwrap()));

/// The position of a condition in the text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Span {
    /// Shared by all values of `field:(a OR b)`.
    pub field: Option<Range<usize>>,
    pub value: Range<usize>,
    comparison: Option<String>,
    is_negated: bool,
}

pub(super) struct Spans {
    /// In the order of the text.
    pub conditions: Vec<Span>,
    /// Parentheses, innermost first, each with the field that applies to it.
    pub groups: Vec<Span>,
}

/// Omits negated conditions, which cannot empty a result by matching nothing. Returns `None` for
/// KQL with a nested query.
pub(super) fn scan(text: &str, dialect: Dialect) -> Option<Spans> {
    let [lucene, kql] = &*TOKENS;
    let is_kql = dialect == Dialect::Kql;
    let (mut spans, mut groups) = (Vec::<Span>::new(), Vec::<Span>::new());
    let (mut next, mut closed) = (Span::default(), Vec::new());
    for token in (if is_kql { kql } else { lucene }).captures_iter(text) {
        let (whole, is) = (token.get(0)?, |kind| token.name(kind).is_some());
        let word = if is_kql { whole.as_str().to_uppercase() } else { whole.as_str().to_owned() };
        if is("nested") {
            return None;
        } else if is("not") || word == "NOT" {
            next.is_negated = !next.is_negated;
        } else if is("open") {
            groups.push(Span { value: whole.range(), ..next.clone() });
        } else if is("close") {
            if let Some(mut group) = groups.pop().filter(|group| !group.is_negated) {
                group.value.end = whole.end();
                closed.push(group);
            }
            next = groups.last().cloned().unwrap_or_default();
        } else if let Some(field) = token.name("field") {
            next.field = Some(field.range());
            next.comparison = token.name("comparison").map(|found| found.as_str().to_owned());
        } else if !is("join") && word != "AND" && word != "OR" {
            match spans.last_mut() {
                // In KQL, adjacent words are one value.
                Some(last)
                    if is_kql
                        && slice(text, &(last.value.end..whole.start())).trim().is_empty() =>
                {
                    last.value.end = whole.end();
                }
                _ => spans.push(Span { value: whole.range(), ..next }),
            }
            next = groups.last().cloned().unwrap_or_default();
        }
    }
    spans.retain(|span| !span.is_negated);
    Some(Spans { conditions: spans, groups: closed })
}

impl Span {
    /// The condition as a query of its own.
    pub fn isolate(&self, text: &str) -> String {
        let (value, operator) =
            (slice(text, &self.value), self.comparison.as_deref().unwrap_or(":"));
        match &self.field {
            Some(field) => format!("{}{operator}{value}", slice(text, field)),
            None => value.to_owned(),
        }
    }

    pub fn read(&self, text: &str, dialect: Dialect) -> Condition {
        let written = slice(text, &self.value);
        let field = self.field.as_ref().map(|field| unquote(slice(text, field)));
        let is_lucene = dialect == Dialect::Lucene;
        let operator = match written.chars().next() {
            _ if field.as_deref() == Some("_exists_") => Operator::Opaque,
            _ if self.comparison.is_some() || written == "*" => Operator::Range,
            Some('[' | '{' | '<' | '>') if is_lucene => Operator::Range,
            Some('"') if written.ends_with('"') => Operator::Phrase,
            Some('/') if is_lucene => Operator::Opaque,
            _ if is_lucene && written.contains(['~', '^']) => Operator::Opaque,
            _ if written.contains("\\*") => Operator::Opaque,
            _ if written.contains('*') || is_lucene && written.contains('?') => Operator::Pattern,
            _ => Operator::Phrase,
        };
        Condition {
            field: field.filter(|field| field != "_exists_"),
            operator,
            value: unquote(written),
        }
    }
}

fn slice<'a>(text: &'a str, range: &Range<usize>) -> &'a str {
    text.get(range.clone()).unwrap_or_default()
}

fn unquote(written: &str) -> String {
    let quoted = written.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
    let mut letters = quoted.unwrap_or(written).chars();
    let read_letter = || match letters.next()? {
        '\\' => letters.next(),
        letter => Some(letter),
    };
    std::iter::from_fn(read_letter).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn isolate(text: &str, dialect: Dialect) -> Vec<String> {
        scan(text, dialect).unwrap().conditions.iter().map(|span| span.isolate(text)).collect()
    }

    #[test]
    fn a_query_string_splits_into_its_positive_conditions() {
        let text = r#"+a:(x-1 OR "y: z"~2) AND NOT (b:1 c:2) -d:3 t:[1:00 TO *} p:/a b/ é\:e and"#;
        let expected = ["a:x-1", r#"a:"y: z"~2"#, "t:[1:00 TO *}", "p:/a b/", r"é\:e", "and"];
        assert_eq!(isolate(text, Dialect::Lucene), expected);
    }

    #[test]
    fn kql_has_lower_case_operators_and_values_with_spaces() {
        let text = r#"a : timed out and not b:x y or ms >= -5 and "c d":(e or not f)"#;
        assert_eq!(isolate(text, Dialect::Kql), ["a:timed out", "ms>=-5", r#""c d":e"#]);
    }
}
