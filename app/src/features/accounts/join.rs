//! The page behind a join link. A guest enters a name; an account continues as itself.

use crate::api::account::{Join, account_name};
use crate::features::accounts::sign_in::DoorTop;
use crate::ui::error::FormError;
use crate::ui::form::form_error;
use crate::ui::submission::Sending;
use leptos::prelude::*;
use leptos_meta::Title;
use leptos_router::hooks::use_params_map;

/// The page.
#[component]
pub fn JoinPage() -> impl IntoView {
    let params = use_params_map();
    let join = Sending::to::<Join>();
    let error = form_error(join);
    let secret =
        move || params.with(|params| params.get_str("secret").unwrap_or_default().to_owned());
    let account = Resource::new_serde_wb(|| (), |()| account_name());
    let fields = move || {
        Suspend::new(async move {
            account.await.ok().flatten().map_or_else(guest_fields, account_button)
        })
    };
    view! {
        <Title text="Join, Inquest"/>
        <DoorTop/>
        <main id="main" class="page" tabindex="-1">
            <h1>"You were invited to an incident"</h1>
            <div class="door">
                <form method="post" action=join.url on:submit=move |event| join.submit(&event)>
                    <input type="hidden" name="secret" value=secret/>
                    <Transition>{fields}</Transition>
                </form>
                <FormError error/>
            </div>
        </main>
    }
}

fn account_button(name: String) -> AnyView {
    view! { <div class="tools"><button type="submit" class="primary" autofocus>"Continue as " {name}</button></div> }.into_any()
}

fn guest_fields() -> AnyView {
    view! {
        <label for="name">"Your name"</label>
        <input type="text" id="name" name="name" required maxlength="80" autocomplete="name" autofocus/>
        <p class="meta">"The others see this name, marked \"by link\"."</p>
        <div class="tools"><button type="submit" class="primary">"Join as a guest"</button></div>
    }
    .into_any()
}
