//! What is shown while a page loads.
//!
//! Each page renders its own frame from its own data. Until that data arrives, a copy of the
//! previous page's sidebar and header stands in for the frame.

use crate::ui::dom::{copy_header, copy_sidebar};
use crate::ui::page::use_url;
use crate::ui::raw_text::PageTitle;
use leptos::prelude::*;
use leptos_router::hooks::use_location;

/// Call it while the previous page is still in the document.
pub(super) fn render_loading() -> AnyView {
    // The link helps a browser that has run out of connections or lost the response.
    let message = view! {
        <p class="page meta">"Loading… " <a href=use_url() rel="external">"Reload"</a></p>
    };
    let path = use_location().pathname.get_untracked();
    let sidebar = if cfg!(feature = "hydrate") { copy_sidebar(&path) } else { None };
    let Some(sidebar) = sidebar else { return message.into_any() };
    view! {
        <PageTitle text=|| "Inquest".to_owned()/>
        <div class="shell">
            <div class="frame-copy" inner_html=sidebar></div>
            <div class="workspace">
                <div class="frame-copy" inner_html=copy_header()></div>
                {message}
            </div>
        </div>
    }
    .into_any()
}
