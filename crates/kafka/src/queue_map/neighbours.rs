//! Checks a slow stage against related signals. One signal alone confirms nothing.

use super::readings::BrokerMetrics;
use super::samples::Trace;
use super::stages::has_slower_total;
use super::states::{State, States, Tag};
use super::text::name_stage;
use super::{ClientLatency, Comparison, RequestRow, Stage, StageCell};
use serde::{Deserialize, Serialize};

/// A queue whose peak exceeds its healthy peak by this factor does not contradict a longer wait.
const PEAK_FACTOR: f64 = 2.0;
const NOT_RELEVANT: &str = "Not relevant to this verdict.";
const NOT_COMPARED: &str = "Not available in both windows.";

/// How a signal bears on the slow stage.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Agreement {
    /// It changed as expected.
    Agrees,
    /// It neither supports nor contradicts the verdict.
    NotCounted,
    /// It contradicts the verdict.
    DoesNotAgree,
}

/// A signal related to the slow stage.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Neighbour {
    /// How it bears on the slow stage.
    pub verdict: Agreement,
    /// Its display name.
    pub signal: String,
    /// Its values in the healthy and the incident window.
    pub figures: String,
    /// The reason for `verdict`.
    pub says: String,
}

impl Neighbour {
    fn new(signal: &str, figures: String, (verdict, reason): (Agreement, &str)) -> Self {
        let figures = if figures.is_empty() { "not read".to_owned() } else { figures };
        Self { verdict, signal: signal.to_owned(), figures, says: reason.to_owned() }
    }
}

impl Comparison<'_> {
    pub(super) fn check_neighbours(
        &self,
        first: Stage,
        rows: &[RequestRow],
        states: &States,
    ) -> Vec<Neighbour> {
        // If only the tail rose, so few requests wait that queues and threads need not show it.
        let required =
            self.list_slow_stages(rows).iter().any(|slow| slow.stage == first && !slow.tail_only);
        // A queue length is a snapshot, so an intermittent stall may show in its peak only.
        let must_grow = |queue: fn(&BrokerMetrics) -> Option<&Trace>| {
            let peaks =
                queue(self.healthy).map(Trace::peak).zip(queue(self.incident).map(Trace::peak));
            required
                && peaks
                    .is_none_or(|(healthy, incident)| incident <= PEAK_FACTOR * healthy.max(1.0))
        };
        let network = |required| {
            check_state(&states.network, "Network processors", "Less idle time.", required)
        };
        let handlers =
            |required| check_state(&states.handlers, "Handlers, idle", "Less idle time.", required);
        let responses = |required| {
            check_state(
                &states.response_queue,
                "Length of the response queues",
                "Longer too.",
                required,
            )
        };
        let (mut signals, adjacent) = match first {
            Stage::RequestQueue => {
                let is_required = must_grow(|broker| broker.request_queue.as_ref());
                let queue = check_state(
                    &states.request_queue,
                    "Length of the request queue",
                    "Longer too.",
                    is_required,
                );
                (vec![queue, network(false), handlers(required)], Some(Stage::Local))
            }
            Stage::Local => (vec![handlers(false)], Some(Stage::RequestQueue)),
            Stage::Remote => (
                vec![check_state(
                    &states.purgatory,
                    "Purgatory, Produce",
                    "More requests wait there.",
                    required,
                )],
                None,
            ),
            Stage::ResponseQueue => (
                vec![
                    network(required),
                    responses(must_grow(|broker| broker.response_queue.as_ref())),
                ],
                Some(Stage::Send),
            ),
            Stage::Send => (vec![network(false), responses(false)], None),
        };
        signals.extend(
            rows.iter()
                .filter(|row| row.first_stage().is_some())
                .filter_map(|row| check_timer(row, adjacent?)),
        );
        signals.extend(check_other_requests(first, rows, required));
        if first.mark() == Stage::Send && self.find_busy_handlers().is_some() {
            let against = (
                Agreement::DoesNotAgree,
                "The handlers are busy, which slow sending does not explain.",
            );
            signals.push(Neighbour::new(
                "Handlers, idle",
                states.handlers.format_figures(),
                against,
            ));
        }
        signals
            .extend(self.cluster.client.map(|client| check_client(client, has_slower_total(rows))));
        signals.sort_by_key(|signal| signal.verdict);
        signals
    }
}

/// Whether at least one signal agrees and none disagrees.
pub(super) fn are_confirming(neighbours: &[Neighbour]) -> bool {
    let has = |wanted: Agreement| neighbours.iter().any(|neighbour| neighbour.verdict == wanted);
    has(Agreement::Agrees) && !has(Agreement::DoesNotAgree)
}

fn check_timer(row: &RequestRow, stage: Stage) -> Option<Neighbour> {
    let cell = row.cell(stage)?;
    let result = match (cell.verdict.moved(), cell.is_compared()) {
        (true, _) => (Agreement::Agrees, "Slower too."),
        (false, true) => (Agreement::NotCounted, NOT_RELEVANT),
        (false, false) => (Agreement::NotCounted, NOT_COMPARED),
    };
    Some(Neighbour::new(
        &format!("{}, {}", row.request, name_stage(stage)),
        cell.figures.join(", "),
        result,
    ))
}

fn check_state(state: &State, signal: &str, if_worse: &str, required: bool) -> Neighbour {
    let result = match state.tag {
        Some(Tag::Moved) => (Agreement::Agrees, if_worse),
        Some(Tag::Still) if required => {
            (Agreement::DoesNotAgree, "Expected to be worse, but it is not.")
        }
        Some(Tag::Still) => (Agreement::NotCounted, NOT_RELEVANT),
        Some(Tag::Unproven) => (Agreement::NotCounted, state.why.as_str()),
        Some(Tag::OneWindow) | None => (Agreement::NotCounted, NOT_COMPARED),
    };
    Neighbour::new(signal, state.format_figures(), result)
}

fn check_other_requests(first: Stage, rows: &[RequestRow], required: bool) -> Option<Neighbour> {
    if first.mark() != Stage::Local || rows.len() < 2 {
        return None;
    }
    let compared: Vec<&StageCell> =
        rows.iter().filter_map(|row| row.cell(first)).filter(|cell| cell.is_compared()).collect();
    let (all, slower) =
        (compared.len(), compared.iter().filter(|cell| cell.verdict.moved()).count());
    // The percentiles of a request type that is rare on this broker follow late, so most are enough.
    let result = match first {
        _ if slower > 1 && 2 * slower > all => {
            (Agreement::Agrees, "All request types share the queue and the handlers.")
        }
        Stage::RequestQueue if required && all > 1 => {
            (Agreement::DoesNotAgree, "All request types share the queue, so all should wait.")
        }
        _ => (Agreement::NotCounted, NOT_RELEVANT),
    };
    Some(Neighbour::new(
        "Other request types",
        format!("{}: slower for {slower} of {all}", name_stage(first)),
        result,
    ))
}

/// Client latency covers the whole path, so it is shown but never counted for one stage.
fn check_client(client: &ClientLatency, slower_total: Option<bool>) -> Neighbour {
    let reason = match (client.moved(), slower_total) {
        (Some(true), Some(true)) => "Clients waited longer too.",
        (Some(true), Some(false)) => {
            "Clients waited longer, but this broker's total time did not rise."
        }
        (Some(true), None) => "Clients waited longer; this broker's total time was not read.",
        (Some(false), _) => "Clients did not wait longer.",
        (None, _) => NOT_COMPARED,
    };
    Neighbour::new("Client latency", client.figures(), (Agreement::NotCounted, reason))
}
