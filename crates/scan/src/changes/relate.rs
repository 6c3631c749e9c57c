//! The last stage of What changed relates the findings of all scans to each other.
//!
//! It takes their signals, changes, log patterns and instances, and the times of the incident.
//! `services` gives one row for each service, in the order of checking, and the calls between
//! the services. `order` gives the short list of leads: the latest changes, what is new in the logs, and
//! the metrics that moved.

mod order;
pub(super) mod services;

pub(super) use order::{Origin, Viewpoint, finish as finish_list};

use service_types::changes::ServicesView;
use services::row::Rows;
use services::{Findings, Times};

/// The list of leads is complete only after [`finish_list`].
pub(super) fn build(
    mut findings: Findings,
    times: Times,
    viewpoint: Viewpoint<'_>,
) -> ServicesView {
    services::complete_signals(&mut findings, times);
    let rows = Rows::gather(&findings, times);
    let mut view = services::describe_rows(&findings, &rows);
    view.order = order::begin(&findings, &rows, &view.services, times, viewpoint);
    view
}
