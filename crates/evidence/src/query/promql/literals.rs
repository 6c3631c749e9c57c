//! Writes string literals, and rejects the invalid literals on which `promql_parser` panics.

use lrpar::{Lexeme, Lexer, NonStreamingLexer};
use promql_parser::parser::lexer;
use promql_parser::parser::token::{
    T_ADD, T_COLON, T_DURATION, T_LEFT_BRACKET, T_NUMBER, T_OFFSET, T_SUB,
};
use promql_parser::util::{parse_duration, parse_str_radix, unquote_string};

/// Prometheus keeps durations as 64-bit nanoseconds.
const MAX_DURATION_SECS: f64 = i64::MAX as f64 / 1e9;

/// Writes `text` as a PromQL string, which has all the escapes of JSON.
pub fn quote(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}

/// Returns `None` for a string with an invalid escape sequence or a line break.
pub(super) fn unquote(literal: &str) -> Option<String> {
    if !literal.starts_with('`') {
        let mut bytes = literal.bytes();
        while bytes.any(|byte| byte == b'\\') {
            bytes.next().filter(u8::is_ascii)?;
        }
    }
    unquote_string(literal).ok()
}

/// Checks that every range, step and offset is a duration that Prometheus can represent.
pub(super) fn check_durations(query: &str) -> Result<(), String> {
    let lexer = lexer(query)?;
    let mut expects_duration = false;
    for token in lexer.iter().flatten() {
        let text = || lexer.span_str(token.span());
        let secs = match token.tok_id() {
            T_ADD | T_SUB => continue,
            T_NUMBER if expects_duration => parse_str_radix(text())?,
            T_DURATION if expects_duration => parse_duration(text())?.as_secs_f64(),
            _ => 0.0,
        };
        if !(0.0..=MAX_DURATION_SECS).contains(&secs) {
            return Err(format!("the duration {:.40} is out of range", text()));
        }
        expects_duration = matches!(token.tok_id(), T_LEFT_BRACKET | T_COLON | T_OFFSET);
    }
    Ok(())
}
