//! Caches recent pages, so that requests for their charts and tables do not repeat the analysis.

use super::analysis::ClusterAnalysis;
use super::partitions::{EXPORTED_TOPICS, StoredPlacement, annotate_file};
use super::scrapes::chart_durations;
use super::{Loader, page};
use analysis::framework::registry::{Builder, Context, EvidenceStore, Shared};
use charts::{Chart, LeadershipChart};
use evidence::reading::Table;
use evidence::time::{Micros, Window};
use kafka::Stall;
use service_types::error::ApiError;
use service_types::records::{LeadershipPage, LeadershipParams, LeadershipSection};
use std::sync::Arc;

/// The part of the page that lists the partitions by leader.
pub(super) const PARTITIONS_PART: &str = "partitions";

/// The data behind a page's charts and tables.
pub struct View {
    pub(super) analysis: ClusterAnalysis,
    /// Their tables are not truncated.
    pub(super) sections: Vec<LeadershipSection>,
    pub(super) placement: StoredPlacement,
    /// Say that a newer reading failed, or that another one stands in for the selected one.
    pub(super) notices: Vec<String>,
}

impl View {
    /// The sections with their complete tables, and then those of the partitions by leader.
    pub fn list_sections(&self) -> Vec<LeadershipSection> {
        [self.sections.clone(), self.placement.list_sections(&self.analysis)].concat()
    }

    /// The table of partitions, or else that of a section, for a file.
    pub fn tabulate(&self, part: &str, section: usize) -> Option<Table> {
        let mut table = match part {
            PARTITIONS_PART => self.placement.tabulate(),
            _ => self.sections.get(section)?.table.clone()?,
        };
        let is_short = part == PARTITIONS_PART && self.placement.shortfall.is_some();
        let reported = is_short.then_some(EXPORTED_TOPICS);
        annotate_file(&mut table, self.analysis.population.as_deref().or(reported));
        Some(table)
    }

    /// The largest leadership shifts in time order, with each broker's loss or gain.
    pub fn shifts(&self) -> Vec<(Window, Vec<String>)> {
        let Some(history) = &self.analysis.history else { return Vec::new() };
        history.shifts.iter().map(|shift| (*shift, history.describe_changes(*shift))).collect()
    }

    /// The periods in which brokers stalled, earliest first.
    pub fn stalls(&self) -> &[Stall] {
        self.analysis.stalls()
    }

    /// The chart of the scrapes' durations.
    pub fn chart_scrapes(&self) -> Result<Chart, ApiError> {
        let (_, query, series) = self.analysis.scrapes.as_ref().ok_or(ApiError::Missing)?;
        chart_durations(query, series).ok_or(ApiError::Missing)
    }

    /// The chart that the page shows.
    pub fn to_chart(&self) -> LeadershipChart {
        self.analysis.to_chart()
    }

    /// The parameters of the page whose chart has this history, if this page counts other partitions.
    pub fn find_page_of_history(&self) -> Result<Option<LeadershipParams>, ApiError> {
        let history = self.analysis.history.as_ref().ok_or(ApiError::Missing)?;
        let params =
            LeadershipParams { of: history.id.to_string(), ..self.analysis.params.clone() };
        Ok((!self.analysis.has_lanes).then_some(params))
    }

    /// A chart's title and attribution, taken from its section.
    pub fn caption(&self, part: &str) -> (String, String) {
        let query = self.analysis.build_query_string(&[("part", part)]);
        let has_chart =
            |section: &&LeadershipSection| section.charts.iter().any(|chart| chart.query == query);
        let Some(section) = self.sections.iter().find(has_chart) else { return Default::default() };
        let cites = section.cites.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
        (section.title.clone(), format!("{} {cites}", section.about))
    }
}

/// Builds the page without any drawing, and caches its view.
pub async fn build_page(
    context: &dyn Context,
    params: LeadershipParams,
) -> Result<LeadershipPage, ApiError> {
    Ok(load_page(context, params).await?.0)
}

pub(super) async fn load_page(
    context: &dyn Context,
    mut params: LeadershipParams,
) -> Result<(LeadershipPage, Option<Arc<View>>), ApiError> {
    // Charts are requested without the caller's zone. The page reports a time that it cannot read.
    for (field, text) in [("minute", &mut params.at), ("then", &mut params.then)] {
        if text.contains("local")
            && let Ok(at) = context.times().parse(field, text)
        {
            *text = at.rfc3339();
        }
    }
    let (page, view) = page(context.evidence(), params, context.now()).await?;
    let view = view.map(Arc::new);
    if let Some(view) = &view {
        context.remember(cache_key(&view.analysis.params), view.clone());
    }
    Ok((page, view))
}

/// Returns the page's data at `seq`. `Missing` if `seq` is later than the context's state.
pub async fn load_view(
    context: &dyn Context,
    seq: u64,
    params: LeadershipParams,
) -> Result<Arc<View>, ApiError> {
    let key = cache_key(&params);
    let build: Builder = Box::new(move |store| Box::pin(build_view(store, params)));
    context.recall(key, seq, build).await?.downcast().map_err(|_| ApiError::Missing)
}

async fn build_view(
    store: &dyn EvidenceStore,
    params: LeadershipParams,
) -> Result<Shared, ApiError> {
    let loader = Loader::new(store);
    let loaded = loader.view(params, &loader.list_readings().await, Micros(0)).await?;
    Ok(Arc::new(loaded.view.ok_or(ApiError::Missing)?))
}

fn cache_key(params: &LeadershipParams) -> String {
    format!("leadership {params:?}")
}

/// Builds a query string from the page part, the sequence number and all selections.
pub(super) fn encode_query(params: &LeadershipParams, seq: u64, part: &[(&str, &str)]) -> String {
    let fields = [
        ("of", &params.of),
        ("at", &params.at),
        ("topics", &params.topics),
        ("sum", &params.sum),
        ("leader", &params.leader),
        ("signal", &params.signal),
        ("over", &params.over),
        ("with", &params.with),
        ("then", &params.then),
    ];
    let mut query = url::form_urlencoded::Serializer::new(String::new());
    query.extend_pairs(part).append_pair("seq", &seq.to_string());
    query.extend_pairs(fields.into_iter().filter(|(_, value)| !value.is_empty()));
    query.finish()
}
