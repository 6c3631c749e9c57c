//! Keeps incidents in memory, lists and searches them, and follows their events.

pub(crate) mod alert_drawing;
pub(crate) mod alert_facts;
pub(crate) mod coordination;
pub(crate) mod event_feed;
pub(crate) mod incident_cache;
pub(crate) mod listing;
pub(crate) mod search;
mod snapshots;
mod spare_state;
pub(crate) mod subscription;
pub(crate) mod sweep;
mod wait;
pub(crate) mod webhook_counts;
