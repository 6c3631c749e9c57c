//! Guesses an entry for a metric that the catalog does not know. No other module reads meaning into
//! the words of a metric's name.
//!
//! The type is the declared one, else the one that the name's ending implies, else the one that the
//! samples show. The meaning comes from the first rule of [`guess_meaning`] whose words the name
//! has. The labels are those that many libraries share.
//!
//! For example, `mail_request_seconds_sum` has a `_count` beside it, so it is a histogram. Its name
//! has "request" and "seconds", so it times requests, and its series with `status="503"` are failures.

use super::condition::PLACEHOLDER;
use super::file::CatalogError;
use super::{Condition, Entry, Limit, Meaning, MetricType, Unit};
use crate::changes::fetch::labels::{Labels, find_first};
use crate::changes::fetch::samples::Raw;

/// Labels that name the service at the other end of a call, in order of preference.
const CALLEE_LABELS: &[&str] = &[
    "peer_service",
    "server_address",
    "net_peer_name",
    "destination_workload",
    "target",
    "upstream",
    "backend",
    "peer",
    "dependency",
    "proxy",
];
/// Labels by which a database or a proxy names its client.
const CALLER_LABELS: &[&str] =
    &["usename", "user", "application_name", "client_id", "consumergroup"];
/// Labels that name a route.
const ROUTE_LABELS: &[&str] = &["route", "http_route", "uri", "path", "handler"];
/// Labels that hold an HTTP status, or sometimes a word.
const CODE_LABELS: &[&str] = &[
    "status",
    "code",
    "status_code",
    "http_status_code",
    "http_response_status_code",
    "response_code",
];
/// Labels that hold a word such as `success` or `timeout`.
const OUTCOME_LABELS: &[&str] = &["outcome", "result"];
const GRPC_LABELS: &[&str] = &["grpc_code", "grpc_status", "rpc_grpc_status_code"];
/// Labels that are empty or `none` unless something failed.
const EXCEPTION_LABELS: &[&str] = &["error_type", "exception"];
/// The most common of the labels above that hold no HTTP status.
const COMMON_STATUS_LABELS: &[&str] = &["grpc_code", "error_type", "outcome", "result"];
/// The last words of other labels that may say how something ended, such as `return_code`.
const STATUS_ENDINGS: &[&str] = &["code", "rcode", "status", "result", "outcome"];
/// Each such label adds a test of every guessed series, and a source may have thousands of labels.
const MAX_OTHER_STATUS_LABELS: usize = 40;
/// Names from Prometheus's guide to naming, which many libraries use with labels of their own.
const CONVENTIONAL_NAMES: &str = include_str!("../../../../conventional-names.txt");
/// The endings of a gauge of free space, and of the one beside it that may hold the whole size.
const FREE_ENDINGS: &[&str] = &["_free_bytes", "_avail_bytes", "_available_bytes"];
const SIZE_ENDINGS: &[&str] = &["_size_bytes", "_capacity_bytes", "_total_bytes"];
const SUCCESS_SHARE_WORDS: &[&str] = &["availability", "success_rate", "success_ratio"];
const REQUEST_RATE_WORDS: &[&str] = &["rps", "qps", "request_rate"];

const FAILURE_WORDS: &str =
    "(?i).*(error|fail|timeout|timed_?out|unavailable|internal|deadline|refused|reset|abort).*";
/// Values that have such a word although the server did not fail.
const HARMLESS_WORDS: &str = "(?i)no[nt]?[ _.-]?(error|fail|time).*|client.?error";
/// The codes by which gRPC says that the server failed, rather than the request.
const GRPC_FAILURES: &str = "(?i)2|4|8|12|13|14|15|unknown|deadline_?exceeded|resource_?exhausted|\
                             unimplemented|internal|unavailable|data_?loss";
const SUCCESS_WORDS: &[&str] = &["ok", "success", "successful", "succeeded"];
const REQUEST_WORDS: &[&str] = &["request", "respons", "rpc", "call", "operation", "query"];
/// Words of the queries that a program sends, which are no requests that it serves.
const DATABASE_WORDS: &[&str] = &["database", "db", "jdbc", "sql"];
/// Words of levels that can rise for a long time without a fall.
const SIZE_WORDS: &[&str] = &["memory", "resident", "heap", "max_", "average"];
/// Words of levels that rise in a few steps and stay, as a rare event's counter does.
const QUEUE_WORDS: &[&str] = &["pending", "waiting", "queue", "backlog", "active", "in_flight"];

/// An untyped series that rose this often in the baseline, and hardly fell, is a counter.
const STEADY_RISES: usize = 10;
/// A counter falls when its process restarts, which is rare.
const RISES_PER_RESET: usize = 20;
/// A metric that is called a counter may restart more often before it is read as a gauge.
const RISES_PER_RESET_IF_DECLARED: usize = 4;
/// This many consecutive rises after the baseline indicate a gauge that is ramping up.
const RAMP_STEPS: usize = 6;

/// Holds the conditions that all guesses share, which are parsed once.
#[derive(Clone)]
pub(super) struct Guesser {
    /// The conditions that mark a series as counting failures. Each starts with the label that it tests.
    failure: Vec<Condition>,
    /// The template for a label that names a failure with a word.
    failure_word: Condition,
    no_error: Condition,
}

impl Guesser {
    /// A numeric status decides where there is one, so `status="404",outcome="ERROR"` is no failure.
    pub fn new() -> Result<Self, CatalogError> {
        let parse = |text: String| {
            Condition::try_from(text)
                .map_err(|cause| CatalogError::new("the guess", "failure", &cause))
        };
        let exclusions = CODE_LABELS.iter().map(|label| format!(r#"{label}!~"[1-4]..""#));
        let unanswered = exclusions.collect::<Vec<_>>().join(",");
        let code = parse(format!(r#"{PLACEHOLDER}=~"5..""#))?;
        let grpc = parse(format!(r#"{PLACEHOLDER}=~"{GRPC_FAILURES}""#))?;
        let exception = parse(format!(r#"{PLACEHOLDER}!~"(?i)|none|4..",{unanswered}"#))?;
        let failure_word = parse(format!(
            r#"{PLACEHOLDER}=~"{FAILURE_WORDS}",{PLACEHOLDER}!~"{HARMLESS_WORDS}",{unanswered}"#
        ))?;
        let mut failure = Vec::new();
        for (template, labels) in [
            (&code, CODE_LABELS),
            (&grpc, GRPC_LABELS),
            (&exception, EXCEPTION_LABELS),
            (&failure_word, CODE_LABELS),
            (&failure_word, OUTCOME_LABELS),
        ] {
            failure.extend(labels.iter().map(|label| template.fill_placeholder(label)));
        }
        Ok(Self { failure, failure_word, no_error: parse(r#"error=~"(?i)none""#.to_owned())? })
    }

    /// Adds the other status labels of a source. Only a word counts in them, since a number may be
    /// any code, such as an area's.
    pub(crate) fn with_labels(&self, labels: &[String]) -> Self {
        let mut guesser = self.clone();
        for label in list_other_status_labels(labels) {
            guesser.failure.push(self.failure_word.fill_placeholder(&label));
        }
        guesser
    }

    /// `name` has underscores for dots.
    pub fn guess(&self, name: &str, metric_type: Option<MetricType>) -> Entry {
        let spelled = name;
        let name = name.to_ascii_lowercase();
        let is_client = name.contains("client");
        let is_of_database = name.split('_').any(|word| DATABASE_WORDS.contains(&word));
        let meaning = match guess_meaning(&name, metric_type) {
            Meaning::Requests if is_client || is_of_database => Meaning::Calls,
            meaning => meaning,
        };
        // On a server's metrics, an address is its own.
        let is_server = name.contains("server_request") || name.contains("server_active");
        let is_restarts = meaning == Meaning::Restarts && name.contains("restarts");
        let is_conventional = CONVENTIONAL_NAMES.lines().any(|known| known == name.as_str());
        Entry {
            family: if is_conventional { "HTTP".to_owned() } else { String::new() },
            limit: if meaning == Meaning::Remaining { list_sizes(spelled) } else { Vec::new() },
            meaning,
            metric_type,
            title: if is_restarts { "Restarts".to_owned() } else { String::new() },
            callee: if is_server { Vec::new() } else { to_strings(CALLEE_LABELS) },
            needs_known_callee: !is_client,
            // A server's requests and failures are its own, whichever client they are for.
            caller: if meaning.is_traffic() || meaning == Meaning::Errors {
                Vec::new()
            } else {
                to_strings(CALLER_LABELS)
            },
            route: if meaning.is_traffic() { to_strings(ROUTE_LABELS) } else { Vec::new() },
            failure: self.failure.clone(),
            status: to_strings(&["error"]),
            is_guess: !is_conventional,
            ..Entry::default()
        }
    }

    /// Programs often use a well-known name with labels of their own. So an entry for requests also
    /// gets the guessed labels for a callee and a failure, unless it has its own use for them.
    pub(crate) fn add_common_labels(&self, entry: &mut Entry) {
        if entry.meaning == Meaning::Calls {
            entry.callee.extend(to_strings(CALLEE_LABELS));
        }
        if entry.meaning.is_traffic() && !entry.failure.is_empty() {
            let is_unused = |condition: &&Condition| {
                condition.list_labels().next().is_some_and(|label| !entry.is_status(label))
            };
            let unused: Vec<Condition> = self.failure.iter().filter(is_unused).cloned().collect();
            entry.failure.extend(unused);
        }
    }

    /// Some counters of errors also count what went well, under `error="none"`.
    pub(crate) fn guess_exception(&self, guessed: &Entry) -> Option<Entry> {
        if guessed.meaning != Meaning::Errors {
            return None;
        }
        Some(Entry { when: self.no_error.clone(), meaning: Meaning::Other, ..guessed.clone() })
    }
}

/// The type that the source declares, or else the one that the name implies. `is_paired` says whether
/// the metric is one of a `_sum` and a `_count`, which some exporters declare separately.
pub(in crate::changes) fn guess_type(
    name: &str,
    declared: Option<MetricType>,
    is_paired: bool,
) -> Option<MetricType> {
    match declared {
        _ if is_paired => Some(MetricType::Histogram),
        None if name.ends_with("_total") => Some(MetricType::Counter),
        _ => declared,
    }
}

/// The gauges that may hold the whole size, if the metric is named like free space.
fn list_sizes(name: &str) -> Vec<Limit> {
    let stems = FREE_ENDINGS.iter().filter_map(|ending| name.strip_suffix(ending));
    let names = stems.flat_map(|stem| SIZE_ENDINGS.iter().map(move |end| format!("{stem}{end}")));
    names.map(|metric| Limit { metric, when: Condition::default() }).collect()
}

/// The names that a gauge of requests per second may have beside this share of successes.
pub(in crate::changes) fn list_request_rates(name: &str) -> Vec<String> {
    let own = SUCCESS_SHARE_WORDS.iter().filter(|word| name.contains(*word));
    own.flat_map(|own| REQUEST_RATE_WORDS.iter().map(move |rate| name.replace(own, rate))).collect()
}

/// The labels of a source that are named like a status, besides the usual ones.
fn list_other_status_labels(labels: &[String]) -> Vec<String> {
    let usual = [CODE_LABELS, OUTCOME_LABELS, GRPC_LABELS].concat();
    let is_other = |label: &String| {
        label.rsplit('_').next().is_some_and(|last| STATUS_ENDINGS.contains(&last))
            && label.starts_with(|first: char| first.is_ascii_alphabetic())
            && label.chars().all(|letter| letter.is_ascii_alphanumeric() || letter == '_')
            && !usual.contains(&label.as_str())
    };
    let plain = labels.iter().map(|label| label.replace('.', "_"));
    plain.filter(is_other).take(MAX_OTHER_STATUS_LABELS).collect()
}

fn to_strings(names: &[&str]) -> Vec<String> {
    names.iter().map(|name| (*name).to_owned()).collect()
}

/// `name` is in lowercase.
fn guess_meaning(name: &str, metric_type: Option<MetricType>) -> Meaning {
    let has = |words: &[&str]| words.iter().any(|word| name.contains(word));
    let has_word = |words: &[&str]| name.split('_').any(|word| words.contains(&word));
    let is_histogram = metric_type == Some(MetricType::Histogram);
    let is_counted = is_histogram || metric_type == Some(MetricType::Counter);
    let is_duration = has(&["latency"]) || has(REQUEST_WORDS) && has(&["seconds", "duration"]);
    if is_metadata(name) || is_recording_rule(name, metric_type) {
        Meaning::Ignore
    } else if has(&["restarts_total", "oom_kill", "oom_events"]) {
        Meaning::Restarts
    } else if name.ends_with("_up") {
        Meaning::Ready
    } else if has(&["_exporter_", "_scrape"])
        || !is_counted && has_word(&["limit", "limits", "last"])
    {
        Meaning::Detail
    } else if !is_counted && is_percentile(name, is_duration) {
        Meaning::Percentile
    } else if has(&["process_cpu_seconds", "cpu_usage", "cpu_utilization", "throttled_seconds"])
        || !is_counted && name.rsplit('_').next() == Some("cpu")
    {
        Meaning::Cpu
    } else if has(&["working_set", "resident_memory", "memory_utilization"]) {
        Meaning::Memory
    } else if !is_counted && FREE_ENDINGS.iter().any(|ending| name.ends_with(ending)) {
        Meaning::Remaining
    } else if has(SUCCESS_SHARE_WORDS) {
        Meaning::Success
    } else if is_duration {
        if is_histogram { Meaning::Requests } else { Meaning::Latency }
    } else if has(&["error", "fail", "timeout"])
        || is_counted && has(&["exception", "panic", "crash"])
        || has(REQUEST_WORDS) && has_word(&["limited", "rejected"])
    {
        Meaning::Errors
    } else if has(REQUEST_WORDS)
        && !has(&["bytes", "size", "time", "idle", "percent"])
        // The sum of a histogram that measures no duration, such as the rows of a query.
        && !(is_histogram && name.ends_with("_sum"))
    {
        Meaning::Requests
    } else if metric_type == Some(MetricType::Counter) {
        Meaning::Work
    } else {
        Meaning::Other
    }
}

/// A rule repeats other metrics, often without their service, and is named `level:metric:operation`.
/// Some programs also put one colon after their prefix, but they declare a type.
fn is_recording_rule(name: &str, metric_type: Option<MetricType>) -> bool {
    let colons = name.matches(':').count();
    colons > 1 || colons == 1 && metric_type.is_none()
}

/// Whether the metric holds labels or a time, or repeats what another one says.
pub(super) fn is_metadata(name: &str) -> bool {
    ["_bucket", "_created", "_info"].iter().any(|end| name.ends_with(end))
        || ["start_time", "_timestamp", "virtual_memory"].iter().any(|word| name.contains(word))
}

/// A maximum counts too if it ends the name or is of a duration, unlike `max_connections`.
fn is_percentile(name: &str, is_duration: bool) -> bool {
    let is_rank = |word: &str| {
        let rest = word.strip_prefix('p').unwrap_or_default();
        let digits = rest.bytes().take_while(u8::is_ascii_digit).count();
        // The rank may be joined to a word, as in `p95latency`. One slow request moves no median.
        matches!(digits, 2 | 3) && (digits == rest.len() || !rest.starts_with("50"))
    };
    name.contains("percentile")
        || name.ends_with("_max")
        || name.split(['_', ':']).any(|word| is_rank(word) || is_duration && word == "max")
}

/// The unit by which to judge the size of a change. `is_rate` says whether it is read per second.
pub(in crate::changes) fn guess_unit(name: &str, is_rate: bool) -> Unit {
    let has = |words: &[&str]| words.iter().any(|word| name.contains(word));
    if is_rate && name.ends_with("_count") {
        Unit::Count
    } else if has(&["bytes"]) {
        Unit::Bytes
    } else if is_rate && has(&["seconds", "_time"]) {
        Unit::Seconds
    } else if !is_rate && has(&["milliseconds", "_ms"]) {
        Unit::Milliseconds
    } else if has(&["seconds"]) {
        Unit::Seconds
    } else {
        Unit::Count
    }
}

/// The labels to keep when the source totals an unknown metric, whether or not it has them.
pub(in crate::changes) fn list_common_labels() -> Vec<&'static str> {
    [CODE_LABELS, COMMON_STATUS_LABELS, CALLEE_LABELS].concat()
}

/// Whether the series says something else than how a request ended, as `result="hit"` does. Its
/// metric then counts kinds of work, which must not be added up as traffic.
pub(in crate::changes) fn has_foreign_status(entry: &Entry, labels: &Labels) -> bool {
    let names = CODE_LABELS.iter().chain(OUTCOME_LABELS).copied();
    let Some((_, status)) = find_first(labels, names) else { return false };
    entry.is_guess
        && !status.starts_with(|first: char| first.is_ascii_digit())
        && !SUCCESS_WORDS.iter().any(|word| status.eq_ignore_ascii_case(word))
        && entry.find_failure(labels).is_none()
}

/// A sort key for the metrics that count a service's requests. The metric with the lowest key is
/// the most likely to count all requests.
pub(in crate::changes) fn rank_name(name: &str) -> [bool; 3] {
    ["server", "http", "requests"].map(|word| !name.contains(word))
}

/// Whether all values are Unix times, in seconds or milliseconds, between 2001 and 2096.
pub(in crate::changes) fn holds_times(name: &str, series: &[&Raw]) -> bool {
    let is_time = |value: f64| (1e9..4e9).contains(&value) || (1e12..4e12).contains(&value);
    name.contains("time") && series.iter().all(|raw| raw.values().all(is_time))
}

/// Whether to read a metric as a counter, if the catalog gives it no type. `stated` is the type that
/// the source or the name gives it. A counter that keeps falling is a misnamed gauge.
pub(in crate::changes) fn behaves_as_counter(
    name: &str,
    stated: Option<MetricType>,
    series: &[&Raw],
) -> bool {
    let movement = Movement::measure(series);
    match stated {
        Some(stated) if !stated.only_grows(name) => false,
        Some(_) => movement.early_falls <= 1 + movement.early_rises / RISES_PER_RESET_IF_DECLARED,
        None => {
            let has = |words: &[&str]| words.iter().any(|word| name.contains(word));
            let is_steady = movement.early_rises >= STEADY_RISES
                && movement.early_falls <= movement.early_rises / RISES_PER_RESET;
            let is_ticking = !has(QUEUE_WORDS)
                && series.iter().all(|raw| raw.values().all(|value| value.fract() == 0.0))
                && movement.early_falls + movement.later_falls == 0
                && (movement.most_rises >= 2 || movement.has_risen_unseen)
                && !movement.has_ramp;
            !has(SIZE_WORDS) && (is_steady || is_ticking)
        }
    }
}

/// How the series of a metric moved from sample to sample. The `early_` fields cover the baseline.
#[derive(Default)]
struct Movement {
    early_rises: usize,
    early_falls: usize,
    later_falls: usize,
    /// The highest number of rises in any one series.
    most_rises: usize,
    has_ramp: bool,
    /// Whether a series rose between the baseline and the later samples, as a counter does during
    /// an earlier incident.
    has_risen_unseen: bool,
}

impl Movement {
    fn measure(series: &[&Raw]) -> Self {
        let list_steps = |points: &[(i64, f64)]| -> Vec<f64> {
            points.iter().zip(points.iter().skip(1)).map(|(old, new)| new.1 - old.1).collect()
        };
        let rises = |steps: &[f64]| steps.iter().filter(|step| **step > 0.0).count();
        let falls = |steps: &[f64]| steps.iter().filter(|step| **step < 0.0).count();
        let mut movement = Self::default();
        for raw in series {
            let early = list_steps(&raw.baseline);
            let later = list_steps(&raw.recent);
            movement.early_rises += rises(&early);
            movement.early_falls += falls(&early);
            movement.later_falls += falls(&later);
            movement.most_rises = movement.most_rises.max(rises(&early) + rises(&later));
            if let (Some(old), Some(new)) = (raw.baseline.last(), raw.recent.first()) {
                movement.has_risen_unseen |= new.0 > old.0 && new.1 > old.1;
            }
            let mut runs = later.windows(later.len().clamp(1, RAMP_STEPS));
            movement.has_ramp |= runs.any(|run| rises(run) == run.len());
        }
        movement
    }
}
