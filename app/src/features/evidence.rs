//! Stored query results and attachments.

pub(crate) mod absence;
pub(crate) mod card;
pub(crate) mod details;
pub(crate) mod lines;
pub(crate) mod material;
pub(crate) mod page;
pub(crate) mod redaction;
pub(crate) mod result;
