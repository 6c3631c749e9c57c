//! Lets the watched query's card on the overview follow the present.
//!
//! A watch stores no response. The server that takes a reading draws its chart, and shares that with
//! the other servers until the next one.

use super::markers::list_markers;
use super::{Charts, result_chart};
use charts::inline::ChartSummary;
use core_services::parsing::parse_blob;
use core_services::queries::shared_reading::SharedReading;
use evidence::query::Query;
use evidence::reading::Outcome;
use evidence::time::Micros;
use ledger::id::LedgerId;
use ledger::model::state::State;
use serde::{Deserialize, Serialize};
use service_types::charts::{ChartCard, ChartLinks};
use service_types::error::ApiError;
use sources::Answer;
use std::sync::Arc;
use std::time::Duration;
use store::blobs::BlobStore;
use views::time_axis::Metric;

/// A chart outlasts this many missed readings, as on a source that is under stress.
const KEPT_INTERVALS: u32 = 3;

#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct LiveChart {
    executed_at: Micros,
    /// A later redaction may have removed some of its text.
    redactions: usize,
    is_partial: bool,
    figure: String,
    detail: String,
    html: String,
    metric: Option<Metric>,
}

impl Charts {
    /// Draws a reading of the watch, whose response must still be stored.
    pub(crate) async fn share_live_chart(
        &self,
        blobs: &dyn BlobStore,
        ledger: &LedgerId,
        state: &State,
        query: Query,
        answer: &Answer,
    ) -> Result<(), ApiError> {
        let (Some(watch), Some(raw)) = (&state.watch, &answer.raw) else { return Ok(()) };
        let (markers, omitted) = list_markers(state, watch.evidence, Some(query.window));
        let episodes = state.list_lanes().list_episodes();
        let unit = state.find_unit(watch.evidence).map(str::to_owned);
        let palette = self.load_palette(ledger, state).await;
        let (status, media_type) = (answer.status.unwrap_or(200), raw.media_type.clone());
        let safe = self.results.load_safe_names(ledger, state).await?;
        let draw = move |bytes: &[u8]| {
            let mut reading =
                sources::parse_response(&query, status, &media_type, bytes, usize::MAX);
            safe.replace_others(query.ask.text(), &mut reading.data);
            let chart = palette.paint(result_chart(&query, reading, None, unit.as_deref())?);
            let chart = chart.with_markers(&markers, omitted).with_episodes(episodes).fit_to_data();
            Some((chart.summarize()?, chart.to_metric()))
        };
        let drawn = parse_blob(blobs, ledger, raw.into(), draw).await?;
        let chart = drawn.map(|(ChartSummary { figure, detail, html }, metric)| LiveChart {
            executed_at: answer.executed_at,
            redactions: state.redactions.len(),
            is_partial: !answer.summary.missing.is_empty() || answer.summary.truncated.is_some(),
            figure,
            detail,
            html,
            metric,
        });
        let lifetime = Duration::from_secs(watch.every_secs.into()) * KEPT_INTERVALS;
        self.share_chart(ledger).publish(&chart, lifetime).await
    }

    /// The chart may show text that is being redacted.
    pub(crate) async fn delete_live_chart(&self, ledger: &LedgerId) -> Result<(), ApiError> {
        self.share_chart(ledger).clear().await
    }

    fn share_chart(&self, ledger: &LedgerId) -> SharedReading<'_, Option<LiveChart>> {
        SharedReading::new(&self.coordination, format!("watch-chart/{ledger}"))
    }

    /// Replaces the watched query's stored chart with that of the latest reading. If that reading has
    /// none, the stored chart stays, with a warning.
    pub(super) async fn follow_watch(
        &self,
        ledger: &LedgerId,
        state: &State,
        cards: &mut [ChartCard],
    ) {
        let Some(watch) = &state.watch else { return };
        let own_page = watch.evidence.to_string();
        let card =
            cards.iter_mut().find(|card| card.links.page == own_page && !card.html.is_empty());
        let is_active = !state.is_retracted(watch.evidence);
        let (Some(card), Some(reading), true) = (card, watch.readings.last(), is_active) else {
            return;
        };
        let shared = self.share_chart(ledger).load().await.unwrap_or_default();
        let is_current = |chart: &LiveChart| {
            (chart.executed_at, chart.redactions) == (reading.executed_at, state.redactions.len())
        };
        let Some(LiveChart { is_partial, figure, detail, html, metric, .. }) =
            shared.filter(is_current)
        else {
            let warning = match reading.outcome {
                Outcome::CouldNotAsk => "Update failed",
                Outcome::NoData => "No current data",
                Outcome::Value | Outcome::Zero => return,
            };
            card.warning = Some(warning.to_owned());
            return;
        };
        *card = ChartCard {
            figure,
            detail,
            warning: is_partial.then(|| "Partial result".to_owned()),
            as_of: Some(reading.executed_at),
            html: html + "<p class=\"meta\">Live, not stored as evidence</p>",
            metric: metric.map(Arc::new),
            // The downloads would show the stored result.
            ..ChartCard::new(
                card.title.clone(),
                ChartLinks { svg: String::new(), csv: String::new(), ..card.links.clone() },
            )
        };
    }
}
