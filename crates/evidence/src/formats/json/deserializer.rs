//! Lets serde read a parsed tree, so that one type can be read from both bytes and trees.

use super::Json;
use serde::de::value::{Error, MapDeserializer, SeqDeserializer};
use serde::de::{Deserializer, IntoDeserializer, Visitor};

impl<'de> Deserializer<'de> for &'de Json {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self {
            Json::Null => visitor.visit_unit(),
            Json::Bool(value) => visitor.visit_bool(*value),
            Json::Number(number) => match self.count() {
                Some(count) => visitor.visit_u64(count),
                None => visitor.visit_f64(number.value()),
            },
            Json::Text(text) => visitor.visit_borrowed_str(text),
            Json::List(items) => {
                SeqDeserializer::<_, Error>::new(items.iter()).deserialize_any(visitor)
            }
            Json::Object(entries) => {
                let entries = entries.iter().map(|(key, value)| (key.as_str(), value));
                MapDeserializer::<_, Error>::new(entries).deserialize_any(visitor)
            }
        }
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        if *self == Json::Null { visitor.visit_none() } else { visitor.visit_some(self) }
    }

    serde::forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf unit unit_struct
        newtype_struct seq tuple tuple_struct map struct enum identifier ignored_any
    }
}

impl<'de> IntoDeserializer<'de> for &'de Json {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}
