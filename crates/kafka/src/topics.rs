//! `kafka-topics --describe`, of any version, with or without a reassignment or eligible leader
//! replicas.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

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
    parse_description(text).partitions
}

pub(super) struct Description {
    pub partitions: Vec<Partition>,
    /// Excerpts may omit the last columns, but then on every line.
    pub shows_isr: bool,
    /// For each line, whether it belongs to a topic's header or to a whole partition.
    pub read_lines: Vec<bool>,
}

pub(super) fn parse_description(text: &str) -> Description {
    let rows = join_wrapped_lines(text);
    let shows_isr = rows.iter().any(|row| row.text.contains("Isr:"));
    let mut read_lines = vec![false; text.lines().count()];
    let (mut partitions, mut seen) = (Vec::new(), BTreeSet::new());
    for Row { text, lines } in rows.into_iter().rev() {
        let is_whole = !shows_isr || text.contains("Isr:") && !text.trim_end().ends_with(',');
        let partition = parse_partition(&text).filter(|_| is_whole);
        let is_read = partition.is_some() || parse_header(&text).is_some();
        read_lines.get_mut(lines).unwrap_or_default().fill(is_read);
        partitions.extend(partition.filter(|one| seen.insert((one.topic.clone(), one.partition))));
    }
    partitions.reverse();
    Description { partitions, shows_isr, read_lines }
}

/// A line that names a topic, with its continuation lines.
struct Row<'a> {
    text: Cow<'a, str>,
    lines: Range<usize>,
}

fn join_wrapped_lines(text: &str) -> Vec<Row<'_>> {
    let mut rows: Vec<Row<'_>> = Vec::new();
    for (index, line) in text.lines().enumerate() {
        if line.contains("Topic:") {
            rows.push(Row { text: Cow::Borrowed(line), lines: index..index + 1 });
        } else if let Some(row) = rows.last_mut().filter(|row| row.lines.end == index)
            && is_continuation(line)
        {
            row.text.to_mut().extend([" ", line]);
            row.lines.end += 1;
        }
    }
    rows
}

/// Whether a line starts with a field, or with the value of the field above and no other words.
fn is_continuation(line: &str) -> bool {
    let names = ["Partition:", "Leader:", "Replicas:", "Isr:"];
    let is_value = |word: &str| word == "none" || word.split_terminator(',').all(is_broker);
    let words = line.split_whitespace();
    let mut values = words.take_while(|word| !word.starts_with(char::is_uppercase)).peekable();
    names.iter().any(|name| line.trim_start().starts_with(name))
        || values.peek().is_some() && values.all(is_value)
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
    // Any other value is damaged, and does not show that the partition is offline.
    if !is_broker(leader) && !matches!(leader, "none" | "-1" | "") {
        return None;
    }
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
