//! The formats that several readers share, the limits on their input, and the record of what they
//! skipped.

#[cfg(feature = "readers")]
pub(crate) mod json;
pub mod limits;
pub mod skipped;
#[cfg(feature = "readers")]
pub mod text_table;
