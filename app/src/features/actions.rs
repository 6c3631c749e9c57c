//! Production changes and their effects.

mod add;
pub(crate) mod controls;
pub(crate) mod dialogs;
pub(crate) mod effect;
pub(crate) mod item;
mod metric;
pub(crate) mod related;
pub(crate) mod summary;
