//! The report of a scan of metrics as a result, whose rows can be cited.

use super::fetch::report::Report;
use super::fetch::request::ScanRequest;
use analysis::framework::proofs::{Wording, add_windows};
use analysis::framework::registry::EvidenceStore;
use analysis::framework::views::{ResultView, to_line};
use async_trait::async_trait;
use evidence::reading::Line;
use evidence::time::Micros;
use ledger::claim::{CitedEvidence, Claim};
use ledger::id::EvidenceId;
use ledger::model::state::Evidence;
use service_types::changes::MetricShift;
use service_types::error::ApiError;
use views::proof::Proof;

#[async_trait]
impl ResultView for Report {
    async fn read(store: &dyn EvidenceStore, id: EvidenceId) -> Result<Self, ApiError> {
        store.parse(id, |body| Self::from_body(body.bytes)).await
    }

    fn is_stored(_: &Evidence) -> bool {
        false
    }

    async fn prove(
        self: Box<Self>,
        store: &dyn EvidenceStore,
        claim: &Claim,
        cited: &CitedEvidence,
    ) -> Option<Proof> {
        let wording = Wording::of(store.state(), claim);
        let request = ScanRequest::from_query(&store.state().find_run(cited.id)?.query);
        let cited = super::proof::drop_offered_changes(&self, store.state(), claim, cited);
        let proof =
            store.compute(move || super::proof::prove(&self, &wording, &cited)).await.ok()??;
        Some(match request {
            Some(request) => add_windows(proof, request.windows),
            None => proof,
        })
    }

    /// The rows of the table, in words. A stored scan may have only its table.
    fn list_rows(&self) -> Vec<Line> {
        if self.events.is_empty() && self.signals.is_empty() && self.departures.is_empty() {
            return Vec::new();
        }
        let describe = |shift: &MetricShift| {
            let text = format!(
                "{} ({}): {} to {}",
                shift.title, shift.scope, shift.before_text, shift.after_text
            );
            (shift.began, text, shift.query.clone())
        };
        let events = self.events.iter().map(|event| {
            let mut versions = [event.before.as_str(), event.after.as_str()].to_vec();
            versions.retain(|version| !version.is_empty());
            let text = format!("{} {}", event.title, versions.join(" to "));
            (Some(event.at), text.trim_end().to_owned(), event.query.clone())
        });
        let signals = self.signals.iter().map(|signal| describe(&signal.shift));
        let departures = self.departures.iter().map(|departure| {
            let shift = &departure.shift;
            (shift.began, format!("{} ({})", departure.quote(), shift.scope), shift.query.clone())
        });
        let rows = self.list_leads().map(describe).chain(events).chain(signals).chain(departures);
        let number = |(index, (at, message, query)): (u32, (Option<Micros>, String, String))| {
            Line { at, fields: vec![("query".to_owned(), query)], ..to_line(index, message) }
        };
        (1..).zip(rows).map(number).collect()
    }
}
