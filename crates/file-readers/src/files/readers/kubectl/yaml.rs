//! Converts YAML to JSON, so that one set of types reads both.

use yaml_rust2::ScanError;
use yaml_rust2::parser::{Event, Parser};
use yaml_rust2::scanner::TScalarStyle;

/// An open mapping or sequence.
struct Level {
    is_mapping: bool,
    /// The number of keys and values so far.
    length: usize,
}

/// Aliases become null: kubectl writes none, and expanding them can take any amount of memory.
pub(super) fn convert_to_json(yaml: &str) -> Result<String, ScanError> {
    let (mut parser, mut levels) = (Parser::new_from_str(yaml), Vec::<Level>::new());
    let mut json = String::new();
    loop {
        let (event, _) = parser.next_token()?;
        let is_key = levels.last().is_some_and(|it| it.is_mapping && it.length.is_multiple_of(2));
        let token = match &event {
            Event::StreamEnd => return Ok(json),
            Event::MappingEnd | Event::SequenceEnd => {
                json.extend(levels.pop().map(|level| if level.is_mapping { '}' } else { ']' }));
                continue;
            }
            Event::MappingStart(..) => "{".to_owned(),
            Event::SequenceStart(..) => "[".to_owned(),
            Event::Alias(_) => "null".to_owned(),
            Event::Scalar(text, style, ..) => {
                convert_scalar(text, *style == TScalarStyle::Plain && !is_key)
            }
            _ => continue,
        };
        if let Some(level) = levels.last_mut() {
            let separator = if level.is_mapping && !is_key { ':' } else { ',' };
            json.extend((level.length > 0).then_some(separator));
            level.length += 1;
        }
        json.push_str(&token);
        if matches!(event, Event::MappingStart(..) | Event::SequenceStart(..)) {
            levels.push(Level { is_mapping: token == "{", length: 0 });
        }
    }
}

fn convert_scalar(text: &str, is_plain_value: bool) -> String {
    match (text, text.parse::<i64>()) {
        ("" | "~" | "null", _) if is_plain_value => "null".to_owned(),
        ("true" | "false", _) if is_plain_value => text.to_owned(),
        (_, Ok(number)) if is_plain_value => number.to_string(),
        _ => serde_json::Value::from(text).to_string(),
    }
}
