//! Detects a quantile of a classic histogram whose bucket label was aggregated away.

use super::Metrics;
use super::tree::{self, Node};
use crate::query_diagnosis::{Cause, FoundCause};
use promql_parser::label::Labels;
use promql_parser::parser::{Expr, LabelModifier};

const BUCKET_LABEL: &str = "le";
const VICTORIA_BUCKET_LABEL: &str = "vmrange";

/// Needs no probe, which Prometheus would answer with a warning.
pub(super) fn explain(metrics: &Metrics<'_>, node: &Node<'_>) -> Option<FoundCause> {
    let Expr::Call(call) = node.expr else { return None };
    if call.func.name != "histogram_quantile" || !node.unions.is_empty() || !is_classic(node) {
        return None;
    }
    let operand: &Expr = call.args.args.last()?;
    let mut corrected = operand.clone();
    keep_bucket_label(&mut corrected);
    (corrected != *operand).then(|| {
        let text = format!("`{operand}` drops the label `le`, which `histogram_quantile` needs.");
        FoundCause::new(Cause::MissingBucketLabel, text)
            .with_correction(metrics.replace(operand, &corrected))
    })
}

/// Native histograms have neither the suffix nor the label.
fn is_classic(node: &Node<'_>) -> bool {
    let parts = tree::list_required(node.expr, node.span);
    let mut names = parts.iter().filter_map(|part| part.selector()?.name.as_deref());
    names.any(|name| name.ends_with("_bucket"))
}

fn keep_bucket_label(expr: &mut Expr) {
    let is_bucket = |label: &String| label == BUCKET_LABEL || label == VICTORIA_BUCKET_LABEL;
    match expr {
        Expr::Paren(paren) => keep_bucket_label(&mut paren.expr),
        Expr::Aggregate(aggregate) if aggregate.param.is_none() => {
            let ungrouped = LabelModifier::Include(Labels::new(Vec::new()));
            match aggregate.modifier.get_or_insert(ungrouped) {
                LabelModifier::Include(kept) if kept.labels.iter().any(is_bucket) => {}
                LabelModifier::Include(kept) => kept.labels.push(BUCKET_LABEL.to_owned()),
                LabelModifier::Exclude(dropped) => dropped.labels.retain(|one| one != BUCKET_LABEL),
            }
            keep_bucket_label(&mut aggregate.expr);
        }
        _ => {}
    }
}
