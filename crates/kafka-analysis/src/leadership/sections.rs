//! The sections of the leadership page.

use super::analysis::ClusterAnalysis;
use super::disagreement::{self, DISAGREEMENT_TITLE};
use super::headline::{draft_finding, qualify_remedy};
use super::history::{ClusterHistory, has_inferred_zero};
use super::partitions::StoredPlacement;
use super::ranked::{RankedBrokers, RankedRow};
use super::reading::Snapshot;
use super::scrapes::summarize_scrapes;
use super::shifts::describe_shifts;
use super::{Loader, ReplicaProblems, StallEvidence};
use evidence::reading::{Cell, Column, ColumnRole, Table};
use evidence::values::number::Number;
use kafka::{Broker, Condition, Distribution, Stall, Totals, describe_stalls, moved, steps};
use ledger::id::EvidenceId;
use ledger::rules::absence_of;
use service_types::records::{LeadershipSection, SectionChart};

pub(super) const CHANGES_TITLE: &str = "Leadership changes";

impl Loader<'_> {
    /// The page's sections in order, with untruncated tables.
    pub(super) async fn build_sections(
        &self,
        analysis: &ClusterAnalysis,
        placement: &StoredPlacement,
    ) -> Vec<LeadershipSection> {
        // Other results count the whole cluster, and would seem to be about the chosen partitions.
        let is_cluster = analysis.population.is_none();
        let leaderless = self.count_leaderless(analysis.snapshot.at).await.filter(|_| is_cluster);
        let absence = leaderless.as_ref().and_then(|(id, _)| absence_of(self.state, *id));
        let replicas = ReplicaProblems {
            leaderless,
            is_unverified_zero: absence.is_some_and(|absence| !absence.holds()),
            missing_followers: self
                .load_missing_followers(
                    analysis.snapshot.distribution.counts(),
                    &analysis.known,
                    analysis.snapshot.at,
                )
                .await
                .filter(|_| is_cluster),
        };
        let mut sections = vec![build_ranking_section(analysis, placement, &replicas)];
        sections.extend(
            analysis
                .comparison
                .as_ref()
                .map(|other| build_change_section(&analysis.snapshot, other)),
        );
        sections.extend(
            analysis.history.as_ref().map(|history| build_history_section(analysis, history)),
        );
        let conflict = disagreement::build_section(&analysis.snapshot, &analysis.disagreements);
        for other in conflict.iter().flat_map(|conflict| conflict.cites.iter().skip(1)) {
            // Their numbers differ although they are called the same.
            for section in sections.iter_mut().filter(|section| {
                [Some(&analysis.snapshot.id), Some(other)].contains(&section.cites.first())
            }) {
                let remark = format!("Another source differs: see \"{DISAGREEMENT_TITLE}\" below.");
                if !section.remarks.contains(&remark) {
                    section.remarks.push(remark);
                }
            }
        }
        sections.extend(build_group_section(analysis));
        sections.extend(conflict);
        sections.extend(build_scrapes_section(analysis));
        for (index, section) in sections.iter_mut().enumerate() {
            section.rows = section.table.as_ref().map_or(0, |table| table.rows.len());
            section.file = analysis.build_query_string(&[("sheet", &index.to_string())]);
        }
        sections
    }
}

/// Leader counts over time.
fn build_history_section(
    analysis: &ClusterAnalysis,
    history: &ClusterHistory,
) -> LeadershipSection {
    let query = analysis.build_query_string(&[("part", "history")]);
    let chart = SectionChart { title: String::new(), query, said: history.describe() };
    let mut remarks = Vec::new();
    let mut cites = vec![history.id];
    let mut summary = String::new();
    if let Some(StallEvidence { id, signal, stalls, .. }) = &analysis.stalled {
        cites.push(*id);
        summary = format!("{} ", describe_stalls(&label_stalls(analysis, stalls)));
        if !stalls.is_empty() {
            summary.push_str(&format!("The metric is {}, from {id}. ", signal.label()));
        }
    }
    let inferred = history.brokers.iter().filter(|broker| !broker.inferred_at.is_empty());
    remarks.extend(explain_inferred_zeros(inferred.map(|broker| broker.label.clone())));
    summary.push_str(&describe_shifts(&history.shifts));
    let longest = history.gaps.iter().max_by_key(|window| window.end.0 - window.start.0);
    remarks.extend(longest.map(|window| {
        let others = match history.gaps.len() - 1 {
            0 => String::new(),
            1 => " and in another gap".to_owned(),
            others => format!(" and in {others} other gaps"),
        };
        let advice = if analysis.scrapes.is_some() { " See Scrape health below." } else { "" };
        format!(
            "Data gap: no broker reported from {}{others}, so leadership is unknown there.{advice}",
            window.text()
        )
    }));
    if analysis.omitted_marks > 0 {
        remarks.push(format!(
            "Timeline entries not marked: {}. See the timeline.",
            analysis.omitted_marks
        ));
    }
    LeadershipSection {
        title: "Leaders per broker over time".to_owned(),
        about: format!(
            "{} led, {}, {}.",
            analysis.name_partitions(),
            history.window.text(),
            history.description
        ),
        charts: vec![chart],
        said: summary,
        remarks,
        table: Some(history.table()),
        marked: analysis.marks.clone(),
        pin: Some(history.id),
        cites,
        ..LeadershipSection::default()
    }
}

/// Replaces the signal's names for the brokers with the chart's.
fn label_stalls(analysis: &ClusterAnalysis, stalls: &[Stall]) -> Vec<Stall> {
    let all = &analysis.snapshot.distribution.counts().brokers;
    let label = |stall: &Stall| match all.iter().find(|one| stall.is_of(one, &analysis.known)) {
        Some(broker) => Stall { broker: broker.label(all), ..stall.clone() },
        None => stall.clone(),
    };
    stalls.iter().map(label).collect()
}

fn explain_inferred_zeros(brokers: impl Iterator<Item = String>) -> Option<String> {
    let names = brokers.collect::<Vec<_>>().join("; ");
    (!names.is_empty()).then(|| {
        format!(
            "Inferred as 0 while not reporting, since the others account for the total: {names}."
        )
    })
}

/// Leader counts per rack or node.
fn build_group_section(analysis: &ClusterAnalysis) -> Option<LeadershipSection> {
    let totals = analysis.snapshot.distribution.totals()?;
    let (table, heaviest) = (totals.group_table()?, totals.heaviest_group());
    let about = format!(
        "{} led, {} UTC, {}.",
        analysis.name_partitions(),
        analysis.snapshot.at.day_time(),
        analysis.snapshot.description
    );
    let summary = heaviest.map_or_else(
        || "No rack or node has a count.".to_owned(),
        |(name, led, _)| {
            format!(
                "{name} leads {led} of {} partitions. All of them need a new leader if it fails.",
                totals.led()
            )
        },
    );
    Some(LeadershipSection {
        title: "By rack or node".to_owned(),
        about,
        said: summary,
        table: Some(table),
        cites: vec![analysis.snapshot.id],
        ..LeadershipSection::default()
    })
}

/// Scrape health during the history. Leadership is unknown where scrapes failed.
fn build_scrapes_section(analysis: &ClusterAnalysis) -> Option<LeadershipSection> {
    let (id, query, series) = analysis.scrapes.as_ref()?;
    let (summary, table) = summarize_scrapes(query, series);
    let charts = vec![SectionChart {
        title: String::new(),
        query: analysis.build_query_string(&[("part", "scrapes")]),
        said: summary.clone(),
    }];
    let about = format!("Scrape duration per target, {}.", query.window.text());
    Some(LeadershipSection {
        title: "Scrape health".to_owned(),
        table: Some(table),
        about,
        charts,
        said: summary,
        cites: vec![*id],
        ..LeadershipSection::default()
    })
}

/// The leader counts at the selected time, beside the signals if there are any.
fn build_ranking_section(
    analysis: &ClusterAnalysis,
    placement: &StoredPlacement,
    replicas: &ReplicaProblems,
) -> LeadershipSection {
    let Snapshot { id, at, description, distribution, .. } = &analysis.snapshot;
    let (partitions, carried) = (analysis.name_partitions(), &placement.display.sentence);
    let of_carried = placement.evidence.filter(|_| !carried.is_empty());
    let mut section = LeadershipSection {
        title: "Leaders per broker".to_owned(),
        about: format!("{partitions} led per broker, {} UTC, {description}.", at.day_time()),
        said: distribution.describe(),
        claim: draft_finding(analysis, carried),
        remarks: analysis.remarks.clone(),
        cites: std::iter::once(*id).chain(of_carried).chain(analysis.group).collect(),
        // A range reading is pinned from its history, which is what a document shows of it.
        pin: (analysis.history.as_ref().map(|history| history.id) != Some(*id)).then_some(*id),
        ..LeadershipSection::default()
    };
    add_total_remarks(&mut section, distribution, replicas);
    section.said.extend(qualify_remedy(distribution).map(|caveat| format!(" {caveat}")));
    let (mut table, names): (Table, Vec<String>) = match &analysis.ranking {
        Some(ranked) => {
            add_ranking(&mut section, analysis, ranked);
            (
                build_ranking_table(distribution, ranked),
                ranked.rows.iter().map(|row| row.broker.short_name()).collect(),
            )
        }
        None => (
            distribution.table(),
            distribution.counts().brokers.iter().map(Broker::short_name).collect(),
        ),
    };
    section.cites.extend(add_missing_followers(&mut table, &names, replicas));
    let chart = SectionChart {
        title: String::new(),
        query: analysis.build_query_string(&[("part", "ranking")]),
        said: section.said.clone(),
    };
    LeadershipSection { table: Some(table), charts: vec![chart], ..section }
}

/// Names the inferred counts, and the partitions without a leader that the total leaves out.
fn add_total_remarks(
    section: &mut LeadershipSection,
    distribution: &Distribution,
    replicas: &ReplicaProblems,
) {
    let inferred = distribution.counts().brokers.iter().filter(|broker| has_inferred_zero(broker));
    section
        .remarks
        .extend(explain_inferred_zeros(inferred.map(|broker| distribution.label(broker))));
    if let (None, Some((id, count))) = (distribution.counts().no_leader, &replicas.leaderless) {
        let caveat = if replicas.is_unverified_zero { " (an unverified zero)" } else { "" };
        let count = count.text();
        section.remarks.push(format!("{id} reports {count} partitions without a leader{caveat}."));
        section.cites.push(*id);
    }
}

fn add_ranking(
    section: &mut LeadershipSection,
    analysis: &ClusterAnalysis,
    ranked: &RankedBrokers,
) {
    section.title = ranked.title(analysis.snapshot.at);
    section.said = format!("{} {}", section.said, ranked.sentence);
    section.cites.push(ranked.id);
    section.cites.extend(ranked.secondary);
    section.cites.extend(analysis.names.filter(|names| *names != analysis.snapshot.id));
}

fn build_ranking_table(distribution: &Distribution, ranked: &RankedBrokers) -> Table {
    let brokers: Vec<&Broker> = ranked.rows.iter().map(|row| &row.broker).collect();
    let has_replicas = brokers.iter().any(|broker| broker.replicas.is_some());
    let has_in_sync = brokers.iter().any(|broker| broker.in_sync.is_some());
    let ratio = distribution.totals().map_or_else(
        || "ratio".to_owned(),
        |totals| format!("ratio to {:.0}", totals.even_share()),
    );
    let mut columns = vec![
        Column::new("broker", ColumnRole::Key),
        Column::new("led", ColumnRole::Count),
        Column::new(ratio, ColumnRole::Value),
    ];
    columns.extend(has_replicas.then(|| Column::new("following", ColumnRole::Count)));
    columns.extend(has_in_sync.then(|| Column::new("in sync", ColumnRole::Count)));
    columns
        .extend([Column::new("state", ColumnRole::Key), Column::new("measured", ColumnRole::Key)]);
    let row = |RankedRow { broker, condition, measured, .. }: &RankedRow| {
        let mut cells = vec![
            Cell::Text(broker.short_name()),
            Cell::count(broker.led),
            distribution.ratio_cell(broker),
        ];
        cells.extend(has_replicas.then(|| Cell::count(broker.following())));
        cells.extend(has_in_sync.then(|| Cell::count(broker.in_sync)));
        cells.extend([
            Cell::Text(condition.map_or("unknown", Condition::label).to_owned()),
            Cell::Text(measured.clone()),
        ]);
        cells
    };
    let mut table = Table { columns, rows: ranked.rows.iter().map(row).collect(), total: None };
    distribution.append_sample_columns(&mut table, &brokers);
    table
}

/// Adds each broker's missing followers to the table, if known. Returns the evidence used.
fn add_missing_followers(
    table: &mut Table,
    brokers: &[String],
    replicas: &ReplicaProblems,
) -> Option<EvidenceId> {
    let missing_followers = replicas.missing_followers.as_ref()?;
    table.columns.push(Column::new(missing_followers.missing.label(), ColumnRole::Count));
    for (index, row) in table.rows.iter_mut().enumerate() {
        let count = brokers.get(index).and_then(|broker| missing_followers.count_for(broker));
        row.push(count.map_or(Cell::None, |count| Cell::Number(count.clone())));
    }
    Some(missing_followers.id)
}

/// Leadership changes between two snapshots.
fn build_change_section(one: &Snapshot, other: &Snapshot) -> LeadershipSection {
    let (from, to) = if one.at <= other.at { (one, other) } else { (other, one) };
    let (before, after) = (from.distribution.counts(), to.distribution.counts());
    let mut cites = vec![from.id];
    if to.id != from.id {
        cites.push(to.id);
    }
    let about = format!(
        "From {} UTC ({}) to {} UTC ({}).",
        from.at.day_time(),
        from.id,
        to.at.day_time(),
        to.id
    );
    let sums = match [from, to].map(|side| side.distribution.totals().map(Totals::led)) {
        [Some(before), Some(after)] => {
            format!("{before} partitions had a leader before, {after} after.")
        }
        _ => "Not enough data to compare the totals.".to_owned(),
    };
    let (summary, table) = match (&from.partitions, &to.partitions) {
        (Some(before), Some(after)) => {
            let moved = moved(before, after);
            let brokers = || {
                from.distribution.counts().brokers.iter().chain(&to.distribution.counts().brokers)
            };
            let name = |id: &str| {
                brokers()
                    .find(|broker| broker.id == id)
                    .map_or_else(|| id.to_owned(), Broker::short_name)
            };
            let leader_cell = |leader: Option<&str>| {
                Cell::Text(leader.map_or_else(|| "no leader".to_owned(), name))
            };
            let rows = moved.iter().map(|one| {
                let partition = Cell::count(Some(one.partition.into()));
                vec![
                    Cell::Text(one.topic.to_owned()),
                    partition,
                    leader_cell(one.from),
                    leader_cell(one.to),
                ]
            });
            let columns = ["topic", "partition", "from", "to"]
                .map(|name| Column::new(name, ColumnRole::Key))
                .into();
            (
                format!("{} partitions changed their leader. {sums}", moved.len()),
                Table { columns, rows: rows.collect(), total: None },
            )
        }
        _ => {
            let columns = vec![
                Column::new("broker", ColumnRole::Key),
                Column::new("led before", ColumnRole::Count),
                Column::new("led after", ColumnRole::Count),
                Column::new("change", ColumnRole::Value),
            ];
            let change = |step: &kafka::Step| match (step.before, step.after) {
                (Some(before), Some(after)) => {
                    Number::parse(&format!("{:+}", i128::from(after) - i128::from(before)))
                        .map_or(Cell::None, Cell::Number)
                }
                _ => Cell::None,
            };
            let rows = steps(before, after).into_iter().map(|step| {
                let change = change(&step);
                vec![
                    Cell::Text(step.broker),
                    Cell::count(step.before),
                    Cell::count(step.after),
                    change,
                ]
            });
            let counts = "These readings only count per broker. Two outputs of kafka-topics --describe would show which partitions moved.";
            (format!("{sums} {counts}"), Table { columns, rows: rows.collect(), total: None })
        }
    };
    LeadershipSection {
        title: CHANGES_TITLE.to_owned(),
        about,
        said: summary,
        table: Some(table),
        cites,
        ..LeadershipSection::default()
    }
}
