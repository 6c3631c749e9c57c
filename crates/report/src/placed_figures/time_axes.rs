//! Gives adjacent charts one time axis.
//!
//! The axis covers the ranges that the author chose, or without any, the data of all the charts.
//! Charts that have no time in common keep their own axes, since a shared one would be mostly empty.

use crate::model::{Content, PlacedProof};
use evidence::time::Window;
use ledger::claim::presentation::SharedAxis;
use ledger::id::{ActionId, AnyId};
use ledger::model::state::State;
use views::proof::{FigureRequest, ProofRequest};

struct TimeChart<'a> {
    request: &'a mut FigureRequest,
    /// The part of its data that lies in its range.
    span: Window,
}

pub(crate) fn share_time_axes(state: &State, contents: &mut [Content]) {
    let mut adjacent: Vec<TimeChart<'_>> = Vec::new();
    for content in contents {
        let chart = TimeChart::find(state, content);
        let joins = |next: &TimeChart<'_>| {
            adjacent.iter().all(|earlier| intersect(earlier.span, next.span).is_some())
        };
        if !chart.as_ref().is_some_and(joins) {
            share_axis(std::mem::take(&mut adjacent));
        }
        adjacent.extend(chart);
    }
    share_axis(adjacent);
}

fn share_axis(charts: Vec<TimeChart<'_>>) {
    let with_range = charts.iter().filter(|chart| chart.request.figure.find_range().is_some());
    let axis = cover(with_range.map(|chart| chart.span))
        .or_else(|| cover(charts.iter().map(|chart| chart.span)))
        .filter(|_| charts.len() > 1);
    for chart in charts {
        chart.request.axis = axis.map(|Window { start, end }| SharedAxis { start, end });
    }
}

impl<'a> TimeChart<'a> {
    fn find(state: &State, content: &'a mut Content) -> Option<Self> {
        let Content::Proof(PlacedProof { request: ProofRequest::Figure(request), .. }) = content
        else {
            return None;
        };
        let data = find_data_window(state, request).filter(|_| request.basis.is_ok())?;
        let span = intersect(data, request.figure.find_range().unwrap_or(data))?;
        Some(Self { request, span })
    }
}

/// The time that was queried. `None` unless the figure is a chart over time.
pub(super) fn find_data_window(state: &State, request: &FigureRequest) -> Option<Window> {
    if let AnyId::ActionId(id) = request.figure.subject {
        return find_measured_window(state, id);
    }
    let record = state.evidence.get(request.evidence.first()?)?;
    let summary = record.summary()?;
    let is_over_time = match summary.series {
        0 => {
            request.figure.lines.is_empty()
                && record.run()?.query.ask.text().contains("\"date_histogram\"")
        }
        series => summary.items > series,
    };
    is_over_time.then_some(record.run()?.query.window)
}

/// The time that the chart of an action's effect covers.
pub fn find_measured_window(state: &State, id: ActionId) -> Option<Window> {
    let action = state.actions.get(&id)?;
    if let Some(found) = state.find_assessment(action) {
        let level = found.before.map(|level| level.window);
        return cover([found.window_before, found.window_after].into_iter().chain(level));
    }
    let (_, before, after) = action.measured.as_ref()?;
    let runs = [before, after].into_iter().filter_map(|side| state.find_run(side.evidence));
    cover(runs.map(|run| run.query.window))
}

fn cover(windows: impl Iterator<Item = Window>) -> Option<Window> {
    windows
        .reduce(|all, next| Window { start: all.start.min(next.start), end: all.end.max(next.end) })
}

fn intersect(one: Window, other: Window) -> Option<Window> {
    let common = Window { start: one.start.max(other.start), end: one.end.min(other.end) };
    (common.start < common.end).then_some(common)
}
