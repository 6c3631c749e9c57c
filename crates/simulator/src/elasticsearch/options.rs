//! Reads the JSON objects of a request. Like Elasticsearch, it accepts numbers and flags as text.

use std::str::FromStr;

use serde_json::{Map, Value};

use super::error::{Error, Result};

/// An object that has no unknown key.
#[derive(Clone, Copy)]
pub struct Options<'a> {
    /// What errors call the object, such as `range`.
    owner: &'a str,
    entries: &'a Map<String, Value>,
}

impl<'a> Options<'a> {
    /// Refuses every key that is not `known`, so that none is ignored.
    pub fn read(owner: &'a str, value: &'a Value, known: &[&str]) -> Result<Self> {
        let entries = read_object(owner, value)?;
        match entries.keys().find(|key| !known.contains(&key.as_str())) {
            Some(key) => Err(Error::unsupported(format!("[{key}] in [{owner}]"))),
            None => Ok(Self { owner, entries }),
        }
    }

    pub fn get(self, key: &str) -> Option<&'a Value> {
        self.entries.get(key).filter(|value| !value.is_null())
    }

    pub fn require(self, key: &str) -> Result<&'a Value> {
        self.get(key).ok_or_else(|| Error::parsing(format!("[{}] requires [{key}]", self.owner)))
    }

    /// The items of an array, or a single value as one item.
    pub fn list(self, key: &str) -> &'a [Value] {
        self.get(key).map_or(&[], list_items)
    }

    pub fn text(self, key: &str) -> Result<Option<String>> {
        self.get(key).map(|value| read_text(key, value)).transpose()
    }

    pub(crate) fn require_text(self, key: &str) -> Result<String> {
        read_text(key, self.require(key)?)
    }

    pub fn texts(self, key: &str) -> Result<Vec<String>> {
        self.list(key).iter().map(|item| read_text(key, item)).collect()
    }

    pub fn count(self, key: &str) -> Result<Option<usize>> {
        self.parse(key, "a whole number that is not negative")
    }

    pub fn number(self, key: &str) -> Result<Option<f64>> {
        match self.parse::<f64>(key, "a number")? {
            Some(number) if !number.is_finite() => Err(self.refuse_value(key)),
            number => Ok(number),
        }
    }

    pub fn flag(self, key: &str) -> Result<Option<bool>> {
        self.parse(key, "true or false")
    }

    /// Looks up the value among the names of `choices`, in any case.
    pub fn choose<T: Copy>(self, key: &str, choices: &[(&str, T)]) -> Result<Option<T>> {
        let Some(text) = self.text(key)? else { return Ok(None) };
        let chosen = choices.iter().find(|(name, _)| name.eq_ignore_ascii_case(&text));
        chosen.map(|(_, choice)| Some(*choice)).ok_or_else(|| self.refuse_value(key))
    }

    /// Refuses the key unless it is absent or has one of the `values`, which all mean the default.
    pub(crate) fn accept_only(self, key: &str, values: &[&str]) -> Result<()> {
        match self.text(key)? {
            Some(text) if !values.contains(&text.as_str()) => Err(self.refuse_value(key)),
            _ => Ok(()),
        }
    }

    pub(crate) fn refuse_value(self, key: &str) -> Error {
        let value = self.get(key).unwrap_or(&Value::Null);
        Error::unsupported(format!("{value} as [{key}] in [{}]", self.owner))
    }

    pub fn parse<T: FromStr>(self, key: &str, expected: &str) -> Result<Option<T>> {
        let Some(text) = self.text(key)? else { return Ok(None) };
        text.parse().map(Some).map_err(|_| {
            Error::parsing(format!("[{key}] in [{}] must be {expected}, not [{text}]", self.owner))
        })
    }
}

pub fn read_object<'a>(owner: &str, value: &'a Value) -> Result<&'a Map<String, Value>> {
    value.as_object().ok_or_else(|| Error::parsing(format!("[{owner}] must be an object")))
}

/// The key and value of an object such as `{"term": …}`.
pub(crate) fn read_only_entry<'a>(owner: &str, value: &'a Value) -> Result<(&'a str, &'a Value)> {
    let mut entries = read_object(owner, value)?.iter();
    match (entries.next(), entries.next()) {
        (Some((key, value)), None) => Ok((key, value)),
        (Some((first, _)), Some((second, _))) => Err(Error::parsing(format!(
            "[{owner}] must have one key, but has [{first}] and [{second}]"
        ))),
        (None, _) => Err(Error::parsing(format!("[{owner}] must not be empty"))),
    }
}

pub fn read_text(owner: &str, value: &Value) -> Result<String> {
    match value {
        Value::String(text) => Ok(text.clone()),
        Value::Number(_) | Value::Bool(_) => Ok(value.to_string()),
        _ => Err(Error::parsing(format!("[{owner}] must be a text, a number or a boolean"))),
    }
}

pub fn list_items(value: &Value) -> &[Value] {
    value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice)
}

/// Adds the entries of one object to another, and replaces those with the same key.
pub fn merge(mut object: Value, additions: Value) -> Value {
    if let (Value::Object(entries), Value::Object(additions)) = (&mut object, additions) {
        entries.extend(additions);
    }
    object
}
