//! Decides action commands. Agents may propose actions; only people approve and perform them.

use super::check::{PARAGRAPH, SENTENCE, TITLE};
use super::{Case, Decision};
use crate::command::ActionCommand;
use crate::event::{Effect, Event, Measured};
use crate::id::{ActionId, EvidenceId};
use crate::refusal::{Refusal, RefusalKind};
use crate::state::{Action, Done, Progress, What};
use evidence::query::Query;
use evidence::time::{Micros, Window};

/// Upper limit for an effect's comparison windows and settling time.
const MAX_WINDOW_SECS: u32 = 86_400;

struct Doing<'a> {
    action: Option<ActionId>,
    text: &'a str,
    by: &'a str,
    at: Micros,
    how: &'a str,
}

pub(super) fn on(case: &Case<'_>, command: &ActionCommand) -> Result<Decision, Refusal> {
    match command {
        ActionCommand::Propose { text, how, effect } => propose(case, text, how, effect.as_ref()),
        ActionCommand::Expect { action, effect } => expect(case, *action, effect),
        ActionCommand::Decide { action, approve, why } => decide(case, *action, *approve, why),
        ActionCommand::Done { action, text, by, at, how } => done(case, &Doing { action: *action, text, by, at: *at, how }),
        ActionCommand::Correct { action, at } => correct(case, *action, *at),
        ActionCommand::Confirm { action } => confirm(case, *action),
        ActionCommand::Measure { action, before, after } => measure(case, *action, before, after),
    }
}

fn propose(case: &Case<'_>, text: &str, command: &str, effect: Option<&Effect>) -> Result<Decision, Refusal> {
    let action = next_id(case);
    let mut decision = Decision::from(proposed(case, action, text, command)?);
    if let Some(effect) = effect {
        decision.events.push(expected(case, action, effect)?);
    }
    Ok(decision)
}

/// The expected effect must be set before the action is done, to prevent cherry-picking a metric.
fn expect(case: &Case<'_>, action: ActionId, effect: &Effect) -> Result<Decision, Refusal> {
    let known = case.action(action)?;
    if let Some(done) = &known.done {
        let why = format!("{action} was done on {} UTC", done.at.day_time());
        return Err(case.refuse(RefusalKind::Conflict, why, "What it changed can be said in a finding, with its evidence."));
    }
    Ok(expected(case, action, effect)?.into())
}

fn decide(case: &Case<'_>, action: ActionId, approve: bool, why: &str) -> Result<Decision, Refusal> {
    let known = case.action(action)?;
    let why = case.optional_text("the reason", why, SENTENCE)?;
    case.cites(&why)?;
    if known.done.is_some() {
        return Err(case.refuse(RefusalKind::Conflict, format!("{action} was done already"), "Nothing is left to decide."));
    }
    if !approve && why.is_empty() {
        return Err(case.refuse(RefusalKind::Invalid, "no reason is given", "Say in one sentence why it is declined."));
    }
    if known.decided.as_ref().is_some_and(|(_, approved, before)| *approved == approve && *before == why) {
        return Ok(Decision::default());
    }
    Ok(Event::ActionDecided { action, approved: approve, why }.into())
}

fn done(case: &Case<'_>, doing: &Doing<'_>) -> Result<Decision, Refusal> {
    let by = case.optional_text("who did it", doing.by, TITLE)?;
    let command = case.optional_text("the command", doing.how, PARAGRAPH)?;
    check_past(case, doing.at)?;
    let mut decision = Decision::default();
    let action = match doing.action {
        Some(id) => {
            let known = case.action(id)?;
            if let Some(done) = &known.done {
                let why = format!("{id} is on record as done at {} UTC", done.at.day_time());
                let todo = "Correct the time on its page if it is wrong. If it was done again, record that as an action of its own.";
                return Err(case.refuse(RefusalKind::Conflict, why, todo));
            }
            if known.decided.as_ref().is_some_and(|(_, approved, _)| !approved) {
                decision.hint = Some(format!("{id} had been declined: it is on record as done all the same."));
            }
            id
        }
        None => {
            let id = next_id(case);
            decision.events.push(proposed(case, id, doing.text, "")?);
            id
        }
    };
    decision.events.push(Event::ActionDone { action, at: doing.at, by, command });
    Ok(decision)
}

/// Correcting the time moves both windows, so the effect must be measured again.
fn correct(case: &Case<'_>, action: ActionId, at: Micros) -> Result<Decision, Refusal> {
    let done = case.done(action)?;
    check_past(case, at)?;
    if done.at == at {
        return Ok(Decision::default());
    }
    Ok(Event::ActionCorrected { action, at }.into())
}

fn check_past(case: &Case<'_>, at: Micros) -> Result<(), Refusal> {
    if at <= case.now {
        return Ok(());
    }
    let why = format!("{} UTC is still to come", at.day_time());
    Err(case.refuse(RefusalKind::Invalid, why, "Give the time it was done, in UTC."))
}

fn confirm(case: &Case<'_>, action: ActionId) -> Result<Decision, Refusal> {
    let done = case.done(action)?;
    if case.action(action)?.confirmed.is_some() {
        return Ok(Decision::default());
    }
    if done.said().by == case.permit.actor().id {
        let why = format!("you recorded {action} yourself");
        return Err(case.refuse(RefusalKind::Conflict, why, "Let whoever did it, or somebody else who knows, confirm it."));
    }
    Ok(Event::ActionConfirmed { action }.into())
}

/// The windows are derived from the expected effect and the action's time, never chosen afterwards.
fn measure(case: &Case<'_>, action: ActionId, before: &Measured, after: &Measured) -> Result<Decision, Refusal> {
    let known = case.action(action)?;
    let Some((window_before, window_after)) = windows(known) else {
        let why = format!("{action} was not done, or nobody said before it what it would change");
        return Err(case.refuse(RefusalKind::Invalid, why, "What it changed can be said in a finding, with its evidence."));
    };
    for (measured, window, name) in [(before, window_before, "before"), (after, window_after, "after")] {
        check_window(case, known, measured.evidence, window, name)?;
    }
    Ok(Event::EffectMeasured { action, before: before.clone(), after: after.clone() }.into())
}

fn check_window(case: &Case<'_>, action: &Action, id: EvidenceId, window: Window, name: &str) -> Result<(), Refusal> {
    let found = case.executed(id)?;
    let asks_it = matches!(&found.what, What::Run(run) if run.query.window == window && asks_metric(action, &run.source, &run.query));
    let todo = format!("Run the metric of {} over {} to {} UTC.", action.id, window.start.day_time(), window.end.day_time());
    if !asks_it {
        let why = format!("{id} does not ask the metric of {} over the window {name} it", action.id);
        return Err(case.refuse(RefusalKind::Invalid, why, todo));
    }
    if let Some(executed) = found.executed_at().filter(|executed| *executed < window.end) {
        let why = format!("{id} was executed on {} UTC, before that window had ended", executed.day_time());
        return Err(case.refuse(RefusalKind::Invalid, why, todo));
    }
    // Missing data would look like a drop in the metric.
    if let What::Run(run) = &found.what
        && let Progress::Answered(answered) = &run.progress
        && !answered.summary.missing.is_empty()
    {
        let why = format!("{id} is partial: {}", answered.summary.missing.join("; "));
        return Err(case.refuse(RefusalKind::Invalid, why, format!("{todo} Wait until the whole source answers.")));
    }
    Ok(())
}

/// Refuses to query an action's "after" window before it ends, as the result would be incomplete.
pub(super) fn check_has_ended(case: &Case<'_>, source: &str, query: &Query) -> Result<(), Refusal> {
    let window = query.window;
    if window.end <= case.now {
        return Ok(());
    }
    let is_after = |action: &Action| windows(action).is_some_and(|(_, after)| after == window) && asks_metric(action, source, query);
    let Some(action) = case.state.actions.values().find(|action| is_after(action)) else { return Ok(()) };
    let why = format!("the window after {} ends on {} UTC", action.id, window.end.day_time());
    Err(case.refuse(RefusalKind::Conflict, why, "Run it once that window has ended."))
}

fn asks_metric(action: &Action, source: &str, query: &Query) -> bool {
    action.expects.as_ref().is_some_and(|(_, effect)| effect.source == source && effect.ask == query.ask)
}

/// Returns the comparison windows before and after an action.
pub(crate) fn windows(action: &Action) -> Option<(Window, Window)> {
    let (at, (_, effect)) = (action.done.as_ref()?.at, action.expects.as_ref()?);
    let secs = |secs: u32| i64::from(secs);
    let after = at.plus_secs(secs(effect.settle_secs));
    Some((Window::new(at.plus_secs(-secs(effect.before_secs)), at)?, Window::new(after, after.plus_secs(secs(effect.after_secs)))?))
}

fn proposed(case: &Case<'_>, action: ActionId, text: &str, command: &str) -> Result<Event, Refusal> {
    let text = case.text("the action", text, SENTENCE)?;
    let command = case.optional_text("the command", command, PARAGRAPH)?;
    let cites = case.cites(&text)?;
    Ok(Event::ActionProposed { action, text, command, cites })
}

fn expected(case: &Case<'_>, action: ActionId, effect: &Effect) -> Result<Event, Refusal> {
    case.stream(&effect.stream)?;
    case.text("the metric", effect.ask.text(), PARAGRAPH)?;
    let fits = |secs: u32| (60..=MAX_WINDOW_SECS).contains(&secs);
    if !fits(effect.before_secs) || !fits(effect.after_secs) || effect.settle_secs > MAX_WINDOW_SECS {
        let why = "a window is shorter than a minute or longer than a day";
        return Err(case.refuse(RefusalKind::Invalid, why, "Ten minutes before and ten minutes after are usual."));
    }
    Ok(Event::ActionExpects { action, effect: Box::new(effect.clone()) })
}

fn next_id(case: &Case<'_>) -> ActionId {
    ActionId::next(&case.state.actions)
}

impl Case<'_> {
    fn action(&self, id: ActionId) -> Result<&Action, Refusal> {
        self.state.actions.get(&id).map(AsRef::as_ref).ok_or_else(|| self.unknown(id.into()))
    }

    fn done(&self, id: ActionId) -> Result<&Done, Refusal> {
        let not_done = || self.refuse(RefusalKind::Conflict, format!("{id} is not on record as done"), "Record it as done first.");
        self.action(id)?.done.as_ref().ok_or_else(not_done)
    }
}
