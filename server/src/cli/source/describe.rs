//! `inquest source describe`: prints how a source is read. Metrics are scanned as What changed does.

use super::Configured;
use super::logs::describe_logs;
use super::tools::write_tools;
use crate::cli::error::CliError;
use crate::cli::serve::SourceUrls;
use crate::cli::{EXIT_CHECK_FAILED, EXIT_SUCCESS};
use clap::Args;
use evidence::display::format_count;
use evidence::query::promql::are_matchers;
use evidence::query::{Query, QuerySpec};
use evidence::reading::Reason;
use evidence::time::{Micros, Window, parse_timestamp};
use ledger::id::{ActorId, LedgerId, StreamKey};
use scan::changes::{self, Interruption, Limits, Reply, Report, Request, ScanRequest, Transport};
use service_types::changes::{Interpretation, Windows};
use sources::clock::Clock;
use sources::config::{Config, SourceConfig};
use sources::{QueryRequest, ScanStep, Source, Sources};
use std::io::{self, Write};
use std::path::PathBuf;
use tokio::runtime::Handle;

/// Only a source that started minutes ago needs the shorter windows, to have samples before them.
const WINDOWS_SECS: [i64; 3] = [180, 60, 15];
/// Holds the ten rises by which an untyped counter is recognized, at one scrape a minute.
const BASELINE_SECS: i64 = 720;

/// Show how Inquest reads a source of metrics or logs, or list an MCP source's tools.
///
/// For metrics, scans 15 minutes within the source's limits, and prints the services, the known
/// families, your entries, and each guessed metric with an entry to copy into the configuration.
/// For logs, prints the fields that a sample has as its time, message, level and service.
#[derive(Args)]
#[command(after_help = "\
Examples:
  inquest source describe --prometheus http://127.0.0.1:9090
  inquest source describe logs --config inquest.toml
  inquest source describe metrics --config inquest.toml --at now-2h --matchers 'namespace=\"shop\"'

Exit codes: 0 success, 1 failed, 2 the scan stopped early, so the description is incomplete.")]
pub(super) struct Describe {
    /// Name of the source, if there are several
    name: Option<String>,
    /// Configuration file with the sources
    #[arg(long, value_name = "FILE", required_unless_present_any = ["prometheus", "elasticsearch"])]
    config: Option<PathBuf>,
    /// Prometheus to describe, instead of a configuration file
    #[arg(long, value_name = "URL", conflicts_with = "config")]
    prometheus: Option<String>,
    /// Elasticsearch or OpenSearch to describe, instead of a configuration file
    #[arg(long, value_name = "URL", conflicts_with = "config")]
    elasticsearch: Option<String>,
    /// End of the scanned time, in UTC unless it has an offset
    #[arg(long, value_name = "TIME", default_value = "now")]
    at: String,
    /// PromQL label matchers that narrow the scan
    #[arg(long, value_name = "FILTER")]
    matchers: Option<String>,
}

pub(super) async fn run(arguments: Describe) -> Result<u8, CliError> {
    let Describe { name, config, prometheus, elasticsearch, at, matchers } = arguments;
    let urls = SourceUrls { prometheus, elasticsearch, ..SourceUrls::default() };
    let configured = match config {
        Some(path) => Configured::load(&path, Config::load_draft)?,
        None => Configured::from_urls(urls)?,
    };
    let sources = &configured.sources;
    let source = find_source(sources, name.as_deref())?;
    let context = format!("could not describe {}", source.config().name);
    let end = parse_timestamp(&at, Clock::system().now()).map_err(|error| {
        CliError::new(&context, &error, "Write --at like now-2h or 2026-03-01T14:00:00Z.")
    })?;
    let matchers = matchers.as_deref().unwrap_or_default().trim();
    if source.descriptor().has_metrics() {
        return describe_metrics(&configured, source.config(), end, matchers, &context).await;
    }
    if source.descriptor().has_tools() {
        let list = sources.list_tools(&source.config().name).await;
        let list = list.map_err(|reason| explain(&context, reason))?;
        print(&write_tools(source.allowed_tools(), &list))?;
    } else if matchers.is_empty() {
        print(&describe_logs(sources, source.config(), end, &context).await?)?;
    } else {
        let cause = "--matchers applies only to metrics";
        return Err(CliError::with_cause(context, cause, "Leave it out."));
    }
    Ok(EXIT_SUCCESS)
}

async fn describe_metrics(
    configured: &Configured,
    source: &SourceConfig,
    end: Micros,
    matchers: &str,
    context: &str,
) -> Result<u8, CliError> {
    if !matchers.is_empty() && !are_matchers(matchers) {
        let hint = "Write it like cluster=\"prod\", namespace=~\"web|api\", without braces.";
        return Err(CliError::with_cause(context, "--matchers is not a list of matchers", hint));
    }
    for secs in WINDOWS_SECS {
        let incident = Window { start: end.plus_secs(-secs), end };
        let baseline =
            Window { start: incident.start.plus_secs(-BASELINE_SECS), end: incident.start };
        let request =
            ScanRequest { windows: Windows { baseline, incident }, matchers: matchers.to_owned() };
        let report = run_scan(configured, source, request, context).await?;
        if report.stopped.as_ref().is_none_or(|reason| reason.code != "no_data") {
            return print_report(&source.name, report, context);
        }
    }
    let cause = format!("it has too few samples just before {} UTC", end.day_time());
    let hint = "Wait until it has three minutes of data, or choose another time with --at.";
    Err(CliError::with_cause(context, cause, hint))
}

async fn run_scan(
    Configured { sources, custom }: &Configured,
    source: &SourceConfig,
    scan: ScanRequest,
    context: &str,
) -> Result<Report, CliError> {
    let SourceConfig { name, policy, .. } = source;
    let limits =
        Limits { max_window_hours: policy.max_window_hours, max_points: policy.max_points };
    let Windows { baseline, incident } = scan.windows;
    sources
        .check_scan(name, [baseline, incident])
        .map_err(|refused| explain(context, refused.reason))?;
    let (roles, custom) = (sources.roles(name), custom.clone());
    let mut transport = DirectTransport::new(sources.clone(), name, incident);
    let run = move || changes::scan(&scan, roles, &custom, limits, &mut transport).0;
    tokio::task::spawn_blocking(run)
        .await
        .map_err(|error| CliError::new(context, &error, "Please report this bug."))
}

fn print_report(source: &str, report: Report, context: &str) -> Result<u8, CliError> {
    let Some(interpretation) = report.interpretation.as_ref().filter(|read| read.service_count > 0)
    else {
        return Err(match report.stopped {
            Some(reason) => explain(context, reason),
            None => CliError::with_cause(
                context,
                escape_controls(
                    report.skipped.first().map_or("no service was found", String::as_str),
                ),
                "Choose another time with --at, or another filter with --matchers.",
            ),
        });
    };
    print(&write_report(source, &report, interpretation))?;
    Ok(if report.stopped.is_some() { EXIT_CHECK_FAILED } else { EXIT_SUCCESS })
}

fn print(text: &str) -> Result<(), CliError> {
    io::stdout().write_all(text.as_bytes()).map_err(|error| {
        CliError::new("could not print the result", &error, "Check where the output is redirected.")
    })
}

/// Without a name, finds the only source that can be described.
fn find_source<'a>(sources: &'a Sources, name: Option<&str>) -> Result<&'a Source, CliError> {
    let can_describe = |source: &&Source| {
        let descriptor = source.descriptor();
        descriptor.has_metrics() || descriptor.has_documents() || descriptor.has_tools()
    };
    let candidates: Vec<&Source> = sources.list().iter().filter(can_describe).collect();
    let found = match name {
        Some(name) => candidates.iter().find(|source| source.config().name == name),
        None => candidates.first().filter(|_| candidates.len() == 1),
    };
    if let Some(source) = found {
        return Ok(source);
    }
    let names: Vec<&str> = candidates.iter().map(|source| source.config().name.as_str()).collect();
    let hint = if names.is_empty() {
        "Add a source of the kind \"prometheus\", \"search\" or \"mcp\".".to_owned()
    } else {
        format!("Choose one of: {}.", names.join(", "))
    };
    let cause = match name {
        Some(_) => "no source of metrics, logs or tools has this name",
        None => "no source was named",
    };
    let context = format!("could not describe {}", name.unwrap_or("a source"));
    Err(CliError::with_cause(context, cause, hint))
}

pub(super) fn explain(context: &str, reason: Reason) -> CliError {
    let hint = if reason.todo.is_empty() { "Try again later." } else { &reason.todo };
    CliError::with_cause(context, escape_controls(&reason.what), hint)
}

/// Everything but the entries is a TOML comment, so that any part can be pasted as it is.
fn write_report(source: &str, report: &Report, interpretation: &Interpretation) -> String {
    let comment = |line: &str| format!("# {}\n", escape_controls(line));
    let comment_on_rest = |total: usize, shown: usize, noun: &str| match total.saturating_sub(shown)
    {
        0 => String::new(),
        rest => comment(&format!("Not shown: {}. Use --matchers.", format_count(rest, noun))),
    };
    let Interpretation { services, families, custom, guesses, .. } = interpretation;
    let mut text = comment(&format!("{source}: {}.", interpretation.describe()));
    text += &comment(&report.coverage);
    text.extend(report.skipped.iter().map(|note| comment(note)));
    if let Some(reason) = &report.stopped {
        text += &comment(&format!("The scan stopped: {}.", reason.what));
    }
    text += "\n# Services\n";
    for service in services {
        text += &comment(&format!("  {}: {}", service.name, service.description));
    }
    text += &comment_on_rest(interpretation.service_count, services.len(), "service");
    if !families.is_empty() {
        text += "\n# Known\n";
        text += &comment(&format!("  {}", families.join(", ")));
    }
    if !custom.is_empty() {
        text += "\n# Your entries\n";
    }
    for entry in custom {
        text += &comment(&format!("  {}: {}", entry.names, entry.description));
    }
    if !guesses.is_empty() {
        text +=
            "\n# Guessed. To correct a guess, copy its entry to the end of the configuration.\n";
    }
    for guess in guesses {
        text += "\n";
        text += &comment(&format!("{}: {}", guess.name, guess.description));
        text += &guess.entry;
    }
    text + &comment_on_rest(interpretation.guess_count, guesses.len(), "guessed metric")
}

/// Names come from the source. A line break in one would end its comment, and other control
/// characters would reach the terminal.
pub(super) fn escape_controls(text: &str) -> String {
    let mut escaped = String::new();
    for letter in text.chars() {
        if letter.is_control() {
            escaped.extend(letter.escape_default());
        } else {
            escaped.push(letter);
        }
    }
    escaped
}

/// Sends the requests of a scan that belongs to no incident. Used on a blocking thread.
struct DirectTransport {
    sources: Sources,
    runtime: Handle,
    request: QueryRequest,
}

impl DirectTransport {
    fn new(sources: Sources, source: &str, window: Window) -> Self {
        Self { sources, runtime: Handle::current(), request: name_in_queue(source, window) }
    }
}

/// What the source's queue knows of requests that belong to no incident.
pub(super) fn name_in_queue(source: &str, window: Window) -> QueryRequest {
    QueryRequest {
        source: source.to_owned(),
        query: Query { ask: QuerySpec::promql_instant(""), window },
        ledger: LedgerId(String::new()),
        evidence: String::new(),
        stream: StreamKey(String::new()),
        who: ActorId(String::new()),
    }
}

impl Transport for DirectTransport {
    fn send(&mut self, request: &Request) -> Result<Reply, Interruption> {
        let step = match request {
            Request::Query(query) => ScanStep::Query(query),
            Request::List { path, params } => ScanStep::List(path, params),
        };
        let send = self.sources.send_scan_step(&self.request, step);
        let response = self.runtime.block_on(send).map_err(Interruption::Stopped)?;
        let explain =
            |failure| evidence::responses::transport::reading(&self.request.source, failure).reason;
        match response.failure.as_ref().and_then(explain) {
            Some(reason) => Err(Interruption::Failed(reason)),
            None => Ok(Reply { status: response.as_parts().status, body: response.body }),
        }
    }

    fn publish(&mut self, _: &Report) {}
}
