//! Reports without wall times of a process that ran out of memory: `dmesg`, and the last words of
//! Node.js.

use super::Reader;
use crate::files::report::{Content, Present, Section, row};
use crate::input::text::{after, before, copy_field};
use crate::input::{Input, Line, OVER_LIMIT, Sample};
use crate::logs::record::strip_uptime;
use evidence::display::format_count;
use serde::Serialize;
use std::io;

const MAX_PROCESSES: usize = 10_000;

pub(crate) const READER: Reader = Reader::new("out-of-memory", "Out of memory", detect, read);

#[derive(Debug, Default, Serialize)]
struct OutOfMemory {
    processes: Vec<Process>,
}

#[derive(Debug, Serialize)]
struct Process {
    name: String,
    pid: Option<u32>,
    cause: &'static str,
    /// Of the machine.
    uptime_secs: Option<f64>,
    /// The anonymous memory that it held.
    memory_kib: Option<u64>,
    line: u32,
}

impl Process {
    fn parse(line: &Line<'_>) -> Option<Self> {
        let (text, line) = (line.content().trim(), line.number);
        if text.starts_with("FATAL ERROR: ") && text.ends_with("JavaScript heap out of memory") {
            let (name, cause) = ("Node.js".to_owned(), "reached its heap limit");
            return Some(Self {
                name,
                pid: None,
                cause,
                uptime_secs: None,
                memory_kib: None,
                line,
            });
        }
        let (pid, rest) = after(text, "Killed process ")?.split_once(" (")?;
        let cause = match text.contains("Memory cgroup") {
            true => "was killed at its memory limit",
            false => "was killed for lack of memory",
        };
        let uptime = strip_uptime(text).and(text.strip_prefix('[')).map(|it| before(it, "]"));
        Some(Self {
            name: copy_field(before(rest, ")")),
            pid: Some(pid.parse().ok()?),
            cause,
            uptime_secs: uptime.and_then(|secs| secs.trim().parse().ok()),
            memory_kib: after(rest, "anon-rss:").and_then(|it| before(it, "kB").parse().ok()),
            line,
        })
    }
}

/// With wall times, the text is a log.
fn detect(sample: &Sample<'_>) -> bool {
    sample.lines().any(|line| Process::parse(&line).is_some())
        && !sample.lines().any(|line| {
            strip_uptime(line.content()).is_none() && sample.times.has_time(line.text)
                || !line.parse_json().is_empty()
        })
}

fn read(input: &mut Input<'_>) -> io::Result<Option<Content>> {
    let mut report = OutOfMemory::default();
    input.read_lines(|line| {
        let process = Process::parse(line).ok_or("without a process that ran out of memory")?;
        if report.processes.len() >= MAX_PROCESSES {
            return Err(OVER_LIMIT);
        }
        report.processes.push(process);
        Ok(())
    })?;
    Ok((!report.processes.is_empty()).then(|| Content::new(report)))
}

impl Present for OutOfMemory {
    fn summarize(&self) -> String {
        let Some(Process { name, pid, cause, .. }) = self.processes.last() else {
            return String::new();
        };
        let pid = pid.map(|pid| format!(" (process {pid})")).unwrap_or_default();
        match self.processes.len() {
            1 => format!("{name}{pid} {cause}."),
            count => format!("{name}{pid} {cause}, the last of {}.", format_count(count, "report")),
        }
    }

    fn build_sections(&self) -> Vec<Section<'_>> {
        let rows = self
            .processes
            .iter()
            .map(|it| row![it.name, it.pid, it.cause, it.uptime_secs, it.memory_kib, it.line]);
        let columns = ["Process", "ID", "Cause", "Uptime (s)", "Memory (KiB)", "Line"];
        vec![Section::table("Processes", columns, rows)]
    }
}
