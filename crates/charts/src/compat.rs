//! Released items that Inquest itself no longer uses: the earlier charts of Kafka brokers, and functions
//! that take or return an ECharts option as JSON. `inline` has such a module too.

mod distribution;
mod history;
mod option;
mod ranking;

use crate::model::Chart;
use crate::{Annotation, ChartParams, EffectChart, Marker, Palette};
use evidence::kafka::{Distribution, Leadership};
use evidence::reading::Data;
use evidence::time::Window;
use option::edit;

pub use crate::{Annotation as Noted, ChartParams as Asked, distinguishing_names as telling_names};
pub use history::{HistoryChart, HistoryLine};
pub use ranking::{BrokerChart, Mark, RankingRow};
pub use {with_annotations as with_noted, with_time_range as on_clock};

pub fn chart_json(data: &Data, params: &ChartParams<'_>) -> Option<String> {
    Some(Chart::of_result(data, params)?.to_json())
}

pub fn effect_json(effect: &EffectChart<'_>) -> Option<String> {
    Some(effect.to_chart()?.to_json())
}

pub fn broker_json(broker: &BrokerChart<'_>) -> Option<String> {
    Some(broker.to_chart()?.to_json())
}

pub fn ranking_json(
    rows: &[RankingRow],
    balanced: Option<f64>,
    signal: &str,
    description: &str,
) -> Option<String> {
    Some(Chart::of_ranking(rows, balanced, signal, description)?.to_json())
}

pub fn distribution_json(distribution: &Distribution) -> Option<String> {
    Some(Chart::of_distribution(distribution)?.to_json())
}

pub fn leadership_json(leadership: &Leadership) -> Option<String> {
    distribution_json(&Distribution::from_counts(leadership.clone()))
}

pub fn with_time_range(option: String, range: Option<Window>) -> String {
    edit(option, |chart| chart.with_time_range(range))
}

pub fn as_small(option: String, before: Option<Window>) -> String {
    edit(option, |chart| chart.shrink(before))
}

pub fn with_markers(option: String, markers: &[Marker], omitted: usize) -> String {
    edit(option, |chart| chart.with_markers(markers, omitted))
}

pub fn with_annotations(option: String, annotations: &[Annotation], omitted: usize) -> String {
    let to_marker = |place: &Annotation| Marker {
        place: place.clone(),
        label: place.id.to_string(),
        is_change: false,
        is_trigger: false,
    };
    with_markers(option, &annotations.iter().map(to_marker).collect::<Vec<_>>(), omitted)
}

impl HistoryChart<'_> {
    #[doc(hidden)]
    pub fn to_json(&self) -> Option<String> {
        Some(self.to_chart().to_json())
    }
}

impl Palette {
    #[doc(hidden)]
    pub fn apply(&self, option: String) -> String {
        edit(option, |chart| self.paint(chart))
    }
}

pub(crate) mod released_inline {
    use super::option::parse;
    use crate::inline::ChartSummary;

    pub fn summarize_option(option: &str) -> Option<ChartSummary> {
        parse(option)?.summarize()
    }

    pub fn draw_sparkline(option: &str) -> Option<String> {
        parse(option)?.draw_sparkline()
    }
}
