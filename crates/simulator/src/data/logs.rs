//! Publisher and broker logs as search engine documents.

mod convoy;
mod drill;
mod wording;

use std::sync::{Arc, LazyLock};

use serde_json::{Value, json};

use crate::drill::Drill;
use crate::store::{Document, IndexFamily, LogStore, name_index};

const APP_LOGS: &str = "app-logs";
const BROKER_LOGS: &str = "broker-logs";

static FAMILIES: LazyLock<[IndexFamily; 2]> =
    LazyLock::new(|| mappings().map(|(name, mappings)| IndexFamily { name, mappings }));

pub(super) fn of_convoy() -> Arc<dyn LogStore> {
    Arc::new(convoy::ConvoyLogs::new())
}

pub(super) fn of_drill(drill: &Drill) -> Arc<dyn LogStore> {
    Arc::new(drill::DrillLogs::new(drill.clone()))
}

#[derive(Debug, Clone)]
pub struct LogLine {
    /// The daily index, such as `app-logs-2026.09.10`.
    pub index: String,
    /// The document, with its time in `@timestamp`.
    pub document: Value,
}

/// Returns the name prefix and mappings of each family of daily indices.
///
/// Mappings are strict, so a misspelled field is rejected. As in the default dynamic mapping,
/// `message.keyword` ignores values longer than 256 characters.
pub fn mappings() -> [(&'static str, Value); 2] {
    let text =
        json!({"type": "text", "fields": {"keyword": {"type": "keyword", "ignore_above": 256}}});
    let (keyword, long, double) =
        (json!({"type": "keyword"}), json!({"type": "long"}), json!({"type": "double"}));
    let app = json!({
        "@timestamp": {"type": "date"}, "message": text, "level": keyword, "service": keyword, "event": keyword, "pod": keyword,
        "datacenter": keyword, "duration_ms": long, "budget_ms": long, "batch_size": long, "count": long, "unique": long, "delivered": long,
    });
    let broker = json!({
        "@timestamp": {"type": "date"}, "message": text, "level": keyword, "logger": keyword, "broker": keyword,
        "host": {"properties": {"name": text}}, "count": long,
        "request": {"properties": {"api": keyword, "client_id": keyword, "total_ms": double, "queue_ms": double, "local_ms": double, "remote_ms": double}},
    });
    [(APP_LOGS, app), (BROKER_LOGS, broker)]
        .map(|(family, fields)| (family, json!({"dynamic": "strict", "properties": fields})))
}

/// Returns the convoy's lines, from 2 to 11 September 2026, sorted by time within each family.
pub fn lines() -> Vec<LogLine> {
    let store = of_convoy();
    let mut lines = Vec::new();
    for family in store.families() {
        for day in store.days() {
            let index = name_index(family.name, day);
            let export = |line: &Document| LogLine {
                index: index.clone(),
                document: line.to_json(|_| true),
            };
            lines.extend(store.read(family.name, day, i64::MAX).iter().map(export));
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    fn timestamp(line: &LogLine) -> &str {
        line.document["@timestamp"].as_str().expect("a line has a time")
    }

    fn sum_of_failures(day: i64) -> u64 {
        let index = format!("app-logs-2026.09.{day:02}");
        lines()
            .iter()
            .filter(|line| line.index == index && line.document["event"] == "batch_failed")
            .map(|line| line.document["count"].as_u64().expect("a failure has a count"))
            .sum()
    }

    #[test]
    fn failures_from_3_to_7_september_are_1_6_to_1_85_million_a_day() {
        for day in 3..=7 {
            assert!(
                (1_600_000..=1_850_000).contains(&sum_of_failures(day)),
                "{day} September: {}",
                sum_of_failures(day)
            );
        }
    }

    #[test]
    fn every_failure_takes_exactly_one_of_the_two_budgets() {
        for line in lines().iter().filter(|line| line.document["event"] == "batch_failed") {
            assert!(
                line.document["duration_ms"] == 120_000 || line.document["duration_ms"] == 240_000,
                "{}",
                line.document
            );
        }
    }

    #[test]
    fn the_last_failure_is_at_16_48_on_10_september() {
        let lines = lines();
        let last = lines
            .iter()
            .filter(|line| line.document["event"] == "batch_failed")
            .map(timestamp)
            .max();
        assert_eq!(last, Some("2026-09-10T16:48:00.000Z"));
    }

    #[test]
    fn the_tail_is_at_exactly_240_seconds() {
        let tail: Vec<_> = lines()
            .into_iter()
            .filter(|line| {
                line.document["event"] == "batch_failed"
                    && timestamp(line) > "2026-09-10T15:33:00.000Z"
            })
            .collect();
        assert!(!tail.is_empty());
        assert!(tail.iter().all(|line| line.document["duration_ms"] == 240_000));
    }

    #[test]
    fn brokers_log_no_warnings_or_errors_from_3_to_7_september() {
        let warning = lines().into_iter().find(|line| {
            let quiet_day =
                ("broker-logs-2026.09.03".."broker-logs-2026.09.08").contains(&line.index.as_str());
            quiet_day && line.document["level"] != "INFO"
        });
        assert!(warning.is_none(), "{warning:?}");
    }

    #[test]
    fn exactly_one_line_names_the_configuration_and_it_is_longer_than_256_characters() {
        let lines = lines();
        let named: Vec<_> = lines
            .iter()
            .filter_map(|line| line.document["message"].as_str())
            .filter(|text| text.contains("queued.max.requests"))
            .collect();
        assert_eq!(named.len(), 1);
        assert!(named[0].chars().count() > 256, "{} characters", named[0].chars().count());
    }

    #[test]
    fn deliveries_per_unique_message_are_1_74_on_the_worst_day() {
        let worst = lines()
            .iter()
            .filter(|line| line.document["event"] == "reconciliation")
            .map(|line| {
                line.document["delivered"].as_f64().expect("a count")
                    / line.document["unique"].as_f64().expect("a count")
            })
            .fold(0.0, f64::max);
        assert!((worst - 1.74).abs() < 1.0e-9, "{worst}");
    }
}
