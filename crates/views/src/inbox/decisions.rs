//! What the room has decided. Each item has at most one message, about its present state.

use super::{Inbox, Kind, Message};
use crate::hypothesis_board::HypothesisStatus;
use crate::item_title::name_items;
use ledger::access::absence::list_stand_ins;
use ledger::id::{ActorId, AnyId, QuestionId};
use ledger::model::event::IncidentState;
use ledger::model::state::{
    Action, Contradiction, Hypothesis, LifecycleChange, Retraction, Stamp, State,
};
use ledger::rules::{
    CausalRole, TestOutcome, evaluate_test, explain_ruling_out, find_dispute, find_reopening,
    is_candidate, ruled_out_at,
};

pub(super) fn list(inbox: &Inbox<'_>) -> Vec<Message> {
    let state = inbox.state;
    let mut news = Vec::new();
    for hypothesis in state.list_hypotheses() {
        if !state.is_retracted(hypothesis.id) {
            news.extend(announce_hypothesis(inbox, hypothesis));
        }
    }
    for action in state.actions.values() {
        if !state.is_retracted(action.id) {
            news.extend(announce_action(inbox, action));
        }
    }
    news.extend(state.retractions.values().filter_map(|one| announce_retraction(inbox, one)));
    news.extend(state.contradictions.values().filter_map(|one| announce_dispute_end(inbox, one)));
    news.extend(announce_status(inbox));
    news.extend(announce_handover(inbox));
    news.extend(list_stand_ins(state, inbox.me).map(|stamp| report_stand_in(inbox, stamp)));
    news
}

fn announce_hypothesis(inbox: &Inbox<'_>, hypothesis: &Hypothesis) -> Option<Message> {
    let state = inbox.state;
    let item = Some(hypothesis.id.into());
    let marked = hypothesis.cause.as_ref().map(|(stamp, _)| stamp);
    if let Some(stamp) = ruled_out_at(state, hypothesis) {
        let name = inbox.name(&stamp.by);
        let mut message = if marked.is_some() {
            let heading = format!("No longer the root cause: ruled out by {name}");
            inbox.announce(Kind::CauseUnmarked, item, stamp, heading)
        } else {
            inbox.announce(Kind::RuledOut, item, stamp, format!("Ruled out by {name}"))
        }?;
        if inbox.coordinates() {
            message.test = find_refuting_test(state, hypothesis);
        }
        let reason = explain_ruling_out(state, hypothesis).unwrap_or_default();
        return Some(message.with_detail("Reason", &reason));
    }
    if marked.is_some() && !is_candidate(state, hypothesis) {
        return announce_new_role(inbox, hypothesis);
    }
    let reopening = find_reopening(state, hypothesis);
    match reopening.filter(|reason| marked.is_none_or(|marked| marked.seq < reason.stamp.seq)) {
        Some(reason) => {
            let heading = format!("Reopened by {}", inbox.name(&reason.stamp.by));
            let message = inbox.announce(Kind::Reopened, item, &reason.stamp, heading)?;
            let mut results = hypothesis.refuters.iter().flat_map(|test| &test.looks);
            let has_retested = results
                .any(|result| result.stamp.by == *inbox.me && result.stamp.seq > reason.stamp.seq);
            let is_new = message.is_new && !has_retested;
            Some(Message { is_new, ..message }.with_detail("Reason", &reason.text))
        }
        None => {
            let stamp = marked?;
            let heading = format!("Root cause, marked by {}", inbox.name(&stamp.by));
            inbox.announce(Kind::CauseMarked, item, stamp, heading)
        }
    }
}

/// For a root cause that was made a trigger or a contributing factor, or was replaced.
fn announce_new_role(inbox: &Inbox<'_>, hypothesis: &Hypothesis) -> Option<Message> {
    let item = Some(hypothesis.id.into());
    let (stamp, label, text) = if let Some((stamp, why)) = &hypothesis.demoted {
        (stamp, HypothesisStatus::TriggerOnly.label(), why.clone())
    } else if let Some(successor) = &hypothesis.superseded {
        (&successor.stamp, "Superseded by", name_items(inbox.state, &successor.id.to_string()))
    } else {
        let contribution = hypothesis.contribution.as_ref()?;
        (&contribution.stamp, CausalRole::ContributingFactor.label(), contribution.text.clone())
    };
    let heading = "No longer the root cause".to_owned();
    Some(inbox.announce(Kind::CauseUnmarked, item, stamp, heading)?.with_detail(label, &text))
}

fn find_refuting_test(state: &State, hypothesis: &Hypothesis) -> Option<QuestionId> {
    let refuting = hypothesis.refuters.iter().find(|test| {
        test.looks.iter().any(|result| evaluate_test(state, result) == TestOutcome::Seen)
    });
    refuting.map(|test| test.question)
}

fn announce_action(inbox: &Inbox<'_>, action: &Action) -> Option<Message> {
    let item = Some(action.id.into());
    if let Some(done) = &action.done {
        let name = if done.by.is_empty() { inbox.name(&done.recorded.by) } else { done.by.clone() };
        return inbox.announce(Kind::ActionDone, item, &done.recorded, format!("Done by {name}"));
    }
    let (decision, is_approved, why) = action.decided.as_ref()?;
    let decider = inbox.name(&decision.by);
    let message = if *is_approved {
        announce_approval(inbox, action, decision)
    } else {
        inbox.announce(Kind::ActionDeclined, item, decision, format!("Declined by {decider}"))
    };
    Some(message?.with_detail(&decider, why))
}

/// The assignee has a task instead.
fn announce_approval(inbox: &Inbox<'_>, action: &Action, approval: &Stamp) -> Option<Message> {
    let item = Some(action.id.into());
    let verb = if action.is_added_as_to_do() { "Added" } else { "Approved" };
    let Some(assignment) = inbox.state.assignee(action.id) else {
        let heading = format!("{verb}, and needs someone to do it");
        return inbox.announce(Kind::ActionUnassigned, item, approval, heading);
    };
    if assignment.person == *inbox.me {
        return None;
    }
    let name = inbox.name(&assignment.person);
    let heading = if assignment.is_taken() {
        format!("{verb}, and {name} is on it")
    } else {
        format!("{verb}, for {name} to do")
    };
    let stamp = if assignment.stamp.seq > approval.seq { &assignment.stamp } else { approval };
    let message = inbox.announce(Kind::ActionApproved, item, stamp, heading)?;
    // The key does not change when the assignee starts, so a message that was read stays read.
    let key = format!("Approved {} {} {}", action.id, approval.seq, assignment.person.0);
    Some(Message { key, ..message })
}

fn announce_retraction(inbox: &Inbox<'_>, retraction: &Retraction) -> Option<Message> {
    let name = inbox.name(&retraction.stamp.by);
    let was_cause = matches!(retraction.claim, AnyId::HypothesisId(id)
        if inbox.state.hypotheses.get(&id).is_some_and(|found| found.cause.is_some()));
    let (kind, heading) = if was_cause {
        (Kind::CauseUnmarked, format!("No longer the root cause: retracted by {name}"))
    } else {
        (Kind::Retraction, format!("Retracted by {name}"))
    };
    let message = inbox.announce(kind, Some(retraction.claim), &retraction.stamp, heading)?;
    Some(message.with_detail("Reason", &retraction.why))
}

/// A retraction has its own announcement, and a new dispute overtakes the end of an earlier one.
fn announce_dispute_end(inbox: &Inbox<'_>, dispute: &Contradiction) -> Option<Message> {
    let finding = inbox.state.findings.get(&dispute.disputed_finding()?)?;
    let item = AnyId::from(finding.id);
    let end = dispute.explained.as_ref()?;
    if inbox.state.is_retracted(item) || find_dispute(inbox.state, item).is_some() {
        return None;
    }
    let is_amended = finding.amended.iter().any(|(stamp, ..)| stamp.seq == end.stamp.seq);
    let verb = if is_amended { "Amended" } else { "Upheld" };
    let heading = format!("{verb} by {} after a dispute", inbox.name(&end.stamp.by));
    let message = inbox.announce(Kind::DisputeEnded, Some(item), &end.stamp, heading)?;
    Some(if is_amended { message } else { message.with_detail("Reason", &end.text) })
}

fn announce_status(inbox: &Inbox<'_>) -> Option<Message> {
    let (stamp, change) = inbox.state.lifecycle.iter().rev().find_map(|entry| {
        let change = match entry.change {
            LifecycleChange::Status(IncidentState::Investigating) => "resumed the investigation",
            LifecycleChange::Status(IncidentState::Mitigated) => "marked the incident as mitigated",
            LifecycleChange::Status(IncidentState::Resolved) => "resolved the incident",
            LifecycleChange::Closed if inbox.state.transfers().find_merge().is_some() => {
                "merged the incident into another one, which the overview links to"
            }
            LifecycleChange::Closed => "closed the incident",
            LifecycleChange::Reopened => "reopened the incident",
            _ => return None,
        };
        Some((&entry.stamp, change))
    })?;
    let heading = format!("{} {change}", inbox.name(&stamp.by));
    inbox.announce(Kind::IncidentStatus, None, stamp, heading)
}

fn report_stand_in(inbox: &Inbox<'_>, stamp: &Stamp) -> Message {
    let heading = format!("{} set the status while you were away", inbox.name(&stamp.by));
    inbox.address(Kind::StandIn, None, stamp, heading)
}

/// A handover moves streams, so the message says who has each of them now.
fn announce_handover(inbox: &Inbox<'_>) -> Option<Message> {
    let state = inbox.state;
    let (stamp, successor) =
        state.lifecycle.iter().rev().find_map(|entry| match &entry.change {
            LifecycleChange::HandedOver { to } => Some((&entry.stamp, to)),
            _ => None,
        })?;
    let is_mine = successor == inbox.me;
    let heading = if is_mine && state.is_same_person(&stamp.by, successor) {
        "Your agent's query made you the coordinator".to_owned()
    } else if is_mine {
        format!("{} handed coordination to you", inbox.name(&stamp.by))
    } else {
        format!("{} now coordinates", inbox.name(successor))
    };
    let mut message = inbox.announce(Kind::Handover, None, stamp, heading)?;
    message.text = describe_owners(inbox);
    let is_solo = state.incident.as_ref().is_some_and(|incident| incident.solo);
    if is_mine && !is_solo {
        message.details.push("As coordinator you ask questions, and run no queries.".to_owned());
    }
    Some(message)
}

/// Such as `Metrics: you. Logs: no owner.`
fn describe_owners(inbox: &Inbox<'_>) -> String {
    let describe = |owner: Option<&ActorId>| match owner {
        Some(owner) if owner == inbox.me => "you".to_owned(),
        Some(owner) => inbox.name(owner),
        None => "no owner".to_owned(),
    };
    let streams = inbox.state.streams.iter().filter(|stream| stream.source.is_some());
    let owners: Vec<String> = streams
        .map(|stream| format!("{}: {}.", stream.name, describe(stream.owner.as_ref())))
        .collect();
    owners.join(" ")
}
