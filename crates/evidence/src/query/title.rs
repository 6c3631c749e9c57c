//! Titles a query. A query of metrics is named after its metric, and is never put into words, because
//! a paraphrase that misses one operator describes another measurement.

mod calls;
mod kafka;
mod outline;
mod search;

use crate::display::shorten;
use crate::query::{QuerySpec, calculation};
use crate::telemetry::{LabelRole, POD_SUFFIX, name_subject, workload_of_pod};
use outline::Outline;
use serde::{Deserialize, Serialize};

pub use self::kafka::{PLACEMENT_LABEL, THROTTLING_LABEL};
pub use outline::{MetricUse, Statistic};

/// Two metrics with long names fit.
const MAX_TITLE_CHARS: usize = 120;

/// What the catalog or a source's metadata says about the values of a query. A part that is not
/// known is empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct MetricDescription {
    /// Takes the place of the metric's name.
    pub title: String,
    /// The library or exporter, such as `Redis`.
    pub family: String,
    /// As [`format_value`](crate::display::format_value) names it.
    pub unit: String,
}

impl MetricDescription {
    /// The unit, if it is one that charts can scale.
    pub fn find_unit(&self) -> Option<&'static str> {
        let units = ["s", "ms", "µs", "ns", "bytes", "bytes/s", "ratio", "%"];
        units.into_iter().find(|unit| *unit == self.unit)
    }
}

/// A title such as `http_requests_total by code (job=web)`.
pub fn query_title(spec: &QuerySpec) -> String {
    title_described_query(spec, &MetricDescription::default())
}

/// Like [`query_title`], with the title of `description` in place of the metric's name.
pub fn title_described_query(spec: &QuerySpec, description: &MetricDescription) -> String {
    let title = match spec {
        QuerySpec::PromqlRange { text, .. } | QuerySpec::PromqlInstant { text } => {
            self::kafka::title_known_query(text).unwrap_or_else(|| title_metrics(text, description))
        }
        QuerySpec::QueryString { text, .. } => format!("Logs matching {text}"),
        QuerySpec::QueryDsl { index, text, .. } => match (spec.exploration(), spec.kql()) {
            (Some(task), _) => task.title,
            (None, Some(kql)) => format!("Logs matching {}", kql.text),
            (None, None) => search::describe(text).unwrap_or_else(|| format!("Search of {index}")),
        },
        QuerySpec::Statement(statement) if statement.language == calculation::LANGUAGE => {
            spec.name_calculation()
        }
        QuerySpec::Statement(_) | QuerySpec::Esql { .. } => spec.text().to_owned(),
    };
    shorten(&title.split_whitespace().collect::<Vec<_>>().join(" "), MAX_TITLE_CHARS)
}

fn title_metrics(query: &str, description: &MetricDescription) -> String {
    let Some(outline) = Outline::read(query) else { return query.to_owned() };
    let known = outline.find_use().filter(|_| !description.title.is_empty());
    let mut title = outline.name(known.is_some().then_some(description.title.as_str()));
    let mut details = Vec::new();
    if let Some(used) = known {
        // A metric's own name says that it is a counter, whereas a title could pass for a level.
        if used.statistic == Statistic::Rate {
            title += ", per second";
        }
        if used.is_summed {
            title += ", summed";
        }
        if !description.family.is_empty() {
            details.push(format!("{} metric", description.family));
        }
    }
    if !outline.groups.is_empty() {
        title += &format!(" by {}", outline.groups.join(", "));
    }
    details.extend(outline.list_choices().map(str::to_owned));
    details.extend(outline.list_filters(|_| true));
    add_details(title, &details)
}

fn add_details(title: String, details: &[String]) -> String {
    if details.is_empty() { title } else { format!("{title} ({})", details.join(", ")) }
}

/// The title of one line of a query, such as `free_bytes (mount point /data, node db-1)`. `labels`
/// are those that select the line.
pub fn title_line(spec: &QuerySpec, labels: &[(String, String)]) -> String {
    title_line_with(spec, labels, |_| None)
}

/// Like [`title_line`]. If the query only reads a metric, `find_title` may replace the metric's name.
pub fn title_line_with(
    spec: &QuerySpec,
    labels: &[(String, String)],
    find_title: impl Fn(&str) -> Option<String>,
) -> String {
    let text = spec.text();
    // The line of a workload covers more pods than the one that alerted.
    let mut labels = labels.to_vec();
    for (label, value) in &mut labels {
        if LabelRole::Pod.includes(label) && text.contains(POD_SUFFIX) {
            *value = format!("{}-*", workload_of_pod(value));
        }
    }
    let mut details: Vec<_> = name_subject(&labels).into_iter().collect();
    let Some(outline) = Outline::read(text) else {
        return add_details(shorten(text, MAX_TITLE_CHARS), &details);
    };
    let is_telling = |label: &str| {
        !LabelRole::AlertPlace.includes(label) && labels.iter().all(|(own, _)| own != label)
    };
    let filters = outline.list_filters(is_telling).join(", ");
    details.extend((!filters.is_empty()).then(|| shorten(&filters, MAX_TITLE_CHARS)));
    let known = outline.find_use().and_then(|used| find_title(&used.metric));
    add_details(shorten(&outline.name(known.as_deref()), MAX_TITLE_CHARS), &details)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn title(query: &str) -> String {
        query_title(&QuerySpec::promql_instant(query))
    }

    #[test]
    fn a_title_is_the_name_of_the_metric_with_its_filters_and_groups() {
        for (query, expected) in [
            ("sum by (code) (rate(calls_total[1m]))", "calls_total by code"),
            (
                "# a comment\nmax(depth{job='web', code=~\"5..\"})",
                r#"depth (max, job=web, code=~"5..")"#,
            ),
            ("histogram_quantile(0.9, sum(rate(wait_bucket[5m])) by (le))", "wait, p90"),
            ("histogram_quantile(0.999, rate(wait_bucket[5m]))", "wait, p99.9"),
            ("sum(rate(wait_sum[1m])) / sum(rate(wait_count[1m]))", "wait, mean"),
            (r#"calls{cluster=~"eu|"}"#, r#"calls (cluster=~"eu")"#),
            (r#"{"http.calls", job="web"}"#, "http.calls (job=web)"),
            (r#"{__name__="up"} == 0"#, "up (== 0)"),
            (r#"calls{route=~"/(cart|search)"}"#, "calls (filtered by route)"),
            ("up offset 5m", "up (offset 5m)"),
            ("sum(leaders) or vector(0)", "leaders"),
            ("(sum(leaders) or 0 * count(up))", "leaders"),
        ] {
            assert_eq!(title(query), expected);
        }
    }

    #[test]
    fn a_result_of_arithmetic_does_not_pass_for_its_metric() {
        let described = MetricDescription { title: "Known".into(), ..MetricDescription::default() };
        for (query, expected) in [
            ("absent(up)", "up, absent"),
            ("-depth", "Calculated from depth"),
            ("depth / 1024", "Calculated from depth"),
            ("depth > bool 5", "Calculated from depth"),
            ("1 - free / size", "Calculated from free and size"),
            ("sum(a + b) / on (job) c", "Calculated from a, b and 1 more"),
            ("time() - started", "Calculated from started"),
            ("count(depth >= 5)", "depth, count (>= 5)"),
            ("predict_linear(free[1h], 600)", "free, predict_linear"),
            ("increase(calls[1h]) / 60", "Calculated from calls"),
            ("rate(rate(calls[1m])[5m:])", "Calculated from calls"),
            ("sum(histogram_quantile(0.9, rate(wait_bucket[5m])))", "Calculated from wait_bucket"),
            (
                "rate(wait_sum[1m]) / rate(wait_count[5m])",
                "Calculated from wait_sum and wait_count",
            ),
            ("wait_count / wait_sum", "Calculated from wait_count and wait_sum"),
            ("a or b", "a and b"),
            (
                r#"sum(rate(calls{code=~"5.."}[1m])) / sum(rate(calls[1m]))"#,
                r#"Calculated from calls (code=~"5..")"#,
            ),
        ] {
            let spec = QuerySpec::promql_instant(query);
            assert_eq!(title_described_query(&spec, &described), expected);
            assert_eq!(MetricUse::find(query), None, "{query}");
        }
    }

    #[test]
    fn a_query_without_a_named_metric_is_its_own_title() {
        for query in ["vector(1)", r#"{job="web"}"#, "sum(é"] {
            assert_eq!(title(query), query);
        }
    }
}
