//! Uploading and viewing files.

pub(crate) mod drop_zone;
pub(crate) mod queue;
pub(crate) mod secrets;
pub(crate) mod sections;
pub(crate) mod transfer;
pub(crate) mod upload;
pub(crate) mod view;
mod viewer;
