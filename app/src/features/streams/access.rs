//! Who may query a stream, and what everyone else sees instead of the editor.

use crate::api::account::BecomePerson;
use crate::ui::dialog::dialog_button;
use crate::ui::field::hidden;
use crate::ui::icon::{Icon, icon};
use crate::ui::page::PageContext;
use crate::ui::query_fields::Fields;
use crate::ui::query_string::find_param;
use crate::ui::status::{Tone, notice};
use ledger::model::event::Role;
use ledger::view::header::Me;
use ledger::view::stream::StreamCard;
use leptos::prelude::*;
use leptos_router::hooks::use_location;
use server_fn::ServerFn;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum QueryAccess {
    /// The user may run queries.
    Runs,
    /// The user is the coordinator.
    Coordinates,
    OwnedBy(String),
    /// The stream has no owner.
    Free,
    NoSource,
}

impl QueryAccess {
    pub fn of(me: &Me, card: &StreamCard) -> Self {
        match (&card.source, &card.owner) {
            (None, _) => Self::NoSource,
            _ if me.asks.contains(&card.key) => Self::Runs,
            _ if me.coordinates => Self::Coordinates,
            (_, Some(owner)) => Self::OwnedBy(owner.name.clone()),
            (_, None) => Self::Free,
        }
    }

    /// Explains why the user cannot run queries.
    pub fn sentence(&self) -> Option<String> {
        Some(match self {
            Self::Runs => return None,
            Self::Coordinates => "The coordinator asks instead of querying.".to_owned(),
            Self::OwnedBy(name) => format!("{name} runs this stream's queries."),
            Self::Free => "This stream has no owner.".to_owned(),
            Self::NoSource => "This stream has no data source.".to_owned(),
        })
    }
}

pub(super) fn render_access(page: PageContext, access: &QueryAccess, card: &StreamCard) -> AnyView {
    let role = page.header.read().me.role;
    let (reason, actions) = match access {
        QueryAccess::NoSource => return ().into_any(),
        _ if role == Some(Role::Reader) => ("You have read-only access. ", ().into_any()),
        _ if !page.can_write() => return ().into_any(),
        QueryAccess::Runs => {
            return notice(Tone::Warning, "This stream's source is not configured on this server.");
        }
        QueryAccess::Coordinates if !page.header.read().solo => {
            ("You coordinate, so you ask instead of querying. ", render_offers(page, card))
        }
        _ if role == Some(Role::Responder) => {
            ("Responders do not run queries. ", render_offers(page, card))
        }
        _ => ("", render_offers(page, card)),
    };
    let ownership = match &card.owner {
        Some(owner) if owner.is_me => None,
        Some(owner) if reason.is_empty() && owner.id == page.header.read().coordinator.id => {
            Some(format!(
                "{} coordinates and holds this stream. Ask them to release it to you.",
                owner.name
            ))
        }
        Some(owner) => QueryAccess::OwnedBy(owner.name.clone()).sentence(),
        None => QueryAccess::Free.sentence(),
    };
    let text = format!("{reason}{}", ownership.unwrap_or_default());
    view! {
        <div class="card">
            <div class="card-body cluster">
                {icon(Icon::Lock)} <p>{text}</p>
                <div class="cluster push">{actions}</div>
            </div>
        </div>
    }
    .into_any()
}

/// What a contributor who cannot query the stream can do instead.
fn render_offers(page: PageContext, card: &StreamCard) -> AnyView {
    let params = [("stream", card.key.0.as_str())];
    let staffing = (card.owner.is_none() && page.coordinates()).then(|| {
        (
            dialog_button("Assign owner", "button", "assign-stream", &params),
            dialog_button("Invite someone", "button", "invite", &params),
        )
    });
    (render_ask(card), staffing, render_demo_switch(page, card)).into_any()
}

/// After a link with a query, such as a lead, the question is a request to run it.
fn render_ask(card: &StreamCard) -> AnyView {
    let search = use_location().search;
    let Fields { text, from, to, .. } =
        Fields::from_params(|name| find_param(&search.read(), name));
    let stream = ("stream", card.key.0.as_str());
    if text.is_empty() {
        return dialog_button("Ask a question", "button", "ask", &[stream]);
    }
    let label = match &card.owner {
        Some(owner) => format!("Ask {} to run this query", owner.name),
        None => "Ask for this query".to_owned(),
    };
    let question = format!("What does this query show?\n\n```\n{text}\n```");
    let params = [stream, ("text", &question), ("from", &from), ("to", &to)];
    dialog_button(&label, "button primary", "ask", &params)
}

/// In the demo, signs in as the stream's owner.
fn render_demo_switch(page: PageContext, card: &StreamCard) -> Option<AnyView> {
    let owner = card.owner.as_ref()?;
    let is_demo_user = page.frame.read_value().demo.iter().any(|user| user.actor == owner.id);
    is_demo_user.then(|| {
        view! {
            <form method="post" action=BecomePerson::url()>
                {hidden("person", &owner.id.0)}
                {hidden("next", page.path(&format!("s/{}", card.key)))}
                <button class="button primary">{format!("Query as {}", owner.name)}</button>
            </form>
        }
        .into_any()
    })
}
