//! Selects the series of kube-state-metrics, cAdvisor and the kubelet by the namespace that they report on.
//!
//! They call it `namespace`. Where the targets call theirs `kubernetes_namespace`, those series lack that
//! label, or have the exporter's own namespace in it. No selector can accept either of two labels, so
//! these metrics get a filter of their own.

use evidence::query::scanner::{self, Token, TokenKind};
use evidence::telemetry::LabelRole;

pub(in crate::changes) const NAMESPACE_LABEL: &str = "namespace";
const METRIC_PREFIXES: [&str; 3] = ["kube_", "container_", "kubelet_"];

pub(super) fn is_kubernetes_metric(name: &str) -> bool {
    METRIC_PREFIXES.iter().any(|prefix| name.starts_with(prefix))
}

/// A matcher for the names of all those metrics.
pub(in crate::changes) fn match_kubernetes_metrics() -> String {
    format!("__name__=~\"({}).+\"", METRIC_PREFIXES.join("|"))
}

/// Applies the matchers of a `filter` on any spelling of the namespace to Kubernetes' own label.
pub(in crate::changes) fn respell_namespace(filter: &str) -> String {
    let is_namespace = |token: &Token<'_>| {
        token.kind == TokenKind::Word && LabelRole::Namespace.includes(token.text)
    };
    scanner::promql(filter)
        .map(|token| if is_namespace(&token) { NAMESPACE_LABEL } else { token.text })
        .collect()
}
