//! Turns the response of a source, or its failure to respond, into a
//! [`Reading`](crate::reading::Reading).

#[cfg(feature = "readers")]
pub mod data_end;
#[cfg(feature = "readers")]
pub mod elasticsearch;
#[cfg(feature = "readers")]
pub mod prometheus;
#[cfg(feature = "readers")]
pub mod saved;
#[cfg(feature = "readers")]
pub mod tool_reply;
pub mod transport;
#[cfg(feature = "readers")]
pub(crate) mod unexpected;
