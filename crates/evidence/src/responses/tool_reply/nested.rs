//! Reads JSON whose rows are lists, and whose names are given once for all of them.
//!
//! For example, `{"columns": ["pod", "restarts"], "rows": [["a", 3]]}` is the record
//! `{"pod": "a", "restarts": 3}`.

use super::delimited::{MAX_CELLS, MAX_NAME_BYTES};
use super::{Reader, notes};
use crate::formats::json::Json;
use crate::reading::Reading;

const NAME_KEYS: [&str; 6] = ["column_names", "columns", "fields", "headers", "meta", "schema"];
const ROW_KEYS: [&str; 5] = ["data", "datarows", "results", "rows", "values"];

impl Reader {
    /// `None` unless the object names columns, and each of its rows has a value for each.
    pub(super) fn read_columns(self, object: &Json) -> Option<Reading> {
        let members = object.entries();
        let find_list = |keys: &[&str]| {
            members
                .iter()
                .find(|(key, value)| keys.contains(&key.as_str()) && matches!(value, Json::List(_)))
        };
        let columns = find_list(&NAME_KEYS)?;
        let rows = find_list(&ROW_KEYS)?;
        let records = to_records(columns.1.items(), rows.1.items())?;
        let others = members
            .iter()
            .filter(|member| !std::ptr::eq(*member, columns) && !std::ptr::eq(*member, rows));
        // Beside empty rows, another list may be the data.
        if records.is_empty() && others.clone().any(|(_, other)| !other.items().is_empty()) {
            return None;
        }
        let mut reading = self.read_records(records.iter());
        notes::add_members(&mut reading, others);
        Some(reading)
    }
}

/// A column is a name, or an object that has one.
fn to_records(columns: &[Json], rows: &[Json]) -> Option<Vec<Json>> {
    let names = columns.iter().map(|column| column.get("name").unwrap_or(column).text());
    let names: Vec<&str> = names.collect::<Option<_>>()?;
    let is_table = !names.is_empty()
        && names.iter().all(|name| name.len() <= MAX_NAME_BYTES)
        && names.len().saturating_mul(rows.len()) <= MAX_CELLS
        && rows.iter().all(|row| row.items().len() == names.len());
    if !is_table {
        return None;
    }
    let to_record = |row: &Json| {
        let names = names.iter().map(|name| (*name).to_owned());
        Json::Object(names.zip(row.items().iter().cloned()).collect())
    };
    Some(rows.iter().map(to_record).collect())
}
