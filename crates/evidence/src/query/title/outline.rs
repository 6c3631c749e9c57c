//! Finds which metrics a PromQL query reads, and whether its values are still theirs.
//!
//! The browser needs titles too, so this scans the text instead of parsing it. Every operator and
//! function that is not listed here makes the result a calculation.

use super::calls::list_code;
use crate::query::zero_fill::strip_zero_fill;
use crate::telemetry::POD_SUFFIX;

/// Keywords that are followed by a list of labels.
const LABEL_LISTS: [&str; 6] = ["by", "without", "on", "ignoring", "group_left", "group_right"];
/// Functions that pick among a metric's values or average them. A title quotes them.
const CHOICES: [&str; 6] = ["avg", "min", "max", "avg_over_time", "min_over_time", "max_over_time"];
/// Functions that leave the values as they are.
const NEUTRAL: [&str; 4] = ["last_over_time", "sort", "sort_desc", "label_replace"];
const RATES: [&str; 2] = ["rate", "irate"];
const QUANTILE: &str = "histogram_quantile";
/// A title names this many metrics, and counts the rest.
const MAX_NAMED_METRICS: usize = 2;

/// What a query takes from its metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Statistic {
    Value,
    /// The increase per second.
    Rate,
    /// A percentile of a histogram.
    Percentile,
    /// A histogram's sum divided by its count.
    Mean,
}

/// How a query reads one metric without any arithmetic of its own.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MetricUse {
    /// A histogram is named without `_bucket` or `_sum`.
    pub metric: String,
    pub statistic: Statistic,
    /// Whether the values of several series are added up.
    pub is_summed: bool,
    /// The labels that the query requires to have one value.
    pub labels: Vec<(String, String)>,
    /// Whether it also has a pattern, an exclusion, a comparison or an offset.
    pub has_other_filters: bool,
}

impl MetricUse {
    /// Returns `None` if the query calculates its values, or reads several metrics.
    pub fn find(query: &str) -> Option<Self> {
        Outline::read(query)?.find_use()
    }

    /// The unit of the query's values, given that of the metric. Empty where it is not certain.
    pub fn convert_unit<'a>(&self, unit: &'a str) -> &'a str {
        match (self.statistic, unit) {
            (Statistic::Rate, "bytes") => "bytes/s",
            (Statistic::Rate, _) => "",
            // A sum of shares is no share.
            (_, "ratio" | "%") if self.is_summed => "",
            _ => unit,
        }
    }
}

#[derive(Clone, Copy, PartialEq)]
struct Matcher<'a> {
    label: &'a str,
    operator: &'a str,
    /// With its quotes.
    value: &'a str,
}

impl Matcher<'_> {
    fn is_equality(&self) -> bool {
        self.operator == "=" && !unquote(self.value).is_empty()
    }

    /// Inquest's own patterns for a workload's pods and for an optional label are shortened. Of a
    /// pattern with alternatives or groups, which takes time to read, only the label remains.
    fn quote(&self) -> String {
        let Self { label, operator, value } = self;
        if self.is_equality() {
            return format!("{label}={}", unquote(value));
        }
        let value = value.replace(POD_SUFFIX, ".*").replace("|\"", "\"");
        if operator.ends_with('~') && value.contains(['|', '(', '[', '\\']) {
            return format!("filtered by {label}");
        }
        format!("{label}{operator}{value}")
    }
}

#[derive(Default)]
pub(super) struct Outline<'a> {
    /// The labels of the first `by`.
    pub groups: Vec<&'a str>,
    metrics: Vec<&'a str>,
    matchers: Vec<Matcher<'a>>,
    /// Comparisons with a number and offsets, as they are written.
    conditions: Vec<String>,
    /// The outermost comes first.
    functions: Vec<&'a str>,
    /// The first argument of `histogram_quantile`.
    quantile: Option<f64>,
    /// Operators, numbers and whatever else may change the values.
    operations: Vec<&'a str>,
    is_mean: bool,
}

impl<'a> Outline<'a> {
    /// Returns `None` if the query names no metric, or its parentheses do not match.
    pub fn read(query: &'a str) -> Option<Self> {
        let tokens = list_code(strip_zero_fill(query));
        let count = |symbol: &str| tokens.iter().filter(|token| **token == symbol).count();
        let measurement = strip_default(&tokens);
        let outline = Self { is_mean: is_mean(measurement), ..Self::read_tokens(measurement) };
        (count("(") == count(")") && !outline.metrics.is_empty()).then_some(outline)
    }

    fn read_tokens(mut tokens: &[&'a str]) -> Self {
        let mut outline = Self::default();
        while !tokens.is_empty() {
            tokens = outline.read_part(tokens);
        }
        outline
    }

    /// Reads at least one token, and returns the remaining ones.
    fn read_part<'t>(&mut self, tokens: &'t [&'a str]) -> &'t [&'a str] {
        match tokens {
            [] => tokens,
            ["(" | ")" | ",", rest @ ..] => rest,
            ["[", rest @ ..] => split_at_end(rest, "]").1,
            ["{", rest @ ..] => {
                let (inside, rest) = split_at_end(rest, "}");
                for matcher in inside.split(|token| [",", "or"].contains(token)) {
                    self.read_matcher(matcher);
                }
                rest
            }
            [keyword, "(", rest @ ..] if LABEL_LISTS.contains(keyword) => {
                let (labels, rest) = split_at_end(rest, ")");
                if *keyword == "by" && self.groups.is_empty() {
                    let labels = labels.iter().copied();
                    self.groups.extend(labels.filter(|label| ![",", "le"].contains(label)));
                }
                rest
            }
            [QUANTILE, "(", quantile, ",", rest @ ..] => {
                self.functions.push(QUANTILE);
                let share = quantile.parse::<f64>().ok();
                self.quantile = share.filter(|share| (0.0..=1.0).contains(share));
                rest
            }
            ["offset", length, rest @ ..] if is_number(length) => {
                self.conditions.push(format!("offset {length}"));
                rest
            }
            // The scanner splits `>=` in two.
            [operator @ (">" | "<"), "=", limit, rest @ ..] if is_limit(limit, rest) => {
                self.conditions.push(format!("{operator}= {limit}"));
                rest
            }
            [operator @ (">" | "<" | "==" | "!="), limit, rest @ ..] if is_limit(limit, rest) => {
                self.conditions.push(format!("{operator} {limit}"));
                rest
            }
            // The arguments of `label_replace` are strings.
            [text, rest @ ..] if is_quoted(text) => rest,
            [token, rest @ ..] => {
                let is_call = matches!(rest.first(), Some(&("(" | "by" | "without")));
                if !is_name(token) {
                    self.operations.push(*token);
                } else if is_call {
                    self.functions.push(*token);
                } else {
                    add_new(&mut self.metrics, *token);
                }
                rest
            }
        }
    }

    fn read_matcher(&mut self, tokens: &[&'a str]) {
        match *tokens {
            [] => {}
            [name] | ["__name__", "=", name] if is_quoted(name) => {
                add_new(&mut self.metrics, unquote(name));
            }
            [label, operator, value] => {
                add_new(&mut self.matchers, Matcher { label: unquote(label), operator, value });
            }
            _ => self.operations.push("{"),
        }
    }

    /// The operator and the value of each distinct matcher on a label. The value keeps its escapes.
    pub fn list_matchers(&self, label: &str) -> Vec<[&'a str; 2]> {
        let own = self.matchers.iter().filter(|matcher| matcher.label == label);
        own.map(|matcher| [matcher.operator, unquote(matcher.value)]).collect()
    }

    pub fn find_use(&self) -> Option<MetricUse> {
        let (metric, statistic) = self.find_statistic()?;
        let is_added = matches!(statistic, Statistic::Value | Statistic::Rate);
        let labels = self.matchers.iter().filter(|matcher| matcher.is_equality());
        let labels = labels.map(|matcher| (matcher.label.into(), unquote(matcher.value).into()));
        Some(MetricUse {
            metric: metric.to_owned(),
            statistic,
            is_summed: is_added && self.functions.contains(&"sum"),
            labels: labels.collect(),
            has_other_filters: !self.conditions.is_empty()
                || !self.matchers.iter().all(Matcher::is_equality),
        })
    }

    fn find_statistic(&self) -> Option<(&'a str, Statistic)> {
        let first = *self.metrics.first()?;
        if self.is_mean {
            return Some((first.strip_suffix("_sum")?, Statistic::Mean));
        }
        if self.metrics.len() > 1 || !self.operations.is_empty() {
            return None;
        }
        let is_kept = |name: &&str| !CHOICES.contains(name) && !NEUTRAL.contains(name);
        let mut functions: Vec<_> = self.functions.iter().copied().filter(is_kept).collect();
        // A sum of percentiles is no percentile, but a sum of their buckets gives one.
        let is_percentile = functions.first() == Some(&QUANTILE) && self.quantile.is_some();
        functions.retain(|name| *name != "sum");
        match functions.as_slice() {
            [] => Some((first, Statistic::Value)),
            [name] if RATES.contains(name) => Some((first, Statistic::Rate)),
            [QUANTILE] | [QUANTILE, "rate" | "irate" | "increase"] if is_percentile => {
                Some((first.strip_suffix("_bucket").unwrap_or(first), Statistic::Percentile))
            }
            _ => None,
        }
    }

    /// `known` takes the place of the metric's name, unless the values are calculated.
    pub fn name(&self, known: Option<&str>) -> String {
        let Some((metric, statistic)) = self.find_statistic() else {
            return self.name_calculation();
        };
        let name = known.unwrap_or(metric);
        match (statistic, self.quantile) {
            (Statistic::Mean, _) => format!("{name}, mean"),
            // Rounding undoes the error of the multiplication, as in 0.57 * 100.
            (Statistic::Percentile, Some(share)) => {
                format!("{name}, p{}", (share * 1e8).round() / 1e6)
            }
            _ => name.to_owned(),
        }
    }

    /// A single function is quoted, because it is the whole calculation.
    fn name_calculation(&self) -> String {
        let metrics = self.list_metrics();
        let functions = self.functions.iter().copied().filter(|name| !is_plain_function(name));
        let has_only = |is_allowed: fn(&str) -> bool| {
            self.operations.iter().all(|operation| is_allowed(operation))
        };
        match (functions.collect::<Vec<_>>().as_slice(), self.metrics.len()) {
            ([function], 1) if *function != QUANTILE && has_only(is_number) => {
                format!("{metrics}, {function}")
            }
            ([], 2..) if has_only(|operation| operation == "or") => metrics,
            _ => format!("Calculated from {metrics}"),
        }
    }

    fn list_metrics(&self) -> String {
        match self.metrics.split_at_checked(MAX_NAMED_METRICS) {
            Some((named, rest)) if !rest.is_empty() => {
                format!("{} and {} more", named.join(", "), rest.len())
            }
            _ => self.metrics.join(" and "),
        }
    }

    /// The functions that tell apart the results of one metric. A calculation lists none, because a
    /// part of it would mislead.
    pub fn list_choices(&self) -> impl Iterator<Item = &'a str> {
        let is_listed = self.find_statistic().is_some();
        self.functions.iter().copied().filter(move |name| is_listed && CHOICES.contains(name))
    }

    /// The matchers whose label `is_telling`, and then the comparisons and offsets.
    pub(crate) fn list_filters(&self, is_telling: impl Fn(&str) -> bool) -> Vec<String> {
        let matchers = self.matchers.iter().filter(|matcher| is_telling(matcher.label));
        matchers.map(Matcher::quote).chain(self.conditions.iter().cloned()).collect()
    }
}

/// The query without an ending such as `or vector(0)` or `or 0 * count(up)`, which only fills gaps.
fn strip_default<'t, 'a>(tokens: &'t [&'a str]) -> &'t [&'a str] {
    let Some(position) = tokens.iter().rposition(|token| *token == "or") else { return tokens };
    let (measurement, ending) = tokens.split_at(position);
    let is_default = match ending {
        ["or", "vector", "(", "0", rest @ ..] => rest.iter().all(|token| *token == ")"),
        ["or", "0", "*", rest @ ..] => {
            rest.last() == Some(&")") && !rest.iter().any(|token| "+-*/%^".contains(*token))
        }
        _ => false,
    };
    if is_default { measurement } else { tokens }
}

/// Whether the query divides two terms that differ only in `_sum` and `_count`.
fn is_mean(tokens: &[&str]) -> bool {
    let Some((sum, ["/", count @ ..])) = tokens.split_at_checked(tokens.len() / 2) else {
        return false;
    };
    let mut differences = sum.iter().zip(count).filter(|(left, right)| left != right);
    let is_pair = differences.next().is_some_and(|(left, right)| {
        left.strip_suffix("_sum").is_some_and(|name| right.strip_suffix("_count") == Some(name))
    });
    if !is_pair || differences.next().is_some() || sum.len() != count.len() {
        return false;
    }
    let term = Outline::read_tokens(sum);
    let keeps_totals = |name: &&str| ["sum", "rate", "irate", "increase"].contains(name);
    term.metrics.len() == 1 && term.operations.is_empty() && term.functions.iter().all(keeps_totals)
}

fn is_plain_function(name: &str) -> bool {
    name == "sum" || CHOICES.contains(&name) || NEUTRAL.contains(&name) || RATES.contains(&name)
}

/// The tokens before and after the first `end`.
fn split_at_end<'t, 'a>(tokens: &'t [&'a str], end: &str) -> (&'t [&'a str], &'t [&'a str]) {
    let mut parts = tokens.splitn(2, |token| *token == end);
    (parts.next().unwrap_or_default(), parts.next().unwrap_or_default())
}

/// Whether `token` is a number that is the whole right side of a comparison.
fn is_limit(token: &str, rest: &[&str]) -> bool {
    is_number(token) && matches!(rest.first(), None | Some(&(")" | "and" | "or" | "unless")))
}

/// A duration counts as a number.
fn is_number(token: &str) -> bool {
    token.starts_with(|first: char| first.is_ascii_digit() || first == '.')
}

/// Whether the token names a metric or a function.
fn is_name(token: &str) -> bool {
    const KEYWORDS: [&str; 15] = [
        "and",
        "or",
        "unless",
        "bool",
        "atan2",
        "offset",
        "group_left",
        "group_right",
        "inf",
        "nan",
        "default",
        "if",
        "ifnot",
        "keep_metric_names",
        "limit",
    ];
    token.starts_with(|first: char| first.is_alphabetic() || "_:".contains(first))
        && !KEYWORDS.iter().any(|keyword| keyword.eq_ignore_ascii_case(token))
}

fn is_quoted(token: &str) -> bool {
    token.starts_with(['"', '\'', '`'])
}

fn unquote(token: &str) -> &str {
    let inside = token.get(1..token.len().saturating_sub(1));
    inside.filter(|_| is_quoted(token)).unwrap_or(token)
}

fn add_new<T: PartialEq>(items: &mut Vec<T>, item: T) {
    if !items.contains(&item) {
        items.push(item);
    }
}
