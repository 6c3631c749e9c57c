//! Writes an entry as a `[[metric]]` table that survives being copied from a page or a terminal.

use crate::changes::interpret::catalog::Entry;
use toml::{Table, Value};

/// These come first, and the others follow by name.
const LEADING_KEYS: [&str; 5] = ["names", "when", "meaning", "type", "unit"];

/// The keys of an entry that differ from the defaults of the configuration.
pub(super) fn to_table(entry: &Entry) -> Result<Table, toml::ser::Error> {
    let defaults = Table::try_from(Entry::default())?;
    let mut table = Table::try_from(entry)?;
    // `meaning` is required, and a missing `failure` stands for the usual labels.
    table.retain(|key, value| {
        matches!(key, "meaning" | "failure") || defaults.get(key) != Some(&*value)
    });
    Ok(table)
}

pub(super) fn write_table(table: &Table) -> String {
    let mut keys: Vec<_> = table.into_iter().collect();
    keys.sort_by_key(|(key, _)| {
        LEADING_KEYS.iter().position(|leading| leading == key).unwrap_or(LEADING_KEYS.len())
    });
    let lines = keys.into_iter().map(|(key, value)| format!("{key} = {}\n", write_value(value)));
    format!("[[metric]]\n{}", lines.collect::<String>())
}

fn write_value(value: &Value) -> String {
    match value {
        Value::String(text) => write_string(text),
        Value::Array(items) => {
            format!("[{}]", items.iter().map(write_value).collect::<Vec<_>>().join(", "))
        }
        other => other.to_string(),
    }
}

/// The `toml` crate keeps line breaks and invisible characters, which an editor or a terminal may
/// change. So everything but printable ASCII is escaped.
fn write_string(text: &str) -> String {
    let is_printable = |letter: char| letter == ' ' || letter.is_ascii_graphic();
    if text.contains('"') && !text.contains('\'') && text.chars().all(is_printable) {
        return format!("'{text}'");
    }
    let escape = |letter: char| match letter {
        '"' | '\\' => format!("\\{letter}"),
        _ if is_printable(letter) => letter.to_string(),
        '\0'..='\u{ffff}' => format!("\\u{:04X}", u32::from(letter)),
        _ => format!("\\U{:08X}", u32::from(letter)),
    };
    format!("\"{}\"", text.chars().map(escape).collect::<String>())
}
