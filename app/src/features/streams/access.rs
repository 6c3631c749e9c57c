//! Who may query a stream, and what everyone else sees instead of the editor.

use crate::api::account::BecomePerson;
use crate::api::incident::StartSolo;
use crate::api::write::OwnStream;
use crate::ui::dialog::dialog_button;
use crate::ui::field::hidden;
use crate::ui::form::CommandForm;
use crate::ui::icon::{Icon, icon};
use crate::ui::page::PageContext;
use crate::ui::reactive::Show;
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use ledger::view::header::Me;
use ledger::view::stream::StreamCard;
use leptos::prelude::*;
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
            Self::Coordinates => "Only the stream's owner can run queries.".to_owned(),
            Self::OwnedBy(name) => format!("{name} runs this stream's queries."),
            Self::Free => "This stream has no owner.".to_owned(),
            Self::NoSource => "This stream has no data source.".to_owned(),
        })
    }
}

pub(super) fn render_access(
    page: PageContext,
    access: &QueryAccess,
    card: &StreamCard,
    can_start_solo: bool,
) -> AnyView {
    let params = [("stream", card.key.0.as_str())];
    let actions = match access {
        QueryAccess::NoSource => return ().into_any(),
        QueryAccess::Runs => {
            return notice(Tone::Warning, "This stream's source is not configured on this server.");
        }
        _ if card.owner.is_some() => (
            dialog_button("Ask a question", "button", "ask", &params),
            render_demo_switch(page, card),
        )
            .into_any(),
        QueryAccess::Coordinates if !page.header.read().solo => view! {
            {(!page.is_alone()).then(|| dialog_button("Assign owner", "button", "assign-stream", &params))}
            <Show when=move || can_start_solo>
                <CommandForm action={Submission::to::<StartSolo>()} name="start-solo">
                    <button class="button primary">"Investigate solo"</button>
                </CommandForm>
            </Show>
        }
        .into_any(),
        _ => {
            let fields = (hidden("stream", &card.key), hidden("owner", page.me().0));
            let action = Submission::to::<OwnStream>();
            view! {
                <CommandForm action name="take-stream" answers_here=true>
                    {fields} <button class="button primary">"Take this stream"</button>
                </CommandForm>
            }
            .into_any()
        }
    };
    view! {
        <div class="card">
            <div class="card-body cluster">
                {icon(Icon::Lock)} <p>{access.sentence()}</p>
                <div class="cluster push">{actions}</div>
            </div>
        </div>
    }
    .into_any()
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
