//! Locates the conditions in a query string or KQL, so that one can be replaced in the user's text.

use super::condition::{Condition, Dialect, Operator};
use evidence::query::scanner::{self, Token, TokenKind, unquote};
use std::ops::Range;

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
pub(super) fn locate(text: &str, dialect: Dialect) -> Option<Spans> {
    let tokens = if dialect == Dialect::Kql { scanner::kql(text) } else { scanner::lucene(text) };
    let mut tokens = tokens.filter(|token| token.kind != TokenKind::Space).peekable();
    let (mut spans, mut groups) = (Vec::<Span>::new(), Vec::<Span>::new());
    let (mut next, mut closed) = (Span::default(), Vec::new());
    while let Some(token) = tokens.next() {
        let mut value = token.span();
        while let Some(suffix) = tokens.next_if(|after| continues(&token, after, value.end)) {
            value.end = suffix.span().end;
        }
        match (token.kind, token.text) {
            (TokenKind::Operator, name) => {
                next.is_negated ^= matches!(name, "-" | "!") || name.eq_ignore_ascii_case("not");
            }
            (TokenKind::Symbol, "{") => return None,
            (TokenKind::Symbol, "(") => groups.push(Span { value, ..next.clone() }),
            (TokenKind::Symbol, ")") => {
                if let Some(mut group) = groups.pop().filter(|group| !group.is_negated) {
                    group.value.end = value.end;
                    closed.push(group);
                }
                next = groups.last().cloned().unwrap_or_default();
            }
            _ => match tokens.next_if(is_separator) {
                Some(separator) => {
                    next.field = Some(value);
                    next.comparison = (separator.text != ":").then(|| separator.text.to_owned());
                }
                None => {
                    spans.push(Span { value, ..next });
                    next = groups.last().cloned().unwrap_or_default();
                }
            },
        }
    }
    spans.retain(|span| !span.is_negated);
    Some(Spans { conditions: spans, groups: closed })
}

fn is_separator(token: &Token<'_>) -> bool {
    token.kind == TokenKind::Symbol && token.text.starts_with([':', '<', '>'])
}

/// Whether `after` belongs to the Lucene value that starts with `first`, as in `>="a"` or `"a b"~2`.
fn continues(first: &Token<'_>, after: &Token<'_>, end: usize) -> bool {
    let is_comparison =
        || first.kind == TokenKind::Word && first.text.trim_matches(['<', '>', '=']).is_empty();
    after.start == end
        && (after.kind == TokenKind::Modifier || after.kind == TokenKind::Quoted && is_comparison())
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

#[cfg(test)]
mod tests {
    use super::*;

    fn isolate(text: &str, dialect: Dialect) -> Vec<String> {
        locate(text, dialect).unwrap().conditions.iter().map(|span| span.isolate(text)).collect()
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
