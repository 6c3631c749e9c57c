//! What the Leadership page shows of stored evidence: the headline, the chart and its population.

use super::Loader;
use super::analysis::ClusterAnalysis;
use super::headline::write_banner;
use super::populations::{CountedSet, list_populations};
use super::screen_tables::shorten_names;
use super::sections::CHANGES_TITLE;
use super::views::{PARTITIONS_PART, View, load_page};
use super::worst_time::find_resolved_end;
use crate::placement::list_alert_choices;
use analysis::framework::registry::Context;
use charts::LeadershipLayout;
use evidence::time::Micros;
use kafka::{Distribution, PartitionChoice};
use ledger::id::EvidenceId;
use service_types::charts::{LeadershipDashboard, LeadershipDisplay};
use service_types::error::ApiError;
use service_types::records::{LeadershipPage, LeadershipParams, LeadershipSection};
use std::sync::Arc;

pub(super) struct BuiltDisplay {
    pub display: LeadershipDisplay,
    /// The view that is shown, and then any that stored findings may have been drafted from instead.
    pub views: Vec<Arc<View>>,
}

/// Unless a reading or partitions are selected, the page opens at the alert's partitions if they are
/// stored, and else at the widest set.
pub(super) async fn build_display(
    context: &dyn Context,
    mut params: LeadershipParams,
) -> Result<BuiltDisplay, ApiError> {
    let state = context.evidence().state();
    if params.of.is_empty() && PartitionChoice::parse(&params.topics).is_none() {
        params.topics = find_alert_topics(context).await.unwrap_or_default();
    }
    let wanted = PartitionChoice::parse(&params.topics);
    let (mut page, mut view) = load_page(context, params.clone()).await?;
    let mut sets = list_sets(context, &page, view.as_deref()).await;
    let mut passed_over = None;
    if params.of.is_empty()
        && wanted.as_ref().is_none_or(|wanted| *wanted == PartitionChoice::Cluster)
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
        passed_over = view;
        (page, view) = load_page(context, params).await?;
        sets = list_sets(context, &page, view.as_deref()).await;
    } else if view.is_none() && wanted.is_some() && !params.of.is_empty() {
        // Earlier releases showed all counts of a reading that cannot count the chosen topics.
        let params = LeadershipParams { topics: String::new(), ..params };
        (_, passed_over) = load_page(context, params).await?;
    }
    let analysis = view.as_ref().map(|view| &view.analysis);
    let choice = analysis.map_or(wanted, |analysis| analysis.choice.clone());
    let populations =
        list_populations(state, &list_readings(&page), choice.as_ref(), analysis, &sets);
    let lack = (view.is_none() && choice.is_some()).then(|| page.said.clone());
    let display = LeadershipDisplay {
        populations,
        lack: lack.filter(|lack| !lack.is_empty()),
        choice: choice.unwrap_or_default(),
        ..draw_page(context, page, view.as_deref()).await?
    };
    Ok(BuiltDisplay { display, views: view.into_iter().chain(passed_over).collect() })
}

/// The first of the alert's choices that a stored query has counted.
async fn find_alert_topics(context: &dyn Context) -> Option<String> {
    let loader = Loader::new(context.evidence());
    let choices = Some(list_alert_choices(loader.state)).filter(|choices| !choices.is_empty())?;
    let readings = loader.list_readings().await;
    // What somebody has pinned or imported since is what they want to see.
    let first = *readings.first()?;
    if loader.state.pinned.contains(&first.into()) || loader.state.find_run(first).is_none() {
        return None;
    }
    let is_stored = |choice: &&PartitionChoice| loader.find_reading_of(choice, &readings).is_some();
    choices.iter().find(is_stored).map(ToString::to_string)
}

fn list_readings(page: &LeadershipPage) -> Vec<EvidenceId> {
    page.readings.iter().map(|choice| choice.id).collect()
}

async fn list_sets(
    context: &dyn Context,
    page: &LeadershipPage,
    view: Option<&View>,
) -> Vec<CountedSet> {
    let Some(analysis) = view.map(|view| &view.analysis) else { return Vec::new() };
    let Some(partition_set) = analysis.partition_set else { return Vec::new() };
    let readings = list_readings(page);
    Loader::new(context.evidence()).list_sets(partition_set, analysis.snapshot.at, &readings).await
}

async fn draw_page(
    context: &dyn Context,
    page: LeadershipPage,
    view: Option<&View>,
) -> Result<LeadershipDisplay, ApiError> {
    let analysis = view.map(|view| &view.analysis);
    let history = analysis.and_then(|analysis| analysis.history.as_ref());
    let readings = list_readings(&page);
    let advice = Some(page.advice.clone()).filter(|advice| !advice.is_empty());
    let mut display = LeadershipDisplay::new(LeadershipDashboard {
        page,
        snapshot: analysis.map(ClusterAnalysis::snapshot_cards).unwrap_or_default(),
        has_warning: view
            .is_none_or(|view| !view.notices.is_empty() || view.analysis.has_warning()),
        history: analysis.and_then(ClusterAnalysis::history_links),
        times: history.map(|history| history.times.clone()).unwrap_or_default(),
    });
    if let Some(View { analysis, notices, placement, .. }) = view {
        let chart = analysis.to_chart();
        (display.headline, display.caveats) = write_banner(analysis, &chart, notices);
        let loader = Loader::new(context.evidence());
        let cluster = loader.describe_cluster(analysis, &display.headline, &readings).await;
        display.caveats.splice(..0, cluster);
        display.caveats.extend(placement.shortfall.clone());
        display.placement = Some(placement.display.clone());
        display.placement_file = analysis.build_query_string(&[("part", PARTITIONS_PART)]);
        keep_shown(&mut display.dashboard.page.sheets, &analysis.snapshot.distribution);
        display.has_lanes = chart.window.is_some();
        display.chart =
            context.draw_leadership(&chart, LeadershipLayout::Page).await?.html.into_string();
    }
    display.caveats.extend(advice);
    Ok(display)
}

/// The chart and the partitions by leader stand for the tables of the counts, their history and their
/// changes.
fn keep_shown(sections: &mut Vec<LeadershipSection>, distribution: &Distribution) {
    sections.retain(|section| section.title != CHANGES_TITLE);
    for (position, section) in sections.iter_mut().enumerate() {
        if position == 0 || section.pin.is_some() {
            section.table = None;
            section.charts.clear();
        } else if let Some(table) = &mut section.table {
            shorten_names(table, distribution);
        }
    }
}
