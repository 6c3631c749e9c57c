//! Asks who gets each stream that a member gives up.

use super::dialogs::name_of;
use crate::format::count;
use crate::ui::dialog::DialogRequest;
use crate::ui::field::{render_options, with_label};
use crate::ui::list::CollectView;
use ledger::access::solo::is_idle_opener;
use ledger::id::ActorId;
use ledger::model::event::Role;
use ledger::model::state::Stream;
use ledger::view::hypothesis_standing::needs_answer;
use leptos::prelude::*;

/// The choice of a new owner for one stream.
#[derive(Clone)]
pub(super) struct OwnerChoice {
    label: String,
    hint: String,
    options: Vec<(String, String)>,
    proposed: String,
}

/// The people who can run queries, without the member who gives up the streams.
pub(super) fn list_investigators(
    request: &DialogRequest<'_>,
    leaving: Option<&ActorId>,
) -> Vec<ActorId> {
    let is_agent = |id: &ActorId| request.names.0.get(id).is_some_and(|name| name.agent);
    let mut members = Vec::from_iter(&request.state.members);
    members.retain(|&(id, member)| {
        member.role == Role::Investigator && !is_agent(id) && Some(id) != leaving
    });
    members.sort_by_key(|(_, member)| member.since);
    members.into_iter().map(|(id, _)| id.clone()).collect()
}

/// Proposes `preferred` for every stream, or else each time the investigator who has the fewest.
pub(super) fn propose_owners(
    request: &DialogRequest<'_>,
    streams: &[&Stream],
    preferred: Option<&ActorId>,
    investigators: &[ActorId],
) -> Vec<OwnerChoice> {
    let state = request.state;
    let mut owners: Vec<&ActorId> =
        state.streams.iter().filter_map(|stream| stream.owner.as_ref()).collect();
    let mut choices = Vec::new();
    for stream in streams {
        let present = investigators.iter().filter(|id| !is_idle_opener(state, id));
        let least_busy =
            present.min_by_key(|id| owners.iter().filter(|owner| *owner == id).count());
        let proposed = preferred.or(least_busy);
        owners.extend(proposed);
        let value = |owner: Option<&ActorId>| {
            format!("{}:{}", stream.key, owner.map_or("", |owner| owner.0.as_str()))
        };
        let candidates = preferred.into_iter().chain(investigators);
        let mut options: Vec<_> =
            candidates.map(|id| (value(Some(id)), name_of(request, id))).collect();
        options.push((value(None), "Nobody, until someone takes it".to_owned()));
        choices.push(OwnerChoice {
            label: format!("New owner of {}", stream.name),
            hint: describe_questions(request, stream),
            options,
            proposed: value(proposed),
        });
    }
    choices
}

pub(super) fn count_open_questions(request: &DialogRequest<'_>, stream: &Stream) -> usize {
    let questions = request.state.questions.values();
    questions
        .filter(|asked| asked.stream == stream.key && needs_answer(request.state, asked))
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

pub(super) fn render_owner_fields(choices: Vec<OwnerChoice>) -> AnyView {
    let render = |OwnerChoice { label, hint, options, proposed }| {
        let options = render_options(options, &proposed);
        let select = view! { <select class="input" name="owners[]">{options}</select> };
        with_label(label, hint, select.into_any())
    };
    choices.into_iter().map(render).collect_view().into_any()
}
