//! Titles evidence with what the ledger does not hold: the catalog of instrumentation, the subject of
//! a commit, and the operation of a trace.

use super::charts::Charts;
use super::proofs::ProofOptions;
use evidence::query::promql::metric_names;
use evidence::query::title_described_query;
use evidence::query::zero_fill::strip_zero_fill;
use evidence::secrets::mask;
use ledger::id::EvidenceId;
use ledger::model::state::{Evidence, State};
use ledger::rules::evidence_title::{find_given_title, title_evidence, title_without_query};
use scan::changes::find_catalog_title;

impl Charts {
    /// The title on the result's card, unless `options` hide the parts of the query that it may have.
    pub(super) fn title_proof(
        &self,
        state: &State,
        record: &Evidence,
        options: ProofOptions,
    ) -> String {
        let title = if options.hides_queries {
            let listed = self.title_from_catalog(state, record.id);
            listed.unwrap_or_else(|| title_without_query(state, record))
        } else {
            self.title_card(state, record)
        };
        mask(&title).into_owned()
    }

    /// For a query that was stored without a description, the catalog is asked now.
    pub(super) fn title_card(&self, state: &State, record: &Evidence) -> String {
        let is_described = state.find_description(record.id).is_some();
        let listed = (!is_described).then(|| self.title_from_catalog(state, record.id)).flatten();
        listed.unwrap_or_else(|| title_evidence(state, record))
    }

    fn title_from_catalog(&self, state: &State, id: EvidenceId) -> Option<String> {
        let spec = &state.find_run(id)?.query.ask;
        if !spec.is_promql() || find_given_title(state, id).is_some() {
            return None;
        }
        self.look_up_title(spec.text())
    }

    fn look_up_title(&self, query: &str) -> Option<String> {
        let custom = self.custom_entries.get().cloned().unwrap_or_default();
        find_catalog_title(&mask(query), &custom)
    }

    /// What a chart of `record` measures, which a title such as an alert's name does not say. Empty if
    /// `title` has it, or if only a hidden query could tell.
    pub(super) fn name_axis(
        &self,
        state: &State,
        record: &Evidence,
        title: &str,
        options: ProofOptions,
    ) -> String {
        let Some(run) = record.run().filter(|run| run.query.ask.is_promql()) else {
            return String::new();
        };
        let query = strip_zero_fill(run.query.ask.text());
        let name = match self.look_up_title(query) {
            Some(title) => Some(title),
            None if !options.hides_queries => name_metrics(state, record),
            None if state.list_alert_charts().contains(&record.id) => name_lone_metric(query),
            None => None,
        };
        name.filter(|name| !title.contains(name.as_str())).unwrap_or_default()
    }

    /// Like [`Self::name_axis`], but never with a part of the query.
    pub(super) fn name_axis_in_words(&self, record: &Evidence, title: &str) -> String {
        let spec = record.run().map(|run| &run.query.ask).filter(|spec| spec.is_promql());
        let name = spec.and_then(|spec| self.look_up_title(strip_zero_fill(spec.text())));
        name.filter(|name| !title.contains(name.as_str())).unwrap_or_default()
    }
}

/// `None` for a query with a likely secret, which could no longer be recognized in a title.
fn name_metrics(state: &State, record: &Evidence) -> Option<String> {
    let spec = &record.run()?.query.ask;
    let description = state.find_description(record.id).cloned().unwrap_or_default();
    (mask(spec.text()) == spec.text()).then(|| title_described_query(spec, &description))
}

/// The metric's name, if the query does nothing but select it.
fn name_lone_metric(query: &str) -> Option<String> {
    let (start, matchers) = query.split_once('{').unwrap_or((query, "}"));
    let (_, rest) = matchers.split_once('}')?;
    metric_names(query).into_iter().find(|name| name == start && rest.is_empty())
}
