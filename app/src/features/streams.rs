//! The page of one evidence source.

pub(crate) mod owner;
pub(crate) mod page;
pub(crate) mod source;
pub(crate) mod upload_token;
