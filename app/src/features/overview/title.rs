//! The heading of a card, which leads to the page that has the whole subject.

use crate::ui::icon::{Icon, icon};
use crate::ui::page::PageContext;
use leptos::prelude::*;

pub(super) fn render_title(page: PageContext, title: &'static str, path: &str) -> AnyView {
    view! { <h2><a class="title-link" href=page.path(path)>{title} {icon(Icon::Right)}</a></h2> }
        .into_any()
}
