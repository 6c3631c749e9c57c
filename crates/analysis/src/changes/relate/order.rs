//! Puts the findings in the order of events, as the answers to three questions.
//!
//! 1. `failing` follows the troubled calls from the alert to the deepest service that fails.
//! 2. `moved` finds what left its baseline by then, in that service or in something that it uses.
//!    `first_line` adds the earliest new log line.
//! 3. `changed` lists the changes before that, each with the link to those that `links` has measured.
//!
//! All three use only what was measured, through `graph`. None of them names a cause, and each may
//! have no answer.
//!
//! For example, `web` pages, and its calls to `cart` fail. `cart` uses `cache`, whose memory filled up
//! a minute earlier. `search` also uses `cache`, and was deployed just before that. The answers are
//! the deploy of `search`, the memory of `cache`, and the errors of `cart`.

mod changed;
mod clusters;
mod failing;
mod first_line;
mod graph;
mod line;
mod links;
mod moved;
#[cfg(test)]
mod tests;

use super::services::row::{Row, Rows};
use super::services::{Findings, Times};
use api::changes::{Event, OrderOfEvents, Signal, Start};
use graph::Graph;
use links::Scene;
use std::collections::BTreeMap;

/// What the responders bring to the findings.
#[derive(Clone, Copy)]
pub(in crate::changes) struct Viewpoint<'a> {
    /// The labels of the alert; empty without one.
    pub labels: &'a BTreeMap<String, String>,
    /// The names of the metrics in the alert's expression.
    pub metrics: &'a [String],
    /// Whether the lead or row with this key is dismissed.
    pub is_dismissed: &'a dyn Fn(&str) -> bool,
    pub origin: Option<&'a Origin>,
}

/// Where a fault that recurs or creeps began.
pub(in crate::changes) struct Origin {
    pub start: Start,
    /// The changes around then that are not among the findings.
    pub events: Vec<Event>,
}

impl Viewpoint<'_> {
    fn shows(self, key: &str) -> bool {
        !(self.is_dismissed)(key)
    }

    fn shows_row(self, row: &Row<'_>) -> bool {
        self.shows(&row.to_key())
    }
}

pub(super) fn answer<'a>(
    findings: &'a Findings,
    rows: &'a Rows<'a>,
    times: Times,
    viewpoint: Viewpoint<'_>,
) -> OrderOfEvents {
    let mut order = OrderOfEvents::default();
    let graph = Graph::new(rows, &findings.instances);
    let focus = failing::find_focus(&graph, viewpoint);
    let mut movements = Vec::new();
    if let Some(focus) = &focus {
        movements = moved::choose(&graph, focus, viewpoint);
        let companion = failing::find_companion(&graph, focus, viewpoint);
        let failures = [focus].into_iter().chain(&companion);
        order.failing = failures.filter_map(|one| failing::describe(one, viewpoint)).collect();
        order.passing_on = failing::list_passing_on(&graph, focus, viewpoint);
        let failed = order.failing.first().and_then(|failure| failure.at);
        order.moved = movements.iter().map(|one| moved::describe(one, failed)).collect();
        order.moved.extend(first_line::find(findings, rows, focus, &order, viewpoint));
        order.moved.sort_by_key(|answer| (answer.at.is_none(), answer.at));
    } else if viewpoint.labels.is_empty() && viewpoint.origin.is_none() {
        // Nothing stands out and no alert has fired, so there is nothing that a change could precede.
        return order;
    }
    let scene = focus.as_ref().map(|focus| Scene { graph: &graph, focus, movements: &movements });
    let changes = changed::list(&findings.events, rows, times, scene.as_ref(), viewpoint);
    order.changed = changes.answers;
    order.changed.sort_by_key(|answer| answer.at);
    order.other_changes = changes.others;
    line::remove_repeats(&mut order);
    order
}

fn has_risen(signal: &Signal) -> bool {
    signal.shift.after > signal.shift.before
}
