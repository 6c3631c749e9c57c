//! Lists the metrics that moved: the first measured sentences of each row that stands out.

use super::Viewpoint;
use super::line::quote_signal;
use crate::changes::relate::services::row::has_moved;
use api::changes::{Answer, Service, ServiceState, Signal};

/// A service's first measurement often only restates the alert.
const MAX_IN_ROW: usize = 2;

struct Movement<'a> {
    service: &'a str,
    signal: &'a Signal,
}

/// The first measurements come first, and then a second one of each row, for any free places.
pub(super) fn list(services: &[Service], viewpoint: Viewpoint<'_>) -> Vec<Answer> {
    let mut movements = Vec::new();
    for _ in 0..MAX_IN_ROW {
        add_round(&mut movements, services, viewpoint);
    }
    movements.iter().map(|one| quote_signal(one.signal, one.service)).collect()
}

/// Adds the next measurement of each row. The earliest come first, and among equals the largest.
fn add_round<'a>(listed: &mut Vec<Movement<'a>>, rows: &'a [Service], viewpoint: Viewpoint<'_>) {
    let mut round: Vec<Movement<'a>> = Vec::new();
    for row in rows {
        if row.state != ServiceState::StandsOut || !viewpoint.shows(&row.key) {
            continue;
        }
        let mut stated = row.sentences.iter().filter_map(|sentence| {
            row.signals.iter().find(|signal| signal.shift.key == sentence.key)
        });
        // A call is in the rows of both its ends.
        let next = stated.find(|signal| {
            has_moved(signal)
                && viewpoint.shows(&signal.shift.key)
                && listed
                    .iter()
                    .chain(&round)
                    .all(|other| other.signal.shift.key != signal.shift.key)
        });
        round.extend(next.map(|signal| Movement { service: &row.name, signal }));
    }
    round.sort_by(|left, right| right.signal.shift.score.total_cmp(&left.signal.shift.score));
    round.sort_by_key(|one| (one.signal.shift.began.is_none(), one.signal.shift.began));
    listed.append(&mut round);
}
