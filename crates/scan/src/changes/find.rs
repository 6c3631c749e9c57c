//! The fourth stage of What changed finds changes.
//!
//! It takes the listing of a source of metrics, or the log explorer's comparison of two windows,
//! and the instances of the services. From metrics it gives deploys, restarts and other events,
//! each with its title. From logs it gives the settings that changed, the events of a cluster, the
//! lines that announce a change, and the patterns and fields that are leads. It also finds the
//! health signals that have left their normal value.

mod announcements;
pub(super) mod cluster;
pub(super) mod departures;
pub(super) mod deployment;
mod deploys;
pub(super) mod events;
mod job_runs;
pub(super) mod key;
pub(super) mod limits;
mod line_origin;
pub(super) mod logs;
mod restarts;
mod scrapes;
pub(super) mod search;
mod settings;
pub(super) mod titles;
pub(super) mod trend;
mod versions;
