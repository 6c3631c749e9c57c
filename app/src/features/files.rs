//! Uploading and viewing files.

pub(crate) mod screenshot;
pub(crate) mod upload;
