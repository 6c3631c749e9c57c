//! Asks who gets each stream that a member gives up.

use super::dialogs::name_of;
use crate::api::team::Eligibility;
use crate::format::count;
use crate::ui::dialog::DialogRequest;
use crate::ui::field::{render_options, with_label};
use crate::ui::list::CollectView;
use ledger::access::stream_requests::list_applicants;
use ledger::id::{ActorId, StreamKey};
use ledger::model::event::Role;
use ledger::model::state::Stream;
use leptos::prelude::*;
use views::hypothesis_standing::needs_answer;

/// The choice of a new owner for one stream.
#[derive(Clone)]
pub(super) struct OwnerChoice {
    stream: StreamKey,
    label: String,
    hint: String,
    /// The ID and name of each member whose role fits.
    candidates: Vec<(ActorId, String)>,
    proposed: Option<ActorId>,
}

/// The people who can run queries, without the member who gives up the streams.
pub(super) fn list_investigators(
    request: &DialogRequest<'_>,
    leaving: Option<&ActorId>,
) -> Vec<ActorId> {
    let is_agent = |id: &ActorId| request.names.0.get(id).is_some_and(|name| name.agent);
    let mut members: Vec<_> = request.state.members.iter().collect();
    members.retain(|&(id, member)| {
        member.role == Role::Investigator && !is_agent(id) && Some(id) != leaving
    });
    members.sort_by_key(|(_, member)| member.since);
    members.into_iter().map(|(id, _)| id.clone()).collect()
}

/// Proposes whoever asked for the stream, or else `preferred`. It guesses nobody else, because a member
/// may be absent, and anyone who is present can take a stream without an owner.
pub(super) fn propose_owners(
    request: &DialogRequest<'_>,
    streams: &[&Stream],
    preferred: Option<&ActorId>,
    investigators: &[ActorId],
) -> Vec<OwnerChoice> {
    let mut choices = Vec::new();
    for stream in streams {
        let applicants = list_applicants(request.state, &stream.key);
        let proposed = applicants.iter().find(|id| investigators.contains(id)).or(preferred);
        let candidates = preferred.into_iter().chain(investigators);
        choices.push(OwnerChoice {
            stream: stream.key.clone(),
            label: format!("New owner of {}", stream.name),
            hint: describe_questions(request, stream),
            candidates: candidates.map(|id| (id.clone(), name_of(request, id))).collect(),
            proposed: proposed.cloned(),
        });
    }
    choices
}

pub(super) fn count_open_questions(request: &DialogRequest<'_>, stream: &Stream) -> usize {
    let questions = request.state.questions.values();
    questions
        .filter(|asked| asked.stream == stream.key && needs_answer(request.state, asked))
        .filter(|asked| request.state.find_assignment(asked).is_none())
        .count()
}

fn describe_questions(request: &DialogRequest<'_>, stream: &Stream) -> String {
    match count_open_questions(request, stream) {
        0 => "It has no open questions.".to_owned(),
        open => {
            format!("The new owner gets its {}.", count(open, "open question", "open questions"))
        }
    }
}

/// If the proposed owner is barred, nobody is selected.
pub(super) fn render_owner_fields(choices: &[OwnerChoice], eligibility: &Eligibility) -> AnyView {
    let render = |choice: &OwnerChoice| {
        let OwnerChoice { stream, label, hint, candidates, proposed } = choice;
        let value = |owner: Option<&ActorId>| {
            format!("{stream}:{}", owner.map_or("", |owner| owner.0.as_str()))
        };
        let options = (candidates.iter())
            .filter(|(member, _)| eligibility.permits(stream, member))
            .map(|(member, name)| (value(Some(member)), name.clone()))
            .chain([(value(None), "Nobody, until someone takes it".to_owned())]);
        let proposed = proposed.as_ref().filter(|member| eligibility.permits(stream, member));
        let options = render_options(options.collect(), &value(proposed));
        let select = view! { <select class="input" name="owners[]">{options}</select> };
        with_label(label.clone(), hint.clone(), select.into_any())
    };
    choices.iter().map(render).collect_view().into_any()
}
