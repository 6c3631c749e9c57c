//! What the Leadership page shows of stored evidence: the headline, the chart and its population.

use super::Loader;
use super::analysis::ClusterAnalysis;
use super::headline::{draft_counts, write_banner};
use super::populations::CountedSet;
use super::screen_tables::restate;
use super::views::{View, load_page};
use super::worst_time::find_resolved_end;
use analysis::framework::registry::Context;
use charts::LeadershipLayout;
use evidence::time::Micros;
use service_types::analyses::Draft;
use service_types::charts::{LeadershipDashboard, LeadershipDisplay};
use service_types::error::ApiError;
use service_types::records::{LeadershipPage, LeadershipParams};

pub(super) struct BuiltDisplay {
    pub display: LeadershipDisplay,
    /// The page of the pinned or newest reading, if it was passed over for a wider set of partitions.
    pub passed_over: Option<LeadershipPage>,
    /// A finding about the counts that the chart shows.
    pub counts: Option<Draft>,
}

/// Unless a reading or topics are selected, the page opens at the widest set of partitions.
pub(super) async fn build_display(
    context: &dyn Context,
    params: LeadershipParams,
) -> Result<BuiltDisplay, ApiError> {
    let state = context.evidence().state();
    let (mut page, mut view) = load_page(context, params.clone()).await?;
    let mut sets = list_sets(context, &page, view.as_deref()).await;
    let mut passed_over = None;
    if params.of.is_empty()
        && params.topics.trim().is_empty()
        && let Some(widest) = sets.first().map(|set| set.partition_set.id)
        && let Some(narrower) = view.as_ref().and_then(|view| view.analysis.partition_set)
        && narrower.id != widest
    {
        let mut params = LeadershipParams { of: widest.to_string(), ..params };
        if params.at.is_empty() {
            // Somebody chose the time of a snapshot, so that time stays.
            let at = find_resolved_end(state, widest).or(narrower.find_only_time());
            params.at = at.map(Micros::rfc3339).unwrap_or_default();
        }
        passed_over = Some(page);
        (page, view) = load_page(context, params).await?;
        sets = list_sets(context, &page, view.as_deref()).await;
    }
    let mut display = draw_page(context, page, view.as_deref()).await?;
    if let Some(view) = &view {
        display.populations = view.analysis.name_populations(state, &sets);
        let share = view.analysis.to_chart().even_share();
        for table in display.dashboard.page.sheets.iter_mut().flat_map(|sheet| &mut sheet.table) {
            restate(table, &view.analysis.snapshot.distribution, share);
        }
    }
    let counts = view.and_then(|view| {
        Some(Draft::new(draft_counts(&view.analysis)?, view.analysis.snapshot.id, None))
    });
    Ok(BuiltDisplay { display, passed_over, counts })
}

async fn list_sets(
    context: &dyn Context,
    page: &LeadershipPage,
    view: Option<&View>,
) -> Vec<CountedSet> {
    let Some(analysis) = view.map(|view| &view.analysis) else { return Vec::new() };
    let Some(partition_set) = analysis.partition_set else { return Vec::new() };
    let readings: Vec<_> = page.readings.iter().map(|choice| choice.id).collect();
    Loader::new(context.evidence()).list_sets(partition_set, analysis.snapshot.at, &readings).await
}

async fn draw_page(
    context: &dyn Context,
    page: LeadershipPage,
    view: Option<&View>,
) -> Result<LeadershipDisplay, ApiError> {
    let analysis = view.map(|view| &view.analysis);
    let history = analysis.and_then(|analysis| analysis.history.as_ref());
    let advice = Some(page.advice.clone()).filter(|advice| !advice.is_empty());
    let mut display = LeadershipDisplay::new(LeadershipDashboard {
        page,
        snapshot: analysis.map(ClusterAnalysis::snapshot_cards).unwrap_or_default(),
        has_warning: view
            .is_none_or(|view| !view.notices.is_empty() || view.analysis.has_warning()),
        history: analysis.and_then(ClusterAnalysis::history_links),
        times: history.map(|history| history.times.clone()).unwrap_or_default(),
    });
    if let Some(View { analysis, notices, .. }) = view {
        let chart = analysis.to_chart();
        (display.headline, display.caveats) = write_banner(analysis, notices);
        display.has_lanes = chart.window.is_some();
        display.chart =
            context.draw_leadership(&chart, LeadershipLayout::Page).await?.html.into_string();
    }
    display.caveats.extend(advice);
    Ok(display)
}
