//! Titles the queries of Kafka's analyses, whose many metrics would say little.

use super::add_details;
use super::calls::{Call, Tagged, list_code, skip_matchers, split_alternatives};
use super::outline::Outline;

/// Marks the series of the query that fetches partitions with their leaders, writes and lag.
pub const PLACEMENT_LABEL: &str = "inquest_placement";
/// Marks the series of the query that selects the brokers that throttle.
pub const THROTTLING_LABEL: &str = "inquest_throttling";
/// Every label that Inquest adds to the series of its own queries starts with this.
const OWN_LABEL_PREFIX: &str = "inquest_";
/// The timers that a selector must name to cover the path of a request.
const STAGES: [&str; 3] = ["requestqueuetime", "localtime", "remotetime"];

/// `None` for any other query, including one that calculates with a known one.
pub(super) fn title_known_query(query: &str) -> Option<String> {
    let tokens = list_code(query);
    let operands = split_alternatives(&tokens);
    if lists_broker_scrapes(&tokens) {
        return Some("Successful scrapes per broker".to_owned());
    }
    if selects_stages(&tokens) || operands.iter().all(|operand| fetches_request_metric(operand)) {
        return Some("Request path metrics".to_owned());
    }
    let (first, others) = operands.split_first()?;
    let title = match Tagged::read(first).map(|tagged| tagged.label) {
        Some(PLACEMENT_LABEL) => "Partitions by leader",
        Some(THROTTLING_LABEL) => "Quota delay of the brokers that throttle",
        _ if counts_leaders(first) && others.iter().all(|other| is_context(other)) => {
            "Partitions led per broker"
        }
        _ => return None,
    };
    let partitions = Outline::read(query).map(|outline| name_partitions(&outline));
    Some(add_details(title.to_owned(), &partitions.unwrap_or_default()))
}

/// Whether the values are the number of partitions that each broker leads.
fn counts_leaders(tokens: &[&str]) -> bool {
    match Call::read(tokens) {
        Some(Call { name: "sort" | "sort_desc", arguments, .. }) => counts_leaders(arguments),
        Some(Call { name: "count_values", groups: [], arguments: [_, ",", leaders @ ..] }) => {
            selects_leaders(leaders)
        }
        _ => false,
    }
}

/// Whether the values are the leaders of all partitions, or of those that another selector has.
fn selects_leaders(tokens: &[&str]) -> bool {
    if let Some(Call { name: "max", groups: ["topic", ",", "partition"], arguments }) =
        Call::read(tokens)
    {
        return selects_leaders(arguments);
    }
    let Some((metric, rest)) = tokens.split_first() else { return false };
    metric.to_ascii_lowercase().ends_with("kafka_topic_partition_leader")
        && match skip_matchers(rest) {
            ["and", "on", "(", "topic", ",", "partition", ")", _, rest @ ..] => {
                skip_matchers(rest).is_empty()
            }
            rest => rest.is_empty(),
        }
}

/// Whether the series only help to read the counts, as the list of the brokers does.
fn is_context(tokens: &[&str]) -> bool {
    let selector = Call::read(tokens)
        .filter(|call| call.name == "group")
        .map_or(tokens, |call| call.arguments);
    Tagged::read(tokens).is_some_and(|tagged| tagged.label.starts_with(OWN_LABEL_PREFIX))
        || selector.split_first().is_some_and(|(metric, rest)| {
            metric.ends_with("kafka_broker_info") && skip_matchers(rest).is_empty()
        })
}

/// Whether it is one part of the query that the analysis of the request path sends.
fn fetches_request_metric(tokens: &[&str]) -> bool {
    let part = Tagged::read(tokens).filter(|tagged| tagged.label == "part");
    part.is_some_and(|part| reads_requests(part.vector, "last_over_time"))
}

fn lists_broker_scrapes(tokens: &[&str]) -> bool {
    matches!(
        Call::read(tokens),
        Some(Call { name: "group", groups: ["pod", ",", ..], arguments })
            if reads_requests(arguments, "count_over_time")
    )
}

/// Whether it applies `function` to a selector that has a pattern for the types of requests.
fn reads_requests(tokens: &[&str], function: &str) -> bool {
    Call::read(tokens).is_some_and(|call| {
        call.name == function && call.arguments.windows(2).any(|pair| pair == ["request", "=~"])
    })
}

/// Whether it is nothing but a selector of several metrics, which include the stages of a request.
fn selects_stages(tokens: &[&str]) -> bool {
    let ["{", "__name__", "=~", pattern, ..] = tokens else { return false };
    let pattern = pattern.to_ascii_lowercase();
    skip_matchers(tokens).is_empty() && STAGES.iter().all(|stage| pattern.contains(stage))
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
            (r#"{topic=~"a"} and on (topic, partition) lag{consumergroup="eta"}"#, " (group eta)"),
        ] {
            let query = format!(r#"count_values("broker", kafka_topic_partition_leader{filter})"#);
            assert_eq!(
                title_known_query(&query),
                Some(format!("Partitions led per broker{expected}"))
            );
        }
    }

    const LEADERS: &str = r#"count_values("broker", kafka_topic_partition_leader)"#;

    #[test]
    fn a_known_query_loses_its_title_in_a_calculation() {
        let tag = |vector: &str, label: &str| {
            format!(r#"label_replace({vector}, "{label}", "a", "", "")"#)
        };
        let timer = r#"localtimems{request=~"Produce|"}[5s]"#;
        for (query, title) in [
            (format!("sort_desc({LEADERS})"), "Partitions led per broker"),
            (
                format!("{LEADERS} or {} or kafka_broker_info", tag("max(up)", "inquest_role")),
                "Partitions led per broker",
            ),
            (tag(LEADERS, PLACEMENT_LABEL), "Partitions by leader"),
            (tag("delay > 0", THROTTLING_LABEL), "Quota delay of the brokers that throttle"),
            (tag(&format!("last_over_time({timer})"), "part"), "Request path metrics"),
            (
                r#"{__name__=~"requestqueuetimems|localtimems|remotetimems"}"#.to_owned(),
                "Request path metrics",
            ),
            (
                format!("group by (pod, instance) (count_over_time({timer}))"),
                "Successful scrapes per broker",
            ),
        ] {
            assert_eq!(title_known_query(&query).as_deref(), Some(title), "{query}");
            for other in
                [format!("sum({query})"), format!("({query}) * 2"), format!("lag or {query}")]
            {
                assert_eq!(title_known_query(&other), None, "{other}");
            }
        }
    }

    #[test]
    fn a_query_that_only_names_the_same_metrics_is_not_known() {
        let placed =
            r#"count_values by (topic, partition) ("broker", kafka_topic_partition_leader)"#;
        for query in [
            placed,
            &format!(
                "sum by (broker) (kafka_consumergroup_lag * on (topic, partition) group_right {placed})"
            ),
            &format!("{LEADERS} or kafka_consumergroup_lag"),
            &format!("{LEADERS} / 12"),
            r#"count_values("preferred", kafka_topic_partition_leader_is_preferred)"#,
            "requestqueuetimems + localtimems + remotetimems",
        ] {
            assert_eq!(title_known_query(query), None, "{query}");
        }
    }
}
