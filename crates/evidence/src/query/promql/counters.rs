//! Recognizes the counters in a result whose series have lost their names.
//!
//! For example, each series of `sum by (instance) (requests_total)` only grows until its process
//! restarts. That of `sum(requests_total)` also falls when one of several processes goes away.

use super::lookback::list_operands;
use super::{name_of, parse, split_by_metric};
use crate::reading::{Series, is_counter_name};
use promql_parser::parser::Expr;
use std::collections::HashSet;

/// A series with one of these labels belongs to one process.
const PROCESS_LABELS: [&str; 2] = ["instance", "pod"];

/// For each series, whether the query makes it the counter of one process.
pub fn mark_counters(text: &str, series: &[Series]) -> Vec<bool> {
    let is_of_process = |one: &Series| PROCESS_LABELS.iter().any(|key| one.label(key).is_some());
    if !series.iter().any(is_of_process) {
        return vec![false; series.len()];
    }
    let mut counters: HashSet<&Vec<(String, String)>> = HashSet::new();
    for metric in split_by_metric(text, series) {
        if parse(&metric.expression).is_ok_and(|expr| is_counter(&expr)) {
            counters.extend(metric.series.into_iter().map(|one| &one.labels));
        }
    }
    series.iter().map(|one| is_of_process(one) && counters.contains(&one.labels)).collect()
}

fn is_counter(expr: &Expr) -> bool {
    match expr {
        Expr::VectorSelector(selector) => name_of(selector).is_some_and(is_counter_name),
        Expr::Paren(paren) => is_counter(&paren.expr),
        Expr::Aggregate(aggregate) => {
            matches!(aggregate.op.to_string().as_str(), "sum" | "max")
                && is_counter(&aggregate.expr)
        }
        Expr::Call(call) if call.func.name == "label_replace" => {
            list_operands(expr).first().copied().is_some_and(is_counter)
        }
        _ => false,
    }
}
