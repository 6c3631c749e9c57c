//! Production changes and their effects.

pub(crate) mod dialogs;
pub(crate) mod effect;
pub(crate) mod item;
pub(crate) mod related;
pub(crate) mod summary;
