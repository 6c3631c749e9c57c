//! Translates the Kibana Query Language into Query DSL.

mod detect;
mod parser;

pub use detect::is_distinctly_kql;

use super::documents::{all_of, any_of, negate, sort_by};
use super::{Result, Untranslatable, times};
use crate::query::hints::find_kql_hint;
use crate::query::kql::{Kql, TEXT_KEY};
use crate::query::{MAX_QUERY_CHARS, QuerySpec};
use parser::{Expr, Literal, MAX_FIELD_BYTES};
use serde_json::{Map, Value, json};

/// The settings that an expression is translated with.
#[derive(Clone, Copy)]
pub(super) struct KqlSettings<'a> {
    /// The time zone of dates without an offset. `None` means UTC.
    pub zone: Option<&'a str>,
    /// The only field known to hold dates.
    pub time_field: &'a str,
    /// The path of the enclosing nested query.
    pub parent: Option<&'a str>,
}

/// Translates KQL into a Query DSL clause. Dates without an offset are UTC.
///
/// # Errors
/// Why the text cannot be translated.
pub fn translate_kql(text: &str, time_field: &str) -> std::result::Result<Value, String> {
    let settings = KqlSettings { zone: None, time_field, parent: None };
    parser::parse(text).and_then(|expr| settings.emit(&expr)).map_err(|Untranslatable(reason)| {
        // The caller ends the last sentence.
        match find_kql_hint(text) {
            Some(hint) => format!("{reason}. {}", hint.trim_end_matches('.')),
            None => reason,
        }
    })
}

/// The inverse of [`QuerySpec::kql`].
///
/// # Errors
/// Why the text cannot be translated, or that the translation is too long.
pub fn build_kql_search(
    kql: &Kql,
    index: &str,
    time_field: &str,
) -> std::result::Result<QuerySpec, String> {
    let query = translate_kql(&kql.text, time_field)?;
    let mut body = json!({ TEXT_KEY: kql.text, "query": query, "size": kql.size });
    if let Some(body) = body.as_object_mut().filter(|_| kql.size > 0 && !time_field.is_empty()) {
        body.insert("sort".to_owned(), json!([sort_by(time_field, "asc")]));
    }
    let text = body.to_string();
    let length = text.chars().count();
    if length > MAX_QUERY_CHARS {
        return Err(format!(
            "it has {length} characters after translation to Query DSL, and at most \
             {MAX_QUERY_CHARS} are allowed"
        ));
    }
    Ok(QuerySpec::dsl(index, text, time_field))
}

pub(super) fn translate(text: &str, settings: KqlSettings<'_>) -> Result<Value> {
    let query = parser::parse(text).and_then(|expr| settings.emit(&expr));
    query.map_err(|Untranslatable(reason)| {
        format!("the KQL cannot be translated ({reason}): {text:.500}").into()
    })
}

impl KqlSettings<'_> {
    fn emit(self, expr: &Expr) -> Result<Value> {
        let emit_all = |operands: &[Expr]| {
            operands.iter().map(|operand| self.emit(operand)).collect::<Result<Vec<_>>>()
        };
        match expr {
            Expr::Or(operands) => emit_all(operands).map(any_of),
            Expr::And(operands) => emit_all(operands).map(all_of),
            Expr::Not(operand) => self.emit(operand).map(negate),
            Expr::Match { field: None, value } => Ok(emit_free_text(value)),
            Expr::Match { field: Some(field), value } => self.emit_match(field, value),
            Expr::Range { field, operator, value } => {
                if field.has_wildcard() || value.has_wildcard() {
                    return Err("a comparison cannot contain a wildcard".into());
                }
                Ok(self.emit_range(&self.qualify(field), &[operator], &value.text()))
            }
            Expr::Nested { path, query } => {
                let path = self.qualify(path);
                if path.len() > MAX_FIELD_BYTES {
                    return Err(
                        format!("a nested path is longer than {MAX_FIELD_BYTES} bytes").into()
                    );
                }
                let query = KqlSettings { parent: Some(&path), ..self }.emit(query)?;
                Ok(json!({ "nested": { "path": path, "query": query, "score_mode": "none" } }))
            }
        }
    }

    fn emit_match(self, field: &Literal, value: &Literal) -> Result<Value> {
        let (name, text) = (self.qualify(field), value.text());
        Ok(if value.is_only_wildcard() {
            if field.is_only_wildcard() {
                json!({ "match_all": {} })
            } else {
                json!({ "exists": { "field": name } })
            }
        } else if value.has_wildcard() {
            // Kibana matches one pattern against a keyword field, but separate words against a text field.
            if text.contains(char::is_whitespace) && !name.ends_with(".keyword") {
                return Err(format!(
                    "the meaning of a wildcard with spaces depends on the type of the field {name}"
                )
                .into());
            }
            json!({ "query_string": { "fields": [name], "query": to_query_string(value).replace(' ', "\\ ") } })
        } else if field.has_wildcard() {
            json!({ "multi_match": { "query": text, "fields": [name], "type": match_type(value), "lenient": true } })
        } else if name == self.time_field {
            self.emit_range(&name, &["gte", "lte"], &text)
        } else if value.is_quoted {
            json!({ "match_phrase": { name: text } })
        } else {
            json!({ "match": { name: text } })
        })
    }

    fn emit_range(self, field: &str, operators: &[&str], value: &str) -> Value {
        let mut range: Map<_, _> =
            operators.iter().map(|operator| ((*operator).to_owned(), json!(value))).collect();
        if times::depends_on_zone(value) {
            range.insert("time_zone".to_owned(), json!(self.zone.unwrap_or("UTC")));
        }
        json!({ "range": { field: range } })
    }

    fn qualify(self, field: &Literal) -> String {
        self.parent.map_or_else(|| field.text(), |parent| format!("{parent}.{}", field.text()))
    }
}

fn emit_free_text(value: &Literal) -> Value {
    if value.has_wildcard() {
        json!({ "query_string": { "query": to_query_string(value) } })
    } else {
        json!({ "multi_match": { "query": value.text(), "type": match_type(value), "lenient": true } })
    }
}

fn match_type(value: &Literal) -> &'static str {
    if value.is_quoted { "phrase" } else { "best_fields" }
}

/// Writes a wildcard pattern in query string syntax, escaping every other operator.
fn to_query_string(pattern: &Literal) -> String {
    let escape_char =
        |char| r#"+-=&|<>!(){}[]^"~*?:\/"#.contains(char).then_some('\\').into_iter().chain([char]);
    pattern
        .segments
        .iter()
        .map(|segment| segment.chars().flat_map(escape_char).collect::<String>())
        .collect::<Vec<_>>()
        .join("*")
}
