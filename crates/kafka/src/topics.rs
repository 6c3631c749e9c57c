//! `kafka-topics --describe`, of any version, with or without a reassignment or eligible leader
//! replicas.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

/// A partition as the tool prints it. Broker IDs are kept as text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Partition {
    pub topic: String,
    pub partition: u32,
    /// `None` if the tool prints `none`, `-1` or nothing.
    pub leader: Option<String>,
    /// During a reassignment, includes both the old and the new replicas.
    pub replicas: Vec<String>,
    /// The in-sync replicas (ISR).
    pub in_sync: Vec<String>,
    /// Replicas that a reassignment is adding.
    pub adding: Vec<String>,
    /// Replicas that a reassignment is removing.
    pub removing: Vec<String>,
    /// Other columns, such as `Elr`, verbatim.
    pub further: BTreeMap<String, String>,
}

/// Parses describe output. Empty if the text has no partition lines.
///
/// A partition line is a list of `Name: value` separated by tabs or spaces. Topic headers and shell
/// output are skipped. If a partition is listed twice, the last line wins. Wrapped lines are joined,
/// and lines that were cut off are ignored.
pub fn partitions(text: &str) -> Vec<Partition> {
    let mut seen = BTreeSet::new();
    let mut lines = join_wrapped_lines(text);
    // Excerpts may omit the last columns, but then on every line.
    if lines.iter().any(|line| line.contains("Isr:")) {
        lines.retain(|line| line.contains("Isr:") && !line.trim_end().ends_with(','));
    }
    let listed = lines.iter().rev().filter_map(|line| parse_partition(line));
    let mut unique: Vec<Partition> =
        listed.filter(|one| seen.insert((one.topic.clone(), one.partition))).collect();
    unique.reverse();
    unique
}

/// Returns the lines that name a topic, each with its continuation lines.
fn join_wrapped_lines(text: &str) -> Vec<Cow<'_, str>> {
    let mut lines: Vec<Cow<'_, str>> = Vec::new();
    let mut is_open = false;
    for line in text.lines() {
        let first = line.trim_start().split([' ', '\t', ':', ',']).next().unwrap_or_default();
        let continues =
            is_broker(first) || ["Partition", "Leader", "Replicas", "Isr", "none"].contains(&first);
        match lines.last_mut() {
            Some(last) if is_open && continues && !line.contains("Topic:") => {
                last.to_mut().extend([" ", line])
            }
            _ => {
                is_open = line.contains("Topic:");
                lines.extend(is_open.then_some(Cow::Borrowed(line)));
            }
        }
    }
    lines
}

/// The number of partitions that the topic headers in describe output announce.
pub fn count_announced_partitions(text: &str) -> usize {
    let declared: BTreeMap<String, usize> = text.lines().filter_map(parse_header).collect();
    declared.into_values().fold(0, usize::saturating_add)
}

pub(super) fn has_partitions(text: &str) -> bool {
    text.contains("Partition:") && text.lines().any(|line| parse_partition(line).is_some())
}

/// Topics with fewer partitions than their header declares, or without a header: filters such as
/// `--under-replicated-partitions` print none.
pub(super) fn find_incomplete_topics(text: &str, partitions: &[Partition]) -> BTreeSet<String> {
    let declared: BTreeMap<String, usize> = text.lines().filter_map(parse_header).collect();
    let mut listed: BTreeMap<&String, usize> = declared.keys().map(|topic| (topic, 0)).collect();
    for partition in partitions {
        *listed.entry(&partition.topic).or_default() += 1;
    }
    listed
        .into_iter()
        .filter(|(topic, count)| declared.get(*topic).is_none_or(|all| count < all))
        .map(|(topic, _)| topic.clone())
        .collect()
}

/// A topic and its partition count. Older versions print no space after the colons.
fn parse_header(line: &str) -> Option<(String, usize)> {
    let value = |name: &str| line.split_once(name)?.1.split_whitespace().next();
    let count = value("PartitionCount:")?.parse().ok()?;
    Some((value("Topic:")?.to_owned(), count))
}

fn parse_partition(line: &str) -> Option<Partition> {
    // Fast path for unrelated lines.
    if !line.contains("Partition:") {
        return None;
    }
    let fields = parse_fields(line);
    let value = |name: &str| {
        fields.iter().find(|(other, _)| other == name).map(|(_, value)| value.as_str())
    };
    let list = |name: &str| value(name).map(parse_brokers).unwrap_or_default();
    // A topic header has `PartitionCount: 24` instead.
    let number = value("Partition")?.parse().ok()?;
    // A line that ends after `Leader:` was cut off.
    let leader =
        value("Leader").filter(|leader| !leader.is_empty() || value("Replicas").is_some())?;
    let known =
        ["Topic", "Partition", "Leader", "Replicas", "Isr", "AddingReplicas", "RemovingReplicas"];
    Some(Partition {
        topic: value("Topic")?.to_owned(),
        partition: number,
        leader: Some(leader).filter(|leader| is_broker(leader)).map(str::to_owned),
        replicas: list("Replicas"),
        in_sync: list("Isr"),
        adding: list("AddingReplicas"),
        removing: list("RemovingReplicas"),
        further: fields
            .iter()
            .filter(|(name, _)| !known.contains(&name.as_str()))
            .cloned()
            .collect(),
    })
}

/// The fields of a line in order, whatever they are called: a name ends with a colon, and a value
/// is one word or a list.
fn parse_fields(line: &str) -> Vec<(String, String)> {
    let mut fields: Vec<(String, String)> = Vec::new();
    // The only names of two words, `Adding Replicas` and `Removing Replicas`, become one.
    for word in line
        .trim_start_matches('\u{feff}')
        .replace("ing Replicas:", "ingReplicas:")
        .split_whitespace()
    {
        if let Some((name, value)) = word.split_once(':') {
            fields.push((name.to_owned(), value.to_owned()));
        } else if let Some((_, value)) =
            fields.last_mut().filter(|(_, value)| value.is_empty() || value.ends_with(','))
        {
            value.push_str(word);
        }
    }
    fields
}

/// Parses a broker list; `N/A` yields an empty one.
fn parse_brokers(list: &str) -> Vec<String> {
    list.split(',').map(str::trim).filter(|one| is_broker(one)).map(str::to_owned).collect()
}

/// A broker's id is a number that is not negative.
fn is_broker(word: &str) -> bool {
    !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_digit())
}
