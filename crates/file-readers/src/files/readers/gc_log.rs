//! Garbage collection pauses, from unified JVM logging (`-Xlog:gc*`) or the JDK 8 format.

mod legacy;
mod stops;

use super::Reader;
use super::log::Level;
use crate::files::histogram::Histogram;
use crate::files::report::{Content, Present, Report, Section, row};
use crate::input::text::{after, before, contains_any, copy_field, word_after};
use crate::input::time::{describe_span, extend_span};
use crate::input::{Input, Line, LineResult, Sample};
use evidence::display::format_count;
use evidence::time::Micros;
use serde::{Serialize, Serializer};
use std::io;

const MAX_LONGEST: usize = 20;
/// A row of ZGC's statistics has an average and a maximum for each of these.
const STATISTICS_PERIODS: usize = 4;
const UNREADABLE: &str = "with a pause whose duration is missing";
const FOREIGN: &str = "not written by the garbage collector";

#[derive(Clone, Debug, Default, Serialize)]
pub struct GcLog {
    pub collector: Option<String>,
    pub pauses: u64,
    pub total_pause_ms: f64,
    pub full_collections: u64,
    /// How often ZGC stopped a single thread for lack of memory.
    pub allocation_stalls: u64,
    pub longest_stall_ms: Option<f64>,
    /// The longest stop of all threads for any reason, if safepoints are logged.
    pub longest_safepoint_ms: Option<f64>,
    #[serde(serialize_with = "crate::input::time::serialize")]
    pub first: Option<Micros>,
    #[serde(serialize_with = "crate::input::time::serialize")]
    pub last: Option<Micros>,
    /// The longest comes first.
    pub longest: Vec<Pause>,
    /// The longest pause in each interval, in milliseconds.
    #[serde(serialize_with = "serialize_chart")]
    pub over_time: Option<Histogram>,
    #[serde(flatten)]
    stops: stops::Stops,
}

fn serialize_chart<S: Serializer>(chart: &Option<Histogram>, out: S) -> Result<S::Ok, S::Error> {
    #[derive(Serialize)]
    struct Labelled<'a> {
        measure: &'static str,
        #[serde(flatten)]
        chart: &'a Histogram,
    }
    chart.as_ref().map(|chart| Labelled { measure: "longest pause in ms", chart }).serialize(out)
}

#[derive(Clone, Debug, Serialize)]
pub struct Pause {
    pub line: u32,
    #[serde(serialize_with = "crate::input::time::serialize")]
    pub at: Option<Micros>,
    pub uptime_secs: Option<f64>,
    /// The phase and cause, such as `Young (Normal) (G1 Evacuation Pause)`.
    pub name: String,
    /// Heap use before and after, as logged.
    pub heap: Option<String>,
    pub duration_ms: f64,
}

/// Whether a line belongs to the summary of the heap, whose rows are indented and state sizes.
pub(super) fn is_heap_summary(content: &str) -> bool {
    let is_size = |word: &str| {
        word.strip_suffix(['K', 'M']).is_some_and(|number| number.parse::<u64>().is_ok())
    };
    content.trim() == "Heap" || content.starts_with(' ') && content.split([' ', ',']).any(is_size)
}

fn is_gc_line(line: &str) -> bool {
    contains_any(line, &["[gc", "GC(", "[safepoint", "[GC ", "[Full GC", "threads were stopped"])
}

/// Without tags, a line of unified logging shows only its uptime or ZGC's columns of statistics.
fn is_untagged_line(line: &str) -> bool {
    let is_uptime = |text: &str| {
        let number = text.trim().strip_suffix('s').map(|it| it.trim_end_matches(['m', 'n']));
        number.and_then(parse_decimal).is_some()
    };
    list_decorations(line).any(is_uptime) || line.matches(" / ").count() >= 2
}

fn list_decorations(line: &str) -> impl Iterator<Item = &str> {
    line.split(']').map_while(|part| part.strip_prefix('['))
}

/// Accepts a line that states no pause, if it has the form of the collector's other output.
fn check_detail(content: &str) -> LineResult {
    let is_detail = match Level::find(content) {
        // ZGC's statistics have a category named `Critical`.
        _ if content.matches(" / ").count() == STATISTICS_PERIODS => true,
        Some(Level::Warn | Level::Error) => return Err("with a warning or an error"),
        // Only unified logging has levels, and it puts nothing but the tags after them.
        Some(_) => {
            let last = list_decorations(content).last().unwrap_or_default();
            contains_any(content, &["][gc", "][safepoint"])
                || Level::parse(last.trim()).is_some() && is_untagged_line(content)
        }
        None => is_gc_line(content) || is_untagged_line(content) || legacy::is_detail(content),
    };
    if is_detail { Ok(()) } else { Err(FOREIGN) }
}

fn names_collection(line: &str) -> bool {
    after(line, "GC(").is_some_and(|rest| before(rest, ") ").parse::<u64>().is_ok())
}

pub(crate) const READER: Reader = Reader::new("gc-log", "GC log", detect, read);

fn detect(sample: &Sample<'_>) -> bool {
    sample.has_share(30, is_gc_line)
        || sample.has_share(5, |line| line.contains(" secs]"))
        || sample.contents().any(names_collection)
            && sample.has_share(50, |line| is_gc_line(line) || is_untagged_line(line))
}

fn read(input: &mut Input<'_>) -> io::Result<Option<Content>> {
    parse(input, Parser::default())
}

/// Visits every pause, of which the report keeps only the longest.
pub fn visit_pauses(input: &mut Input<'_>, visit: &mut dyn FnMut(&Pause)) -> io::Result<()> {
    parse(input, Parser { visit: Some(visit), ..Parser::default() }).map(drop)
}

fn parse(input: &mut Input<'_>, mut parser: Parser<'_>) -> io::Result<Option<Content>> {
    input.read_lines(|line| parser.read_line(line))?;
    parser.legacy.finish();
    parser.legacy.broken_lines.iter().for_each(|line| input.skipped.add(*line, UNREADABLE));
    parser.log.longest_safepoint_ms =
        parser.stops.longest_safepoint.as_ref().map(|it| it.duration_ms);
    let is_uptime = parser.log.over_time.as_ref().is_some_and(Histogram::is_uptime);
    parser.log.stops = parser.stops.finish(is_uptime);
    if parser.is_gc_log && parser.log.pauses == 0 {
        input.warn("ZGC logs its pauses only with -Xlog:gc*, and other collectors with -Xlog:gc.");
    }
    parser.log.total_pause_ms = round_ms(parser.log.total_pause_ms);
    Ok(parser.is_gc_log.then(|| Report::GcLog(parser.log).into()))
}

#[derive(Default)]
struct Parser<'a> {
    visit: Option<&'a mut dyn FnMut(&Pause)>,
    log: GcLog,
    is_gc_log: bool,
    legacy: legacy::Reader,
    stops: stops::Tracker,
    /// JDK 9 to 12 name a safepoint's operation on an earlier line than its duration.
    operation: String,
}

impl Parser<'_> {
    fn read_line(&mut self, line: &Line<'_>) -> LineResult {
        let text = line.text.trim_ascii_end();
        if let Some(message) = after(text, "GC(").filter(|rest| rest.starts_with(char::is_numeric))
        {
            self.is_gc_log = true;
            return self.read_collection(line, message);
        }
        let last_ms = || parse_decimal(text.strip_suffix("ms")?.rsplit(' ').next()?);
        if let Some(nanos) = word_after(text, "Total: ").filter(|_| text.contains("Safepoint")) {
            let operation = after(text, "Safepoint \"").map_or("", |rest| before(rest, "\""));
            self.add_safepoint(line, operation, parse_decimal(nanos).map(|nanos| nanos / 1e6))?;
        } else if let Some(secs) = word_after(text, "were stopped: ") {
            let operation = std::mem::take(&mut self.operation);
            self.add_safepoint(line, &operation, parse_decimal(secs).map(|secs| secs * 1e3))?;
        } else if let Some(operation) = word_after(text, "Entering safepoint region: ") {
            self.operation = copy_field(operation);
        } else if text.contains("Allocation Stall (") {
            self.log.allocation_stalls += 1;
            keep_max(&mut self.log.longest_stall_ms, last_ms());
        } else if let Some(name) = after(text, "] Using ").and_then(identify_collector) {
            self.log.collector = Some(name.to_owned());
        } else {
            self.legacy.read_line(line).into_iter().for_each(|pause| self.add_pause(pause));
            self.is_gc_log |= is_gc_line(text);
            return check_detail(line.content());
        }
        self.is_gc_log = true;
        Ok(())
    }

    /// Reads `12) Pause Young (Normal) 199M->48M(640M) 75.120ms`.
    fn read_collection(&mut self, line: &Line<'_>, message: &str) -> LineResult {
        let message = after(message, ") ").unwrap_or_default();
        // Generational ZGC puts the generation first.
        let message =
            ["Y: ", "y: ", "O: "].iter().find_map(|it| message.strip_prefix(it)).unwrap_or(message);
        let Some(pause) = message.strip_prefix("Pause ") else { return Ok(()) };
        let Some((name, duration)) = pause.strip_suffix("ms").and_then(|it| it.rsplit_once(' '))
        else {
            // The line at the start of a pause has neither sizes nor a duration.
            return if pause.contains("->") { Err(UNREADABLE) } else { Ok(()) };
        };
        let sizes = name.rsplit_once(' ').filter(|(_, heap)| heap.contains("->"));
        self.add_pause(Pause {
            duration_ms: parse_decimal(duration).ok_or(UNREADABLE)?,
            heap: sizes.map(|(_, heap)| copy_field(heap)),
            ..Pause::start(line, sizes.map_or(name, |(name, _)| name))
        });
        Ok(())
    }

    fn add_pause(&mut self, pause: Pause) {
        self.is_gc_log = true;
        if let Some(visit) = &mut self.visit {
            visit(&pause);
        }
        let duration_ms = pause.duration_ms;
        if let Some(time) = self.log.add(pause) {
            self.stops.add_pause(time, duration_ms);
        }
    }

    fn add_safepoint(&mut self, line: &Line<'_>, operation: &str, ms: Option<f64>) -> LineResult {
        let (ms, longest) = (ms.ok_or(UNREADABLE)?, &mut self.stops.longest_safepoint);
        if longest.as_ref().is_none_or(|known| ms > known.duration_ms) {
            *longest = Some(Pause { duration_ms: round_ms(ms), ..Pause::start(line, operation) });
        }
        Ok(())
    }
}

impl Pause {
    fn start(line: &Line<'_>, name: &str) -> Self {
        let mut decorations = before(line.content(), "GC").split(['[', ']', ' ']);
        let uptime_secs = decorations.find_map(|word| match word.strip_suffix("ms") {
            Some(millis) => Some(parse_decimal(millis)? / 1e3),
            None => parse_decimal(word.strip_suffix(['s', ':'])?),
        });
        Self {
            line: line.number,
            at: line.parse_time(),
            uptime_secs,
            name: copy_field(name),
            heap: None,
            duration_ms: 0.0,
        }
    }
}

impl GcLog {
    /// Returns the time of the pause on the axis of the chart.
    fn add(&mut self, pause: Pause) -> Option<Micros> {
        self.pauses += 1;
        self.total_pause_ms += pause.duration_ms;
        self.full_collections += u64::from(pause.name.starts_with("Full"));
        if self.collector.is_none() {
            self.collector = identify_collector(&pause.name).map(str::to_owned);
        }
        if let Some(at) = pause.at {
            extend_span(&mut self.first, &mut self.last, at);
        }
        let chart = self.over_time.get_or_insert_with(|| Histogram::of_maxima(pause.at.is_none()));
        let time = if chart.is_uptime() {
            pause.uptime_secs.and_then(Micros::from_secs_f64)
        } else {
            pause.at
        };
        if let Some(time) = time {
            chart.add(time, pause.duration_ms);
        }
        let rank = self.longest.partition_point(|longer| longer.duration_ms >= pause.duration_ms);
        self.longest.insert(rank, pause);
        self.longest.truncate(MAX_LONGEST);
        time
    }
}

fn identify_collector(text: &str) -> Option<&'static str> {
    let is_zgc = contains_any(text, &["Z Garbage", "Relocate Start"]);
    let others = ["G1", "Shenandoah", "Parallel", "Serial", "Concurrent Mark Sweep"];
    if is_zgc { Some("ZGC") } else { others.into_iter().find(|name| text.contains(name)) }
}

/// The JVM writes a decimal comma in some locales.
fn parse_decimal(text: &str) -> Option<f64> {
    let number: f64 = text.parse().or_else(|_| text.replace(',', ".").parse()).ok()?;
    (0.0..1e15).contains(&number).then_some(number)
}

fn round_ms(ms: f64) -> f64 {
    (ms * 1e3).round() / 1e3
}

fn keep_max(max_ms: &mut Option<f64>, ms: Option<f64>) {
    if ms > *max_ms {
        *max_ms = ms.map(round_ms);
    }
}

impl Present for GcLog {
    fn summarize(&self) -> String {
        let noun = format!("{} pause", self.collector.as_deref().unwrap_or("GC"));
        let mut summary = match self.longest.first() {
            None => format!("No {noun}s are logged."),
            Some(longest) => format!(
                "{}{}. The longest took {} ms, and all together {} ms.",
                format_count(self.pauses, &noun),
                describe_span(self.first, self.last),
                longest.duration_ms,
                self.total_pause_ms
            ),
        };
        if self.full_collections > 0 {
            summary += &format!(" {}.", format_count(self.full_collections, "full collection"));
        }
        if let Some(ms) = self.longest_stall_ms {
            summary += &format!(
                " {} of up to {ms} ms.",
                format_count(self.allocation_stalls, "allocation stall")
            );
        }
        summary + &self.stops.describe()
    }

    fn last_time(&self) -> Option<Micros> {
        self.last
    }

    fn build_sections(&self) -> Vec<Section<'_>> {
        let rows = self
            .longest
            .iter()
            .map(|it| row![it.duration_ms, it.at, it.uptime_secs, it.name, it.heap, it.line]);
        let table = Section::table(
            "Longest pauses",
            ["Pause, ms", "Time", "Uptime, s", "Phase", "Heap", "Line"],
            rows,
        );
        let chart =
            self.over_time.iter().map(|histogram| Section::chart("Longest pause in ms", histogram));
        chart.chain([table]).collect()
    }
}
