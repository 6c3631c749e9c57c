//! The times of the incident to which rows relate their facts.

use evidence::time::Micros;
use ledger::rules::length::format_gap;
use service_types::changes::{Event, EventKind, Windows};

/// A change this long before the window is near its onset.
const NEAR_SECS: i64 = 900;
/// Whole minutes would leave out up to half of a shorter time.
const EXACT_SECS: i64 = 120;
/// An onset from a chart may be off by one usual scrape interval and part of a step.
const ESTIMATE_ERROR_SECS: i64 = 20;

#[derive(Clone, Copy)]
pub(in crate::changes) struct Times {
    pub windows: Windows,
    /// When impact began, if that is recorded and near the window.
    onset: Option<Micros>,
    /// Whether that is the start of a later period. "Impact" would be read as the first.
    pub is_relapse: bool,
    /// Whether Inquest has estimated it, so that it does not tell which of two close events came first.
    pub is_estimated: bool,
    /// When the incident's alert fired, if that was within the window.
    alert: Option<Micros>,
}

impl Times {
    pub fn new(windows: Windows, onset: Option<Micros>, alert: Option<Micros>) -> Self {
        let window = windows.incident;
        Self {
            windows,
            onset: onset
                .filter(|at| (window.start.plus_secs(-NEAR_SECS)..=window.end).contains(at)),
            is_relapse: false,
            is_estimated: false,
            alert: alert.filter(|at| (window.start..=window.end).contains(at)),
        }
    }

    pub(in crate::changes::relate) fn has_onset(self) -> bool {
        self.onset.is_some()
    }

    /// The onset, or else the start of the window.
    pub(in crate::changes::relate) fn start(self) -> Micros {
        self.onset.unwrap_or(self.windows.incident.start)
    }

    /// Whether something began more than `grace_secs` after the alert fired.
    pub(in crate::changes::relate) fn is_after_alert(
        self,
        began: Option<Micros>,
        grace_secs: i64,
    ) -> bool {
        began.zip(self.alert).is_some_and(|(began, alert)| began > alert.plus_secs(grace_secs))
    }

    /// Whether it happened shortly before the window or later, or still goes on.
    pub(in crate::changes::relate) fn is_near(self, event: &Event) -> bool {
        event.at >= self.windows.incident.start.plus_secs(-NEAR_SECS)
            || event.kind == EventKind::JobUnfinished
    }

    /// Whether it is near, and may have happened before the start.
    pub(super) fn may_precede(self, event: &Event) -> bool {
        let earliest = event.at.plus_secs(-event.uncertainty_secs);
        self.is_near(event) && earliest <= self.start().plus_secs(self.error_secs())
    }

    fn error_secs(self) -> i64 {
        if self.is_estimated && self.onset.is_some() { ESTIMATE_ERROR_SECS } else { 0 }
    }

    /// Such as `17 s before impact`. An event may have happened earlier than it was seen.
    pub(super) fn describe(self, event: &Event) -> String {
        let start = match self.onset {
            Some(_) if self.is_relapse => "the relapse",
            Some(_) => "impact",
            None => "the incident window",
        };
        let least_secs = self.start().secs() - event.at.secs();
        let most_secs = least_secs + event.uncertainty_secs;
        let format = |secs: i64| match secs {
            61..EXACT_SECS => format!("1 min {} s", secs - 60),
            _ => format_gap(secs),
        };
        if most_secs < -self.error_secs() {
            format!("after {start} began")
        } else if least_secs <= self.error_secs() {
            format!("around the start of {start}")
        } else if format(least_secs) == format(most_secs) {
            format!("{} before {start}", format(least_secs))
        } else if 2 * event.uncertainty_secs <= least_secs {
            // The middle is then within a quarter of the true time.
            format!("about {} before {start}", format(least_secs.midpoint(most_secs)))
        } else {
            format!("at least {} before {start}", format(least_secs))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::time::Window;

    #[test]
    fn an_estimated_onset_does_not_order_a_change_that_is_seconds_away() {
        let at = |secs: i64| Micros::from_secs(36_000 + secs);
        let baseline = Window { start: at(-420), end: at(-120) };
        let windows = Windows { baseline, incident: Window { start: at(0), end: at(300) } };
        let times = Times { is_estimated: true, ..Times::new(windows, Some(at(0)), None) };
        let deploy = |secs| Event { at: at(secs), ..Event::default() };
        let texts = [-40, -16, 3, 40].map(|secs| times.describe(&deploy(secs)));
        let around = "around the start of impact";
        assert_eq!(texts, ["40 s before impact", around, around, "after impact began"]);
        assert!(times.may_precede(&deploy(3)) && !times.may_precede(&deploy(40)));
    }
}
