//! What takes the incident elsewhere: a text for the chat, and a link that lets somebody in.

use crate::api::account::{ListJoinLinks, RevokeJoinLink};
use crate::api::write::MakeJoinLink;
use crate::format::role_word;
use crate::layout::frame::PageContext;
use crate::live::Live;
use crate::ui::error::FormError;
use crate::ui::field::{CopyField, use_hydrated};
use crate::ui::form::form_error;
use crate::ui::submission::Sending;
use crate::ui::time::{Form, TimeOf};
use api::records::{ActiveLink, JoinLink};
use leptos::html;
use leptos::prelude::*;

/// The incident as plain text. It is made of the live state, so it is offered once the browser has it.
#[component]
pub fn ChatCopy(
    /// The page.
    page: PageContext,
) -> impl IntoView {
    let live = use_context::<Live>();
    let slug = page.slug();
    let there = Memo::new(move |_| live.is_some_and(|live| live.room.with(Option::is_some)));
    let text = Memo::new(move |_| {
        let origin = window().location().origin().unwrap_or_default();
        live.and_then(|live| {
            live.room.with(|room| {
                room.as_ref().map(|room| ledger::view::chat::chat_copy(&room.state, &slug, &origin))
            })
        })
        .unwrap_or_default()
    });
    view! {
        <Show when=move || there.get()>
            <details class="edit">
                <summary>"Copy for chat"</summary>
                <CopyField text what="the text" rows=8/>
            </details>
        </Show>
    }
}

/// Creates, lists and revokes join links. A new link is shown once, so the form needs the browser's code.
#[component]
pub fn InviteLink(
    /// The page.
    page: PageContext,
) -> impl IntoView {
    let hydrated = use_hydrated();
    let make = Sending::to::<MakeJoinLink>();
    let error = form_error(make);
    let slug = page.slug().0;
    let made = move || {
        make.value.with(|value| value.as_ref().and_then(|value| value.as_ref().ok().cloned()))
    };
    let open = RwSignal::new(false);
    let form = move || {
        let slug = slug.clone();
        view! {
            <details class="edit" on:toggle=move |event| open.set(event_target::<leptos::web_sys::Element>(&event).has_attribute("open"))>
                <summary>"Join links"</summary>
                <form method="post" action=make.url on:submit=move |event| make.submit(&event)>
                    <input type="hidden" name="slug" value=slug/>
                    <label>
                        "Role" <select name="role">
                            <option value="investigator">"investigator"</option>
                            <option value="responder">"responder"</option>
                            <option value="reader">"reader"</option>
                        </select>
                    </label>
                    <label>
                        "Valid for" <select name="hours">
                            <option value="8">"8 hours"</option>
                            <option value="24">"24 hours"</option>
                            <option value="72">"3 days"</option>
                        </select>
                    </label>
                    <button type="submit">"Create link"</button>
                </form>
                <FormError error/>
                {move || {
                    made()
                        .map(|link| {
                            let address = link.address.clone();
                            view! {
                                <CopyField text=Signal::stored(address) what="the link"/>
                                <p class="meta">
                                    "Whoever opens it becomes " {role_word(link.role)} " here, until "
                                    <TimeOf at=link.expires form=Form::Full/> ". It is shown only now."
                                </p>
                            }
                        })
                }}
                {move || open.get().then(|| view! { <ActiveLinks page make/> })}
            </details>
        }
    };
    move || hydrated.get().then(&form)
}

/// The incident's active links, reloaded when one is created or revoked and when someone joins.
#[component]
fn ActiveLinks(page: PageContext, make: Sending<JoinLink>) -> impl IntoView {
    let (list, revoke) = (Sending::to::<ListJoinLinks>(), Sending::to::<RevokeJoinLink>());
    let heading = NodeRef::<html::H3>::new();
    let members = Memo::new(move |_| page.header.with(|header| header.members.len()));
    Effect::new(move |_| {
        let _triggers = (members.get(), make.version.get(), revoke.version.get());
        list.send(&[("slug", &page.slug().0)]);
    });
    let revoke_link = move |id: &str| {
        revoke.send(&[("slug", &page.slug().0), ("link", id)]);
        // The URL on display may be the revoked one, and the focused button is about to disappear.
        make.value.set(None);
        if let Some(heading) = heading.get_untracked() {
            let _ = heading.focus();
        }
    };
    let links = move || list.value.get().and_then(Result::ok);
    view! {
        <div class="join-links">
            <h3 tabindex="-1" node_ref=heading aria-live="polite">"Active links" {move || links().map(|links| format!(" ({})", links.len()))}</h3>
            <ul>{move || links().into_iter().flatten().map(|link| link_row(link, revoke_link)).collect_view()}</ul>
            <FormError error=form_error(list)/>
            <FormError error=form_error(revoke)/>
        </div>
    }
}

fn link_row(link: ActiveLink, revoke: impl Fn(&str) + 'static) -> AnyView {
    let ActiveLink { id, role, created_by, expires, guests } = link;
    let guests = if guests.is_empty() { "No guests yet".to_owned() } else { guests.join(", ") };
    let details =
        format!("{} link from {created_by}, until {} UTC", role_word(role), expires.short());
    let label = format!("Revoke {details}: {guests}");
    view! {
        <li>
            <div><p>{guests}</p><p class="meta">{details}</p></div>
            <button type="button" aria-label=label on:click=move |_| revoke(&id)>"Revoke"</button>
        </li>
    }
    .into_any()
}
