//! Compares thread idle times and queue lengths between the two windows.

use super::super::{MAX_HANDLER_IDLE, MAX_PROCESSOR_IDLE, share_unit};
use super::metric::{IdleKind, NUMBERED};
use super::readings::{BrokerMetrics, HandlerIdle};
use super::samples::Trace;
use super::spread::Spread;
use super::{Comparison, Qualifier};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A smaller change of an idle ratio is noise.
const IDLE_STEP: f64 = 0.1;
/// An idle ratio above this is the sum of the broker's and the controller's pool.
const TWO_POOLS: f64 = 1.2;
/// The most listeners or network threads shown.
const MAX_LISTENERS: usize = 6;

/// The idle time or queue length of a stage.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct State {
    /// Formatted values, each with its label.
    pub figures: Vec<(String, String)>,
    /// The result of the comparison; `None` if the reading lacks the metric.
    pub tag: Option<Tag>,
    /// Refines the tag.
    #[serde(default)]
    pub qualifier: Option<Qualifier>,
    /// A caveat about the metric; may be empty.
    pub why: String,
}

impl State {
    /// Whether threads are busier, or the queue is longer, than in the healthy window.
    pub fn moved(&self) -> bool {
        self.tag == Some(Tag::Moved)
    }

    pub(super) fn format_figures(&self) -> String {
        self.figures
            .iter()
            .map(|(value, label)| format!("{value} {label}"))
            .collect::<Vec<_>>()
            .join(", ")
    }

    fn mark_unproven(self, why: &str) -> Self {
        Self { tag: Some(Tag::Unproven), qualifier: None, why: why.to_owned(), ..self }
    }
}

/// How a [`State`] compares with the healthy window.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Tag {
    /// Worse than the healthy range.
    Moved,
    /// Not worse than the healthy range.
    Still,
    /// The metric would not reliably show a stall.
    Unproven,
    /// Only one window has it.
    OneWindow,
}

pub(super) struct States {
    pub(super) network: State,
    pub(super) request_queue: State,
    pub(super) handlers: State,
    pub(super) purgatory: State,
    pub(super) response_queue: State,
}

impl States {
    /// Each state with its name, in path order.
    pub(super) fn list(&self) -> [(&'static str, &State); 5] {
        [
            ("Network threads", &self.network),
            ("Request queue", &self.request_queue),
            ("Handlers", &self.handlers),
            ("Purgatory", &self.purgatory),
            ("Response queues", &self.response_queue),
        ]
    }

    /// One state per column of the map, where the network threads appear at both ends.
    pub(super) fn to_columns(&self) -> Vec<State> {
        let sending =
            State { why: "The same threads as on the left.".to_owned(), ..self.network.clone() };
        self.list().into_iter().map(|(_, state)| state.clone()).chain([sending]).collect()
    }

    pub(super) fn withdraw(&mut self, qualifier: Qualifier) {
        for state in [
            &mut self.network,
            &mut self.request_queue,
            &mut self.handlers,
            &mut self.purgatory,
            &mut self.response_queue,
        ] {
            if matches!(state.tag, Some(Tag::Moved | Tag::Still)) {
                (state.tag, state.qualifier) = (Some(Tag::Unproven), Some(qualifier));
            }
        }
    }
}

impl Comparison<'_> {
    pub(super) fn compare_states(&self) -> States {
        let (healthy, incident) = (self.healthy, self.incident);
        States {
            network: self.compare_network(),
            request_queue: self
                .compare_queue(healthy.request_queue.as_ref(), incident.request_queue.as_ref()),
            handlers: self.compare_handlers(),
            purgatory: compare_lengths(
                healthy.produce_purgatory.as_ref(),
                incident.produce_purgatory.as_ref(),
                "Produce waiting",
            ),
            response_queue: self
                .compare_queue(healthy.response_queue.as_ref(), incident.response_queue.as_ref()),
        }
    }

    fn is_controller(&self) -> bool {
        self.healthy.is_controller || self.incident.is_controller
    }

    /// Units are inferred from all brokers in both windows, because a saturated broker reads near zero in any unit.
    fn all_brokers(&self) -> impl Iterator<Item = &BrokerMetrics> {
        self.cluster.healthy.by_broker.values().chain(self.cluster.incident.by_broker.values())
    }

    fn compare_network(&self) -> State {
        let highs = self
            .all_brokers()
            .flat_map(|broker| broker.network_idle.values())
            .map(|idle| idle.spread.high);
        let unit = share_unit(highs, MAX_PROCESSOR_IDLE);
        let listeners: BTreeSet<&String> =
            self.healthy.network_idle.keys().chain(self.incident.network_idle.keys()).collect();
        let mut states: Vec<State> =
            listeners.into_iter().map(|listener| self.compare_listener(listener, unit)).collect();
        states.sort_by_key(|state| (!state.moved(), state.tag == Some(Tag::Unproven)));
        let figures =
            states.iter().take(MAX_LISTENERS).flat_map(|state| state.figures.clone()).collect();
        State { figures, ..states.into_iter().next().unwrap_or_default() }
    }

    fn compare_listener(&self, listener: &str, unit: f64) -> State {
        let idle = [self.healthy, self.incident]
            .map(|broker| broker.network_idle.get(listener).map(|idle| idle.spread.scale(unit)));
        let is_average = listener.is_empty();
        let state = compare_idle(
            idle,
            IDLE_STEP,
            &format!("idle, {}", if is_average { "all listeners" } else { listener }),
        );
        let is_unchanged = state.tag == Some(Tag::Still);
        if self.is_controller() && (is_average || is_unchanged && listener.starts_with(NUMBERED)) {
            state.mark_unproven("This node is also a controller, so these may be the controller's threads. Export idle time by listener.")
        } else if is_average && is_unchanged {
            state.mark_unproven("An average of all listeners can hide a saturated one.")
        } else {
            state
        }
    }

    fn compare_queue(&self, healthy: Option<&Trace>, incident: Option<&Trace>) -> State {
        let state = compare_lengths(healthy, incident, "length");
        if self.is_controller()
            && state.tag.is_some()
            && [healthy, incident].into_iter().flatten().all(|queue| queue.spread.high == 0.0)
        {
            let unverified =
                State { figures: vec![("0?".to_owned(), "length".to_owned())], ..state };
            return unverified.mark_unproven(
                "This node is also a controller, so this may be the controller's empty queue.",
            );
        }
        state
    }

    /// The factor that converts handler idle values to ratios.
    pub(super) fn handler_unit(&self, idle: &HandlerIdle) -> f64 {
        if idle.kind == IdleKind::Nanoseconds {
            return 1.0;
        }
        let all = self.all_brokers().filter_map(|broker| broker.handler_idle.as_ref());
        share_unit(
            all.filter(|other| other.kind == idle.kind).map(|other| other.trace.spread.high),
            MAX_HANDLER_IDLE,
        )
    }

    fn compare_handlers(&self) -> State {
        let both = [self.healthy, self.incident].map(|broker| broker.handler_idle.as_ref());
        let ratios =
            both.map(|idle| idle.map(|idle| idle.trace.spread.scale(self.handler_unit(idle))));
        let has_two_pools = ratios.iter().flatten().any(|ratio| ratio.middle > TWO_POOLS);
        let state =
            compare_idle(ratios, if has_two_pools { 2.0 * IDLE_STEP } else { IDLE_STEP }, "idle");
        if !state.moved() && both.iter().flatten().any(|idle| idle.kind == IdleKind::UnknownAverage)
        {
            state.mark_unproven(
                "This may be an average since the process started. Export the one-minute rate.",
            )
        } else if has_two_pools {
            State { why: "Sum of the broker's and the controller's pool: 2 is idle, and 1 can be saturated.".to_owned(), ..state }
        } else {
            state
        }
    }
}

fn compare_idle([healthy, incident]: [Option<Spread>; 2], step: f64, label: &str) -> State {
    let (tag, qualifier) = match (healthy, incident) {
        (None, None) => return State::default(),
        (Some(healthy), Some(incident)) if healthy.is_above(&incident, step) => (Tag::Moved, None),
        (Some(healthy), Some(incident)) => {
            (Tag::Still, incident.is_above(&healthy, step).then_some(Qualifier::MoreIdle))
        }
        _ => (Tag::OneWindow, None),
    };
    State {
        figures: vec![(format_medians([healthy, incident], 2), label.to_owned())],
        tag: Some(tag),
        qualifier,
        why: String::new(),
    }
}

fn compare_lengths(healthy: Option<&Trace>, incident: Option<&Trace>, label: &str) -> State {
    let spreads = [healthy, incident].map(|trace| trace.map(|trace| trace.spread));
    let (tag, qualifier) = match spreads {
        [None, None] => return State::default(),
        [Some(healthy), Some(incident)] if healthy.is_below(&incident, 1.0) => (Tag::Moved, None),
        [Some(healthy), Some(incident)] => {
            (Tag::Still, incident.is_below(&healthy, 1.0).then_some(Qualifier::Fell))
        }
        _ => (Tag::OneWindow, None),
    };
    let mut figures = vec![(format_medians(spreads, 0), label.to_owned())];
    figures.extend(incident.map(|trace| (format!("{:.0}", trace.peak()), "at peak".to_owned())));
    State { figures, tag: Some(tag), qualifier, why: String::new() }
}

fn format_medians(spreads: [Option<Spread>; 2], decimals: usize) -> String {
    spreads
        .map(|spread| {
            spread.map_or_else(
                || "no data".to_owned(),
                |spread| format!("{:.decimals$}", spread.middle),
            )
        })
        .join(" \u{2192} ")
}
