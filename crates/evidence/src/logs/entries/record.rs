//! Reads the lines of JSON logs, whose libraries differ mainly in the names of their fields.

use super::document::is_json_object;
use super::flatten::{MAX_NAME_BYTES, flatten};
use super::loki;
use super::messages::visit_children;
use super::pairs::{Pair, split_object};
use super::timestamp::{Timestamp, TimestampParser};
use super::{Entry, shorten};
use crate::reading::Line;
use crate::telemetry::fields::{OMITTED_FIELDS, ORIGINS, Role, SERVICES, Scale};
use crate::time::Micros;
use std::borrow::Cow;

const MAX_FIELDS: usize = 100;
/// An OTLP resource is repeated in each of its records.
const MAX_RESOURCE_BYTES: usize = 4_096;

/// Copies a value, whole or in part.
type CopyText = fn(&str) -> String;
/// Says by its name whether a field is wanted.
pub type FieldFilter<'a> = &'a mut dyn FnMut(&str) -> bool;

/// One event of a JSON log.
#[derive(Clone, Debug)]
pub struct LogRecord<'a> {
    pub timestamp: Timestamp,
    /// The level as written, or the name of a numeric level.
    pub level: Option<Cow<'a, str>>,
    /// Whether the fields are those of a log, as opposed to a chat message or an alert.
    pub(super) is_log: bool,
    /// The pod or container that a collector has put before the line.
    pub(super) origin: &'a str,
    members: Members<'a>,
    object: &'a str,
    /// The members of `object`, kept to avoid parsing it again. `None` for a batch, for very many
    /// members, or if a key has escapes.
    pairs: Option<Vec<Pair<'a>>>,
    resource: &'a str,
    /// The labels and the text of a line of Loki that is not saved as JSON.
    loki: Option<(&'a str, &'a str)>,
}

/// Reads a JSON object: one record, or an OTLP batch. `collected` is the time that a collector
/// added.
pub(super) fn parse(
    object: &str,
    parser: TimestampParser,
    collected: Option<Timestamp>,
) -> Vec<LogRecord<'_>> {
    let pairs = split_object(object, MAX_FIELDS);
    let Some(members) = Members::scan(object, pairs.as_deref(), parser) else { return Vec::new() };
    let Some(batch) = members.batch else {
        let Some(record) = LogRecord::new(object, members, collected) else { return Vec::new() };
        return vec![LogRecord { pairs, ..record }];
    };
    let mut records = Vec::new();
    visit_children(batch, |_, group| {
        let resource = find_member(group, "resource").filter(|it| it.len() <= MAX_RESOURCE_BYTES);
        visit_children(find_member(group, "scopeLogs").unwrap_or_default(), |_, scope| {
            visit_children(find_member(scope, "logRecords").unwrap_or_default(), |_, object| {
                let record = Members::scan(object, None, parser)
                    .and_then(|members| LogRecord::new(object, members, collected));
                let resource = resource.unwrap_or_default();
                records.extend(record.map(|it| LogRecord { resource, is_log: true, ..it }));
            });
        });
    });
    records
}

/// Reads a line of `logcli` or of Grafana's text download.
pub(super) fn parse_loki(line: &str, parser: TimestampParser) -> Option<LogRecord<'_>> {
    let (timestamp, labels, text) = loki::split_line(line, parser)?;
    let mut members = Members::default();
    loki::visit_labels(labels, |name, value| members.add_label(name, value));
    let record = LogRecord::new("", members, Some(timestamp))?;
    Some(LogRecord { is_log: true, loki: Some((labels, text)), ..record }.with_inner_level())
}

impl<'a> LogRecord<'a> {
    fn new(object: &'a str, members: Members<'a>, collected: Option<Timestamp>) -> Option<Self> {
        let own = members.timestamp;
        let timestamp = [own, collected].into_iter().flatten().find(|timestamp| timestamp.zoned);
        let level = members.name_level();
        let has_message = members.message.is_some();
        let is_log = match level {
            _ if members.is_loki() => true,
            Some(_) => has_message || !members.has_list_text,
            None if has_message => members.has_log_field && !members.has_author,
            None => !members.has_list_text,
        };
        let timestamp = timestamp.or(own).or(collected)?;
        let (origin, resource, loki) = ("", "", None);
        let record =
            Self { timestamp, level, is_log, origin, members, object, pairs: None, resource, loki };
        Some(record.with_inner_level())
    }

    /// Takes the level from JSON inside the message, if the record has none.
    fn with_inner_level(mut self) -> Self {
        if self.level.is_none() {
            let text = self.read_text();
            let level = Members::scan_wrapped(&text).and_then(|inner| inner.name_level());
            self.level = level.map(|level| Cow::Owned(level.into_owned()));
        }
        self
    }

    /// The message as it is written, which may be another record.
    pub fn read_text(&self) -> Cow<'a, str> {
        match self.loki {
            Some((_, text)) => Cow::Borrowed(text),
            None => self.members.message.map(|message| to_text(message.value)).unwrap_or_default(),
        }
    }

    /// Empty if the record has only fields.
    pub fn message(&self) -> Cow<'a, str> {
        let text = self.read_text();
        let inner = Members::scan_wrapped(&text).and_then(|inner| inner.message);
        let inner = inner.map(|message| to_text(message.value).into_owned());
        inner.map_or(text, Cow::Owned)
    }

    /// Whether one of Loki's tools has printed or saved the record.
    pub fn is_from_loki(&self) -> bool {
        self.loki.is_some() || self.members.is_loki()
    }

    /// Whether the lines below may continue the message, because nothing has escaped it.
    pub fn is_plain_text(&self) -> bool {
        self.loki.is_some_and(|(_, text)| !is_json_object(text))
    }

    /// Converts the record to a line whose first field is the level.
    pub fn to_line(&self, index: u32) -> Line {
        self.build_line(index, shorten(&self.message()), shorten)
    }

    /// Like [`to_line`](Self::to_line), but keeps long values and their line breaks, and JSON inside
    /// the message.
    pub fn to_full_line(&self, index: u32) -> Line {
        self.build_line(index, self.read_text().into_owned(), str::to_owned)
    }

    /// The level, and those fields of [`to_full_line`](Self::to_full_line) that are wanted.
    pub fn select_fields(&self, is_wanted: FieldFilter<'_>) -> Vec<(String, String)> {
        self.list_level_and_fields(str::to_owned, is_wanted)
    }

    fn build_line(&self, index: u32, message: String, copy: CopyText) -> Line {
        Line {
            index,
            at: Some(self.timestamp.at),
            message,
            fields: self.list_level_and_fields(copy, &mut |_| true),
            origin: (String::new(), String::new()),
        }
    }

    /// The text is `LEVEL message key=value`, and the author is the pod, host or service.
    pub(super) fn to_entry(&self, index: u32) -> Entry {
        let mut fields = self.list_fields(shorten, &mut |_| true);
        let mut names = ORIGINS.iter().chain(SERVICES.iter());
        let position = names.find_map(|known| fields.iter().position(|(name, _)| name == known));
        let who = match position {
            Some(position) if self.origin.is_empty() => fields.remove(position).1,
            _ => shorten(self.origin),
        };
        let level = self.level.as_deref().unwrap_or_default().to_uppercase();
        let mut text = format!("{level} {}", self.message());
        for (name, value) in &fields {
            text.extend([" ", name.as_str(), "=", value.as_str()]);
        }
        Entry { index, text: shorten(&text), who, ..self.timestamp.to_entry() }
    }

    fn list_level_and_fields(
        &self,
        copy: CopyText,
        is_wanted: FieldFilter<'_>,
    ) -> Vec<(String, String)> {
        let mut fields = self.list_fields(copy, is_wanted);
        if let Some(level) = &self.level {
            fields.insert(0, ("level".to_owned(), shorten(level)));
        }
        fields
    }

    /// The fields other than time, level and message, flattened with dots.
    fn list_fields(&self, copy: CopyText, is_wanted: FieldFilter<'_>) -> Vec<(String, String)> {
        let mut fields = Vec::new();
        // Without nested values, a record is within the limit, so unwanted fields need no count.
        if let Some(pairs) = &self.pairs
            && !self.members.is_loki()
            && !pairs.iter().any(|pair| matches!(pair.value.as_bytes(), [b'{' | b'[', ..]))
        {
            for pair in pairs.iter().filter(|pair| is_wanted(pair.key.trim())) {
                self.visit_field(pair.key, pair.value, &mut |name, value| {
                    fields.push((shorten(name), copy(&to_text(value))));
                });
            }
            return fields;
        }
        // Unwanted fields count too, so that every reader sees the same record.
        let mut count = 0;
        let mut keep = |name: &str, value: &str| {
            count += 1;
            if count <= MAX_FIELDS && is_wanted(name.trim()) {
                fields.push((shorten(name), copy(&to_text(value))));
            }
        };
        let mut add = |key: &str, value: &str| {
            // Flattening copies the name, which only an object needs.
            if !value.starts_with('{') {
                self.visit_field(key, value, &mut keep);
            } else if !OMITTED_FIELDS.contains(&key) {
                flatten(key, value, &mut |name, value| self.visit_field(name, value, &mut keep));
            }
        };
        if let Some((labels, _)) = self.loki {
            loki::visit_labels(labels, &mut add);
        }
        let mut add_member = |key: &str, value: &str| match key {
            "labels" | "fields" if self.members.is_loki() => {
                visit_members(value, &mut add);
            }
            _ => add(key, value),
        };
        if let Some(pairs) = &self.pairs {
            pairs.iter().for_each(|pair| add_member(pair.key, pair.value));
        } else {
            for object in [self.object, self.resource].into_iter().filter(|text| !text.is_empty()) {
                visit_members(object, &mut add_member);
            }
        }
        fields
    }

    /// Passes a field to `visit`, unless it is empty or shown elsewhere. OTLP's list of attributes
    /// is passed as one field for each.
    fn visit_field(&self, name: &str, value: &str, visit: &mut impl FnMut(&str, &str)) {
        let Members { time, level, message, .. } = self.members;
        let is_part_of =
            |member: &Member<'_>| member.value.as_bytes().as_ptr_range().contains(&value.as_ptr());
        let is_shown = [time, level, message].iter().flatten().any(is_part_of);
        // OTLP writes zero for a time that is not set.
        let is_unset = name.ends_with("UnixNano") && value.trim_matches('"') == "0";
        if is_shown
            || is_unset
            || name.len() > MAX_NAME_BYTES
            || OMITTED_FIELDS.contains(&name)
            || matches!(value, "null" | "\"\"")
        {
            return;
        }
        if name == "attributes" && value.starts_with('[') {
            // OTLP: `[{"key": "a", "value": {"stringValue": "b"}}]`.
            visit_children(value, |_, pair| {
                if let Some((key, value)) = find_member(pair, "key").zip(find_member(pair, "value"))
                {
                    visit(&to_text(key), value);
                }
            });
        } else {
            visit(name, value);
        }
    }
}

/// The JSON text of a field.
#[derive(Clone, Copy, Debug)]
struct Member<'a> {
    rank: u8,
    value: &'a str,
}

impl Member<'_> {
    fn beats(self, other: Option<Self>) -> bool {
        other.is_none_or(|other| self.rank < other.rank)
    }
}

/// The best field for each role.
#[derive(Clone, Copy, Debug, Default)]
struct Members<'a> {
    time: Option<Member<'a>>,
    timestamp: Option<Timestamp>,
    level: Option<Member<'a>>,
    scale: Option<Scale>,
    message: Option<Member<'a>>,
    batch: Option<&'a str>,
    labels: Option<&'a str>,
    is_serilog: bool,
    is_gelf: bool,
    has_log_field: bool,
    has_author: bool,
    has_list_text: bool,
}

impl<'a> Members<'a> {
    /// Added to the rank of a numeric level, since a name needs no scale.
    const NUMERIC: u8 = 5;

    /// The rank of `line`, in which Loki's tools put the text. Loggers put a line number there.
    const LOKI_LINE: u8 = 4;

    /// Returns `None` for invalid JSON. `pairs` are those of `object`, if it has been split.
    fn scan(object: &'a str, pairs: Option<&[Pair<'a>]>, parser: TimestampParser) -> Option<Self> {
        let mut members = Self::default();
        for pair in pairs.unwrap_or_default() {
            members.add(pair.key, pair.value, 0, Some(parser));
        }
        let is_valid = pairs.is_some()
            || visit_members(object, |key, value| members.add(key, value, 0, Some(parser)));
        if let Some(labels) = members.labels.filter(|_| members.is_loki()) {
            visit_children(labels, |name, value| members.add_label(name, value));
        }
        is_valid.then_some(members)
    }

    /// Reads a message that is JSON itself, without its time.
    fn scan_wrapped(text: &'a str) -> Option<Self> {
        let object = is_json_object(text).then_some(text)?;
        let mut members = Self::default();
        visit_members(object, |key, value| members.add(key, value, 0, None)).then_some(members)
    }

    fn is_loki(&self) -> bool {
        self.message.is_some_and(|message| message.rank == Self::LOKI_LINE)
    }

    fn add_label(&mut self, name: &str, value: &'a str) {
        if matches!(Role::of(name), Some(Role::Level(..))) {
            self.add(name, value, Role::NESTED, None);
        }
    }

    fn add(&mut self, key: &str, value: &'a str, penalty: u8, parser: Option<TimestampParser>) {
        let role = match key {
            "line" if penalty == 0 && value.starts_with('"') => Role::Message(Self::LOKI_LINE),
            "labels" => {
                self.labels = Some(value);
                return;
            }
            _ => match Role::of(key) {
                Some(role) if !matches!(value, "null" | "\"\"") => role,
                _ => return,
            },
        };
        let member = |rank: u8| Member { rank: rank + penalty, value };
        self.is_serilog |= key == "@t";
        self.is_gelf |= key == "short_message";
        match role {
            Role::Time(rank) if member(rank).beats(self.time) => {
                if let Some(timestamp) = parser.and_then(|parser| parse_time(value, parser)) {
                    (self.time, self.timestamp) = (Some(member(rank)), Some(timestamp));
                }
            }
            // OpenTelemetry's exporter for OpenSearch.
            Role::Level(..) if key == "severity" && value.starts_with('{') => {
                visit_children(value, |part, value| {
                    self.add(&format!("{key}.{part}"), value, penalty, parser)
                });
            }
            Role::Level(rank, scale) => {
                let is_number = value.trim_matches('"').parse::<u32>().is_ok();
                let level = member(if is_number { rank + Self::NUMERIC } else { rank });
                if level.beats(self.level) {
                    (self.level, self.scale) = (Some(level), Some(scale));
                }
            }
            // In ECS, `event` is an object with other fields.
            Role::Message(_) if key == "event" && value.starts_with('{') => {}
            Role::Message(rank) if member(rank).beats(self.message) => {
                self.message = Some(member(rank));
            }
            Role::Wrapper if value.starts_with('{') && penalty == 0 => {
                visit_members(value, |key, value| self.add(key, value, Role::NESTED, parser));
            }
            Role::Wrapper if key == "log" && value.starts_with('"') => {
                self.message = self.message.or(Some(member(3)));
                self.has_log_field = true;
            }
            Role::Batch => self.batch = Some(value),
            Role::LogField => self.has_log_field = true,
            Role::Author => self.has_author = true,
            Role::ListText => self.has_list_text = true,
            Role::Time(_) | Role::Message(_) | Role::Wrapper => {}
        }
    }

    fn name_level(&self) -> Option<Cow<'a, str>> {
        let Some((level, scale)) = self.level.zip(self.scale) else {
            // Serilog's compact format omits its default level.
            return self.is_serilog.then_some(Cow::Borrowed("Information"));
        };
        let text = to_text(level.value);
        let scale = if self.is_gelf { Scale::Syslog } else { scale };
        Some(scale.name(&text).map_or(text, Cow::Borrowed))
    }
}

fn parse_time(value: &str, parser: TimestampParser) -> Option<Timestamp> {
    if !value.starts_with('{') {
        return parse_scalar_time(value, parser);
    }
    // Log4j, Protobuf, MongoDB and Loguru write an object.
    let (mut timestamp, mut nanos) = (None, 0);
    visit_children(value, |key, value| match key {
        "epochSecond" | "seconds" | "$date" | "timestamp" => {
            timestamp = parse_scalar_time(value, parser);
        }
        "nanoOfSecond" | "nanos" => nanos = value.parse::<u32>().unwrap_or(0),
        _ => {}
    });
    let micros = i64::from(nanos / 1_000);
    timestamp.map(|it| Timestamp { at: Micros(it.at.0.saturating_add(micros)), ..it })
}

fn parse_scalar_time(value: &str, parser: TimestampParser) -> Option<Timestamp> {
    let text = to_text(value);
    let parse_float = || {
        let number = text.parse::<f64>().ok().filter(|number| (1e9..1e13).contains(number))?;
        let secs = if number < 1e11 { number } else { number / 1e3 };
        Micros::from_secs_f64(secs).map(Timestamp::from_unix)
    };
    let written = parser.parse_prefix(&text).map(|(timestamp, _)| timestamp);
    // A date alone is not the time of an event.
    written.or_else(|| parser.parse(&text).filter(|it| it.within_secs == 1)).or_else(parse_float)
}

/// Unquotes a string, also inside an OTLP value or a named level. Other values stay JSON.
pub(super) fn to_text(value: &str) -> Cow<'_, str> {
    const WRAPPERS: [&str; 6] =
        ["stringValue", "intValue", "doubleValue", "boolValue", "name", "text"];
    let mut scalar = value;
    if value.starts_with('{') {
        visit_children(value, |key, inner| {
            if WRAPPERS.contains(&key) {
                scalar = inner;
            }
        });
    }
    match scalar.strip_prefix('"').and_then(|rest| rest.strip_suffix('"')) {
        Some(text) if !text.contains('\\') => Cow::Borrowed(text),
        Some(text) => serde_json::from_str::<String>(scalar).map_or(text.into(), Cow::Owned),
        None => Cow::Borrowed(scalar),
    }
}

/// Like [`visit_children`], but accepts the `NaN` and `Infinity` that Python and Jackson write.
pub(super) fn visit_members<'a>(object: &'a str, mut visit: impl FnMut(&str, &'a str)) -> bool {
    let mut visited = 0_usize;
    let is_valid = visit_children(object, |key, value| {
        visited += 1;
        visit(key, value);
    });
    if is_valid || !object.contains("NaN") && !object.contains("Infinity") {
        return is_valid;
    }
    // Numbers of the same length keep every value at its offset.
    let valid = object.replace("NaN", "111").replace("Infinity", "11111111");
    visit_children(&valid, |key, value| {
        let start = value.as_ptr().addr() - valid.as_ptr().addr();
        match visited.checked_sub(1) {
            Some(left) => visited = left,
            None => visit(key, object.get(start..start + value.len()).unwrap_or_default()),
        }
    })
}

pub(super) fn find_member<'a>(object: &'a str, name: &str) -> Option<&'a str> {
    let mut found = None;
    visit_children(object, |key, value| {
        if key == name {
            found = Some(value);
        }
    });
    found
}
