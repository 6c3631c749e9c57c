//! Selects and captions the charts.

use super::Block;
use super::evidence_list::{attachment, describe_outcome, format_window, title_of};
use super::format::single_line;
use super::sections::prose;
use crate::event::Material;
use crate::id::{AnyId, EvidenceId};
use crate::rules::{supporting_results, symptom_results};
use crate::state::{Action, Evidence, EvidenceKind, State};
use crate::text::{Prose, code_span, escape_markdown};
use crate::view::action_list::{ActionStatus, action_status, describe_status};
use crate::view::context::describe_result;
use evidence::reading::{Headline, Summary};

/// The chart on page one: a pinned chart, or else an action that helped, or else the symptom.
pub(super) fn lead_chart(state: &State) -> Option<Block> {
    let is_added = |id: &EvidenceId| state.pinned.contains(&(*id).into());
    let on_overview = || state.overview_pins.iter().rev().map(|pin| pin.evidence);
    let helped = |action: &&Action| action_status(state, action).0 == ActionStatus::Improved;
    let pinned = on_overview().filter(is_added);
    let pinned = pinned.chain(state.evidence.keys().copied().filter(is_added)).chain(on_overview());
    first_chart(state, pinned.collect())
        .or_else(|| Some(plot_action(state, measured_actions(state).rfind(helped)?)))
        .or_else(|| first_chart(state, symptom_results(state)))
        .or_else(|| first_chart(state, supporting_results(state)))
}

pub(super) fn first_chart(state: &State, ids: Vec<EvidenceId>) -> Option<Block> {
    ids.into_iter().find_map(|id| {
        let record = state.evidence.get(&id).filter(|_| state.retraction_of(id).is_none())?;
        let summary = record.summary()?;
        (summary.series > 0 && has_several_values(summary)).then(|| plot_evidence(state, record))
    })
}

/// The measured actions, and the evidence that is pinned to the post-mortem or the overview.
pub(super) fn list_charts(state: &State) -> Vec<Block> {
    let pinned = state.evidence.values().filter(|record| is_pinned(state, record.id));
    let pinned = pinned.filter(|record| attachment(state, record).is_none());
    let actions = measured_actions(state).map(|action| plot_action(state, action));
    actions.chain(pinned.map(|record| plot_evidence(state, record))).collect()
}

fn is_pinned(state: &State, id: EvidenceId) -> bool {
    state.pinned.contains(&id.into()) || state.overview_pins.iter().any(|pin| pin.evidence == id)
}

/// Whether the evidence is shown as text: pasted text, code, and the lines or rows of a result
/// whose chart is not pinned.
pub(super) fn is_quoted(state: &State, id: EvidenceId) -> bool {
    state.evidence.get(&id).is_some_and(|record| match &record.what {
        EvidenceKind::Material { material, raw, .. } => {
            raw.is_some() && !matches!(material, Material::File { .. } | Material::Picture { .. })
        }
        EvidenceKind::Run(_) => record.summary().is_some_and(|summary| {
            let has_lines = summary.items > 0 && !is_pinned(state, id);
            // Patterns are stored rows, and no lines of the response.
            let has_rows = summary.items == 0 && state.find_stored_rows(id).is_some();
            summary.series == 0 && (has_lines || has_rows)
        }),
    })
}

fn measured_actions(state: &State) -> impl DoubleEndedIterator<Item = &Action> {
    let actions = state.actions.values().map(|action| &**action);
    actions.filter(|action| action.measured.is_some() && state.retraction_of(action.id).is_none())
}

fn has_several_values(summary: &Summary) -> bool {
    summary.series > 1 || summary.items > 1
}

/// A single value needs no chart, so it becomes a sentence.
pub(super) fn plot_evidence(state: &State, record: &Evidence) -> Block {
    let (id, title) = (record.id, title_of(state, record));
    let EvidenceKind::Run(run) = &record.what else {
        return chart(id, format!("**{title}** ({id})"));
    };
    let index = run.query.ask.index().filter(|index| !title.contains(&escape_markdown(index)));
    let index = index.map(|index| format!(" in {}", code_span(index)));
    let window = (!run.query.ask.is_timeless()).then(|| format_window(run.query.window));
    let window = window.map(|text| format!(", {text}")).unwrap_or_default();
    let caption = format!("**{title}**{}{window} ({id})", index.unwrap_or_default());
    let with_outcome = format!("{caption}: {}", describe_outcome(state, record));
    if is_quoted(state, id) {
        return chart(id, with_outcome);
    }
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

/// The metric of an action and its medians, as a sentence. `None` if it has several series.
pub(super) fn describe_medians(state: &State, action: &Action) -> Option<String> {
    let (_, before, after) = action.measured.as_ref()?;
    let record = state.evidence.get(&after.evidence)?;
    let unit = describe_result(state, record).headline.unit;
    let format = |median: &str| Headline::new(median, unit.as_str()).rounded().phrase();
    let is_known =
        before.series.len() <= 1 && !before.median.is_empty() && !after.median.is_empty();
    let (title, from, to) =
        (title_of(state, record), format(&before.median), format(&after.median));
    is_known.then(|| format!(" {title}: a median of {from} before, and {to} after."))
}

fn chart(of: impl Into<AnyId>, caption: String) -> Block {
    Block::Chart { of: of.into(), caption: Prose(caption) }
}
