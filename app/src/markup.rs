//! Draws parts of pages as HTML strings in which all user text is escaped.
//!
//! Server functions send these strings, which keeps the drawing code out of the browser's download.
//! Only `changes` also draws in the browser. Nothing here imports a feature or a server function.

#[cfg(feature = "ssr")]
pub(crate) mod alert_tokens;
pub(crate) mod changes;
pub(crate) mod fragments;
#[cfg(feature = "ssr")]
pub(crate) mod overview;
#[cfg(feature = "ssr")]
pub(crate) mod past_alerts;
#[cfg(feature = "ssr")]
pub(crate) mod scope;
#[cfg(feature = "ssr")]
pub(crate) mod tally;
#[cfg(feature = "ssr")]
pub(crate) mod wall;
