//! Kafka analyses.

pub(crate) mod leadership;
pub(crate) mod request_path;
pub(crate) mod snapshots;
pub(crate) mod stages;
