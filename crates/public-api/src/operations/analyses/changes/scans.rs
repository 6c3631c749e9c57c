//! The latest scan of each source, as "What changed" and the briefing read them.

use super::citations::ScanRows;
use crate::context::{Context, non_empty};
use crate::problem::Problem;
use core_services::parsing::large::hold_memory;
use ledger::model::state::State;
use service_types::analyses::{AnalysisResult, Params};
use service_types::changes::{ChangesView, NAME, ServicesView};
use services::AnalysisService;
use std::time::Duration;

/// A log scan is polled because no event marks its end. Each poll repeats the analysis.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

pub(in crate::operations) struct LatestScans {
    pub result: AnalysisResult,
    /// Without the leads that were dismissed.
    pub view: ChangesView,
    pub by_service: ServicesView,
    pub rows: ScanRows,
}

impl LatestScans {
    pub async fn load(context: &Context) -> Result<Self, Problem> {
        Self::read(context, analyze(context).await?).await
    }

    /// Waits for running scans, until the call's deadline.
    pub(crate) async fn wait_for_end(context: &mut Context) -> Result<Self, Problem> {
        // An event marks the end of a first look, so that wait needs no analysis.
        if context.state.is_first_look_running() {
            context.wait_until(u64::MAX, &|state| !state.is_first_look_running()).await?;
            context.refresh().await?;
        }
        loop {
            let result = analyze(context).await?;
            let pause = tokio::time::sleep(POLL_INTERVAL);
            if !result.is_pending || context.limit_to_deadline(pause).await.is_none() {
                return Self::read(context, result).await;
            }
            context.refresh().await?;
        }
    }

    async fn read(context: &Context, result: AnalysisResult) -> Result<Self, Problem> {
        let mut view: ChangesView =
            serde_json::from_str(&result.details).map_err(Problem::internal)?;
        let by_service = serde_json::from_str(&result.details).map_err(Problem::internal)?;
        let is_shown = |key: &str| !context.state.is_lead_dismissed(key);
        view.metrics.retain(|lead| is_shown(&lead.shift.key));
        view.patterns.retain(|lead| is_shown(&lead.key));
        view.fields.retain(|lead| is_shown(&lead.key));
        let rows = hold_memory(ScanRows::load(context, &view)).await?;
        Ok(Self { result, view, by_service, rows })
    }

    /// `None` without a scan.
    pub fn summarize(&self, state: &State) -> Option<String> {
        if self.result.headline.is_empty() {
            return None;
        }
        let is_shown = |key: &str| !state.is_lead_dismissed(key);
        if state.is_first_look_running() {
            return Some(self.by_service.summarize_so_far(&self.view, &is_shown));
        }
        Some(self.by_service.summarize(&self.view, &is_shown))
    }

    pub(crate) fn find_second_line(&self, state: &State) -> Option<String> {
        if self.result.is_pending {
            return None;
        }
        let first = self.by_service.find_first_lead(&|key| !state.is_lead_dismissed(key))?;
        non_empty(&first.second_line)
    }
}

async fn analyze(context: &Context) -> Result<AnalysisResult, Problem> {
    let Context { slug, state, .. } = context;
    Ok(context
        .engine()
        .analyses
        .analyze(context.session(), slug, state, NAME, &Params::default())
        .await?)
}
