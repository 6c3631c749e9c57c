//! Selects and captions the charts.

use super::Block;
use super::evidence_list::{describe_outcome, format_window, title_of};
use super::sections::prose;
use evidence::reading::Summary;
use evidence::time::Window;
use ledger::id::{AnyId, EvidenceId};
use ledger::model::event::Material;
use ledger::model::state::{Action, Evidence, EvidenceKind, State};
use ledger::rules::action_status::{ActionStatus, judge_action};
use ledger::rules::{
    ImpactPeriod, find_impact_span, list_fixes, list_impact_periods, supporting_results,
    symptom_results,
};
use ledger::text::{Prose, code_span, escape_markdown};
use views::context::describe_result;
use views::proof::ProofRequest;

/// The chart on page one, which should show the impact over time: the alert's chart, or else a
/// pinned one, or else the effect of an action that helped, or else the symptom or the cause. A result
/// that spans the impact comes before an effect that shows only a small part of it.
pub(super) fn choose_key_chart(state: &State) -> Option<ProofRequest> {
    let first_over_time = |ids: Vec<EvidenceId>| {
        ids.into_iter().find(|id| is_over_time(state, *id)).map(ProofRequest::KeyChart)
    };
    let alert_chart = choose_alert_chart(state);
    first_over_time(alert_chart.into_iter().chain(list_pinned(state)).collect())
        .or_else(|| first_over_time(list_spanning_results(state)))
        .or_else(|| Some(ProofRequest::Effect(find_measured_fix(state)?.id)))
        .or_else(|| first_over_time(symptom_results(state)))
        .or_else(|| first_over_time(supporting_results(state)))
}

/// The impact can begin before the alert's chart, and the look-back then shows more of them.
fn choose_alert_chart(state: &State) -> Option<EvidenceId> {
    let periods = list_impact_periods(state).into_iter().filter_map(ImpactPeriod::to_window);
    let periods: Vec<Window> = periods.collect();
    let lookback = state.find_lookback().and_then(|lookback| lookback.chart);
    let fullest = state.find_fullest_alert_chart()?;
    // Of equal charts, the last one wins.
    let charts = lookback.into_iter().chain(state.list_alert_charts()).chain([fullest]);
    charts.max_by_key(|id| {
        periods.iter().filter(|period| measure_overlap(state, *id, **period) > 0).count()
    })
}

/// The results that cover most of the impact and show the symptom or an action's metric, the fullest
/// first. Empty if the effect of the fix covers most of it too.
fn list_spanning_results(state: &State) -> Vec<EvidenceId> {
    let Some(span) = find_impact_span(state) else { return Vec::new() };
    let covers_most = |id: &EvidenceId| 2 * measure_overlap(state, *id, span) > span.secs();
    let effect = find_measured_fix(state).and_then(|fix| fix.measured.as_ref());
    if effect.is_some_and(|(_, before, _)| covers_most(&before.evidence)) {
        return Vec::new();
    }
    let is_measured = |id: &EvidenceId| {
        let query = state.find_run(*id).map(|run| run.query.ask.text());
        let mut metrics = measured_actions(state).filter_map(|action| action.expects.as_ref());
        metrics.any(|(_, metric)| Some(metric.ask.text()) == query)
    };
    let mut results = symptom_results(state);
    results.extend(state.evidence.keys().copied().filter(is_measured));
    results.retain(covers_most);
    results.sort_by_key(|id| -measure_overlap(state, *id, span));
    results
}

/// In seconds. It is not positive if the query of `id` lies outside `time`.
fn measure_overlap(state: &State, id: EvidenceId, time: Window) -> i64 {
    let queried = state.find_run(id).map(|run| run.query.window);
    queried
        .map_or(0, |window| window.end.min(time.end).secs() - window.start.max(time.start).secs())
}

pub(super) fn is_over_time(state: &State, id: EvidenceId) -> bool {
    let summary = state.evidence.get(&id).and_then(|record| record.summary());
    !state.is_retracted(id)
        && summary.is_some_and(|summary| summary.series > 0 && summary.items > summary.series)
}

/// The evidence that is pinned to the post-mortem, then to the overview. It may repeat.
pub(super) fn list_pinned(state: &State) -> Vec<EvidenceId> {
    let is_added = |id: &EvidenceId| state.pinned.contains(&(*id).into());
    let on_overview = || state.overview_pins.iter().rev().map(|pin| pin.evidence);
    let on_both = on_overview().filter(is_added);
    on_both.chain(state.evidence.keys().copied().filter(is_added)).chain(on_overview()).collect()
}

fn find_measured_fix(state: &State) -> Option<&Action> {
    let fixes = if state.is_first_edition() { Vec::new() } else { list_fixes(state) };
    let helped = measured_actions(state).filter(|action| {
        let verdict = judge_action(state, action);
        verdict.status == ActionStatus::Improved && verdict.is_measured_on(action)
    });
    helped.max_by_key(|action| fixes.iter().any(|fix| fix.id == action.id))
}

pub(super) fn first_chart(state: &State, ids: Vec<EvidenceId>) -> Option<Block> {
    ids.into_iter().find_map(|id| {
        let record = state.evidence.get(&id).filter(|_| !state.is_retracted(id))?;
        let summary = record.summary()?;
        (summary.series > 0 && has_several_values(summary)).then(|| plot_evidence(state, record))
    })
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
            // Log patterns are stored as separate rows, so `summary.items` does not count them.
            let has_rows = summary.items == 0 && state.find_stored_rows(id).is_some();
            summary.series == 0 && (has_lines || has_rows)
        }),
    })
}

pub(super) fn measured_actions(state: &State) -> impl DoubleEndedIterator<Item = &Action> {
    let actions = state.actions.values().map(|action| &**action);
    actions.filter(|action| action.measured.is_some() && !state.is_retracted(action.id))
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

fn chart(of: impl Into<AnyId>, caption: String) -> Block {
    Block::Chart { of: of.into(), caption: Prose(caption) }
}
