//! IDs as links. The layout adds a preview and the drawer to every link with `data-item`.

use crate::format::NBSP;
use crate::ui::cautions::PageCautions;
use crate::ui::icon::icon;
use crate::ui::list::CollectView;
use ledger::id::{AnyId, Slug};
use leptos::prelude::*;
use views::chip::{Chips, ItemStatus};

/// A citation, styled by the current status of the cited item. An ID that lists do not show gives
/// way to the item's kind.
#[component]
pub fn Chip(
    #[prop(into)] id: AnyId,
    /// The cited line, if any.
    #[prop(optional_no_strip)]
    line: Option<u32>,
    #[prop(into)] chips: Signal<Chips>,
) -> impl IntoView {
    let slug = use_context::<Slug>();
    move || {
        let status = chips.read().get(&id).map_or(ItemStatus::Stands, |item| item.standing);
        let text = match line {
            Some(line) => format!("{id}:{line}"),
            None if id.is_shown() => id.to_string(),
            None => id.name_kind().to_owned(),
        };
        render(slug.as_ref(), id, line, status, text)
    }
}

/// An item in words, followed by its [`Chip`]. `chips` must include the item.
pub(crate) fn named_item(id: impl Into<AnyId>, chips: Signal<Chips>) -> AnyView {
    fn render(id: AnyId, chips: Signal<Chips>) -> AnyView {
        let title = move || Some(format!("{}{NBSP}", chips.read().get(&id)?.text));
        view! { <span class="named-item">{title} <Chip id chips/></span> }.into_any()
    }
    render(id.into(), chips)
}

/// A row's link to its own item: the ID, if lists show it. The row shows the status.
pub(crate) fn id_chip(id: impl Into<AnyId>) -> AnyView {
    let id = id.into();
    worded_chip(id, if id.is_shown() { id.to_string() } else { "Details".to_owned() })
}

/// A link to an item, with `text` in place of its ID.
pub(crate) fn worded_chip(id: AnyId, text: String) -> AnyView {
    render(use_context::<Slug>().as_ref(), id, None, ItemStatus::Stands, text)
}

pub fn chip_list(ids: impl IntoIterator<Item = impl Into<AnyId>>, chips: Signal<Chips>) -> AnyView {
    ids.into_iter().map(|id| view! { <Chip id chips/> " " }).collect_view().into_any()
}

fn render(
    slug: Option<&Slug>,
    id: AnyId,
    line: Option<u32>,
    status: ItemStatus,
    text: String,
) -> AnyView {
    let base = slug.map(|slug| format!("/i/{slug}/")).unwrap_or_default();
    let href = match line {
        Some(line) => format!("{base}{id}#line-{line}"),
        None => format!("{base}{id}"),
    };
    let label = status_label(status)
        .map(|label| view! { <span class="sr-only">{format!(" ({label})")}</span> });
    let supply = PageCautions::current().find_supply(id);
    let symbol = supply.as_ref().map(|mark| icon(mark.icon()));
    let title = supply.map(|mark| mark.description);
    view! {
        <a class=id_class(id, status) data-item=id.to_string() href=href title=title>
            {symbol} {text} {label}
        </a>
    }
    .into_any()
}

/// The CSS classes of a chip.
pub fn id_class(_id: AnyId, status: ItemStatus) -> String {
    match status {
        ItemStatus::Fallen => "chip retracted",
        ItemStatus::Refuted => "chip refuted",
        ItemStatus::CitesFallen => "chip flagged",
        ItemStatus::Stands | ItemStatus::Amended | ItemStatus::Pending => "chip",
    }
    .to_owned()
}

pub(crate) fn status_label(status: ItemStatus) -> Option<&'static str> {
    match status {
        ItemStatus::Fallen => Some("retracted"),
        ItemStatus::Refuted => Some("ruled out"),
        ItemStatus::CitesFallen => Some("cites a retracted claim"),
        ItemStatus::Amended => Some("amended"),
        ItemStatus::Pending => Some("pending"),
        ItemStatus::Stands => None,
    }
}
