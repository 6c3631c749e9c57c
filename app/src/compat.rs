//! Released endpoints that no page calls.

pub(crate) mod endpoints;

/// The services of a program that provides the released `Backend` as context.
#[cfg(feature = "ssr")]
pub(crate) fn use_released_backend() -> Option<std::sync::Arc<dyn ::api::services::Services>> {
    leptos::prelude::use_context().map(<dyn ::api::backend::Backend>::into_services)
}
