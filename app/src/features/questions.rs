//! Questions to streams and people.

pub(crate) mod dialogs;
pub(crate) mod forms;
pub(crate) mod list;
pub(crate) mod row;
