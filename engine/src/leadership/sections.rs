//! The sections of the leadership page.

use super::super::selection::query_of;
use super::analysis::Chosen;
use super::disagreement::{self, DISAGREE};
use super::history::History;
use super::ranked::{Ranked, RankedRow};
use super::reading::Snapshot;
use super::{Loader, Replicas, Stalled};
use api::records::{LeadershipSection, SectionChart};
use evidence::kafka::{
    Broker, Condition, Distribution, Judgement, Totals, describe_scrapes, describe_stalls, moved,
    scrapes, steps,
};
use evidence::number::Number;
use evidence::query::Ask;
use evidence::reading::{Cell, Column, ColumnRole, Table};
use evidence::time::duration_text;
use ledger::id::EvidenceId;

impl Loader<'_> {
    /// The page's sections in order, with untruncated tables.
    pub(super) async fn sheets(&self, chosen: &Chosen) -> Vec<LeadershipSection> {
        let replicas = Replicas {
            leaderless: self.leaderless(chosen.of.at).await,
            lacking: self
                .lacking(chosen.of.distribution.counts(), &chosen.known, chosen.of.at)
                .await,
        };
        let mut sheets = vec![ranking_sheet(chosen, &replicas)];
        sheets.extend(chosen.with.as_ref().map(|with| change_sheet(&chosen.of, with)));
        sheets.extend(chosen.history.as_ref().map(|history| history_sheet(chosen, history)));
        let clash = disagreement::build_sheet(&chosen.of, &chosen.disagreements);
        for other in clash.iter().flat_map(|clash| clash.cites.iter().skip(1)) {
            // Their numbers differ although they are called the same.
            for sheet in sheets
                .iter_mut()
                .filter(|sheet| [Some(&chosen.of.id), Some(other)].contains(&sheet.cites.first()))
            {
                sheet.remarks.push(format!(
                    "{} and {other} disagree: see \"{DISAGREE}\" below.",
                    chosen.of.id
                ));
            }
        }
        sheets.extend(group_sheet(chosen));
        sheets.extend(clash);
        sheets.extend(scrapes_sheet(chosen));
        for (place, sheet) in sheets.iter_mut().enumerate() {
            sheet.rows = sheet.table.as_ref().map_or(0, |table| table.rows.len());
            sheet.pinned = sheet.pin.is_some_and(|id| self.state.pinned.contains(&id.into()));
            sheet.pin_shows = sheet.pin.map(|id| self.pin_shows(chosen, id)).unwrap_or_default();
            sheet.file = chosen.address(&[("sheet", &place.to_string())]);
        }
        sheets
    }

    /// Describes how a document would show pinned evidence, if that differs from the page.
    /// Documents use all topics and the default signal.
    fn pin_shows(&self, chosen: &Chosen, id: EvidenceId) -> String {
        let asked = self
            .state
            .evidence
            .get(&id)
            .and_then(|record| query_of(record))
            .map(|(query, _)| &query.ask);
        let ranked_by = chosen.ranking.as_ref().map(|ranked| ranked.id);
        let mut shows = match (asked, chosen.usual) {
            (Some(Ask::PromqlInstant { .. }), usual) if usual == ranked_by => Vec::new(),
            (Some(Ask::PromqlInstant { .. }), Some(usual)) => vec![format!("ranked by {usual}")],
            (Some(Ask::PromqlInstant { .. }), None) => vec!["without a ranking".to_owned()],
            (Some(_), _) => vec!["as lines over time in one chart".to_owned()],
            (None, _) if ranked_by.is_some() => vec!["without a ranking".to_owned()],
            (None, _) => Vec::new(),
        };
        shows.extend(
            (!chosen.ask.topics.trim().is_empty()).then(|| "with all its topics".to_owned()),
        );
        if shows.is_empty() {
            String::new()
        } else {
            format!("The post-mortem shows {id} {}.", shows.join(", "))
        }
    }
}

/// Leader counts over time, as one small chart per broker on a shared scale.
fn history_sheet(chosen: &Chosen, history: &History) -> LeadershipSection {
    let chart = |name: &str, said: &str| {
        let query = chosen.address(&[("part", "broker"), ("broker", name)]);
        SectionChart { title: name.to_owned(), query, said: said.to_owned() }
    };
    let mut remarks = Vec::new();
    let is_wider = !chosen.ask.topics.trim().is_empty() && !history.names_topics;
    if is_wider {
        remarks.push(format!(
            "{} counts all topics together, not only those chosen above.",
            history.id
        ));
    }
    remarks.push(
        "All charts have the same scale. Dashed: an even share, where the total is known. A gap: the broker did not report.".to_owned(),
    );
    let mut cites = vec![history.id];
    let mut said = String::new();
    if let Some(Stalled { id, signal, step_secs, stalls }) = &chosen.stalled {
        cites.push(*id);
        let step = duration_text(*step_secs);
        remarks.extend(
            Judgement::rule(signal)
                .map(|rule| format!("Shaded: {rule}, by {id}, a sample every {step}.")),
        );
        said = format!("{} ", describe_stalls(stalls));
    }
    let shifts: Vec<String> = history.shifts.iter().map(|at| at.short()).collect();
    said.push_str(&match shifts.as_slice() {
        [] => "No large shift of leadership.".to_owned(),
        shifts => format!("Leadership shifted at {} UTC.", shifts.join(", ")),
    });
    if !(shifts.is_empty() && chosen.marks.is_empty()) {
        remarks.push(
            "Dotted lines: leadership shifted, or something listed below happened.".to_owned(),
        );
    }
    let longest = history.silent.iter().max_by_key(|window| window.end.0 - window.start.0);
    remarks.extend(longest.map(|window| {
        let others = match history.silent.len() - 1 {
            0 => String::new(),
            1 => " and in another gap".to_owned(),
            others => format!(" and in {others} other gaps"),
        };
        let todo = if chosen.scrapes.is_some() {
            "See its scrapes below."
        } else {
            "Take a reading of its scrapes to see why."
        };
        format!(
            "Hatched: no broker reported from {}{others}, so leadership is unknown there. {todo}",
            window.text()
        )
    }));
    if chosen.unmarked > 0 {
        remarks.push(format!("Also happened, not marked: {}. See the timeline.", chosen.unmarked));
    }
    LeadershipSection {
        title: if is_wider {
            "Leaders per broker over time, all topics"
        } else {
            "Leaders per broker over time"
        }
        .to_owned(),
        about: format!("Partitions led, {}, {}.", history.window.text(), history.words),
        charts: history.brokers.iter().map(|broker| chart(&broker.name, &broker.summary)).collect(),
        said,
        remarks,
        table: Some(history.table()),
        marked: chosen.marks.clone(),
        pin: Some(history.id),
        cites,
        ..LeadershipSection::default()
    }
}

/// Leader counts per rack or node.
fn group_sheet(chosen: &Chosen) -> Option<LeadershipSection> {
    let totals = chosen.of.distribution.totals()?;
    let (table, heaviest) = (totals.group_table()?, totals.heaviest_group());
    let about =
        format!("Partitions led, {} UTC, {}.", chosen.of.at.day_time(), chosen.of.description);
    let said = heaviest.map_or_else(
        || "No rack or node has a count.".to_owned(),
        |(name, led, ratio)| format!("{name} leads {led} partitions, {ratio} of an even share. All of them need a new leader if it fails."),
    );
    Some(LeadershipSection {
        title: "By rack or node".to_owned(),
        about,
        said,
        table: Some(table),
        cites: vec![chosen.of.id],
        ..LeadershipSection::default()
    })
}

/// Scrape health during the history. Leadership is unknown where scrapes failed.
fn scrapes_sheet(chosen: &Chosen) -> Option<LeadershipSection> {
    let (id, query, series) = chosen.scrapes.as_ref()?;
    let said = describe_scrapes(&scrapes(series, query));
    let charts = vec![SectionChart {
        title: String::new(),
        query: chosen.address(&[("part", "scrapes")]),
        said: said.clone(),
    }];
    let about = format!("How long Prometheus took to scrape it, {}.", query.window.text());
    Some(LeadershipSection {
        title: "Was the source of these numbers reached?".to_owned(),
        about,
        charts,
        said,
        cites: vec![*id],
        ..LeadershipSection::default()
    })
}

/// The leader counts at the selected time, beside the signals if there are any.
fn ranking_sheet(chosen: &Chosen, replicas: &Replicas) -> LeadershipSection {
    let Snapshot { id, at, description, distribution, .. } = &chosen.of;
    let mut sheet = LeadershipSection {
        title: "Leaders per broker".to_owned(),
        about: format!("Partitions led per broker, {} UTC, {description}.", at.day_time()),
        said: distribution.describe(),
        remarks: chosen.remarks.clone(),
        cites: std::iter::once(*id).chain(chosen.group).collect(),
        // A range reading is pinned from its history, which is what a document shows of it.
        pin: (chosen.history.as_ref().map(|history| history.id) != Some(*id)).then_some(*id),
        ..LeadershipSection::default()
    };
    add_total_notes(&mut sheet, distribution, replicas);
    let (mut table, names): (Table, Vec<String>) = match &chosen.ranking {
        Some(ranked) => {
            add_ranking(&mut sheet, chosen, ranked);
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
    sheet.cites.extend(add_lacking(&mut table, &names, replicas));
    let chart = SectionChart {
        title: String::new(),
        query: chosen.address(&[("part", "ranking")]),
        said: sheet.said.clone(),
    };
    LeadershipSection { table: Some(table), charts: vec![chart], ..sheet }
}

/// Says how the total was checked, and whether it includes partitions without a leader.
fn add_total_notes(
    sheet: &mut LeadershipSection,
    distribution: &Distribution,
    replicas: &Replicas,
) {
    if distribution.totals().is_some() {
        let check = if distribution.coverage().matches_controller {
            "matches"
        } else {
            "was not checked against"
        };
        sheet.notes.push(format!("The total {check} the controller's partition count."));
    }
    match (distribution.counts().no_leader, &replicas.leaderless) {
        (Some(_), _) => {}
        (None, Some((id, count))) => {
            sheet
                .remarks
                .push(format!("{id} reports {} partitions without a leader.", count.text()));
            sheet.cites.push(*id);
        }
        (None, None) => {
            sheet.notes.push("This reading leaves out partitions without a leader.".to_owned())
        }
    }
}

fn add_ranking(sheet: &mut LeadershipSection, chosen: &Chosen, ranked: &Ranked) {
    let signals = || {
        std::iter::once((ranked.id, &ranked.signal))
            .chain(ranked.beside.iter().map(|(id, signal)| (*id, signal)))
    };
    sheet.title = ranked.title(chosen.of.at);
    sheet.said = format!("{} {}", sheet.said, ranked.sentence);
    sheet.cites.extend(signals().map(|(id, _)| id));
    sheet
        .cites
        .extend(chosen.ask.names.parse::<EvidenceId>().ok().filter(|names| *names != chosen.of.id));
    sheet.notes.extend(
        signals().filter_map(|(id, signal)| {
            Some(format!("State by {id}: {}.", Judgement::rule(signal)?))
        }),
    );
    let Some(ranking) = &ranked.ranking else { return };
    if !ranking.apart.is_empty() {
        sheet.notes.push(format!(
            "Not ranked, since only one of the two readings has them: {}.",
            ranking.apart.join(", ")
        ));
    }
    sheet.claim =
        ranking.spearman.map(|_| format!("At {} UTC: {}", chosen.of.at.short(), ranked.sentence));
}

fn build_ranking_table(distribution: &Distribution, ranked: &Ranked) -> Table {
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
fn add_lacking(table: &mut Table, brokers: &[String], replicas: &Replicas) -> Option<EvidenceId> {
    let lacking = replicas.lacking.as_ref()?;
    table.columns.push(Column::new(lacking.missing.words(), ColumnRole::Count));
    for (place, row) in table.rows.iter_mut().enumerate() {
        let count = brokers.get(place).and_then(|broker| lacking.of(broker));
        row.push(count.map_or(Cell::None, |count| Cell::Number(count.clone())));
    }
    Some(lacking.id)
}

/// Leadership changes between two snapshots.
fn change_sheet(one: &Snapshot, other: &Snapshot) -> LeadershipSection {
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
    let (said, table) = match (&from.partitions, &to.partitions) {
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
            let who = |leader: Option<&str>| {
                Cell::Text(leader.map_or_else(|| "no leader".to_owned(), name))
            };
            let rows = moved.iter().map(|one| {
                let partition = Cell::count(Some(one.partition.into()));
                vec![Cell::Text(one.topic.to_owned()), partition, who(one.from), who(one.to)]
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
            let change = |step: &evidence::kafka::Step| match (step.before, step.after) {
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
        title: "What changed between two minutes".to_owned(),
        about,
        said,
        table: Some(table),
        cites,
        ..LeadershipSection::default()
    }
}
