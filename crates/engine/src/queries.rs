//! Runs queries at their sources, and reads, compares and diagnoses their results.

pub(crate) mod admission;
mod backoff;
mod cited_rows;
mod code;
pub(crate) mod comparison;
pub(crate) mod completion;
mod descriptions;
pub(crate) mod diagnosis;
pub(crate) mod effects;
pub(crate) mod feeds;
pub(crate) mod log_search;
pub(crate) mod paste;
pub(crate) mod peek;
pub(crate) mod redacted;
pub(crate) mod responses;
pub(crate) mod restrictions;
pub(crate) mod results;
pub(crate) mod runs;
mod scan;
pub(crate) mod scope;
mod services;
pub(crate) mod shared_reading;
pub(crate) mod source_descriptions;
pub(crate) mod targets;
mod tool_form;
pub(crate) mod views;
pub(crate) mod watch;
