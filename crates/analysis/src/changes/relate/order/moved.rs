//! Lists the metrics that moved: the first measured sentence of each row that stands out.

use super::Viewpoint;
use super::line::quote_signal;
use crate::changes::relate::services::row::has_moved;
use api::changes::{Answer, Service, ServiceState, Signal};

struct Movement<'a> {
    service: &'a str,
    signal: &'a Signal,
}

/// The earliest come first, and among equals the largest.
pub(super) fn list(services: &[Service], viewpoint: Viewpoint<'_>) -> Vec<Answer> {
    let mut movements: Vec<Movement<'_>> = Vec::new();
    for row in services {
        if row.state != ServiceState::StandsOut || !viewpoint.shows(&row.key) {
            continue;
        }
        let mut stated = row.sentences.iter().filter_map(|sentence| {
            row.signals.iter().find(|signal| signal.shift.key == sentence.key)
        });
        // A call is in the rows of both its ends.
        let first = stated.find(|signal| {
            has_moved(signal)
                && viewpoint.shows(&signal.shift.key)
                && movements.iter().all(|other| other.signal.shift.key != signal.shift.key)
        });
        movements.extend(first.map(|signal| Movement { service: &row.name, signal }));
    }
    movements.sort_by(|left, right| right.signal.shift.score.total_cmp(&left.signal.shift.score));
    movements.sort_by_key(|one| (one.signal.shift.began.is_none(), one.signal.shift.began));
    movements.iter().map(|one| quote_signal(one.signal, one.service)).collect()
}
