//! Divides the series of one result by what they measure, so that no chart mixes them on one axis.
//!
//! The query is split at `or`. A series belongs to the branch whose constant `label_replace` labels it
//! has. Branches that read the same metrics in the same unit, such as two percentiles, measure the
//! same thing. Any other series goes by its metric's name, which the query may have copied to a label.
//!
//! For example, `label_replace(heap_bytes, "m", "heap", "", "") or {__name__=~"active|pending"}` has
//! three metrics: the series with `m="heap"`, those named `active`, and those named `pending`.

use super::lookback::list_operands;
use super::numbers::keeps_unit;
use super::{metric_names, parse, selectors, unit_of};
use crate::reading::Series;
use promql_parser::parser::{Expr, token};
use std::collections::{BTreeMap, BTreeSet};

const NAME_LABEL: &str = "__name__";

/// The series of a result that share a meaning.
#[derive(Clone, Debug)]
pub struct Metric<'a> {
    /// The part of the query that yields its values. Empty if that is unknown.
    pub expression: String,
    /// What the query calls it. May be empty.
    pub name: String,
    pub series: Vec<&'a Series>,
}

/// In the order of their first series. A result with one meaning has the whole query as its expression.
pub fn split_by_metric<'a>(text: &str, series: &'a [Series]) -> Vec<Metric<'a>> {
    let origins = parse(text).map(|expr| Origins::of(&expr)).unwrap_or_default();
    let mut positions = BTreeMap::new();
    let mut metrics: Vec<Metric<'a>> = Vec::new();
    for one in series {
        let origin = origins.find(one);
        let position = *positions.entry(origin.meaning).or_insert(metrics.len());
        if let Some(metric) = metrics.get_mut(position) {
            if metric.name != origin.name {
                metric.name.clear();
            }
            metric.series.push(one);
        } else {
            let expression = origin.expression.to_owned();
            metrics.push(Metric { expression, name: origin.name.to_owned(), series: vec![one] });
        }
    }
    if let [only] = metrics.as_mut_slice()
        && (origins.branches.len() <= 1 || only.expression.is_empty())
    {
        text.clone_into(&mut only.expression);
    }
    metrics
}

/// One operand of `or`.
struct Branch {
    expression: String,
    /// The labels that it sets to a constant.
    constants: Vec<(String, String)>,
    /// Its metrics and its unit.
    meaning: String,
}

#[derive(Default)]
struct Origins {
    branches: Vec<Branch>,
    /// The labels that hold a copy of the metric's name.
    name_labels: Vec<String>,
}

struct Origin<'a> {
    meaning: String,
    expression: &'a str,
    name: &'a str,
}

impl Origins {
    fn of(expr: &Expr) -> Self {
        let mut origins = Self::default();
        origins.add_branches(expr);
        origins.add_name_labels(expr);
        origins
    }

    fn add_branches(&mut self, expr: &Expr) {
        if let Some([left, right]) = split_or(expr) {
            self.add_branches(left);
            self.add_branches(right);
        } else if !selectors(expr).is_empty() {
            let expression = strip_replacements(expr).to_string();
            let meaning =
                format!("{} {}", metric_names(&expression).join(","), unit_of(&expression));
            self.branches.push(Branch { expression, constants: list_constants(expr), meaning });
        }
    }

    fn add_name_labels(&mut self, expr: &Expr) {
        if let Some(replacement) = Replacement::read(expr)
            && replacement.source == NAME_LABEL
        {
            self.name_labels.push(replacement.label.to_owned());
        }
        for operand in list_operands(expr) {
            self.add_name_labels(operand);
        }
    }

    fn find<'a>(&'a self, series: &'a Series) -> Origin<'a> {
        let metric = series.label(NAME_LABEL);
        let copied_name = self.name_labels.iter().find_map(|label| series.label(label));
        let has_constants = |branch: &&Branch| {
            !branch.constants.is_empty()
                && branch.constants.iter().all(|label| series.labels.contains(label))
        };
        if let Some(branch) = self.branches.iter().find(has_constants) {
            let constant = branch.constants.first().map_or("", |(_, value)| value.as_str());
            let own_name = metric.or(copied_name).unwrap_or_default();
            let meaning = format!("{} {own_name}", branch.meaning);
            return Origin { meaning, expression: &branch.expression, name: constant };
        }
        if let Some(metric) = metric {
            return Origin { meaning: metric.to_owned(), expression: metric, name: "" };
        }
        if let Some(name) = copied_name {
            return Origin { meaning: name.to_owned(), expression: "", name };
        }
        let unmarked = || self.branches.iter().filter(|branch| branch.constants.is_empty());
        let meanings: BTreeSet<&str> = unmarked().map(|branch| branch.meaning.as_str()).collect();
        if meanings.len() > 1 {
            // `or` drops what has the labels of an earlier branch, so only their names can tell.
            let keys: Vec<&str> = series.labels.iter().map(|(key, _)| key.as_str()).collect();
            return Origin { meaning: keys.join(" "), expression: "", name: "" };
        }
        let expression = unmarked().next().map_or("", |branch| branch.expression.as_str());
        Origin { meaning: String::new(), expression, name: "" }
    }
}

/// Also looks inside an aggregation that keeps the unit, as in `max by (m) (a or b)`.
fn split_or(expr: &Expr) -> Option<[&Expr; 2]> {
    match expr {
        Expr::Paren(paren) => split_or(&paren.expr),
        Expr::Aggregate(aggregate) if keeps_unit(&aggregate.op.to_string()) => {
            split_or(&aggregate.expr)
        }
        Expr::Binary(binary) if binary.op.id() == token::T_LOR => Some([&binary.lhs, &binary.rhs]),
        _ => None,
    }
}

/// The values without the labels that are added to them.
fn strip_replacements(expr: &Expr) -> &Expr {
    match (Replacement::read(expr), list_operands(expr).first().copied()) {
        (Some(_), Some(values)) => strip_replacements(values),
        _ => expr,
    }
}

fn list_constants(expr: &Expr) -> Vec<(String, String)> {
    let mut constants = Vec::new();
    if let Some(replacement) = Replacement::read(expr)
        && !replacement.value.contains('$')
        && !replacement.value.is_empty()
    {
        constants.push((replacement.label.to_owned(), replacement.value.to_owned()));
    }
    // Both sides of a quotient may set the same label.
    if let Some(first) = list_operands(expr).first() {
        constants.extend(list_constants(first));
    }
    constants
}

/// The arguments of a `label_replace`.
struct Replacement<'a> {
    label: &'a str,
    value: &'a str,
    source: &'a str,
}

impl<'a> Replacement<'a> {
    fn read(expr: &'a Expr) -> Option<Self> {
        let Expr::Call(call) = expr else { return None };
        if call.func.name != "label_replace" {
            return None;
        }
        let read_string = |position: usize| match call.args.args.get(position)?.as_ref() {
            Expr::StringLiteral(literal) => Some(literal.val.as_str()),
            _ => None,
        };
        Some(Self { label: read_string(1)?, value: read_string(2)?, source: read_string(3)? })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The number of series in each metric. A series is written as `key=value key=value`.
    fn count(query: &str, series: &[&str]) -> Vec<usize> {
        let build = |labels: &&str| {
            let pairs = labels.split(' ').filter_map(|pair| pair.split_once('='));
            Series::new(pairs.map(|(key, value)| (key.into(), value.into())).collect(), vec![], 0)
        };
        let series: Vec<Series> = series.iter().map(build).collect();
        split_by_metric(query, &series).iter().map(|metric| metric.series.len()).collect()
    }

    #[test]
    fn metrics_are_told_apart_by_their_name_or_a_copy_of_it() {
        let named = ["__name__=a pod=x", "__name__=b pod=x", "__name__=a pod=y"];
        assert_eq!(count(r#"{__name__=~"a|b"}"#, &named), [2, 1]);
        let copied =
            r#"sum by (m) (label_replace({__name__=~"a|b"}, "m", "$1", "__name__", "(.*)"))"#;
        assert_eq!(count(copied, &["m=a", "m=b"]), [1, 1]);
    }

    #[test]
    fn branches_are_told_apart_by_their_labels() {
        let marked = r#"max by (m, pod) (label_replace(lag, "m", "lag", "", "")
            or label_replace(offset_now, "m", "offset", "", ""))"#;
        assert_eq!(count(marked, &["m=lag pod=x", "m=offset pod=x", "m=lag pod=y"]), [2, 1]);
        let unmarked = "sum by (pod) (rate(a_total[1m])) or sum by (topic) (b_bytes)";
        assert_eq!(count(unmarked, &["pod=x", "pod=y", "topic=t"]), [2, 1]);
    }

    #[test]
    fn percentiles_and_a_default_value_share_their_axis() {
        let percentiles = r#"label_replace(histogram_quantile(0.5, a_seconds_bucket), "q", "p50", "", "")
            or label_replace(histogram_quantile(0.9, a_seconds_bucket), "q", "p90", "", "")"#;
        assert_eq!(count(percentiles, &["q=p50", "q=p90"]), [2]);
        assert_eq!(count("sum by (pod) (a) or vector(0)", &["pod=x", ""]), [2]);
    }
}
