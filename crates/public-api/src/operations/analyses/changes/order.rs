//! The list of leads, as "What changed" and the briefing give it to an agent.

use super::LatestScans;
use crate::context::non_empty;
use evidence::time::Micros;
use ledger::model::state::State;
use serde::Serialize;
use service_types::changes::{Answer, OrderOfEvents, Sentence};
use utoipa::ToSchema;

/// Leads to check, not causes. An empty list is left out.
#[derive(Serialize, ToSchema)]
pub(in crate::operations) struct EventOrder {
    /// The latest changes and commit before the onset, the first episode or a climb.
    changed: Option<Vec<OrderedEvent>>,
    /// How many more changes were found.
    other_changes: Option<usize>,
    /// Kafka's lines, then new log patterns and metrics by time.
    moved: Option<Vec<OrderedEvent>>,
    /// Kafka's lines about the impact.
    failing: Option<Vec<OrderedEvent>>,
}

#[derive(Serialize, ToSchema)]
struct OrderedEvent {
    /// When it was first seen.
    at: Option<String>,
    /// How much earlier it may have happened, if known.
    uncertainty_secs: Option<i64>,
    service: Option<String>,
    title: String,
    /// Such as `6 min before the first episode`.
    timing: Option<String>,
    cite: Option<String>,
    /// Its page within the incident.
    page: Option<String>,
    facts: Option<Vec<EventFact>>,
    /// The resolved incident that the change belongs to.
    resolved_incident: Option<String>,
}

#[derive(Serialize, ToSchema)]
struct EventFact {
    text: String,
    /// Such as `35 lines`.
    detail: Option<String>,
    /// Set if the meaning of its metric was guessed.
    is_guess: Option<bool>,
    cite: Option<String>,
}

impl EventOrder {
    /// `None` if every lead was dismissed, or there is none.
    pub fn new(state: &State, scans: &LatestScans) -> Option<Self> {
        let mut order = scans.by_service.select_order(&|key| !state.is_lead_dismissed(key));
        // A client cannot unfold a list, so it gets every change with its label.
        order.changed.append(&mut order.folded);
        order.changed.sort_by_key(|answer| answer.at);
        let describe = |answers: &[Answer]| {
            list_unless_empty(answers.iter().map(|answer| OrderedEvent::new(scans, &order, answer)))
        };
        (!order.is_empty()).then(|| Self {
            changed: describe(&order.changed),
            other_changes: Some(order.other_changes).filter(|count| *count > 0),
            moved: describe(&order.moved),
            failing: describe(&order.failing),
        })
    }

    /// Keeps only the time, service, title and citation of each event. Returns whether any had more.
    pub(crate) fn drop_facts(&mut self) -> bool {
        let lists = [&mut self.changed, &mut self.moved, &mut self.failing];
        let mut had_facts = false;
        for event in lists.into_iter().flatten().flatten() {
            had_facts |= event.facts.take().is_some();
        }
        had_facts
    }
}

impl OrderedEvent {
    fn new(scans: &LatestScans, order: &OrderOfEvents, answer: &Answer) -> Self {
        let change = answer.change.as_ref();
        let facts = answer.sentences.iter().map(|sentence| EventFact::new(scans, sentence));
        Self {
            at: answer.at.map(Micros::rfc3339),
            uncertainty_secs: change.map(|change| change.uncertainty_secs).filter(|secs| *secs > 0),
            service: non_empty(&answer.service),
            title: answer.title.clone(),
            timing: order.describe_timing(answer),
            cite: change.and_then(|change| {
                scans.rows.cite_event(change).or(change.entry.map(String::from))
            }),
            page: answer.page.clone(),
            facts: list_unless_empty(facts),
            resolved_incident: answer
                .resolved_incident
                .as_ref()
                .map(|incident| incident.slug.to_string()),
        }
    }
}

impl EventFact {
    fn new(scans: &LatestScans, sentence: &Sentence) -> Self {
        // The API gives this fact no code, so scripts recognize it by these words.
        let text =
            if sentence.text == Answer::TIMING_ONLY { "May be unrelated" } else { &sentence.text };
        Self {
            text: text.to_owned(),
            detail: non_empty(&sentence.detail),
            is_guess: sentence.is_guess.then_some(true),
            cite: scans.rows.cite_sentence(&scans.view, sentence),
        }
    }
}

fn list_unless_empty<T>(items: impl Iterator<Item = T>) -> Option<Vec<T>> {
    let items: Vec<T> = items.collect();
    (!items.is_empty()).then_some(items)
}
