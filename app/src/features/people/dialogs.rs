//! The dialogs that change an incident's members.

use super::owners::{
    count_open_questions, list_investigators, propose_owners, render_owner_fields,
};
use super::{handover, invitations, takeover, tokens, visibility};
use crate::api::people::SetRole;
use crate::api::team::RemoveMemberWithStreams;
use crate::api::write::OwnStream;
use crate::format::count;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest, dialog_button};
use crate::ui::field::{RadioGroup, SelectField, hidden, options};
use crate::ui::icon::Icon;
use crate::ui::owner_form::render_owner_form;
use crate::ui::status::empty_state;
use crate::ui::submission::Submission;
use ledger::access::agents::find_stream_to_give_up;
use ledger::access::invitations::list_followed_links;
use ledger::id::ActorId;
use ledger::model::event::Role;
use ledger::model::state::Stream;
use leptos::prelude::*;

pub(crate) fn build(request: &DialogRequest<'_>) -> Option<Dialog> {
    match request.name {
        "hand-over" => handover::hand_over(request),
        "coordinator" => takeover::build_dialog(request),
        "end-solo" => Some(handover::end_solo(request)),
        "invite" => Some(invitations::invite(request)),
        "connect-agent" => Some(tokens::connect_agent(request)),
        "revoke-token" => {
            let name = name_of(request, &request.param("member")?.into());
            Some(Dialog::new("Revoke token", tokens::revoke_form(request.param("token")?, &name)))
        }
        "visibility" => Some(visibility::change_visibility(request)),
        "assign-member" => assign_stream(request),
        "change-role" => change_role(request),
        "remove-member" => remove_member(request),
        _ => None,
    }
}

/// Marks guests, because they choose their own names.
pub(super) fn name_of(request: &DialogRequest<'_>, id: &ActorId) -> String {
    match request.names.0.get(id) {
        Some(known) if known.by_link => format!("{} (guest)", known.name),
        Some(known) => known.name.clone(),
        None => id.0.clone(),
    }
}

/// Names the owner who would lose the stream.
pub(super) fn describe_stream(request: &DialogRequest<'_>, stream: &Stream) -> String {
    match &stream.owner {
        Some(owner) => format!("{} (replaces {})", stream.name, name_of(request, owner)),
        None => stream.name.clone(),
    }
}

pub(super) fn role_field(selected: Role) -> AnyView {
    let options = options(&[
        ("investigator", "Investigator: owns streams and runs queries"),
        ("responder", "Responder: records actions and notes"),
        ("reader", "Reader: view only"),
    ]);
    let value = match selected {
        Role::Coordinator | Role::Investigator => "investigator",
        Role::Responder => "responder",
        Role::Reader => "reader",
    };
    view! { <RadioGroup name="role" label="Role" options value/> }.into_any()
}

fn assign_stream(request: &DialogRequest<'_>) -> Option<Dialog> {
    let id = ActorId::from(request.param("member")?);
    let can_query = request.state.members.get(&id)?.role == Role::Investigator;
    let title = format!("Assign a stream to {}", name_of(request, &id));
    let mut streams: Vec<_> = request.state.streams.iter().collect();
    streams.retain(|one| one.owner.as_ref() != Some(&id) && (can_query || one.source.is_none()));
    streams.sort_by_key(|stream| stream.owner.is_some());
    let choices: Vec<_> =
        streams.iter().map(|one| (one.key.clone(), describe_stream(request, one))).collect();
    let loss = find_stream_to_give_up(request.state, &id)
        .map(|left| format!("An agent has one stream, so it gives up {}.", left.name));
    let form = render_owner_form(request.page, move |eligibility| {
        let options: Vec<_> = (choices.iter())
            .filter(|(stream, _)| eligibility.permits(stream, &id))
            .map(|(stream, label)| (stream.0.clone(), label.clone()))
            .collect();
        if options.is_empty() {
            let add = dialog_button("Add stream", "button", "add-stream", &[]);
            let text = "No other stream fits this member's role.";
            return empty_state(Icon::Path, "No streams", text, Some(add));
        }
        let field = hidden("owner", &id);
        let loss = loss.clone().map(|text| view! { <p class="meta">{text}</p> });
        view! {
            <DialogForm action={Submission::to::<OwnStream>()} name="assign-member" submit="Assign">
                {field}
                <SelectField name="stream" label="Stream" options/>
                {loss}
            </DialogForm>
        }
        .into_any()
    });
    Some(Dialog::new(title, form))
}

fn change_role(request: &DialogRequest<'_>) -> Option<Dialog> {
    let id = ActorId::from(request.param("member")?);
    let role = request.state.members.get(&id)?.role;
    let title = format!("Change the role of {}", name_of(request, &id));
    let loss = describe_loss(request, &id).map(|text| view! { <p class="meta">{text}</p> });
    let form = view! {
        <DialogForm action={Submission::to::<SetRole>()} name="change-role" submit="Change role">
            {hidden("member", id)}
            {role_field(role)}
            {loss}
        </DialogForm>
    };
    Some(Dialog::new(title, form))
}

fn list_streams<'a>(request: &DialogRequest<'a>, member: &ActorId) -> Vec<&'a Stream> {
    let mut streams: Vec<&Stream> = request.state.streams.iter().map(AsRef::as_ref).collect();
    streams.retain(|stream| stream.owner.as_ref() == Some(member));
    streams
}

/// Names the streams that a member would lose with a role that cannot query.
fn describe_loss(request: &DialogRequest<'_>, member: &ActorId) -> Option<String> {
    let describe = |stream: &&Stream| match count_open_questions(request, stream) {
        0 => stream.name.clone(),
        open => format!("{} ({})", stream.name, count(open, "open question", "open questions")),
    };
    let mut streams = list_streams(request, member);
    streams.retain(|stream| stream.source.is_some());
    if streams.is_empty() {
        return None;
    }
    let names = streams.iter().map(describe).collect::<Vec<_>>().join(", ");
    Some(format!("Responders and readers cannot query, so nobody would own {names}."))
}

fn remove_member(request: &DialogRequest<'_>) -> Option<Dialog> {
    let id = ActorId::from(request.param("member")?);
    let by_link = request.state.members.get(&id)?.by_link;
    let is_guest = request.names.0.get(&id).is_some_and(|name| name.by_link && !name.agent);
    let links = if is_guest || !list_followed_links(request.state, &id).is_empty() {
        " The invite link by which they joined will admit no new guests."
    } else {
        ""
    };
    let effect = if by_link {
        "They lose access at once."
    } else if request.state.is_private() {
        "They lose access at once, along with the agents that they connected."
    } else {
        "They can still read the incident. Agents that they connected are disconnected."
    };
    let title = format!("Remove {}", name_of(request, &id));
    let solo = request.state.incident.as_ref().filter(|incident| incident.solo);
    let choices = propose_owners(
        request,
        &list_streams(request, &id),
        solo.map(|incident| &incident.coordinator),
        &list_investigators(request, Some(&id)),
    );
    let form = render_owner_form(request.page, move |eligibility| {
        let (field, owners) = (hidden("member", &id), render_owner_fields(&choices, &eligibility));
        let action = Submission::to::<RemoveMemberWithStreams>();
        view! {
            <DialogForm action name="remove-member" submit="Remove" danger=true>
                {field}
                <p>{format!("{effect}{links} Everything they recorded stays.")}</p>
                {owners}
            </DialogForm>
        }
        .into_any()
    });
    Some(Dialog::new(title, form))
}
