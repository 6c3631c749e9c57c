//! `rpk cluster partitions list`: sections of a title, a line of equals signs and a table.

use super::brokers::compare_names;
use super::{Broker, Leadership};
use std::collections::BTreeMap;

/// Reads the section LEADER DISTRIBUTION, or else counts the partition table. `None` if the text
/// has neither.
///
/// A dash means unknown, not zero. A broker that holds replicas but is not listed as a leader leads
/// zero partitions. The leaderless count comes from a remark in the output.
pub fn rpk_leadership(text: &str) -> Option<Leadership> {
    // Both forms have this word, and most other files do not.
    if !text.contains("LEADER") {
        return None;
    }
    let Some(leaders) = parse_section(text, "LEADER DISTRIBUTION") else {
        return count_partition_table(text);
    };
    let replicas = parse_section(text, "REPLICA DISTRIBUTION").unwrap_or_default();
    let mut brokers: BTreeMap<String, Broker> = BTreeMap::new();
    for (id, count) in &leaders {
        brokers.insert(id.clone(), Broker { id: id.clone(), led: *count, ..Broker::default() });
    }
    for (id, count) in replicas {
        let broker = brokers.entry(id.clone()).or_insert_with(|| Broker {
            id,
            led: Some(0),
            ..Broker::default()
        });
        broker.replicas = count;
    }
    let mut brokers: Vec<Broker> = brokers.into_values().collect();
    brokers.sort_by(|one, other| compare_names(&one.id, &other.id));
    (!brokers.is_empty()).then(|| Leadership {
        brokers,
        no_leader: parse_leaderless_count(text),
        only_leaders: false,
    })
}

/// Counts a table with one row per partition, which `rpk topic describe` prints too.
fn count_partition_table(text: &str) -> Option<Leadership> {
    let (mut column, mut topic) = (None, "");
    let mut rows = BTreeMap::new();
    for line in text.lines() {
        if line.contains("PARTITION") {
            column = find_leader_column(line);
        } else if let Some(name) = find_topic_name(line) {
            topic = name;
        } else if let Some((key, row)) = column.and_then(|column| parse_row(line, column)) {
            rows.insert((topic, key), row);
        }
    }
    let mut counts: BTreeMap<u32, (u64, u64)> = BTreeMap::new();
    for row in rows.values() {
        if let Some(leader) = row.leader {
            counts.entry(leader).or_default().0 += 1;
        }
        for replica in &row.replicas {
            counts.entry(*replica).or_default().1 += 1;
        }
    }
    let broker = |(id, (led, replicas)): (u32, (u64, u64))| Broker {
        id: id.to_string(),
        led: Some(led),
        replicas: Some(replicas),
        ..Broker::default()
    };
    let no_leader = u64::try_from(rows.values().filter(|row| row.leader.is_none()).count()).ok();
    (!counts.is_empty()).then(|| Leadership {
        brokers: counts.into_iter().map(broker).collect(),
        no_leader,
        only_leaders: false,
    })
}

fn find_leader_column(header: &str) -> Option<usize> {
    header.split_whitespace().position(|name| matches!(name, "LEADER-ID" | "LEADER"))
}

/// For each line, whether it is a heading, a setting of a topic, or a whole row of its table.
pub(super) fn mark_read_lines(text: &str) -> Vec<bool> {
    let is_capitals =
        |word: &str| word.chars().all(|ch| ch.is_ascii_uppercase() || "-=".contains(ch));
    let is_count = |word: &str| word == "-" || word.parse::<u64>().is_ok();
    let mut column = None;
    let is_read = |line: &str| match *line.split_whitespace().collect::<Vec<_>>().as_slice() {
        [] => true,
        ref words if words.iter().copied().all(is_capitals) => {
            column = find_leader_column(line).filter(|_| line.contains("PARTITION"));
            true
        }
        ["NAME", _] => true,
        [name, count] if is_count(count) => is_capitals(name) || is_count(name) && column.is_none(),
        [.., source] if source.ends_with("_CONFIG") => true,
        _ => column.is_some_and(|column| parse_row(line, column).is_some()),
    };
    text.lines().map(is_read).collect()
}

/// `rpk topic describe` names its topic only in the summary and on the command line.
fn find_topic_name(line: &str) -> Option<&str> {
    const COMMAND: &str = "topic describe ";
    let rest = match line.strip_prefix("NAME ") {
        Some(rest) => rest,
        // `contains` rules out a line several times faster than `split_once` does.
        None if line.contains(COMMAND) => line.split_once(COMMAND)?.1,
        None => return None,
    };
    rest.split_whitespace().find(|word| !word.starts_with('-'))
}

struct PartitionRow {
    leader: Option<u32>,
    replicas: Vec<u32>,
}

/// Returns the row with the cells that identify its partition. Replicas are printed as
/// `[broker-core ...]`.
fn parse_row(line: &str, leader_column: usize) -> Option<(Vec<&str>, PartitionRow)> {
    let (cells, rest) = line.split_once('[')?;
    let mut cells = cells.split_whitespace();
    let key: Vec<&str> = cells.by_ref().take(leader_column).collect();
    key.last()?.parse::<u32>().ok()?;
    let replicas = rest
        .split_once(']')?
        .0
        .split_whitespace()
        .filter_map(|replica| replica.split('-').next()?.parse().ok());
    Some((
        key,
        PartitionRow {
            leader: cells.next().and_then(|leader| leader.parse().ok()),
            replicas: replicas.collect(),
        },
    ))
}

/// The count in a remark such as
/// `(ListOffsets failure: 1 partition has no leader from a metadata lookup)`.
fn parse_leaderless_count(text: &str) -> Option<u64> {
    let remark = text.lines().find(|line| line.contains("no leader"))?;
    remark.split_once(" partition")?.0.split_whitespace().next_back()?.parse().ok()
}

/// The rows of a section: the first column, and the second as a number where it is one.
fn parse_section(text: &str, title: &str) -> Option<Vec<(String, Option<u64>)>> {
    let mut lines = text.lines().map(str::trim).skip_while(|line| *line != title).skip(1);
    // The title is underlined, then comes the head of the table.
    lines.next().filter(|line| !line.is_empty() && line.bytes().all(|byte| byte == b'='))?;
    lines.next().filter(|line| line.starts_with("BROKER"))?;
    let row = |line: &str| {
        let mut words = line.split_whitespace();
        let id = words.next().filter(|id| id.bytes().all(|byte| byte.is_ascii_digit()))?;
        Some((id.to_owned(), words.next().and_then(|count| count.parse().ok())))
    };
    Some(lines.map_while(row).collect())
}
