//! The first stage of What changed sends requests to a source of metrics.
//!
//! It takes a `ScanRequest`, a `Transport` and the queries that later stages write. It gives the
//! series of each response, and keeps their samples on a grid of times. It knows nothing of what a
//! metric means. The `Report` is defined here because a transport publishes it while later stages
//! fill it.

pub(super) mod client;
pub(super) mod departure;
pub(super) mod labels;
pub(super) mod promql;
pub(super) mod report;
pub(super) mod request;
pub(super) mod samples;
pub(super) mod series;
