//! Signing in with a password, or with one click in the demo.

use crate::api::account::{BecomePerson, SignIn};
use crate::api::read;
use crate::layout::site::PlainFrame;
use crate::ui::error::FormError;
use crate::ui::field::{TextField, hidden};
use crate::ui::form::form_error;
use crate::ui::submission::Submission;
use api::records::{DEMO_SLUG, DemoPerson};
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;
use server_fn::ServerFn;

#[component]
pub fn SignInPage() -> impl IntoView {
    let query = use_query_map();
    let people = Resource::new_serde_wb(|| (), |()| read::demo_people());
    let content = move || {
        let next = query.read().get("next").unwrap_or_else(|| "/".to_owned());
        Suspend::new(async move {
            let demo = demo_card(&people.await.unwrap_or_default(), &next);
            let sign_in = sign_in_card(&next, demo.is_none());
            (demo, sign_in)
        })
    };
    view! {
        <PlainFrame title="Sign in">
            <p class="tagline">
                "Investigate incidents together. Record queries, findings and hypotheses in one "
                "place, and get the post-mortem from that record."
            </p>
            <Transition>{content}</Transition>
        </PlainFrame>
    }
}

fn sign_in_card(next: &str, is_primary: bool) -> AnyView {
    let fields = view! {
        {hidden("next", next)}
        {name_field("Name", is_primary)}
        <TextField
            name="password"
            label="Password"
            kind="password"
            autocomplete="current-password"
            required=true
        />
        <button class="button" class:primary=is_primary>"Sign in"</button>
    };
    view! {
        <section class="card card-body stack welcome">
            <h1>"Sign in"</h1>
            {session_form(Submission::to::<SignIn>(), fields.into_any())}
            <p class="meta">"No account? Ask an administrator, or use an invite link."</p>
        </section>
    }
    .into_any()
}

/// The main button signs in as the first demo user.
fn demo_card(people: &[DemoPerson], next: &str) -> Option<AnyView> {
    let first = people.first()?.actor.0.clone();
    let next = if next == "/" { format!("/i/{DEMO_SLUG}") } else { next.to_owned() };
    let roles = people.iter().cloned().map(|DemoPerson { actor, name, does }| {
        view! {
            <li>
                <button class="link" name="person" value=actor.0>{name}</button>
                <p class="meta">{does}</p>
            </li>
        }
    });
    let card = view! {
        <form class="card card-body stack welcome" method="post" action=BecomePerson::url()>
            {hidden("next", next)}
            <button class="button primary" name="person" value=first autofocus>
                "Explore the demo"
            </button>
            <details class="disclosure">
                <summary>"Choose a role"</summary>
                <ul class="stack tight">{roles.collect_view()}</ul>
            </details>
        </form>
    };
    Some(card.into_any())
}

/// A form that starts a session, and so ends with a redirect.
pub(super) fn session_form(action: Submission<()>, fields: AnyView) -> AnyView {
    let submit = move |event| action.submit(&event);
    view! {
        <form class="stack" method="post" action=action.url on:submit=submit>{fields}</form>
        <FormError error=form_error(action)/>
    }
    .into_any()
}

pub(super) fn name_field(label: &'static str, autofocus: bool) -> AnyView {
    view! {
        <label class="field">
            <b>{label}</b>
            <input class="input" name="name" autocomplete="username" autofocus=autofocus required/>
        </label>
    }
    .into_any()
}
