//! Reads single values and lists without holding more of them than is needed.

use serde::Deserialize;
use serde::de::{DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use std::borrow::Cow;
use std::fmt;
use std::marker::PhantomData;

/// Longer than any text that the reader keeps, so that it still marks the cut.
const MAX_COPIED_BYTES: usize = 32 * 1024;

/// Any value as text, without OTLP's wrappers such as `{"intValue": "1"}`.
#[derive(Default)]
pub(super) struct Plain<'a>(pub Cow<'a, str>);

/// Passes each item of a list to a function. `null` is an empty list.
pub(super) struct Each<T, F> {
    visit: F,
    item: PhantomData<T>,
}

struct PlainVisitor;

impl std::ops::Deref for Plain<'_> {
    type Target = str;

    fn deref(&self) -> &str {
        &self.0
    }
}

impl<'de: 'a, 'a> Deserialize<'de> for Plain<'a> {
    #[inline]
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(PlainVisitor).map(Plain)
    }
}

macro_rules! visit_as_text {
    ($($method:ident: $type:ty),+) => {$(
        fn $method<E>(self, value: $type) -> Result<Self::Value, E> {
            Ok(value.to_string().into())
        }
    )+};
}

impl<'de> Visitor<'de> for PlainVisitor {
    type Value = Cow<'de, str>;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a value")
    }

    visit_as_text!(visit_bool: bool, visit_u64: u64, visit_i64: i64, visit_f64: f64);

    fn visit_str<E>(self, text: &str) -> Result<Self::Value, E> {
        Ok(take_start(text).to_owned().into())
    }

    #[inline]
    fn visit_borrowed_str<E>(self, text: &'de str) -> Result<Self::Value, E> {
        Ok(take_start(text).into())
    }

    fn visit_unit<E>(self) -> Result<Self::Value, E> {
        Ok("".into())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Self::Value, A::Error> {
        let Plain(mut text) = items.next_element()?.unwrap_or_default();
        while let Some(Plain(next)) = items.next_element()? {
            append(&mut text, ", ", &next);
        }
        Ok(text)
    }

    /// A wrapper has one member. The members of any other object are joined, as in `key: value`.
    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        let mut text = Cow::Borrowed("");
        while let Some((IgnoredAny, Plain(next))) = map.next_entry()? {
            if text.is_empty() {
                text = next;
            } else {
                append(&mut text, ": ", &next);
            }
        }
        Ok(text)
    }
}

#[inline]
fn take_start(text: &str) -> &str {
    if text.len() <= MAX_COPIED_BYTES {
        return text;
    }
    text.get(..text.floor_char_boundary(MAX_COPIED_BYTES)).unwrap_or(text)
}

fn append(text: &mut Cow<'_, str>, separator: &str, next: &str) {
    if text.len() < MAX_COPIED_BYTES {
        text.to_mut().extend([separator, next]);
    }
}

impl<T, F: FnMut(T)> Each<T, F> {
    pub fn new(visit: F) -> Self {
        Self { visit, item: PhantomData }
    }
}

impl<'de, T: Deserialize<'de>, F: FnMut(T)> DeserializeSeed<'de> for Each<T, F> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de, T: Deserialize<'de>, F: FnMut(T)> Visitor<'de> for Each<T, F> {
    type Value = ();

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a list")
    }

    fn visit_unit<E>(self) -> Result<(), E> {
        Ok(())
    }

    fn visit_seq<A: SeqAccess<'de>>(mut self, mut items: A) -> Result<(), A::Error> {
        while let Some(item) = items.next_element()? {
            (self.visit)(item);
        }
        Ok(())
    }
}
