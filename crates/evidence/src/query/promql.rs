//! Checks and inspects PromQL, and builds the HTTP request for it.

pub mod context;
mod counters;
mod literals;
mod lookback;
mod metrics;
pub mod narrow;
mod numbers;
pub mod parse;
mod threshold;

pub use counters::mark_counters;
pub use literals::quote;
pub use lookback::{measure_delay, measure_lookback, measure_shortest_range};
pub use metrics::{Metric, split_by_metric};
pub use narrow::{edit_selectors, narrow};
pub use numbers::{filters_result, infer_share_unit, scaled_unit_of, share_unit_of, unit_of};
pub use parse::{check_structure, parse};
pub use threshold::{
    BRANCH_LABEL, Threshold, find_threshold, find_wrapped, infer_firing_side, remove_threshold,
};

use crate::query::QuerySpec;
use crate::telemetry::LabelRole;
use crate::time::{Micros, Window};
use promql_parser::label::{MatchOp, Matcher};
use promql_parser::parser::{Expr, VectorSelector};

/// Why a text is not PromQL.
///
/// A source may accept more than this parser does, such as MetricsQL or newer functions.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not valid PromQL: {message}")]
pub struct SyntaxError {
    pub message: String,
    /// The byte offset of the error, if known.
    pub position: Option<usize>,
}

/// Checks the syntax.
///
/// # Errors
/// [`SyntaxError`] if the text is not PromQL, or exceeds the limits on length, nesting, operators or regular expressions.
pub fn check(text: &str) -> Result<(), SyntaxError> {
    parse(text).map(|_| ())
}

/// Returns the distinct metric names in order of appearance; empty if the query does not parse.
pub fn metric_names(text: &str) -> Vec<String> {
    let mut names = Vec::new();
    for selector in parse(text).map_or_else(|_| Vec::new(), |expr| selectors(&expr)) {
        let name = name_of(&selector).map(str::to_owned);
        names.extend(name.filter(|name| !names.contains(name)));
    }
    names
}

/// Returns the distinct literal alternatives in the regex matchers on `label`: `a` and `b` for `{label=~"a|b"}`.
pub fn listed(text: &str, label: &str) -> Vec<String> {
    let mut values = Vec::new();
    for selector in parse(text).map_or_else(|_| Vec::new(), |expr| selectors(&expr)) {
        let lists = selector
            .matchers
            .matchers
            .iter()
            .filter(|matcher| matcher.name == label && matches!(matcher.op, MatchOp::Re(_)));
        let listed = lists.flat_map(|matcher| matcher.value.split('|'));
        let is_plain = |value: &&str| {
            !value.is_empty()
                && value.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_:".contains(&byte))
        };
        for value in listed.filter(is_plain) {
            if !values.iter().any(|known| known == value) {
                values.push(value.to_owned());
            }
        }
    }
    values
}

/// Returns the values of the equality matchers on `label`, in order of appearance.
pub fn exactly(text: &str, label: &str) -> Vec<String> {
    if !may_mention(text, label) {
        return Vec::new();
    }
    let selectors = parse(text).map_or_else(|_| Vec::new(), |expr| selectors(&expr));
    let matchers = selectors.iter().flat_map(|selector| &selector.matchers.matchers);
    matchers
        .filter(|matcher| is_equality(matcher, label))
        .map(|matcher| matcher.value.clone())
        .collect()
}

/// Whether `text` is a list of matchers, such as `cluster="prod",job=~"kafka.*"`, that is safe to insert into a selector.
pub fn are_matchers(text: &str) -> bool {
    // Text that closes the brace or starts a comment would hide this sentinel.
    const LAST: &str = "after_these_matchers";
    let has_last = |selector: &VectorSelector| {
        selector.matchers.matchers.iter().any(|matcher| matcher.name == LAST)
    };
    let whole = parse(&format!("up{{{text},{LAST}=\"\"}}"));
    whole.is_ok_and(|expr| matches!(&expr, Expr::VectorSelector(selector) if has_last(selector)))
}

/// The component a query names: the value that all its equality matchers on pod, broker, instance or node agree on.
pub fn component(text: &str) -> Option<String> {
    let selectors = selectors(&parse(text).ok()?);
    let matchers = || selectors.iter().flat_map(|selector| &selector.matchers.matchers);
    for &label in LabelRole::Component.names() {
        let mut values =
            matchers().filter(|matcher| is_equality(matcher, label)).map(|matcher| &matcher.value);
        if let Some(first) = values.next() {
            return values.all(|value| value == first).then(|| first.clone());
        }
    }
    None
}

/// Whether any selector has a matcher on `label`.
pub fn has_matcher_on(text: &str, label: &str) -> bool {
    let chooses = |selector: &VectorSelector| {
        selector.matchers.matchers.iter().any(|matcher| matcher.name == label)
    };
    may_mention(text, label) && parse(text).is_ok_and(|expr| selectors(&expr).iter().any(chooses))
}

/// Much cheaper than parsing. A quoted name can be escaped, and `{"up"}` implies `__name__`.
fn may_mention(text: &str, label: &str) -> bool {
    text.contains(label) || text.contains('\\') || label == "__name__"
}

/// Whether the query returns the selected counts or aggregates of them, rather than rates, ratios or filtered values.
pub fn keeps_counts(text: &str) -> bool {
    fn keeps(expr: &Expr) -> bool {
        match expr {
            Expr::VectorSelector(_) => true,
            Expr::Paren(paren) => keeps(&paren.expr),
            // topk and bottomk drop series, and quantile interpolates.
            Expr::Aggregate(aggregate) => {
                matches!(
                    aggregate.op.to_string().as_str(),
                    "sum" | "min" | "max" | "count" | "count_values"
                ) && keeps(&aggregate.expr)
            }
            Expr::Call(call) => {
                matches!(call.func.name, "sort" | "sort_desc" | "label_replace" | "label_join")
                    && call.args.args.first().is_some_and(|argument| keeps(argument))
            }
            // A set operator does not change the values on its left side.
            Expr::Binary(binary) => binary.op.is_set_operator() && keeps(&binary.lhs),
            _ => false,
        }
    }
    parse(text).is_ok_and(|expr| keeps(&expr))
}

/// Returns the output label of the outermost `count_values`.
pub fn counted_label(text: &str) -> Option<String> {
    fn label(expr: &Expr) -> Option<String> {
        match expr {
            Expr::Paren(paren) => label(&paren.expr),
            Expr::Aggregate(aggregate) if aggregate.op.to_string() == "count_values" => {
                match aggregate.param.as_deref() {
                    Some(Expr::StringLiteral(name)) => Some(name.val.clone()),
                    _ => None,
                }
            }
            Expr::Aggregate(aggregate) => label(&aggregate.expr),
            Expr::Call(call) => call.args.args.first().and_then(|argument| label(argument)),
            Expr::Binary(binary) => label(&binary.lhs),
            _ => None,
        }
    }
    label(&parse(text).ok()?)
}

/// Returns the path and parameters of the HTTP request, or `None` for other languages. A split query needs one request for each of
/// its [pieces](crate::query::Query::pieces).
pub fn request(spec: &QuerySpec, window: Window) -> Option<(String, Vec<(String, String)>)> {
    let pair = |key: &str, value: String| (key.to_owned(), value);
    match spec {
        QuerySpec::PromqlRange { text, step_secs, .. } => Some((
            "/api/v1/query_range".to_owned(),
            vec![
                pair("query", text.clone()),
                pair("start", format_time(window.start)),
                pair("end", format_time(window.end)),
                pair("step", step_secs.to_string()),
            ],
        )),
        QuerySpec::PromqlInstant { text } => Some((
            "/api/v1/query".to_owned(),
            vec![pair("query", text.clone()), pair("time", format_time(window.end))],
        )),
        _ => None,
    }
}

/// Formats a time as Unix seconds, with a fraction only if needed.
fn format_time(at: Micros) -> String {
    match at.0.rem_euclid(1_000_000) {
        0 => at.secs().to_string(),
        // Before 1970, floored seconds and a positive fraction do not form a decimal number.
        _ if at.0 < 0 => at.rfc3339(),
        micros => format!("{}.{micros:06}", at.secs()).trim_end_matches('0').to_owned(),
    }
}

/// The metric that a selector names.
fn name_of(selector: &VectorSelector) -> Option<&str> {
    let by_label = || {
        selector
            .matchers
            .matchers
            .iter()
            .find(|matcher| matcher.name == "__name__" && matcher.op == MatchOp::Equal)
    };
    selector.name.as_deref().or_else(|| by_label().map(|matcher| matcher.value.as_str()))
}

fn is_equality(matcher: &Matcher, label: &str) -> bool {
    matcher.name == label && matcher.op == MatchOp::Equal && !matcher.value.is_empty()
}

/// Every selector of an expression, in the order of the text.
pub fn selectors(expr: &Expr) -> Vec<VectorSelector> {
    match expr {
        Expr::VectorSelector(selector) => vec![selector.clone()],
        Expr::MatrixSelector(selector) => vec![selector.vs.clone()],
        Expr::Aggregate(aggregate) => {
            let mut found =
                aggregate.param.as_ref().map_or_else(Vec::new, |param| selectors(param));
            found.extend(selectors(&aggregate.expr));
            found
        }
        Expr::Binary(binary) => {
            let mut found = selectors(&binary.lhs);
            found.extend(selectors(&binary.rhs));
            found
        }
        Expr::Unary(unary) => selectors(&unary.expr),
        Expr::Paren(paren) => selectors(&paren.expr),
        Expr::Subquery(subquery) => selectors(&subquery.expr),
        Expr::Call(call) => {
            call.args.args.iter().flat_map(|argument| selectors(argument)).collect()
        }
        Expr::NumberLiteral(_) | Expr::StringLiteral(_) | Expr::Extension(_) => Vec::new(),
    }
}
