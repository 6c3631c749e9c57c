//! One entry for each action, at its latest step. A proposal has none until somebody decides it.

use super::{Candidate, FeedEntry, News, Verdict};
use crate::context::ViewContext;
use ledger::model::state::{Action, Done, Stamp, State};
use ledger::rules::action_status::{ActionStatus, judge_action};

/// The time of the entry also serves as the time of an action that was recorded this soon.
const MAX_RECORDING_DELAY_SECS: i64 = 60;

/// The latest thing that happened to an action.
struct Step {
    stamp: Stamp,
    deed: &'static str,
}

pub(super) fn list<'a>(context: &'a ViewContext<'a>) -> impl Iterator<Item = Candidate<'a>> {
    context.state.actions.values().filter_map(move |action| {
        let step = match &action.done {
            Some(done) => find_step_since_done(action, done),
            None => find_pending_step(context.state, action)?,
        };
        let stamp = step.stamp.clone();
        Some(Candidate::new(&stamp, move || Some(describe(context, action, &step))))
    })
}

fn find_pending_step(state: &State, action: &Action) -> Option<Step> {
    let (decided, is_approved, _) = action.decided.as_ref()?;
    // An assignment in the same write as the approval is a part of it.
    let assignment = state.assignee(action.id).filter(|assignment| {
        let Stamp { seq, at, by } = &assignment.stamp;
        *is_approved && *seq > decided.seq && (*at != decided.at || *by != decided.by)
    });
    let deed = match &assignment {
        Some(assignment) if assignment.is_taken() => "started",
        Some(_) => "assigned",
        None if action.is_added_as_to_do() => "added a to-do",
        None if *is_approved => "approved",
        None => "declined",
    };
    Some(Step { stamp: assignment.map_or_else(|| decided.clone(), |taken| taken.stamp), deed })
}

fn find_step_since_done(action: &Action, done: &Done) -> Step {
    let later = [
        done.corrected.as_ref().map(|stamp| (stamp, "corrected the time")),
        action.outcome.as_ref().map(|outcome| (&outcome.stamp, "reported the effect")),
        action.measured.as_ref().map(|(stamp, ..)| (stamp, "measured")),
    ];
    let latest = later.into_iter().flatten().max_by_key(|(stamp, _)| stamp.seq);
    let (stamp, deed) = latest.unwrap_or((&done.recorded, "marked done"));
    Step { stamp: stamp.clone(), deed }
}

fn describe(context: &ViewContext<'_>, action: &Action, step: &Step) -> FeedEntry {
    let state = context.state;
    let verdict = judge_action(state, action);
    let has_verdict = verdict.status.is_done() && verdict.status != ActionStatus::NotMeasured;
    let reason = match &action.decided {
        Some((_, _, why)) if action.done.is_none() => why.as_str(),
        _ => state.outcome_note(action.id).unwrap_or_default(),
    };
    let news = News {
        reason: reason.into(),
        verdict: has_verdict.then(|| Verdict {
            status: verdict.choose_shown_status(),
            label: verdict.name_with_caveats(),
        }),
        ..News::new(action.id, &action.text)
    };
    let recorded = context.attribution(&step.stamp);
    let mut entry = FeedEntry::new(recorded, action.id.to_string(), step.deed, news.into());
    entry.remarks.extend(match &action.done {
        Some(done) => describe_performer(context, done, step),
        None if verdict.status == ActionStatus::Declined => None,
        None => describe_assignee(context, action, step),
    });
    entry
}

/// `None` if the entry's first line already says who did it and when.
fn describe_performer(context: &ViewContext<'_>, done: &Done, step: &Step) -> Option<String> {
    let is_prompt = done.recorded.at <= done.at.plus_secs(MAX_RECORDING_DELAY_SECS);
    if step.stamp == done.recorded && done.by.is_empty() && is_prompt {
        return None;
    }
    let name =
        if done.by.is_empty() { context.person(&done.recorded.by).name } else { done.by.clone() };
    Some(format!("Done by {name} on {} UTC", done.at.short()))
}

/// `None` if the entry's first line already says who has started it.
fn describe_assignee(context: &ViewContext<'_>, action: &Action, step: &Step) -> Option<String> {
    match context.state.assignee(action.id) {
        Some(assignment) if assignment.is_taken() && assignment.stamp == step.stamp => None,
        Some(assignment) => Some(format!("For {} to do", context.person(&assignment.person).name)),
        None => Some("Nobody has taken it yet".to_owned()),
    }
}
