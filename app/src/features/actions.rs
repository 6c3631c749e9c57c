//! Production changes and their effects.

pub(crate) mod effect;
pub(crate) mod list;
