//! What waits for the viewer.

use super::{Inbox, Kind, Message, report, vacancy};
use crate::chip::newest_head;
use crate::header::{collect_pending, viewer_role};
use crate::hypothesis_standing::needs_answer;
use crate::item_title::quote_title;
use crate::question::can_take;
use crate::question_status::{StatusKind, find_request, find_results, find_status};
use ledger::access::agents::list_queryable;
use ledger::access::solo::is_idle_opener;
use ledger::id::AnyId;
use ledger::model::event::Role;
use ledger::model::state::{Action, Contradiction, Question, Stamp, State};
use ledger::rules::action_status::pending_actions;
use ledger::rules::{list_support_conflicts, root_causes, score_of};

/// Most urgent first, and then oldest first. A closed incident has only those of its post-mortem.
pub(super) fn list(inbox: &Inbox<'_>) -> Vec<Message> {
    let state = inbox.state;
    if state.incident.as_ref().is_none_or(|incident| incident.closed.is_some()) {
        return report::list(inbox);
    }
    let mut tasks: Vec<Message> =
        pending_actions(state).filter_map(|action| find_action_task(inbox, action)).collect();
    tasks.extend(list_contradictions(inbox));
    tasks.extend(state.contradictions.values().filter_map(|noted| find_objection(inbox, noted)));
    tasks.extend(state.questions.values().filter_map(|asked| find_question_task(inbox, asked)));
    let repairs = list_repairs(inbox, &tasks);
    tasks.extend(repairs);
    tasks.extend(list_predictions(inbox));
    tasks.extend(find_arrival(inbox));
    tasks.extend(report::list(inbox));
    tasks.extend(vacancy::list_requests(inbox));
    // A request for a stream comes first, because its author cannot work until the one click it takes.
    tasks.sort_by_key(|task| (task.kind != Kind::StreamRequest, task.kind, task.seq));
    tasks
}

fn find_action_task(inbox: &Inbox<'_>, action: &Action) -> Option<Message> {
    let item = Some(action.id.into());
    let Some((approval, _, why)) = &action.decided else {
        // Without a coordinator, an administrator decides. Only the server knows who that is.
        let mut members = inbox.state.members.values();
        let decides = inbox.coordinates() || members.all(|other| other.role != Role::Coordinator);
        let heading = "Needs your decision".to_owned();
        return decides.then(|| inbox.address(Kind::Decision, item, &action.proposed, heading));
    };
    let assignment = inbox.state.assignee(action.id).filter(|found| found.person == *inbox.me)?;
    let stamp = if assignment.stamp.seq > approval.seq { &assignment.stamp } else { approval };
    let heading =
        if action.is_added_as_to_do() { "For you to do" } else { "Approved, for you to do" }
            .to_owned();
    let task = inbox.address(Kind::AssignedAction, item, stamp, heading);
    Some(task.with_detail(&inbox.name(&approval.by), why))
}

fn list_contradictions(inbox: &Inbox<'_>) -> Vec<Message> {
    if !inbox.coordinates() {
        return Vec::new();
    }
    let mut tasks = Vec::new();
    for conflict in list_support_conflicts(inbox.state) {
        let item = Some(conflict.hypothesis.id.into());
        let heading = format!("Contradiction: {}", conflict.describe_in_general());
        let mut task = inbox.address(Kind::Contradiction, item, conflict.stamp, heading);
        for finding in &conflict.findings {
            task = task.with_detail("Supported by", &finding.text);
        }
        tasks.push(task);
    }
    tasks
}

/// The viewer's task for an open contradiction. A contradiction of a root cause goes to the person
/// who marked the cause. A contradiction of a finding goes to the finding's author or, if that is
/// an agent, to its owner. The coordinator gets both kinds. Once an agent has amended a disputed
/// finding, the objector is asked to review it too.
fn find_objection(inbox: &Inbox<'_>, contradiction: &Contradiction) -> Option<Message> {
    let Contradiction { id, text, sides, noted, explained: None, .. } = contradiction else {
        return None;
    };
    let state = inbox.state;
    let answers_for = |act: &Stamp| inbox.coordinates() || state.is_same_person(&act.by, inbox.me);
    let objector = inbox.name(&noted.by);
    let address =
        |item: AnyId, heading| inbox.address(Kind::Contradiction, Some(item), noted, heading);
    for cause in root_causes(state).into_iter().filter(|cause| sides.contains(&cause.id.into())) {
        if cause.cause.as_ref().is_some_and(|(mark, _)| answers_for(mark)) {
            let title = quote_title(state, cause.id);
            let heading = format!("{objector} objects to the root cause {title}");
            return Some(address((*id).into(), heading));
        }
    }
    let mut findings = state.findings.values().filter(|found| sides.contains(&found.id.into()));
    let amendment = contradiction.agent_amendment.as_ref();
    let reviews_amendment = amendment.is_some() && noted.by == *inbox.me;
    let finding = findings.find(|found| reviews_amendment || answers_for(&found.recorded))?;
    if let Some(amendment) = amendment {
        let heading = format!("{} amended a disputed finding", inbox.name(&amendment.by));
        let task = inbox.address(Kind::Contradiction, Some(finding.id.into()), amendment, heading);
        return Some(task.with_detail("Disputed because", text));
    }
    if contradiction.disputed_finding().is_none() {
        let title = quote_title(state, finding.id);
        let heading = format!("{objector} flagged a contradiction with {title}");
        return Some(address((*id).into(), heading));
    }
    let whose = if finding.recorded.by == *inbox.me { "your" } else { "a" };
    let heading = format!("{objector} disputes {whose} finding");
    Some(address(finding.id.into(), heading).with_detail("Reason", text))
}

/// A question goes to its assignee or its stream's owner. Without either, it goes to the coordinator
/// and to everyone who may take the stream. A dispute also returns to whoever answered.
fn find_question_task(inbox: &Inbox<'_>, question: &Question) -> Option<Message> {
    let state = inbox.state;
    if !needs_answer(state, question) {
        return None;
    }
    let tested = find_results(state, question);
    let stream = state.stream(&question.stream)?;
    let answerer = state.find_answerer(question);
    let (is_mine, is_vacant) = (answerer == Some(inbox.me), answerer.is_none());
    let role = viewer_role(state, inbox.me);
    let query_stream = role.find_query_stream(&question.stream, is_mine);
    let may_fill = is_vacant && (query_stream.is_some() || inbox.coordinates());
    let is_assigned = state.find_assignment(question).is_some();
    let request = find_request(state, question);
    let item = Some(question.id.into());
    let mut task = match find_status(state, inbox.context.names, question) {
        None if !is_assigned && is_agents_own_test(state, question) => return None,
        None if (is_mine || may_fill) && (is_assigned || request.by != *inbox.me) => {
            let asker = inbox.name(&request.by);
            let heading = match question.refutes {
                _ if request.by == *inbox.me => "For you to answer".to_owned(),
                _ if may_fill => format!("{asker} asks, and nobody has {}", stream.name),
                Some(_) => format!("{asker} asks you to test a hypothesis"),
                None => format!("{asker} asks you"),
            };
            inbox.address(Kind::Question, item, request, heading)
        }
        Some(status) if status.kind == StatusKind::Disputed => {
            let dispute = &state.dispute(question.id)?.stamp;
            let latest = tested.and_then(|(_, results)| results.last());
            let answered = latest.is_some_and(|result| result.stamp.by == *inbox.me);
            if !(is_mine || answered) {
                return None;
            }
            let whose = if answered { "your" } else { "the" };
            let heading = format!("{} disputed {whose} answer", inbox.name(&dispute.by));
            let task = inbox.address(Kind::DisputedAnswer, item, dispute, heading);
            Message { details: status.details, ..task }
        }
        _ => return None,
    };
    if let Some((hypothesis, _)) = tested {
        let claim = inbox.describe_item(hypothesis.id.into());
        task.details.insert(0, format!("If so, it rules out: {claim}"));
    }
    if is_vacant && inbox.coordinates() && task.kind == Kind::Question {
        vacancy::offer(inbox, &mut task, stream, &question.asked.by);
    }
    task.stream = query_stream.cloned();
    task.can_take = can_take(state, question, inbox.me);
    Some(task)
}

/// Whether somebody's agent set the test in a stream that it can query itself.
fn is_agents_own_test(state: &State, question: &Question) -> bool {
    let asker = &question.asked.by;
    let Some(owner) = state.find_agent_owner(asker) else { return false };
    question.refutes.is_some() && list_queryable(state, asker, &owner).contains(&question.stream)
}

/// The viewer's texts that lost their basis or conflict with another edit. An action that is
/// among the `listed` tasks carries its own warning.
fn list_repairs(inbox: &Inbox<'_>, listed: &[Message]) -> Vec<Message> {
    let state = inbox.state;
    let pending = collect_pending(&inbox.context);
    let mut tasks = Vec::new();
    for id in pending.fallen {
        let is_listed = listed.iter().any(|task| task.item == Some(id));
        if let Some(stamp) = find_latest_retraction(inbox, id).filter(|_| !is_listed) {
            let heading = "Depends on a retracted claim".to_owned();
            tasks.push(inbox.address(Kind::RetractedBasis, Some(id), stamp, heading));
        }
    }
    for id in pending.conflicts {
        if let Some(head) = state.paragraphs.get(&id).and_then(|paragraph| newest_head(paragraph)) {
            let heading = "Your edit conflicts with another".to_owned();
            tasks.push(inbox.address(Kind::EditConflict, Some(id.into()), &head.stamp, heading));
        }
    }
    tasks
}

fn find_latest_retraction<'a>(inbox: &Inbox<'a>, dependent: AnyId) -> Option<&'a Stamp> {
    let state = inbox.state;
    let warning = inbox.context.impact.for_item(dependent)?;
    let retractions = warning.falls.iter().filter_map(|lost| state.retraction_of(lost.claim));
    retractions.map(|retraction| &retraction.stamp).max_by_key(|stamp| stamp.seq)
}

fn list_predictions(inbox: &Inbox<'_>) -> Vec<Message> {
    let state = inbox.state;
    let mut tasks = Vec::new();
    for prediction in state.predictions.values().filter(|found| found.sealed.by == *inbox.me) {
        let run = prediction.run.and_then(|id| state.evidence.get(&id));
        let has_result = run.is_some_and(|run| run.executed_at().is_some());
        if has_result && score_of(state, prediction).is_none() {
            let item = Some(prediction.id.into());
            let heading = "Record the outcome of your test".to_owned();
            tasks.push(inbox.address(Kind::UnscoredPrediction, item, &prediction.sealed, heading));
        }
    }
    tasks
}

/// In solo mode the coordinator holds the streams, so those who join have none to query.
fn find_arrival(inbox: &Inbox<'_>) -> Option<Message> {
    let incident = inbox.state.incident.as_ref()?;
    // After a handover, the streams may have stayed with the earlier coordinator.
    let holds_stream =
        inbox.state.streams.iter().any(|stream| stream.owner.as_ref() == Some(inbox.me));
    // A drill has colleagues from its start, and a team would leave its visitor unable to query.
    if !(incident.solo && inbox.coordinates() && holds_stream) || inbox.state.is_drill() {
        return None;
    }
    let mut colleagues = Vec::new();
    for (id, member) in &inbox.state.members {
        let person = inbox.context.person(id);
        let writes = member.role != Role::Reader && !is_idle_opener(inbox.state, id);
        if writes && !person.is_me && !person.agent {
            colleagues.push(person.name);
        }
    }
    let heading = match colleagues.as_slice() {
        [] => return None,
        [only] => format!("{only} has joined"),
        [others @ .., last] => format!("{} and {last} have joined", others.join(", ")),
    };
    let task = inbox.address(Kind::OthersJoined, None, &incident.opened, heading);
    let text = "In solo mode, only you can query your streams. Switch to a team to pass them on.";
    Some(Message { is_new: true, text: text.to_owned(), ..task })
}
