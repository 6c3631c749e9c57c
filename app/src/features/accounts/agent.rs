//! The card on which a user connects their own agent to every incident.

use crate::api::credentials::{CreateCredential, RevokeCredential, list_credentials};
use crate::features::people::connection::{Connection, show_connection};
use crate::features::people::secret::reveal_once;
use crate::features::people::tokens::{revocable_row, show_revocation};
use crate::ui::dialog::{DialogForm, Modal};
use crate::ui::field::{SelectField, TextField, options};
use crate::ui::form::FormResponse;
use crate::ui::reactive::For;
use crate::ui::reload::reloading;
use crate::ui::submission::Submission;
use leptos::prelude::*;
use service_types::credentials::{CredentialInfo, IssuedCredential};

impl FormResponse for IssuedCredential {}

#[derive(Clone)]
enum AgentDialog {
    Connect,
    Revoke(CredentialInfo),
}

pub(super) fn agent_card(initial: Vec<CredentialInfo>) -> AnyView {
    let dialog = RwSignal::new(None::<AgentDialog>);
    let credentials = reloading(initial, move || {
        dialog.track();
        list_credentials()
    });
    let modal = move || {
        let (title, class, content) = match dialog.get()? {
            AgentDialog::Connect => ("Connect your agent", "dialog wide", connect_form()),
            AgentDialog::Revoke(CredentialInfo { id, name, .. }) => {
                let action = Submission::to::<RevokeCredential>();
                ("Revoke credential", "dialog", show_revocation(action, &id, &name))
            }
        };
        Some(view! { <Modal title class on_close=move || dialog.set(None)>{content}</Modal> })
    };
    let connect = move |_| dialog.set(Some(AgentDialog::Connect));
    let row = move |credential| credential_row(credential, dialog);
    view! {
        <section class="card" id="agent" aria-label="Your agent">
            <header class="card-header">
                <h2>"Your agent"</h2>
                <button class="link push needs-script" on:click=connect>"Connect your agent"</button>
            </header>
            <p class="card-body meta">
                "It investigates any incident that you can see, under its own name. "
                "It cannot approve, mark a root cause, redact or publish."
            </p>
            <ul><For each=move || credentials.get() key=|agent| agent.id.clone() children=row/></ul>
        </section>
        {modal}
    }
    .into_any()
}

fn credential_row(credential: CredentialInfo, dialog: RwSignal<Option<AgentDialog>>) -> AnyView {
    let CredentialInfo { name, expires, queries_today, daily_queries, .. } = credential.clone();
    let limits = format!(
        "Expires {} · {queries_today} of {daily_queries} queries used today (UTC)",
        expires.day()
    );
    revocable_row(name, limits, move || dialog.set(Some(AgentDialog::Revoke(credential.clone()))))
}

fn connect_form() -> AnyView {
    let action = Submission::to::<CreateCredential>();
    let options = options(&[("2160", "90 days"), ("720", "30 days"), ("8760", "1 year")]);
    let form = view! {
        <DialogForm action name="create-credential" submit="Create credential">
            <TextField name="name" label="Name (optional)" placeholder="Named after you"/>
            <SelectField name="hours" label="Expires after" options/>
        </DialogForm>
    };
    reveal_once(action, form.into_any(), |issued: IssuedCredential| {
        let IssuedCredential { secret, info, server_url } = &issued;
        show_connection(&Connection {
            agent: &info.name,
            url: server_url,
            secret,
            is_lasting: true,
        })
    })
}
