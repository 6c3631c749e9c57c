//! The pages of analyses. They show stored evidence, and two of them also follow the present.

mod consumer_groups;
pub mod controls;
mod default_ranges;
pub mod dialogs;
mod followed;
mod generic;
mod kafka_header;
mod leadership;
pub mod page;
mod panels;
pub mod request_path;
pub(crate) mod traces;

use crate::ui::page::PageContext;
use leptos::prelude::AnyView;
use service_types::error::ApiError;

/// Renders the `<main>` of an analysis's page.
type View = fn(PageContext, page::Loaded) -> Result<AnyView, ApiError>;

fn find_view(name: &str) -> View {
    match name {
        "leadership" => leadership::view,
        "request_path" => request_path::view,
        "consumer_groups" => consumer_groups::view,
        "traces" | "trace" => traces::view,
        _ => generic::view,
    }
}
