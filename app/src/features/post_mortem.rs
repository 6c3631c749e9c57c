//! The post-mortem and the handover brief.

pub(crate) mod brief;
pub(crate) mod editor;
pub(crate) mod page;
