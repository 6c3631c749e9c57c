//! Cuts the rows of "What changed" down to what the overview shows, so that they fit in one event.
//!
//! A row keeps its first sentence, its change and its new error. Parts are then added in the order of
//! their importance, each if it still fits: the list of leads, the first rows, the changes, and the
//! rows that would move up after a dismissal.

use evidence::display::shorten;
use evidence::time::Micros;
use ledger_format::MAX_BODY_BYTES;
use serde::Serialize;
use serde_json::json;
use service_types::changes::{
    Answer, Event, EventKind, FIRST_ROWS, MetricShift, OrderOfEvents, Sentence, Service,
    ServiceState, ServicesView, Signal,
};

/// Names come from telemetry, and may have any length.
pub(super) const MAX_TEXT_CHARS: usize = 400;
/// A health signal can be about hundreds of partitions, and a line names only the first few.
const MAX_OBJECTS: usize = 8;
/// Leaves a quarter of the event for the headline and the other fields.
const MAX_BYTES: usize = MAX_BODY_BYTES / 4 * 3;
/// Far more than the overview has room for, so that dismissing some leaves enough.
const MAX_CHANGES: usize = 30;

/// The bytes that are left in the event.
struct Budget(usize);

impl Budget {
    /// Takes the space for `part`, if there is enough.
    fn admit(&mut self, part: &impl Serialize) -> bool {
        // The event holds the JSON as a string, in which quotes are escaped once more.
        let bytes = json!(json!(part).to_string()).to_string().len();
        let Some(left) = self.0.checked_sub(bytes) else { return false };
        self.0 = left;
        true
    }

    /// A row that is too large loses the queries of its sentences.
    fn admit_row(&mut self, mut row: Service) -> Option<Service> {
        if self.admit(&row) {
            return Some(row);
        }
        for sentence in &mut row.sentences {
            sentence.target = None;
        }
        self.admit(&row).then_some(row)
    }

    /// An answer that is too large loses its chart first, and then the queries of its sentences.
    fn admit_answer(&mut self, mut answer: Answer) -> Option<Answer> {
        if self.admit(&answer) {
            return Some(answer);
        }
        answer.chart = None;
        if self.admit(&answer) {
            return Some(answer);
        }
        for sentence in &mut answer.sentences {
            sentence.target = None;
        }
        self.admit(&answer).then_some(answer)
    }
}

/// The changes of all services are in the view's `events`, and none are in its rows.
pub(super) fn excerpt_rows(rows: &ServicesView, onset: Option<Micros>) -> ServicesView {
    let mut budget = Budget(MAX_BYTES);
    let listed = rows.services.iter().filter(|row| row.state != ServiceState::Unchanged);
    let mut listed = listed.map(excerpt_row);
    let mut view =
        ServicesView { order: excerpt_order(&rows.order, &mut budget), ..ServicesView::default() };
    view.services.extend(listed.by_ref().take(FIRST_ROWS).map_while(|row| budget.admit_row(row)));
    view.events = list_changes(rows, onset);
    view.events.retain(|change| budget.admit(change));
    view.services.extend(listed.map_while(|row| budget.admit_row(row)));
    view
}

fn excerpt_order(order: &OrderOfEvents, budget: &mut Budget) -> OrderOfEvents {
    let mut admit = |answers: &[Answer]| -> Vec<Answer> {
        answers.iter().filter_map(|answer| budget.admit_answer(excerpt_answer(answer))).collect()
    };
    OrderOfEvents {
        failing: admit(&order.failing),
        moved: admit(&order.moved),
        changed: admit(&order.changed),
        other_changes: order.other_changes,
        ..OrderOfEvents::default()
    }
}

fn excerpt_answer(answer: &Answer) -> Answer {
    let mut excerpt = Answer {
        service: cut(&answer.service),
        objects: answer.objects.iter().take(MAX_OBJECTS).map(|name| cut(name)).collect(),
        ..Answer::default()
    };
    excerpt.setting.clone_from(&answer.setting);
    excerpt.at = answer.at;
    excerpt.figures = cut(&answer.figures);
    excerpt.precedes = answer.precedes;
    excerpt.page.clone_from(&answer.page);
    excerpt.target.clone_from(&answer.target);
    excerpt.is_sampled = answer.is_sampled;
    excerpt.is_from_logs = answer.is_from_logs;
    excerpt.sentences = answer.sentences.iter().map(excerpt_sentence).collect();
    excerpt.chart = answer.chart.as_ref().map(excerpt_signal);
    excerpt.change = answer.change.as_ref().map(excerpt_change);
    // The key and the title of a timeline entry hold its text, which is read from the entry later.
    if answer.change.as_ref().is_none_or(|change| change.kind != EventKind::Timeline) {
        excerpt.key.clone_from(&answer.key);
        excerpt.title = cut(&answer.title);
    }
    excerpt
}

fn excerpt_row(service: &Service) -> Service {
    let mut row = Service::default();
    row.key.clone_from(&service.key);
    row.name = cut(&service.name);
    row.state = service.state;
    row.headline = cut(&service.headline);
    for (position, sentence) in service.sentences.iter().enumerate() {
        let is_change = sentence.key.is_empty();
        let is_from_logs = service.patterns.contains(&sentence.key);
        if position == 0 || is_change || is_from_logs {
            row.sentences.push(excerpt_sentence(sentence));
        }
        if is_from_logs {
            row.patterns.push(sentence.key.clone());
        }
    }
    row
}

fn excerpt_sentence(sentence: &Sentence) -> Sentence {
    let mut excerpt = sentence.clone();
    excerpt.text = cut(&sentence.text);
    excerpt.emphasis = cut(&sentence.emphasis);
    excerpt
}

fn excerpt_signal(signal: &Signal) -> Signal {
    let mut excerpt = signal.clone();
    excerpt.link.clear();
    excerpt.qualifiers.clear();
    excerpt.text = cut(&signal.text);
    excerpt.shift = excerpt_shift(&signal.shift);
    excerpt.peers = None;
    excerpt
}

fn excerpt_shift(shift: &MetricShift) -> MetricShift {
    MetricShift {
        title: cut(&shift.title),
        labels: Vec::new(),
        scope: String::new(),
        query: String::new(),
        ..shift.clone()
    }
}

fn list_changes(rows: &ServicesView, onset: Option<Micros>) -> Vec<Event> {
    rows.rank_changes(onset).into_iter().take(MAX_CHANGES).map(excerpt_change).collect()
}

fn excerpt_change(change: &Event) -> Event {
    let mut excerpt = change.clone();
    excerpt.labels.clear();
    excerpt.query.clear();
    for text in [&mut excerpt.subject, &mut excerpt.detail, &mut excerpt.before, &mut excerpt.after]
    {
        *text = cut(text);
    }
    // A shortened copy of an entry would escape a redaction, so the entry itself is read later.
    let is_entry = change.kind == EventKind::Timeline;
    excerpt.title = if is_entry { String::new() } else { cut(&change.title) };
    excerpt
}

fn cut(text: &str) -> String {
    shorten(text, MAX_TEXT_CHARS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_rollback_of_a_leading_service_precedes_the_flag_of_another() {
        let mut rows = ServicesView::default();
        for (state, kind, secs) in [
            (ServiceState::StandsOut, EventKind::Deploy, 200),
            (ServiceState::Changed, EventKind::Deploy, 300),
            (ServiceState::Changed, EventKind::Setting, 50),
        ] {
            let mut service = Service { state, ..Service::default() };
            service.events.push(Event { kind, at: Micros::from_secs(secs), ..Event::default() });
            rows.services.push(service);
        }
        let changes = list_changes(&rows, Some(Micros::from_secs(100)));
        let times: Vec<i64> = changes.iter().map(|change| change.at.secs()).collect();
        assert_eq!(times, [200, 50, 300]);
    }

    #[test]
    fn many_rows_with_long_names_fit_in_an_event_and_the_first_are_kept() {
        let mut rows = ServicesView::default();
        for number in 0..200 {
            let mut service = Service { state: ServiceState::StandsOut, ..Service::default() };
            service.key = format!("service {number}");
            service.name = "\"é".repeat(5_000);
            service.headline.clone_from(&service.name);
            let title = service.name.clone();
            service.events.push(Event { kind: EventKind::Deploy, title, ..Event::default() });
            rows.services.push(service);
        }
        let view = excerpt_rows(&rows, None);
        let keys: Vec<&str> = view.services.iter().take(3).map(|row| row.key.as_str()).collect();
        assert_eq!(keys, ["service 0", "service 1", "service 2"]);
        assert!(json!(json!(view).to_string()).to_string().len() < MAX_BODY_BYTES);
    }
}
