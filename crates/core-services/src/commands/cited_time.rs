//! Reads the time of a trigger from the evidence that its finding cites.
//!
//! A cited log line or span gives its own time, and a cited change of a scan the time at which it was
//! first seen. A commit gives that of the first deploy whose listed commits include it, because the
//! time at which it was written set nothing off. For the same reason, a time in the finding's text does
//! not count if it is that of the cited commit. Times that are far apart give none.
//!
//! For example, a finding cites the diff of commit `abc1234`. A scan saw `mail` go from 1.0 to 1.1 at
//! 10:02, and the result of `log 1.0...1.1` has that commit. The trigger is at 10:02.

use super::Writer;
use crate::parsing::{
    StoredEvidence, hold_memory, parse_evidence, parse_hidden_hits, parse_response, track_reads,
};
use crate::result_views::{self, Rows, View};
use analysis::framework::views::ResultView;
use evidence::query::SCAN;
use evidence::query::code::LineKind;
use evidence::reading::{Data, Line};
use evidence::time::Micros;
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::result_views::CODE;
use ledger::model::state::State;
use scan::changes::Report;
use service_types::changes::Event;
use service_types::error::ApiError;
use services::batch::{Batch, CitedEvidence};
use std::collections::{BTreeMap, BTreeSet};

/// One change reaches the instances of a service within about this time.
const SAME_EVENT_SECS: i64 = 120;
/// Limits on the responses that one write waits for.
const MAX_CITED_RESULTS: usize = 5;
const MAX_SCANS: usize = 5;

impl Writer {
    /// Removes the time that a trigger's text mentions, if that is when its commit was made.
    pub(super) async fn drop_commit_time(
        &self,
        ledger: &LedgerId,
        state: &State,
        batch: Batch,
    ) -> Batch {
        let Some(mentioned) = batch.mentioned_time() else { return batch };
        let stored = StoredEvidence { blobs: self.bodies.as_ref(), ledger, state };
        let (times, _) =
            track_reads(hold_memory(list_commit_times(&stored, batch.undated()))).await;
        // A text may leave out the seconds.
        let is_mentioned =
            |at: &Micros| [at.secs(), at.secs() / 60 * 60].contains(&mentioned.secs());
        if times.unwrap_or_default().iter().any(is_mentioned) {
            batch.with_mentioned_time(None)
        } else {
            batch
        }
    }

    /// Evidence that cannot be read leaves the time unknown, and does not fail the write.
    pub(super) async fn find_cited_time(
        &self,
        ledger: &LedgerId,
        state: &State,
        batch: &Batch,
    ) -> Option<Micros> {
        let cited = batch.undated();
        if cited.is_empty() || batch.mentioned_time().is_some() {
            return None;
        }
        let stored = StoredEvidence { blobs: self.bodies.as_ref(), ledger, state };
        let (times, _) = track_reads(hold_memory(list_times(&stored, cited))).await;
        let times = times.ok()?;
        let first = *times.iter().min()?;
        let is_one_event = times.iter().all(|at| *at <= first.plus_secs(SAME_EVENT_SECS));
        // A source's clock may be ahead, and a step in the future would be refused.
        let has_happened = first <= state.at.max(self.clock.now());
        if is_one_event && has_happened { Some(first) } else { None }
    }
}

/// When the commits in the cited results were made.
async fn list_commit_times(
    stored: &StoredEvidence<'_>,
    cited: &[CitedEvidence],
) -> Result<Vec<Micros>, ApiError> {
    let mut results: BTreeSet<EvidenceId> = cited.iter().map(|cited| cited.id).collect();
    results.retain(|id| View::find(stored.state, *id).is_some_and(|view| view.name == CODE));
    let mut times = Vec::new();
    for id in results.into_iter().take(MAX_CITED_RESULTS) {
        let mut lines = read_lines(stored, id).await?;
        lines.retain(|line| LineKind::of(line) == LineKind::Commit);
        times.extend(lines.iter().filter_map(|line| line.at));
    }
    Ok(times)
}

async fn list_times(
    stored: &StoredEvidence<'_>,
    cited: &[CitedEvidence],
) -> Result<Vec<Micros>, ApiError> {
    let mut rows_by_result: BTreeMap<EvidenceId, BTreeSet<u32>> = BTreeMap::new();
    for CitedEvidence { id, line, .. } in cited {
        rows_by_result.entry(*id).or_default().extend(*line);
    }
    let mut times = Vec::new();
    for (id, rows) in rows_by_result.iter().take(MAX_CITED_RESULTS) {
        match list_times_of(stored, *id, rows).await {
            Ok(found) => times.extend(found),
            Err(ApiError::Missing) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(times)
}

/// `rows` is empty if the whole result is cited, which only code gives a time for.
async fn list_times_of(
    stored: &StoredEvidence<'_>,
    id: EvidenceId,
    rows: &BTreeSet<u32>,
) -> Result<Vec<Micros>, ApiError> {
    let view = View::find(stored.state, id);
    match view.map(|view| view.name) {
        Some(CODE) => list_deploy_times(stored, id, rows).await,
        _ if rows.is_empty() => Ok(Vec::new()),
        // The other rows of a scan are symptoms.
        Some(SCAN) => {
            let is_cited = |event: &Event| {
                rows.iter().any(|row| usize::try_from(*row).is_ok_and(|row| event.row == Some(row)))
            };
            let events = Report::read(stored, id).await?.list_events();
            Ok(events.into_iter().filter(is_cited).map(|event| event.at).collect())
        }
        _ => {
            let payload = result_views::load(stored, view.filter(View::is_citable)).await?;
            let mut lines = payload.map(|payload| payload.list_rows()).unwrap_or_default();
            // The number of a stored row is no position in the response.
            if lines.is_empty() && view.is_none_or(|view| view.rows != Rows::Stored) {
                lines = read_lines(stored, id).await?;
            }
            lines.retain(|line| rows.contains(&line.index));
            Ok(lines.iter().filter_map(|line| line.at).collect())
        }
    }
}

async fn read_lines(stored: &StoredEvidence<'_>, id: EvidenceId) -> Result<Vec<Line>, ApiError> {
    let lines = parse_evidence(stored.blobs, stored.ledger, stored.state, id, |record, bytes| {
        let (_, reading) = parse_response(record, bytes)?;
        match parse_hidden_hits(record, bytes, &reading.data).unwrap_or(reading).data {
            Data::Lines { lines, .. } => Some(lines),
            _ => None,
        }
    });
    lines.await
}

/// When each cited commit was first deployed. The lines of a file are no change, and have no time.
async fn list_deploy_times(
    stored: &StoredEvidence<'_>,
    id: EvidenceId,
    rows: &BTreeSet<u32>,
) -> Result<Vec<Micros>, ApiError> {
    let mut lines = read_lines(stored, id).await?;
    lines.retain(|line| {
        (rows.is_empty() || rows.contains(&line.index))
            && !matches!(LineKind::of(line), LineKind::Source | LineKind::Text)
    });
    let mut commits: BTreeSet<String> = lines.into_iter().map(|line| line.origin.0).collect();
    commits.remove("");
    let mut times = Vec::new();
    if commits.is_empty() {
        return Ok(times);
    }
    for deploy in list_deploys(stored).await? {
        let Some(list) = deploy.find_commit_list(stored.state) else { continue };
        let count = commits.len();
        for line in read_lines(stored, list).await? {
            commits.remove(&line.origin.0);
        }
        if commits.len() < count {
            times.push(deploy.at);
        }
    }
    Ok(times)
}

/// Those of the latest scans, oldest first, so that a release precedes its rollback.
async fn list_deploys(stored: &StoredEvidence<'_>) -> Result<Vec<Event>, ApiError> {
    let state = stored.state;
    let is_scan = |id: &EvidenceId| {
        View::find(state, *id).is_some_and(|view| view.name == SCAN) && !state.is_retracted(*id)
    };
    let scans: Vec<EvidenceId> =
        state.evidence.keys().rev().copied().filter(is_scan).take(MAX_SCANS).collect();
    let mut events = Vec::new();
    for id in scans {
        match Report::read(stored, id).await {
            Ok(report) => events.extend(report.list_events()),
            Err(ApiError::Missing) => {}
            Err(error) => return Err(error),
        }
    }
    events.retain(|event| event.find_revisions().is_some());
    events.sort_by_key(|event| event.at);
    Ok(events)
}
