//! Chooses the three charts of a row.
//!
//! If one instance differs, they are the signals in which it differs most. Otherwise a consumer shows
//! messages handled, failures and lag, and any other service its requests, errors and latency. What
//! moved fills the places that are left, as for a database that counts no requests.

use super::row::{Row, find_consumed_topic, has_moved};
use super::sentences::find_own_instance;
use service_types::changes::{Signal, SignalKind};

const MAX_CHARTS: usize = 3;
const CONSUMER_KINDS: [SignalKind; 3] = [SignalKind::Traffic, SignalKind::Errors, SignalKind::Lag];

pub(super) fn choose_charts(row: &Row<'_>, differing: Option<&str>) -> Vec<Signal> {
    let mut moved: Vec<&Signal> = row.own.iter().chain(&row.seen).copied().collect();
    moved.retain(|signal| has_moved(signal) && !signal.shift.points.is_empty());
    let mut candidates: Vec<&Signal> = Vec::new();
    if differing.is_some() {
        // A chart of whether it is down would show less than its sentence says.
        candidates.extend(moved.iter().copied().filter(|signal| {
            find_own_instance(signal, row) == differing && signal.kind != SignalKind::Down
        }));
        candidates.sort_by(|left, right| right.weigh().total_cmp(&left.weigh()));
    }
    candidates.extend(list_totals(row));
    candidates.extend(moved.into_iter().filter(|signal| signal.kind != SignalKind::Other));
    let mut charts: Vec<Signal> = Vec::new();
    for signal in candidates {
        let repeats = |chart: &Signal| {
            let is_same_subject = chart.kind == signal.kind
                && SignalKind::OVERALL.contains(&chart.kind)
                && name_measured(chart) == name_measured(signal);
            is_same_subject || chart.shift.title == signal.shift.title
        };
        if charts.len() < MAX_CHARTS && !charts.iter().any(repeats) {
            charts.push(signal.clone());
        }
    }
    charts
}

/// The service whose requests it measures.
fn name_measured(signal: &Signal) -> &str {
    signal.callee.as_deref().unwrap_or(&signal.service)
}

/// A service that both serves requests and consumes messages is shown as a consumer, unless only
/// its requests stand out.
fn list_totals<'a>(row: &Row<'a>) -> Vec<&'a Signal> {
    let requests: Vec<&Signal> =
        SignalKind::OVERALL.into_iter().filter_map(|kind| row.find_request_total(kind)).collect();
    let messages: Vec<&Signal> =
        CONSUMER_KINDS.into_iter().filter_map(|kind| row.find_message_total(kind)).collect();
    let do_messages_stand_out =
        row.own.iter().any(|signal| signal.stands_out() && find_consumed_topic(signal).is_some());
    let do_requests_stand_out = requests.iter().any(|signal| signal.stands_out());
    if messages.is_empty() || do_requests_stand_out && !do_messages_stand_out {
        requests
    } else {
        messages
    }
}
