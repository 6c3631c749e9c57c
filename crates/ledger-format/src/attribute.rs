//! The body of `attribute.set`, which stores many facts as a name and a value.
//!
//! In version 1 the value is a text. In version 2 it is any other JSON. An empty text clears the fact.
//! No reader fails: a value that it cannot read counts as cleared, and is reported as damaged.

mod name;

pub(crate) use name::Name;

use ledger::id::AnyId;
use ledger::model::event::Cite;
use ledger::model::redacted::REDACTED;
use serde::de::{DeserializeOwned, Error};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::cell::Cell;
use std::fmt::Display;
use std::str::FromStr;

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Stored {
    /// `None` for the incident itself.
    pub(crate) item: Option<AnyId>,
    #[serde(rename = "attribute")]
    pub(crate) name: Name,
    pub(crate) value: Value,
    pub(crate) cites: Vec<Cite>,
    #[serde(skip)]
    is_damaged: Cell<bool>,
}

/// Writing. A new value belongs to the incident and cites nothing.
impl Stored {
    fn new(name: Name, value: Value) -> Self {
        Self { item: None, name, value, cites: Vec::new(), is_damaged: Cell::new(false) }
    }

    pub(crate) fn cleared(name: Name) -> Self {
        Self::new(name, "".into())
    }

    /// Stores a text, an ID or a number. Under a structured name, the text of JSON becomes that JSON.
    pub(crate) fn from_text(name: Name, text: impl Display) -> Self {
        let text = text.to_string();
        let parsed = name.is_structured().then(|| serde_json::from_str::<Value>(&text).ok());
        let is_exact = |json: &Value| !json.is_string() && json.to_string().as_str() == text;
        let json = parsed.flatten().filter(is_exact);
        Self::new(name, json.unwrap_or(Value::String(text)))
    }

    pub(crate) fn from_optional_text(name: Name, text: Option<impl Display>) -> Self {
        text.map_or_else(|| Self::cleared(name), |text| Self::from_text(name, text))
    }

    pub(crate) fn from_flag(name: Name, is_set: bool) -> Self {
        Self::from_optional_text(name, is_set.then_some(true))
    }

    /// Separates the words by spaces.
    pub(crate) fn from_words(name: Name, words: impl IntoIterator<Item: Display>) -> Self {
        let words: Vec<_> = words.into_iter().map(|word| word.to_string()).collect();
        Self::from_text(name, words.join(" "))
    }

    /// Stores a structured value, or the name of a variant that has no fields.
    pub(crate) fn from_json(name: Name, value: &impl Serialize) -> Self {
        match serde_json::to_value(value).unwrap_or_default() {
            json if json.is_string() || can_hold_json(name, &json) => Self::new(name, json),
            json => Self::from_text(name, json),
        }
    }

    pub(crate) fn from_optional_json(name: Name, value: Option<&impl Serialize>) -> Self {
        value.map_or_else(|| Self::cleared(name), |value| Self::from_json(name, value))
    }

    pub(crate) fn on(self, item: impl Into<AnyId>) -> Self {
        Self { item: Some(item.into()), ..self }
    }

    pub(crate) fn citing(self, cites: &[Cite]) -> Self {
        Self { cites: cites.to_vec(), ..self }
    }

    pub(crate) fn version(&self) -> u16 {
        if self.value.is_string() { 1 } else { 2 }
    }
}

/// Reading.
impl Stored {
    pub(crate) fn from_body(body: Value) -> serde_json::Result<Self> {
        let stored: Self = serde_json::from_value(body)?;
        if stored.value.is_string() || can_hold_json(stored.name, &stored.value) {
            Ok(stored)
        } else {
            Err(Error::custom("the value is not a text"))
        }
    }

    pub(crate) fn is_cleared(&self) -> bool {
        self.value == ""
    }

    /// The value as version 1 has it. It is empty if the fact was cleared.
    pub(crate) fn text(&self) -> String {
        self.value.as_str().map_or_else(|| self.value.to_string(), str::to_owned)
    }

    pub(crate) fn optional_text(&self) -> Option<String> {
        (!self.is_cleared()).then(|| self.text())
    }

    /// Any value sets a flag, even a damaged one.
    pub(crate) fn flag(&self) -> bool {
        if self.text().contains(REDACTED) {
            self.report_damage();
        }
        !self.is_cleared()
    }

    /// Reads an ID, a number or another type that has a form as text.
    pub(crate) fn parse<T: FromStr>(&self) -> Option<T> {
        self.read_with(|text| text.parse().ok())
    }

    pub(crate) fn read_with<T>(&self, read: impl FnOnce(&str) -> Option<T>) -> Option<T> {
        self.require(read(&self.optional_text()?))
    }

    /// Reads a structured value of either version, or the name of a variant that has no fields.
    pub(crate) fn json<T: DeserializeOwned>(&self) -> Option<T> {
        if self.is_cleared() {
            return None;
        }
        let from_text = self.value.as_str().and_then(|text| serde_json::from_str(text).ok());
        self.require(from_text.or_else(|| T::deserialize(&self.value).ok()))
    }

    /// Reports the value as damaged if the part could not be read.
    pub(crate) fn require<T>(&self, part: Option<T>) -> Option<T> {
        if part.is_none() {
            self.report_damage();
        }
        part
    }

    pub(crate) fn report_damage(&self) {
        self.is_damaged.set(true);
    }

    pub(crate) fn is_damaged(&self) -> bool {
        self.is_damaged.get()
    }
}

/// Steps are not structured, because version 1 has them as lines.
fn can_hold_json(name: Name, json: &Value) -> bool {
    name.is_structured() || name == Name::Steps && json.is_array()
}
