//! Signing in with a password, through an identity provider, or with one click in the demo.

use crate::api::account::{BecomePerson, SignIn, list_sign_in_methods};
use crate::api::read;
use crate::layout::site::PlainFrame;
use crate::ui::error::FormError;
use crate::ui::field::{TextField, hidden};
use crate::ui::form::form_error;
use crate::ui::list::CollectView;
use crate::ui::query_string::{find_param, with_param};
use crate::ui::reactive::resource;
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use leptos::prelude::*;
use leptos_router::hooks::use_location;
use server_fn::ServerFn;
use service_types::records::{DEMO_SLUG, DemoPerson};
use service_types::sign_in::{SSO_PATH, SignInMethods, SsoFailure};

#[component]
pub fn SignInPage() -> impl IntoView {
    let search = use_location().search;
    let load = |()| async {
        (
            read::demo_people().await.unwrap_or_default(),
            list_sign_in_methods().await.unwrap_or_default(),
        )
    };
    let choices = resource(|| (), load);
    let content = move || {
        let search = search.get();
        let next = find_param(&search, "next").unwrap_or_else(|| "/".to_owned());
        let failure = find_param(&search, "error").and_then(|code| SsoFailure::from_code(&code));
        Suspend::new(async move {
            let (people, methods) = choices.await;
            let demo = demo_cards(&people, &next);
            let sign_in = sign_in_card(&next, methods, failure, demo.is_none());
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

fn sign_in_card(
    next: &str,
    methods: SignInMethods,
    failure: Option<SsoFailure>,
    is_primary: bool,
) -> AnyView {
    // While linking an account, a plain single sign-on would create a second one.
    let needs_password = methods.passwords && failure == Some(SsoFailure::STALE_SESSION);
    let provider = methods.provider.filter(|_| !needs_password).map(|name| {
        let href = format!("{SSO_PATH}{}", with_param("", "next", next));
        let label = format!("Sign in with {name}");
        view! { <a class="button primary" href=href rel="external">{label}</a> }
    });
    let form = methods.passwords.then(|| password_form(next, is_primary && provider.is_none()));
    let failure = failure.map(|SsoFailure { reason, hint, .. }| {
        let message = view! { <b>{reason} ". "</b> {hint} };
        view! { <div role="alert">{notice(Tone::Danger, message)}</div> }
    });
    view! {
        <section class="card card-body stack welcome">
            <h1>"Sign in"</h1> {failure} {provider} {form}
        </section>
    }
    .into_any()
}

fn password_form(next: &str, is_primary: bool) -> AnyView {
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
        {session_form(Submission::to::<SignIn>(), fields.into_any())}
        <p class="meta">"No account? Ask an administrator, or use an invite link."</p>
    }
    .into_any()
}

/// The buttons sign in as the first demo user, who coordinates. The second is an engineer.
fn demo_cards(people: &[DemoPerson], next: &str) -> Option<AnyView> {
    let first = people.first()?.actor.0.clone();
    let join = people.get(1).map(|engineer| {
        let person = engineer.actor.0.clone();
        view! {
            <details class="disclosure">
                <summary>"Bring a second person"</summary>
                <button class="link" name="person" value=person>"Join as an engineer"</button>
                <p class="meta">"enters the same drill, as " {engineer.name.clone()}</p>
            </details>
        }
    });
    let drill = view! {
        <form class="card card-body stack welcome" method="post" action="/sign-in/drill">
            <p>
                "You have just been paged: writes to a simulated Kafka cluster time out. "
                "Query it, find the cause and fix it."
            </p>
            <button class="button primary" name="person" value=first.clone() autofocus>
                "Start the drill"
            </button>
            {join}
        </form>
    };
    let next = if next == "/" { format!("/i/{DEMO_SLUG}") } else { next.to_owned() };
    let roles = people.iter().cloned().map(|DemoPerson { actor, name, does }| {
        view! {
            <li>
                <button class="link" name="person" value=actor.0>{name}</button>
                <p class="meta">{does}</p>
            </li>
        }
    });
    let finished = view! {
        <form class="card card-body stack welcome" method="post" action=BecomePerson::url()>
            {hidden("next", next)}
            <p>"See how a team traced eight days of Kafka timeouts to their cause."</p>
            <button class="button" name="person" value=first>"Explore the demo"</button>
            <details class="disclosure">
                <summary>"Choose a role"</summary>
                <ul class="stack tight">{roles.collect_view()}</ul>
            </details>
        </form>
    };
    Some((drill, finished).into_any())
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
