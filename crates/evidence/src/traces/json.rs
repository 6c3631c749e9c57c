//! Finds the spans in a JSON document without building it in memory.
//!
//! The formats nest the same things under different names, so one walk reads them all. An object
//! with a span ID is a span, and a process applies to the spans inside the object that names it.

use super::{Extent, Record, SpanKind, TraceReader, parse_id};
use serde::Deserialize;
use serde::de::{self, DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde_json::Value;
use std::borrow::Cow;
use std::collections::HashMap;
use std::fmt;

/// The start of the year 2200. A later time is in the wrong unit.
const MAX_MICROS: i64 = 7_258_118_400_000_000;

/// Reads any value that may contain spans.
pub(super) struct Walker<'r>(pub &'r mut TraceReader);

/// Reads attributes: a list of `{key, value}`, an object of texts, or an object that has either.
struct Attributes<'r> {
    reader: &'r mut TraceReader,
    /// Whether the keys of an object are the names of attributes, as in Zipkin's tags.
    is_map: bool,
}

/// Any value as text, without OTLP's wrappers such as `{"intValue": "1"}`.
#[derive(Default)]
struct Plain<'a>(Cow<'a, str>);

#[derive(Default, Deserialize)]
#[serde(default)]
struct Status<'a> {
    #[serde(borrow)]
    code: Plain<'a>,
    #[serde(borrow)]
    message: Plain<'a>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Reference<'a> {
    #[serde(borrow)]
    ref_type: Plain<'a>,
    #[serde(borrow, rename = "traceID")]
    trace: Plain<'a>,
    #[serde(borrow, rename = "spanID")]
    span: Plain<'a>,
}

/// The members of an object that describe a span or a process.
#[derive(Default)]
struct Members<'a> {
    record: Record,
    trace: Plain<'a>,
    id: Option<Plain<'a>>,
    parent: Plain<'a>,
    references: Vec<Reference<'a>>,
    start: Option<i64>,
    end: Option<i64>,
    duration: Option<i64>,
    resource: Option<Extent>,
    processes: HashMap<String, Extent>,
}

impl<'de> Walker<'_> {
    fn read_attributes<A: MapAccess<'de>>(
        &mut self,
        map: &mut A,
        is_map: bool,
    ) -> Result<Extent, A::Error> {
        let first = self.0.traces.attributes.len();
        map.next_value_seed(Attributes { reader: self.0, is_map })?;
        Ok(Extent::new(first, self.0.traces.attributes.len()))
    }

    fn read_members<A: MapAccess<'de>>(
        &mut self,
        map: &mut A,
        found: &mut Members<'de>,
    ) -> Result<(), A::Error> {
        let text = |map: &mut A| map.next_value::<Plain<'de>>();
        let micros = |map: &mut A, per_micro: i64| text(map).map(|it| parse_time(&it.0, per_micro));
        while let Some(Plain(key)) = map.next_key()? {
            match &*key {
                "resourceSpans"
                | "resource_spans"
                | "batches"
                | "scopeSpans"
                | "scope_spans"
                | "instrumentationLibrarySpans"
                | "spans"
                | "data"
                | "result"
                | "trace"
                | "hits"
                | "_source" => {
                    self.0.has_list = true;
                    map.next_value_seed(Walker(self.0))?;
                }
                "traceId" | "traceID" | "trace_id" => found.trace = text(map)?,
                "spanId" | "spanID" | "span_id" | "id" => found.id = Some(text(map)?),
                "parentSpanId" | "parentSpanID" | "parent_span_id" | "parentId" => {
                    found.parent = text(map)?;
                }
                "references" => {
                    found.references = map.next_value::<Option<Vec<_>>>()?.unwrap_or_default()
                }
                "name" | "operationName" => found.record.name = self.0.store(&text(map)?.0),
                "kind" => found.record.kind = SpanKind::parse(&text(map)?.0),
                "startTimeUnixNano" | "start_time_unix_nano" => found.start = micros(map, 1000)?,
                "endTimeUnixNano" | "end_time_unix_nano" => found.end = micros(map, 1000)?,
                "startTime" | "timestamp" => found.start = micros(map, 1)?,
                "duration" => found.duration = micros(map, 1)?,
                "status" => {
                    let Status { code, message } =
                        map.next_value::<Option<Status<'de>>>()?.unwrap_or_default();
                    found.record.is_failed = code.0 == "2" || code.0.ends_with("ERROR");
                    if !message.0.is_empty() {
                        self.0.add_attribute("otel.status_description", &message.0);
                    }
                }
                "attributes" | "tags" => _ = self.read_attributes(map, true)?,
                "events" | "logs" | "annotations" => _ = self.read_attributes(map, false)?,
                "warnings" => {
                    for Plain(warning) in
                        map.next_value::<Option<Vec<Plain<'de>>>>()?.unwrap_or_default()
                    {
                        self.0.add_attribute("warning", &warning);
                    }
                }
                "remoteEndpoint" => {
                    if let Some(name) = map.next_value::<Value>()?.get("serviceName") {
                        self.0.add_attribute("peer.service", name.as_str().unwrap_or_default());
                    }
                }
                "resource" | "process" | "localEndpoint" => {
                    found.resource =
                        Some(self.read_attributes(map, false)?).filter(|it| it.start < it.end);
                }
                // Stands in for the service until the trace lists its processes.
                "processID" => found.record.resource = self.0.store(&text(map)?.0),
                "processes" => {
                    for (id, process) in
                        map.next_value::<Option<HashMap<String, Value>>>()?.unwrap_or_default()
                    {
                        let first = self.0.traces.attributes.len();
                        let attributes = Attributes { reader: self.0, is_map: false };
                        attributes.deserialize(process).map_err(de::Error::custom)?;
                        let extent = Extent::new(first, self.0.traces.attributes.len());
                        found.processes.insert(id, extent);
                    }
                }
                "slice" => self.0.traces.slices.push(map.next_value()?),
                _ => _ = map.next_value::<IgnoredAny>()?,
            }
        }
        Ok(())
    }

    fn build_record(&self, found: &Members<'_>, first_attribute: usize) -> Option<Record> {
        let traces = &self.0.traces;
        let parse_span_id = |text: &Plain<'_>| u64::try_from(parse_id(&text.0)?).ok();
        let mut record = Record { position: self.0.position, ..found.record };
        record.trace = parse_id(&found.trace.0)?;
        record.id = parse_span_id(found.id.as_ref()?)?;
        record.start = found.start.filter(|start| *start > 0)?;
        record.end = found.end.unwrap_or(record.start + found.duration.unwrap_or(0));
        let own = found.references.iter().filter(|it| parse_id(&it.trace.0) == Some(record.trace));
        let reference = own.min_by_key(|it| it.ref_type.0 == "FOLLOWS_FROM");
        record.follows = reference.is_some_and(|it| it.ref_type.0 == "FOLLOWS_FROM");
        record.parent = parse_span_id(reference.map_or(&found.parent, |it| &it.span)).unwrap_or(0);
        record.attributes = Extent::new(first_attribute, traces.attributes.len());
        for (key, value) in traces.list_attributes(record.attributes) {
            match key {
                "span.kind" => record.kind = SpanKind::parse(value),
                "error" => record.is_failed |= value != "false",
                "otel.status_code" => record.is_failed |= value == "ERROR",
                _ => {}
            }
        }
        (record.end >= record.start).then_some(record)
    }

    /// Gives a process to each span from `first` on that has none yet.
    fn assign_processes(&mut self, found: &Members<'_>, first: usize) {
        let traces = &mut self.0.traces;
        let with_service = |extent: Extent| {
            let mut pairs = traces.attributes.get(extent.range()).unwrap_or_default().iter();
            let service = pairs.find(|[key, _]| traces.read(*key) == "service.name");
            (extent, service.map(|[_, value]| *value).unwrap_or_default())
        };
        let shared = found.resource.map(with_service);
        let by_id = found.processes.iter().map(|(id, it)| (id.as_str(), with_service(*it)));
        let by_id: HashMap<_, _> = by_id.collect();
        for record in traces.records.iter_mut().skip(first).filter(|it| it.service.is_none()) {
            let process = || by_id.get(traces.text.get(record.resource.range())?).copied();
            if let Some((resource, service)) = shared.or_else(process) {
                (record.resource, record.service) = (resource, Some(service));
            }
        }
    }
}

impl<'de> Visitor<'de> for Walker<'_> {
    type Value = ();

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("an object or a list with spans")
    }

    fn visit_unit<E>(self) -> Result<(), E> {
        Ok(())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<(), A::Error> {
        self.0.has_begun = true;
        while items.next_element_seed(Walker(self.0))?.is_some() {
            if self.0.is_full() {
                return Err(de::Error::custom("too many spans"));
            }
        }
        Ok(())
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut map: A) -> Result<(), A::Error> {
        self.0.has_begun = true;
        let first_record = self.0.traces.records.len();
        let first_attribute = self.0.traces.attributes.len();
        let mut found = Members::default();
        let outcome = self.read_members(&mut map, &mut found);
        if outcome.is_ok() && found.id.is_some() {
            self.0.position = self.0.position.saturating_add(1);
            match self.build_record(&found, first_attribute) {
                Some(record) => self.0.traces.records.push(record),
                None => self.0.invalid_spans += 1,
            }
        }
        if found.resource.is_some() || !found.processes.is_empty() {
            self.assign_processes(&found, first_record);
        }
        outcome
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
        while items.next_element_seed(Attributes { reader: self.reader, is_map: false })?.is_some()
        {
        }
        Ok(())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<(), A::Error> {
        let (mut key, mut value) = (None::<Plain<'de>>, None::<Plain<'de>>);
        while let Some(Plain(name)) = map.next_key()? {
            match &*name {
                name if self.is_map => {
                    self.reader.add_attribute(name, &map.next_value::<Plain<'_>>()?.0)
                }
                "key" => key = Some(map.next_value()?),
                "value" | "name" => value = Some(map.next_value()?),
                "serviceName" => {
                    self.reader.add_attribute("service.name", &map.next_value::<Plain<'_>>()?.0);
                }
                "attributes" | "tags" | "fields" => {
                    map.next_value_seed(Attributes { reader: self.reader, is_map: true })?;
                }
                _ => _ = map.next_value::<IgnoredAny>()?,
            }
        }
        // An event has a name or a value, but no key.
        if let Some(Plain(value)) = value {
            self.reader.add_attribute(key.as_ref().map_or("event", |key| &key.0), &value);
        }
        Ok(())
    }
}

impl<'de> DeserializeSeed<'de> for Walker<'_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> DeserializeSeed<'de> for Attributes<'_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de: 'a, 'a> Deserialize<'de> for Plain<'a> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(PlainVisitor).map(Plain)
    }
}

struct PlainVisitor;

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

    visit_as_text!(visit_str: &str, visit_bool: bool, visit_u64: u64, visit_i64: i64, visit_f64: f64);

    fn visit_borrowed_str<E>(self, text: &'de str) -> Result<Self::Value, E> {
        Ok(text.into())
    }

    fn visit_unit<E>(self) -> Result<Self::Value, E> {
        Ok("".into())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Self::Value, A::Error> {
        let mut texts = Vec::new();
        while let Some(Plain(text)) = items.next_element()? {
            texts.push(text);
        }
        Ok(texts.join(", ").into())
    }

    /// A wrapper has one member. The members of any other object are joined, as in `key: value`.
    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        let mut text = Cow::Borrowed("");
        while let Some((IgnoredAny, Plain(next))) = map.next_entry()? {
            if text.is_empty() {
                text = next;
            } else {
                text.to_mut().extend([": ", &*next]);
            }
        }
        Ok(text)
    }
}

/// Nanoseconds do not fit a double, but tools such as `jq` write them as one.
fn parse_time(text: &str, per_micro: i64) -> Option<i64> {
    #[expect(clippy::cast_possible_truncation, reason = "it saturates, and is checked below")]
    let count = text.parse().ok().or_else(|| text.parse::<f64>().ok().map(|it| it as i64))?;
    Some(count / per_micro).filter(|micros| (-MAX_MICROS..MAX_MICROS).contains(micros))
}
