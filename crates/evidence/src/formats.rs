//! The formats that several readers share, the limits on their input, and the record of what they
//! skipped.

pub mod skipped;
pub mod limits;
#[cfg(feature = "readers")]
pub mod text_table;
#[cfg(feature = "readers")]
pub(crate) mod json;

