//! Runs one hot path on standard input, and prints its result as JSON.
//! `tests/counts/instructions.test.mjs` counts the instructions of [`run_counted`].
#![expect(clippy::expect_used, reason = "a test program fails by panicking")]

use analysis::framework::registry::{BlobContent, Erased, EvidenceStore, Parser, Work};
use analysis::framework::views::ResultView;
use async_trait::async_trait;
use evidence::query::{Query, Statement};
use evidence::telemetry::Roles;
use evidence::time::Micros;
use evidence::traces::BASELINE_SETTING;
use file_readers::files::readers::analyze_with_patterns;
use file_readers::logs::patterns::Miner;
use file_readers::{Options, analyze};
use ledger::id::EvidenceId;
use ledger::model::state::{Evidence, EvidenceKind, Progress, Run, Stamp, State};
use numbers::checked_numbers::{Check, Cited, Index};
use scan::changes::{
    CustomEntries, Interruption, Limits, Reply, Report, Request, ScanRequest, Transport, scan,
};
use scan::traces::TracesView;
use serde_json::{Value, json};
use service_types::changes::Windows;
use service_types::error::ApiError;
use std::collections::BTreeMap;
use std::error::Error;
use std::hint::black_box;
use std::io::{self, Read};
use std::sync::Arc;

const USAGE: &str =
    "usage: hot_paths read | patterns | numbers CLAIM | traces WINDOWS | scan WINDOWS URL";
/// 1 January 2027, after all samples.
const NOW: Micros = Micros(1_798_761_600_000_000);
const ID: EvidenceId = EvidenceId(1);
/// These are the limits of Prometheus itself.
const LIMITS: Limits = Limits { max_window_hours: None, max_points: 11_000 };

fn main() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
    let mut input = Vec::new();
    io::stdin().read_to_end(&mut input)?;
    let options = Options { recorded_at: NOW, ..Options::default() };
    let result = match *arguments.as_slice() {
        ["read"] => json!(measure(|| analyze(input.as_slice(), &options))?),
        ["patterns"] => {
            let (_, patterns) = measure(|| {
                analyze_with_patterns(None, &mut input.as_slice(), &options, Miner::default())
            })?;
            json!(patterns)
        }
        ["numbers", claim] => check_numbers(claim, &input, &options),
        ["traces", windows] => compare_traces(serde_json::from_str(windows)?, input),
        ["scan", windows, url] => scan_metrics(serde_json::from_str(windows)?, url),
        _ => return Err(USAGE.into()),
    };
    println!("{result}");
    Ok(())
}

/// The first run is not counted, because it also builds what a process needs only once.
fn measure<T>(mut work: impl FnMut() -> T) -> T {
    black_box(work());
    let mut result = None;
    run_counted(&mut || result = Some(work()));
    result.expect("the work has run")
}

/// Callgrind finds this function by its name, so the compiler must neither copy it nor end it with a jump.
#[inline(never)]
fn run_counted(work: &mut dyn FnMut()) {
    black_box(work)();
    black_box(0);
}

/// The first check against a file includes building its index.
fn check_numbers(claim: &str, file: &[u8], options: &Options) -> Value {
    let analysis = analyze(file, options).expect("an analysis");
    let numbers = measure(|| {
        let index = Index::of_file(ID, &analysis, &mut &*file, options).expect("an index");
        let cited = Cited { indexes: vec![Arc::new(index)], ..Cited::default() };
        Check::new(claim, &cited).into_numbers()
    });
    json!(numbers)
}

/// The summary of a search compares its two windows.
fn compare_traces(windows: Windows, response: Vec<u8>) -> Value {
    let search = TraceSearch::new(windows, response);
    let runtime = tokio::runtime::Builder::new_current_thread().build().expect("a runtime");
    let traces = runtime.block_on(TracesView::read(&search, ID)).expect("readable traces");
    measure(|| traces.summarize()).expect("a summary")
}

/// An incident whose only evidence is one search for traces.
struct TraceSearch {
    state: State,
    response: Vec<u8>,
}

impl TraceSearch {
    fn new(windows: Windows, response: Vec<u8>) -> Self {
        let search = Statement::new(service_types::traces::NAME, "")
            .try_with(BASELINE_SETTING, &windows.baseline)
            .expect("a baseline");
        let run = Run {
            source: "jaeger".to_owned(),
            query: Query { ask: search.into(), window: windows.incident },
            policy: String::new(),
            rerun_of: None,
            control_of: None,
            progress: Progress::Pending,
        };
        let record = Evidence {
            id: ID,
            stream: "jaeger".into(),
            question: None,
            recorded: Stamp { seq: 1, at: NOW, by: "test".into() },
            no_known_event: None,
            what: EvidenceKind::Run(Box::new(run)),
        };
        let mut state = State::default();
        state.evidence.insert(ID, Arc::new(record));
        Self { state, response }
    }
}

#[async_trait]
impl EvidenceStore for TraceSearch {
    fn state(&self) -> &State {
        &self.state
    }

    async fn parse_erased(&self, id: EvidenceId, parse: Parser) -> Result<Erased, ApiError> {
        let record = self.state.evidence.get(&id).ok_or(ApiError::Missing)?;
        parse(BlobContent::new(record, &self.response, |_, _| None)).ok_or(ApiError::Missing)
    }

    async fn compute_erased(&self, work: Work) -> Result<Erased, ApiError> {
        Ok(work())
    }
}

fn scan_metrics(windows: Windows, url: &str) -> Value {
    let request = ScanRequest { windows, matchers: String::new() };
    let mut source = CachedPrometheus { url: Some(url), responses: BTreeMap::new() };
    let (report, _) = measure(|| {
        let scanned =
            scan(&request, Roles::default(), &CustomEntries::default(), LIMITS, &mut source);
        source.url = None;
        scanned
    });
    let moved = report.signals.iter().filter(|signal| signal.stands_out());
    let services: Vec<_> = moved.map(|signal| &signal.service).collect();
    json!({ "services": services, "unchecked": report.total - report.checked })
}

/// Replays the responses of the first scan to the second, so that no HTTP is counted.
struct CachedPrometheus<'a> {
    /// `None` after the first scan.
    url: Option<&'a str>,
    responses: BTreeMap<String, Vec<u8>>,
}

impl Transport for CachedPrometheus<'_> {
    fn send(&mut self, request: &Request) -> Result<Reply, Interruption> {
        let ask = || fetch(self.url.expect("both scans send the same requests"), request);
        let body = self.responses.entry(format!("{request:?}")).or_insert_with(ask);
        Ok(Reply { status: 200, body: body.clone() })
    }

    fn publish(&mut self, _: &Report) {}
}

fn fetch(url: &str, request: &Request) -> Vec<u8> {
    let agent: ureq::Agent = ureq::Agent::config_builder().proxy(None).build().into();
    let sent = match request {
        Request::Query(query) => {
            let (path, params) =
                evidence::query::promql::request(&query.ask, query.window).expect("PromQL");
            agent.post(format!("{url}{path}")).send_form(params)
        }
        Request::List { path, params } => {
            agent.get(format!("{url}{path}")).query_pairs(params.clone()).call()
        }
    };
    sent.expect("Prometheus answers").body_mut().read_to_vec().expect("a body")
}
