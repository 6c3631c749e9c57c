//! What every analysis implements and builds on.
//!
//! - [`registry`] has the trait of an analysis, and those through which it reads evidence and sends
//!   queries. [`views`] has the trait of a result with a view of its own.
//! - [`proofs`] and [`excerpts`] choose the part of a result that is shown beneath a claim.
//! - [`selection`], [`metric_lookup`], `baseline` and `scan_scope` choose the evidence, the series
//!   and the windows to analyze. `places` finds the environment of a scope in logs and traces.

pub mod baseline;
pub mod derived;
pub mod excerpts;
pub mod membership;
pub mod metric_lookup;
pub mod places;
pub mod proofs;
pub mod registry;
pub mod scan_scope;
pub mod selection;
pub mod series_citations;
pub mod views;
