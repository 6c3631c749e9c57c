//! Infers the unit of a query's values, and whether an empty result is expected.

use super::context::has_context;
use super::{SyntaxError, name_of, parse, selectors};
use crate::query::zero_fill::strip_zero_fill;
use crate::reading::Series;
use crate::telemetry::unit_of_name;
use crate::time::parse_duration;
use promql_parser::parser::{Call, Expr, VectorSelector};

/// Infers a unit such as `s` or `bytes per second` from metric names and functions; empty if it is uncertain.
pub fn unit_of(text: &str) -> String {
    parse_measurement(text).map(|expr| infer_unit(&expr).name()).unwrap_or_default()
}

/// For a query that multiplies or divides by constants, the unit before that and their product:
/// `bytes` and 1/1024 for `heap_bytes / 1024`. The unit is named as by [`unit_of`].
pub fn scaled_unit_of(text: &str) -> Option<(String, f64)> {
    let expr = parse_measurement(text).ok()?;
    let (unscaled, factor) = split_factor(&expr);
    (factor != 1.0).then(|| (infer_unit(unscaled).name(), factor))
}

/// Takes the constant factors off an expression, also from inside operations that keep its scale.
fn split_factor(expr: &Expr) -> (&Expr, f64) {
    let scale = |inner, by: f64| {
        let (unscaled, factor) = split_factor(inner);
        (unscaled, factor * by)
    };
    match expr {
        Expr::Paren(paren) => split_factor(&paren.expr),
        Expr::Aggregate(aggregate) if keeps_unit(&aggregate.op.to_string()) => {
            split_factor(&aggregate.expr)
        }
        Expr::Call(call) if matches!(call.func.name, "round" | "sort" | "sort_desc") => {
            call.args.args.first().map_or((expr, 1.0), |argument| split_factor(argument))
        }
        Expr::Binary(binary) => {
            let (left, right) = (&*binary.lhs, &*binary.rhs);
            match (binary.op.to_string().as_str(), evaluate(left), evaluate(right)) {
                ("*", Some(constant), None) => scale(right, constant),
                ("*", None, Some(constant)) => scale(left, constant),
                ("/", None, Some(constant)) => scale(left, 1.0 / constant),
                _ if binary.op.is_comparison_operator() && !binary.return_bool() => {
                    split_factor(left)
                }
                _ => (expr, 1.0),
            }
        }
        _ => (expr, 1.0),
    }
}

/// The value of a constant such as `(1024 * 1024)` or `2^20`.
pub(super) fn evaluate(expr: &Expr) -> Option<f64> {
    match expr {
        Expr::NumberLiteral(number) => Some(number.val),
        Expr::Paren(paren) => evaluate(&paren.expr),
        Expr::Binary(binary) => {
            let (right, left) = (evaluate(&binary.rhs)?, evaluate(&binary.lhs)?);
            match binary.op.to_string().as_str() {
                "+" => Some(left + right),
                "-" => Some(left - right),
                "*" => Some(left * right),
                "/" => Some(left / right),
                "^" => Some(left.powf(right)),
                _ => None,
            }
        }
        _ => None,
    }
}

pub(super) fn keeps_unit(aggregation: &str) -> bool {
    ["sum", "min", "max", "avg", "topk", "bottomk", "quantile", "stddev"].contains(&aggregation)
}

/// `ratio` if the query may give a share from 0 to 1, and `%` if it gives 100 times that. Only the
/// values show whether a quotient is a share: retries per request can exceed 1.
pub fn share_unit_of(text: &str) -> Option<&'static str> {
    find_share_unit(&parse_measurement(text).ok()?)
}

/// Like [`share_unit_of`], but a quotient that exceeds 1 is not a share, and a gauge that is named as
/// a percentage is one if its values agree.
pub fn infer_share_unit<'a>(
    text: &str,
    series: impl IntoIterator<Item = &'a Series>,
) -> Option<&'static str> {
    // The rates of two counters can differ slightly although they count the same events.
    const MAX_SHARE: f64 = 1.05;
    // Kafka's idle "percentages" are fractions, which add up to about 2 over two pools of threads.
    const MAX_FRACTION: f64 = 2.5;
    let expr = parse_measurement(text).ok()?;
    let values = series.into_iter().flat_map(|one| &one.points).map(|point| point.value.value());
    let find_highest =
        || values.filter(|value| value.is_finite()).map(f64::abs).fold(0.0, f64::max);
    match find_share_unit(&expr) {
        Some(unit) => (unit == "%" || find_highest() <= MAX_SHARE).then_some(unit),
        None => (names_percent(&expr) && (MAX_FRACTION..=100.0).contains(&find_highest()))
            .then_some("%"),
    }
}

fn names_percent(expr: &Expr) -> bool {
    match expr {
        Expr::Paren(paren) => names_percent(&paren.expr),
        Expr::VectorSelector(selector) => name_of(selector)
            .is_some_and(|name| name.ends_with("_percent") || name.ends_with("_percentage")),
        Expr::Aggregate(aggregate) => {
            keeps_share(&aggregate.op.to_string()) && names_percent(&aggregate.expr)
        }
        Expr::Binary(binary) => {
            binary.op.is_comparison_operator()
                && !binary.return_bool()
                && names_percent(&binary.lhs)
        }
        _ => false,
    }
}

/// A sum of shares is no share.
fn keeps_share(aggregation: &str) -> bool {
    ["min", "max", "avg", "topk", "bottomk"].contains(&aggregation)
}

fn find_share_unit(expr: &Expr) -> Option<&'static str> {
    match expr {
        Expr::Paren(paren) => find_share_unit(&paren.expr),
        Expr::VectorSelector(selector) => names_ratio(name_of(selector)?).then_some("ratio"),
        Expr::Aggregate(aggregate) => {
            find_share_unit(&aggregate.expr).filter(|_| keeps_share(&aggregate.op.to_string()))
        }
        Expr::Binary(binary) => {
            let (left, right) = (&*binary.lhs, &*binary.rhs);
            match binary.op.to_string().as_str() {
                "/" if have_same_unit(left, right) => Some("ratio"),
                "/" => may_have_same_unit(strip_percent(left)?, right).then_some("%"),
                "*" => may_be_ratio(strip_percent(expr)?).then_some("%"),
                "-" if is_literal(left, 1.0) => find_share_unit(right).filter(|unit| *unit != "%"),
                "-" if is_literal(left, 100.0) => {
                    find_share_unit(right).filter(|unit| *unit == "%")
                }
                "or" | "and" | "unless" => find_share_unit(left),
                _ if binary.op.is_comparison_operator() && !binary.return_bool() => {
                    find_share_unit(left)
                }
                _ => None,
            }
        }
        _ => None,
    }
}

/// A recording rule names its operations last, as in `job:errors:ratio_rate5m` and `api:burnrate5m`.
fn names_ratio(name: &str) -> bool {
    let operations = name.rsplit_once(':').map_or("", |(_, operations)| operations);
    name.ends_with("_ratio")
        || operations.split('_').any(|word| word == "ratio" || word.starts_with("burnrate"))
}

fn have_same_unit(left: &Expr, right: &Expr) -> bool {
    let (unit, other) = (infer_unit(left), infer_unit(right));
    unit.base.is_some() && unit == other || counts_series(left) && counts_series(right)
}

/// Each series of `up` is 0 or 1, so their sum counts the targets that are up.
fn counts_series(expr: &Expr) -> bool {
    let Expr::Aggregate(outer) = expr else { return false };
    match (outer.op.to_string().as_str(), &*outer.expr) {
        ("count", _) => true,
        ("sum", Expr::VectorSelector(selector)) => name_of(selector) == Some("up"),
        _ => false,
    }
}

/// A metric that names no unit may count the same things as one named `_total`, and may be a rate.
fn may_have_same_unit(left: &Expr, right: &Expr) -> bool {
    let (unit, other) = (infer_unit(left), infer_unit(right));
    let is_alike = unit.base.unwrap_or_default() == other.base.unwrap_or_default()
        && (unit.per_second == other.per_second || unit.base.or(other.base).is_none());
    is_alike && evaluate(left).or(evaluate(right)).is_none()
}

/// Whoever multiplies a quotient by 100 means a percentage, even if its metrics name no unit.
fn may_be_ratio(expr: &Expr) -> bool {
    match expr {
        Expr::Paren(paren) => may_be_ratio(&paren.expr),
        Expr::Binary(binary) if binary.op.to_string() == "/" => {
            may_have_same_unit(&binary.lhs, &binary.rhs)
        }
        Expr::Binary(binary) if binary.op.to_string() == "-" && is_literal(&binary.lhs, 1.0) => {
            may_be_ratio(&binary.rhs)
        }
        _ => find_share_unit(expr) == Some("ratio"),
    }
}

/// The other factor of a multiplication by 100.
fn strip_percent(expr: &Expr) -> Option<&Expr> {
    match expr {
        Expr::Paren(paren) => strip_percent(&paren.expr),
        Expr::Binary(binary) if binary.op.to_string() == "*" => {
            let (left, right) = (&*binary.lhs, &*binary.rhs);
            is_literal(left, 100.0).then_some(right).or(is_literal(right, 100.0).then_some(left))
        }
        _ => None,
    }
}

fn is_literal(expr: &Expr, value: f64) -> bool {
    matches!(expr, Expr::NumberLiteral(number) if number.val == value)
}

fn parse_measurement(text: &str) -> Result<Expr, SyntaxError> {
    let expr = parse(strip_zero_fill(text))?;
    Ok(if has_context(text) { strip_context(expr) } else { expr })
}

/// Context series are appended with `or`, and say nothing about the measurement's unit or gaps.
fn strip_context(expr: Expr) -> Expr {
    match expr {
        Expr::Binary(binary) if binary.op.to_string() == "or" => strip_context(*binary.lhs),
        measurement => measurement,
    }
}

#[derive(Clone, Copy, Default, PartialEq)]
struct Unit {
    /// Empty for a plain count, `None` if unknown.
    base: Option<&'static str>,
    per_second: bool,
}

impl Unit {
    fn name(self) -> String {
        match (self.base.unwrap_or_default(), self.per_second) {
            ("", true) => "per second".to_owned(),
            (base, true) => format!("{base} per second"),
            (base, false) => base.to_owned(),
        }
    }
}

fn infer_unit(expr: &Expr) -> Unit {
    match expr {
        Expr::Paren(paren) => infer_unit(&paren.expr),
        Expr::Unary(unary) => infer_unit(&unary.expr),
        Expr::Subquery(subquery) => infer_unit(&subquery.expr),
        Expr::VectorSelector(selector) => infer_selector_unit(selector),
        Expr::MatrixSelector(selector) => infer_selector_unit(&selector.vs),
        Expr::Aggregate(aggregate) if keeps_unit(&aggregate.op.to_string()) => {
            infer_unit(&aggregate.expr)
        }
        Expr::Call(call) => infer_call_unit(call),
        Expr::Binary(binary) => {
            let (left, right) = (infer_unit(&binary.lhs), infer_unit(&binary.rhs));
            match binary.op.to_string().as_str() {
                "and" | "unless" => left,
                _ if binary.op.is_comparison_operator() && !binary.return_bool() => left,
                "or" | "+" | "-" if left == right || is_number(&binary.rhs) => left,
                "*" if is_info(&binary.rhs) => left,
                // A sum divided by a count is a mean.
                "/" if right.base == Some("") && left.per_second == right.per_second => {
                    Unit { base: left.base, per_second: false }
                }
                _ => Unit::default(),
            }
        }
        Expr::Aggregate(_)
        | Expr::NumberLiteral(_)
        | Expr::StringLiteral(_)
        | Expr::Extension(_) => Unit::default(),
    }
}

fn infer_call_unit(call: &Call) -> Unit {
    let argument = |index: usize| {
        call.args.args.get(index).map(|argument| infer_unit(argument)).unwrap_or_default()
    };
    match call.func.name {
        "rate" | "irate" | "deriv" => match argument(0) {
            Unit { base, per_second: false } => Unit { base, per_second: true },
            Unit { per_second: true, .. } => Unit::default(),
        },
        // Bucket values are counts, but their bounds have the unit of the metric.
        "histogram_quantile" => {
            let found = call.args.args.get(1).map_or_else(Vec::new, |buckets| selectors(buckets));
            let mut units = found.iter().map(|selector| {
                unit_of_name(name_of(selector).unwrap_or_default().trim_end_matches("_bucket"))
            });
            let first = units.next().filter(|first| !first.is_empty());
            Unit { base: first.filter(|first| units.all(|unit| unit == *first)), per_second: false }
        }
        "quantile_over_time" => argument(1),
        "abs" | "avg_over_time" | "ceil" | "clamp" | "clamp_max" | "clamp_min" | "delta"
        | "floor" | "idelta" | "increase" | "label_join" | "label_replace" | "last_over_time"
        | "max_over_time" | "min_over_time" | "predict_linear" | "round" | "sort" | "sort_desc"
        | "stddev_over_time" | "sum_over_time" => argument(0),
        "time" | "timestamp" => Unit { base: Some("s"), per_second: false },
        _ => Unit::default(),
    }
}

fn infer_selector_unit(selector: &VectorSelector) -> Unit {
    let name = name_of(selector).unwrap_or_default();
    let base = match unit_of_name(name) {
        "" => ["_total", "_count", "_bucket"].iter().any(|end| name.ends_with(end)).then_some(""),
        unit => Some(unit),
    };
    infer_recorded_rate(name).unwrap_or(Unit { base, per_second: false })
}

/// The unit of a recorded rate such as `job:requests:rate5m`. Its metric must name things that are
/// counted, because `instance:cpu_utilisation:rate5m` is a share, and a rate of seconds is often a mean.
fn infer_recorded_rate(name: &str) -> Option<Unit> {
    let mut parts = name.rsplit(':');
    let (operations, metric) = (parts.next()?, parts.next()?);
    let operation = operations.strip_prefix("sum_").unwrap_or(operations);
    let range = operation.strip_prefix("rate").or(operation.strip_prefix("irate"))?;
    let range = range.trim_start_matches('_');
    let is_rate = range.is_empty() || parse_duration(range).is_ok();
    let is_plural = metric.ends_with('s') && !metric.ends_with("ss") && !metric.ends_with("us");
    let is_counted = (is_plural || metric.ends_with("_total")) && !metric.contains("_per_");
    let base = match unit_of_name(metric) {
        // Two such rates may count different things, so their quotient is not known to be a share.
        "" => None,
        "bytes" => Some("bytes"),
        _ => return None,
    };
    (is_rate && is_counted).then_some(Unit { base, per_second: true })
}

/// An info metric is always 1, so multiplying by it only adds its labels.
fn is_info(expr: &Expr) -> bool {
    let Expr::VectorSelector(selector) = expr else { return false };
    name_of(selector).is_some_and(|name| name.ends_with("_info"))
}

/// Whether the expression is a constant, such as `5` or `vector(0)`.
fn is_number(expr: &Expr) -> bool {
    match expr {
        Expr::NumberLiteral(_) => true,
        Expr::Paren(paren) => is_number(&paren.expr),
        Expr::Call(call) => {
            call.func.name == "vector"
                && call.args.args.first().is_some_and(|argument| is_number(argument))
        }
        _ => false,
    }
}

/// Whether the query filters its result (a comparison, `unless`, `absent` or `ALERTS`), so that a gap can mean that nothing matched.
pub fn filters_result(text: &str) -> bool {
    fn has_filter(expr: &Expr) -> bool {
        match expr {
            Expr::Binary(binary) => {
                let filters = binary.op.is_comparison_operator() && !binary.return_bool()
                    || binary.op.to_string() == "unless";
                filters || has_filter(&binary.lhs) || has_filter(&binary.rhs)
            }
            Expr::Call(call) => {
                matches!(call.func.name, "absent" | "absent_over_time")
                    || call.args.args.iter().any(|argument| has_filter(argument))
            }
            Expr::Aggregate(aggregate) => has_filter(&aggregate.expr),
            Expr::Unary(unary) => has_filter(&unary.expr),
            Expr::Paren(paren) => has_filter(&paren.expr),
            Expr::Subquery(subquery) => has_filter(&subquery.expr),
            Expr::VectorSelector(selector) => is_alerts(selector),
            Expr::MatrixSelector(selector) => is_alerts(&selector.vs),
            Expr::NumberLiteral(_) | Expr::StringLiteral(_) | Expr::Extension(_) => false,
        }
    }
    parse_measurement(text).is_ok_and(|expr| has_filter(&expr))
}

fn is_alerts(selector: &VectorSelector) -> bool {
    matches!(name_of(selector), Some("ALERTS" | "ALERTS_FOR_STATE"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::reading::{Outcome, Point};
    use crate::time::Micros;
    use crate::values::number::Number;

    #[test]
    fn context_series_affect_neither_the_unit_nor_the_meaning_of_gaps() {
        let query = r#"heap_bytes or label_replace(resets(heap_bytes[1m]) > 3, "inquest_role", "falling", "", "")"#;
        assert_eq!((unit_of(query).as_str(), filters_result(query)), ("bytes", false));
    }

    #[test]
    fn the_unit_follows_from_metrics_and_functions() {
        for (query, unit) in [
            ("process_resident_memory_bytes", "bytes"),
            ("sum by (pod) (rate(http_requests_total[5m]))", "per second"),
            ("sum(irate(node_network_receive_bytes_total[1m]))", "bytes per second"),
            (
                "histogram_quantile(0.99, sum by (le) (rate(http_request_duration_seconds_bucket[5m])))",
                "s",
            ),
            (
                "histogram_quantile(0.75, rate(kafka_network_requestmetrics_localtimems_bucket[3m])) > 10",
                "ms",
            ),
            (
                "rate(http_request_duration_seconds_sum[5m]) / rate(http_request_duration_seconds_count[5m])",
                "s",
            ),
            ("max_over_time(go_gc_duration_seconds{quantile=\"1\"}[1h])", "s"),
            ("sum(rate(http_requests_total{code=\"500\"}[5m])) or vector(0)", "per second"),
            ("time() - process_start_time_seconds", "s"),
            ("predict_linear(node_filesystem_avail_bytes[1h], 86400)", "bytes"),
            ("free_bytes * on (instance) group_left (nodename) node_uname_info", "bytes"),
            ("job:stamps:rate_30m == 0", "per second"),
            ("sum(job:requests_total:sum_rate5m)", "per second"),
            ("instance:network_receive_bytes:rate5m", "bytes per second"),
        ] {
            assert_eq!(unit_of(query), unit, "{query}");
        }
    }

    #[test]
    fn there_is_no_unit_where_it_is_not_certain() {
        for query in [
            "kafka_server_replicamanager_leadercount",
            "process_resident_memory_bytes / 1024",
            "rate(http_request_duration_seconds_sum[5m]) * 1000",
            "sum(rate(errors_total[5m])) / sum(rate(requests_total[5m]))",
            "count(process_resident_memory_bytes)",
            "process_resident_memory_bytes > bool 5",
            "node_memory_free_bytes or node_load1",
            "histogram_quantile(0.9, sum by (le) (rate(request_size_bucket[5m])))",
            "rate(up[",
            "instance:node_cpu_utilisation:rate5m",
            "job:latency_seconds:rate5m",
            "job:success:rate5m",
            "job:errors:ratio_rate5m",
            "job:requests:rate_limit",
            "job:messages:rate1m / job:requests:rate1m",
        ] {
            assert_eq!(unit_of(query), "", "{query}");
        }
    }

    #[test]
    fn a_quotient_of_like_quantities_may_be_a_share() {
        for (query, unit) in [
            ("sum(rate(errors_total[5m])) / sum(rate(requests_total[5m]))", Some("ratio")),
            ("100 * sum(rate(errors_total[5m])) / sum(rate(requests_total[5m]))", Some("%")),
            ("(1 - free_bytes / size_bytes) * 100", Some("%")),
            ("max(cache_hit_ratio) > 0.5", Some("ratio")),
            ("rate(latency_seconds_sum[5m]) / rate(latency_seconds_count[5m])", None),
            ("rate(batch_size_sum[5m]) / rate(batch_size_count[5m])", None),
            ("100 * slots_used / slots", Some("%")),
            ("(1 - slots_free / slots) * 100", Some("%")),
            ("100 * (count(up == 0) / count(up))", Some("%")),
            ("count(up == 0) / count(up)", Some("ratio")),
            ("1 - sum(up) / count(up)", Some("ratio")),
            ("sum(clients) / count(up)", None),
            ("sum(clients_total) / max(setting) * 100", Some("%")),
            ("100 * job:errors:rate5m / job:all:rate5m", Some("%")),
            ("100 * rate(errors_total[5m]) / threads", None),
            ("job:messages:rate1m / job:requests:rate1m", None),
            ("post:error:ratio_rate5m", Some("ratio")),
            ("post_requests:burnrate5m", Some("ratio")),
            ("post:duration:rate5m", None),
            ("slots_used / slots", None),
            ("100 * slots_used / 8", None),
            ("100 * heap_bytes / threads", None),
            ("sum(cache_hit_ratio)", None),
            ("errors_total / 100", None),
        ] {
            assert_eq!(share_unit_of(query), unit, "{query}");
        }
    }

    #[test]
    fn a_gauge_is_a_percentage_only_if_its_name_and_its_values_agree() {
        for (query, value, unit) in [
            ("max(disk_used_percent) > 80", "85", Some("%")),
            ("processor_idle_percent", "0.85", None),
            ("handler_idle_percent", "1.9", None),
            ("handler_idle_percent", "4000000", None),
            ("sum(disk_used_percent)", "85", None),
            ("disk_used", "85", None),
        ] {
            let points = vec![Point { at: Micros(0), value: Number::parse(value).unwrap() }];
            let series =
                Series { labels: Vec::new(), outcome: Outcome::Value, points, histograms: 0 };
            assert_eq!(infer_share_unit(query, [&series]), unit, "{query} at {value}");
        }
    }

    #[test]
    fn filtering_queries_are_recognised() {
        for query in [
            "up == 0",
            "sum(x > 10)",
            "ALERTS{alertstate=\"firing\"}",
            "absent(up)",
            "a unless on (pod) b",
            "max_over_time((x > 1)[5m:1m])",
        ] {
            assert!(filters_result(query), "{query}");
        }
        for query in ["up", "sum(rate(x_total[5m]))", "up > bool 0", "a and on (pod) b", "a or b"] {
            assert!(!filters_result(query), "{query}");
        }
    }
}
