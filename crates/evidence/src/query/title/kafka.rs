//! Titles the queries of Kafka's leadership, whose many metrics would say little.

use super::add_details;
use super::outline::Outline;

/// Marks the series of the query that fetches partitions with their leaders, writes and lag.
pub const PLACEMENT_LABEL: &str = "inquest_placement";
/// Marks the series of the query that selects the brokers that throttle.
pub const THROTTLING_LABEL: &str = "inquest_throttling";

/// `None` for any other query.
pub(super) fn title_leadership(query: &str) -> Option<String> {
    let title = if query.contains(PLACEMENT_LABEL) {
        "Partitions by leader"
    } else if query.contains(THROTTLING_LABEL) {
        "Quota delay of the brokers that throttle"
    } else if query.contains("count_values") && query.contains("partition_leader") {
        "Partitions led per broker"
    } else {
        return None;
    };
    let partitions = Outline::read(query).map(|outline| name_partitions(&outline));
    Some(add_details(title.to_owned(), &partitions.unwrap_or_default()))
}

/// Empty if the query counts the whole cluster.
fn name_partitions(outline: &Outline<'_>) -> Vec<String> {
    // A group's query lists its topics too, which spares the source the others.
    if let [["=", group]] = outline.list_matchers("consumergroup").as_slice() {
        return vec![format!("group {group}")];
    }
    let describe = |label: &'static str| {
        outline.list_matchers(label).into_iter().map(move |matcher| match matcher {
            ["=", value] => format!("{label} {value}"),
            ["=~", pattern] => describe_pattern(label, pattern),
            [operator, value] => format!("{label}{operator}\"{value}\""),
        })
    };
    ["consumergroup", "topic", "partition"].into_iter().flat_map(describe).collect()
}

/// A pattern that only lists names is shown as that list.
fn describe_pattern(label: &str, quoted: &str) -> String {
    let pattern = quoted.replace(r"\\", r"\");
    let is_listing = |letter: char| letter.is_ascii_alphanumeric() || "_-|".contains(letter);
    if !pattern.split(r"\.").all(|part| part.chars().all(is_listing)) {
        return format!("{label}s /{pattern}/");
    }
    let plural = if pattern.contains('|') { "s" } else { "" };
    format!("{label}{plural} {}", pattern.replace('\\', "").replace('|', ", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_count_of_leaders_names_its_partitions() {
        for (filter, expected) in [
            (r#"{job="kafka"}"#, ""),
            (r#"{topic=~"shipments"}"#, " (topic shipments)"),
            (r#"{topic=~"audit|core\\.events"}"#, " (topics audit, core.events)"),
            (r#"{topic=~"core.*"}"#, " (topics /core.*/)"),
            (r#"{topic!~"__.*"}"#, r#" (topic!~"__.*")"#),
            (r#"{topic=~"a"} and on (topic) lag{consumergroup="eta"}"#, " (group eta)"),
        ] {
            let query = format!(r#"count_values("broker", kafka_topic_partition_leader{filter})"#);
            assert_eq!(
                title_leadership(&query),
                Some(format!("Partitions led per broker{expected}"))
            );
        }
    }
}
