//! The form behind the one-time link that creates the first administrator.

use super::sign_in::{name_field, session_form};
use crate::api::account::CreateAdmin;
use crate::layout::site::PlainFrame;
use crate::ui::field::hidden;
use crate::ui::submission::Submission;
use leptos::prelude::*;
use leptos_router::hooks::use_params_map;

#[component]
pub(crate) fn SetupPage() -> impl IntoView {
    let secret = use_params_map().read_untracked().get("secret").unwrap_or_default();
    let fields = view! {
        {hidden("secret", secret)} {name_field("Name", true)} {new_password_field("Password")}
        <button class="button primary">"Create account"</button>
    };
    view! {
        <PlainFrame title="Set up">
            <section class="card card-body stack welcome">
                <h1>"Create the administrator account"</h1>
                {session_form(Submission::to::<CreateAdmin>(), fields.into_any())}
            </section>
        </PlainFrame>
    }
}

pub(crate) fn new_password_field(label: &'static str) -> AnyView {
    view! {
        <label class="field">
            <b>{label}</b>
            <input
                class="input"
                type="password"
                name="password"
                minlength="10"
                autocomplete="new-password"
                required
            />
            <span class="meta">"At least 10 characters."</span>
        </label>
    }
    .into_any()
}
