//! Reads the history of a metric through an incident: whether it fails now, when it recovered, and what
//! an action did to it.
//!
//! # Method
//!
//! 1. `plan` writes two queries. The first is the metric, in which an error series that is absent while
//!    its traffic goes on is zero. The second has the checks: the metric without its range, its
//!    traffic, when it was last scraped, and whether its alert fires.
//! 2. `lines` reads both results, and cuts them where the data ends.
//! 3. `outages` finds the times in which a line was failing, from its normal level. The metric of an
//!    alert rule takes them from its [episodes](crate::episodes) instead.
//! 4. `verdict` compares those, and the levels of the line, with the time of an action.
//! 5. `usual_range` finds when the metric had returned to it after an episode.
//!
//! # Example
//!
//! Half of all requests fail until a rollback at 14:00:00 restarts the service at 14:00:10. Their
//! `[5m]` ratio falls until 14:05:10. The ratio between neighbouring scrapes is zero from 14:00:15, and
//! the requests go on. So from 14:01:15 the verdict is "Recovered", at about 14:00:15.

mod lines;
mod outages;
mod plan;
#[cfg(test)]
mod tests;
mod trend;
mod usual_range;
mod verdict;
mod worst;

pub use lines::{MetricHistory, Results};
pub use outages::{Condition, Reference};
pub use plan::{Plan, fill_absent_errors};

pub(crate) use plan::{
    choose_live_sibling, is_error_rate, list_error_inputs, shorten_ranges, write_request_rate,
};
