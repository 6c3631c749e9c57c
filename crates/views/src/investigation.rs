//! Summarizes an investigation across all its streams: the impact and status, the remaining
//! hypotheses, the actions, and the latest findings and timeline entries.

use crate::action::{self, ActionRow, actions};
use crate::chip::Chips;
use crate::context::{ReferencedIds, ViewContext};
use crate::contradiction::{self, ContradictionRow, contradictions};
use crate::finding::{FindingRow, finding_row};
use crate::hypothesis::{HypothesisRow, NextQuestion, collect_ids, live_rows, next_question};
use crate::note::{NoteView, build_note};
use crate::parts::{Person, RetractionRow, RetractionWarning, count};
use crate::pass_summary::{PassDraft, pass_draft};
use crate::stream::{StreamCard, stream_card};
use crate::timeline_entry::{TimelineEntryView, list_timeline_entries};
use evidence::time::Micros;
use ledger::id::ActorId;
use ledger::model::actor::Names;
use ledger::model::state::{AuthoredText, State};
use ledger::text::Prose;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct InvestigationView {
    pub impact: Option<WrittenView>,
    /// The latest status summary, which says where things stand.
    pub stand: Option<WrittenView>,
    /// In opening order.
    pub streams: Vec<StreamCard>,
    /// The newest part of the running note.
    pub note: NoteView,
    /// The latest findings, newest first.
    pub findings: Vec<FindingRow>,
    /// The latest retractions, newest first.
    pub retractions: Vec<RetractionRow>,
    /// The hypotheses that may still be the cause.
    pub hypotheses: Vec<HypothesisRow>,
    /// The open question that is recommended next, to tell the hypotheses apart or refute one.
    pub next: Option<NextQuestion>,
    /// Unexplained contradictions, oldest first.
    pub contradictions: Vec<ContradictionRow>,
    /// Undecided actions first.
    pub actions: Vec<ActionRow>,
    /// The latest timeline entries, newest first. "Moment" is the serialized name for an entry.
    pub moments: Vec<TimelineEntryView>,
    pub retraction_count: u32,
    /// The prefilled summary of the current pass, which is one round of questions. `None` unless a
    /// pass is in progress.
    pub draft: Option<PassDraft>,
    /// The median time for which a claim stood before it was retracted, in microseconds. `None` if
    /// nothing was retracted.
    pub median_stood_us: Option<i64>,
    /// Previews for everything except the note, which has its own.
    pub chips: Chips,
}

/// The latest version of a text, with its author.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WrittenView {
    pub text: Prose,
    pub by: Person,
    pub at: Micros,
    /// Number of versions, including the current one.
    pub versions: u32,
    /// Set if this depends on a retracted claim.
    pub marked: Option<RetractionWarning>,
}

/// Applies separately to findings, retractions and timeline entries.
const MAX_RECENT_ITEMS: usize = 8;

/// Keeps stepping through history fast. The post-mortem contains the full note.
const MAX_NOTE_ENTRIES: usize = 20;

pub fn investigation_view(state: &State, names: &Names, viewer: &ActorId) -> InvestigationView {
    let context = ViewContext::new(state, names, viewer);
    let impact = written_view(&context, &state.impact);
    let status_summary = written_view(&context, &state.stand);
    let streams: Vec<StreamCard> =
        state.streams.iter().map(|stream| stream_card(&context, stream)).collect();
    let mut newest: Vec<_> = state.findings.values().collect();
    newest.sort_by_key(|finding| std::cmp::Reverse(finding.recorded.seq));
    let findings: Vec<FindingRow> = newest
        .into_iter()
        .take(MAX_RECENT_ITEMS)
        .map(|finding| finding_row(&context, finding))
        .collect();
    let mut newest: Vec<_> = state.retractions.values().collect();
    newest.sort_by_key(|retraction| std::cmp::Reverse(retraction.stamp.seq));
    let retractions: Vec<RetractionRow> = newest
        .into_iter()
        .filter_map(|retraction| context.retraction_row(retraction))
        .take(MAX_RECENT_ITEMS)
        .collect();
    let mut entries = list_timeline_entries(state, names, viewer);
    let older = entries.len().saturating_sub(MAX_RECENT_ITEMS);
    let entries: Vec<TimelineEntryView> = entries.split_off(older).into_iter().rev().collect();

    let hypotheses = live_rows(&context);
    let next = next_question(&context);
    let mut contradictions = contradictions(&context);
    contradictions.retain(|row| row.explained.is_none());

    let mut referenced = ReferencedIds::default();
    for row in &hypotheses {
        collect_ids(row, &mut referenced);
    }
    if let Some(next) = &next {
        referenced.ids(&[next.question]);
        referenced.text(&next.text);
    }
    let actions = actions(&context);
    for row in &actions {
        action::collect_ids(row, &mut referenced);
    }
    for row in &contradictions {
        contradiction::collect_ids(row, &mut referenced);
    }
    for entry in &entries {
        referenced.text(&entry.text);
    }
    for written in [&impact, &status_summary].into_iter().flatten() {
        referenced.text(&written.text);
        referenced.warning(written.marked.as_ref());
    }
    for row in streams.iter().flat_map(|card| &card.open) {
        referenced.ids(&[row.id]);
        referenced.text(&row.text);
    }
    for row in &findings {
        referenced.ids(&[row.id]);
        referenced.text(&row.text);
    }
    for row in &retractions {
        referenced.retraction(row);
    }
    InvestigationView {
        impact,
        stand: status_summary,
        streams,
        note: build_note(&context, MAX_NOTE_ENTRIES),
        findings,
        retractions,
        hypotheses,
        next,
        contradictions,
        actions,
        moments: entries,
        draft: state.passes.last().filter(|pass| pass.ended.is_none()).map(|_| pass_draft(state)),
        retraction_count: count(state.retractions.len()),
        median_stood_us: median(
            state.retractions.values().map(|retraction| retraction.stood_us).collect(),
        ),
        chips: context.chips(&referenced),
    }
}

pub(super) fn written_view(
    context: &ViewContext<'_>,
    versions: &[Arc<AuthoredText>],
) -> Option<WrittenView> {
    Some(version_view(context, versions.last()?, count(versions.len())))
}

pub(super) fn version_view(
    context: &ViewContext<'_>,
    latest: &AuthoredText,
    versions: u32,
) -> WrittenView {
    WrittenView {
        text: Prose(latest.text.clone()),
        by: context.person(&latest.stamp.by),
        at: latest.stamp.at,
        versions,
        marked: context.impact.for_citations(context.state, &latest.cites),
    }
}

/// The median of durations in microseconds, rounded towards zero.
#[expect(clippy::cast_possible_truncation, reason = "it lies between two of the values")]
pub fn median(values: Vec<i64>) -> Option<i64> {
    let mut values: Vec<f64> = values.into_iter().map(|value| value as f64).collect();
    evidence::values::statistics::median(&mut values).map(|median| median as i64)
}
