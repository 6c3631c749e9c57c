//! The page and the drawer of each ID.

pub(crate) mod body;
pub(crate) mod comments;
pub(crate) mod drawer;
pub(crate) mod note;
pub(crate) mod page;
pub(crate) mod question;
