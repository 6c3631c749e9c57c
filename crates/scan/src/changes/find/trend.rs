//! Tells whether the lines of a log pattern have stopped.

use evidence::time::Micros;
use service_types::changes::{PatternLead, Windows};
use service_types::explore::{Change, PatternRow, Severity};

/// A pattern counts as steady if it averages at least one line in 20 seconds. A rarer pattern can
/// pause for minutes by chance.
const MIN_STEADY_LINES_PER_MINUTE: u64 = 3;
/// A steady pattern must also span most of the baseline. A burst, such as that of a startup, does
/// not.
const MIN_STEADY_SHARE: f64 = 0.5;
/// A pattern has stopped once this many lines are missing, going by its rate in the baseline. By
/// chance, that happens less than once in 20,000 times.
const MIN_MISSED_LINES: f64 = 10.0;

/// Whether a line that is no error or warning was steady in the baseline, and has stopped.
pub(in crate::changes) fn has_stopped(lead: &PatternLead, windows: Windows) -> bool {
    let PatternRow { severity, baseline, current, change, .. } = &lead.pattern;
    let Some((first, last)) = baseline.first.zip(baseline.last) else { return false };
    let secs = windows.baseline.secs().max(1);
    let is_steady = (last.secs() - first.secs()) as f64 >= MIN_STEADY_SHARE * secs as f64
        && 60.0 * baseline.count as f64 >= MIN_STEADY_LINES_PER_MINUTE as f64 * secs as f64;
    let silent_since = match (change, current.last) {
        (Some(Change::Gone), _) => windows.incident.start,
        (Some(Change::Shrunk), Some(last)) if has_ended_early(&lead.pattern) => last,
        _ => return false,
    };
    let silent_secs = windows.incident.end.secs() - silent_since.secs();
    let missed = baseline.count as f64 * silent_secs as f64 / secs as f64;
    is_steady && missed >= MIN_MISSED_LINES && !matches!(severity, Severity::Error | Severity::Warn)
}

/// Whether the second half of the window has none of its lines. Only a count at the source shows that.
pub(in crate::changes) fn has_ended_early(PatternRow { trend, current, .. }: &PatternRow) -> bool {
    let second_half = trend.get(trend.len() / 2..).unwrap_or_default();
    !current.is_estimate && !second_half.is_empty() && second_half.iter().all(|count| *count == 0)
}

/// Removes a trend that falls to zero only because all lines end, so that the pattern does not read as
/// one that stopped. `start` is that of the window, and `data_end` the time of its last line.
pub(in crate::changes) fn clear_cut_trend(
    pattern: &mut PatternRow,
    start: Micros,
    data_end: Option<Micros>,
) {
    let Some((last, data_end)) = pattern.current.last.zip(data_end) else { return };
    let is_in_second_half = last.secs() - start.secs() >= data_end.secs() - last.secs();
    if pattern.change == Some(Change::Shrunk) && has_ended_early(pattern) && is_in_second_half {
        pattern.trend.clear();
    }
}
