//! The summary, charts and tables of the Consumer groups page.

use super::delay::Delay;
use super::leaders::Leaders;
use super::{GROUPS_VIEW, Reading};
use charts::inline::{Bar, BarChart, Status, Tone};
use evidence::display::format_value;
use evidence::reading::{Cell, Column, ColumnRole, Table};
use evidence::values::number::Number;
use file_readers::files::readers::groups::Group;
use ledger::id::StreamKey;
use ledger::model::event::Pin;
use service_types::charts::{ChartCard, ChartLinks};
use service_types::consumer_groups::{GroupsSnapshot, GroupsTable};
use std::cmp::Reverse;
use std::collections::BTreeMap;

pub(super) const MAX_BARS: usize = 10;
const MAX_ROWS: usize = 200;
const MAX_NAMED_GROUPS: usize = 3;

impl Reading {
    pub(super) fn to_snapshot(
        &self,
        stream: StreamKey,
        selected: &Group,
        delays: &BTreeMap<String, Delay>,
    ) -> GroupsSnapshot {
        let tables = [
            group_table(&self.snapshot.groups, self.shows_commits, delays),
            member_table(selected),
            topic_table(selected),
            partition_table(selected, &self.snapshot.leaders),
        ];
        GroupsSnapshot {
            evidence: self.id,
            stream,
            summary: self.summarize(),
            charts: self.charts(),
            names: self.snapshot.groups.iter().map(|group| group.name.clone()).collect(),
            tables: tables.into_iter().filter(|table| table.total_rows > 0).collect(),
        }
    }

    fn summarize(&self) -> String {
        let mut sentences = vec![describe_lag(&self.snapshot.groups)];
        sentences.extend(self.snapshot.groups.first().and_then(describe_worst_partition));
        sentences.extend(list_problems(
            &self.snapshot.groups,
            self.shows_commits,
            self.member_caveat,
        ));
        format!("{} UTC, from {}. {}", self.at.day_time(), self.origin, sentences.join(" "))
    }

    pub(super) fn charts(&self) -> Vec<ChartCard> {
        let lag = self.chart("lag", "Lag per group", |group| Some(group.total_lag()? as f64));
        let busiest = |group: &Group| Some(group.max_partitions_per_member()? as f64);
        // kafka_exporter does not say which member has which partitions.
        let average = |group: &Group| {
            let members = group.member_count.filter(|count| *count > 0)?;
            (!group.partitions.is_empty()).then(|| group.partitions.len() as f64 / members as f64)
        };
        let load = self
            .chart("members", "Partitions per member, highest", busiest)
            .or_else(|| self.chart("members", "Partitions per member, average", average));
        lag.into_iter().chain(load).collect()
    }

    /// `None` if no group has a value.
    fn chart(
        &self,
        view: &str,
        title: &str,
        value: impl Fn(&Group) -> Option<f64>,
    ) -> Option<ChartCard> {
        let bars = list_bars(&self.snapshot.groups, value);
        let (id, highest) = (self.id, bars.first()?);
        let links = ChartLinks {
            pin: Pin { evidence: id, view: format!("{GROUPS_VIEW}{view}") },
            page: format!("consumer-groups?of={id}"),
            svg: String::new(),
            csv: format!("{id}/table.csv"),
        };
        Some(ChartCard {
            figure: format_value(highest.value?, ""),
            detail: format!("in {}", highest.name),
            warning: (!self.warnings.is_empty()).then(|| "May be incomplete".to_owned()),
            as_of: Some(self.at),
            html: BarChart { title: title.to_owned(), bars, ..BarChart::default() }
                .to_rows(MAX_BARS),
            ..ChartCard::new(title, links)
        })
    }
}

/// The groups are sorted by lag, the most first.
pub(super) fn describe_lag(groups: &[Group]) -> String {
    match groups.first().and_then(|group| Some((&group.name, group.total_lag()?))) {
        Some((_, 0)) => "No listed partition has lag.".to_owned(),
        Some((name, lag)) => format!("Most lag: {name} ({}).", format_value(lag as f64, "")),
        None => "Lag is not shown.".to_owned(),
    }
}

/// Follows [`describe_lag`], and tells a group's lag from a partition's. `None` without lag, or
/// with a single partition.
pub(super) fn describe_worst_partition(group: &Group) -> Option<String> {
    let worst = group.partitions.iter().max_by_key(|partition| partition.lag)?;
    let lag = worst.lag.filter(|lag| *lag > 0 && group.partitions.len() > 1)?;
    Some(format!(
        "That is the group's total; the partition {}-{} has {} of it.",
        worst.topic,
        worst.partition,
        format_value(lag as f64, "")
    ))
}

pub(super) fn list_problems(
    groups: &[Group],
    shows_commits: bool,
    member_caveat: &str,
) -> Vec<String> {
    let needs_caveat = !member_caveat.is_empty() && groups.iter().any(Group::has_no_members);
    let problems = [
        name_groups(groups, "No members reported", Group::has_no_members),
        name_groups(groups, "Missing commits", |group| {
            shows_commits && group.missing_commits() > 0
        }),
        name_groups(groups, "Negative lag, counted as zero", |group| group.negative_lag() > 0),
        needs_caveat.then(|| member_caveat.trim().to_owned()),
    ];
    problems.into_iter().flatten().collect()
}

fn name_groups(
    groups: &[Group],
    problem: &str,
    has_problem: impl Fn(&Group) -> bool,
) -> Option<String> {
    let mut groups = groups.iter().filter(|group| has_problem(group));
    let names: Vec<&str> =
        groups.by_ref().take(MAX_NAMED_GROUPS).map(|group| group.name.as_str()).collect();
    match groups.count() {
        _ if names.is_empty() => None,
        0 => Some(format!("{problem}: {}.", names.join(", "))),
        more => Some(format!("{problem}: {} and {more} more.", names.join(", "))),
    }
}

/// The highest value comes first.
pub(super) fn list_bars(groups: &[Group], value: impl Fn(&Group) -> Option<f64>) -> Vec<Bar> {
    let bar = |group: &Group| Bar {
        name: group.name.clone(),
        value: value(group),
        status: group
            .has_no_members()
            .then_some(Status { tone: Tone::Warning, label: "No members seen" }),
    };
    let mut bars: Vec<Bar> = groups.iter().map(bar).collect();
    bars.sort_by(|one, other| other.value.unwrap_or(-1.0).total_cmp(&one.value.unwrap_or(-1.0)));
    bars
}

pub(super) fn group_table(
    groups: &[Group],
    shows_commits: bool,
    delays: &BTreeMap<String, Delay>,
) -> GroupsTable {
    let row = |group: &Group| {
        let delay = delays.get(&group.name);
        let has_offsets = !group.partitions.is_empty();
        vec![
            Cell::Text(group.name.clone()),
            text(group.state.as_deref()),
            number(group.member_count),
            number(has_offsets.then_some(group.partitions.len())),
            number(group.total_lag()),
            number(group.max_lag()),
            number((has_offsets && shows_commits).then(|| group.missing_commits())),
            number(has_offsets.then(|| group.negative_lag())),
            number(delay.map(|delay| delay.secs)),
            number(delay.and_then(|delay| Some(delay.change?.secs_per_minute))),
        ]
    };
    let headings = [
        "Group",
        "State",
        "Members",
        "Partitions",
        "Total lag",
        "Highest lag",
        "Missing commits",
        "Negative lag",
        "Seconds behind",
        "Change, s a minute",
    ];
    build_table("Groups".to_owned(), &headings, groups.iter().map(row))
}

fn topic_table(group: &Group) -> GroupsTable {
    let mut topics: Vec<_> = group.lag_by_topic.iter().collect();
    topics.sort_by_key(|(_, lag)| Reverse(**lag));
    let rows =
        topics.into_iter().map(|(topic, lag)| vec![Cell::Text(topic.clone()), number(Some(lag))]);
    build_table(format!("Topics of {}", group.name), &["Topic", "Lag"], rows)
}

pub(super) fn member_table(group: &Group) -> GroupsTable {
    let mut members: Vec<_> = group.members.iter().collect();
    members.sort_by_key(|member| Reverse(member.partitions));
    let rows = members.into_iter().map(|member| {
        vec![
            Cell::Text(member.id.clone()),
            text(member.host.as_deref()),
            number(Some(member.partitions)),
        ]
    });
    build_table(format!("Members of {}", group.name), &["Member", "Host", "Partitions"], rows)
}

/// Missing commits and negative lag come first, then the most lag.
pub(super) fn partition_table(group: &Group, leaders: &Leaders) -> GroupsTable {
    let mut partitions: Vec<_> = group.partitions.iter().collect();
    partitions.sort_by_key(|partition| partition.lag.filter(|lag| *lag >= 0).map(Reverse));
    let rows = partitions.into_iter().map(|partition| {
        vec![
            Cell::Text(format!("{}-{}", partition.topic, partition.partition)),
            text(partition.member.as_deref()),
            number(partition.committed),
            number(partition.end),
            number(partition.lag),
            text(leaders.find_name(partition)),
        ]
    });
    let headings = ["Partition", "Member", "Committed offset", "End offset", "Lag", "Leader"];
    build_table(format!("Partitions of {}", group.name), &headings, rows)
}

/// Omits the columns without any value.
fn build_table(
    title: String,
    headings: &[&str],
    rows: impl ExactSizeIterator<Item = Vec<Cell>>,
) -> GroupsTable {
    let total_rows = rows.len();
    let mut rows: Vec<Vec<Cell>> = rows.take(MAX_ROWS).collect();
    let mut columns = Vec::new();
    for heading in headings {
        let index = columns.len();
        match rows.iter().filter_map(|row| row.get(index)).find(|cell| **cell != Cell::None) {
            Some(Cell::Number(_)) => columns.push(Column::new(*heading, ColumnRole::Count)),
            Some(_) => columns.push(Column::new(*heading, ColumnRole::Key)),
            None => rows.iter_mut().for_each(|row| drop(row.remove(index))),
        }
    }
    GroupsTable { title, table: Table { columns, rows, total: None }, total_rows }
}

fn text(value: Option<&str>) -> Cell {
    value.map_or(Cell::None, |text| Cell::Text(text.to_owned()))
}

fn number(value: Option<impl ToString>) -> Cell {
    value.and_then(|value| Number::parse(&value.to_string())).map_or(Cell::None, Cell::Number)
}
