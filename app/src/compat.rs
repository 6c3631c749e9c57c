//! Paths of release 0.1.0 that have moved. Inquest itself does not use them.

mod accounts;
mod actions;
mod charts;
pub(crate) mod draft_area;
pub(crate) mod endpoints;
mod evidence;
mod files;
mod findings;
mod first_query;
mod hypotheses;
mod incidents;
mod items;
mod kafka;
pub mod ladder;
mod layout;
pub(crate) mod modules;
mod note;
mod overview;
mod post_mortem;
mod query;
mod questions;
mod streams;
mod timeline;
pub(crate) mod widgets;

/// The services of a program that provides the released `Backend` as context.
#[cfg(feature = "ssr")]
pub(crate) fn use_released_backend() -> Option<std::sync::Arc<dyn ::api::services::Services>> {
    leptos::prelude::use_context().map(<dyn ::api::backend::Backend>::into_services)
}

pub mod root {
    pub use ::api::plan;
    #[cfg(feature = "ssr")]
    pub use ::charts;

    pub mod pages {
        pub use crate::compat::accounts::pages::*;
        pub use crate::compat::hypotheses::pages::*;
        pub use crate::compat::incidents::pages::*;
        pub use crate::compat::items::pages::*;
        pub use crate::compat::kafka::pages::*;
        pub use crate::compat::layout::pages::*;
        pub use crate::compat::overview::pages::*;
        pub use crate::compat::post_mortem::pages::*;
        pub use crate::compat::streams::pages::*;
        pub use crate::compat::timeline::pages::*;
    }

    pub mod panels {
        pub use crate::compat::actions::panels::*;
        pub use crate::compat::evidence::panels::*;
        pub use crate::compat::files::panels::*;
        pub use crate::compat::findings::panels::*;
        pub use crate::compat::hypotheses::panels::*;
        pub use crate::compat::incidents::panels::*;
        pub use crate::compat::items::panels::*;
        pub use crate::compat::kafka::panels::*;
        pub use crate::compat::layout::panels::*;
        pub use crate::compat::note::panels::*;
        pub use crate::compat::overview::panels::*;
        pub use crate::compat::post_mortem::panels::*;
        pub use crate::compat::query::panels::*;
        pub use crate::compat::questions::panels::*;
        pub use crate::compat::streams::panels::*;
        pub use crate::compat::timeline::panels::*;
    }
}

pub mod api {
    #[cfg(feature = "ssr")]
    pub use ::api::backend;
    pub use ::api::{error, records};
}

pub mod ui {
    pub use crate::compat::ladder;
    pub use crate::compat::layout::ui::*;
}

pub(crate) mod live {
    pub use crate::live::LoadedIncident as RoomState;
}

impl crate::ui::stream_context::StreamContext {
    #[doc(hidden)]
    pub fn asks(&self) -> bool {
        self.can_query()
    }

    #[doc(hidden)]
    pub fn asks_stream(&self, stream: &ledger::id::StreamKey) -> bool {
        self.can_query_stream(stream)
    }
}

impl crate::ui::submission::Submission<ledger::model::command::CommandResult> {
    #[doc(hidden)]
    pub fn made(self) -> Option<ledger::id::AnyId> {
        self.created_id()
    }
}

impl crate::live::Live {
    #[doc(hidden)]
    pub fn shown<T>(
        self,
        read: impl FnOnce(Option<&std::sync::Arc<crate::live::LoadedIncident>>) -> T,
    ) -> T {
        self.with_displayed(read)
    }
}
