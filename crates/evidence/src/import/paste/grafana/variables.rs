//! Grafana's template variables: `$name` and `${name}`.

use crate::import::paste::Result;
use crate::query::MAX_QUERY_CHARS;
use crate::time::duration_text;

/// Replaces the built-in variables, given as names and seconds. Any other variable is an error.
pub(super) fn substitute(
    text: &str,
    durations: &[(&str, u32)],
    notes: &mut Vec<String>,
) -> Result<String> {
    if text.chars().count() > MAX_QUERY_CHARS {
        return Err(format!("the query is longer than {MAX_QUERY_CHARS} characters").into());
    }
    let mut parts = text.split('$');
    let mut result = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (name, rest) = split_name(part);
        if let Some(value) = format_value(name, durations) {
            let note = format!("${name} became {value}.");
            if !notes.contains(&note) {
                notes.push(note);
            }
            result.extend([value.as_str(), rest]);
        } else if is_regex_syntax(name, text) {
            result.extend(["$", part]);
        } else {
            return Err(format!(
                "the URL does not contain a value for the variable ${name}: {text:.500}"
            )
            .into());
        }
    }
    Ok(result)
}

fn split_name(text: &str) -> (&str, &str) {
    let braced = text.strip_prefix('{').and_then(|text| text.split_once('}'));
    braced.unwrap_or_else(|| {
        text.split_at(
            text.find(|char: char| !char.is_alphanumeric() && char != '_').unwrap_or(text.len()),
        )
    })
}

fn format_value(name: &str, durations: &[(&str, u32)]) -> Option<String> {
    durations.iter().find_map(|(base, secs)| match name.strip_prefix(base)? {
        "" => Some(duration_text(*secs)),
        "_s" => Some(secs.to_string()),
        "_ms" => Some((u64::from(*secs) * 1_000).to_string()),
        _ => None,
    })
}

/// Whether `$name` is an end anchor or refers to a capture group, as in `label_replace`.
fn is_regex_syntax(name: &str, text: &str) -> bool {
    name.chars().next().is_none_or(|first| first.is_ascii_digit())
        || text.contains(&format!("<{name}>"))
}
