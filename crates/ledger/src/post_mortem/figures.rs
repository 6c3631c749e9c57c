//! Selects and captions the charts.

use super::Block;
use super::evidence_list::{attachment, describe_outcome, format_window, title_of};
use super::format::single_line;
use super::sections::prose;
use crate::id::{AnyId, EvidenceId};
use crate::state::{Action, Evidence, EvidenceKind, State};
use crate::text::Prose;
use crate::view::action_list::{ActionStatus, action_status, describe_status};
use crate::view::context::describe_result;
use evidence::reading::Summary;

/// The chart on page one: a pinned chart, or else an action that helped, or else a cited query.
pub(super) fn lead_chart(state: &State) -> Option<Block> {
    let plot = |id: EvidenceId| {
        let record = state.evidence.get(&id).filter(|_| state.retraction_of(id).is_none())?;
        let summary = record.summary()?;
        (summary.series > 0 && has_several_values(summary)).then(|| plot_evidence(state, record))
    };
    let is_pinned = |id: &EvidenceId| state.pinned.contains(&(*id).into());
    let on_overview = || state.overview_pins.iter().rev().map(|pin| pin.evidence);
    let all = || state.evidence.keys().copied();
    let helped = |action: &&Action| action_status(state, action).0 == ActionStatus::Improved;
    let is_cited = |id: &EvidenceId| {
        let mut citing = state.cited_by.get(&(*id).into()).into_iter().flatten();
        citing.any(|item| !state.fallen.contains_key(item))
    };
    let mut pinned =
        on_overview().filter(is_pinned).chain(all().filter(is_pinned)).chain(on_overview());
    pinned
        .find_map(plot)
        .or_else(|| Some(plot_action(state, measured_actions(state).rfind(helped)?)))
        .or_else(|| all().filter(is_cited).find_map(plot))
}

/// The measured actions and pinned evidence, except for the chart on page one.
pub(super) fn list_other_charts(state: &State) -> Vec<Block> {
    let pinned = state.evidence.values().filter(|record| state.pinned.contains(&record.id.into()));
    let mut blocks: Vec<Block> =
        measured_actions(state).map(|action| plot_action(state, action)).collect();
    blocks.extend(
        pinned
            .filter(|record| attachment(state, record).is_none())
            .map(|record| plot_evidence(state, record)),
    );
    let lead = lead_chart(state);
    blocks.retain(|block| Some(block) != lead.as_ref());
    blocks
}

fn measured_actions(state: &State) -> impl DoubleEndedIterator<Item = &Action> {
    let actions = state.actions.values().map(|action| &**action);
    actions.filter(|action| action.measured.is_some() && state.retraction_of(action.id).is_none())
}

fn has_several_values(summary: &Summary) -> bool {
    summary.series > 1 || summary.items > 1
}

/// A single value needs no chart, so it becomes a sentence.
fn plot_evidence(state: &State, record: &Evidence) -> Block {
    let (id, title) = (record.id, title_of(state, record));
    let EvidenceKind::Run(run) = &record.what else {
        return chart(id, format!("**{title}** ({id})"));
    };
    let caption = format!("**{title}**, {} ({id})", format_window(run.query.window));
    let with_outcome = format!("{caption}: {}", describe_outcome(state, record));
    if !record.summary().is_some_and(has_several_values) {
        return prose(with_outcome);
    }
    chart(
        id,
        if describe_result(state, record).missing.is_empty() { caption } else { with_outcome },
    )
}

fn plot_action(state: &State, action: &Action) -> Block {
    let title = single_line(state.title(action.id).unwrap_or(&action.text));
    let outcome = describe_status(state, action);
    chart(
        action.id,
        format!(
            "**Before and after:** {} ({}). {outcome}.",
            title.trim_end_matches('.'),
            action.id
        ),
    )
}

fn chart(of: impl Into<AnyId>, caption: String) -> Block {
    Block::Chart { of: of.into(), caption: Prose(caption) }
}
