//! The stream's name, source health, owner and menu.

use super::source::render_health;
use crate::api::write::OwnStream;
use crate::ui::dialog::dialog_url;
use crate::ui::icon::{Icon, icon};
use crate::ui::menu::{MenuItem, menu};
use crate::ui::page::PageContext;
use api::records::SourceDescription;
use ledger::view::stream::StreamCard;
use leptos::prelude::*;
use server_fn::ServerFn;

#[component]
pub(super) fn StreamHeader(
    page: PageContext,
    card: Memo<StreamCard>,
    source: Option<Memo<SourceDescription>>,
    /// Lines fill the screen, so the history below them gets a link.
    shows_lines: Memo<bool>,
) -> impl IntoView {
    let health = move || {
        let source = source?.get();
        let url = dialog_url("source", &[("stream", &card.read().key.0)]);
        let health = render_health(&source);
        // A stream is often named after its source.
        let is_repeat = source.name.eq_ignore_ascii_case(&card.read().name);
        let label = if is_repeat { "Source details".to_owned() } else { source.name };
        Some(view! { {health} <a class="meta" href=url>{label}</a> })
    };
    view! {
        <header class="page-header stream-header">
            <h1>{move || card.read().name.clone()}</h1>
            {health}
            <a class="button quiet" href="#runs" rel="external" hidden=move || !shows_lines.get()>
                {icon(Icon::Undo)} "History"
            </a>
            <StreamOwner card page/>
        </header>
    }
}

/// The owner's name and the stream's menu.
#[component]
pub fn StreamOwner(#[prop(into)] card: Signal<StreamCard>, page: PageContext) -> impl IntoView {
    let owner = move || match &card.read().owner {
        Some(owner) if owner.is_me => "You".to_owned(),
        Some(owner) => owner.name.clone(),
        None => "Unassigned".to_owned(),
    };
    let is_obvious =
        move || page.is_alone() && card.read().owner.as_ref().is_none_or(|owner| owner.is_me);
    view! {
        <div class="cluster push">
            <span class="meta" hidden=is_obvious>"Owner"</span>
            <span hidden=is_obvious>{owner}</span>
            {move || menu("Stream actions", list_actions(page, &card.read()))}
        </div>
    }
}

fn list_actions(page: PageContext, card: &StreamCard) -> Vec<MenuItem> {
    let key = card.key.0.as_str();
    let dialog = |text, name| MenuItem::dialog(text, name, &[("stream", key)]);
    let assign = |text, owner: &str| {
        MenuItem::command(text, OwnStream::url(), &[("stream", key), ("owner", owner)])
    };
    let is_owner = card.owner.as_ref().is_some_and(|owner| owner.is_me);
    let can_own = card.source.is_none() || !page.coordinates() || page.header.read().solo;
    let mut items = Vec::new();
    if page.can_write() {
        items.push(dialog("Ask a question", "ask"));
        items.extend(
            (card.owner.is_none() && can_own).then(|| assign("Assign to me", &page.me().0)),
        );
        items.extend(is_owner.then(|| assign("Release stream", "")));
        items.extend(page.coordinates().then(|| dialog("Change owner", "assign-stream")));
        items.extend(
            (is_owner || page.coordinates()).then(|| dialog("Connect an agent", "connect-agent")),
        );
        items.push(dialog("Create an upload token", "upload-token"));
    }
    items.push(MenuItem::external("Download findings", page.path(&format!("s/{key}/findings.md"))));
    if card.source.is_some() && page.coordinates() {
        items.push(dialog("Limit or pause the source", "source-mode"));
    }
    items.extend(card.source.is_some().then(|| dialog("View source limits", "source")));
    items
}
