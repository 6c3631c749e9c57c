//! What a span's attributes say: what it called, whether it failed, and why.

use super::{Attribute, Extent, MAX_NAME_CHARS, Owner, Traces};
use crate::telemetry::{
    ERROR_KEYS, HTTP_STATUS_KEYS, PEER_KEYS, PEER_SERVICE_KEY, PORT_KEYS, SYSTEM_KEYS, URL_KEYS,
    is_failed_response,
};
use std::net::IpAddr;
use std::ops::Range;

/// The attributes with the text of an error, best first. Zipkin has it in `error` itself.
const MESSAGE_KEYS: [&str; 5] =
    ["exception.message", "otel.status_description", "error.message", "error.msg", "error"];
/// The fields in which OpenTracing's span logs describe an error.
const EVENT_MESSAGE_KEYS: [&str; 4] = ["exception.message", "error", "error.object", "message"];

/// The attributes of one span. Unlike the span, they can outlive its [`Trace`](super::Trace).
#[derive(Clone, Copy, Debug)]
pub struct SpanAttributes<'a> {
    pub(super) traces: &'a Traces,
    /// Those of the span and of its events.
    pub(super) span: Extent,
    pub(super) process: Extent,
}

/// The status that a tracer gave a span.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Status {
    #[default]
    Unset,
    Ok,
    Error,
}

impl Status {
    /// Reads OTLP's number, or a name such as `ERROR` or `STATUS_CODE_OK`.
    pub fn parse(code: &str) -> Self {
        match code.strip_prefix("STATUS_CODE_").unwrap_or(code) {
            "1" | "OK" | "Ok" => Self::Ok,
            "2" | "Error" => Self::Error,
            name if name.ends_with("ERROR") => Self::Error,
            _ => Self::Unset,
        }
    }

    /// Reads the attribute `error`. Zipkin's holds the message, which may be empty.
    fn from_error_tag(value: &str) -> Self {
        let is_any = |words: &[&str]| words.iter().any(|word| value.eq_ignore_ascii_case(word));
        if is_any(&["false", "0"]) {
            Self::Ok
        } else if is_any(&["unset", "none"]) {
            Self::Unset
        } else {
            Self::Error
        }
    }
}

impl<'a> SpanAttributes<'a> {
    /// Those of the span and of its events, then those of its process.
    pub(crate) fn list_all(self) -> impl Iterator<Item = (&'a str, &'a str)> {
        self.list_stored().map(move |attribute| self.traces.read_pair(attribute))
    }

    fn list_stored(self) -> impl Iterator<Item = &'a Attribute> {
        let listed = self.span.range().zip(self.traces.get_attributes(self.span));
        // Zipkin writes the process inside the span.
        let own = listed.filter(move |(index, _)| !self.process.range().contains(index));
        own.map(|(_, attribute)| attribute).chain(self.traces.get_attributes(self.process))
    }

    /// Those of the span itself. An event's fields describe only that event.
    pub fn list_own(self) -> impl Iterator<Item = (&'a str, &'a str)> {
        self.list_owned_by(Owner::Itself)
    }

    pub fn list_of_process(self) -> impl Iterator<Item = (&'a str, &'a str)> {
        let attributes = self.traces.get_attributes(self.process).iter();
        attributes.map(move |attribute| self.traces.read_pair(attribute))
    }

    /// Spans with the same key have the same [process attributes](Self::list_of_process).
    pub fn identify_process(self) -> Range<usize> {
        self.process.range()
    }

    pub fn has_event(self, name: &str) -> bool {
        self.list_owned_by(Owner::Event).any(|pair| pair == ("event", name))
    }

    /// The database, host or service that a client span says it called. A host's name is better
    /// than its product, because metrics use it too and it tells two databases apart.
    pub fn find_peer(self) -> Option<&'a str> {
        let host = self.find_own(&[PEER_SERVICE_KEY]).or_else(|| self.find_own(&PEER_KEYS));
        let is_name = |host: &&str| {
            *host != "localhost" && !host.starts_with('/') && host.parse::<IpAddr>().is_err()
        };
        host.filter(is_name).or_else(|| self.find_system()).or(host).or_else(|| {
            let (_, rest) = self.find_own(&URL_KEYS)?.split_once("://")?;
            let host = rest.split(['/', '?']).next()?.rsplit('@').next()?;
            Some(host).filter(|host| host.len() <= MAX_NAME_CHARS)
        })
    }

    pub fn find_port(self) -> Option<&'a str> {
        self.find_own(&PORT_KEYS)
    }

    pub(super) fn find_http_status(self) -> Option<&'a str> {
        self.find_own(&HTTP_STATUS_KEYS)
    }

    /// The database or message broker that a span used, such as `postgresql`.
    pub fn find_system(self) -> Option<&'a str> {
        self.find_own(&SYSTEM_KEYS)
    }

    /// Why a failed span failed. Of several events, the last is nearest to the failure.
    pub fn find_error(self) -> Option<&'a str> {
        let is_text = |value: &str| {
            !["", "true", "1"].iter().any(|flag| value.eq_ignore_ascii_case(flag))
                && Status::from_error_tag(value) == Status::Error
        };
        let find_last = |owner: Owner, keys: &[&str]| {
            keys.iter().find_map(|wanted| {
                let mut pairs = self.list_owned_by(owner);
                let (_, value) = pairs.rfind(|(key, value)| key == wanted && is_text(value))?;
                Some(value)
            })
        };
        let is_success = |status: &str| status.len() == 3 && status.starts_with(['2', '3']);
        find_last(Owner::ErrorEvent, &["exception.message"])
            .or_else(|| find_last(Owner::Itself, &MESSAGE_KEYS))
            .or_else(|| find_last(Owner::ErrorEvent, &EVENT_MESSAGE_KEYS))
            .or_else(|| find_last(Owner::ErrorEvent, &["exception.type", "error.kind"]))
            .or_else(|| self.find_own(&ERROR_KEYS).filter(|text| !is_success(text)))
            .or_else(|| find_last(Owner::Event, &["message"]))
    }

    /// The span's status decides, then its attribute `error`, then the status of the response.
    pub(super) fn has_failed(self, mut status: Status) -> bool {
        let mut tag = Status::Unset;
        let mut is_response_failed = false;
        for (key, value) in self.list_own() {
            match key {
                "otel.status_code" if status == Status::Unset => status = Status::parse(value),
                "error" if tag != Status::Error => tag = Status::from_error_tag(value),
                _ => is_response_failed |= is_failed_response(key, value),
            }
        }
        let stated = if status == Status::Unset { tag } else { status };
        stated == Status::Error || (stated == Status::Unset && is_response_failed)
    }

    pub(super) fn find_own(self, keys: &[&str]) -> Option<&'a str> {
        let all = self.traces.get_attributes(self.span);
        let list_own = || all.iter().filter(|attribute| attribute.owner == Owner::Itself);
        keys.iter().find_map(|key| self.find_value(list_own(), key))
    }

    pub(super) fn find_in_all(self, keys: &[&str]) -> Option<&'a str> {
        keys.iter().find_map(|key| self.find_value(self.list_stored(), key))
    }

    /// Skips empty values.
    fn find_value(
        self,
        mut attributes: impl Iterator<Item = &'a Attribute>,
        key: &str,
    ) -> Option<&'a str> {
        let found = attributes.find(|attribute| {
            self.traces.is_equal(attribute.key, key) && !attribute.value.range().is_empty()
        })?;
        Some(self.traces.read(found.value))
    }

    fn list_owned_by(self, owner: Owner) -> impl DoubleEndedIterator<Item = (&'a str, &'a str)> {
        let attributes = self.traces.get_attributes(self.span).iter();
        let owned = attributes.filter(move |attribute| attribute.owner == owner);
        owned.map(move |attribute| self.traces.read_pair(attribute))
    }
}

impl Traces {
    /// Marks the attributes from `first` on as the fields of one event.
    pub(super) fn mark_event(&mut self, first: usize) {
        let reports_error = |attribute: &Attribute| match self.read_pair(attribute) {
            ("event" | "level", value) => {
                value.eq_ignore_ascii_case("error") || value == "exception"
            }
            (key, _) => key.starts_with("error") || key.starts_with("exception."),
        };
        let is_error = self.attributes.get(first..).unwrap_or_default().iter().any(reports_error);
        for attribute in self.attributes.get_mut(first..).unwrap_or_default() {
            attribute.owner = if is_error { Owner::ErrorEvent } else { Owner::Event };
        }
    }
}
