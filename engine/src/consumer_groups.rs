//! The Consumer groups page, from kafka_exporter's metrics or from CLI output.

mod exporter;
mod present;
mod query;

use crate::Engine;
use crate::charts::parse_evidence;
use crate::clusters::find_other_clusters;
use crate::files::captured_at;
use crate::selection::{format_label, parse_evidence_id};
use analysis::Report;
use analysis::groups::Group;
use api::charts::ChartCard;
use api::consumer_groups::{ConsumerGroupsPage, ConsumerGroupsParams};
use api::error::ApiError;
use api::records::Choice;
use evidence::time::Micros;
use ledger::event::Pin;
use ledger::id::{AnyId, EvidenceId, LedgerId};
use ledger::state::{Evidence, EvidenceKind, Progress, State};
use ledger::view::chip::chip;
use std::cmp::Reverse;

/// Starts the view of a pinned chart of this page.
pub(crate) const GROUPS_VIEW: &str = "groups=";

/// The groups in one piece of evidence.
struct Reading {
    id: EvidenceId,
    at: Micros,
    origin: &'static str,
    groups: Vec<Group>,
    /// Whether a partition without a committed offset really has none.
    shows_commits: bool,
    /// A sentence that qualifies a member count of zero; may be empty.
    member_caveat: &'static str,
    warnings: Vec<String>,
}

impl Engine {
    pub(crate) async fn consumer_groups_page(
        &self,
        ledger: &LedgerId,
        state: &State,
        params: ConsumerGroupsParams,
    ) -> Result<ConsumerGroupsPage, ApiError> {
        let choices = self.list_group_evidence(ledger, state).await;
        let newest = choices.first().map(|choice| choice.id);
        let selected = parse_evidence_id(&params.of, "consumer groups")?.or(newest);
        let history = find_history(state, selected);
        let ids = selected.into_iter().chain(history).map(AnyId::from);
        let chips = ids.filter_map(|id| Some((id, chip(state, id)?))).collect();
        let mut page = ConsumerGroupsPage { choices, history, chips, ..Default::default() };
        let Some(id) = selected else { return Ok(page) };
        let record = state.evidence.get(&id).ok_or(ApiError::Missing)?;
        page.params.of = id.to_string();
        match self.read_groups(ledger, state, record).await {
            Ok(reading) => {
                let requested = reading.groups.iter().find(|group| group.name == params.group);
                if let Some(group) = requested.or(reading.groups.first()) {
                    page.params.group.clone_from(&group.name);
                    page.snapshot = Some(reading.to_snapshot(record.stream.clone(), group));
                }
                page.warnings = reading.warnings;
            }
            Err(ApiError::Missing) => {}
            Err(error) => return Err(error),
        }
        page.warnings.extend(page.snapshot.is_none().then(|| explain_absence(record)));
        page.warnings.extend((!is_active(state, id)).then(|| format!("{id} was retracted.")));
        Ok(page)
    }

    pub(crate) async fn build_groups_card(
        &self,
        ledger: &LedgerId,
        state: &State,
        pin: &Pin,
    ) -> Option<ChartCard> {
        let reading =
            self.read_groups(ledger, state, state.evidence.get(&pin.evidence)?).await.ok()?;
        reading.charts().into_iter().find(|card| card.links.pin == *pin)
    }

    /// Newest first. Failed queries are included, so that older data never stands in for them.
    async fn list_group_evidence(&self, ledger: &LedgerId, state: &State) -> Vec<Choice> {
        let mut files = self.analyze_files(ledger, state).await;
        files.retain(|(_, analysis)| matches!(analysis.report, Report::Groups(_)));
        let records = state.primary_evidence().rev().filter(|record| {
            is_active(state, record.id)
                && (exporter::is_snapshot(record) || files.iter().any(|(id, _)| *id == record.id))
        });
        records.map(|record| Choice { id: record.id, words: format_label(record) }).collect()
    }

    /// Sorts the groups by lag, the most first.
    async fn read_groups(
        &self,
        ledger: &LedgerId,
        state: &State,
        record: &Evidence,
    ) -> Result<Reading, ApiError> {
        let id = record.id;
        let mut reading = if let EvidenceKind::Run(_) = record.what {
            parse_evidence(self.bodies.as_ref(), ledger, state, id, exporter::read).await?
        } else {
            let analysis = self.analyze_file(ledger, state, id).await?;
            let Report::Groups(output) = &analysis.report else { return Err(ApiError::Missing) };
            let captured = captured_at(state, record);
            Reading {
                id,
                at: captured.unwrap_or(record.recorded.at),
                origin: captured.map_or("CLI output, dated when it was added", |_| "CLI output"),
                groups: output.groups.clone(),
                shows_commits: true,
                member_caveat: "",
                warnings: [output.errors.clone(), analysis.warnings.clone()].concat(),
            }
        };
        reading.warnings.sort();
        reading.warnings.dedup();
        reading.groups.sort_by_cached_key(|group| Reverse(group.total_lag()));
        Ok(reading)
    }
}

/// The newest evidence of lag over time in the selected evidence's cluster.
fn find_history(state: &State, selected: Option<EvidenceId>) -> Option<EvidenceId> {
    let others = selected.map(|id| find_other_clusters(state, id)).unwrap_or_default();
    let records = state.primary_evidence().rev().filter(|record| exporter::is_history(record));
    records.map(|record| record.id).find(|id| is_active(state, *id) && !others.contains(id))
}

fn explain_absence(record: &Evidence) -> String {
    let id = record.id;
    let EvidenceKind::Run(run) = &record.what else {
        return format!("{id} lists no consumer groups.");
    };
    match &run.progress {
        Progress::Pending => format!("{id} is still running."),
        Progress::Answered(answer) if answer.summary.reason.is_some() => {
            format!("The query {id} failed: {}.", answer.summary.headline.text)
        }
        _ => {
            format!("{id} has no consumer group data for {} UTC.", run.query.window.end.day_time())
        }
    }
}

fn is_active(state: &State, id: EvidenceId) -> bool {
    !state.fallen.contains_key(&id.into())
}
