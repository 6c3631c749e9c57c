//! The last stage of What changed relates the findings of all scans to each other.
//!
//! It takes their signals, changes, log patterns and instances, and the times of the incident.
//! `services` gives one row for each service, in the order of checking, and the calls and topics between
//! the services. `order` gives the order of events: what changed, what moved first, and where it fails.

mod order;
pub(super) mod services;

pub(super) use order::{Origin, Viewpoint};

use api::changes::ServicesView;
use services::row::Rows;
use services::{Findings, Times};

pub(super) fn build(
    mut findings: Findings,
    times: Times,
    viewpoint: Viewpoint<'_>,
) -> ServicesView {
    services::complete_signals(&mut findings, times);
    let rows = Rows::gather(&findings, times);
    let mut view = services::describe_rows(&findings, &rows);
    view.order = order::answer(&findings, &rows, times, viewpoint);
    view
}
