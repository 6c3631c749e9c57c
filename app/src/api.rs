//! Server functions: the endpoints that pages and forms call.
//!
//! Server functions are public HTTP endpoints under `/rpc`; each is a thin form over one Backend method, which authorises and validates.

pub mod account;
pub mod actions;
pub mod codec;
pub mod document;
#[cfg(feature = "ssr")]
mod door;
pub mod hypotheses;
pub mod leadership;
pub mod proofs;
pub mod queue_map;
pub mod read;
pub mod redaction;
pub mod timeline;
pub mod upload;
pub mod write;

#[doc(hidden)]
pub use crate::compat::api::*;
