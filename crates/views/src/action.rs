//! Views of actions and their measured effects.

use crate::chip::Chips;
use crate::context::{ReferencedIds, ViewContext};
use crate::contradiction::{self, ContradictionRow, contradiction_row};
use crate::parts::{Attribution, EvidenceLine, RetractionWarning, count};
use evidence::query::Query;
use evidence::reading::Outcome;
use evidence::time::{Micros, Window};
use ledger::id::{ActionId, ActorId, AnyId, EvidenceId, PredictionId};
use ledger::model::actor::Names;
use ledger::model::event::{Effect, Measurement, Score};
use ledger::model::state::{Action, EvidenceKind, Progress, Run, State};
use ledger::rules::action_status::{is_picked_afterwards, judge_action};
use ledger::rules::{
    Verdict, current_verdict, effect_windows, latest_possible_time, measured_windows, score_of,
};
use ledger::subjects::action::commands::is_metric;
use ledger::text::Prose;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

const MAX_RELATED_RESULTS: usize = 12;
/// A result needs this many points both before and after an action to be plotted.
const MIN_POINTS: i64 = 2;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ActionRow {
    pub id: ActionId,
    pub text: Prose,
    /// The exact command or change; may be empty.
    pub command: String,
    pub proposed: Attribution,
    /// The decider, whether the action was approved, and the reason.
    pub decided: Option<(Attribution, bool, Prose)>,
    pub done: Option<DoneRow>,
    pub effect: Option<EffectRow>,
    /// `None` until the action is done.
    pub verdict: Option<Verdict>,
    /// The verdict as display text.
    pub did: String,
    /// Set if this depends on a retracted claim.
    pub marked: Option<RetractionWarning>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DoneRow {
    pub at: Micros,
    /// Display name of the person who performed the action.
    pub by: String,
    pub recorded: Attribution,
    /// Superseded completion times and who recorded each, newest first.
    pub earlier: Vec<(Attribution, Micros)>,
    pub corrected: Option<Attribution>,
    pub confirmed: Option<Attribution>,
}

/// An action's expected effect and its measurement.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EffectRow {
    pub effect: Effect,
    /// Set if the expectation was stated after the action, which disqualifies it as a prediction.
    pub stated_afterwards: Option<Micros>,
    /// The windows that were measured, or else those that will be; `None` until the action is done.
    pub windows: Option<(Window, Window)>,
    /// The latest complete run of the metric over each window that is to be measured.
    pub runs: (Option<EvidenceLine>, Option<EvidenceLine>),
    /// Measurements before and after the action.
    pub measured: Option<(Measurement, Measurement)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ActionPage {
    pub row: ActionRow,
    /// The comparison windows before and after the action; `None` until it is done.
    pub windows: Option<(Window, Window)>,
    /// Results that cover both windows, one per query.
    pub beside: Vec<EvidenceLine>,
    /// Number of results omitted from `beside`.
    pub further: u32,
    /// Predictions sealed before the action and scored by one of these results.
    pub predictions: Vec<(PredictionId, Score)>,
    /// Contradictions that involve these results.
    pub contradictions: Vec<ContradictionRow>,
    pub cited_by: Vec<AnyId>,
    pub chips: Chips,
}

pub fn action_page(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    id: ActionId,
) -> Option<ActionPage> {
    let context = ViewContext::new(state, names, viewer);
    let action = state.actions.get(&id)?;
    let row = action_row(&context, action);
    let (cited_by, windows) = (context.cited_by(id.into()), windows_of(state, action));
    let mut related =
        windows.map_or_else(Vec::new, |windows| find_related_results(state, action, windows));
    let further = count(related.len().saturating_sub(MAX_RELATED_RESULTS));
    related.truncate(MAX_RELATED_RESULTS);
    let measured =
        action.measured.iter().flat_map(|(_, before, after)| [before.evidence, after.evidence]);
    let shown: Vec<AnyId> = related.iter().copied().chain(measured).map(AnyId::from).collect();
    let predictions =
        action.done.as_ref().map_or_else(Vec::new, |done| predictions_of(state, done.at, &shown));
    let contradictions = state
        .contradictions
        .values()
        .filter(|one| one.sides.iter().any(|side| shown.contains(side)));
    let contradictions: Vec<ContradictionRow> =
        contradictions.map(|one| contradiction_row(&context, one)).collect();
    let beside = related.iter().filter_map(|id| context.evidence_line(*id, None)).collect();
    let mut referenced = ReferencedIds::default();
    collect_ids(&row, &mut referenced);
    contradictions.iter().for_each(|row| contradiction::collect_ids(row, &mut referenced));
    referenced.ids(&cited_by);
    referenced.ids(&shown);
    referenced.ids(&predictions.iter().map(|(id, _)| *id).collect::<Vec<_>>());
    Some(ActionPage {
        row,
        windows,
        beside,
        further,
        predictions,
        contradictions,
        cited_by,
        chips: context.chips(&referenced),
    })
}

/// Predictions sealed before the action and scored by evidence in `shown`.
fn predictions_of(state: &State, done: Micros, shown: &[AnyId]) -> Vec<(PredictionId, Score)> {
    let before = state
        .predictions
        .values()
        .filter(|prediction| prediction.sealed.at <= latest_possible_time(done));
    let scored =
        before.filter_map(|prediction| Some((prediction.id, score_of(state, prediction)?)));
    let by_these = scored
        .filter(|(_, scored)| scored.evidence.iter().any(|id| shown.contains(&AnyId::from(*id))));
    by_these.map(|(id, scored)| (id, scored.score)).collect()
}

fn windows_of(state: &State, action: &Action) -> Option<(Window, Window)> {
    measured_windows(state, action).or_else(|| effect_windows(state, action))
}

/// Finds one result per query that covers both windows. The action's own metric comes first, then
/// others from its source, closest window first.
fn find_related_results(
    state: &State,
    action: &Action,
    (before, after): (Window, Window),
) -> Vec<EvidenceId> {
    let effect_query =
        action.expects.as_ref().map(|(_, effect)| (effect.source.as_str(), effect.ask.text()));
    let is_in_both = |run: &Run| {
        [before, after].into_iter().all(|window| points_in(&run.query, window) >= MIN_POINTS)
    };
    let mut related: Vec<(EvidenceId, &Run)> = Vec::new();
    for evidence in state.primary_evidence().filter(|record| !state.is_retracted(record.id)) {
        if let EvidenceKind::Run(run) = &evidence.what
            && let Progress::Answered(answered) = &run.progress
            && matches!(answered.summary.outcome, Outcome::Value | Outcome::Zero)
            && is_in_both(run)
        {
            related.push((evidence.id, run));
        }
    }
    related.sort_by_key(|(id, run)| {
        let query_key = (run.source.as_str(), run.query.ask.text());
        let window = run.query.window;
        let distance = window
            .start
            .0
            .abs_diff(before.start.0)
            .saturating_add(window.end.0.abs_diff(after.end.0));
        (
            effect_query != Some(query_key),
            effect_query.is_some_and(|(source, _)| source != run.source),
            distance,
            *id,
        )
    });
    let mut seen_queries = BTreeSet::new();
    related.retain(|(_, run)| seen_queries.insert((run.source.as_str(), run.query.ask.text())));
    related.into_iter().map(|(id, _)| id).collect()
}

/// Counts the points of a range query inside `window`.
fn points_in(query: &Query, window: Window) -> i64 {
    let Some(step_secs) = query.ask.step_secs() else { return 0 };
    let steps_to = |at: Micros| {
        at.0.saturating_sub(query.window.start.0)
            .div_euclid(i64::from(step_secs.max(1)) * 1_000_000)
    };
    let before_first = steps_to(Micros(window.start.0.saturating_sub(1))).max(-1);
    steps_to(window.end.min(query.window.end)).saturating_sub(before_first).max(0)
}

/// Lists actions in the order: undecided, approved, done (newest first), declined.
pub(super) fn actions(context: &ViewContext<'_>) -> Vec<ActionRow> {
    let mut rows: Vec<ActionRow> =
        context.state.actions.values().map(|action| action_row(context, action)).collect();
    rows.sort_by_key(|row| {
        let rank = match (&row.done, &row.decided) {
            (None, None) => 0,
            (None, Some((_, true, _))) => 1,
            (Some(_), _) => 2,
            (None, Some((_, false, _))) => 3,
        };
        (rank, std::cmp::Reverse(row.done.as_ref().map(|done| done.at)), row.id)
    });
    rows
}

fn action_row(context: &ViewContext<'_>, action: &Action) -> ActionRow {
    let done = action.done.as_ref().map(|done| DoneRow {
        at: done.at,
        by: if done.by.is_empty() {
            context.person(&done.recorded.by).name
        } else {
            done.by.clone()
        },
        recorded: context.attribution(&done.recorded),
        earlier: done
            .earlier
            .iter()
            .rev()
            .map(|(stamp, at)| (context.attribution(stamp), *at))
            .collect(),
        corrected: done.corrected.as_ref().map(|stamp| context.attribution(stamp)),
        confirmed: action.confirmed.as_ref().map(|stamp| context.attribution(stamp)),
    });
    let effect = action.expects.as_ref().map(|(stated, effect)| {
        let planned = effect_windows(context.state, action);
        let run = |window: Window| latest_run(context, effect, window);
        EffectRow {
            effect: effect.clone(),
            stated_afterwards: is_picked_afterwards(context.state, action).then_some(stated.at),
            windows: windows_of(context.state, action),
            runs: planned.map_or((None, None), |(before, after)| (run(before), run(after))),
            measured: action
                .measured
                .as_ref()
                .map(|(_, before, after)| (before.clone(), after.clone())),
        }
    });
    ActionRow {
        id: action.id,
        text: Prose(action.text.clone()),
        command: action.command.clone(),
        proposed: context.attribution(&action.proposed),
        decided: action.decided.as_ref().map(|(stamp, approved, why)| {
            (context.attribution(stamp), *approved, Prose(why.clone()))
        }),
        done,
        effect,
        verdict: current_verdict(context.state, action),
        did: judge_action(context.state, action).describe_for_title(),
        marked: context.impact.for_item(action.id.into()),
    }
}

/// The latest complete run of the metric that was executed after `window` ended.
fn latest_run(context: &ViewContext<'_>, effect: &Effect, window: Window) -> Option<EvidenceLine> {
    let matches = |what: &EvidenceKind| match what {
        EvidenceKind::Run(run) => {
            run.source == effect.source
                && is_metric(effect, &run.query.ask)
                && run.query.window == window
                && matches!(&run.progress, Progress::Answered(answered) if answered.executed_at >= window.end && answered.summary.missing.is_empty())
        }
        EvidenceKind::Material { .. } => false,
    };
    let record = context
        .state
        .evidence
        .values()
        .rev()
        .find(|record| matches(&record.what) && !context.state.is_retracted(record.id))?;
    context.evidence_line(record.id, None)
}

pub(super) fn collect_ids(row: &ActionRow, referenced: &mut ReferencedIds) {
    referenced.ids(&[row.id]);
    referenced.text(&row.text);
    if let Some((_, _, why)) = &row.decided {
        referenced.text(why);
    }
    if let Some(effect) = &row.effect {
        let (before, after) = &effect.runs;
        referenced.ids(&before.iter().chain(after).map(|line| line.id).collect::<Vec<_>>());
        if let Some((before, after)) = &effect.measured {
            referenced.ids(&[before.evidence, after.evidence]);
        }
    }
    referenced.warning(row.marked.as_ref());
}
