//! Checks and normalizes JSON without building a tree, which can take 150 times the text's size.

use crate::problem::{Problem, ProblemCode};
use serde::de::IgnoredAny;
use serde_json::Value;
use std::fmt::Display;

/// The limit that `serde_json` applies to trees.
const MAX_DEPTH: usize = 127;
/// Far more than any operation takes, and about 30 MB as a tree.
const MAX_VALUES: usize = 100_000;

/// Refuses JSON that has too many parts to be parsed into a tree.
pub(crate) fn check_value_count(json: &[u8]) -> Result<(), Problem> {
    let values = outside_strings(json).filter(|byte| matches!(byte, b',' | b'[' | b'{'));
    if json.len() > MAX_VALUES && values.count() > MAX_VALUES {
        let detail = format!("the body has more than {MAX_VALUES} JSON values");
        return Err(Problem::new(ProblemCode::TooLarge, detail, "Upload it as a file."));
    }
    Ok(())
}

/// Rewrites a JSON object without whitespace and optional escapes, so that equal objects have equal
/// bytes and their text can be searched.
pub(crate) fn normalize_object(json: &[u8]) -> Result<String, Problem> {
    let mut rest = std::str::from_utf8(json).map_err(refuse_syntax)?.trim_ascii();
    serde_json::from_str::<IgnoredAny>(rest).map_err(refuse_syntax)?;
    if !rest.starts_with('{') {
        return Err(refuse_syntax("the body is not a JSON object"));
    }
    if measure_depth(json) > MAX_DEPTH {
        return Err(refuse_syntax(format!("the body has more than {MAX_DEPTH} levels of nesting")));
    }
    let mut normalized = String::with_capacity(rest.len());
    while let Some((before, quoted)) = rest.find('"').and_then(|at| rest.split_at_checked(at)) {
        normalized.extend(before.split_ascii_whitespace());
        let mut strings = serde_json::Deserializer::from_str(quoted).into_iter::<String>();
        let Some(string) = strings.next() else { break };
        normalized.push_str(&Value::String(string.map_err(refuse_syntax)?).to_string());
        rest = quoted.get(strings.byte_offset()..).unwrap_or_default();
    }
    normalized.extend(rest.split_ascii_whitespace());
    Ok(normalized)
}

pub(crate) fn refuse_syntax(cause: impl Display) -> Problem {
    Problem::new(ProblemCode::MalformedRequest, cause.to_string(), "Send a JSON object.")
}

fn measure_depth(json: &[u8]) -> usize {
    let depths = outside_strings(json).scan(0_usize, |depth, byte| {
        match byte {
            b'[' | b'{' => *depth += 1,
            b']' | b'}' => *depth = depth.saturating_sub(1),
            _ => {}
        }
        Some(*depth)
    });
    depths.max().unwrap_or(0)
}

fn outside_strings(json: &[u8]) -> impl Iterator<Item = u8> {
    let (mut is_inside, mut is_escaped) = (false, false);
    json.iter().copied().filter(move |byte| {
        is_inside ^= *byte == b'"' && !is_escaped;
        is_escaped = *byte == b'\\' && !is_escaped;
        !is_inside
    })
}
