//! Jaeger, and servers that offer one of its two HTTP APIs.
//!
//! A search returns no total and no random sample, so a query asks for slices of its window. The
//! stored result has a [`Slice`](evidence::traces::Slice) on a line before each response, and
//! ends with a [`SearchReport`].

mod client;
mod grid;
mod reply;
mod requests;
mod search;
mod session;

use super::{
    Client, Connector, Descriptor, FieldName, Input, Language, Response, ResponseRef, SourceKeys,
    Template,
};
use crate::config::{ConfigError, SourceConfig};
use crate::policy::max_window_secs;
use crate::{CompletionRequest, QueryRejection};
use client::JaegerClient;
use evidence::display::format_count;
use evidence::query::{Query, QuerySpec};
use evidence::reading::{Data, Headline, Outcome, Reading, Remark, Total};
use evidence::time::Window;
use evidence::traces::{BASELINE_SETTING, SERVICES_SETTING, Search, SearchReport, Traces};
use requests::Api;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::sync::Arc;

const DEFAULT_TRACES: usize = 500;
const MAX_TRACES: usize = 10_000;
const SYNTAX: &str = "Write a trace ID, or conditions such as service=web operation='GET /cart' \
    min=500ms max=2s error=true http.route=/cart. * samples every service.";
const SEARCH: &str = "[service={Service}][ operation={Operation}][ min={At least}][ max={At most}]";

pub(super) struct JaegerConnector;

impl Connector for JaegerConnector {
    fn descriptor(&self) -> Descriptor {
        let mut language = Language::new("traces", "Traces", "service=checkout min=500ms")
            .with_field(FieldName::Size, "Traces", &DEFAULT_TRACES.to_string());
        language.range_subject = "A search".to_owned();
        language.templates = vec![
            Template::new("All services", "*"),
            Template::new("Search", SEARCH),
            Template::new("Errors only", &format!("error=true {SEARCH}")),
            Template::new("Trace by ID", "trace={Trace ID}"),
        ];
        let inputs = [
            ("Service", "All"),
            ("Operation", "All"),
            ("At least", "500ms"),
            ("At most", "2s"),
            ("Trace ID", ""),
        ];
        language.inputs = inputs.map(|(label, hint)| Input::new(label, hint, None)).into();
        Descriptor::new("jaeger", vec![language])
    }

    fn config_keys(&self) -> &'static [&'static str] {
        &["api"]
    }

    fn configure(
        &self,
        keys: &SourceKeys<'_>,
        _config: &mut SourceConfig,
    ) -> Result<Arc<dyn Client>, ConfigError> {
        let api = match keys.get::<String>("api")?.as_deref() {
            None => None,
            Some("v1") => Some(Api::V1),
            Some("v3") => Some(Api::V3),
            Some(_) => return Err(keys.invalid("api", "must be v1 or v3; omit it to detect it")),
        };
        Ok(Arc::new(JaegerClient { api }))
    }

    fn uses_http(&self) -> bool {
        true
    }

    fn instruct_agent(&self) -> Option<&'static str> {
        Some(include_str!("jaeger/prompt.md"))
    }

    fn name_listing(&self) -> &'static str {
        "services"
    }

    fn is_timeless(&self, text: &str) -> bool {
        text.parse::<Search>().is_ok_and(|search| search.trace.is_some())
    }

    fn validate(&self, source: &SourceConfig, query: &Query) -> Result<(), QueryRejection> {
        let Plan { windows, .. } =
            Plan::new(query).map_err(|cause| QueryRejection::new("syntax", cause, "", SYNTAX))?;
        // The shared limit sees only the query's own window.
        if windows.iter().skip(1).any(|baseline| baseline.secs() > max_window_secs(source)) {
            let what = format!("the baseline is longer than {} allows", source.name);
            return Err(QueryRejection::new("window", what, "", "Choose a shorter baseline."));
        }
        Ok(())
    }

    fn suggest_narrowing(&self) -> Option<&'static str> {
        Some("Ask for fewer traces, or name a service and an operation.")
    }

    fn find_stress_violation(&self, query: &QuerySpec) -> Option<&'static str> {
        let search = query.text().parse::<Search>().ok()?;
        (search.service.is_none() && search.trace.is_none()).then_some("it searches every service")
    }

    fn parse_response(&self, query: &Query, response: ResponseRef<'_>) -> Reading {
        if !(200..300).contains(&response.status) {
            return explain_failure(response);
        }
        let mut traces = Traces::parse(&String::from_utf8_lossy(response.body));
        let is_partial = traces.report.is_partial();
        if traces.count_spans() == 0 && !traces.missing.is_empty() && !is_partial {
            let (what, hint) = ("no traces could be read", "Check the source's URL and limits.");
            return Reading::failed("not_jaeger", what, traces.missing.join(" "), hint);
        }
        let search = query.ask.text().parse::<Search>().unwrap_or_default();
        let unmatched = traces.retain(&search);
        let (count, sample) = (traces.count_traces(), traces.describe_sample());
        let mut reading = if count > 0 {
            let is_exact = sample.is_none() && (!is_partial || search.trace.is_some());
            let (unit, total) = match count {
                _ if !is_exact => ("traces or more", Total::AtLeast(count as u64)),
                1 => ("trace", Total::Exact(1)),
                _ => ("traces", Total::Exact(count as u64)),
            };
            let headline = Headline::new(count.to_string(), unit);
            Reading::succeeded(Outcome::Value, headline, Data::Total(total))
        } else if is_partial {
            let what = "the search could not be completed";
            let hint = "Matching traces may exist. Run it again when the cause is resolved.";
            return Reading::failed("incomplete", what, traces.missing.join(" "), hint);
        } else {
            Reading::succeeded(Outcome::NoData, Headline::new("no traces", ""), Data::Nothing)
        };
        let warnings = list_warnings(&search, &traces, unmatched);
        reading.remarks.extend(warnings.into_iter().map(Remark::warning));
        (reading.truncated, reading.missing) = (sample, traces.missing);
        reading
    }

    fn parse_completions(&self, _kind: &CompletionRequest, response: ResponseRef<'_>) -> Reading {
        match parse_services(response) {
            Some(names) => {
                let headline = Headline::new(names.len().to_string(), "services");
                Reading::succeeded(Outcome::Value, headline, Data::Names { names })
            }
            None => explain_failure(response),
        }
    }
}

/// What a query asks for.
struct Plan {
    search: Search,
    /// The query's own, then its baseline if it has one.
    windows: Vec<Window>,
    /// How many traces to fetch for each window.
    traces: usize,
    /// The services to search, if the search names none. Empty for all.
    services: BTreeSet<String>,
}

impl Plan {
    fn new(query: &Query) -> Result<Self, String> {
        let statement = query.ask.statement().ok_or("the query is not a search of traces")?;
        let size = statement
            .try_get::<String>(FieldName::Size.as_str())
            .map_err(|error| error.to_string())?;
        let traces = size.map_or(Ok(DEFAULT_TRACES), |size| size.parse()).ok();
        let traces = (traces.filter(|count| (1..=MAX_TRACES).contains(count)))
            .ok_or_else(|| format!("the number of traces must be 1 to {MAX_TRACES}"))?;
        let baseline =
            statement.try_get::<Window>(BASELINE_SETTING).map_err(|error| error.to_string())?;
        let windows = [query.window].into_iter().chain(baseline);
        let services = statement.try_get(SERVICES_SETTING).map_err(|error| error.to_string())?;
        Ok(Self {
            search: statement.text.parse()?,
            windows: windows.collect(),
            traces,
            services: services.unwrap_or_default(),
        })
    }
}

/// `unmatched` traces were left out of `traces` because they did not meet the conditions.
fn list_warnings(search: &Search, traces: &Traces, unmatched: usize) -> Vec<String> {
    let mut warnings = Vec::new();
    if traces.report.traces_outside > 0 {
        let outside = format_count(traces.report.traces_outside, "trace");
        warnings.push(format!("Left out {outside} that Jaeger returned from other times."));
    }
    let is_empty = traces.count_spans() == 0;
    if unmatched > 0 {
        warnings.push(format!(
            "Left out {} without a span that meets every condition. Some servers cannot apply them all.",
            format_count(unmatched, "trace")
        ));
    } else if is_empty && search.trace.is_some() {
        let text = "The trace may not have been sampled, or may not have arrived yet. With \
            Elasticsearch, Jaeger finds an ID only in the last 72 hours by default (max_span_age); \
            for an older trace, search its service and time.";
        warnings.push(text.to_owned());
    } else if is_empty && search.is_failed {
        let text = "With memory storage, some versions of Jaeger find no errors at all.";
        warnings.push(text.to_owned());
    }
    warnings
}

/// The empty line ends a reply that broke off, which would otherwise swallow the report.
fn append_report(response: &mut Response, report: &SearchReport) {
    response.body.extend(format!("\n\n{}\n", json!({ "search_report": report })).bytes());
}

/// `None` unless the response is a list of services. Unknown paths can return a web page.
fn parse_services(response: ResponseRef<'_>) -> Option<Vec<String>> {
    let json: Value = serde_json::from_slice(response.body).ok()?;
    // Version 3 leaves out an empty list.
    let is_empty = json.as_object()?.is_empty();
    let list = json.get("data").or(json.get("services")).or(is_empty.then_some(&Value::Null))?;
    let names: Option<Vec<String>> = serde_json::from_value(list.clone()).ok()?;
    let mut names = names.unwrap_or_default();
    names.sort();
    (response.status == 200 && reply::find_error(response.body).is_none()).then_some(names)
}

fn explain_failure(response: ResponseRef<'_>) -> Reading {
    let json: Value = serde_json::from_slice(response.body).unwrap_or_default();
    let paths = ["/errors/0/msg", "/error/message", "/message"];
    let message = paths.into_iter().find_map(|path| json.pointer(path)?.as_str());
    let (code, what, hint) = match (response.status, message) {
        (401 | 403, _) => ("unauthorized", "the source denied access", "Check its credentials."),
        (400..500, Some(_)) => ("source_error", "Jaeger reported an error", "Correct the search."),
        (_, Some(_)) => {
            ("source_error", "Jaeger reported an error", "Check Jaeger and its storage.")
        }
        (429 | 500.., None) => ("unavailable", "the source is unavailable", "Try again later."),
        _ => (
            "not_jaeger",
            "the response is not from Jaeger's query API",
            "Check the URL. Queries usually use port 16686.",
        ),
    };
    let body = String::from_utf8_lossy(response.body);
    let detail = format!("HTTP {}: {}", response.status, message.unwrap_or(body.trim()));
    Reading::failed(code, what, detail, hint)
}
