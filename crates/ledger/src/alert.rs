//! The alert that an incident began with, and what Inquest's first pass made of it.

use crate::event::{Attribute, Direction, Event};
use crate::id::EvidenceId;
use crate::state::{State, is_web_url};
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use serde_json::json;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Alert {
    pub name: String,
    pub started: Micros,
    /// As the alert gave it. Link only to [`Self::find_runbook`].
    pub runbook: String,
    /// The run of its expression without the threshold.
    pub chart: Option<EvidenceId>,
    /// Which way that chart must move for the alert to stop firing.
    pub recovery: Option<Direction>,
    /// The onset that was estimated from that chart.
    pub onset: Option<Micros>,
    /// Until when the first pass may run; `None` without one.
    pub deadline: Option<Micros>,
    pub is_finished: bool,
    /// A sentence for each part that the first pass left out.
    pub skipped: Vec<String>,
}

impl Alert {
    pub fn new(name: String, started: Micros, runbook: String) -> Self {
        Self { name, started, runbook, ..Self::default() }
    }

    pub fn find_runbook(&self) -> Option<&str> {
        Some(self.runbook.as_str()).filter(|url| is_web_url(url))
    }

    pub fn is_running(&self, now: Micros) -> bool {
        !self.is_finished && self.deadline.is_some_and(|deadline| now < deadline)
    }

    pub fn to_event(&self) -> Event {
        let (attribute, value) = (Attribute::Alert, json!(self).to_string());
        Event::AttributeSet { item: None, attribute, value, cites: Vec::new() }
    }

    /// Whether the event records the end of a first pass.
    pub fn is_end_of_pass(event: &Event) -> bool {
        matches!(event, Event::AttributeSet { attribute: Attribute::Alert, value, .. }
            if serde_json::from_str(value).is_ok_and(|alert: Self| alert.is_finished))
    }
}

impl State {
    pub fn alert(&self) -> Option<Alert> {
        serde_json::from_str(self.attribute(None, Attribute::Alert)?).ok()
    }

    /// The chart of the alert's expression, unless it is retracted.
    pub fn find_alert_chart(&self) -> Option<EvidenceId> {
        self.alert()?.chart.filter(|chart| !self.fallen.contains_key(&(*chart).into()))
    }

    /// Where the incident's onset comes from, until a person has corrected it.
    pub fn qualify_onset(&self) -> Option<&'static str> {
        let [onset, ..] = crate::rules::milestone_times(self);
        let (onset, alert) = (onset.at.filter(|_| onset.moment.is_none())?, self.alert()?);
        if alert.onset == Some(onset) {
            return Some("estimated from the chart");
        }
        (alert.started.secs() == onset.secs()).then_some("the alert's start")
    }
}
