//! Decides [requests for a stream](crate::access::stream_requests).

use crate::access::stream_requests::{StreamRequest, list_applicants};
use crate::decide::{Context, Decision};
use crate::id::{ActorId, StreamKey};
use crate::model::event::{Role, TeamEvent};
use crate::model::refusal::Refusal;

/// Asking again changes nothing while the first request waits.
pub(crate) fn request(context: &Context<'_>, key: &StreamKey) -> Result<Decision, Refusal> {
    let me = &context.permit.actor().id;
    let stream = context.stream(key)?;
    if context.permit.role() != Role::Investigator || stream.source.is_none() {
        let why = "only an investigator can ask for a stream, and only for one with a source";
        return Err(context.invalid(why, "Ask the stream a question instead."));
    }
    if stream.owner.as_ref() == Some(me) || list_applicants(context.state, key).contains(me) {
        return Ok(Decision::default());
    }
    let request = StreamRequest { stream: key.clone(), member: me.clone(), is_declined: false };
    Ok(TeamEvent::StreamRequestChanged { request: Some(request) }.into())
}

pub(crate) fn decline(
    context: &Context<'_>,
    key: &StreamKey,
    member: &ActorId,
) -> Result<Decision, Refusal> {
    if !list_applicants(context.state, key).contains(member) {
        return Err(context.conflict("no such request is waiting", "Check your inbox again."));
    }
    let request = StreamRequest { stream: key.clone(), member: member.clone(), is_declined: true };
    Ok(TeamEvent::StreamRequestChanged { request: Some(request) }.into())
}
