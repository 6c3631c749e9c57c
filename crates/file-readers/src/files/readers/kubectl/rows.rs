//! Parses the rows of kubectl's tables by their words, since pastes lose headers and alignment.

use super::pod::Readiness;
use super::resource::Condition;
use super::{Event, Pod, Seen, copy_message};
use crate::input::Line;
use crate::input::text::{after, before, copy_field};
use evidence::time::{Micros, parse_duration};

/// Before Kubernetes 1.12, the type of an event follows up to seven other columns.
const MAX_WORDS_BEFORE_TYPE: usize = 8;
/// As in `Tue, 07 Apr 2026 08:10:00 +0000`.
const WORDS_IN_DATE: usize = 6;

/// A line of a table.
pub(super) struct Row<'a> {
    pub line: &'a Line<'a>,
    /// The time from which ages are counted back.
    pub captured_at: Micros,
}

/// Splits off the first word.
fn split_word(text: &str) -> (&str, &str) {
    let text = text.trim_start();
    text.split_once([' ', '\t']).map_or((text, ""), |(word, rest)| (word, rest.trim_start()))
}

pub(super) fn is_name(word: &str) -> bool {
    let is_allowed = |byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-' | b'.' | b'/');
    !word.is_empty() && word.bytes().all(is_allowed)
}

fn is_reason(word: &str) -> bool {
    word.starts_with(|ch: char| ch.is_ascii_uppercase())
}

fn parse_age(word: &str) -> Option<u32> {
    let has_unit = word.ends_with(char::is_alphabetic);
    if word == "0s" { Some(0) } else { parse_duration(word).ok().filter(|_| has_unit) }
}

/// kubectl prints a placeholder for a missing time or one in the future.
fn is_age(word: &str) -> bool {
    parse_age(word).is_some() || matches!(word, "<unknown>" | "<invalid>")
}

/// The 31 in `40s (x31 over 12m)`.
fn parse_count(text: &str) -> Option<u32> {
    before(after(text, "(x")?, " ").parse().ok()
}

/// Removes the columns `APIVERSION` and `KIND`, which MCP tools put first or after the namespace.
fn remove_kind(words: &mut Vec<&str>, kind: &str) {
    let is_kind =
        |pair: &[&str]| matches!(pair, [version, word] if version.ends_with("v1") && *word == kind);
    if let Some(start) = words.windows(2).take(2).position(is_kind) {
        words.drain(start..start + 2);
    }
}

impl Row<'_> {
    fn resolve(&self, word: &str) -> Option<Seen> {
        let (at, approximate) = match parse_age(word) {
            Some(secs) => (Micros::from_secs(self.captured_at.secs() - i64::from(secs)), true),
            None => (self.line.times.parse(word)?.0, false),
        };
        Some(Seen { at, approximate, position: self.line.number })
    }

    pub(crate) fn parse_pod(&self) -> Option<Pod> {
        // Without a header, the first column looks like a prefix that stern has added.
        [self.line.text, self.line.content()].into_iter().find_map(|text| self.read_pod(text))
    }

    /// Reads `[NAMESPACE] NAME READY STATUS RESTARTS [(AGE ago)] AGE [IP NODE NOMINATED GATES]`.
    fn read_pod(&self, text: &str) -> Option<Pod> {
        let is_ready = |word: &str| Readiness::parse(word).is_some();
        let mut words: Vec<&str> = text.split_ascii_whitespace().take(14).collect();
        remove_kind(&mut words, "Pod");
        let (namespace, name, ready, rest) = match *words.as_slice() {
            [name, ready, ref rest @ ..] if is_ready(ready) => (None, name, ready, rest),
            [namespace, name, ready, ref rest @ ..] if is_ready(ready) && is_name(namespace) => {
                (Some(namespace), name, ready, rest)
            }
            _ => return None,
        };
        let (status, restarts, last_restart, rest) = match *rest {
            [status, restarts, age, "ago)", _, ref rest @ ..] => {
                (status, restarts, self.resolve(age.trim_start_matches('(')), rest)
            }
            [status, restarts, age, ref rest @ ..] if is_age(age) => (status, restarts, None, rest),
            _ => return None,
        };
        let restarts = restarts.parse().ok().filter(|_| is_name(name) && is_reason(status))?;
        let (containers, gates) =
            (Readiness::parse(ready)?, rest.get(3).copied().and_then(Readiness::parse));
        Some(Pod {
            name: copy_field(name.trim_start_matches("pod/")),
            namespace: namespace.map(copy_field),
            node: rest.get(1).copied().filter(|node| is_name(node)).map(copy_field),
            status: Some(copy_field(status)),
            ready: Some(containers.is_complete() && gates.is_none_or(Readiness::is_complete)),
            ready_containers: Some(containers),
            restarts: Some(restarts),
            last_restart,
            line: Some(self.line.number),
            ..Pod::default()
        })
    }

    /// Reads the `TYPE STATUS [DATE ...] [REASON] [MESSAGE]` of a description.
    pub(crate) fn parse_condition(&self) -> Option<Condition> {
        let (kind, rest) = split_word(self.line.content());
        let (status, mut rest) = split_word(rest);
        if !matches!(status, "True" | "False" | "Unknown") || !is_reason(kind) || kind.contains(':')
        {
            return None;
        }
        while split_word(rest).0.ends_with(',') {
            rest = (0..WORDS_IN_DATE).fold(rest, |rest, _| split_word(rest).1);
        }
        let (reason, message) = split_word(rest);
        Some(Condition {
            r#type: copy_field(kind),
            status: status.to_owned(),
            reason: (!reason.is_empty()).then(|| copy_field(reason)),
            message: (!message.is_empty()).then(|| copy_message(message)),
            line: Some(self.line.number),
        })
    }

    /// `subject` is the object that is being described, if any.
    pub(crate) fn parse_event(&self, subject: &str) -> Option<Event> {
        let texts = [self.line.content(), self.line.text];
        texts.into_iter().find_map(|text| self.read_event(text.trim(), subject))
    }

    fn read_event(&self, text: &str, subject: &str) -> Option<Event> {
        let (mut leading, mut rest) = (Vec::new(), text);
        let warning = loop {
            let word;
            (word, rest) = split_word(rest);
            match word {
                "Normal" | "Warning" => break word == "Warning",
                _ if word.is_empty() || leading.len() == MAX_WORDS_BEFORE_TYPE => return None,
                _ => leading.push(word),
            }
        };
        remove_kind(&mut leading, "Event");
        let (reason, rest) = split_word(rest);
        let event = Event {
            warning,
            reason: copy_field(Some(reason).filter(|word| is_reason(word))?),
            line: Some(self.line.number),
            ..Event::default()
        };
        if leading.is_empty() {
            self.read_described(rest, Event { object: subject.to_owned(), ..event })
        } else {
            self.read_listed(&leading, rest, event)
        }
    }

    /// Reads the `AGE FROM MESSAGE` of `kubectl describe`.
    fn read_described(&self, text: &str, event: Event) -> Option<Event> {
        let (age, rest) = split_word(text);
        let count = parse_count(before(rest, ")")).filter(|_| rest.starts_with("(x"));
        let (source, rest) = split_word(count.and(after(rest, ")")).unwrap_or(rest));
        // Older versions print `kubelet, NODE`.
        let message = if source.ends_with(',') { split_word(rest).1 } else { rest };
        is_age(age).then(|| Event {
            last_seen: self.resolve(age),
            count: count.or(Some(1)),
            message: copy_message(message),
            ..event
        })
    }

    /// Reads `[NAMESPACE] LAST-SEEN` and `[OBJECT] MESSAGE` of `kubectl get events`.
    fn read_listed(&self, leading: &[&str], text: &str, event: Event) -> Option<Event> {
        let time = leading.iter().take(2).find(|it| is_age(it) || self.resolve(it).is_some())?;
        let (object, message) = match split_word(text) {
            (object, message) if object.contains('/') => (object, message),
            _ => ("", text),
        };
        // `-o wide` puts the source before the message, and the first time, count and name after it.
        let cells: Vec<&str> =
            message.split("  ").map(str::trim).filter(|it| !it.is_empty()).collect();
        let (message, count) = match *cells.as_slice() {
            [.., message, first, count, _] if is_age(first) => (message, count.parse().ok()),
            _ => (message, parse_count(&leading.join(" "))),
        };
        Some(Event {
            last_seen: self.resolve(time),
            namespace: leading.first().filter(|word| *word != time).copied().map(copy_field),
            object: copy_field(object),
            count,
            message: copy_message(message),
            ..event
        })
    }
}
