//! The Consumer groups page, from kafka_exporter's metrics or from CLI output.

pub(super) mod answer;
mod concentration;
mod delay;
mod exporter;
mod flow;
mod lag_title;
mod leaders;
mod live;
mod offsets;
mod present;
mod proof;
mod queries;
#[cfg(test)]
mod tests;
mod trends;

pub use lag_title::title_lag;
pub use live::LiveQueries;
pub use queries::run_queries;

use crate::clusters::find_other_clusters;
use analysis::framework::registry::{
    Analysis, BlobContent, Context, EvidenceStore, Source, with_details,
};
use analysis::framework::selection::{
    captured_at, find_impact, format_label, parse_evidence_id, query_of, series_of, step_of,
};
use async_trait::async_trait;
use evidence::display::format_value;
use evidence::time::Micros;
use file_readers::files::readers::groups::Group;
use file_readers::files::report::Report;
use flow::Comparison;
use ledger::claim::Claim;
use ledger::id::{AnyId, EvidenceId};
use ledger::model::event::Pin;
use ledger::model::state::{Evidence, EvidenceKind, Progress, State};
use ledger::rules::onset;
use service_types::analyses::{AnalysisResult, Descriptor, Draft, Params, QueryRequest};
use service_types::charts::ChartCard;
use service_types::consumer_groups::{
    ConsumerGroupsPage, ConsumerGroupsParams, ConsumerGroupsQuery,
};
use service_types::error::ApiError;
use service_types::records::{Choice, RunStarted};
use std::cmp::Reverse;
use trends::{Snapshot, Trends};
use views::chip::chip;
use views::proof::Proof;

pub const NAME: &str = "consumer_groups";

/// Starts the view of a pinned chart of this page.
pub(super) const GROUPS_VIEW: &str = "groups=";

/// The groups in one piece of evidence.
struct Reading {
    id: EvidenceId,
    at: Micros,
    origin: &'static str,
    snapshot: Snapshot,
    /// Whether a partition without a committed offset really has none.
    shows_commits: bool,
    /// A sentence that qualifies a member count of zero; may be empty.
    member_caveat: &'static str,
    warnings: Vec<String>,
}

pub struct ConsumerGroupsAnalysis;

#[async_trait]
impl Analysis for ConsumerGroupsAnalysis {
    fn describe(&self) -> Descriptor {
        Descriptor::new(NAME, "Consumer groups", "Lag and members of each group.").unlisted()
    }

    async fn run_queries(
        &self,
        source: &dyn Source,
        request: QueryRequest,
    ) -> Result<Vec<RunStarted>, ApiError> {
        let QueryRequest { stream, from, to, matchers: only, .. } = request;
        Ok(vec![run_queries(source, &ConsumerGroupsQuery { stream, from, to, only }).await?])
    }

    async fn analyze(
        &self,
        context: &dyn Context,
        params: &Params,
    ) -> Result<AnalysisResult, ApiError> {
        let params = ConsumerGroupsParams { of: params.get("of"), group: params.get("group") };
        let page = analyze(context, params).await?;
        let mut result = with_details(&page)?;
        if let Some(snapshot) = page.snapshot {
            result.drafts.push(Draft::new(snapshot.summary, snapshot.evidence, None));
        }
        Ok(result)
    }

    async fn build_pinned_card(&self, context: &dyn Context, pin: &Pin) -> Option<ChartCard> {
        let record = context.evidence().state().evidence.get(&pin.evidence);
        let record = record.filter(|_| pin.view.starts_with(GROUPS_VIEW))?;
        let reading = read_groups(context, record).await.ok()?;
        reading.charts().into_iter().find(|card| card.links.pin == *pin)
    }

    fn is_source_of(&self, state: &State, claim: &Claim) -> bool {
        proof::find_snapshot(state, claim).is_some()
    }

    async fn prove(&self, context: &dyn Context, claim: &Claim) -> Option<Proof> {
        proof::prove(context, claim).await
    }
}

pub async fn analyze(
    context: &dyn Context,
    params: ConsumerGroupsParams,
) -> Result<ConsumerGroupsPage, ApiError> {
    let state = context.evidence().state();
    let (choices, with_lag) = list_group_evidence(context).await;
    let newest = choices.first().map(|choice| choice.id);
    let requested = parse_evidence_id(&params.of, "consumer groups")?;
    let selected = requested.or(with_lag).or(newest);
    let history = find_history(state, selected);
    let ids = selected.into_iter().chain(history).map(AnyId::from);
    let chips = ids.filter_map(|id| Some((id, chip(state, id)?))).collect();
    let mut page = ConsumerGroupsPage { choices, history, chips, ..Default::default() };
    let Some(id) = selected else { return Ok(page) };
    let record = state.evidence.get(&id).ok_or(ApiError::Missing)?;
    page.params.of = id.to_string();
    match read_groups(context, record).await {
        Ok(reading) => {
            let groups = &reading.snapshot.groups;
            if let Some(furthest_behind) = groups.first() {
                let requested = groups.iter().find(|group| group.name == params.group);
                let group = requested.unwrap_or(furthest_behind);
                page.params.group.clone_from(&group.name);
                let offsets = find_offsets(state, &reading);
                let trends = match offsets {
                    Some(offsets) => {
                        read_trends(
                            context.evidence(),
                            offsets,
                            &reading.snapshot,
                            reading.at,
                            onset(state),
                        )
                        .await
                    }
                    None => Trends::default(),
                };
                let mut snapshot =
                    reading.to_snapshot(record.stream.clone(), group, &trends.delays);
                let peak = describe_peak(context, history, &reading).await;
                for sentence in
                    trends.describe(&furthest_behind.name, offsets).into_iter().chain(peak)
                {
                    snapshot.summary.push(' ');
                    snapshot.summary.push_str(&sentence);
                }
                page.snapshot = Some(snapshot);
            }
            page.warnings = reading.warnings;
        }
        Err(ApiError::Missing) => {}
        Err(error) => return Err(error),
    }
    page.warnings.extend(page.snapshot.is_none().then(|| explain_absence(record)));
    let skipped = newest.filter(|newest| requested.is_none() && *newest != id);
    page.warnings.extend(skipped.map(|newest| format!("{newest} is newer, but has no lag.")));
    page.warnings.extend((!is_active(state, id)).then(|| format!("{id} was retracted.")));
    Ok(page)
}

/// Newest first. Failed queries are included, so that older data never stands in for them.
/// Also returns the newest evidence that shows lag, unless a later query for lag has no data.
async fn list_group_evidence(context: &dyn Context) -> (Vec<Choice>, Option<EvidenceId>) {
    let state = context.evidence().state();
    let mut files = context.analyze_files().await;
    files.retain(|(_, analysis)| matches!(analysis.report, Report::Groups(_)));
    let records = state.primary_evidence_except_checks().rev().filter(|record| {
        is_active(state, record.id)
            && (exporter::is_snapshot(record) || files.iter().any(|(id, _)| *id == record.id))
    });
    let records: Vec<&Evidence> = records.map(|record| &**record).collect();
    let lists_lag = |id: EvidenceId| {
        files.iter().any(|(file, analysis)| {
            *file == id
                && matches!(&analysis.report, Report::Groups(output)
                        if output.groups.iter().any(|group| group.total_lag().is_some()))
        })
    };
    let with_lag = records
        .iter()
        .find(|record| exporter::selects_lag(record) || lists_lag(record.id))
        .filter(|record| query_of(record).is_some() || lists_lag(record.id));
    let choice = |record: &&Evidence| Choice { id: record.id, words: format_label(record) };
    (records.iter().map(choice).collect(), with_lag.map(|record| record.id))
}

/// The highest lag in the history, if it exceeds what the reading shows. Lag has often drained
/// by the time of a snapshot.
async fn describe_peak(
    context: &dyn Context,
    history: Option<EvidenceId>,
    reading: &Reading,
) -> Option<String> {
    let (id, impact) = (history?, find_impact(context.evidence().state()));
    let read = move |blob: BlobContent<'_>| exporter::find_peak(blob, impact);
    let (group, at, lag) = context.evidence().parse(id, read).await.ok()?;
    let shown = reading.snapshot.groups.first().and_then(Group::total_lag).unwrap_or(0);
    (lag > shown as f64).then(|| {
        let (lag, at) = (format_value(lag, ""), at.day_time());
        format!("Peak total lag: {group} ({lag}) at {at} UTC, from {id}.")
    })
}

/// The newest evidence of the offsets at the time of the reading.
fn find_offsets(state: &State, reading: &Reading) -> Option<EvidenceId> {
    let others = find_other_clusters(state, reading.id);
    let is_usable = |id: EvidenceId| is_active(state, id) && !others.contains(&id);
    (state.primary_evidence_except_checks())
        .rfind(|record| offsets::covers(record, reading.at) && is_usable(record.id))
        .map(|record| record.id)
}

/// Empty if the evidence of the offsets cannot be read.
async fn read_trends(
    store: &dyn EvidenceStore,
    id: EvidenceId,
    snapshot: &Snapshot,
    at: Micros,
    onset: Option<Micros>,
) -> Trends {
    let snapshot = snapshot.clone();
    let read = move |blob: BlobContent<'_>| {
        let (query, series) = series_of(blob)?;
        let comparison = Comparison { at, onset, step_secs: step_of(&query)?.into() };
        Some(Trends::measure(&series, &snapshot, comparison))
    };
    store.parse(id, read).await.unwrap_or_default()
}

/// Sorts the groups by lag, the most first.
async fn read_groups(context: &dyn Context, record: &Evidence) -> Result<Reading, ApiError> {
    let (id, state) = (record.id, context.evidence().state());
    let mut reading = if let EvidenceKind::Run(_) = record.what {
        let impact = find_impact(state);
        let read = move |blob: BlobContent<'_>| exporter::read(blob, impact);
        context.evidence().parse(id, read).await?
    } else {
        let analysis = context.analyze_file(id).await?;
        let Report::Groups(output) = &analysis.report else { return Err(ApiError::Missing) };
        let captured = captured_at(state, record);
        let warnings = [output.errors.clone(), analysis.warnings.clone()].concat();
        Reading {
            id,
            at: captured.unwrap_or(record.recorded.at),
            origin: captured.map_or("CLI output, dated when it was added", |_| "CLI output"),
            snapshot: Snapshot {
                groups: output.groups.clone(),
                omits_partitions: !warnings.is_empty(),
                ..Snapshot::default()
            },
            shows_commits: true,
            member_caveat: "",
            warnings,
        }
    };
    reading.warnings.sort();
    reading.warnings.dedup();
    reading.snapshot.groups.sort_by_cached_key(|group| Reverse(group.total_lag()));
    Ok(reading)
}

/// The newest evidence of lag over time in the selected evidence's cluster.
fn find_history(state: &State, selected: Option<EvidenceId>) -> Option<EvidenceId> {
    let others = selected.map(|id| find_other_clusters(state, id)).unwrap_or_default();
    let records =
        state.primary_evidence_except_checks().rev().filter(|record| exporter::is_history(record));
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
    !state.is_retracted(id)
}
