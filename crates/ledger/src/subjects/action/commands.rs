//! The commands about actions on the affected system, and their effects.

use super::{OUTCOME_NOTE, assignee};
use crate::access::authorization::{Rule, describe_edit};
use crate::decide::check::{
    MAX_PARAGRAPH_CHARS, MAX_SENTENCE_CHARS, MAX_TITLE_CHARS, is_unchanged,
};
use crate::decide::{Context, Decision};
use crate::id::{ActionId, ActorId, EvidenceId};
use crate::model::event::{ActionEvent, Effect, Event, Measurement, StatedOutcome};
use crate::model::refusal::{Refusal, RefusalKind};
use crate::model::state::{Action, Done, EvidenceKind, Progress, State};
use crate::rules::stale::{check_action, list_action_invalidations};
use crate::rules::{MeasurementStage, effect_windows, measurement_stage, requested_windows};
use evidence::query::{Query, QuerySpec};
use evidence::time::{Micros, Window};

/// Upper limit for an effect's comparison windows and settling time.
const MAX_WINDOW_SECS: u32 = 86_400;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ActionCommand {
    Propose {
        text: String,
        /// The exact command or change; may be empty.
        how: String,
        /// The expected effect. Can be added until the action is done.
        effect: Option<Effect>,
    },
    /// Approves or declines an action.
    Decide {
        action: ActionId,
        approve: bool,
        /// Required when declining.
        why: String,
    },
    /// Records that an action was performed.
    Done {
        /// The proposal, if there was one.
        action: Option<ActionId>,
        /// The description. Used only without a proposal.
        text: String,
        /// Who performed it, as free text. Empty means the actor.
        by: String,
        at: Micros,
        /// The exact command or change. Empty means as proposed, or unknown.
        how: String,
    },
    /// Corrects the time at which an action was performed.
    Correct { action: ActionId, at: Micros },
    /// Confirms that an action was performed as recorded.
    Confirm { action: ActionId },
    /// Records the metric before and after an action. The server computes the values; no endpoint
    /// accepts them from a client.
    Measure { action: ActionId, before: Measurement, after: Measurement },
    /// Sets the expected effect. If the action is done, its metric counts as chosen afterwards.
    ChooseMetric { action: ActionId, effect: Effect },
    /// Names the person who is to perform an action. Whoever names themselves takes it.
    Assign { action: ActionId, assignee: Option<ActorId> },
    /// States the effect of an action without a measurement.
    ReportOutcome {
        action: ActionId,
        /// `None` removes the outcome.
        outcome: Option<StatedOutcome>,
        /// `None` keeps the present note.
        note: Option<String>,
    },
}

impl ActionCommand {
    pub(crate) fn rule(&self) -> Rule<'_> {
        match self {
            Self::Decide { .. } => Rule::Coordinate,
            Self::Assign { action, assignee } => Rule::Assign(*action, assignee.as_ref()),
            Self::Done { .. }
            | Self::Correct { .. }
            | Self::Confirm { .. }
            | Self::ReportOutcome { .. } => Rule::Judge,
            Self::Propose { .. } | Self::ChooseMetric { .. } | Self::Measure { .. } => {
                Rule::Contribute
            }
        }
    }

    pub(crate) fn describe(&self) -> String {
        match self {
            Self::Propose { .. } => "proposing an action".to_owned(),
            Self::ChooseMetric { action, .. } => {
                format!("setting the expected effect of {action}")
            }
            Self::Decide { action, approve: true, .. } => format!("approving {action}"),
            Self::Decide { action, approve: false, .. } => format!("declining {action}"),
            Self::Done { action: Some(action), .. } => format!("recording {action} as done"),
            Self::Done { action: None, .. } => "recording an action as done".to_owned(),
            Self::Correct { action, .. } => format!("correcting when {action} was done"),
            Self::Assign { action, .. } => format!("assigning {action}"),
            Self::ReportOutcome { action, .. } => describe_edit(*action),
            Self::Confirm { action } => format!("confirming {action}"),
            Self::Measure { action, .. } => format!("measuring {action}"),
        }
    }

    pub(crate) fn is_allowed_while_closed(&self) -> bool {
        match self {
            Self::Done { .. }
            | Self::Correct { .. }
            | Self::Confirm { .. }
            | Self::Measure { .. }
            | Self::ChooseMetric { .. }
            | Self::Assign { .. }
            | Self::ReportOutcome { .. } => true,
            Self::Propose { .. } | Self::Decide { .. } => false,
        }
    }
}

pub(crate) fn decide(context: &Context<'_>, command: &ActionCommand) -> Result<Decision, Refusal> {
    match command {
        ActionCommand::Propose { text, how, effect } => {
            propose(context, text, how, effect.as_ref())
        }
        ActionCommand::ChooseMetric { action, effect } => choose_metric(context, *action, effect),
        ActionCommand::Decide { action, approve, why } => {
            approve_or_decline(context, *action, *approve, why)
        }
        ActionCommand::Done { action, text, by, at, how } => {
            record_done(context, &Completion { action: *action, text, by, at: *at, how })
        }
        ActionCommand::Correct { action, at } => correct(context, *action, *at),
        ActionCommand::Confirm { action } => confirm(context, *action),
        ActionCommand::Measure { action, before, after } => {
            measure(context, *action, before, after)
        }
        ActionCommand::Assign { action, assignee } => {
            assignee::assign(context, *action, assignee.as_ref())
        }
        ActionCommand::ReportOutcome { action, outcome, note } => {
            report_outcome(context, *action, *outcome, note.as_deref())
        }
    }
}

struct Completion<'a> {
    action: Option<ActionId>,
    text: &'a str,
    by: &'a str,
    at: Micros,
    how: &'a str,
}

fn report_outcome(
    context: &Context<'_>,
    id: ActionId,
    outcome: Option<StatedOutcome>,
    note: Option<&str>,
) -> Result<Decision, Refusal> {
    let action = context.action(id)?;
    if outcome.is_some() {
        context.done(id)?;
    }
    let mut decision = Decision::default();
    if context.state.stated_outcome(id) != outcome {
        decision.events.push(ActionEvent::OutcomeStated { action: id, outcome }.into());
    }
    if let Some(note) = note {
        let text = context.field_text(OUTCOME_NOTE, note, MAX_SENTENCE_CHARS)?;
        let cites = context.resolve_citations(&text)?;
        if !is_unchanged(action.outcome_note.as_deref(), &text, &cites) {
            decision.events.push(ActionEvent::OutcomeNoted { action: id, text, cites }.into());
        }
    }
    Ok(decision)
}

fn propose(
    context: &Context<'_>,
    text: &str,
    command: &str,
    effect: Option<&Effect>,
) -> Result<Decision, Refusal> {
    let action = next_id(context);
    let mut decision = Decision::from(proposal_event(context, action, text, command)?);
    if let Some(effect) = effect {
        decision.events.push(expectation_event(context, action, effect)?);
    }
    Ok(decision)
}

/// Sets an action's metric. A measured action keeps its metric, so that nobody can replace an
/// unwelcome result. Its windows may still change, and a metric that Inquest chose may be replaced.
/// Either change marks the metric as chosen afterwards.
fn choose_metric(
    context: &Context<'_>,
    action: ActionId,
    effect: &Effect,
) -> Result<Decision, Refusal> {
    let existing = context.action(action)?;
    if existing.done.is_none() {
        return Ok(expectation_event(context, action, effect)?.into());
    }
    let metric = |it: &Effect| {
        (it.source.clone(), it.direction, it.ask.text().split_whitespace().collect::<String>())
    };
    let setup = |it: &Effect| (it.stream.clone(), it.before_secs, it.settle_secs, it.after_secs);
    let same = existing.expects.as_ref().filter(|(_, current)| metric(current) == metric(effect));
    if same.is_some_and(|(_, current)| setup(current) == setup(effect)) {
        return Ok(Decision::default());
    }
    if existing.measured.is_some() && same.is_none() && !context.state.has_default_metric(existing)
    {
        return Err(context.conflict(
            format!("{action} has already been measured"),
            "Change only the windows, or select Compare another metric on its page.",
        ));
    }
    check_effect(context, effect)?;
    Ok(ActionEvent::MetricChosen { action, effect: Box::new(effect.clone()) }.into())
}

fn approve_or_decline(
    context: &Context<'_>,
    action: ActionId,
    approve: bool,
    why: &str,
) -> Result<Decision, Refusal> {
    let existing = context.action(action)?;
    let why = context.optional_text("the reason", why, MAX_SENTENCE_CHARS)?;
    context.resolve_citations(&why)?;
    if existing.done.is_some() {
        return Err(
            context.conflict(format!("{action} was done already"), "Nothing is left to decide.")
        );
    }
    if !approve && why.is_empty() {
        return Err(context.invalid("no reason is given", "Give a reason for declining it."));
    }
    let is_repeated = existing
        .decided
        .as_ref()
        .is_some_and(|(_, approved, before)| *approved == approve && *before == why);
    // Approving again after the hypothesis was ruled out is a new decision.
    if is_repeated && (!approve || list_action_invalidations(context.state, existing).is_empty()) {
        return Ok(Decision::default());
    }
    // The basis may have been retracted or ruled out after the approver read the proposal.
    let hint = match check_action(context.state, existing) {
        Some(warning) if approve => Some(format!("{action} is approved. {warning}")),
        _ => None,
    };
    Ok(Decision {
        events: vec![Event::Action(ActionEvent::Decided { action, approved: approve, why })],
        hint,
    })
}

fn record_done(context: &Context<'_>, completion: &Completion<'_>) -> Result<Decision, Refusal> {
    let by = context.optional_text("who did it", completion.by, MAX_TITLE_CHARS)?;
    let command = context.optional_text("the command", completion.how, MAX_PARAGRAPH_CHARS)?;
    check_past(context, completion.at)?;
    let mut decision = Decision::default();
    let action = match completion.action {
        Some(id) => {
            let existing = context.action(id)?;
            if let Some(done) = &existing.done {
                let why = format!("{id} is already recorded as done at {} UTC", done.at.day_time());
                let next_step = "Correct the time on its page if it is wrong. If it was done again, record a separate action.";
                return Err(context.conflict(why, next_step));
            }
            if existing.decided.as_ref().is_some_and(|(_, approved, _)| !approved) {
                decision.hint =
                    Some(format!("{id} was declined earlier, but is now recorded as done."));
            }
            id
        }
        None => {
            let id = next_id(context);
            decision.events.push(proposal_event(context, id, completion.text, "")?);
            id
        }
    };
    decision.events.push(Event::Action(ActionEvent::Done {
        action,
        at: completion.at,
        by,
        command,
    }));
    Ok(decision)
}

/// Correcting the time moves both windows, so the effect must be measured again.
fn correct(context: &Context<'_>, action: ActionId, at: Micros) -> Result<Decision, Refusal> {
    let done = context.done(action)?;
    check_past(context, at)?;
    if done.at == at {
        return Ok(Decision::default());
    }
    Ok(ActionEvent::Corrected { action, at }.into())
}

fn check_past(context: &Context<'_>, at: Micros) -> Result<(), Refusal> {
    if at <= context.now {
        return Ok(());
    }
    let why = format!("{} UTC is in the future", at.day_time());
    Err(context.invalid(why, "Give the time it was done, in UTC."))
}

fn confirm(context: &Context<'_>, action: ActionId) -> Result<Decision, Refusal> {
    let done = context.done(action)?;
    if context.action(action)?.confirmed.is_some() {
        return Ok(Decision::default());
    }
    if done.latest_stamp().by == context.permit.actor().id {
        let why = format!("you recorded {action} yourself");
        return Err(
            context.conflict(why, "Ask the person who performed it, or a witness, to confirm it.")
        );
    }
    Ok(ActionEvent::Confirmed { action }.into())
}

/// The windows are derived from the expected effect and the action's time, never chosen afterwards.
fn measure(
    context: &Context<'_>,
    action: ActionId,
    before: &Measurement,
    after: &Measurement,
) -> Result<Decision, Refusal> {
    let existing = context.action(action)?;
    let Some(planned) = windows(context.state, existing) else {
        let why = format!("{action} is not done, or has no expected effect");
        return Err(context.invalid(why, "Describe its effect in a finding, with evidence."));
    };
    let window_of = |side: &Measurement| Some(context.state.find_run(side.evidence)?.query.window);
    let (window_before, window_after) = window_of(before)
        .zip(window_of(after))
        .filter(|given| is_accepted_instead(context.state, existing, *given, planned))
        .unwrap_or(planned);
    for (measured, window, name) in
        [(before, window_before, "before"), (after, window_after, "after")]
    {
        check_window(context, existing, measured.evidence, window, name)?;
    }
    let [before, after] = [before, after].map(|measurement| Box::new(measurement.clone()));
    Ok(ActionEvent::EffectMeasured { action, before, after }.into())
}

/// Until an action has a final measurement, it also accepts an early reading, or the windows at
/// their full length. [`measurement_stage`] tells these apart.
fn is_accepted_instead(
    state: &State,
    action: &Action,
    (before, after): (Window, Window),
    planned: (Window, Window),
) -> bool {
    let is_early =
        before == planned.0 && after.start == planned.1.start && after.end < planned.1.end;
    (is_early || requested_windows(action) == Some((before, after)))
        && measurement_stage(state, action) != Some(MeasurementStage::Final)
}

fn check_window(
    context: &Context<'_>,
    action: &Action,
    id: EvidenceId,
    window: Window,
    name: &str,
) -> Result<(), Refusal> {
    let found = context.usable_evidence(id)?;
    let matches_metric = matches!(&found.what, EvidenceKind::Run(run) if run.query.window == window && queries_metric(action, &run.source, &run.query));
    let next_step = format!(
        "Run the metric of {} over {} to {} UTC.",
        action.id,
        window.start.day_time(),
        window.end.day_time()
    );
    if !matches_metric {
        let why =
            format!("{id} does not query the metric of {} over the window {name} it", action.id);
        return Err(context.invalid(why, next_step));
    }
    if let Some(executed) = found.executed_at().filter(|executed| *executed < window.end) {
        let why = format!(
            "{id} was executed on {} UTC, before that window had ended",
            executed.day_time()
        );
        return Err(context.invalid(why, next_step));
    }
    // Missing data would look like a drop in the metric.
    if let EvidenceKind::Run(run) = &found.what
        && let Progress::Answered(answered) = &run.progress
        && !answered.summary.missing.is_empty()
    {
        let why = format!("{id} is partial: {}", answered.summary.missing.join("; "));
        return Err(context.invalid(
            why,
            format!("{next_step} Wait until the source returns a complete result."),
        ));
    }
    Ok(())
}

/// Refuses to query an action's "after" window before it ends, as the result would be incomplete.
pub(crate) fn check_has_ended(
    context: &Context<'_>,
    source: &str,
    query: &Query,
) -> Result<(), Refusal> {
    let window = query.window;
    if window.end <= context.now {
        return Ok(());
    }
    let is_after = |action: &Action| {
        queries_metric(action, source, query)
            && windows(context.state, action).is_some_and(|(_, after)| after == window)
    };
    let Some(action) = context.state.actions.values().find(|action| is_after(action)) else {
        return Ok(());
    };
    let why = format!("the window after {} ends on {} UTC", action.id, window.end.day_time());
    Err(context.conflict(why, "Run it once that window has ended."))
}

fn queries_metric(action: &Action, source: &str, query: &Query) -> bool {
    action
        .expects
        .as_ref()
        .is_some_and(|(_, effect)| effect.source == source && is_metric(effect, &query.ask))
}

/// Short windows need a finer step than the one recorded with the metric.
pub fn is_metric(effect: &Effect, spec: &QuerySpec) -> bool {
    match (&effect.ask, spec) {
        (
            QuerySpec::PromqlRange { text, step_secs: coarsest, .. },
            QuerySpec::PromqlRange { text: asked, step_secs, .. },
        ) => text == asked && step_secs <= coarsest,
        _ => effect.ask == *spec,
    }
}

/// `None` unless the action is done and has a metric.
fn windows(state: &State, action: &Action) -> Option<(Window, Window)> {
    action.expects.as_ref().and_then(|_| effect_windows(state, action))
}

fn proposal_event(
    context: &Context<'_>,
    action: ActionId,
    text: &str,
    command: &str,
) -> Result<Event, Refusal> {
    let text = context.text("the action", text, MAX_SENTENCE_CHARS)?;
    let command = context.optional_text("the command", command, MAX_PARAGRAPH_CHARS)?;
    let cites = context.resolve_citations(&text)?;
    Ok(Event::Action(ActionEvent::Proposed { action, text, command, cites }))
}

fn expectation_event(
    context: &Context<'_>,
    action: ActionId,
    effect: &Effect,
) -> Result<Event, Refusal> {
    check_effect(context, effect)?;
    Ok(Event::Action(ActionEvent::EffectExpected { action, effect: Box::new(effect.clone()) }))
}

fn check_effect(context: &Context<'_>, effect: &Effect) -> Result<(), Refusal> {
    context.stream(&effect.stream)?;
    context.text("the metric", effect.ask.text(), MAX_PARAGRAPH_CHARS)?;
    let fits = |secs: u32| (60..=MAX_WINDOW_SECS).contains(&secs);
    if !fits(effect.before_secs) || !fits(effect.after_secs) || effect.settle_secs > MAX_WINDOW_SECS
    {
        let why = "a window is shorter than a minute or longer than a day";
        return Err(context.invalid(why, "Ten minutes before and ten minutes after are usual."));
    }
    Ok(())
}

fn next_id(context: &Context<'_>) -> ActionId {
    ActionId::next(&context.state.actions)
}

impl Context<'_> {
    pub(crate) fn action(&self, id: ActionId) -> Result<&Action, Refusal> {
        self.state.actions.get(&id).map(AsRef::as_ref).ok_or_else(|| self.not_found(id.into()))
    }

    pub(crate) fn done(&self, id: ActionId) -> Result<&Done, Refusal> {
        let not_done = || {
            self.refuse(
                RefusalKind::Conflict,
                format!("{id} is not recorded as done"),
                "Record it as done first.",
            )
        };
        self.action(id)?.done.as_ref().ok_or_else(not_done)
    }
}
