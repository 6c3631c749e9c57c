//! Indexes the JSON of a result view or an analysis.
//!
//! The closest object with a name is a number's row, and the path from there is its column. So
//! `{"name": "cart", "window": {"own_ms": 41}}` has 41 in the row `cart` and the column
//! `window · own_ms`.

use super::builder::Builder;
use super::{Kind, Value, join};
use serde_json::Value as Json;

/// The keys that name a JSON object, best first.
const NAME_KEYS: [&str; 5] = ["title", "template", "name", "label", "value"];
/// Nobody quotes these, so they could only match by chance.
const INTERNAL_KEYS: [&str; 11] = [
    "critical", "depth", "extent", "filters", "id", "key", "points", "row", "scatter", "score",
    "trend",
];
impl Builder {
    /// `owner` names the closest object that has a name, and `key` is the path from there.
    pub(super) fn add_json(&mut self, json: &Json, owner: &str, key: &str) {
        match json {
            Json::Null | Json::Bool(_) => {}
            Json::Number(_) | Json::String(_) => {
                let text = json.as_str().map_or_else(|| json.to_string(), str::to_owned);
                let place = Value { row: self.names.add(owner), ..Value::default() };
                let field = self.add_field(key);
                self.add_value(Kind::Text, field, &text, place);
            }
            Json::Array(items) => {
                if items.first().is_some_and(Json::is_object) && !key.is_empty() {
                    self.add_size(&join([owner, key]), items.len());
                }
                items.iter().for_each(|item| self.add_json(item, owner, key));
            }
            Json::Object(fields) => {
                let name = NAME_KEYS.into_iter().find_map(|key| fields.get(key)?.as_str());
                for (field, value) in fields {
                    if INTERNAL_KEYS.contains(&field.as_str()) {
                        continue;
                    }
                    match name {
                        Some(name) => self.add_json(value, name, field),
                        None => self.add_json(value, owner, &join([key, field.as_str()])),
                    }
                }
            }
        }
    }
}
