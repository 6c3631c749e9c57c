//! Invite links, and the streams that they name.

use super::dialogs::role_field;
use super::secret::reveal_once;
use crate::api::team::{Invitation, Invitations, Invite};
use crate::format::{capitalize, role_word};
use crate::live::live_view;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::error::FormError;
use crate::ui::field::{CopyField, SelectField, hidden, options};
use crate::ui::form::{FormResponse, form_error};
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::reactive::{For, Show};
use crate::ui::submission::Submission;
use ledger::access::invitations::list_streams;
use ledger::model::event::Role;
use ledger::model::state::Stream;
use leptos::html;
use leptos::prelude::*;
use service_types::records::ActiveLink;

impl FormResponse for Invitations {}

pub(super) fn invite(request: &DialogRequest<'_>) -> Dialog {
    let action = Submission::to::<Invite>();
    let options =
        options(&[("8", "8 hours"), ("24", "1 day"), ("72", "3 days"), ("168", "7 days")]);
    let is_investigator = RwSignal::new(true);
    let follow_role =
        move |event| is_investigator.set(event_target_value(&event) == "investigator");
    let streams = render_streams(request, is_investigator);
    let form = view! {
        <DialogForm action name="invite" submit="Create links">
            {streams}
            <div on:change=follow_role>{role_field(Role::Investigator)}</div>
            <SelectField name="hours" label="Expires after" options/>
        </DialogForm>
    };
    Dialog::new("Invite people", reveal_once(action, form.into_any(), show_links))
}

/// Asks who gets each available stream. By default, the streams with a source alternate between two
/// people, unless the dialog was opened for one stream.
fn render_streams(request: &DialogRequest<'_>, is_investigator: RwSignal<bool>) -> Option<AnyView> {
    let incident = request.state.incident.as_ref()?;
    let mut available: Vec<_> = request.state.streams.iter().collect();
    available.retain(|stream| {
        stream.owner.as_ref().is_none_or(|owner| incident.solo && *owner == incident.coordinator)
    });
    if available.is_empty() {
        return None;
    }
    let is_offered = |stream: &Stream| {
        request.param("stream").map_or(stream.source.is_some(), |key| key == stream.key.0)
    };
    let mut turns = ["1", "2"].into_iter().cycle();
    let mut choices = Vec::new();
    for stream in &available {
        let key = &stream.key;
        let options: Vec<_> = (1..=available.len())
            .map(|number| (format!("{key}:{number}"), format!("Person {number}")))
            .chain([(format!("{key}:"), "Nobody".to_owned())])
            .collect();
        let person = if is_offered(stream) { turns.next() } else { None };
        let value = format!("{key}:{}", person.unwrap_or_default());
        let label = stream.name.clone();
        choices.push(view! { <SelectField name="invitees[]" label options value/> }.into_any());
    }
    let is_off = move || !is_investigator.get();
    let fields = view! {
        <fieldset class="field invite-streams" disabled=is_off>
            <legend><b>"Who gets each stream"</b></legend>
            <div class="cluster">{choices}</div>
            <span class="meta">"Each person gets one link, and owns its streams on opening it."</span>
        </fieldset>
    };
    Some(fields.into_any())
}

fn show_links(invitations: Invitations) -> AnyView {
    let terms = invitations.links.first().map(|Invitation { link, .. }| {
        let role = capitalize(role_word(link.role));
        format!("{role} access until {} UTC.", link.expires.short())
    });
    let links = invitations.links.into_iter().map(|Invitation { link, streams }| {
        let name = Some(streams.join(", ")).filter(|name| !name.is_empty());
        let heading = name.clone().map(|name| view! { <b>{name}</b> });
        view! {
            <div class="field" role="group" aria-label=name>
                {heading} <CopyField text=link.address what="invite link"/>
            </div>
        }
    });
    view! { {links.collect_view()} <p class="meta">{terms}</p> }.into_any()
}

pub(super) fn invitation_list(
    page: PageContext,
    links: Memo<Vec<ActiveLink>>,
    revoke: Submission<()>,
) -> AnyView {
    let heading = NodeRef::<html::H2>::new();
    // The focused button disappears with its row.
    let move_focus = move |_| drop(heading.get_untracked().map(|heading| heading.focus()));
    view! {
        <section class="card" aria-label="Invite links">
            <header class="card-header">
                <h2 tabindex="-1" node_ref=heading>"Invite links"</h2>
            </header>
            <ul on:submit=move_focus>
                <For
                    each=move || links.get()
                    key=|link| (link.id.clone(), link.guests.len())
                    children=move |link| link_row(page, link, revoke)
                />
            </ul>
            <Show when=move || links.read().is_empty()>
                <p class="card-body meta">"No active links. Guests need no account to join."</p>
            </Show>
            <FormError error=form_error(revoke)/>
        </section>
    }
    .into_any()
}

fn link_row(page: PageContext, link: ActiveLink, revoke: Submission<()>) -> AnyView {
    let title = format!("{} access", capitalize(role_word(link.role)));
    let usage = match link.guests.as_slice() {
        [] => "Not used yet".to_owned(),
        guests => format!("Used by {}", guests.join(", ")),
    };
    let details =
        format!("{usage} · created by {} · expires {} UTC", link.created_by, link.expires.short());
    let label = format!("Revoke {title}. {usage}");
    let id = link.id.clone();
    let streams = live_view(String::new(), move |incident| {
        let keys = list_streams(&incident.state, &id);
        let named = keys.iter().filter_map(|key| incident.state.stream(key));
        Some(named.flat_map(|stream| [" · ", stream.name.as_str()]).collect::<String>())
    });
    view! {
        <li class="row">
            <div class="grow"><p>{move || format!("{title}{}", streams.get())}</p> <p class="meta">{details}</p></div>
            <form method="post" action=revoke.url on:submit=move |event| revoke.submit(&event)>
                {hidden("slug", page.slug())}
                {hidden("link", link.id)}
                <button class="button" aria-label=label>"Revoke"</button>
            </form>
        </li>
    }
    .into_any()
}
