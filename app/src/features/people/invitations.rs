//! Invite links for guests.

use super::dialogs::role_field;
use super::secret::reveal_once;
use crate::api::write::MakeJoinLink;
use crate::format::{capitalize, role_word};
use crate::ui::dialog::{Dialog, DialogForm, dialog_button};
use crate::ui::error::FormError;
use crate::ui::field::{CopyField, SelectField, hidden, options};
use crate::ui::form::form_error;
use crate::ui::page::PageContext;
use crate::ui::reactive::{For, Show};
use crate::ui::submission::Submission;
use api::records::{ActiveLink, JoinLink};
use ledger::event::Role;
use leptos::html;
use leptos::prelude::*;

pub(super) fn invite() -> Dialog {
    let action = Submission::to::<MakeJoinLink>();
    let options =
        options(&[("8", "8 hours"), ("24", "1 day"), ("72", "3 days"), ("168", "7 days")]);
    let form = view! {
        <DialogForm action name="invite" submit="Create link">
            {role_field(Role::Investigator)}
            <SelectField name="hours" label="Expires after" options/>
        </DialogForm>
    };
    Dialog::new("Invite a guest", reveal_once(action, form.into_any(), show_link))
}

fn show_link(link: JoinLink) -> AnyView {
    let (role, expires) = (role_word(link.role), link.expires.short());
    view! {
        <CopyField text=link.address what="invite link" rows=3/>
        <p class="meta">{format!("The link grants {role} access until {expires} UTC.")}</p>
    }
    .into_any()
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
                {dialog_button("Create link", "link push", "invite", &[])}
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
    view! {
        <li class="row">
            <div class="grow"><p>{title}</p> <p class="meta">{details}</p></div>
            <form method="post" action=revoke.url on:submit=move |event| revoke.submit(&event)>
                {hidden("slug", page.slug())}
                {hidden("link", link.id)}
                <button class="button" aria-label=label>"Revoke"</button>
            </form>
        </li>
    }
    .into_any()
}
