//! The leads of a first look. They are recorded, so that the overview reads no scan.
//!
//! What can change afterwards is applied when they are read: dismissals, later scans, and the text
//! of timeline entries.

mod chat_lines;
mod excerpt;

use chat_lines::write_order;
use evidence::display::shorten;
use excerpt::{MAX_TEXT_CHARS, excerpt_rows};
use ledger::id::EvidenceId;
use ledger::model::event::Event;
use ledger::model::state::State;
use ledger::rules::alert::RecordedLeads;
use ledger::rules::find_onset_of;
use ledger::subjects::alert::AlertEvent;
use ledger::text::one_line;
use serde::{Deserialize, Serialize};
use service_types::alerts::{AlertView, FirstLeads};
use service_types::changes::{
    Answer, ChangesView, Event as Change, EventKind, NAME, OrderOfEvents, Sentence, Service,
    ServiceState, ServicesView, Target, Windows,
};

/// The chat gets this many, like the overview.
const MAX_POSTED: usize = 3;
/// About one line beneath the chart.
const MAX_ENTRY_CHARS: usize = 80;
const OUTDATED: &str = "The scans have changed since the first look.";

/// It is stored, so its JSON must stay readable.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Leads {
    /// The last event that the leads take into account.
    seq: u64,
    /// All evidence that the leads copy from.
    pub scans: Vec<EvidenceId>,
    /// Empty without a scan.
    headline: String,
    pub(crate) windows: Option<Windows>,
    /// The list of leads, and the rows that are listed. Some stored leads have only the rows.
    view: ServicesView,
    /// The keys of the sentences in the list of leads that quote a log line.
    quotes: Vec<String>,
    /// Some stored leads have these instead of the view.
    #[serde(rename = "services", skip_serializing)]
    lines: Vec<LeadLine>,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default)]
struct LeadLine {
    key: String,
    name: String,
    stands_out: bool,
    /// Starts with the name.
    text: String,
}

impl Leads {
    pub(crate) fn new(state: &State, changes: &ChangesView, rows: &ServicesView) -> Self {
        let mut scans: Vec<_> = changes.scans.iter().map(|scan| scan.evidence).collect();
        scans.extend(rows.comparisons.iter().map(|comparison| comparison.evidence));
        if scans.is_empty() {
            return Self { seq: state.seq, ..Self::default() };
        }
        let of_comparison = rows.comparisons.first().map(|comparison| comparison.windows);
        let windows = changes.scans.first().map(|scan| scan.windows).or(of_comparison);
        let onset = windows.and_then(|windows| find_onset_of(state, windows.incident));
        let view = excerpt_rows(&add_targets(changes, rows), onset);
        scans.extend(view.events.iter().filter_map(|change| change.evidence));
        scans.extend(list_evidence(changes, &view.order));
        scans.sort();
        scans.dedup();
        Self {
            seq: state.seq,
            scans,
            headline: shorten(&rows.summarize(changes, &|_| true), MAX_TEXT_CHARS),
            windows,
            quotes: list_quotes(changes, rows),
            view,
            lines: Vec::new(),
        }
    }

    pub(crate) fn of(state: &State) -> Option<Self> {
        Self::read(state.find_leads()?)
    }

    pub fn read(recorded: &RecordedLeads) -> Option<Self> {
        let mut leads: Self = recorded.read()?;
        leads.view.services.extend(leads.lines.drain(..).map(LeadLine::into_service));
        // Some stored leads do not mark their log patterns.
        let OrderOfEvents { moved, failing, .. } = &mut leads.view.order;
        for answer in moved.iter_mut().chain(failing) {
            answer.is_from_logs |= leads.quotes.contains(&answer.key);
        }
        Some(leads)
    }

    pub(crate) fn to_event(&self) -> Event {
        AlertEvent::LeadsRecorded { leads: Some(RecordedLeads::new(self)) }.into()
    }

    /// Adds the list of leads, the headline, and a line for each of the first leads. They go to the
    /// chat, from which no redaction can recall them, so they quote no log line.
    pub(crate) fn describe(mut self, state: &State, view: &mut AlertView) {
        let quotes = std::mem::take(&mut self.quotes);
        let Some(current) = self.bring_up_to_date(state) else { return };
        view.scanned_until = current.windows.map(|windows| windows.incident.end);
        let services = current.view.services.iter();
        let leads = services.filter(|service| service.state != ServiceState::WithinNoise);
        view.leads = leads.take(MAX_POSTED).map(write_line).collect();
        view.headline = match current.view.services.first() {
            Some(first) if quotes_logs(&current.headline, first) => {
                format!("{} stands out in the logs.", first.name)
            }
            _ => current.headline,
        };
        let summary = current.view.order.has_only_changes().then(|| view.headline.clone());
        let doubt = current.windows.and_then(|windows| state.doubt_baseline(windows.baseline.end));
        view.headline.extend(doubt.map(|doubt| format!(" {doubt}")));
        view.order = write_order(&current.view.order, &quotes, view.scanned_until);
        if !view.order.is_empty() {
            view.order.extend(summary);
            view.order.extend(doubt.map(str::to_owned));
        }
    }

    pub(super) fn into_order(self) -> OrderOfEvents {
        self.view.order
    }

    /// `None` without a scan.
    pub(crate) fn bring_up_to_date(self, state: &State) -> Option<FirstLeads> {
        let mut current = FirstLeads::default();
        if self.is_outdated(state) {
            OUTDATED.clone_into(&mut current.headline);
            return Some(current);
        }
        if self.headline.is_empty() {
            return None;
        }
        let Self { headline, windows, mut view, .. } = self;
        let is_shown = |key: &str| !state.is_lead_dismissed(key);
        let mut flagged = view.services.iter().filter(|row| row.state == ServiceState::StandsOut);
        let keeps_analyses =
            view.order.list_answers().all(|answer| answer.page.is_none() || is_shown(&answer.key));
        current.headline = if keeps_analyses && flagged.all(|row| is_shown(&row.key)) {
            headline
        } else {
            // The recorded headline may be about a dismissed service or answer.
            view.summarize(&ChangesView::default(), &is_shown)
        };
        let changed = std::mem::take(&mut view.order.changed).into_iter();
        view.order.changed = changed.filter_map(|answer| update_answer(state, answer)).collect();
        view.order.changed.sort_by_key(|answer| (answer.at.is_none(), answer.at));
        view.order = view.select_order(&is_shown);
        view.services.retain(|service| is_shown(&service.key));
        view.events = view.events.into_iter().filter_map(|event| add_entry(state, event)).collect();
        for service in &mut view.services {
            service.sentences.retain(|sentence| is_shown(&sentence.key));
        }
        current.windows = windows;
        current.view = view;
        Some(current)
    }

    /// Whether one of the scans was retracted, or somebody has scanned again.
    fn is_outdated(&self, state: &State) -> bool {
        let later = state.evidence.values().rev().take_while(|later| later.recorded.seq > self.seq);
        let is_scan = |id| state.find_analysis_run(id).is_some_and(|run| run.analysis == NAME);
        self.scans.iter().any(|scan| state.is_retracted(*scan))
            || later.map(|record| record.id).any(|id| !state.is_from_first_look(id) && is_scan(id))
    }

    pub(crate) fn is_known_at(&self, state: &State) -> bool {
        self.seq <= state.seq
    }
}

impl LeadLine {
    fn into_service(self) -> Service {
        let mut service = Service::default();
        if let Some(facts) = self.text.strip_prefix(&format!("{}: ", self.name)) {
            let mut sentence = Sentence::default();
            facts.clone_into(&mut sentence.text);
            service.sentences.push(sentence);
        }
        service.key = self.key;
        service.name = self.name;
        service.state = if self.stands_out { ServiceState::StandsOut } else { ServiceState::Moved };
        service
    }
}

/// Notes in each sentence what it opens, because the overview reads no scan.
fn add_targets(changes: &ChangesView, rows: &ServicesView) -> ServicesView {
    let mut linked = rows.clone();
    for (row, original) in linked.services.iter_mut().zip(&rows.services) {
        for sentence in &mut row.sentences {
            sentence.target = Target::of_sentence(changes, original, sentence);
        }
    }
    linked.order = rows.link_order(changes, rows.order.clone());
    linked
}

/// The evidence that the list of leads copies from. A scan of logs consists of several results.
fn list_evidence(changes: &ChangesView, order: &OrderOfEvents) -> Vec<EvidenceId> {
    let mut evidence = Vec::new();
    for answer in order.list_answers() {
        evidence.extend(answer.change.as_ref().and_then(|change| change.evidence));
        evidence.extend(answer.chart.as_ref().and_then(|chart| chart.evidence));
        for sentence in &answer.sentences {
            let cited = sentence.citation.as_ref().and_then(|citation| citation.split(':').next());
            evidence.extend(cited.and_then(|id| id.parse::<EvidenceId>().ok()));
            let patterns = changes.patterns.iter().filter(|lead| lead.key == sentence.key);
            evidence.extend(patterns.map(|lead| lead.evidence));
        }
    }
    evidence
}

fn list_quotes(changes: &ChangesView, rows: &ServicesView) -> Vec<String> {
    let is_quote = |sentence: &&Sentence| {
        changes.patterns.iter().any(|lead| lead.key == sentence.key)
            || changes.fields.iter().any(|lead| lead.key == sentence.key)
            || rows.services.iter().any(|row| is_from_logs(sentence, row))
    };
    let sentences = rows.order.list_answers().flat_map(|answer| &answer.sentences);
    sentences.filter(is_quote).map(|sentence| sentence.key.clone()).collect()
}

/// Gives an answer from the timeline the present text and time of its entry. `None` if that was
/// retracted.
fn update_answer(state: &State, mut answer: Answer) -> Option<Answer> {
    let Some(recorded) = answer.change.take_if(|change| change.kind == EventKind::Timeline) else {
        return Some(answer);
    };
    let change = add_entry(state, recorded)?;
    if Some(change.at) != answer.at {
        // Stored sentences can describe timing relative to the entry's old time.
        answer.sentences.clear();
    }
    answer.key = change.to_key();
    answer.title.clone_from(&change.title);
    answer.at = Some(change.at);
    answer.change = Some(change);
    Some(answer)
}

/// Gives a change from the timeline the present text and time of its entry. `None` if that was
/// retracted.
fn add_entry(state: &State, mut change: Change) -> Option<Change> {
    if change.kind == EventKind::Timeline {
        let entry = state.moments.get(&change.entry?)?;
        if state.is_retracted(entry.id) {
            return None;
        }
        change.title = one_line(&entry.text, MAX_ENTRY_CHARS);
        change.at = entry.occurred.at;
    }
    Some(change)
}

fn is_from_logs(sentence: &Sentence, service: &Service) -> bool {
    service.patterns.contains(&sentence.key)
}

/// A headline may repeat any sentence of its row, with the service's name in place of its start.
fn quotes_logs(headline: &str, service: &Service) -> bool {
    let mut quotes = service
        .sentences
        .iter()
        .filter(|sentence| sentence.quotes_change || is_from_logs(sentence, service));
    quotes.any(|sentence| headline.contains(&sentence.emphasis))
}

/// Such as `api: Calls to db take 4 s, up from 21 ms; 2.1 was deployed 3 min before impact`.
fn write_line(service: &Service) -> String {
    let mut facts = Vec::new();
    for sentence in &service.sentences {
        facts.push(if sentence.quotes_change {
            "the logs report a change"
        } else if is_from_logs(sentence, service) {
            "its logs differ from the baseline"
        } else {
            &sentence.text
        });
    }
    facts.dedup();
    if facts.is_empty() {
        return service.name.clone();
    }
    format!("{}: {}", service.name, facts.join("; "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::time::Micros;
    use serde_json::json;

    #[test]
    fn leads_that_were_recorded_as_lines_keep_their_text() {
        let text = "api: Errors 0% → 9%; deployed at 09:50:00";
        let recorded = json!({
            "seq": 9,
            "scans": ["E-3"],
            "headline": "api stands out.",
            "services": [{ "key": "service api", "name": "api", "stands_out": true, "text": text }],
        });
        let mut view = AlertView::default();
        Leads::read(&RecordedLeads::new(&recorded)).unwrap().describe(&State::default(), &mut view);
        assert_eq!(view.headline, "api stands out.");
        assert_eq!(view.leads, [text]);
        assert!(view.order.is_empty());
    }

    #[test]
    fn the_chat_gets_the_groups_without_the_text_of_a_log_line() {
        let at = |secs| json!(Micros::from_secs(secs));
        let error = json!({ "text": "New error: no account for ada@example.com", "key": "log 1" });
        let rows: ServicesView = serde_json::from_value(json!({
            "services": [{ "key": "service api", "name": "api", "patterns": ["log 1"] }],
            "order": {
                "changed": [{
                    "at": at(60), "title": "api 2.0 deployed",
                    "change": { "kind": "deploy", "uncertainty_secs": 15 },
                }],
                "failing": [{
                    "at": at(90), "title": "api began to fail",
                    "sentences": [{ "text": "9% of requests fail", "key": "metric 1" }, error],
                }],
            },
        }))
        .unwrap();
        let leads = Leads {
            headline: "api stands out.".to_owned(),
            quotes: list_quotes(&ChangesView::default(), &rows),
            view: excerpt_rows(&rows, None),
            ..Leads::default()
        };
        let mut posted = AlertView::default();
        Leads::read(&RecordedLeads::new(&leads)).unwrap().describe(&State::default(), &mut posted);
        let expected = [
            "Latest changes:",
            "• by 00:01:00 api 2.0 deployed.",
            "Metrics that moved:",
            "• 00:01:30 api began to fail. 9% of requests fail. Its logs differ from the baseline.",
        ];
        assert_eq!(posted.order, expected);
    }

    #[test]
    fn stored_leads_without_marks_are_sorted_into_the_groups() {
        let order = json!({
            "moved": [{ "key": "log 1", "title": "db: Logs" }],
            "failing": [{ "key": "metric 1", "title": "api: Errors 0% → 9%" }],
            "passing_on": [{ "service": "web" }],
        });
        let stored = json!({ "headline": "api stands out.", "quotes": ["log 1"], "view": { "order": order } });
        let mut posted = AlertView::default();
        Leads::read(&RecordedLeads::new(&stored)).unwrap().describe(&State::default(), &mut posted);
        let expected = [
            "Metrics that moved:",
            "• api: Errors 0% → 9%.",
            "New in the logs:",
            "• db: Logs.",
            "Also affected: web.",
        ];
        assert_eq!(posted.order, expected);
    }

    #[test]
    fn an_answer_from_the_timeline_is_stored_without_its_text_and_needs_its_entry() {
        let text = "Rotated the key of ada@example.com";
        let change = json!({ "kind": "timeline", "title": text, "entry": "M-1" });
        let answer = json!({ "key": text, "title": text, "change": change });
        let rows = serde_json::from_value(json!({ "order": { "changed": [answer] } })).unwrap();
        let view = excerpt_rows(&rows, None);
        assert_eq!(view.order.changed.len(), 1);
        let leads = Leads { headline: "api stands out.".to_owned(), view, ..Leads::default() };
        assert!(!json!(leads).to_string().contains("ada@"));
        assert!(leads.bring_up_to_date(&State::default()).unwrap().view.order.is_empty());
    }

    #[test]
    fn the_evidence_of_every_answer_is_listed_for_redaction() {
        let order = serde_json::from_value(json!({
            "changed": [{ "change": { "kind": "deploy", "evidence": "E-4" } }],
            "passing_on": [{ "sentences": [{ "citation": "E-9:2" }] }],
        }));
        let evidence = list_evidence(&ChangesView::default(), &order.unwrap());
        assert_eq!(evidence, [EvidenceId(4), EvidenceId(9)]);
    }

    #[test]
    fn the_chat_gets_no_text_of_a_log_line() {
        let error = "LoginError: no account for ada@example.com";
        let headline = format!("api stands out. New error {error}.");
        let sentence =
            json!({ "text": format!("New error {error}"), "emphasis": error, "key": "log 1" });
        let row = json!({
            "key": "service api", "name": "api", "state": "stands_out",
            "patterns": ["log 1"], "sentences": [sentence],
        });
        let view =
            excerpt_rows(&serde_json::from_value(json!({ "services": [row] })).unwrap(), None);
        let mut posted = AlertView::default();
        Leads { headline, view, ..Leads::default() }.describe(&State::default(), &mut posted);
        assert_eq!(posted.headline, "api stands out in the logs.");
        assert_eq!(posted.leads, ["api: its logs differ from the baseline"]);
    }
}
