//! The row of a service.

use super::citations::ScanRows;
use crate::context::non_empty;
use crate::paging::measure;
use evidence::display::shorten;
use evidence::time::Micros;
use serde::Serialize;
use service_types::changes::{
    ChangesView, Event, EventKind, MetricShift, Sentence, Service, ServiceState, Signal, SignalKind,
};
use utoipa::ToSchema;

/// Enough for an exception, its frame and the start of the message.
const MAX_LOG_CHARS: usize = 120;

#[derive(Clone, Serialize, ToSchema)]
pub(super) struct ChangedService {
    name: String,
    /// `stands_out`, `moved` (less than that), `changed` (only by a deploy, a job or the like) or
    /// `within_noise`.
    #[schema(value_type = String)]
    pub state: ServiceState,
    /// Such as `1 of 2 instances differs`.
    remark: Option<String>,
    /// Up to three facts, in the order in which to read them.
    sentences: Vec<ServiceSentence>,
    signals: Vec<ServiceSignal>,
    /// In the order of time.
    changes: Vec<ServiceChange>,
    /// Its first new or grown error or warning.
    log: Option<String>,
    /// How many of its signals and changes did not fit.
    pub omitted: Option<usize>,
}

#[derive(Clone, Serialize, ToSchema)]
struct ServiceSentence {
    text: String,
    /// Such as `35 lines`.
    detail: Option<String>,
    /// Set if the meaning of its metric was guessed.
    is_guess: Option<bool>,
    began: Option<String>,
    cite: Option<String>,
}

#[derive(Clone, Serialize, ToSchema)]
struct ServiceSignal {
    /// The measurement as a sentence.
    text: String,
    /// Set if the meaning of its metric was guessed.
    is_guess: Option<bool>,
    /// Such as `errors`, `latency`, `restarts`, `memory` or `traffic`.
    #[schema(value_type = String)]
    kind: SignalKind,
    /// The metric.
    name: String,
    /// Whose series, and which.
    scope: String,
    /// Set if it measures calls.
    callee: Option<String>,
    /// Set if it measures one instance that differs from its peers.
    instance: Option<String>,
    /// The typical level of the baseline, and the worst of the window.
    before: String,
    after: String,
    began: Option<String>,
    /// The row to cite, which also has its PromQL.
    cite: Option<String>,
}

#[derive(Clone, Serialize, ToSchema)]
struct ServiceChange {
    /// Those of `changes`, and `job_start`, `job_unfinished`, `scaling` or `reload`.
    #[schema(value_type = String)]
    kind: EventKind,
    title: String,
    at: String,
    /// How much earlier it may have happened.
    uncertainty_secs: Option<i64>,
    /// The versions of a deploy.
    before: Option<String>,
    after: Option<String>,
    cite: Option<String>,
    #[serde(skip)]
    is_live: bool,
}

impl ChangedService {
    pub fn new(service: &Service, view: &ChangesView, rows: &ScanRows) -> Self {
        let overall = service.overall.iter().flatten();
        let is_listed =
            |signal: &Signal| service.signals.iter().any(|own| own.shift.key == signal.shift.key);
        let seen = overall.filter(|signal| {
            signal.service != service.name && signal.stands_out() && !is_listed(signal)
        });
        let pattern = view.patterns.iter().find(|lead| service.patterns.contains(&lead.key));
        let to_sentence = |sentence: &Sentence| ServiceSentence {
            text: sentence.text.clone(),
            detail: non_empty(&sentence.detail),
            is_guess: sentence.is_guess.then_some(true),
            began: service.find_start(sentence).map(Micros::rfc3339),
            cite: rows.cite_sentence(view, sentence),
        };
        let to_signal = |signal: &Signal| ServiceSignal {
            cite: rows.keep_stable(signal.cite()),
            ..signal.into()
        };
        let to_change =
            |event: &Event| ServiceChange { cite: rows.keep_stable(event.cite()), ..event.into() };
        Self {
            name: service.name.clone(),
            state: service.state,
            remark: non_empty(&service.remark),
            sentences: service.sentences.iter().map(to_sentence).collect(),
            signals: seen.chain(&service.signals).map(to_signal).collect(),
            changes: service.events.iter().map(to_change).collect(),
            log: pattern.map(|lead| shorten(&lead.name(), MAX_LOG_CHARS)),
            omitted: None,
        }
    }

    /// Leaves the room of the signals that are also sentences to those that are not.
    pub(crate) fn remove_repeated_signals(&mut self) {
        let Self { sentences, signals, .. } = self;
        signals.retain(|signal| sentences.iter().all(|sentence| sentence.text != signal.text));
    }

    /// The size of what it has beside its sentences.
    pub(crate) fn measure_details(&self) -> usize {
        measure(&self.signals) + measure(&self.changes) + measure(&self.log)
    }

    /// Drops the last signal or the least important change, unless that would leave fewer than `kept`
    /// of them. With none kept, the log line goes too. Returns whether it dropped something.
    pub(crate) fn drop_detail(&mut self, kept: usize) -> bool {
        if self.signals.len().max(self.changes.len()) <= kept {
            return kept == 0 && self.log.take().is_some();
        }
        if self.signals.len() >= self.changes.len() {
            self.signals.pop();
        } else if let Some(position) = self.find_least_change() {
            self.changes.remove(position);
        }
        *self.omitted.get_or_insert(0) += 1;
        true
    }

    /// A live deploy goes last, after an unfinished job and a setting. Of equals, the oldest goes first.
    fn find_least_change(&self) -> Option<usize> {
        let weigh = |change: &ServiceChange| match change.kind {
            _ if change.is_live => 4,
            EventKind::JobUnfinished => 3,
            EventKind::Setting | EventKind::Announcement => 2,
            EventKind::Deploy => 1,
            _ => 0,
        };
        let least = self.changes.iter().enumerate().min_by_key(|(_, change)| weigh(change));
        least.map(|(position, _)| position)
    }
}

impl From<&Signal> for ServiceSignal {
    fn from(signal: &Signal) -> Self {
        let MetricShift { name, scope, before_text, after_text, began, .. } = signal.shift.clone();
        // Beside the name `up`, a bare count of the instances that are down would read as its value.
        let label = |text: String, value: Option<f64>| match (signal.kind, value) {
            (SignalKind::Down, Some(_)) => format!("{text} down"),
            _ => text,
        };
        Self {
            text: signal.describe(),
            is_guess: signal.is_guess.then_some(true),
            kind: signal.kind,
            name,
            scope,
            callee: signal.callee.clone(),
            instance: if signal.have_peers_moved { None } else { signal.instance.clone() },
            before: label(before_text, signal.shift.before),
            after: label(after_text, signal.shift.after),
            began: began.map(Micros::rfc3339),
            cite: signal.cite(),
        }
    }
}

impl From<&Event> for ServiceChange {
    fn from(event: &Event) -> Self {
        Self {
            kind: event.kind,
            title: event.title.clone(),
            at: event.at.rfc3339(),
            uncertainty_secs: Some(event.uncertainty_secs).filter(|secs| *secs > 0),
            before: non_empty(&event.before),
            after: non_empty(&event.after),
            cite: event.cite(),
            is_live: event.is_live,
        }
    }
}
