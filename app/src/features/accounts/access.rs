//! The account page's cards for single sign-on and active sign-ins.

use crate::api::account::{EndSessions, load_account_access};
use crate::ui::form::CommandForm;
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::reload::reloading;
use crate::ui::status::{Tone, badge, status};
use crate::ui::submission::Submission;
use leptos::prelude::*;
use service_types::sign_in::{AccountAccess, ActiveSession, SSO_PATH};

/// Reloads after `change_password`, which replaces all sessions.
pub(super) fn access_cards(initial: AccountAccess, change_password: Submission<()>) -> AnyView {
    let action = Submission::to::<EndSessions>();
    let access = reloading(initial, move || {
        action.version.track();
        change_password.version.track();
        load_account_access()
    });
    let rows = move || access.get().sessions.into_iter().map(session_row).collect_view();
    let end_all = move || {
        let has_others = access.read().sessions.len() > 1;
        has_others.then(|| view! { <button class="link push">"Sign out all others"</button> })
    };
    view! {
        {move || provider_card(access.get())}
        <CommandForm action name="end-sessions" label="Sign-ins" class="card">
            <header class="card-header"><h2>"Sign-ins"</h2> {end_all}</header>
            <ul>{rows}</ul>
        </CommandForm>
    }
    .into_any()
}

fn provider_card(access: AccountAccess) -> Option<AnyView> {
    let provider = access.provider?;
    let (control, note) = if let Some(groups) = access.groups {
        let groups = if groups.is_empty() { "none".to_owned() } else { groups.join(", ") };
        let linked = status(Tone::Success, Icon::Ok, &format!("Linked to {provider}"));
        (linked, format!("Groups: {groups}"))
    } else {
        let current = access.sessions.iter().find(|session| session.is_current)?;
        let href = format!("{SSO_PATH}?next=/account&link={}", current.id);
        let link = view! { <a class="button" href=href rel="external">"Link to " {provider}</a> };
        (link.into_any(), "Replaces your password.".to_owned())
    };
    let card = view! {
        <section class="card" aria-label="Single sign-on">
            <header class="card-header"><h2>"Single sign-on"</h2></header>
            <div class="card-body cluster">{control} <p class="meta">{note}</p></div>
        </section>
    };
    Some(card.into_any())
}

fn session_row(session: ActiveSession) -> AnyView {
    let client = session.client.unwrap_or_else(|| "Unknown browser".to_owned());
    let (started, active) = (session.started.short(), session.last_active.short());
    let control = if session.is_current {
        badge(Tone::Info, Icon::Check, "This browser")
    } else {
        let (id, label) = (session.id, format!("Sign out {client}, signed in {started}"));
        view! { <button class="button" name="id" value=id aria-label=label>"Sign out"</button> }
            .into_any()
    };
    let times = format!("Signed in {started} · last active {active} UTC");
    view! {
        <li class="row">
            <div class="grow"><p>{client}</p> <p class="meta">{times}</p></div>
            {control}
        </li>
    }
    .into_any()
}
