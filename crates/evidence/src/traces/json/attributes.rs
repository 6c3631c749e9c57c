//! Reads the attributes of spans, events and processes.

use super::values::Plain;
use crate::formats::limits::SizeLimits;
use crate::telemetry::SERVICE_KEY;
use crate::traces::{Extent, TraceReader};
use serde::Deserialize;
use serde::de::{DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use std::collections::HashMap;
use std::fmt;

/// Adds attributes to the reader, and returns where they are.
pub(super) struct Attributes<'r> {
    pub reader: &'r mut TraceReader,
    pub layout: Layout,
}

/// What an object means. A list holds objects with a `key` and a `value`, or events.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Layout {
    /// Its keys are the names of attributes, as in Zipkin's tags.
    Map,
    /// It has a `key` and a `value`, or further attributes, as a process does.
    Nested,
    /// Like `Nested`, but it has a name or a value without a key.
    Event,
}

/// A key of an object whose layout is not [`Layout::Map`].
#[derive(Deserialize)]
#[serde(field_identifier, rename_all = "camelCase")]
enum Member {
    Key,
    #[serde(alias = "name")]
    Value,
    ServiceName,
    #[serde(alias = "tags", alias = "fields")]
    Attributes,
    #[serde(other)]
    Other,
}

/// Reads the processes of a Jaeger trace, and returns the attributes of each by its ID.
pub(super) struct Processes<'r> {
    pub reader: &'r mut TraceReader,
}

impl<'de> DeserializeSeed<'de> for Attributes<'_> {
    type Value = Extent;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Extent, D::Error> {
        let Self { reader, layout } = self;
        let first = reader.traces.attributes.len();
        deserializer.deserialize_any(Attributes { reader: &mut *reader, layout })?;
        Ok(Extent::new(first, reader.traces.attributes.len()))
    }
}

impl<'de> Visitor<'de> for Attributes<'_> {
    type Value = ();

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("attributes")
    }

    fn visit_unit<E>(self) -> Result<(), E> {
        Ok(())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<(), A::Error> {
        let layout = if self.layout == Layout::Event { Layout::Event } else { Layout::Nested };
        while items.next_element_seed(Attributes { reader: self.reader, layout })?.is_some() {}
        Ok(())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<(), A::Error> {
        let Self { reader, layout } = self;
        if layout == Layout::Map {
            while let Some((Plain(key), Plain(value))) = map.next_entry()? {
                reader.add_attribute(&key, &value);
            }
            return Ok(());
        }
        let first = reader.traces.attributes.len();
        let mut key: Option<Plain<'de>> = None;
        let mut value: Option<Plain<'de>> = None;
        while let Some(member) = map.next_key::<Member>()? {
            match member {
                Member::Key => key = Some(map.next_value()?),
                Member::Value => value = Some(map.next_value()?),
                Member::ServiceName => {
                    reader.add_attribute(SERVICE_KEY, &map.next_value::<Plain<'_>>()?);
                }
                Member::Attributes => {
                    map.next_value_seed(Attributes { reader, layout: Layout::Map })?;
                }
                Member::Other => _ = map.next_value::<IgnoredAny>()?,
            }
        }
        if let Some(value) = value {
            reader.add_attribute(key.as_deref().unwrap_or("event"), &value);
        }
        if layout == Layout::Event {
            reader.traces.mark_event(first);
        }
        Ok(())
    }
}

impl<'de> DeserializeSeed<'de> for Processes<'_> {
    type Value = HashMap<String, Extent>;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Self::Value, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Processes<'_> {
    type Value = HashMap<String, Extent>;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("processes")
    }

    fn visit_unit<E>(self) -> Result<Self::Value, E> {
        Ok(HashMap::new())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        let mut processes = HashMap::new();
        while let Some(Plain(id)) = map.next_key()? {
            let attributes = Attributes { reader: self.reader, layout: Layout::Nested };
            let extent = map.next_value_seed(attributes)?;
            // Stored like a span's reference to it, so that it counts against the reader's limit.
            let id = self.reader.store_name(&id);
            if processes.len() < SizeLimits::active().spans {
                processes.insert(self.reader.traces.read(id).to_owned(), extent);
            }
        }
        Ok(processes)
    }
}
