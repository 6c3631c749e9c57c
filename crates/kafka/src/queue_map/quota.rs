//! Finds the delay that a quota adds. It is in no stage, and not in the total time.
//!
//! A throttled client sends few requests, so the delay may show only in the highest percentile.

use super::load::{SPIKE_FACTOR, never_rises};
use super::spread::ROUNDING_MS;
use super::{Comparison, RequestRow, Timer};
use serde::{Deserialize, Serialize};

/// Older brokers count their own short pauses as throttling.
const MIN_DELAY_MS: f64 = 100.0;

/// The measurement that shows a broker to throttle more than in its baseline.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct QuotaDelay {
    /// The request type, such as `Produce`.
    pub request: String,
    /// The percentile in thousandths.
    pub permille: u16,
    /// Its median over the healthy window.
    pub healthy_ms: f64,
    /// Its median over the incident window.
    pub incident_ms: f64,
    /// Its highest sample in the incident window.
    pub peak_ms: f64,
}

impl QuotaDelay {
    /// Compares it with the median of a slow stage. A quota that began late has only its peak.
    pub(super) fn outweighs(&self, stage_ms: f64) -> bool {
        self.incident_ms >= stage_ms || self.peak_ms >= SPIKE_FACTOR * stage_ms
    }
}

impl Comparison<'_> {
    /// The longest new delay of any request type.
    pub(super) fn find_quota_delay(&self, rows: &[RequestRow]) -> Option<QuotaDelay> {
        let compared = rows.iter().filter(|row| row.throttle.is_compared());
        let delays = compared.filter_map(|row| self.measure_quota_delay(row));
        delays.max_by(|one, other| one.peak_ms.total_cmp(&other.peak_ms))
    }

    fn measure_quota_delay(&self, row: &RequestRow) -> Option<QuotaDelay> {
        let (healthy, incident) = self.percentiles(&row.request, Timer::Throttle);
        let (permille, during) = incident?.last_key_value()?;
        let before = healthy?.get(permille)?;
        let has_risen = row.throttle.verdict.moved()
            || during.peak() > SPIKE_FACTOR * before.peak().max(ROUNDING_MS);
        let is_left_over = never_rises(during) && during.values().last()? <= before.peak();
        (has_risen && !is_left_over && during.peak() >= MIN_DELAY_MS).then(|| QuotaDelay {
            request: row.request.clone(),
            permille: *permille,
            healthy_ms: before.spread.middle,
            incident_ms: during.spread.middle,
            peak_ms: during.peak(),
        })
    }
}
