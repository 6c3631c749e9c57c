//! Lists the metrics that moved: the first measured sentences of each row that stands out.

use super::Viewpoint;
use super::line::quote_signal;
use crate::changes::relate::services::row::has_moved;
use service_types::changes::{Answer, Service, ServiceState, Signal};

struct Movement<'a> {
    row: &'a Service,
    signal: &'a Signal,
}

/// The earliest come first, and among equals the largest. Unfamiliar metrics follow the known ones.
///
/// A service's first measurement often only restates the alert, so the second ones follow in the same order.
pub(super) fn list(services: &[Service], viewpoint: Viewpoint<'_>) -> Vec<Answer> {
    let mut movements: Vec<Movement<'_>> = Vec::new();
    for row in services {
        if row.state == ServiceState::StandsOut && viewpoint.shows(&row.key) {
            movements.extend(find_next(row, &movements, viewpoint));
        }
    }
    movements.sort_by(|left, right| right.signal.shift.score.total_cmp(&left.signal.shift.score));
    movements.sort_by_key(|Movement { signal, .. }| {
        (signal.is_guess, signal.shift.began.is_none(), signal.shift.began)
    });
    for row in movements.iter().map(|first| first.row).collect::<Vec<_>>() {
        let second = find_next(row, &movements, viewpoint);
        movements.extend(second.filter(|second| !second.signal.is_guess));
    }
    movements.iter().map(|one| quote_signal(one.signal, &one.row.name)).collect()
}

/// The row's first measurement that is not yet `listed`. A call is in the rows of both its ends.
fn find_next<'a>(
    row: &'a Service,
    listed: &[Movement<'_>],
    viewpoint: Viewpoint<'_>,
) -> Option<Movement<'a>> {
    let mut stated = row
        .sentences
        .iter()
        .filter_map(|sentence| row.signals.iter().find(|signal| signal.shift.key == sentence.key));
    let signal = stated.find(|signal| {
        has_moved(signal)
            && viewpoint.shows(&signal.shift.key)
            && listed.iter().all(|other| other.signal.shift.key != signal.shift.key)
    })?;
    Some(Movement { row, signal })
}
