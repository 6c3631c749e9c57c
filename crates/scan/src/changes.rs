//! "What changed": compares a window with a baseline, and lists leads.
//!
//! A scan of metrics is one recorded query. The engine runs [`scan`], and stores its [`Report`] with
//! all requests and responses as that query's body. Its progress is a shared value instead of events.
//! A scan of logs is a result of the log explorer.
//!
//! The work has six stages. Each may import only those before it, which a project rule enforces.
//!
//! 1. `fetch` sends requests to a source, and holds the samples that come back.
//! 2. `interpret` says what each series measures and whose it is, and combines series into tracks.
//! 3. `measure` compares each track with its baseline, and chooses those that a report keeps.
//! 4. `find` finds changes: deploys, restarts and other events, settings, and leads in the logs.
//! 5. `word` makes a signal with a sentence of each chosen track, and a sentence of a log pattern.
//! 6. `relate` makes the page's rows from the signals, changes and log patterns of all scans.
//!
//! Wording precedes relating because a report stores each signal with its sentence, from which the
//! rows are built later.
//!
//! The other modules drive the stages, and no stage imports them. `scan` runs a scan of metrics,
//! and `earlier` the part of one that finds the changes before a fault that began days ago.
//! `view` builds the page from the stored scans and the latest comparison of traces. `result_view` and
//! `proof` let a finding cite a report. `scope` finds where in a shared source the scans look, unless
//! a team has `declared` that. `coverage` says whether the stored scans looked there.

mod coverage;
mod declared;
mod earlier;
mod fetch;
mod find;
mod interpret;
mod measure;
mod proof;
mod relate;
mod result_view;
mod scan;
mod scope;
mod view;
mod word;

pub use crate::traces::list_traced_calls;
pub use coverage::{choose_scope_windows, measure_coverage};
pub use declared::{DeclaredScopes, check_label_filter, check_log_filter};
pub use earlier::EarlierSearch;
pub use fetch::client::{Interruption, Reply, Request, Transport};
pub use fetch::report::{Report, read_response};
pub use fetch::request::ScanRequest;
pub use find::deployment::find_deployment;
pub use find::events::sort_events;
pub use interpret::catalog::{
    CatalogError, CustomEntries, describe_metric, find_catalog_title, find_metric_title,
};
pub use interpret::spacing::{plan_scrape_probe, read_scrape_probe};
pub use measure::onset::Onset;
pub use scan::{Limits, scan};
pub use scope::{AlertLocation, Neighbour, ScopeSearch, ServiceKey};
pub use view::write_commit_search;

pub use fetch::departure::{Concern, Departure};
#[cfg(test)]
pub(crate) use fetch::labels::parse_labels;
pub use find::key::to_key;
pub use find::logs::find_service;
pub(crate) use scope::{Marker, Reporter, ScopeFinder};
pub use view::health::HealthLead;
pub use word::log_sentence::describe as describe_pattern;
pub use word::wording::format_figure;

use analysis::framework::registry::{Analysis, Context, Source, with_details};
use analysis::framework::scan_scope::resolve_scope;
use async_trait::async_trait;
use evidence::time::Window;
use interpret::interpretation;
use ledger::claim::Claim;
use ledger::model::state::{Evidence, State};
use service_types::analyses::{AnalysisResult, Descriptor, Params, QueryRequest};
use service_types::changes::{NAME, PatternLead, SCOPE_OPTION, ScanStatus, ServicesView};
use service_types::error::ApiError;
use service_types::records::RunStarted;

/// Knows one kind of system, and adds to the list of leads. The scan itself knows none.
#[async_trait]
pub trait Specialist: Send + Sync {
    async fn add_answers(
        &self,
        context: &dyn Context,
        view: &mut ServicesView,
        health: &[HealthLead],
        patterns: &[PatternLead],
        scanned: Window,
    );
}

pub struct ChangesAnalysis {
    pub specialist: &'static dyn Specialist,
}

#[async_trait]
impl Analysis for ChangesAnalysis {
    fn describe(&self) -> Descriptor {
        let description = "Deploys, restarts, metrics and logs that differ from a baseline.";
        Descriptor::new(NAME, "What changed", description)
            .option("healthy_from", "Baseline start")
            .option("healthy_to", "Baseline end")
            .option("baseline", "`changes` only: `yesterday` or `last_week`.")
            .option(SCOPE_OPTION, "`incident` scans only the incident's scope.")
            .unlisted()
    }

    async fn run_queries(
        &self,
        source: &dyn Source,
        request: QueryRequest,
    ) -> Result<Vec<RunStarted>, ApiError> {
        let scan = ScanRequest::resolve(source, &request)?;
        let scope = resolve_scope(source, &request)?;
        let started = if source.has_metrics() {
            source.submit("", scan.to_query()?).await?
        } else if source.has_language(service_types::traces::NAME) {
            crate::traces::submit(source, scan.windows, scope.as_ref()).await?
        } else {
            source.compare_logs(scan.windows, &scope.unwrap_or_default()).await?
        };
        Ok(vec![started])
    }

    async fn analyze(
        &self,
        context: &dyn Context,
        params: &Params,
    ) -> Result<AnalysisResult, ApiError> {
        // The review is served separately. It is too large to include in the details, which the
        // page reloads repeatedly during a scan.
        if let Some(scan) = params.0.get("review") {
            return interpretation::review(context, scan).await;
        }
        let details = view::build(context, self.specialist).await?;
        let (view, comparisons) = (&details.leads, &details.services.comparisons);
        let mut result = with_details(&details)?;
        result.headline = view::summarize(&details);
        result.drafts = details.list_drafts();
        // A first look also has work before, between and after its scans.
        result.is_pending = context.evidence().state().is_first_look_running();
        let scans = view
            .scans
            .iter()
            .map(|scan| (scan.evidence, &scan.source, &scan.status, &scan.coverage));
        let others = comparisons
            .iter()
            .map(|scan| (scan.evidence, &scan.source, &scan.status, &scan.coverage));
        let mut coverages = Vec::new();
        for (evidence, source, status, coverage) in scans.chain(others) {
            match status {
                ScanStatus::Running { .. } => result.is_pending = true,
                ScanStatus::Stopped(why) => {
                    result.warnings.push(format!("The scan of {source} stopped: {why}."));
                }
                ScanStatus::Complete => {}
            }
            if !coverage.is_empty() {
                coverages.push(format!("{source}: {coverage}"));
            }
            result.evidence.push(evidence);
        }
        result.coverage = coverages.join(" ");
        for scan in comparisons.iter().filter(|scan| scan.status == ScanStatus::Complete) {
            let record = context.evidence().state().evidence.get(&scan.evidence);
            let summary = record.and_then(|record| record.summary());
            if let Some(gap) = summary.and_then(|summary| summary.missing.first()) {
                result.warnings.push(format!("The scan of {} is incomplete. {gap}", scan.source));
            }
        }
        result.warnings.extend(view.scans.iter().flat_map(|scan| &scan.skipped).cloned());
        result.evidence.extend(view.fields.iter().map(|lead| lead.evidence));
        result.evidence.sort();
        result.evidence.dedup();
        Ok(result)
    }

    fn is_input(&self, evidence: &Evidence) -> bool {
        evidence.run().is_some_and(|run| ScanRequest::from_query(&run.query).is_some())
    }

    /// Each scan has a view, which shows its own rows.
    fn is_source_of(&self, _: &State, _: &Claim) -> bool {
        false
    }
}
