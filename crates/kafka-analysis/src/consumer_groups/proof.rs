//! The rows of the Consumer groups page that prove a claim.

use super::present::{group_table, member_table, partition_table};
use super::trends::Snapshot;
use super::{NAME, Reading, exporter, read_groups};
use analysis::framework::proofs::{
    MAX_CITED_ROWS, TitledTable, Wording, find_settings, list_cited,
};
use analysis::framework::registry::Context;
use evidence::query::promql;
use ledger::claim::Claim;
use ledger::model::state::{Evidence, State};
use service_types::consumer_groups::GroupsTable;
use std::collections::BTreeMap;
use views::proof::{Proof, ProofContent, TableProof};

/// The snapshot that the claim rests on. A query of one metric has a chart of its own, so it counts
/// only if the page drafted the finding.
pub(super) fn find_snapshot<'a>(state: &'a State, claim: &'a Claim) -> Option<&'a Evidence> {
    let is_drafted = find_settings(state, claim, NAME).is_some();
    list_cited(state, claim).find(|record| match record.run() {
        Some(run) => {
            exporter::is_snapshot(record)
                && (is_drafted || promql::metric_names(run.query.ask.text()).len() > 1)
        }
        None => is_drafted,
    })
}

pub(super) async fn prove(context: &dyn Context, claim: &Claim) -> Option<Proof> {
    let state = context.evidence().state();
    let reading = read_groups(context, find_snapshot(state, claim)?).await.ok()?;
    let wording = Wording::of(state, claim);
    let selected = find_settings(state, claim, NAME).unwrap_or_default().get("group");
    let TitledTable { title, table } = choose_table(&reading, &wording, &selected);
    let mut detail = reading.at.short();
    if !reading.warnings.is_empty() {
        detail += ". May be incomplete";
    }
    Some(Proof::new(reading.id, title, detail, ProofContent::Table(wording.crop(table)?)))
}

/// The partitions or members that the claim names, or else the groups. `selected` is the group that
/// the page showed; may be empty.
fn choose_table(reading: &Reading, wording: &Wording, selected: &str) -> TitledTable {
    let Snapshot { groups, leaders, .. } = &reading.snapshot;
    let named = groups.iter().find(|group| wording.mentions(&group.name));
    let group = named.or_else(|| groups.iter().find(|group| group.name == selected));
    let details =
        group.into_iter().flat_map(|group| [partition_table(group, leaders), member_table(group)]);
    for GroupsTable { title, table, .. } in details {
        let mut detailed = TitledTable::new(&title, &table);
        if mark_named_rows(&mut detailed.table, |name| wording.mentions(name)) {
            return detailed;
        }
    }
    let table = group_table(groups, reading.shows_commits, &BTreeMap::new()).table;
    let mut groups = TitledTable::new("Consumer groups", &table);
    if !mark_named_rows(&mut groups.table, |name| wording.mentions(name)) {
        mark_named_rows(&mut groups.table, |name| name == selected);
    }
    groups
}

/// Marks the first rows whose first cell is such a name, and returns whether there are any.
fn mark_named_rows(table: &mut TableProof, is_named: impl Fn(&str) -> bool) -> bool {
    let rows = table.rows.iter_mut();
    let named = rows.filter(|row| row.cells.first().is_some_and(|name| is_named(name)));
    for row in named.take(MAX_CITED_ROWS) {
        row.is_cited = true;
    }
    table.rows.iter().any(|row| row.is_cited)
}
