//! Sends the requests of a scan within its limits, and keeps them for the record.
//!
//! A step may announce its requests, so that several are sent at once. Their replies are still counted
//! and recorded in the order of their use, so the result does not depend on how many that were.

use super::report::Report;
use super::series::{QueryData, Series};
use evidence::display::format_size;
use evidence::query::{Query, QuerySpec};
use evidence::reading::Reason;
use evidence::responses::prometheus::{self, Endpoint, indicates_partial_result};
use evidence::time::{Micros, Window};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::time::{Duration, Instant};

const MAX_REQUESTS: usize = 500;
const MAX_BYTES: usize = 9_500_000;
/// Reading whole metrics and totals ends here, so that screening has a share of the budget.
const READING_BYTES: usize = 7_000_000;
/// Screening ends here, so that the series that it found can still be fetched.
const SCREENING_REQUESTS: usize = 380;
const SCREENING_BYTES: usize = 8_000_000;
const SCREENING_TIME: Duration = Duration::from_secs(300);
/// From here on, figures are estimated instead of fetched, which leaves room for the search for changes.
const FIGURE_REQUESTS: usize = 440;
const FIGURE_BYTES: usize = 9_000_000;
/// A source that keeps failing is probably overloaded.
const MAX_FAILURES_IN_A_ROW: usize = 3;
/// Words with which Prometheus, VictoriaMetrics, Mimir and Thanos refuse a query for its size.
const TOO_LARGE_WORDS: [&str; 3] = ["exceed", "too many", "more than"];
const MAX_NOTES: usize = 12;

#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(untagged)]
pub enum Request {
    Query(Query),
    /// A `GET` of names or metadata.
    List {
        path: &'static str,
        params: Vec<(String, String)>,
    },
}

#[derive(Debug)]
pub struct Reply {
    pub status: u16,
    pub body: Vec<u8>,
}

#[derive(Debug)]
pub enum Interruption {
    /// This request got no complete reply.
    Failed(Reason),
    /// No further request may be sent.
    Stopped(Reason),
}

/// A scan's connection to its source and to those who wait for it. Calls block.
pub trait Transport {
    /// # Errors
    /// If there is no complete reply. An error status is a reply.
    fn send(&mut self, request: &Request) -> Result<Reply, Interruption>;
    /// Like `send`, but may send the first of the `later` requests at the same time. `receive` gets
    /// their outcomes in order.
    ///
    /// # Errors
    /// If there is no complete reply to `request`.
    fn send_with(
        &mut self,
        request: &Request,
        _later: &[Request],
        _receive: &mut dyn FnMut(Result<Reply, Reason>),
    ) -> Result<Reply, Interruption> {
        self.send(request)
    }
    /// Receives the results so far.
    fn publish(&mut self, report: &Report);
}

/// The times at which a range query is evaluated, in seconds.
#[derive(Clone, Copy, Debug)]
pub(in crate::changes) struct Range {
    pub start: i64,
    pub end: i64,
    pub step: i64,
}

impl Range {
    pub fn times(self) -> impl Iterator<Item = i64> {
        (0..self.len()).map(move |index| self.start + index * self.step)
    }

    pub fn len(self) -> i64 {
        (self.end - self.start) / self.step + 1
    }

    pub fn to_request(self, text: &str) -> Request {
        let spec = QuerySpec::promql_range(text, u32::try_from(self.step).unwrap_or(u32::MAX));
        build_request(spec, self.start, self.end)
    }
}

fn build_request(spec: QuerySpec, start: i64, end: i64) -> Request {
    let window = Window { start: Micros::from_secs(start), end: Micros::from_secs(end) };
    Request::Query(Query { ask: spec, window })
}

/// A request that was sent before its turn.
struct Exchange {
    request: Request,
    result: Result<Reply, Reason>,
}

#[derive(Deserialize)]
struct Envelope<T> {
    data: T,
    #[serde(default)]
    warnings: Vec<String>,
    #[serde(default, rename = "isPartial")]
    is_partial: bool,
}

/// The source refused a query because it selects too many series or samples.
pub(in crate::changes) struct TooLarge;

pub(in crate::changes) struct Client<'a> {
    pub transport: &'a mut dyn Transport,
    /// For each request, a line of JSON and then the response.
    pub log: Vec<u8>,
    pub requests: usize,
    pub bytes: usize,
    pub skipped: Vec<String>,
    /// The first of those notes that is about something unread.
    pub first_gap: Option<String>,
    /// Once set, nothing more is sent.
    pub stopped: Option<Reason>,
    pub last_failure: Option<Reason>,
    failures_in_a_row: usize,
    /// Whether the last request was refused for its size.
    was_too_large: bool,
    started: Instant,
    /// The announced requests that have not been sent.
    announced: Vec<Request>,
    arrived: Vec<Exchange>,
    /// After a sign of overload, requests are sent one at a time.
    has_struggled: bool,
}

impl<'a> Client<'a> {
    pub fn new(transport: &'a mut dyn Transport) -> Self {
        Self {
            transport,
            log: Vec::new(),
            requests: 0,
            bytes: 0,
            skipped: Vec::new(),
            first_gap: None,
            stopped: None,
            last_failure: None,
            failures_in_a_row: 0,
            was_too_large: false,
            started: Instant::now(),
            announced: Vec::new(),
            arrived: Vec::new(),
            has_struggled: false,
        }
    }

    /// Names the next requests, which must all follow unless one of them fails.
    pub fn announce(&mut self, requests: impl IntoIterator<Item = Request>) {
        self.record_unused();
        self.announced = requests.into_iter().collect();
    }

    /// Records the requests that were sent early, and that a failure has made useless.
    pub(crate) fn record_unused(&mut self) {
        for Exchange { request, result } in std::mem::take(&mut self.arrived) {
            self.record(&request, &result);
        }
    }

    /// `subject` names what is skipped if the request fails, such as `restarts`.
    pub fn query_range(&mut self, subject: &str, text: &str, range: Range) -> Option<Vec<Series>> {
        self.query(subject, &range.to_request(text))
    }

    pub(crate) fn query_instant(
        &mut self,
        subject: &str,
        text: &str,
        at: i64,
    ) -> Option<Vec<Series>> {
        self.query(subject, &build_request(QuerySpec::promql_instant(text), at, at))
    }

    /// Like `query_range`, for a query that the caller can divide. Its refusal is then no failure.
    pub(crate) fn query_divisible(
        &mut self,
        subject: &str,
        text: &str,
        range: Range,
    ) -> Result<Option<Vec<Series>>, TooLarge> {
        let result = self.fetch(&range.to_request(text));
        if self.was_too_large { Err(TooLarge) } else { Ok(self.note_outcome(subject, result)) }
    }

    fn query(&mut self, subject: &str, request: &Request) -> Option<Vec<Series>> {
        let result = self.fetch(request);
        self.note_outcome(subject, result)
    }

    fn note_outcome(
        &mut self,
        subject: &str,
        result: Result<QueryData, Reason>,
    ) -> Option<Vec<Series>> {
        match result {
            Ok(data) => {
                self.failures_in_a_row = 0;
                return Some(data.into_series());
            }
            Err(_) if self.stopped.is_some() => {}
            Err(reason) => {
                self.skip(format!("Skipped {subject}: {}.", reason.what));
                self.failures_in_a_row += 1;
                // The transport has already waited for a rate limit as long as the policy allows.
                if self.failures_in_a_row == MAX_FAILURES_IN_A_ROW || reason.code == "rate_limited"
                {
                    self.stopped = Some(reason.clone());
                }
                self.last_failure = Some(reason);
            }
        }
        None
    }

    pub fn fetch<T: DeserializeOwned>(&mut self, request: &Request) -> Result<T, Reason> {
        self.was_too_large = false;
        let Reply { status, body } = self.send(request)?;
        self.was_too_large = matches!(status, 400 | 422)
            && TOO_LARGE_WORDS.iter().any(|word| String::from_utf8_lossy(&body).contains(word));
        let envelope = serde_json::from_slice::<Envelope<T>>(&body).ok().filter(|_| status == 200);
        let Some(Envelope { data, warnings, is_partial }) = envelope else {
            let reason = prometheus::read(Endpoint::Query, status, None, &body).reason;
            return Err(reason.unwrap_or_else(|| explain("unexpected", "unexpected response", "")));
        };
        if let Some(warning) = warnings.iter().find(|text| indicates_partial_result(text)) {
            self.skip(format!(
                "The source warned: {}",
                file_readers::input::text::truncate(warning, 200)
            ));
        } else if is_partial {
            self.skip("The source returned partial data.".to_owned());
        }
        Ok(data)
    }

    fn send(&mut self, request: &Request) -> Result<Reply, Reason> {
        if self.stopped.is_none() && (self.requests >= MAX_REQUESTS || self.bytes >= MAX_BYTES) {
            let size = format_size(MAX_BYTES as u64);
            let what = format!("it reached its limit of {MAX_REQUESTS} requests or {size}");
            self.stopped = Some(explain("scan_limit", &what, "Add a label filter."));
        }
        if let Some(reason) = &self.stopped {
            return Err(reason.clone());
        }
        let result = match self.exchange(request) {
            Ok(reply) => Ok(reply),
            Err(Interruption::Failed(reason)) => Err(reason),
            Err(Interruption::Stopped(reason)) => return Err(self.stopped.insert(reason).clone()),
        };
        self.record(request, &result);
        result
    }

    fn exchange(&mut self, request: &Request) -> Result<Reply, Interruption> {
        if let Some(position) = self.arrived.iter().position(|early| early.request == *request) {
            return self.arrived.remove(position).result.map_err(Interruption::Failed);
        }
        if self.has_struggled || self.announced.first() != Some(request) {
            return self.transport.send(request);
        }
        self.announced.remove(0);
        self.announced
            .truncate(MAX_REQUESTS.saturating_sub(self.requests + self.arrived.len() + 1));
        let mut results = Vec::new();
        let reply =
            self.transport.send_with(request, &self.announced, &mut |result| results.push(result));
        let sent = self.announced.drain(..results.len().min(self.announced.len()));
        self.arrived
            .extend(sent.zip(results).map(|(request, result)| Exchange { request, result }));
        reply
    }

    fn record(&mut self, request: &Request, result: &Result<Reply, Reason>) {
        self.has_struggled |= matches!(result, Err(_) | Ok(Reply { status: 429 | 500.., .. }));
        self.requests += 1;
        let (header, body) = match result {
            Ok(Reply { status, body }) => (
                json!({ "request": request, "status": status, "bytes": body.len() }),
                body.as_slice(),
            ),
            Err(reason) => (json!({ "request": request, "error": reason }), b"".as_slice()),
        };
        self.bytes += body.len();
        for part in [header.to_string().as_bytes(), b"\n", body, b"\n"] {
            self.log.extend_from_slice(part);
        }
    }

    /// Whether this many more bytes would leave screening its share.
    pub fn can_read(&self, bytes: usize) -> bool {
        self.bytes + bytes < READING_BYTES
    }

    /// The bytes that are left for the series that screening has found.
    pub(crate) fn count_spare_bytes(&self) -> usize {
        FIGURE_BYTES.saturating_sub(self.bytes)
    }

    /// Whether the scan has stopped because its queries failed, rather than by a limit or an order.
    pub(crate) fn has_given_up(&self) -> bool {
        self.stopped.is_some() && self.stopped == self.last_failure
    }

    pub(crate) fn can_screen(&self) -> bool {
        self.stopped.is_none()
            && self.requests < SCREENING_REQUESTS
            && self.bytes < SCREENING_BYTES
            && self.started.elapsed() < SCREENING_TIME
    }

    /// Whether the scan's limits leave room for the two requests that a batch of figures needs.
    pub(crate) fn can_fetch_figures(&self) -> bool {
        self.stopped.is_none() && self.requests + 2 <= FIGURE_REQUESTS && self.bytes < FIGURE_BYTES
    }

    /// Notes something that the scan could not read.
    pub fn skip(&mut self, note: String) {
        self.first_gap.get_or_insert_with(|| note.clone());
        self.leave_out(note);
    }

    /// Notes something that the scan read, and has no room to show.
    pub(crate) fn leave_out(&mut self, note: String) {
        if self.skipped.len() < MAX_NOTES && !self.skipped.contains(&note) {
            self.skipped.push(note);
        }
    }
}

pub(in crate::changes) fn explain(code: &str, what: &str, hint: &str) -> Reason {
    let [code, what, advice] = [code, what, hint].map(str::to_owned);
    Reason { code, what, detail: String::new(), todo: advice }
}
