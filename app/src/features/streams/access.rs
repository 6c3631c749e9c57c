//! Who may query a stream, and what everyone else sees instead of the editor.

use crate::api::account::BecomePerson;
use crate::api::write::RequestStream;
use crate::layout::navigation::use_navigation;
use crate::ui::dialog::dialog_button;
use crate::ui::field::{hidden, options};
use crate::ui::icon::{Icon, icon};
use crate::ui::menu::render_command;
use crate::ui::page::PageContext;
use crate::ui::query_fields::Fields;
use crate::ui::query_string::find_param;
use crate::ui::status::{Tone, notice};
use ledger::model::event::Role;
use leptos::prelude::*;
use leptos_router::hooks::use_location;
use server_fn::ServerFn;
use views::header::Me;
use views::stream::StreamCard;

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
        QueryAccess::Coordinates => ("", render_offers(page, card)),
        _ => ("", (render_request(page, card), render_ask(card)).into_any()),
    };
    let ownership = match &card.owner {
        Some(owner) if owner.is_me => None,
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

/// The button with which an investigator asks for the stream, and what became of their request.
fn render_request(page: PageContext, card: &StreamCard) -> AnyView {
    let (navigation, stream, me) = (use_navigation(), card.key.clone(), page.me());
    let fields = options(&[("stream", &stream.0)]);
    let is_declined = Memo::new(move |_| {
        let navigation = navigation.read();
        let mut requests = navigation.stream_requests.iter();
        requests
            .find(|asked| asked.stream == stream && asked.member == me)
            .map(|asked| asked.is_declined)
    });
    let progress = move || {
        let coordinator = page.header.read().coordinator.name.clone();
        Some(match is_declined.get()? {
            true => format!("{coordinator} declined your request."),
            false => format!("You asked {coordinator} for this stream."),
        })
    };
    let button = move || {
        (is_declined.get() != Some(false)).then(|| {
            let label = "Ask for this stream".to_owned();
            render_command(label, "button primary", RequestStream::url(), &fields)
        })
    };
    view! { <span class="meta" role="status">{progress}</span> {button} }.into_any()
}

/// What a member whose role cannot own the stream can do instead.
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
                <button class="button primary">{format!("Sign in as {} to query", owner.name)}</button>
            </form>
        }
        .into_any()
    })
}
