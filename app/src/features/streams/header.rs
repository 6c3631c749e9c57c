//! The stream's name, source health, owner and menus.

use super::attach::render_attach_menu;
use super::source::render_health;
use crate::api::write::OwnStream;
use crate::features::files::queue::UploadQueue;
use crate::features::findings::quick_form::CurrentQuestion;
use crate::layout::navigation::use_navigation;
use crate::ui::dialog::dialog_url;
use crate::ui::icon::{Icon, icon};
use crate::ui::menu::{MenuItem, menu};
use crate::ui::page::PageContext;
use crate::ui::reactive::Show;
use leptos::prelude::*;
use server_fn::ServerFn;
use service_types::records::SourceDescription;
use views::stream::StreamCard;

#[component]
pub(super) fn StreamHeader(
    page: PageContext,
    card: Memo<StreamCard>,
    source: Option<Memo<SourceDescription>>,
    /// Lines fill the screen, so the record below them gets a link.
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
    let stream = Signal::stored(card.read_untracked().key.clone());
    let (queue, question) = (UploadQueue::new(stream, None), expect_context::<CurrentQuestion>().0);
    view! {
        <header class="page-header stream-header">
            <h1>{move || card.read().name.clone()}</h1>
            {health}
            <div class="cluster push">
                {render_owner(page, card.into())}
                <a class="button quiet" href="#record" rel="external" hidden=move || !shows_lines.get()>
                    {icon(Icon::Down)} "Go to the record"
                </a>
                <Show when=move || page.can_write()>
                    {render_attach_menu(stream.get_untracked(), question, queue)}
                </Show>
                {render_menu(page, card.into())}
            </div>
        </header>
        {queue.render()}
    }
}

fn render_owner(page: PageContext, card: Signal<StreamCard>) -> AnyView {
    let owner = move || match &card.read().owner {
        Some(owner) if owner.is_me => "You".to_owned(),
        Some(owner) => owner.name.clone(),
        None => "Unassigned".to_owned(),
    };
    let is_obvious =
        move || page.is_alone() && card.read().owner.as_ref().is_none_or(|owner| owner.is_me);
    let navigation = use_navigation();
    let agent = move || navigation.read().has_agent(&card.read().key).then(render_agent);
    view! {
        <span class="stream-owner" hidden=is_obvious>
            <span class="meta">"Owner"</span> " " {agent} " " <span>{owner}</span>
        </span>
    }
    .into_any()
}

fn render_agent() -> AnyView {
    view! { <span role="img" aria-label="Agent" title="Agent">{icon(Icon::Agent)}</span> }
        .into_any()
}

fn render_menu(page: PageContext, card: Signal<StreamCard>) -> AnyView {
    (move || menu("Stream actions", list_actions(page, &card.read()))).into_any()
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
