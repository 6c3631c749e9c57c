//! Finds the catalog's title for a query that reads one listed gauge, or the rate of one listed
//! counter. The query may sum its series and select labels by equality, since the title repeats both.

use super::{Catalog, CustomEntries, Entry, Figure, Meaning, MetricType};
use evidence::query::promql::parse;
use promql_parser::label::MatchOp;
use promql_parser::parser::token::T_SUM;
use promql_parser::parser::{Expr, LabelModifier};

/// `None` unless the title says all that the PromQL `query` does, apart from the range of a rate.
pub fn find_catalog_title(query: &str, custom: &CustomEntries) -> Option<String> {
    let whole = parse(query).ok()?;
    let (operand, summing) = match &whole {
        Expr::Aggregate(sum) if sum.op.id() == T_SUM => match &sum.modifier {
            Some(LabelModifier::Exclude(_)) => return None,
            Some(LabelModifier::Include(by)) if !by.labels.is_empty() => {
                (&*sum.expr, format!(", summed by {}", by.labels.join(" and ")))
            }
            _ => (&*sum.expr, ", summed".to_owned()),
        },
        other => (other, String::new()),
    };
    let (selector, metric_type) = match operand {
        Expr::VectorSelector(selector) => (selector, MetricType::Gauge),
        Expr::Call(call) if call.func.name == "rate" => {
            let Expr::MatrixSelector(range) = &**call.args.args.first()? else { return None };
            (&range.vs, MetricType::Counter)
        }
        _ => return None,
    };
    let catalog = Catalog::built_in().ok()?.with_custom(custom);
    let metric = catalog.describe(selector.name.as_deref()?, None);
    let entry = &metric.fallback;
    let matchers = &selector.matchers.matchers;
    let is_described = metric.entries.is_empty()
        && entry.metric_type == Some(metric_type)
        && titles_own_values(entry)
        && selector.offset.is_none()
        && selector.at.is_none()
        && selector.matchers.or_matchers.is_empty()
        && matchers.iter().all(|matcher| matcher.op == MatchOp::Equal && !matcher.value.is_empty());
    if !is_described {
        return None;
    }
    let rate = if metric_type == MetricType::Counter { ", per second" } else { "" };
    let family = (!entry.family.is_empty()).then(|| format!("{} metric", entry.family));
    let labels = matchers.iter().map(|matcher| format!("{}={}", matcher.name, matcher.value));
    let scope = family.into_iter().chain(labels).collect::<Vec<_>>().join(", ");
    let title = format!("{}{rate}{summing}", entry.title);
    Some(if scope.is_empty() { title } else { format!("{title} ({scope})") })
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
    let normal = normals.find(|normal| {
        let mut forms = normal.list_forms().into_iter();
        forms.any(|form| form.matchers.is_empty() && form.metric.eq_ignore_ascii_case(name))
    })?;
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
