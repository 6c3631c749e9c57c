//! The hot threads of Elasticsearch and OpenSearch.

use super::thread_dump::{
    Frames, is_application_frame, is_bare_frame, locate_frame, shorten_frame,
};
use super::{Marks, Reader};
use crate::files::report::{Content, Present, Section, row};
use crate::input::text::{after, before, copy_field};
use crate::input::{Input, Line, LineResult, OVER_LIMIT, Sample};
use evidence::display::format_count;
use evidence::time::Micros;
use serde::Serialize;
use std::collections::BTreeSet;
use std::io;

const TITLE: &str = "Hot threads at ";
const THREAD_NAME: &str = " by thread '";
const MAX_THREADS: usize = 100_000;

pub(crate) const READER: Reader = Reader {
    marks: Some(Marks::new(is_header)),
    ..Reader::new("hot-threads", "Hot threads", detect, read)
};

#[derive(Debug, Default, Serialize)]
struct HotThreads {
    nodes: BTreeSet<String>,
    #[serde(serialize_with = "crate::input::time::serialize")]
    taken_at: Option<Micros>,
    /// The busiest comes first.
    threads: Vec<HotThread>,
}

#[derive(Debug, Default, Serialize)]
struct HotThread {
    node: String,
    name: String,
    /// What was sampled: `cpu`, `wait`, `block` or `memory`.
    measure: String,
    /// The share of the interval. For `cpu`, it excludes `other_percent`.
    percent: Option<f64>,
    /// The share in which the thread was runnable without using a CPU, such as during a disk read.
    other_percent: Option<f64>,
    allocated: Option<String>,
    /// The innermost frame outside the JDK in the most frequent stack.
    frame: Option<String>,
    /// The file and line of that frame.
    source: Option<String>,
    /// The number of snapshots with that stack.
    snapshots: u32,
    line: u32,
}

/// Whether a line is the title of a node's report or the header of a thread.
fn is_header(content: &str) -> bool {
    content.starts_with(TITLE) || HotThread::parse(content).is_some()
}

fn detect(sample: &Sample<'_>) -> bool {
    sample.contents().any(is_header)
}

fn read(input: &mut Input<'_>) -> io::Result<Option<Content>> {
    let mut parser = Parser::default();
    input.read_lines(|line| parser.read_line(line))?;
    let mut report = parser.report;
    report.threads.sort_by(|a, b| b.sum_shares().total_cmp(&a.sum_shares()));
    // A thread whose header is damaged must not turn into a node without hot threads.
    let is_idle = report.taken_at.is_some() && input.skipped.count() == 0;
    let is_found = is_idle || !report.threads.is_empty();
    Ok(is_found.then(|| Content::new(report)))
}

#[derive(Default)]
struct Parser {
    report: HotThreads,
    node: String,
    /// The number of snapshots that share the stack being read, until its frame is found.
    snapshots: u32,
}

impl Parser {
    fn read_line(&mut self, line: &Line<'_>) -> LineResult {
        let content = line.content().trim();
        let report = &mut self.report;
        if report.threads.len().max(report.nodes.len()) >= MAX_THREADS {
            return Err(OVER_LIMIT);
        }
        if let Some(node) = content.strip_prefix(":::") {
            self.node = copy_field(before(node.trim_start_matches([' ', '{']), "}"));
            report.nodes.insert(self.node.clone());
        } else if let Some(time) = content.strip_prefix(TITLE) {
            report.taken_at = report.taken_at.max(line.times.parse(time).map(|(at, _)| at));
        } else if let Some(thread) = HotThread::parse(content) {
            report.threads.push(HotThread { node: self.node.clone(), line: line.number, ..thread });
            self.snapshots = 0;
        } else if content == "unique snapshot" {
            self.snapshots = 1;
        } else if content.contains(" snapshots sharing ") {
            self.snapshots = before(content, "/").parse().unwrap_or(1);
        } else {
            let thread = report.threads.last_mut().filter(|_| is_bare_frame(content));
            let thread = thread.ok_or("outside a thread's stack")?;
            let mut parsed = Frames::default();
            parsed.push(content);
            let frame = parsed.names.trim_end();
            if self.snapshots > thread.snapshots && !frame.is_empty() && is_application_frame(frame)
            {
                (thread.frame, thread.snapshots) = (Some(frame.to_owned()), self.snapshots);
                thread.source = locate_frame(frame, parsed.sources.trim_end());
            }
        }
        Ok(())
    }
}

impl HotThread {
    /// Parses `96.0% [cpu=90.0%, other=6.0%] (480ms out of 500ms) cpu usage by thread 'NAME'` and
    /// `12.5mb memory allocated by thread 'NAME'`.
    fn parse(content: &str) -> Option<Self> {
        let (usage, name) = content.strip_suffix('\'')?.split_once(THREAD_NAME)?;
        let name = copy_field(name);
        if let Some(size) = usage.strip_suffix(" memory allocated") {
            let allocated = Some(copy_field(size));
            return Some(Self { name, measure: "memory".to_owned(), allocated, ..Self::default() });
        }
        let parse_percent =
            |text: &str| before(text, "%").parse().ok().filter(|it: &f64| it.is_finite());
        Some(Self {
            name,
            measure: copy_field(usage.strip_suffix(" usage")?.rsplit(' ').next()?),
            percent: Some(parse_percent(after(usage, "[cpu=").unwrap_or(usage))?),
            other_percent: after(usage, "other=").and_then(parse_percent),
            ..Self::default()
        })
    }

    fn sum_shares(&self) -> f64 {
        self.percent.unwrap_or(0.0) + self.other_percent.unwrap_or(0.0)
    }

    /// The `search` in `elasticsearch[node][search][T#3]`.
    fn find_pool(&self) -> Option<&str> {
        self.name.rsplit_once("][T#")?.0.rsplit('[').next()
    }

    fn describe(&self) -> String {
        let subject = match self.find_pool() {
            Some(pool) => format!("a thread of the {pool} pool"),
            None => format!("the thread {}", self.name),
        };
        let percent = self.percent.unwrap_or_default();
        let usage = match (self.measure.as_str(), &self.allocated) {
            (_, Some(size)) => format!("allocated {size}"),
            ("wait", _) => format!("waits {percent}% of the time"),
            ("block", _) => format!("is blocked {percent}% of the time"),
            _ => format!("uses {percent}% CPU"),
        };
        let node = if self.node.is_empty() { "one node" } else { &self.node };
        let frame = self.frame.as_deref().map(|frame| format!(" in {}", shorten_frame(frame)));
        let other = self.other_percent.filter(|other| *other > percent).map(|other| {
            format!(" For {other}% of the time, it waits for something else, such as the disk or a free CPU.")
        });
        format!(
            "On {node}, {subject} {usage}{}.{}",
            frame.unwrap_or_default(),
            other.unwrap_or_default()
        )
    }
}

impl Present for HotThreads {
    fn summarize(&self) -> String {
        let nodes = format_count(self.nodes.len().max(1), "node");
        match self.threads.as_slice() {
            [] => format!("No hot threads on {nodes}."),
            // The report fills its places with threads that did not do what it measures.
            [busiest, ..] if busiest.percent.is_some() && busiest.sum_shares() == 0.0 => {
                format!("No hot threads on {nodes}: the {} share of each is 0%.", busiest.measure)
            }
            [only] => only.describe(),
            [busiest, ..] => {
                format!("{} threads on {nodes}. {}", self.threads.len(), busiest.describe())
            }
        }
    }

    fn last_time(&self) -> Option<Micros> {
        self.taken_at
    }

    fn build_sections(&self) -> Vec<Section<'_>> {
        let rows = self.threads.iter().map(|it| {
            let (thread, frame) = (it.find_pool(), it.frame.as_deref().map(shorten_frame));
            let thread = thread.unwrap_or(&it.name);
            row![
                it.node,
                thread,
                it.measure,
                it.percent,
                it.other_percent,
                it.allocated,
                frame,
                it.source,
                it.line
            ]
        });
        let names = [
            "Node",
            "Pool or thread",
            "Measure",
            "Share (%)",
            "Other (%)",
            "Allocated",
            "Frame",
            "Source",
            "Line",
        ];
        vec![Section::table("Hot threads", names, rows)]
    }
}
