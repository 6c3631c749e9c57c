//! Lists what Inquest itself says about the scans, so that the check of numbers can confirm a finding
//! that repeats it.

use super::Details;
use crate::changes::relate::services::draft_clause;
use ledger::id::EvidenceId;
use service_types::analyses::Draft;
use service_types::changes::{Event, ScanKind, Service, quote_text};

#[derive(Default)]
struct Drafts(Vec<Draft>);

impl Drafts {
    fn add(&mut self, text: String, evidence: Option<EvidenceId>, row: Option<usize>) {
        let row = row.and_then(|row| u32::try_from(row).ok());
        self.0.extend(evidence.map(|evidence| Draft::new(text, evidence, row)));
    }

    fn add_event(&mut self, event: &Event) {
        self.add(event.draft_clause(), event.evidence, event.row);
        let title = event.write_stable_title();
        if title != event.title {
            self.add(Event { title, ..event.clone() }.draft_clause(), event.evidence, event.row);
        }
    }

    fn add_service(&mut self, service: &Service) {
        for sentence in &service.sentences {
            let Some(citation) = &sentence.citation else { continue };
            let (evidence, row) = citation.split_once(':').unwrap_or((citation, ""));
            self.add(draft_clause(sentence), evidence.parse().ok(), row.parse().ok());
        }
        let totals = service.overall.iter().flatten();
        for signal in service.signals.iter().chain(totals) {
            self.add(signal.draft_clause(), signal.evidence, signal.row);
            // Stored findings may have these wordings.
            if signal.ended.is_some() {
                self.add(quote_text(&signal.text), signal.evidence, signal.row);
            }
            self.add(signal.shift.draft_clause(), signal.evidence, signal.row);
        }
        for event in &service.events {
            self.add_event(event);
        }
    }
}

impl Details {
    /// Every sentence that **Record finding** offers on the page.
    pub fn list_drafts(&self) -> Vec<Draft> {
        let Self { leads, services } = self;
        let mut drafts = Drafts::default();
        for service in &services.services {
            drafts.add_service(service);
        }
        for event in &services.events {
            drafts.add_event(event);
        }
        for lead in &leads.metrics {
            for shift in std::iter::once(&lead.shift).chain(&lead.similar) {
                drafts.add(shift.draft_clause(), Some(lead.evidence), None);
            }
        }
        let scan = leads.scans.iter().find(|scan| scan.kind == ScanKind::Metrics);
        for shift in &leads.weaker {
            drafts.add(shift.draft_clause(), scan.map(|scan| scan.evidence), None);
        }
        for mut lead in leads.patterns.iter().cloned() {
            drafts.add(lead.draft_finding(), Some(lead.evidence), None);
            // A stored finding may name no service.
            lead.pattern.services.clear();
            drafts.add(lead.draft_finding(), Some(lead.evidence), None);
        }
        for lead in &leads.fields {
            drafts.add(lead.draft_finding(), Some(lead.evidence), None);
        }
        drafts.0
    }
}
