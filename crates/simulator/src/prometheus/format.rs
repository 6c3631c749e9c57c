//! Numbers, times and labels as Prometheus writes them.

use crate::store::Label;
use chrono::{DateTime, SecondsFormat};
use serde_json::Value;

/// Writes the fewest digits that identify the number, without an exponent.
pub(crate) fn format_decimal(value: f64) -> String {
    match value {
        f64::INFINITY => "+Inf".to_owned(),
        f64::NEG_INFINITY => "-Inf".to_owned(),
        _ => value.to_string(),
    }
}

/// Writes an exponent with a sign and at least two digits, as in `1.5e+03`.
pub(crate) fn format_scientific(value: f64) -> String {
    let text = format!("{value:e}");
    match text.split_once('e').map(|(digits, exponent)| (digits, exponent.parse::<i32>())) {
        Some((digits, Ok(exponent))) => format!("{digits}e{exponent:+03}"),
        _ => format_decimal(value),
    }
}

/// Writes the value of a sample, which has an exponent only if it is very small or very large.
pub fn format_value(value: f64) -> String {
    if value == 0.0 || (1e-6..1e21).contains(&value.abs()) {
        format_decimal(value)
    } else {
        format_scientific(value)
    }
}

/// Writes seconds since 1970, with either three decimals or none.
pub(crate) fn format_timestamp(at_ms: i64) -> String {
    if at_ms % 1_000 == 0 {
        (at_ms / 1_000).to_string()
    } else {
        format!("{:.3}", at_ms as f64 / 1_000.0)
    }
}

pub(crate) fn format_rfc3339(at_ms: i64) -> String {
    let time = DateTime::from_timestamp_millis(at_ms).unwrap_or_default();
    time.to_rfc3339_opts(SecondsFormat::AutoSi, true)
}

pub fn to_json<'labels>(labels: impl IntoIterator<Item = &'labels Label>) -> Value {
    labels.into_iter().map(|(name, value)| (&**name, &**value)).collect()
}

/// Writes labels for an error message, as in `{job="kafka", pod="a"}`.
pub(crate) fn format_labels(labels: &[Label]) -> String {
    let pairs: Vec<_> = labels.iter().map(|(name, value)| format!("{name}={value:?}")).collect();
    format!("{{{}}}", pairs.join(", "))
}
