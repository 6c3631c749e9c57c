//! Draws parts of pages as [`html::Html`], a type that escapes all text put into it.
//!
//! Server functions send this markup, which keeps the drawing code out of the browser's download.
//! Only `changes` also draws in the browser. Nothing here imports a feature or a server function.

#[cfg(feature = "ssr")]
pub(crate) mod alert_tokens;
pub(crate) mod changes;
pub(crate) mod fragments;
pub(crate) mod html;
#[cfg(feature = "ssr")]
pub(crate) mod overview;
#[cfg(feature = "ssr")]
pub(crate) mod past_alerts;
#[cfg(feature = "ssr")]
pub(crate) mod paste;
#[cfg(feature = "ssr")]
pub(crate) mod report_editor;
pub(crate) mod report_screen;
#[cfg(feature = "ssr")]
pub(crate) mod scope;
#[cfg(feature = "ssr")]
pub(crate) mod tally;
