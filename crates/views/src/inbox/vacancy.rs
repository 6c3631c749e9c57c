//! A request for a stream, or a question to one without an owner, asks the coordinator to assign it.
//!
//! For example, Ben's agent owns Logs and asks Code a question. Carla, who coordinates, is offered
//! `Give Code to Ben's agent`. The agent then gives up Logs, and finds its question in its new stream.

use super::{Inbox, Kind, Message};
use ledger::access::agents::{SeatRole, find_seat, find_stream_to_give_up, is_barred_from_streams};
use ledger::access::stream_requests::list_stream_requests;
use ledger::id::{ActorId, StreamKey};
use ledger::model::event::Role;
use ledger::model::state::Stream;
use serde::{Deserialize, Serialize};

/// A stream that somebody asks for, or that has a question but nobody to answer it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Vacancy {
    pub stream: StreamKey,
    /// Whoever asked, if owning the stream would let them find the answer.
    pub applicant: Option<Applicant>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Applicant {
    pub id: ActorId,
    /// The label of the button that gives them the stream.
    pub offer: String,
}

/// The coordinator's task for each request that waits, and whose author could still query.
pub(super) fn list_requests(inbox: &Inbox<'_>) -> Vec<Message> {
    list_stream_requests(inbox.state)
        .filter(|(request, _)| {
            inbox.coordinates() && !request.is_declined && could_query(inbox, &request.member)
        })
        .filter_map(|(request, stamp)| {
            let stream = inbox.state.stream(&request.stream)?;
            let heading = format!("{} asks for {}", inbox.name(&request.member), stream.name);
            let mut task = inbox.address(Kind::StreamRequest, None, stamp, heading);
            task.text = match &stream.owner {
                Some(owner) if owner == inbox.me => "You have it now.".to_owned(),
                Some(owner) => format!("{} has it now.", inbox.name(owner)),
                None => "Nobody has it now.".to_owned(),
            };
            offer(inbox, &mut task, stream, &request.member);
            Some(task)
        })
        .collect()
}

/// Lets the coordinator give `stream` an owner from the `task` for a question or request of `asker`.
pub(super) fn offer(inbox: &Inbox<'_>, task: &mut Message, stream: &Stream, asker: &ActorId) {
    let mut applicant = None;
    if stream.source.is_some() && could_query(inbox, asker) {
        let name = inbox.name(asker);
        if let Some(left) = find_stream_to_give_up(inbox.state, asker) {
            task.details.push(format!("To get {}, {name} gives up {}.", stream.name, left.name));
        }
        let offer = format!("Give {} to {name}", stream.name);
        applicant = Some(Applicant { id: asker.clone(), offer });
    }
    task.vacancy = Some(Vacancy { stream: stream.key.clone(), applicant });
}

fn could_query(inbox: &Inbox<'_>, asker: &ActorId) -> bool {
    let state = inbox.state;
    if let Some(owner) = state.find_agent_owner(asker) {
        // An agent that works alone queries a free stream without owning it.
        let is_in_team = matches!(find_seat(state, asker, &owner), Some(SeatRole::Team { .. }));
        return is_in_team && !is_barred_from_streams(state, asker);
    }
    // An agent's token covers only the stream for which it was made.
    let is_agent = inbox.context.person(asker).agent;
    let member = state.members.get(asker);
    member.is_some_and(|member| member.role == Role::Investigator && !(is_agent && member.by_link))
}
