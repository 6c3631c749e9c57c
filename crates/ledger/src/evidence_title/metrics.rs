//! Describes a PromQL query from the inside out: each function or operator that is understood
//! rewords the [`Measure`] of its operand, and any other ends the description.
//!
//! For example, in `max by (pod) (rate(errors_total{job="api"}[5m]))` the selector is "errors",
//! `rate` makes it "errors per second", and `max` "Highest errors per second, api, by pod".

use super::promql::{Expression, Matcher, list_metrics, parse};
use super::{capitalize, is_opaque, join_words, spell_name};
use evidence::display::query_title;
use evidence::query::Ask;
use evidence::zero_fill::strip_zero_fill;
use std::collections::BTreeSet;

/// More would not fit a caption.
const MAX_FILTERS: usize = 4;
const MAX_ALTERNATIVES: usize = 3;
/// Labels that name one machine or process, which a title keeps whatever else it leaves out.
const INSTANCE_LABELS: [&str; 6] = ["host", "hostname", "instance", "node", "pod", "pod_name"];
/// Labels that most of an incident's queries share, which a title leaves out first.
const ENVIRONMENT_LABELS: [&str; 6] =
    ["cluster", "env", "environment", "namespace", "region", "stage"];

/// What [`query_title`] calls the queries of the Kafka pages, which it recognizes as a whole.
const KAFKA_TITLES: [&str; 3] =
    ["Partitions led per broker", "Request path metrics", "Successful scrapes per broker"];
/// These change the order, the labels or the precision of a result, but not what it measures.
const NEUTRAL_FUNCTIONS: [&str; 6] =
    ["label_join", "label_replace", "last_over_time", "round", "sort", "sort_desc"];

/// What an expression computes.
struct Measure<'a> {
    /// Starts in lower case.
    name: String,
    metric: &'a str,
    form: Form,
    matchers: Vec<Matcher<'a>>,
    groups: Vec<&'a str>,
    /// Such as "above 5".
    threshold: Option<String>,
}

#[derive(Clone, Copy, PartialEq)]
enum Form {
    /// The metric's own values, or their sum.
    Plain,
    Rate,
    Increase,
    /// Anything whose sum is not the same measure again, such as a percentile or a share.
    Derived,
}

/// `None` if the query is too complex.
pub(super) fn describe(ask: &Ask) -> Option<String> {
    if let Some(mut measured) = parse(strip_zero_fill(ask.text())).as_ref().and_then(measure) {
        // This only hides the series in which nothing happened.
        measured.threshold.take_if(|threshold| threshold == "above 0");
        return Some(measured.to_title());
    }
    Some(query_title(ask)).filter(|title| KAFKA_TITLES.contains(&title.as_str()))
}

/// Names only the metrics, which is true of any query.
pub(super) fn describe_generally(text: &str) -> String {
    let mut names: Vec<String> = list_metrics(text).into_iter().map(name_gauge).collect();
    names.dedup();
    match names.as_slice() {
        [] => "Selected metrics".to_owned(),
        [only] => format!("Calculation on {only}"),
        [first, second] => format!("Calculation on {first} and {second}"),
        [first, ..] => format!("Calculation on {first} and other metrics"),
    }
}

fn measure<'a>(expression: &Expression<'a>) -> Option<Measure<'a>> {
    match expression {
        Expression::Literal(_) => None,
        Expression::Selector { metric, matchers } => Some(measure_selector(metric, matchers)),
        Expression::Call { name, arguments, groups } => measure_call(name, arguments, groups),
        Expression::Binary { operator, left, right } => measure_binary(operator, left, right),
    }
}

fn measure_selector<'a>(metric: &'a str, matchers: &[Matcher<'a>]) -> Measure<'a> {
    let mut selected = Measure {
        name: name_gauge(metric),
        metric,
        form: Form::Plain,
        matchers: matchers.to_vec(),
        groups: Vec::new(),
        threshold: None,
    };
    let is_quantile = |matcher: &Matcher| matcher.label == "quantile" && matcher.operator == "=";
    let quantile = matchers.iter().find(|matcher| is_quantile(matcher));
    let Some(percentile) = quantile.and_then(|matcher| name_percentile(matcher.value)) else {
        return selected;
    };
    selected.matchers.retain(|matcher| !is_quantile(matcher));
    selected.prefix(&format!("{percentile} of"))
}

fn measure_call<'a>(
    function: &str,
    arguments: &[Expression<'a>],
    groups: &[&'a str],
) -> Option<Measure<'a>> {
    if let ("histogram_quantile", [Expression::Literal(quantile), buckets]) = (function, arguments)
    {
        let mut buckets = measure(buckets).filter(|buckets| buckets.form != Form::Derived)?;
        buckets.name = name_observation(buckets.metric.trim_end_matches("_bucket"));
        buckets.groups.retain(|label| *label != "le");
        return Some(buckets.prefix(&format!("{} of", name_percentile(quantile)?)));
    }
    let inner = measure(arguments.first()?)?;
    if NEUTRAL_FUNCTIONS.contains(&function) {
        return Some(inner);
    }
    // The threshold would be read as one of the function's result.
    if inner.threshold.is_some() {
        return None;
    }
    let regroup = |measure: Measure<'a>| Measure { groups: groups.to_vec(), ..measure };
    Some(match function {
        "rate" | "irate" if inner.form == Form::Plain => {
            let name = format!("{} per second", name_counter(inner.metric));
            Measure { name, form: Form::Rate, ..inner }
        }
        "increase" if inner.form == Form::Plain => {
            let name = format!("increase in {}", name_counter(inner.metric));
            Measure { name, form: Form::Increase, ..inner }
        }
        "sum" if inner.form == Form::Derived => regroup(inner.prefix("sum of")),
        "sum" => regroup(inner),
        "max" => regroup(inner.prefix("highest")),
        "min" => regroup(inner.prefix("lowest")),
        "avg" => regroup(inner.prefix("average")),
        "max_over_time" => inner.prefix("highest"),
        "min_over_time" => inner.prefix("lowest"),
        "avg_over_time" => inner.prefix("average"),
        "delta" => inner.prefix("change in"),
        "deriv" => inner.prefix("rate of change in"),
        "changes" => inner.prefix("number of changes in"),
        "count" if matches!(arguments, [Expression::Selector { .. }]) => {
            regroup(inner.prefix("number of series of"))
        }
        _ => return None,
    })
}

fn measure_binary<'a>(
    operator: &str,
    left: &Expression<'a>,
    right: &Expression<'a>,
) -> Option<Measure<'a>> {
    match (operator, left, right) {
        ("or", operand, Expression::Call { name: "vector", .. }) => measure(operand),
        ("*", Expression::Literal(factor), operand)
        | ("*", operand, Expression::Literal(factor)) => scale(measure(operand)?, factor),
        ("/", operand, Expression::Literal(_)) => scale(measure(operand)?, ""),
        ("/", _, _) => divide(measure(left)?, measure(right)?),
        (_, operand, Expression::Literal(limit)) => {
            let comparison = match operator {
                ">" => "above",
                ">=" => "at least",
                "<" => "below",
                "<=" => "at most",
                "==" => "equal to",
                _ => return None,
            };
            let measured = measure(operand).filter(|measured| measured.threshold.is_none())?;
            Some(Measure { threshold: Some(format!("{comparison} {limit}")), ..measured })
        }
        _ => None,
    }
}

/// A constant factor changes the unit, so the name may keep none that it cannot convert.
fn scale<'a>(measured: Measure<'a>, factor: &str) -> Option<Measure<'a>> {
    let has_unit = ["bytes", "seconds"].iter().any(|unit| measured.name.contains(unit));
    if measured.threshold.is_some() || has_unit {
        return None;
    }
    let name = match (measured.form, factor) {
        (Form::Rate, "60") => measured.name.replace(" per second", " per minute"),
        (Form::Rate, "3600") => measured.name.replace(" per second", " per hour"),
        _ if measured.name.contains(" per ") => return None,
        _ => measured.name,
    };
    Some(Measure { name, form: Form::Derived, ..measured })
}

fn divide<'a>(part: Measure<'a>, whole: Measure<'a>) -> Option<Measure<'a>> {
    let (shared, own): (Vec<Matcher>, Vec<Matcher>) =
        part.matchers.iter().partition(|matcher| whole.matchers.contains(matcher));
    let are_comparable = shared.len() == whole.matchers.len()
        && part.groups == whole.groups
        && part.threshold.is_none()
        && whole.threshold.is_none();
    if !are_comparable {
        return None;
    }
    let is_same_form = part.form == whole.form && part.form != Form::Derived;
    let family = part.metric.strip_suffix("_sum");
    let name = if !own.is_empty() {
        if part.metric != whole.metric || !is_same_form {
            return None;
        }
        let conditions = own.iter().map(|matcher| describe_condition(*matcher));
        let conditions: Vec<String> = conditions.collect::<Option<_>>()?;
        format!("share of {} with {}", name_gauge(part.metric), join_words(&conditions, "and"))
    } else if let Some(family) = family
        && is_same_form
        && whole.metric.strip_suffix("_count") == Some(family)
    {
        format!("average {}", name_observation(family))
    } else if part.name != whole.name && !part.name.contains(" of ") {
        format!("ratio of {} to {}", part.name, whole.name)
    } else {
        return None;
    };
    Some(Measure { name, form: Form::Derived, matchers: shared, ..part })
}

impl Measure<'_> {
    fn prefix(self, words: &str) -> Self {
        let is_repeated = ["highest", "lowest"].contains(&words) && self.name.starts_with(words);
        let name = if is_repeated { self.name } else { format!("{words} {}", self.name) };
        Self { name, form: Form::Derived, ..self }
    }

    fn to_title(&self) -> String {
        let is_percentile = self.name.chars().nth(1).is_some_and(|second| second.is_ascii_digit());
        let mut parts =
            vec![if is_percentile { self.name.clone() } else { capitalize(&self.name) }];
        parts.extend(describe_filters(&self.matchers, &self.groups));
        let is_fixed = |label: &str| {
            self.matchers.iter().any(|matcher| matcher.label == label && matcher.operator == "=")
        };
        let varying = self.groups.iter().copied().filter(|label| !is_fixed(label));
        let groups: Vec<String> = varying.map(spell_name).collect();
        if !groups.is_empty() {
            parts.push(format!("by {}", join_words(&groups, "and")));
        }
        parts.extend(self.threshold.iter().map(|threshold| format!("where {threshold}")));
        parts.join(", ")
    }
}

/// Says "filtered" for a matcher that it cannot word, so that a part is not taken for the whole.
/// The values of `groups` need no words, because the result shows them.
fn describe_filters(matchers: &[Matcher], groups: &[&str]) -> Vec<String> {
    let mut filters: Vec<Filter> = Vec::new();
    let mut follows_method = false;
    for &matcher in matchers.iter().filter(|matcher| !selects_all(**matcher)) {
        let importance = Importance::of(matcher.label);
        match (describe_filter(matcher), filters.last_mut()) {
            (Some(route), Some(method)) if follows_method && route.starts_with('/') => {
                method.text = format!("{} {route}", method.text);
            }
            (Some(text), _) => filters.push(Filter { text, importance }),
            (None, _) if groups.contains(&matcher.label) => {}
            (None, _) => {
                let text = format!("filtered by {}", spell_name(matcher.label));
                filters.push(Filter { text, importance });
            }
        }
        follows_method = matcher.label.ends_with("method") && matcher.operator == "=";
    }
    choose_filters(filters)
}

struct Filter {
    text: String,
    importance: Importance,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Importance {
    Environment,
    Other,
    Instance,
}

impl Importance {
    fn of(label: &str) -> Self {
        if INSTANCE_LABELS.contains(&label) {
            Self::Instance
        } else if ENVIRONMENT_LABELS.contains(&label) {
            Self::Environment
        } else {
            Self::Other
        }
    }
}

/// Leaves out repetitions, then the least important filters from the end, until the rest fits.
fn choose_filters(mut filters: Vec<Filter>) -> Vec<String> {
    let mut seen = BTreeSet::new();
    filters.retain(|filter| seen.insert(filter.text.clone()));
    let is_cut = filters.len() > MAX_FILTERS;
    while filters.len() > MAX_FILTERS {
        let last_first = filters.iter().enumerate().rev();
        let Some((position, _)) = last_first.min_by_key(|(_, filter)| filter.importance) else {
            break;
        };
        filters.remove(position);
    }
    let mut texts: Vec<String> = filters.into_iter().map(|filter| filter.text).collect();
    if is_cut {
        texts.push("filtered".to_owned());
    }
    texts
}

/// Such as `web-2` for `web-2.prod.example:8080`. An IP address stays whole.
fn shorten_host(name: &str) -> &str {
    match name.split_once('.') {
        Some((host, _)) if host.starts_with(char::is_alphabetic) => host,
        _ => name,
    }
}

fn selects_all(matcher: Matcher) -> bool {
    matches!((matcher.operator, matcher.value), ("!=", "") | ("=~", ".*" | ".+"))
}

/// A name or a route says what it is without its label.
fn describe_filter(matcher: Matcher) -> Option<String> {
    let value = describe_value(matcher)?;
    let is_name = value.starts_with(|first: char| first.is_alphabetic() || first == '/')
        && !["true", "false"].contains(&value.as_str());
    if is_name && !matcher.operator.starts_with('!') {
        return Some(value);
    }
    describe_condition(matcher)
}

fn describe_condition(matcher: Matcher) -> Option<String> {
    let negation = if matcher.operator.starts_with('!') { " other than" } else { "" };
    Some(format!("{}{negation} {}", spell_name(matcher.label), describe_value(matcher)?))
}

/// Writes `5..` as `5xx` and `a|b` as `a or b`. `None` for any other pattern.
fn describe_value(Matcher { label, operator, value, .. }: Matcher) -> Option<String> {
    if value.is_empty() || is_opaque(value) {
        return None;
    }
    if !operator.ends_with('~') {
        let is_instance = Importance::of(label) == Importance::Instance;
        return Some(if is_instance { shorten_host(value) } else { value }.to_owned());
    }
    let describe_alternative = |pattern: &str| match pattern.as_bytes() {
        [class @ b'1'..=b'5', b'.', b'.' | b'*' | b'+'] => {
            Some(format!("{}xx", char::from(*class)))
        }
        [] => None,
        _ if pattern.contains(|letter| r"()[]{}\?^$*+".contains(letter)) => None,
        _ => Some(pattern.to_owned()),
    };
    let alternatives: Vec<String> =
        value.split('|').map(describe_alternative).collect::<Option<_>>()?;
    if alternatives.len() > MAX_ALTERNATIVES { None } else { Some(alternatives.join(" or ")) }
}

/// Such as `p99.9` for `0.999`.
fn name_percentile(quantile: &str) -> Option<String> {
    let digits = quantile.trim_start_matches('0').strip_prefix('.')?;
    if digits.is_empty() || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    let (whole, fraction) = digits.split_at_checked(2).unwrap_or((digits, ""));
    let whole = format!("{whole:0<2}");
    let whole = whole.strip_prefix('0').unwrap_or(&whole);
    Some(format!("p{whole}.{}", fraction.trim_end_matches('0')).trim_end_matches('.').to_owned())
}

/// The words of a metric's name, starting in lower case unless they start with an acronym.
fn spell_metric(metric: &str) -> String {
    // A recording rule is named `level:metric:operations`, as in `job:requests:rate5m`.
    if let [_, name, operations] = metric.split(':').collect::<Vec<_>>().as_slice() {
        let is_rate = operations.strip_prefix("rate").is_some_and(|window| {
            window.starts_with(|first: char| first.is_ascii_digit()) && !window.contains('_')
        });
        let suffix = if is_rate { "per second".to_owned() } else { spell_name(operations) };
        return format!("{} {suffix}", spell_metric(name));
    }
    let title = query_title(&Ask::promql_instant(metric));
    let mut letters = title.chars();
    match letters.next() {
        Some(first) if !letters.as_str().starts_with(char::is_uppercase) => {
            first.to_lowercase().chain(letters).collect()
        }
        _ => title,
    }
}

/// A chart shows the unit on its axis.
fn name_gauge(metric: &str) -> String {
    if let Some(timer) = metric.strip_suffix("_seconds_count") {
        let name = spell_metric(timer);
        return if is_time(&name) { format!("{name} count") } else { name };
    }
    spell_metric(metric.strip_suffix("_bytes").unwrap_or(metric))
}

/// What a histogram or a summary observes. A timer may be named after the events that it times.
fn name_observation(family: &str) -> String {
    let name = name_gauge(family);
    if family.ends_with("_seconds") && !is_time(&name) {
        format!("duration of {name}")
    } else {
        name
    }
}

fn is_time(name: &str) -> bool {
    ["delay", "duration", "latency", "time", "wait"].iter().any(|word| name.ends_with(word))
}

/// The rate of a counter of seconds is time, and not a number of events.
fn name_counter(metric: &str) -> String {
    let timer = ["_seconds_total", "_seconds_sum"].iter().find_map(|end| metric.strip_suffix(end));
    match timer.map(spell_metric) {
        Some(name) if is_time(&name) => name,
        Some(name) => format!("{name} time"),
        None if metric.ends_with("_bytes") => spell_metric(metric),
        None => name_gauge(metric),
    }
}
