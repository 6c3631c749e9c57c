//! The slowest requests in a Kafka request log, and the stages in which they spent their time.

use super::Reader;
use crate::files::histogram::Histogram;
use crate::files::report::{Content, Present, Report, Section, ToCell, row};
use crate::input::text::{after, copy_field, truncate};
use crate::input::time::{describe_span, extend_span};
use crate::input::{Input, Line, LineResult, OVER_LIMIT, Sample};
use evidence::display::format_count;
use evidence::reading::{Cell, Column, ColumnRole, Table};
use evidence::time::Micros;
use kafka::{LoggedRequest, REQUEST_MARKER, StageTimes, describe_requests};
use serde::{Serialize, Serializer};
use serde_json::{Map, Value};
use std::cell::LazyCell;
use std::collections::BTreeMap;
use std::io;

const SLOWEST_PER_API: usize = 20;
const MAX_APIS: usize = 500;
/// Exact percentiles need every value in memory.
const MAX_PERCENTILE_REQUESTS: u64 = 1_000_000;
const MAX_REQUEST_BYTES: usize = 4 * 1024 * 1024;
const NO_REQUEST: &str = "without a completed request";
/// The first API keys, which old versions log as numbers.
const API_NAMES: [&str; 15] = [
    "PRODUCE",
    "FETCH",
    "LIST_OFFSETS",
    "METADATA",
    "LEADER_AND_ISR",
    "STOP_REPLICA",
    "UPDATE_METADATA",
    "CONTROLLED_SHUTDOWN",
    "OFFSET_COMMIT",
    "OFFSET_FETCH",
    "FIND_COORDINATOR",
    "JOIN_GROUP",
    "HEARTBEAT",
    "LEAVE_GROUP",
    "SYNC_GROUP",
];

#[derive(Clone, Debug, Default, Serialize)]
pub struct RequestLog {
    pub requests: u64,
    #[serde(serialize_with = "crate::input::time::serialize")]
    pub first: Option<Micros>,
    #[serde(serialize_with = "crate::input::time::serialize")]
    pub last: Option<Micros>,
    /// The slowest requests of each API, slowest first. Long polls would crowd out the others.
    pub slowest: Vec<Request>,
    /// For each stage, the request that spent the longest in it.
    pub slowest_by_stage: BTreeMap<&'static str, Request>,
    #[serde(serialize_with = "serialize_rows")]
    pub percentiles: Table,
    /// The longest total time in each interval, in milliseconds.
    pub over_time: Histogram,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Request {
    pub line: u32,
    #[serde(serialize_with = "crate::input::time::serialize")]
    pub at: Option<Micros>,
    pub api: String,
    pub client_id: Option<String>,
    pub total_ms: f64,
    pub request_queue_ms: Option<f64>,
    pub local_ms: Option<f64>,
    pub remote_ms: Option<f64>,
    pub throttle_ms: Option<f64>,
    pub response_queue_ms: Option<f64>,
    pub send_ms: Option<f64>,
}

impl Request {
    /// The stages in path order.
    pub fn stages(&self) -> [(&'static str, Option<f64>); 6] {
        [
            ("request queue", self.request_queue_ms),
            ("local", self.local_ms),
            ("remote", self.remote_ms),
            ("throttle", self.throttle_ms),
            ("response queue", self.response_queue_ms),
            ("send", self.send_ms),
        ]
    }

    fn find_slowest_stage(&self) -> Option<(&'static str, f64)> {
        let known = self.stages().into_iter().filter_map(|(name, ms)| Some((name, ms?)));
        known.max_by(|a, b| a.1.total_cmp(&b.1))
    }
}

pub(crate) const READER: Reader = Reader::new("request-log", "Request log", detect, read);

fn detect(sample: &Sample<'_>) -> bool {
    // An empty request log needs an explanation: it reflects the log level, not a lack of requests.
    let name = sample.options.name.to_lowercase();
    sample.text.contains(REQUEST_MARKER)
        || sample.text.trim().is_empty() && name.contains("request") && name.contains("log")
}

fn read(input: &mut Input<'_>) -> io::Result<Option<Content>> {
    parse(input, Parser::default())
}

/// Visits every request, of which the report keeps only the slowest.
pub fn visit_requests(input: &mut Input<'_>, visit: &mut dyn FnMut(&Request)) -> io::Result<()> {
    parse(input, Parser { visit: Some(visit), ..Parser::default() }).map(drop)
}

fn parse(input: &mut Input<'_>, mut parser: Parser<'_>) -> io::Result<Option<Content>> {
    let is_empty = input.peek().trim().is_empty();
    parser.log.over_time = Histogram::of_maxima(false);
    input.read_lines(|line| parser.read_line(line))?;
    parser.finish_pending();
    for line in parser.unreadable {
        input.skipped.add(line, "with a request that is cut off or malformed");
    }
    parser.unrelated.into_iter().for_each(|line| input.skipped.add(line, NO_REQUEST));
    let mut log = RequestLog { percentiles: parser.times.into_table(), ..parser.log };
    if log.requests > MAX_PERCENTILE_REQUESTS {
        input.warn("The percentiles cover only the first million requests.");
    }
    log.slowest = parser.slowest.into_values().flatten().collect();
    log.slowest.sort_by(|a, b| b.total_ms.total_cmp(&a.total_ms));
    Ok((is_empty || log.requests > 0).then_some(Report::RequestLog(log).into()))
}

#[derive(Default)]
struct Parser<'a> {
    visit: Option<&'a mut dyn FnMut(&Request)>,
    log: RequestLog,
    times: StageTimes,
    slowest: BTreeMap<String, Vec<Request>>,
    stage_maxima: [f64; 6],
    pending: Option<Pending>,
    unreadable: Vec<u32>,
    /// Lines that turned out to follow a request, instead of continuing it.
    unrelated: Vec<u32>,
}

/// A request that may continue on the next line.
struct Pending {
    line: u32,
    at: Option<Micros>,
    text: String,
    continuations: Vec<Continuation>,
}

struct Continuation {
    line: u32,
    /// Where it starts in the text of the request.
    offset: usize,
}

/// Inside a JSON log or a CSV export, the quotes of a request are escaped.
fn read_escaped<T>(text: &str, mut read: impl FnMut(&str) -> Option<T>) -> Option<T> {
    read(text)
        .or_else(|| read(&text.replace("\\\"", "\"")))
        .or_else(|| read(&text.replace("\"\"", "\"")))
}

impl Pending {
    /// The last lines, without which the request reads the same.
    fn list_surplus(&self) -> &[Continuation] {
        let parse = |end| read_escaped(truncate(&self.text, end), LoggedRequest::parse);
        let whole = LazyCell::new(|| parse(self.text.len()));
        let needed = self.continuations.partition_point(|next| parse(next.offset) != *whole);
        self.continuations.get(needed..).unwrap_or_default()
    }
}

impl Parser<'_> {
    fn read_line(&mut self, line: &Line<'_>) -> LineResult {
        let skipped = self.unreadable.len() + self.unrelated.len();
        if self.slowest.len() > MAX_APIS || skipped as u64 > MAX_PERCENTILE_REQUESTS {
            return Err(OVER_LIMIT);
        }
        if let Some(text) = after(line.text, REQUEST_MARKER) {
            self.finish_pending();
            let at = line.parse_time();
            if self.add(line.number, at, text).is_none() {
                let (text, continuations) = (text.to_owned(), Vec::new());
                self.pending = Some(Pending { line: line.number, at, text, continuations });
            }
        } else if let Some(Pending { text, continuations, .. }) = &mut self.pending
            && text.len() < MAX_REQUEST_BYTES
            && !line.times.has_time(line.content())
        {
            if !line.content().trim().is_empty() && !line.is_framing() {
                continuations.push(Continuation { line: line.number, offset: text.len() });
            }
            text.push_str(line.content());
        } else {
            self.finish_pending();
            return Err(NO_REQUEST);
        }
        Ok(())
    }

    fn finish_pending(&mut self) {
        let Some(pending) = self.pending.take() else { return };
        if read_escaped(&pending.text, |text| self.add(pending.line, pending.at, text)).is_some() {
            self.unrelated.extend(pending.list_surplus().iter().map(|next| next.line));
        } else {
            self.unreadable.push(pending.line);
            self.unreadable.extend(pending.continuations.iter().map(|next| next.line));
        }
    }

    /// Returns `None` if `text` is not a whole request.
    fn add(&mut self, line: u32, at: Option<Micros>, text: &str) -> Option<()> {
        let mut logged = LoggedRequest::parse(text)?;
        let total_ms = logged.total.filter(|total| total.is_finite())?;
        let key = logged.kind.trim_start_matches("request ").parse::<usize>().ok();
        logged.kind =
            copy_field(key.and_then(|key| API_NAMES.get(key).copied()).unwrap_or(&logged.kind));
        self.log.requests += 1;
        if self.log.requests <= MAX_PERCENTILE_REQUESTS {
            self.times.add(&logged);
        }
        if let Some(at) = at {
            extend_span(&mut self.log.first, &mut self.log.last, at);
            self.log.over_time.add(at, total_ms);
        }
        self.rank(Request {
            line,
            at,
            api: logged.kind,
            client_id: find_client(text),
            total_ms,
            request_queue_ms: logged.request_queue,
            local_ms: logged.local,
            remote_ms: logged.remote,
            throttle_ms: logged.throttle,
            response_queue_ms: logged.response_queue,
            send_ms: logged.send,
        });
        Some(())
    }

    fn rank(&mut self, request: Request) {
        if let Some(visit) = &mut self.visit {
            visit(&request);
        }
        for ((stage, ms), max) in request.stages().into_iter().zip(&mut self.stage_maxima) {
            if let Some(ms) = ms.filter(|ms| *ms > *max) {
                *max = ms;
                self.log.slowest_by_stage.insert(stage, request.clone());
            }
        }
        let slowest = self.slowest.entry(request.api.clone()).or_default();
        let rank = slowest.partition_point(|slower| slower.total_ms >= request.total_ms);
        slowest.insert(rank, request);
        slowest.truncate(SLOWEST_PER_API);
    }
}

fn find_client(text: &str) -> Option<String> {
    let rest = after(text, "clientId").or_else(|| after(text, "client_id"))?;
    let id = rest.trim_start_matches(['"', ':', '=', ' ']).split(['"', ',', ')', '}']).next()?;
    (!id.is_empty()).then(|| copy_field(id))
}

/// Writes each row as an object with keys such as `total_p99_ms`.
fn serialize_rows<S: Serializer>(table: &Table, serializer: S) -> Result<S::Ok, S::Error> {
    let keys = table.columns.iter().map(|column| column.name.replace(',', "").replace(' ', "_"));
    let to_value = |cell: &Cell| match cell {
        Cell::Number(number) => number.text().parse().unwrap_or_default(),
        Cell::Text(text) => Value::from(text.as_str()),
        Cell::Time(_) | Cell::None => Value::Null,
    };
    serializer.collect_seq(
        table
            .rows
            .iter()
            .map(|row| keys.clone().zip(row.iter().map(to_value)).collect::<Map<_, _>>()),
    )
}

impl RequestLog {
    /// The percentiles for display, and each API's longest time, since p99 hides rare timeouts.
    pub fn tabulate_times(&self) -> Table {
        let mut table = self.percentiles.clone();
        table.columns.push(Column::new("total max, ms", ColumnRole::Value));
        for row in &mut table.rows {
            let slowest = self.slowest.iter().find(
                |request| matches!(row.first(), Some(Cell::Text(api)) if *api == request.api),
            );
            row.push(slowest.map(|request| request.total_ms).to_cell());
            row.iter_mut().for_each(round_to_hundredths);
        }
        table
    }
}

fn round_to_hundredths(cell: &mut Cell) {
    if let Cell::Number(number) = cell {
        *cell = ((number.value() * 100.0).round() / 100.0).to_cell();
    }
}

impl Present for RequestLog {
    fn summarize(&self) -> String {
        let Some(slowest) = self.slowest.first() else { return describe_requests(&[]) };
        let stage =
            slowest.find_slowest_stage().map(|(stage, ms)| format!(", {ms} ms of it in {stage}"));
        format!(
            "{}{}; the slowest is {} with {} ms{}.",
            format_count(self.requests, "logged request"),
            describe_span(self.first, self.last),
            slowest.api,
            slowest.total_ms,
            stage.unwrap_or_default()
        )
    }

    fn last_time(&self) -> Option<Micros> {
        self.last
    }

    fn build_sections(&self) -> Vec<Section<'_>> {
        let by_stage = Request::default().stages().into_iter().enumerate().filter_map(
            |(index, (stage, _))| {
                let it = self.slowest_by_stage.get(stage)?;
                Some(row![
                    stage,
                    it.stages().get(index)?.1,
                    it.total_ms,
                    it.api,
                    it.client_id,
                    it.at,
                    it.line
                ])
            },
        );
        let slowest = self.slowest.iter().take(SLOWEST_PER_API).map(|it| {
            let (stage, ms) = it.find_slowest_stage().unzip();
            row![stage, ms, it.total_ms, it.api, it.client_id, it.at, it.line]
        });
        let columns =
            |stage| [stage, "Stage, ms", "Total, ms", "Request", "Client", "Time", "Line"];
        vec![
            Section::table("Slowest by stage", columns("Stage"), by_stage),
            Section::chart("Slowest request in ms", &self.over_time),
            Section::table("Slowest requests", columns("Slowest stage"), slowest),
            Section::from_table("Percentiles", self.tabulate_times()),
        ]
    }
}
