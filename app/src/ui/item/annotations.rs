//! A claim's supporting sources, and its pin in the post-mortem.

use super::details::stream_link;
use crate::api::document::Pin;
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::menu::MenuItem;
use crate::ui::status::{Tone, status};
use ledger::id::AnyId;
use leptos::prelude::*;
use server_fn::ServerFn;
use views::parts::{CorroborationView, StreamLink};

/// The streams that support a claim, and those that contradict it.
pub fn render_corroboration(corroboration: CorroborationView) -> impl IntoView {
    render_support(corroboration, "No supporting evidence")
}

/// Like [`render_corroboration`], with `none` as the text for a claim that no stream supports.
pub(crate) fn render_support(
    corroboration: CorroborationView,
    none: &'static str,
) -> impl IntoView {
    let CorroborationView { carry, sources, against } = corroboration;
    let support = match sources {
        0 => none.to_owned(),
        1 => "1 source: ".to_owned(),
        _ => format!("{sources} independent sources: "),
    };
    let opposition = (!against.is_empty()).then(|| {
        let label = status(Tone::Warning, Icon::Warn, "Contradicted by");
        view! { <p>{label} " " {join_links(&against)}</p> }
    });
    view! { <p>{support} {join_links(&carry)}</p> {opposition} }
}

fn join_links(streams: &[StreamLink]) -> AnyView {
    let links = streams
        .iter()
        .enumerate()
        .map(|(index, stream)| ((index > 0).then_some(", "), stream_link(stream)));
    links.collect_view().into_any()
}

/// Toggles whether the post-mortem includes the item.
pub(crate) fn pin_menu_item(id: impl Into<AnyId>, pinned: bool) -> MenuItem {
    let text = if pinned { "Remove from post-mortem" } else { "Add to post-mortem" };
    MenuItem::command(
        text,
        Pin::url(),
        &[("id", &id.into().to_string()), ("pinned", &(!pinned).to_string())],
    )
}
