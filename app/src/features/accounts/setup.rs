//! The form behind the one-time link that creates the first administrator.

use crate::api::account::CreateAdmin;
use crate::features::accounts::sign_in::DoorTop;
use crate::ui::error::FormError;
use crate::ui::form::form_error;
use crate::ui::submission::Sending;
use leptos::prelude::*;
use leptos_meta::Title;
use leptos_router::hooks::use_params_map;

#[component]
pub(crate) fn SetupPage() -> impl IntoView {
    let params = use_params_map();
    let create = Sending::to::<CreateAdmin>();
    let error = form_error(create);
    view! {
        <Title text="Set up, Inquest"/>
        <DoorTop/>
        <main id="main" class="page" tabindex="-1">
            <h1>"Create the administrator account"</h1>
            <div class="door">
                <form method="post" action=create.url on:submit=move |event| create.submit(&event)>
                    <input type="hidden" name="secret" value=move || params.read().get("secret")/>
                    <label for="name">"Name"</label>
                    <input type="text" id="name" name="name" required autocomplete="username" autofocus/>
                    <label for="password">"Password (at least 10 characters)"</label>
                    <input type="password" id="password" name="password" required minlength="10" autocomplete="new-password"/>
                    <div class="tools"><button type="submit" class="primary">"Create account"</button></div>
                </form>
                <FormError error/>
            </div>
        </main>
    }
}
