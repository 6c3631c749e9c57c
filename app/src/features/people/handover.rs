//! Changing the coordinator and ending solo mode. Both ask who gets the streams that the
//! coordinator can no longer query. A handover to a guest also asks whether to extend their access.

use super::dialogs::name_of;
use super::owners::{OwnerChoice, list_investigators, propose_owners, render_owner_fields};
use crate::api::team::{Eligibility, EndSoloWithStreams, HandOverWithStreams};
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest, dialog_button};
use crate::ui::field::SelectField;
use crate::ui::icon::Icon;
use crate::ui::owner_form::render_owner_form;
use crate::ui::reactive::For;
use crate::ui::status::{Tone, empty_state, notice};
use crate::ui::submission::Submission;
use ledger::access::solo::is_idle_opener;
use ledger::access::team::streams_to_release;
use ledger::id::ActorId;
use ledger::model::event::Role;
use ledger::model::state::{Incident, Stream};
use leptos::prelude::*;
use service_types::records::GuestAccess;
use std::collections::BTreeMap;

pub(super) fn hand_over(request: &DialogRequest<'_>) -> Option<Dialog> {
    let title = "Hand over coordination";
    let incident = request.state.incident.as_ref()?;
    let me = request.page.me();
    let mut options = list_successors(request);
    // An administrator can take over without being a member.
    if me != incident.coordinator {
        options.retain(|(id, _)| *id != me.0);
        options.insert(0, (me.0.clone(), "You".to_owned()));
    }
    let Some((first, _)) = options.first() else {
        let href = request.page.path("people");
        let link = view! {
            <div class="cluster">
                {dialog_button("Invite people", "button primary", "invite", &[])}
                <a class="button" href=href rel="external">"People"</a>
            </div>
        };
        let text = "Add an investigator or a responder first.";
        let empty = empty_state(Icon::People, "Nobody can take over", text, Some(link.into_any()));
        return Some(Dialog::new(title, empty));
    };
    let value = request.param("member").unwrap_or(first).to_owned();
    let successor = RwSignal::new(value.clone());
    let plan = |id: &String| plan_handover(request, incident, &ActorId(id.clone()));
    let plans: BTreeMap<String, Handover> =
        options.iter().map(|(id, _)| (id.clone(), plan(id))).collect();
    let page = request.page;
    let form = render_owner_form(page, move |eligibility| {
        let (plans, options, value) = (plans.clone(), options.clone(), value.clone());
        let render = move |id: String| plans.get(&id).map(|plan| plan.render(&eligibility));
        let brief = page.path("brief");
        let action = Submission::to::<HandOverWithStreams>();
        view! {
            <DialogForm action name="hand-over" submit="Hand over">
                <div on:change=move |event| successor.set(event_target_value(&event))>
                    <SelectField name="to" label="New coordinator" options value/>
                </div>
                <For each=move || [successor.get()] key=String::clone children=render/>
                <p class="meta"><a class="link" href=brief>"Read the handover brief"</a></p>
            </DialogForm>
        }
        .into_any()
    });
    Some(Dialog::new(title, form))
}

/// What a handover to one person changes.
#[derive(Clone)]
struct Handover {
    successor: ActorId,
    name: String,
    effect: String,
    owners: Vec<OwnerChoice>,
}

impl Handover {
    fn render(&self, eligibility: &Eligibility) -> AnyView {
        let (effect, owners) =
            (self.effect.clone(), render_owner_fields(&self.owners, eligibility));
        let guest = eligibility.guests.get(&self.successor);
        let access = guest.map(|access| render_guest_access(&self.name, access));
        view! { <p>{effect}</p> {access} {owners} }.into_any()
    }
}

/// Says when a guest would be locked out, and offers the later times that the viewer can grant.
fn render_guest_access(name: &str, access: &GuestAccess) -> AnyView {
    let Some(ends) = access.ends else {
        let text = format!("The access of {name} has ended. Send them a new invite link first.");
        return notice(Tone::Danger, text);
    };
    let warning = format!("The access of {name} ends on {} UTC.", ends.short());
    if access.extensions.is_empty() {
        return notice(Tone::Warning, format!("{warning} You cannot extend it any further."));
    }
    let later = (access.extensions.iter())
        .map(|until| (until.0.to_string(), format!("Until {} UTC", until.short())));
    let options: Vec<_> =
        std::iter::once((String::new(), "Do not extend".to_owned())).chain(later).collect();
    let reach = match access.companions.as_slice() {
        [] => "An extension also applies to their invite link.".to_owned(),
        others => format!(
            "An extension also applies to their invite link, and so to {}.",
            others.join(", ")
        ),
    };
    view! {
        {notice(Tone::Warning, warning)}
        <SelectField name="access_until" label="Extend their access" options/>
        <p class="meta">{reach}</p>
    }
    .into_any()
}

/// By default the two swap: the outgoing coordinator gets the successor's streams.
fn plan_handover(
    request: &DialogRequest<'_>,
    incident: &Incident,
    successor: &ActorId,
) -> Handover {
    let streams = streams_to_release(request.state, successor);
    let outgoing = name_of(request, &incident.coordinator);
    let incoming = name_of(request, successor);
    let consequence = if incident.solo {
        format!("Solo mode stays on, so {incoming} can run queries. No stream changes its owner.")
    } else if streams.is_empty() {
        "No stream changes its owner.".to_owned()
    } else {
        format!("As coordinator, {incoming} asks questions and no longer runs queries.")
    };
    let investigators = list_investigators(request, Some(successor));
    Handover {
        successor: successor.clone(),
        name: incoming,
        effect: format!("{outgoing} becomes an investigator. {consequence}"),
        owners: propose_owners(request, &streams, Some(&incident.coordinator), &investigators),
    }
}

pub(super) fn end_solo(request: &DialogRequest<'_>) -> Dialog {
    let coordinator = request.state.incident.as_ref().map(|incident| &incident.coordinator);
    let mut streams: Vec<&Stream> = request.state.streams.iter().map(AsRef::as_ref).collect();
    streams.retain(|stream| stream.source.is_some() && stream.owner.as_ref() == coordinator);
    let investigators = list_investigators(request, None);
    let choices = propose_owners(request, &streams, None, &investigators);
    let form = render_owner_form(request.page, move |eligibility| {
        let fields = render_owner_fields(&choices, &eligibility);
        let action = Submission::to::<EndSoloWithStreams>();
        view! {
            <DialogForm action name="end-solo" submit="End solo mode">
                <p>"From now on the coordinator asks questions, and stream owners run the queries."</p>
                {fields}
            </DialogForm>
        }
        .into_any()
    });
    Dialog::new("Switch to a team", form)
}

/// The ID and name of each person who can take over. An account that only lent its token to a
/// webhook comes last, so that it is not the default.
fn list_successors(request: &DialogRequest<'_>) -> Vec<(String, String)> {
    let is_agent = |id: &ActorId| request.names.0.get(id).is_some_and(|name| name.agent);
    let can_write = |role| matches!(role, Role::Investigator | Role::Responder);
    let mut members: Vec<_> = request.state.members.iter().collect();
    members.retain(|(id, member)| can_write(member.role) && !is_agent(id));
    members.sort_by_key(|(id, member)| (is_idle_opener(request.state, id), member.since));
    members.into_iter().map(|(id, _)| (id.0.clone(), name_of(request, id))).collect()
}
