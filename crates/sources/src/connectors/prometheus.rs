//! Prometheus and servers with a compatible HTTP API.

mod client;
mod lookup;
mod rules;
mod stressed;

pub use lookup::LookupScope;
pub(crate) use rules::RuleFetch;

use super::hints::add_syntax_hint;
use super::{
    Client, Connector, Descriptor, FormError, QueryForm, ResponseRef, Rewrite, SourceKeys,
};
use crate::completion::reason;
use crate::config::{ConfigError, SourceConfig};
use crate::policy::{max_window_secs, split_window};
use crate::{CompletionRequest, Offer, QueryRejection};
use client::PrometheusClient;
use evidence::query::{MAX_PIECES, Query, QuerySpec, promql};
use evidence::reading::{Data, Reading, Reason, Remark};
use evidence::responses::prometheus::{self, Endpoint};
use evidence::time::{Window, default_step, duration_text};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use std::sync::Arc;

/// The characters to percent-encode in a label name.
const LABEL: AsciiSet = NON_ALPHANUMERIC.remove(b'_').remove(b'.').remove(b'-').remove(b':');

pub(super) struct PrometheusConnector;

impl Connector for PrometheusConnector {
    fn descriptor(&self) -> Descriptor {
        Descriptor::prometheus()
    }

    fn config_keys(&self) -> &'static [&'static str] {
        &["scrape_interval_secs"]
    }

    fn configure(
        &self,
        keys: &SourceKeys<'_>,
        _config: &mut SourceConfig,
    ) -> Result<Arc<dyn Client>, ConfigError> {
        let scrape_interval_secs = keys.get::<u32>("scrape_interval_secs")?;
        if scrape_interval_secs.is_some_and(|secs| !(1..=86_400).contains(&secs)) {
            return Err(keys.invalid("scrape_interval_secs", "must be 1 to 86400"));
        }
        Ok(Arc::new(PrometheusClient { scrape_interval_secs, aligns_ranges: true.into() }))
    }

    fn uses_http(&self) -> bool {
        true
    }

    fn aws_service(&self) -> &'static str {
        "aps"
    }

    fn build_query(
        &self,
        _source: &SourceConfig,
        form: &QueryForm<'_>,
    ) -> Result<QuerySpec, FormError> {
        Ok(match form.step_secs {
            Some(step_secs) => {
                QuerySpec::promql_range(form.text, step_secs).with_pieces(form.piece_secs)
            }
            None => QuerySpec::promql_instant(form.text),
        })
    }

    fn validate(&self, source: &SourceConfig, query: &Query) -> Result<(), QueryRejection> {
        let text = query.ask.text();
        if source.check_syntax {
            check_structure(text)?;
        } else if text.trim().is_empty() {
            return Err(QueryRejection::new(
                "syntax",
                "the query is empty",
                "",
                "Write a query. Nothing was sent.",
            ));
        }
        if query.ask.step_secs() == Some(0) {
            return Err(QueryRejection::new(
                "step",
                "the step is 0 s",
                "",
                "Choose a step of at least 1 s.",
            ));
        }
        Ok(())
    }

    fn check_result_size(
        &self,
        source: &SourceConfig,
        query: &Query,
        sent: Window,
    ) -> Result<(), QueryRejection> {
        let Some(step_secs) = query.ask.step_secs() else { return Ok(()) };
        let window = query.window;
        let max_points = source.policy.max_points;
        let points = count_points(sent, step_secs);
        if points <= i64::from(max_points) {
            return Ok(());
        }
        let what = format!(
            "a step of {step_secs} s makes {points} points per series; {} allows at most {max_points}",
            source.name
        );
        let mut refusal = QueryRejection::new(
            "too_many_points",
            what,
            "",
            "Choose a coarser step, or split the query.",
        );
        let coarser = default_step(window, max_points);
        if count_points(window, coarser) <= i64::from(max_points) {
            let coarser_points = u32::try_from(count_points(window, coarser)).unwrap_or(max_points);
            refusal.offers.push(Offer {
                words: format!(
                    "the whole window with a step of {}: {coarser_points} points per series",
                    duration_text(coarser)
                ),
                query: Query { ask: QuerySpec::promql_range(query.ask.text(), coarser), window },
            });
        }
        refusal.offers.extend(self.suggest_split(source, query));
        Err(refusal)
    }

    /// The pieces of a range query can be concatenated, so they form a single result.
    fn suggest_split(&self, source: &SourceConfig, query: &Query) -> Vec<Offer> {
        let max_secs = max_window_secs(source);
        let Some(step_secs) = query.ask.step_secs() else {
            return split_window(query, max_secs);
        };
        let secs_by_points =
            i64::from(source.policy.max_points.saturating_sub(1)) * i64::from(step_secs);
        let piece = u32::try_from(max_secs.min(secs_by_points)).unwrap_or(u32::MAX);
        let spec = query.ask.clone().with_pieces(Some(piece));
        let query = Query { ask: spec, window: query.window };
        let count = query.pieces().len();
        let description = format!(
            "the whole window in {count} pieces of {}, one after the other, as one record",
            duration_text(piece)
        );
        if count > MAX_PIECES { Vec::new() } else { vec![Offer { words: description, query }] }
    }

    fn find_stress_violation(&self, query: &QuerySpec) -> Option<&'static str> {
        stressed::find_violation(query.text())
    }

    fn rewrite_for_stress(&self, _source: &SourceConfig, query: &QuerySpec) -> Vec<Rewrite> {
        stressed::rewrite(query)
    }

    fn parse_response(&self, query: &Query, response: ResponseRef<'_>) -> Reading {
        let mut reading = match &query.ask {
            QuerySpec::PromqlRange { piece_secs: Some(_), .. } => prometheus::read_pieces(
                &query.pieces(),
                response.status,
                response.media_type,
                response.body,
            ),
            QuerySpec::PromqlRange { .. } => parse(Endpoint::QueryRange, response),
            _ => parse(Endpoint::Query, response),
        };
        prometheus::apply_query_context(&mut reading, query);
        if reading.reason.is_none() {
            reading.remarks.extend(warn_outside_window(query, &reading.data));
            reading.remarks.extend(warn_unparsed(query.ask.text()));
        }
        add_syntax_hint(&mut reading, &query.ask);
        reading
    }

    fn parse_completions(&self, kind: &CompletionRequest, response: ResponseRef<'_>) -> Reading {
        let endpoint = match kind {
            CompletionRequest::LabelNames { .. } => Endpoint::Labels,
            CompletionRequest::Metadata => Endpoint::Metadata,
            _ => Endpoint::LabelValues,
        };
        parse(endpoint, response)
    }
}

fn parse(endpoint: Endpoint, response: ResponseRef<'_>) -> Reading {
    prometheus::read(endpoint, response.status, response.media_type, response.body)
}

fn warn_unparsed(text: &str) -> Option<Remark> {
    let cause = promql::check(text).err()?.message;
    Some(Remark::warning(format!(
        "The source accepted this query, but Inquest cannot parse it to check units and traps: {cause}"
    )))
}

fn warn_outside_window(query: &Query, data: &Data) -> Option<Remark> {
    let (QuerySpec::PromqlRange { .. }, Data::Series { series }) = (&query.ask, data) else {
        return None;
    };
    // Sources round timestamps.
    let window = query.window.start.plus_secs(-1)..=query.window.end.plus_secs(1);
    let mut ends = series.iter().flat_map(|one| [one.points.first(), one.points.last()]).flatten();
    let at = ends.find(|point| !window.contains(&point.at))?.at.day_time();
    Some(Remark::warning(format!(
        "The source returned points outside the window, such as at {at} UTC."
    )))
}

/// Everything beyond the structure is for the source to judge, because dialects differ.
fn check_structure(text: &str) -> Result<(), QueryRejection> {
    promql::check_structure(text).map_err(|error| {
        let position = error.position.map_or_else(String::new, |bytes| {
            format!("position {}", characters_before(text, bytes) + 1)
        });
        QueryRejection::new(
            "syntax",
            error.to_string(),
            position,
            "Correct the query. Nothing was sent.",
        )
    })
}

fn label_values_path(label: &str) -> Result<String, Reason> {
    if !is_name(label) || label.contains('/') || label.chars().all(|char| char == '.') {
        return Err(reason(
            "bad_name",
            format!("\"{label}\" is not the name of a label"),
            "Complete the name first.",
        ));
    }
    Ok(format!("/api/v1/label/{}/values", utf8_percent_encode(label, &LABEL)))
}

/// `None` if `metric` is empty, which selects all series.
fn build_selector(metric: &str, matchers: &str) -> Result<Option<String>, Reason> {
    if metric.is_empty() {
        return Ok(None);
    }
    if !is_name(metric) {
        return Err(reason(
            "bad_name",
            format!("\"{metric}\" is not the name of a metric"),
            "Complete the name first.",
        ));
    }
    Ok(Some(if !is_identifier(metric) {
        // A JSON string is also a valid PromQL string.
        format!("{{__name__={},{matchers}}}", serde_json::Value::from(metric))
    } else if matchers.is_empty() {
        metric.to_owned()
    } else {
        format!("{metric}{{{matchers}}}")
    }))
}

/// Since Prometheus 3, a name may contain any character.
fn is_name(text: &str) -> bool {
    text.len() <= 256 && !text.contains(char::is_control)
}

/// Whether a name can be written without quotes.
fn is_identifier(text: &str) -> bool {
    text.starts_with(|char: char| char.is_ascii_alphabetic() || matches!(char, '_' | ':'))
        && text.chars().all(|char| char.is_ascii_alphanumeric() || matches!(char, '_' | ':'))
}

/// Points per series, including both ends of the window.
fn count_points(window: Window, step_secs: u32) -> i64 {
    window.secs() / i64::from(step_secs.max(1)) + 1
}

/// Converts the parser's byte offset to a character offset.
fn characters_before(text: &str, bytes: usize) -> usize {
    text.char_indices().take_while(|(at, _)| *at < bytes).count()
}
