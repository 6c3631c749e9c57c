//! Goroutine dumps from a panic, a log, SIGQUIT, or pprof with `debug=1` or `debug=2`.

mod group;
mod logged;
mod page;
mod parser;

use super::thread_dump::Activity;
use super::{Marks, Reader};
use crate::files::report::{Content, Present, Section, row};
use crate::input::text::starts_with_any;
use crate::input::{Input, Sample};
use evidence::display::format_count;
use evidence::reading::{Cell, Column, ColumnRole, Table};
use evidence::time::Micros;
use group::{Frame, StackGroup};
use parser::{Parser, is_cause, is_header};
use serde::Serialize;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::io;

const MAX_COMPARED_DUMPS: usize = 12;
const MAX_COMPARED_ROWS: usize = 100;

pub(crate) const READER: Reader = Reader {
    list_dumps: Some(page::list_dumps),
    marks: Some(MARKS),
    ..Reader::new("goroutines", "Goroutine dump", detect, read)
};

const MARKS: Marks = Marks {
    is_start: is_header,
    is_preamble: |content| {
        is_cause(content) || starts_with_any(content, &["[signal ", "PC=", "> stacktrace=<"])
    },
    may_precede_log: true,
};

#[derive(Debug, Serialize)]
struct Dumps {
    dumps: Vec<Dump>,
}

#[derive(Debug, Default, Serialize)]
struct Dump {
    /// Where it starts in the file.
    line: u32,
    #[serde(serialize_with = "crate::input::time::serialize")]
    taken_at: Option<Micros>,
    /// The panic, fatal error or signal that made the runtime print it.
    cause: Option<String>,
    /// Whether the program wrote it after recovering, and not the runtime.
    #[serde(skip)]
    is_logged: bool,
    /// The application frame of the goroutine that failed.
    failing_frame: Option<Frame>,
    goroutines: usize,
    /// Waiting goroutines first, then by size.
    stacks: Vec<StackGroup>,
}

fn detect(sample: &Sample<'_>) -> bool {
    sample.contents().any(is_header)
}

fn read(input: &mut Input<'_>) -> io::Result<Option<Content>> {
    let mut parser = Parser::default();
    input.read_lines(|line| parser.read_line(line))?;
    let dumps = parser.finish(input);
    Ok((!dumps.is_empty()).then(|| Content::new(Dumps { dumps })))
}

impl Dump {
    /// The file of `main.main`, which is all that a dump reveals about its program.
    fn identify_program(&self) -> Option<&str> {
        let mut frames = self.stacks.iter().flat_map(|group| &group.frames);
        Some(frames.find(|frame| frame.function == "main.main")?.file.as_str())
    }

    fn count_waiting(&self) -> usize {
        self.list_waiting().map(|group| group.goroutines).sum()
    }

    /// The stacks that are held up, largest first.
    fn list_waiting(&self) -> impl Iterator<Item = &StackGroup> {
        self.stacks.iter().filter(|group| group.activity == Activity::Waiting)
    }

    fn describe_cause(&self) -> Option<String> {
        let place = self.failing_frame.as_ref().map(|frame| format!(" in {frame}"));
        let cause = self.cause.as_deref().or(place.is_some().then_some("A panic"))?;
        Some(format!("{cause}{}.", place.unwrap_or_default()))
    }

    /// Whether it shows only the goroutine that failed, and so not how many there were.
    fn is_trace(&self) -> bool {
        self.goroutines == 1 && self.failing_frame.is_some()
    }

    fn describe(&self) -> String {
        // A leak often looks idle, so the largest group matters if nothing is held up.
        let largest = self.stacks.iter().filter(|group| group.goroutines > 1);
        let notable =
            self.list_waiting().next().or(largest.min_by_key(|it| Reverse(it.goroutines)));
        let sentences = [
            self.describe_cause(),
            Some(format!("{}.", format_count(self.goroutines, "goroutine"))),
            notable.map(StackGroup::describe),
        ];
        sentences.into_iter().flatten().collect::<Vec<_>>().join(" ")
    }
}

/// Dumps of one process, in time order.
struct Series<'a>(Vec<&'a Dump>);

/// The number of goroutines with one function and state in each dump.
struct Trend<'a> {
    function: &'a str,
    state: &'a str,
    counts: Vec<usize>,
}

impl Trend<'_> {
    fn ends(&self) -> (usize, usize) {
        (self.counts.first().copied().unwrap_or(0), self.counts.last().copied().unwrap_or(0))
    }
}

impl Series<'_> {
    /// States the last dump's main wait, and where goroutines accumulated.
    fn describe(&self) -> String {
        let [first, .., last] = self.0.as_slice() else {
            return self.0.first().map(|dump| dump.describe()).unwrap_or_default();
        };
        if first.is_trace() || last.is_trace() {
            return format!(
                "{}. In the last: {}",
                format_count(self.0.len(), "dump"),
                last.describe()
            );
        }
        let growth = self.list_trends().into_iter().next().and_then(|trend| {
            let (from, to) = trend.ends();
            (to > from).then(|| format!(" Those in {} grew from {from} to {to}.", trend.function))
        });
        format!(
            "{}, from {} to {} goroutines.{} In the last: {}",
            format_count(self.0.len(), "dump"),
            first.goroutines,
            last.goroutines,
            growth.unwrap_or_default(),
            last.describe()
        )
    }

    /// One row for each function and state whose count changes, the largest growth first.
    fn compare(&self) -> Table {
        let trends = self.list_trends().into_iter().take(MAX_COMPARED_ROWS);
        let rows = trends.map(|trend| {
            let counts = trend.counts.iter().flat_map(|count| row![*count]);
            row![trend.function, trend.state].into_iter().chain(counts).collect::<Vec<Cell>>()
        });
        let keys = ["Function", "State"].map(|name| Column::new(name, ColumnRole::Key));
        let dumps = self.list_compared().map(|(index, _)| format!("Dump {}", index + 1));
        let values = dumps.map(|name| Column::new(name, ColumnRole::Value));
        Table {
            columns: keys.into_iter().chain(values).collect(),
            rows: rows.collect(),
            total: None,
        }
    }

    /// The first dump and the latest ones, as far as they list all goroutines.
    fn list_compared(&self) -> impl Iterator<Item = (usize, &Dump)> {
        let omitted = 1..=self.0.len().saturating_sub(MAX_COMPARED_DUMPS);
        let dumps = self.0.iter().copied().enumerate();
        dumps.filter(move |(index, dump)| !omitted.contains(index) && !dump.is_trace())
    }

    fn list_trends(&self) -> Vec<Trend<'_>> {
        let mut counts = BTreeMap::new();
        let length = self.list_compared().count();
        for (column, (_, dump)) in self.list_compared().enumerate() {
            for group in &dump.stacks {
                let key = (group.name_function(), group.state.as_str());
                if let Some(count) = counts.entry(key).or_insert(vec![0; length]).get_mut(column) {
                    *count += group.goroutines;
                }
            }
        }
        let mut trends: Vec<_> = (counts.into_iter())
            .filter(|(_, counts)| counts.iter().min() != counts.iter().max())
            .map(|((function, state), counts)| Trend { function, state, counts })
            .collect();
        trends.sort_by_key(|trend| {
            let (from, to) = trend.ends();
            (Reverse(to.saturating_sub(from)), from.saturating_sub(to))
        });
        trends
    }
}

impl Present for Dumps {
    fn summarize(&self) -> String {
        Series(self.dumps.iter().collect()).describe()
    }

    fn last_time(&self) -> Option<Micros> {
        self.dumps.last()?.taken_at
    }

    fn build_sections(&self) -> Vec<Section<'_>> {
        let stacks = self.dumps.last().into_iter().flat_map(|dump| &dump.stacks).map(|it| {
            let place = it.find_application_frame().map(Frame::locate);
            row![it.goroutines, it.state, it.longest_minutes, it.name_function(), place, it.line]
        });
        let title = if self.dumps.len() > 1 { "Stacks of the last dump" } else { "Stacks" };
        let names = ["Goroutines", "State", "Longest wait (min)", "Function", "Source", "Line"];
        vec![
            Section::from_table(
                "Changes across dumps",
                Series(self.dumps.iter().collect()).compare(),
            ),
            Section::table(title, names, stacks),
        ]
    }
}
