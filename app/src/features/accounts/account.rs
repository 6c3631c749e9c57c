//! The signed-in user's password, sign-ins, agent and tokens.

use super::access::access_cards;
use super::agent::agent_card;
use super::alertmanager::alert_token_card;
use super::setup::new_password_field;
use crate::api::account::{ChangePassword, load_account_access};
use crate::api::alert_tokens::list_alert_tokens;
use crate::api::credentials::list_credentials;
use crate::api::people::{CreatePersonalToken, list_personal_tokens};
use crate::features::people::secret::reveal_once;
use crate::features::people::tokens::{limit_fields, revocable_row, revoke_form};
use crate::layout::site_page::{in_site_frame, load_site_page};
use crate::markup::fragments::ListedAlertToken;
use crate::ui::dialog::{DialogForm, Modal};
use crate::ui::field::{CopyField, TextField};
use crate::ui::form::CommandForm;
use crate::ui::reactive::{For, resource};
use crate::ui::reload::reloading;
use crate::ui::submission::Submission;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use service_types::credentials::CredentialInfo;
use service_types::error::ApiError;
use service_types::records::{Incidents, IssuedToken, TokenInfo};
use service_types::sign_in::AccountAccess;

#[derive(Clone, Serialize, Deserialize)]
struct Account {
    access: AccountAccess,
    credentials: Vec<CredentialInfo>,
    alert_tokens: Vec<ListedAlertToken>,
    tokens: Vec<TokenInfo>,
}

#[derive(Clone)]
enum TokenDialog {
    Create,
    Revoke(TokenInfo),
}

#[component]
pub(crate) fn AccountPage() -> impl IntoView {
    let page = resource(|| (), |()| load_site_page(load_account()));
    in_site_frame("Account", page, render)
}

async fn load_account() -> Result<Account, ApiError> {
    Ok(Account {
        access: load_account_access().await?,
        credentials: list_credentials().await?,
        alert_tokens: list_alert_tokens().await?,
        tokens: list_personal_tokens().await?,
    })
}

fn render(site: Incidents, account: Account) -> AnyView {
    let Account { access, credentials, alert_tokens, tokens } = account;
    let change_password = Submission::to::<ChangePassword>();
    let password = access.groups.is_none().then(|| password_card(change_password));
    view! {
        <div class="stack form-page">
            <header class="page-header">
                <h1>"Account"</h1> <span class="meta">{site.me.name.name}</span>
            </header>
            {agent_card(credentials)}
            {alert_token_card(alert_tokens)}
            {password}
            {access_cards(access, change_password)}
            {token_card(tokens)}
        </div>
    }
    .into_any()
}

fn password_card(action: Submission<()>) -> AnyView {
    view! {
        <section class="card" id="password">
            <header class="card-header"><h2>"Password"</h2></header>
            <CommandForm action name="password" class="card-body">
                <div class="stack">
                    <TextField
                        name="current"
                        label="Current password"
                        kind="password"
                        autocomplete="current-password"
                        required=true
                    />
                    {new_password_field("New password")}
                    <TextField
                        name="confirmation"
                        label="Repeat the new password"
                        kind="password"
                        autocomplete="new-password"
                        required=true
                    />
                    <div class="cluster">
                        <button class="button primary">"Change password"</button>
                        <span class="meta">"Signs you out on other devices."</span>
                    </div>
                </div>
            </CommandForm>
        </section>
    }
    .into_any()
}

fn token_card(initial: Vec<TokenInfo>) -> AnyView {
    let dialog = RwSignal::new(None::<TokenDialog>);
    let tokens = reloading(initial, move || {
        dialog.track();
        list_personal_tokens()
    });
    let modal = move || {
        let (title, content) = match dialog.get()? {
            TokenDialog::Create => ("Create a personal token", create_form()),
            TokenDialog::Revoke(token) => ("Revoke token", revoke_form(&token.id, &token.name)),
        };
        Some(view! { <Modal title on_close=move || dialog.set(None)>{content}</Modal> })
    };
    let create = move |_| dialog.set(Some(TokenDialog::Create));
    let row = move |token| token_row(token, dialog);
    view! {
        <section class="card" id="tokens" aria-label="Personal tokens">
            <header class="card-header">
                <h2>"Personal tokens"</h2>
                <button class="link push needs-script" on:click=create>"New token"</button>
            </header>
            <p class="card-body meta">
                "A script with a personal token acts as you. "
                <a class="link" href="/api/v1/docs" rel="external">"API reference"</a>
            </p>
            <ul><For each=move || tokens.get() key=|token| token.id.clone() children=row/></ul>
        </section>
        {modal}
    }
    .into_any()
}

fn token_row(token: TokenInfo, dialog: RwSignal<Option<TokenDialog>>) -> AnyView {
    let TokenInfo { name, expires, queries_used, query_budget, .. } = token.clone();
    let limits =
        format!("Expires {} · {queries_used} of {query_budget} queries used", expires.day());
    revocable_row(name, limits, move || dialog.set(Some(TokenDialog::Revoke(token.clone()))))
}

fn create_form() -> AnyView {
    let action = Submission::to::<CreatePersonalToken>();
    let form = view! {
        <DialogForm action name="create-token" submit="Create token">
            <TextField name="name" label="Name" placeholder="Deploy script" required=true/>
            {limit_fields(&[("720", "30 days"), ("2160", "90 days"), ("8760", "1 year")])}
        </DialogForm>
    };
    reveal_once(action, form.into_any(), |token: IssuedToken| {
        view! { <CopyField text=token.secret what="token"/> }.into_any()
    })
}
