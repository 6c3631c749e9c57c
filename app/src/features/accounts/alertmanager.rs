//! The page that connects Alertmanager, and the card that lists a user's alert tokens.

use crate::api::alert_tokens::{CreateAlertToken, ReceiverSetup, list_alert_tokens};
use crate::features::people::tokens::{revocable_row, revoke_form};
use crate::layout::site_page::{in_site_frame, load_site_page};
use crate::markup::fragments::ListedAlertToken;
use crate::ui::dialog::Modal;
use crate::ui::field::{Checkbox, TextField};
use crate::ui::form::{CommandForm, FormResponse};
use crate::ui::reactive::{For, effect, resource};
use crate::ui::reload::reloading;
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use leptos::html;
use leptos::prelude::*;
use service_types::records::Incidents;
use std::time::Duration;

/// Somebody is watching for their test alert, and each request costs one small read.
const POLL_INTERVAL: Duration = Duration::from_secs(2);

impl FormResponse for ReceiverSetup {}

/// A user's alert tokens, and the one whose revocation is being confirmed.
#[derive(Clone, Copy)]
struct TokenList {
    tokens: Memo<Vec<ListedAlertToken>>,
    revoking: RwSignal<Option<ListedAlertToken>>,
    /// Each change loads the tokens again.
    reloads: RwSignal<usize>,
}

impl TokenList {
    fn new(initial: Vec<ListedAlertToken>) -> Self {
        let (revoking, reloads) = (RwSignal::new(None), RwSignal::new(0_usize));
        let tokens = reloading(initial, move || {
            revoking.track();
            reloads.track();
            list_alert_tokens()
        });
        Self { tokens, revoking, reloads }
    }

    fn render(self, link: Option<AnyView>) -> AnyView {
        let Self { tokens, revoking, .. } = self;
        let modal = move || {
            let token = revoking.get()?;
            let content = revoke_form(&token.id, &token.name);
            let close = move || revoking.set(None);
            Some(view! { <Modal title="Revoke token" on_close=close>{content}</Modal> })
        };
        let row = move |token: ListedAlertToken| {
            let details = format!("{} · {}", token.terms, token.last_use);
            revocable_row(token.name.clone(), details, move || revoking.set(Some(token.clone())))
        };
        let key = |token: &ListedAlertToken| format!("{}{}", token.id, token.last_use);
        view! {
            <section class="card" id="alert-tokens" aria-label="Alert tokens">
                <header class="card-header"><h2>"Alert tokens"</h2> {link}</header>
                <p class="card-body meta">
                    "An alert token can only deliver alerts. You coordinate the incidents that they open."
                </p>
                <ul><For each=move || tokens.get() key children=row/></ul>
            </section>
            {modal}
        }
        .into_any()
    }
}

pub(super) fn alert_token_card(initial: Vec<ListedAlertToken>) -> AnyView {
    let link =
        view! { <a class="link push" href="/connect-alertmanager">"Connect Alertmanager"</a> };
    TokenList::new(initial).render(Some(link.into_any()))
}

#[component]
pub(crate) fn ConnectAlertmanagerPage() -> impl IntoView {
    let page = resource(|| (), |()| load_site_page(list_alert_tokens()));
    in_site_frame("Connect Alertmanager", page, render_page)
}

fn render_page(_: Incidents, initial: Vec<ListedAlertToken>) -> AnyView {
    let list = TokenList::new(initial);
    let action = Submission::to::<CreateAlertToken>();
    let setup = move || action.value.get()?.ok();
    effect(move |_| {
        if action.version.get() > 0 {
            *list.reloads.write() += 1;
        }
    });
    poll_while_waiting(list);
    // Without JavaScript the secret would be lost in the redirect.
    view! {
        <div class="stack form-page">
            <header class="page-header"><h1>"Connect Alertmanager"</h1></header>
            <section class="card" aria-label="Setup">
                <noscript class="card-body" inner_html="This page needs JavaScript."></noscript>
                <div class="needs-script" hidden=move || setup().is_some()>{token_form(action)}</div>
                {move || setup().map(|setup| untrack(|| setup_panel(setup, list)))}
            </section>
            {list.render(None)}
        </div>
    }
    .into_any()
}

fn poll_while_waiting(TokenList { tokens, reloads, .. }: TokenList) {
    let poll = move || {
        let is_waiting = tokens.read_untracked().iter().any(|token| !token.is_delivering);
        if is_waiting && !document().hidden() {
            *reloads.write() += 1;
        }
    };
    effect(move |_| {
        if let Ok(timer) = set_interval_with_handle(poll, POLL_INTERVAL) {
            on_cleanup(move || timer.clear());
        }
    });
}

fn token_form(action: Submission<ReceiverSetup>) -> AnyView {
    view! {
        <CommandForm action name="create-alert-token" class="card-body">
            <div class="stack">
                <p>"Let your alerts open incidents. You get a token and the configuration to paste."</p>
                <TextField
                    name="name"
                    label="Name"
                    value="Alertmanager"
                    hint="Give each Alertmanager cluster its own name, such as production."
                    required=true
                />
                <Checkbox
                    name="first_pass"
                    label="Start a first look: chart the alert and look for what changed"
                    checked=true
                />
                <p><button class="button primary">"Create token"</button></p>
            </div>
        </CommandForm>
    }
    .into_any()
}

fn setup_panel(ReceiverSetup { token_id, steps }: ReceiverSetup, list: TokenList) -> AnyView {
    let panel = NodeRef::<html::Div>::new();
    effect(move |_| panel.get().map(|panel| panel.focus().is_ok()));
    let arrival = move || {
        let token = list.tokens.get().into_iter().find(|token| token.id == token_id)?;
        if !token.is_delivering {
            return Some(notice(Tone::Unknown, token.last_use));
        }
        let link = view! { <a href="/">"Open the incidents"</a> };
        Some(notice(Tone::Success, (format!("Connected. {} ", token.last_use), link)))
    };
    view! {
        <div class="card-body stack secret" tabindex="-1" node_ref=panel>
            {notice(Tone::Warning, "Copy the configuration now. Its token cannot be shown again.")}
            <div class="stack" inner_html=steps.into_string()></div>
            <div role="status">{arrival}</div>
        </div>
    }
    .into_any()
}
