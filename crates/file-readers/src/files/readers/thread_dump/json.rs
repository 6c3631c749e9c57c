//! The JSON of `jcmd Thread.dump_to_file`, and of JMX through Spring Boot Actuator or Jolokia.
//!
//! Threads are parsed one at a time, so that a truncated file still yields its first part.

use super::ThreadState;
use super::collector::Collector;
use super::stack::Frames;
use super::thread::{HeldLock, Thread, Wait};
use crate::input::strip_framing;
use crate::input::text::{after, before, copy_field};
use crate::input::time::TimeReader;
use serde::Deserialize;
use serde_json::Value;
use std::borrow::Cow;

const JDK_ROOT: &str = "\"threadDump\"";

pub(super) fn detect(text: &str) -> bool {
    text.contains(JDK_ROOT) && text.contains("\"threadContainers\"")
        || text.contains("\"threadState\"") && text.contains("\"stackTrace\"")
}

/// Whether a line is other text around the JSON, such as a log entry.
pub(super) fn is_outside(line: &str) -> bool {
    let start = line.trim_start_matches([' ', '\t', '[', ',']);
    let is_json = start.is_empty() || start.starts_with(['"', '{', '}', ']']);
    !is_json && !start.starts_with("null") && !detect(line) && !strip_framing(line).is_empty()
}

pub(super) fn read(text: &str, times: &TimeReader, collector: &mut Collector) {
    let mut reader = Reader { text, collector, offset: 0, line: 1, frames: Frames::default() };
    if text.contains(JDK_ROOT) {
        text.split(JDK_ROOT).skip(1).for_each(|document| reader.read_jdk_dump(document, times));
    } else {
        // Spring Boot 1 returns the bare array.
        let key = ["\"threads\"", "\"value\""].into_iter().find(|key| text.contains(key));
        match key {
            Some(key) => text.split(key).skip(1).for_each(|list| reader.read_jmx_dump(list)),
            None => reader.read_jmx_dump(text),
        }
    }
}

struct Reader<'a> {
    text: &'a str,
    collector: &'a mut Collector,
    /// How far lines have been counted, and the line at that offset.
    offset: usize,
    line: u32,
    frames: Frames,
}

impl<'a> Reader<'a> {
    fn read_jdk_dump(&mut self, document: &'a str, times: &TimeReader) {
        let find = |key| Some(before(after(after(document, key)?, "\"")?, "\""));
        self.collector.current.dump.line = self.locate(document);
        self.collector.current.dump.taken_at =
            find("\"time\"").and_then(|time| Some(times.parse(time)?.0));
        self.collector.current.dump.jvm = find("\"runtimeVersion\"").map(copy_field);
        let release = find("\"runtimeVersion\"")
            .and_then(|version| version.split(['.', '+', '-']).next()?.parse::<u32>().ok());
        self.collector.current.lists_synchronizers = release >= Some(26);
        let mut rest = Some(document);
        while let Some(list) = rest.and_then(|rest| after(rest, "\"threads\"")) {
            rest = self.read_list(list, JdkThread::convert);
        }
        // The list of containers must end too.
        self.collector.current.dump.truncated |= rest.is_none_or(|rest| !rest.contains(']'));
        self.collector.finish_dump();
    }

    fn read_jmx_dump(&mut self, list: &'a str) {
        self.collector.current.dump.line = self.locate(list);
        self.collector.current.lists_synchronizers = true;
        self.collector.current.dump.truncated |= self.read_list(list, JmxThread::convert).is_none();
        self.collector.finish_dump();
    }

    /// Reads the next array and returns the text after it; `None` if it is cut off or malformed.
    fn read_list<T: Deserialize<'a>>(
        &mut self,
        text: &'a str,
        convert: fn(T, &mut Frames) -> Thread,
    ) -> Option<&'a str> {
        let mut rest = after(text, "[")?;
        loop {
            rest = rest.trim_start_matches([',', ' ', '\t', '\n']);
            if let Some(end) = rest.strip_prefix(']') {
                return Some(end);
            }
            let mut values = serde_json::Deserializer::from_str(rest).into_iter::<T>();
            self.frames.clear();
            let thread = convert(values.next()?.ok()?, &mut self.frames);
            let line = self.locate(rest);
            self.collector.add_thread(Thread { line, ..thread }, &self.frames);
            rest = rest.get(values.byte_offset()..)?;
        }
    }

    /// Returns the line on which a later slice of the text starts.
    fn locate(&mut self, slice: &str) -> u32 {
        let offset = slice.as_ptr().addr() - self.text.as_ptr().addr();
        let passed = self.text.as_bytes().get(self.offset..offset).unwrap_or_default();
        self.line += u32::try_from(memchr::memchr_iter(b'\n', passed).count()).unwrap_or(0);
        self.offset = offset;
        self.line
    }
}

/// Before JDK 25, a thread has only a name and a stack.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct JdkThread {
    tid: Value,
    name: String,
    state: String,
    stack: Vec<String>,
    blocked_on: Option<String>,
    waiting_on: Option<String>,
    park_blocker: Option<ParkBlocker>,
    monitors_owned: Vec<OwnedMonitors>,
}

#[derive(Deserialize)]
struct ParkBlocker {
    object: String,
    /// The ID of the thread that holds it, from JDK 26.
    #[serde(default)]
    owner: Value,
}

/// A thread ID is written as a string or as a number.
fn read_id(value: &Value) -> Option<u64> {
    value.as_u64().or_else(|| value.as_str()?.parse().ok())
}

#[derive(Deserialize)]
struct OwnedMonitors {
    /// A lock that the compiler eliminated is null.
    locks: Vec<Option<String>>,
}

impl JdkThread {
    fn convert(self, frames: &mut Frames) -> Thread {
        self.stack.iter().for_each(|frame| frames.push(frame));
        let monitor = self.blocked_on.or(self.waiting_on).map(|id| Wait::new(&id, None, false));
        let blocker = self.park_blocker.map(|it| {
            let mut wait = Wait::new(&it.object, None, false);
            wait.owner_id = read_id(&it.owner);
            wait
        });
        Thread {
            name: copy_field(&self.name),
            state: ThreadState::parse(&self.state).unwrap_or_default(),
            id: read_id(&self.tid),
            wait: monitor.or(blocker),
            held: self
                .monitors_owned
                .into_iter()
                .flat_map(|it| it.locks)
                .flatten()
                .map(|id| HeldLock { id, frame: None })
                .collect(),
            ..Thread::default()
        }
    }
}

/// `java.lang.management.ThreadInfo`.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct JmxThread<'a> {
    thread_name: String,
    thread_id: Option<u64>,
    thread_state: String,
    lock_name: Option<String>,
    lock_owner_name: Option<String>,
    #[serde(borrow, default)]
    stack_trace: Vec<JmxFrame<'a>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct JmxFrame<'a> {
    #[serde(borrow)]
    class_name: Cow<'a, str>,
    #[serde(borrow)]
    method_name: Cow<'a, str>,
    #[serde(default)]
    file_name: Value,
    #[serde(default)]
    line_number: Value,
}

impl JmxThread<'_> {
    fn convert(self, frames: &mut Frames) -> Thread {
        for frame in &self.stack_trace {
            // A native method has a negative line.
            let source = frame.file_name.as_str().zip(frame.line_number.as_u64());
            let source = source.map(|(file, line)| format!("{file}:{line}")).unwrap_or_default();
            frames.push(&format!("{}.{}({source})", frame.class_name, frame.method_name));
        }
        let mut wait = self.lock_name.map(|id| Wait::new(&id, None, false));
        if let Some(wait) = &mut wait {
            wait.owner = self.lock_owner_name.as_deref().map(copy_field);
        }
        Thread {
            name: copy_field(&self.thread_name),
            id: self.thread_id,
            state: ThreadState::parse(&self.thread_state).unwrap_or_default(),
            wait,
            ..Thread::default()
        }
    }
}
