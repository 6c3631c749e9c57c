//! Keeps incidents in memory, lists and searches them, and follows their changes.

pub(crate) mod alert_drawing;
pub(crate) mod alert_facts;
pub(crate) mod changes;
pub(crate) mod coordination;
pub(crate) mod incident_cache;
pub(crate) mod listing;
pub(crate) mod search;
mod snapshots;
mod spare_state;
pub(crate) mod subscription;
pub(crate) mod sweep;
pub(crate) mod webhook_counts;
