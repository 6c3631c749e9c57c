//! Says whether a query of consumer lag gives one partition's lag or a total.

use evidence::query::MetricUse;
use evidence::telemetry::spellings::{GroupExporter, list_spellings};
use promql_parser::parser::token::{T_MAX, T_SUM};
use promql_parser::parser::{AggregateExpr, Expr, LabelModifier, parse};

const TOTAL: &str = "Total lag";

#[derive(Clone, Copy, PartialEq, Eq)]
enum Extent {
    EachPartition,
    WorstPartition,
    Total,
}

/// The title of the worst line of a query, which `labels` select. `None` if the query is not plainly one of
/// consumer lag, or if the labels name the partition.
pub fn title_lag(query: &str, labels: &[(String, String)]) -> Option<&'static str> {
    let used = MetricUse::find(query)?;
    let sums = list_spellings("kafka_consumergroup_lag_sum");
    if sums.iter().any(|sum| sum.metric == used.metric) {
        return Some(TOTAL);
    }
    let exporter = GroupExporter::ALL.iter().find(|exporter| {
        let is_selected = |name: &str| used.labels.iter().any(|(_, value)| value == name);
        used.metric.ends_with(exporter.lag) && exporter.lag_name.is_none_or(is_selected)
    })?;
    let has_label = |wanted: &str| labels.iter().any(|(label, _)| label == wanted);
    match find_extent(&parse(query).ok()?, exporter.partition_label)? {
        _ if has_label(GroupExporter::STANDARD.partition_label) => None,
        _ if has_label(exporter.partition_label) => Some("Lag of one partition"),
        Extent::EachPartition | Extent::WorstPartition => Some("Lag of the worst partition"),
        Extent::Total => Some(TOTAL),
    }
}

fn find_extent(expression: &Expr, partition_label: &str) -> Option<Extent> {
    let find_in = |inner: &Expr| find_extent(inner, partition_label);
    match expression {
        Expr::VectorSelector(_) | Expr::MatrixSelector(_) => Some(Extent::EachPartition),
        Expr::Paren(paren) => find_in(&paren.expr),
        Expr::Subquery(subquery) => find_in(&subquery.expr),
        Expr::Binary(binary) => find_in(&binary.lhs),
        Expr::Call(call) => find_in(call.args.args.first()?),
        Expr::Aggregate(aggregate) => match find_in(&aggregate.expr)? {
            Extent::EachPartition if !keeps_label(aggregate, partition_label) => {
                match aggregate.op.id() {
                    T_SUM => Some(Extent::Total),
                    T_MAX => Some(Extent::WorstPartition),
                    _ => None,
                }
            }
            Extent::WorstPartition if aggregate.op.id() != T_MAX => None,
            inner => Some(inner),
        },
        _ => None,
    }
}

fn keeps_label(aggregate: &AggregateExpr, label: &str) -> bool {
    let is_in = |listed: &[String]| listed.iter().any(|name| name == label);
    match &aggregate.modifier {
        Some(LabelModifier::Include(listed)) => is_in(&listed.labels),
        Some(LabelModifier::Exclude(listed)) => !is_in(&listed.labels),
        None => false,
    }
}

#[cfg(test)]
mod tests {
    use super::title_lag;

    #[test]
    fn a_lag_is_that_of_one_partition_or_a_total() {
        let (total, worst) = (Some("Total lag"), Some("Lag of the worst partition"));
        for (query, expected) in [
            ("kafka_consumergroup_lag", worst),
            ("max by (consumergroup) (kafka_consumergroup_lag)", worst),
            ("sum by (topic, partition) (kafka_consumergroup_lag)", worst),
            ("sum by (consumergroup) (kafka_consumergroup_lag)", total),
            ("sum without (partition) (kafka_consumergroup_lag)", total),
            ("sum(max by (topic, partition) (kafka_consumergroup_lag))", total),
            ("kafka_consumergroup_lag_sum", total),
            ("kminion_kafka_consumer_group_topic_lag", total),
            ("avg(kafka_consumergroup_lag)", None),
            ("queue_size", None),
        ] {
            assert_eq!(title_lag(query, &[]), expected, "{query}");
        }
    }

    #[test]
    fn a_named_partition_needs_no_other_title() {
        let labels = [("partition".to_owned(), "1".to_owned())];
        assert_eq!(title_lag("kafka_consumergroup_lag", &labels), None);
    }
}
