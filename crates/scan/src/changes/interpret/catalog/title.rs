//! Finds the catalog's title and unit for a query that reads one listed metric.

use super::{Catalog, CustomEntries, Entry, Figure, Meaning, MetricType, Unit};
use crate::changes::fetch::labels::Labels;
use evidence::query::promql::parse;
use evidence::query::{MetricDescription, MetricUse, QuerySpec, Statistic, title_described_query};
use promql_parser::parser::Expr;

/// What the catalog says about the values of a query. It says nothing about a metric that is used
/// against its type, such as the rate of a gauge.
pub fn describe_metric(used: &MetricUse, custom: &CustomEntries) -> MetricDescription {
    let mut description = MetricDescription::default();
    let Ok(catalog) = Catalog::built_in() else { return description };
    let catalog = catalog.with_custom(custom);
    if let Some(entry) = find_listed_entry(&catalog, used) {
        description.title = title_values(&entry, used.statistic).unwrap_or_default().to_owned();
        description.family.clone_from(&entry.family);
        let unit = entry.find_unit(&used.metric).map(Unit::symbol).unwrap_or_default();
        used.convert_unit(unit).clone_into(&mut description.unit);
    }
    if description.title.is_empty() && used.statistic == Statistic::Value {
        description.title = find_health_title(&catalog, &used.metric).unwrap_or_default();
    }
    description
}

/// The one entry that covers every series which the query can select.
fn find_listed_entry(catalog: &Catalog, used: &MetricUse) -> Option<Entry> {
    let (name, expected) = match used.statistic {
        Statistic::Value => (used.metric.clone(), MetricType::Gauge),
        Statistic::Rate => (used.metric.clone(), MetricType::Counter),
        _ => (format!("{}_sum", used.metric), MetricType::Histogram),
    };
    let metric = catalog.describe(&name, None);
    let labels = Labels::from_iter(used.labels.iter().cloned());
    let is_decided = metric.list_deciding_labels().all(|label| labels.contains_key(label));
    let entry = metric.find_entry(&labels);
    let counts_traffic = expected == MetricType::Counter
        && entry.meaning.is_traffic()
        && entry.is_histogram_count(&name);
    let has_type = entry.metric_type == Some(expected) || counts_traffic;
    (is_decided && has_type && !entry.is_guess).then(|| Entry::clone(entry))
}

/// The catalog gives traffic no titles, because its meaning says what it is.
fn title_values(entry: &Entry, statistic: Statistic) -> Option<&str> {
    let is_time = entry.unit.and_then(Unit::units_in_one_second).is_some();
    let (count, duration) = match entry.meaning {
        Meaning::Requests => ("Requests", "Latency"),
        Meaning::Calls => ("Calls", "Latency of calls"),
        _ => return titles_own_values(entry).then_some(entry.title.as_str()),
    };
    match statistic {
        Statistic::Rate => Some(count),
        Statistic::Percentile | Statistic::Mean => is_time.then_some(duration),
        _ => None,
    }
}

/// The catalog's title for the PromQL `query`, for readers who do not see queries. `None` if the query
/// does more than read a listed metric and select labels by equality.
pub fn find_catalog_title(query: &str, custom: &CustomEntries) -> Option<String> {
    let used = MetricUse::find(query).filter(|used| !used.has_other_filters)?;
    let description = describe_metric(&used, custom);
    let spec = QuerySpec::promql_instant(query);
    (!description.title.is_empty()).then(|| title_described_query(&spec, &description))
}

/// The catalog's title for the values of the gauge or counter with this name.
pub fn find_metric_title(name: &str, custom: &CustomEntries) -> Option<String> {
    let Ok(Expr::VectorSelector(selector)) = parse(name) else { return None };
    let catalog = Catalog::built_in().ok()?.with_custom(custom);
    let metric = catalog.describe(name, None);
    let entry = &metric.fallback;
    let is_described = selector.name.as_deref() == Some(name)
        && metric.entries.is_empty()
        && matches!(entry.metric_type, Some(MetricType::Gauge | MetricType::Counter))
        && titles_own_values(entry);
    is_described.then(|| entry.title.clone()).or_else(|| find_health_title(&catalog, name))
}

/// The title of a health signal whose figure is the metric's own value.
fn find_health_title(catalog: &Catalog, name: &str) -> Option<String> {
    let mut normals = catalog.normals.iter().filter(|normal| normal.figure != Figure::Count);
    let names = super::MetricNames::new(std::iter::once(name));
    let normal = normals
        .find(|normal| normal.find_form(&names).is_some_and(|form| form.matchers.is_empty()))?;
    Some(normal.title.clone())
}

/// Some titles describe what a scan derives from the metric, as "Unreachable databases" for `mysql_up`.
fn titles_own_values(entry: &Entry) -> bool {
    use Meaning::{Alarm, Finished, Ready, Remaining, Success};
    let is_derived = entry.meaning.is_traffic()
        || matches!(entry.meaning, Alarm | Finished | Ready | Remaining | Success);
    !(is_derived || entry.is_guess || entry.title.is_empty() || entry.title.contains('{'))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn find(query: &str) -> Option<String> {
        find_catalog_title(query, &CustomEntries::default())
    }

    #[test]
    fn a_title_repeats_the_rate_the_sum_and_the_labels() {
        assert_eq!(
            find(r#"mysql_global_status_threads_running{job="db"}"#).as_deref(),
            Some("Running statements (MySQL metric, job=db)")
        );
        assert_eq!(
            find("sum by (pod) (rate(mysql_global_status_slow_queries[1m]))").as_deref(),
            Some("Slow queries, per second, summed by pod (MySQL metric)")
        );
    }

    #[test]
    fn a_histogram_of_requests_has_a_latency_and_a_rate() {
        let name = "http_server_request_duration";
        for (query, expected) in [
            (format!("histogram_quantile(0.95, rate({name}_bucket[1m]))"), "Latency, p95"),
            (format!("rate({name}_sum[1m]) / rate({name}_count[1m])"), "Latency, mean"),
            (format!("rate({name}_count[1m])"), "Requests, per second"),
        ] {
            assert_eq!(find(&query), Some(format!("{expected} (OpenTelemetry metric)")));
        }
    }

    #[test]
    fn a_query_that_measures_anything_else_has_no_title() {
        for query in [
            "go_sql_in_use_connections / go_sql_max_open_connections",
            "count(mysql_global_status_threads_running)",
            "rate(mysql_global_status_threads_running[1m])",
            "mysql_global_status_threads_running offset 1d",
            r#"mysql_global_status_threads_running{job!="db"}"#,
            "mysql_global_status_slow_queries",
            "mysql_up",
            "rate(node_cpu_seconds_total[1m])",
            "letters_waiting",
        ] {
            assert_eq!(find(query), None, "{query}");
        }
    }
}
