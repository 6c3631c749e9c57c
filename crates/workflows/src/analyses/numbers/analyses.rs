//! Indexes what the registered analyses make of cited evidence, and the findings that their pages
//! draft about it.

use super::Checker;
use super::indexes::Input;
use core_services::files::{Corrections, list_dump_drafts};
use core_services::result_views::View;
use core_services::tasks::spawn_blocking;
use ledger::id::EvidenceId;
use ledger::model::linked_runs::RunLink;
use ledger::model::state::State;
use numbers::checked_numbers::{Index, Support, Typed};
use service_types::analyses::{AnalysisResult, Descriptor, Draft, Params};
use service_types::error::ApiError;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Each further page or row is another run of an analysis.
const MAX_PAGES: usize = 4;
const MAX_ROWS: usize = 4;

/// One run of an analysis.
struct Run {
    params: Params,
    /// The cited row that it shows.
    row: Option<u32>,
}

/// What the analyses are run with, besides their defaults.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Settings {
    /// The name of an analysis, and the parameters of its page when that drafted a cited finding.
    pages: Vec<(String, BTreeMap<String, String>)>,
    /// Cited rows, for the analyses that can show one.
    rows: Vec<(EvidenceId, u32)>,
}

impl Settings {
    fn of(state: &State, support: &Support) -> Self {
        let pages = support.pages.iter().take(MAX_PAGES);
        let rows = support.lines.iter().filter(|(id, _)| View::find(state, *id).is_some());
        Self {
            pages: pages.map(|page| (page.analysis.clone(), page.settings.clone())).collect(),
            rows: rows.take(MAX_ROWS).copied().collect(),
        }
    }

    /// An analysis runs with its defaults, as each cited page did, and for each cited row.
    fn list_runs(&self, analysis: &Descriptor) -> Vec<Run> {
        let mut runs = vec![Run { params: Params::default(), row: None }];
        for (_, params) in self.pages.iter().filter(|(name, _)| *name == analysis.name) {
            runs.push(Run { params: Params(params.clone()), row: None });
        }
        if analysis.params.iter().any(|field| field.name == "row") {
            for (id, row) in &self.rows {
                let params =
                    [("evidence".to_owned(), id.to_string()), ("row".to_owned(), row.to_string())];
                runs.push(Run { params: Params(params.into()), row: Some(*row) });
            }
        }
        runs
    }
}

impl Checker<'_> {
    /// An analysis sees only `cited` and what was collected with it, so that a later run does not
    /// change the result.
    pub(super) async fn load_analyses(
        self,
        cited: &[EvidenceId],
        support: &Support,
    ) -> Result<Vec<Arc<Index>>, ApiError> {
        let Some(&first) = cited.first() else { return Ok(Vec::new()) };
        let inputs = self.list_inputs(cited);
        let analyzed = inputs.iter().map(|id| (*id, Corrections::find(self.state, *id))).collect();
        let settings = Settings::of(self.state, support);
        let key = Input::Analyses { cited: cited.to_vec(), analyzed, settings: settings.clone() };
        let build = async {
            let mut state = self.state.clone();
            state.evidence.retain(|id, _| inputs.contains(id));
            self.analyze(&state, cited, &settings).await
        };
        self.get_or_build(first, key, build).await
    }

    /// The cited evidence, what was collected with it, and the requests that support either.
    fn list_inputs(self, cited: &[EvidenceId]) -> BTreeSet<EvidenceId> {
        let records: Vec<_> = cited.iter().filter_map(|id| self.state.evidence.get(id)).collect();
        let batch = (self.state.evidence.values()).filter(|other| {
            records.iter().any(|record| self.state.are_from_one_run(record, other))
        });
        let mut inputs: BTreeSet<EvidenceId> = batch.map(|record| record.id).collect();
        // A supporting request, such as the comparison of fields in a scan, is shown with its
        // result.
        for (id, link) in &self.state.run_links {
            if let RunLink::ProbeOf(result) = link
                && cited.contains(id)
            {
                inputs.insert(*result);
            }
        }
        // Links are in order, so this includes the requests that support a supporting request.
        for (id, RunLink::ProbeOf(result) | RunLink::BaselineOf(result)) in &self.state.run_links {
            if inputs.contains(result) {
                inputs.insert(*id);
            }
        }
        inputs.retain(|id| self.state.find_blob(*id).is_some());
        inputs
    }

    async fn analyze(
        self,
        state: &State,
        cited: &[EvidenceId],
        settings: &Settings,
    ) -> Result<Vec<Arc<Index>>, ApiError> {
        let names = self.load_names().await?;
        // What is calculated from an agent's text, even in part, is no better than that text.
        let find_typed = |inputs: &[EvidenceId]| {
            let is_reported = inputs.iter().any(|id| self.state.is_reported(*id, names));
            if is_reported { Typed::All } else { Typed::Nothing }
        };
        let context = self.service.analyzer.open_context(self.ledger, state).uncached();
        let registry = self.service.analyzer.registry();
        let mut indexes = Vec::new();
        for analysis in registry.all() {
            let descriptor = analysis.describe();
            for Run { params, row } in settings.list_runs(&descriptor) {
                // An analysis that cannot use this evidence has no numbers to offer.
                let Ok(result) = analysis.analyze(&context, &params).await else { continue };
                let typed =
                    find_typed(if result.evidence.is_empty() { cited } else { &result.evidence });
                let title = descriptor.title.clone();
                let cited = cited.to_vec();
                let build = move || {
                    let indexes = index_result(&title, result, &cited, row).into_iter();
                    indexes.map(|index| Arc::new(index.with_typed(typed))).collect::<Vec<_>>()
                };
                indexes.extend(spawn_blocking(build).await.map_err(core_services::failed)?);
            }
        }
        let files = self.service.files.analyze_files(self.ledger, state).await;
        let typed = find_typed(&files.iter().map(|(id, _)| *id).collect::<Vec<_>>());
        let of_dumps = index_drafts(cited, &list_dump_drafts(state, &files));
        indexes.extend(of_dumps.into_iter().map(|index| Arc::new(index.with_typed(typed))));
        Ok(indexes)
    }
}

/// Indexes a result's drafts. If it rests on cited evidence, its values and its headline count for
/// the first such piece.
fn index_result(
    title: &str,
    mut result: AnalysisResult,
    cited: &[EvidenceId],
    row: Option<u32>,
) -> Vec<Index> {
    let mut drafts = std::mem::take(&mut result.drafts);
    let mut indexes = Vec::new();
    if let Some(&id) = cited.iter().find(|id| result.evidence.contains(id)) {
        drafts.push(Draft::new(&result.headline, id, row));
        indexes.push(Index::of_analysis(id, title, &result));
    }
    indexes.extend(index_drafts(cited, &drafts));
    indexes
}

/// One index for each piece of cited evidence that has drafts.
fn index_drafts(cited: &[EvidenceId], drafts: &[Draft]) -> Vec<Index> {
    let index = |id: &EvidenceId| {
        let own: Vec<Draft> =
            drafts.iter().filter(|draft| draft.evidence == *id).cloned().collect();
        if own.is_empty() { None } else { Some(Index::of_drafts(*id, own)) }
    };
    cited.iter().filter_map(index).collect()
}
