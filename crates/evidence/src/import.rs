//! Reads what people paste from other tools: `paste` finds a query or an alert, and [`timeline`]
//! finds timeline entries.

#[cfg(feature = "readers")]
pub mod paste;
pub mod timeline;
