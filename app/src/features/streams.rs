//! The page of one evidence source.

pub(crate) mod access;
mod attach;
pub(crate) mod dialogs;
pub(crate) mod explorer;
pub(crate) mod header;
pub(crate) mod page;
mod record;
mod record_entry;
pub(crate) mod restriction;
mod shown_query;
pub(crate) mod source;
mod together;
pub(crate) mod upload_token;
