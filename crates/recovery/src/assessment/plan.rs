//! Writes the two queries from which the history of a metric is read.

use evidence::query::promql::{measure_lookback, parse, quote, selectors};
use evidence::query::zero_fill::{add_zero_fill, strip_zero_fill};
use promql_parser::label::{MatchOp, Matcher};
use promql_parser::parser::token::{T_COUNT, T_DIV, T_LOR, T_MUL, T_SUB, T_SUM};
use promql_parser::parser::{BinaryExpr, Call, Expr, LabelModifier, VectorSelector};
use std::time::Duration;

/// The label that tells the parts of the checks apart, and its values.
pub(super) const PART_LABEL: &str = "inquest_check";
pub(super) const LATEST: &str = "latest";
pub(super) const TRAFFIC: &str = "traffic";
pub(super) const SCRAPED: &str = "scraped";
pub(super) const FIRING: &str = "firing";

/// A label that contains one of these says how a request ended, as `status_code` and `grpc_code` do.
const OUTCOME_WORDS: [&str; 6] = ["status", "code", "outcome", "result", "error", "exception"];
/// A counter whose name contains one of these counts requests, rather than bytes or seconds.
const REQUEST_WORDS: [&str; 3] = ["request", "response", "handled"];
const RATES: [&str; 3] = ["rate", "irate", "increase"];
const COUNT_FUNCTION: &str = "histogram_count";
/// Over a single sample, each of these gives that sample.
const SUMMARIES: [&str; 4] = ["avg_over_time", "min_over_time", "max_over_time", "last_over_time"];
/// A series whose last sample is older than this many scrape intervals has ended.
const FRESH_INTERVALS: f64 = 1.5;
/// Samples are counted over at least this long, so that the few that a rollout loses hardly matter.
const MIN_COUNTED_SECS: u64 = 300;
/// A forecast magnifies noise, so its latest slope needs more than two samples.
const SLOPE_RANGE: Duration = Duration::from_secs(300);

#[derive(Clone, Debug)]
pub struct Plan {
    /// The metric, with absent errors as zero.
    pub values: String,
    /// `None` if nothing is known about the metric's parts.
    pub checks: Option<String>,
    /// The longest range in the metric.
    pub lookback_secs: i64,
    pub(super) form: Form,
}

/// What kind of metric it is, as far as its text shows.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Form {
    /// Whether it is zero where it is absent and its traffic is not.
    pub is_filled: bool,
    /// Whether it describes each request, as a share or a quantile does.
    pub is_per_request: bool,
    pub counts_requests: bool,
    /// Whether it counts the events in its range.
    pub is_increase: bool,
}

/// The events among which a metric counts or measures some.
struct Traffic {
    text: String,
    /// How its series match those of the metric, such as `ignoring (code)`.
    matching: String,
    is_filled: bool,
    is_per_request: bool,
}

impl Plan {
    /// `alert` has the name and the labels of the alert whose state is to be read too.
    pub fn new(metric: &str, alert: Option<(&str, &[(String, String)])>) -> Self {
        let values = fill_absent_errors(metric);
        let Ok(expr) = parse(strip_zero_fill(metric)) else {
            return Self { values, checks: None, lookback_secs: 0, form: Form::default() };
        };
        let traffic = find_traffic(&expr);
        let counted = traffic.as_ref().and_then(|traffic| parse(&traffic.text).ok());
        let parts = [
            (LATEST, shorten_ranges(&expr, true)),
            (TRAFFIC, counted.as_ref().map(write_traffic)),
            (SCRAPED, write_last_scrape(&expr, counted.as_ref())),
            (FIRING, alert.map(|(name, labels)| write_firing(name, labels))),
        ];
        let label = |(name, part): (&str, Option<String>)| {
            Some(format!(r#"label_replace({}, "{PART_LABEL}", "{name}", "", "")"#, part?))
        };
        let checks = parts.into_iter().filter_map(label).collect::<Vec<_>>().join("\nor ");
        let form = Form {
            is_filled: traffic.as_ref().is_some_and(|traffic| traffic.is_filled),
            is_per_request: traffic.is_some_and(|traffic| traffic.is_per_request),
            counts_requests: counted.as_ref().is_some_and(counts_requests),
            is_increase: is_increase(&expr),
        };
        Self {
            values,
            checks: Some(checks).filter(|text| parse(text).is_ok()),
            lookback_secs: i64::try_from(measure_lookback(&expr).as_secs()).unwrap_or_default(),
            form,
        }
    }
}

/// Makes the metric zero where its errors are absent and its traffic goes on. A metric of another form
/// is returned as it is.
pub fn fill_absent_errors(metric: &str) -> String {
    let fill = || {
        let expr = parse(metric).ok()?;
        // An `or` already says what an absent series means, and a comment would swallow the ending.
        if matches!(&expr, Expr::Binary(binary) if binary.op.id() == T_LOR) || metric.contains('#')
        {
            return None;
        }
        let traffic = find_traffic(&expr).filter(|traffic| traffic.is_filled)?;
        let filled = add_zero_fill(metric, &traffic.matching, &traffic.text);
        parse(&filled).is_ok().then_some(filled)
    };
    fill().unwrap_or_else(|| metric.to_owned())
}

/// The requests per second behind a metric. `None` unless it counts or measures some of them.
pub(crate) fn write_request_rate(metric: &str) -> Option<String> {
    let traffic = find_traffic(&parse(strip_zero_fill(metric)).ok()?)?;
    Some(write_traffic(&parse(&traffic.text).ok().filter(is_rate)?))
}

/// For a share of errors, the selectors that its traffic does not have. Their series may be absent.
pub(crate) fn list_error_inputs(metric: &Expr) -> Vec<VectorSelector> {
    let traffic = find_traffic(metric).filter(|found| found.is_filled && found.is_per_request);
    let Some(traffic) = traffic.and_then(|found| parse(&found.text).ok()) else {
        return Vec::new();
    };
    let list = |expr: &Expr| selectors(expr).iter().map(choose_live_sibling).collect::<Vec<_>>();
    let counted = list(&traffic);
    list(metric).into_iter().filter(|input| !counted.contains(input)).collect()
}

/// Whether the expression begins with a counter of errors, or selects some outcomes of a counter.
pub(crate) fn is_error_rate(expr: &Expr) -> bool {
    selectors(expr).into_iter().next().is_some_and(|mut first| {
        let is_counter = ["_total", "_count"].iter().any(|end| name_of(&first).ends_with(end));
        name_of(&first).contains("error") || is_counter && !remove_outcomes(&mut first).is_empty()
    })
}

fn find_traffic(expr: &Expr) -> Option<Traffic> {
    let count = |text: String| Traffic {
        text,
        matching: String::new(),
        is_filled: true,
        is_per_request: false,
    };
    match expr {
        Expr::Paren(paren) => find_traffic(&paren.expr),
        Expr::Binary(binary) => find_traffic_of_operation(binary),
        Expr::Call(call) if call.func.name == "histogram_quantile" => {
            let buckets = call.args.args.get(1)?;
            let text = if is_native_histogram(buckets) {
                format!("{COUNT_FUNCTION}({buckets})")
            } else {
                // The largest bucket counts all events.
                format!("max without (le) ({buckets})")
            };
            Some(Traffic { is_filled: false, is_per_request: true, ..count(text) })
        }
        Expr::Call(call) if call.func.name == "absent" => {
            Some(count(format!("count({})", call.args.args.first()?)))
        }
        // Such as `count(up == 0)`, which is absent while all targets are up.
        Expr::Aggregate(aggregate) if aggregate.op.id() == T_COUNT => {
            let Expr::Binary(filter) = &*aggregate.expr else { return None };
            let mut all = aggregate.clone();
            all.expr.clone_from(&filter.lhs);
            filter.op.is_comparison_operator().then(|| count(Expr::Aggregate(all).to_string()))
        }
        _ => find_traffic_of_errors(expr),
    }
}

/// A classic histogram shows itself by its name or its label `le`, unless a rule has recorded it.
fn is_native_histogram(buckets: &Expr) -> bool {
    let text = buckets.to_string();
    let mut words = text.split(|letter: char| !letter.is_alphanumeric() && letter != '_');
    let is_recorded = selectors(buckets).iter().any(|input| name_of(input).contains(':'));
    !is_recorded && !words.any(|word| word == "le" || word.contains("bucket"))
}

fn find_traffic_of_operation(binary: &BinaryExpr) -> Option<Traffic> {
    let is_number = |side: &Expr| matches!(side, Expr::NumberLiteral(_));
    let (left, right) = (&*binary.lhs, &*binary.rhs);
    match binary.op.id() {
        T_LOR => find_traffic(left),
        T_MUL | T_DIV if is_number(right) => find_traffic(left),
        T_MUL if is_number(left) => find_traffic(right),
        // In `1 - successes / all`, absent successes do not mean that the result is zero.
        T_SUB if is_number(left) => Some(Traffic { is_filled: false, ..find_traffic(right)? }),
        T_DIV if is_rate(left) && is_rate(right) || is_count(left) && is_count(right) => {
            let modifier = binary.modifier.as_ref().and_then(|modifier| modifier.matching.as_ref());
            let matching = match modifier {
                Some(LabelModifier::Include(labels)) => format!("on ({labels})"),
                Some(LabelModifier::Exclude(labels)) => format!("ignoring ({labels})"),
                None => String::new(),
            };
            Some(Traffic {
                text: right.to_string(),
                matching,
                is_filled: true,
                is_per_request: true,
            })
        }
        _ => None,
    }
}

/// For the rate of some outcomes of a counter, the rate of all of them.
fn find_traffic_of_errors(expr: &Expr) -> Option<Traffic> {
    let mut all = expr.clone();
    let (grouping, rate) = match &mut all {
        Expr::Aggregate(sum) if sum.op.id() == T_SUM => {
            (Some(sum.modifier.clone()), &mut *sum.expr)
        }
        other => (None, other),
    };
    let Expr::Call(Call { func, args }) = rate else { return None };
    let Expr::MatrixSelector(counter) = &mut **args.args.first_mut()? else { return None };
    let outcomes = remove_outcomes(&mut counter.vs);
    if !RATES.contains(&func.name) || outcomes.is_empty() {
        return None;
    }
    let is_kept = |label: &String| match &grouping {
        None => true,
        Some(None) => false,
        Some(Some(modifier)) => modifier.is_include() == modifier.labels().labels.contains(label),
    };
    let kept = outcomes.into_iter().filter(is_kept).collect::<Vec<_>>().join(", ");
    let (text, matching) = match kept.as_str() {
        "" => (all.to_string(), String::new()),
        kept => (format!("sum without ({kept}) ({all})"), format!("ignoring ({kept})")),
    };
    Some(Traffic { text, matching, is_filled: true, is_per_request: false })
}

/// Returns the labels of the removed matchers.
fn remove_outcomes(selector: &mut VectorSelector) -> Vec<String> {
    let is_outcome = |matcher: &mut Matcher| {
        let name = matcher.name.to_ascii_lowercase();
        name.split('_').any(|word| OUTCOME_WORDS.contains(&word))
    };
    let removed = selector.matchers.matchers.extract_if(.., is_outcome);
    let mut labels: Vec<String> = removed.map(|matcher| matcher.name).collect();
    labels.sort();
    labels.dedup();
    labels
}

/// Whether it is the rate of events, computed here or by a rule such as `job:requests:rate5m`.
fn is_rate(expr: &Expr) -> bool {
    match expr {
        Expr::Paren(paren) => is_rate(&paren.expr),
        Expr::Aggregate(aggregate) => is_rate(&aggregate.expr),
        Expr::Binary(binary) => is_rate(&binary.lhs) || is_rate(&binary.rhs),
        Expr::Call(call) if call.func.name == COUNT_FUNCTION => {
            call.args.args.iter().any(|histogram| is_rate(histogram))
        }
        Expr::Call(call) => RATES.contains(&call.func.name),
        Expr::VectorSelector(selector) => name_of(selector).contains(":rate"),
        _ => false,
    }
}

fn is_increase(expr: &Expr) -> bool {
    match expr {
        Expr::Paren(paren) => is_increase(&paren.expr),
        Expr::Aggregate(aggregate) => aggregate.op.id() != T_COUNT && is_increase(&aggregate.expr),
        Expr::Call(call) => call.func.name == "increase",
        _ => false,
    }
}

/// Whether it counts series, as both sides of `count(up == 0) / count(up)` do.
fn is_count(expr: &Expr) -> bool {
    match expr {
        Expr::Paren(paren) => is_count(&paren.expr),
        Expr::Aggregate(aggregate) => aggregate.op.id() == T_COUNT,
        Expr::Binary(binary) => binary.op.id() == T_MUL && is_count(&binary.rhs),
        _ => false,
    }
}

fn counts_requests(traffic: &Expr) -> bool {
    let is_of_requests = |selector: &VectorSelector| {
        let name = name_of(selector);
        let is_amount =
            ["_sum", "_bytes_total", "_seconds_total"].iter().any(|end| name.ends_with(end));
        !is_amount && REQUEST_WORDS.iter().any(|word| name.contains(word))
    };
    is_rate(traffic) && selectors(traffic).iter().all(is_of_requests)
}

fn name_of(selector: &VectorSelector) -> &str {
    selector.name.as_deref().unwrap_or_default()
}

/// Per second, and without its range if that can be removed.
fn write_traffic(traffic: &Expr) -> String {
    // Older releases of Prometheus have no `irate` for native histograms.
    let is_native = matches!(traffic, Expr::Call(call) if call.func.name == COUNT_FUNCTION);
    shorten_ranges(traffic, false).filter(|_| !is_native).unwrap_or_else(|| traffic.to_string())
}

/// The expression over only the last two samples of each range. `None` if it has no range, or one
/// that cannot be shortened. With `keeps_scale`, an increase is still scaled to its original range.
pub(crate) fn shorten_ranges(expr: &Expr, keeps_scale: bool) -> Option<String> {
    let mut shortened = expr.clone();
    shorten(&mut shortened, keeps_scale)?;
    (shortened != *expr).then(|| shortened.to_string())
}

fn shorten(expr: &mut Expr, keeps_scale: bool) -> Option<()> {
    if let Expr::Call(call) = expr
        && call.func.name == "predict_linear"
        && let Some(Expr::MatrixSelector(range)) = call.args.args.first_mut().map(AsMut::as_mut)
    {
        range.range = range.range.min(SLOPE_RANGE);
        return Some(());
    }
    if let Expr::Call(call) = expr
        && let Some(Expr::MatrixSelector(range)) = call.args.args.first().map(AsRef::as_ref)
    {
        let (selector, secs) = (&range.vs, range.range.as_secs());
        let text = match call.func.name {
            _ if selector.offset.is_some() || selector.at.is_some() => return None,
            name if SUMMARIES.contains(&name) => selector.to_string(),
            "increase" if keeps_scale => format!("({} * {secs})", write_last_rate(selector, secs)),
            name if RATES.contains(&name) => write_last_rate(selector, secs),
            _ => return None,
        };
        *expr = parse(&text).ok()?;
        return Some(());
    }
    if let Expr::Call(call) = expr
        && let Some(Expr::Subquery(subquery)) = call.args.args.first().map(AsRef::as_ref)
    {
        let secs = subquery.range.as_secs();
        let text = match call.func.name {
            _ if subquery.offset.is_some() || subquery.at.is_some() => return None,
            name if SUMMARIES.contains(&name) => {
                let inner = shorten_ranges(&subquery.expr, keeps_scale);
                format!("({})", inner.unwrap_or_else(|| subquery.expr.to_string()))
            }
            "increase" if keeps_scale => format!("(irate({subquery}) * {secs})"),
            name if RATES.contains(&name) => format!("irate({subquery})"),
            _ => return None,
        };
        *expr = parse(&text).ok()?;
        return Some(());
    }
    let operands = match expr {
        Expr::Paren(paren) => vec![&mut paren.expr],
        Expr::Unary(unary) => vec![&mut unary.expr],
        Expr::Aggregate(aggregate) => vec![&mut aggregate.expr],
        Expr::Binary(binary) => vec![&mut binary.lhs, &mut binary.rhs],
        Expr::Call(call) => call.args.args.iter_mut().collect(),
        Expr::MatrixSelector(_) | Expr::Subquery(_) => return None,
        _ => Vec::new(),
    };
    operands.into_iter().try_for_each(|operand| shorten(operand, keeps_scale))
}

/// `irate` repeats the last rate of a series that has ended until its range is empty, so such a series
/// is left out. The scrape interval follows from the number of recent samples.
fn write_last_rate(selector: &VectorSelector, range_secs: u64) -> String {
    let sibling = choose_live_sibling(selector);
    let counted_secs = range_secs.max(MIN_COUNTED_SECS);
    let limit = FRESH_INTERVALS * counted_secs as f64;
    format!(
        "(irate({selector}[{range_secs}s]) and time() - timestamp({selector}) \
         < {limit} / scalar(max(count_over_time({sibling}[{counted_secs}s]))))"
    )
}

/// A selector for series that the same targets report however their requests end. It has no outcome
/// matchers, and selects only the `+Inf` bucket of a histogram.
pub(crate) fn choose_live_sibling(selector: &VectorSelector) -> VectorSelector {
    let mut sibling = selector.clone();
    remove_outcomes(&mut sibling);
    if name_of(selector).ends_with("_bucket") {
        sibling.matchers.matchers.retain(|matcher| matcher.name != "le");
        sibling.matchers.matchers.push(Matcher::new(MatchOp::Equal, "le", "+Inf"));
    }
    sibling
}

/// The time of the newest sample. `None` for a metric that has a value because its series are absent.
fn write_last_scrape(metric: &Expr, traffic: Option<&Expr>) -> Option<String> {
    let text = metric.to_string();
    if text.contains("absent(") || text.contains("absent_over_time(") {
        return None;
    }
    let mut parts = Vec::new();
    for selector in selectors(traffic.unwrap_or(metric)) {
        let part = format!("max(timestamp({}))", choose_live_sibling(&selector));
        if selector.offset.is_none() && selector.at.is_none() && !parts.contains(&part) {
            parts.push(part);
        }
    }
    (!parts.is_empty()).then(|| parts.join(" or "))
}

fn write_firing(name: &str, labels: &[(String, String)]) -> String {
    let mut matchers = format!("alertname={},alertstate=\"firing\"", quote(name));
    for (label, value) in labels {
        matchers += &format!(",{}", Matcher::new(MatchOp::Equal, label, value));
    }
    format!("max(ALERTS{{{matchers}}})")
}
