//! Merges the offset, member and state tables of each group. A repeated table replaces the first.

use super::table::{Header, Row, is_rule, remove_pipes};
use super::{Group, Groups, Member, PartitionOffset};
use crate::files::report::{Content, Report};
use crate::input::text::{after, copy_field, starts_with_any};
use crate::input::{Input, Line, LineResult, OVER_LIMIT, Sample};
use std::collections::BTreeMap;
use std::io;

const MAX_ROWS: usize = 200_000;
const MAX_ERRORS: usize = 20;
const UNNAMED: &str = "(unnamed)";
const NOT_A_ROW: &str = "outside a table, or incomplete";
const NOTICES: &[&str] = &["Consumer group '", "Consumer group `", "Warning: Consumer group "];
const ERRORS: &[&str] = &["Error: Executing consumer group command", "Error: Consumer group "];

pub(super) fn detect(sample: &Sample<'_>) -> bool {
    sample.contents().any(|line| {
        Header::parse(line).is_some()
            || starts_with_any(line, NOTICES)
            || starts_with_any(line, ERRORS)
    }) || sample.text.lines().any(is_piped_header)
        || has_rpk_summary(sample)
}

/// With `--print-summary`, rpk prints no table.
fn has_rpk_summary(sample: &Sample<'_>) -> bool {
    ["BALANCER", "MEMBERS", "GROUP"]
        .into_iter()
        .all(|name| sample.contents().any(|line| line.trim_start().starts_with(name)))
}

/// Without a leading pipe, the first cell of a Markdown table looks like a prefix of Docker Compose.
fn is_piped_header(line: &str) -> bool {
    line.contains('|') && Header::parse(line.trim()).is_some()
}

pub(super) fn read(input: &mut Input<'_>) -> io::Result<Option<Content>> {
    let mut parser = Parser { current: UNNAMED.to_owned(), ..Parser::default() };
    input.read_lines(|line| parser.read_line(line))?;
    if parser.groups.values().any(|draft| draft.is_repeated) {
        input.warn("A group is described more than once. The last description counts.");
    }
    if !parser.groups.is_empty() {
        parser.errors.iter().for_each(|error| input.warn(error));
    }
    let groups: Vec<_> =
        parser.groups.into_iter().map(|(name, draft)| draft.finish(name)).collect();
    let mismatches = groups.iter().filter_map(describe_mismatch);
    mismatches.take(MAX_ERRORS).for_each(|mismatch| input.warn(&mismatch));
    let groups = Groups { groups, errors: parser.errors };
    Ok((parser.tables > 0 || groups != Groups::default()).then_some(Report::Groups(groups).into()))
}

fn describe_mismatch(group: &Group) -> Option<String> {
    let (total, listed) =
        (group.printed_lag?, group.sum_partitions().or_else(|| group.sum_topics())?);
    (total != listed).then(|| {
        format!("The total lag of {} is {total}, but its rows add up to {listed}.", group.name)
    })
}

#[derive(Default)]
struct Parser {
    groups: BTreeMap<String, Draft>,
    errors: Vec<String>,
    header: Option<Header>,
    /// Whether a header had pipes and no prefix, so that the text before a pipe is a cell.
    is_piped: bool,
    /// The group of rows without a GROUP column.
    current: String,
    tables: usize,
    rows: usize,
}

impl Parser {
    fn read_line(&mut self, line: &Line<'_>) -> LineResult {
        self.is_piped |= is_piped_header(line.text);
        let is_whole = self.is_piped && line.text.contains('|');
        let line = if is_whole { line.text } else { line.content() }.trim();
        if self.header.is_some() && is_rule(line) {
            return Ok(());
        }
        if self.rows.max(self.groups.len()) >= MAX_ROWS {
            return Err(OVER_LIMIT);
        }
        if let Some(header) = Header::parse(line) {
            self.header = Some(header);
            self.tables += 1;
        } else if starts_with_any(line, ERRORS) && self.errors.len() < MAX_ERRORS {
            let cause = after(line, "Exception: ").or_else(|| after(line, "Error: "));
            self.errors.extend(cause.map(copy_field));
        } else if starts_with_any(line, NOTICES) {
            self.read_notice(line).ok_or(NOT_A_ROW)?;
        } else if let Some(arguments) = after(line, "--group") {
            let name = arguments.split([' ', '=', '"', '\'']).find(|word| !word.is_empty());
            (self.current, self.header) = (copy_field(name.unwrap_or(UNNAMED)), None);
        } else {
            self.read_property(line).or_else(|| self.read_row(line)).ok_or(NOT_A_ROW)?;
        }
        Ok(())
    }

    fn read_notice(&mut self, line: &str) -> Option<()> {
        self.current = copy_field(line.split(['\'', '`']).nth(1)?);
        let draft = self.groups.entry(self.current.clone()).or_default();
        draft.notice_table = Some(self.tables + 1);
        if line.contains("no active members") {
            draft.members.clear();
            (draft.group.state, draft.group.member_count) = (Some("Empty".to_owned()), Some(0));
        } else if line.contains("is rebalancing") {
            (draft.group.state, draft.group.member_count) = (Some("Rebalancing".to_owned()), None);
        } else {
            return None;
        }
        Some(())
    }

    /// Reads a line of the summary that rpk prints above its table.
    fn read_property(&mut self, line: &str) -> Option<()> {
        let (name, value) = line.split_once([' ', '\t'])?;
        let set: fn(&mut Group, String) = match name {
            "GROUP" => {
                (self.current, self.header) = (copy_field(value.trim()), None);
                return Some(());
            }
            "STATE" => |group, value| group.state = Some(value),
            "COORDINATOR" | "COORDINATOR-NODE" => |group, value| group.coordinator = Some(value),
            "BALANCER" => |group, value| group.strategy = Some(value),
            "MEMBERS" if value.trim().parse::<u64>().is_ok() => {
                |group, value| group.member_count = value.parse().ok()
            }
            "TOTAL-LAG" => {
                let total = value.trim().parse().ok()?;
                let Draft { group, is_repeated, .. } =
                    self.groups.entry(self.current.clone()).or_default();
                *is_repeated |= group.printed_lag.is_some() || !group.lag_by_topic.is_empty();
                group.printed_lag = Some(total);
                group.lag_by_topic.clear();
                return Some(());
            }
            "COORDINATOR-PARTITION" => return Some(()),
            _ => return None,
        };
        set(
            &mut self.groups.entry(self.current.clone()).or_default().group,
            copy_field(value.trim()),
        );
        Some(())
    }

    fn read_row(&mut self, line: &str) -> Option<()> {
        let header = self.header.as_ref()?;
        let unpiped = line.contains('|').then(|| remove_pipes(line));
        let row = header.split(unpiped.as_deref().unwrap_or(line), &self.current);
        let numeric = ["PARTITION", "CURRENT-OFFSET", "LAG", "#PARTITIONS", "#MEMBERS"];
        let is_list = !numeric.iter().any(|name| header.has(name));
        if numeric.iter().any(|name| row.lacks_number(name)) || is_list && !row.is_complete() {
            return None;
        }
        self.rows += 1;
        let name = row.text("GROUP").unwrap_or_else(|| self.current.clone());
        let draft = self.groups.entry(name).or_default();
        // A notice describes only the run that printed it.
        if draft
            .notice_table
            .take_if(|table| *table != self.tables && parse_member(&row).is_some())
            .is_some()
        {
            (draft.group.state, draft.group.member_count) = (None, None);
        }
        if header.has("PARTITION") {
            draft.add_offset(&row, self.tables);
        } else if header.has("#PARTITIONS") {
            draft.add_member(&row, self.tables);
        } else if let Some((topic, lag)) = row.text("TOPIC").zip(row.number("LAG")) {
            // A further cell may be the rest of the number, as in `5 000`.
            if !row.is_complete() {
                return None;
            }
            let topics = &mut draft.group.lag_by_topic;
            if std::mem::replace(&mut draft.topic_table, self.tables) != self.tables {
                draft.is_repeated |= !topics.is_empty();
                topics.clear();
            }
            // Output that was cut down to these columns has a row for each partition.
            let sum = topics.entry(topic).or_default();
            *sum = sum.saturating_add(i64::max(lag, 0));
        } else {
            draft.set_state(&row);
        }
        Some(())
    }
}

#[derive(Default)]
struct Draft {
    group: Group,
    partitions: BTreeMap<(String, u32), PartitionOffset>,
    members: BTreeMap<String, Member>,
    /// The number of the table that `members` comes from.
    member_table: usize,
    /// The number of the table that the lag of its topics comes from.
    topic_table: usize,
    /// The number of the table below the latest notice.
    notice_table: Option<usize>,
    is_repeated: bool,
}

impl Draft {
    fn add_offset(&mut self, row: &Row<'_>, table: usize) {
        let member = self.add_member(row, table);
        let Some((topic, partition)) = row.text("TOPIC").zip(row.number("PARTITION")) else {
            return;
        };
        let offset = PartitionOffset {
            topic: topic.clone(),
            partition,
            committed: row.number("CURRENT-OFFSET").filter(|offset| *offset >= 0),
            end: row.number("LOG-END-OFFSET"),
            lag: row.number("LAG"),
            member: member.map(|member| {
                member.partitions = member.partitions.saturating_add(1);
                member.id.clone()
            }),
        };
        self.is_repeated |= self.partitions.insert((topic, partition), offset).is_some();
    }

    fn add_member(&mut self, row: &Row<'_>, table: usize) -> Option<&mut Member> {
        if std::mem::replace(&mut self.member_table, table) != table {
            self.members.clear();
        }
        let member = parse_member(row)?;
        Some(self.members.entry(member.id.clone()).or_insert(member))
    }

    fn set_state(&mut self, row: &Row<'_>) {
        let group = &mut self.group;
        let fields = [
            (&mut group.state, "STATE"),
            (&mut group.coordinator, "COORDINATOR"),
            (&mut group.strategy, "ASSIGNMENT-STRATEGY"),
            (&mut group.protocol, "TYPE"),
        ];
        for (field, column) in fields {
            *field = row.text(column).or(field.take());
        }
        let if_empty = (row.get("STATE") == Some("Empty")).then_some(0);
        group.member_count = row.number("#MEMBERS").or(if_empty).or(group.member_count);
        self.notice_table = None;
    }

    fn finish(self, name: String) -> Group {
        let listed = Some(self.members.len() as u64).filter(|count| *count > 0);
        Group {
            name,
            member_count: self.group.member_count.max(listed),
            members: self.members.into_values().collect(),
            partitions: self.partitions.into_values().collect(),
            ..self.group
        }
    }
}

fn parse_member(row: &Row<'_>) -> Option<Member> {
    Some(Member {
        id: ["CONSUMER-ID", "MEMBER-ID", "OWNER"].iter().find_map(|name| row.text(name))?,
        client_id: row.text("CLIENT-ID"),
        host: row.text("HOST"),
        partitions: row.number("#PARTITIONS").unwrap_or(0),
    })
}
