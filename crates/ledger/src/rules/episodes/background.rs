//! Says since when a fault has recurred or drifted. The overview, the briefing, the chat and the report
//! all use these words.

use super::{Lane, Lanes, Lookback, Recurrence};
use crate::id::EvidenceId;
use crate::model::event::Direction;
use crate::model::state::State;
use crate::rules;
use evidence::display::format_duration;
use evidence::time::{Micros, Window};

/// What led up to the latest episode of the incident's first rule.
#[derive(Clone, Debug, PartialEq)]
pub struct Background {
    pub lane: Lane,
    pub recurrence: Option<Recurrence>,
    pub drift: Option<Drift>,
    /// The start of the history, if the fault lasted through all of it.
    chronic_since: Option<Micros>,
    /// The time that was searched for earlier episodes.
    pub window: Option<Window>,
    /// The result that shows those episodes.
    pub evidence: Option<EvidenceId>,
    /// A sentence for each thing that the search cannot tell.
    pub caveats: Vec<String>,
}

/// A move of the metric towards the alert, long before the onset. It may be gradual or a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Drift {
    pub began: Micros,
    pub chart: EvidenceId,
    is_falling: bool,
    onset: Option<Micros>,
}

impl Drift {
    /// Such as `Began to rise`.
    pub fn name_start(self) -> &'static str {
        if self.is_falling { "Began to fall" } else { "Began to rise" }
    }

    /// Such as `Began to rise around 29 Dec 10:10 UTC, 3 d before impact`.
    pub fn describe(self) -> String {
        let mut text = format!("{} around {} UTC", self.name_start(), self.began.short());
        if let Some(onset) = self.onset.filter(|onset| self.began < *onset) {
            text += &format!(", {} before impact", format_duration(onset.0 - self.began.0));
        }
        text
    }
}

impl Background {
    /// A first episode without a drift is the usual case, and needs no words.
    pub fn is_notable(&self) -> bool {
        self.recurrence.is_some() || self.drift.is_some() || self.chronic_since.is_some()
    }

    /// Such as `9 episodes since 22 Dec`. `None` for a first episode whose start is known.
    pub fn describe_episodes(&self) -> Option<String> {
        match &self.recurrence {
            Some(recurrence) => Some(recurrence.describe()),
            None => Some(format!("Already failing on {} UTC", self.chronic_since?.short())),
        }
    }

    /// Plain text, such as `QueueFull: 9 episodes since 22 Dec`. `None` unless it is notable.
    pub fn summarize(&self) -> Option<String> {
        let count = self.describe_episodes();
        let facts: Vec<_> = count.into_iter().chain(self.drift.map(Drift::describe)).collect();
        self.is_notable().then(|| format!("{}: {}", self.lane.name, facts.join(". ")))
    }

    pub fn list_evidence(&self) -> Vec<EvidenceId> {
        let chart = self.drift.map(|drift| drift.chart);
        let episodes = self.evidence.filter(|_| self.recurrence.is_some() || chart.is_none());
        let mut evidence: Vec<_> = episodes.into_iter().chain(chart).collect();
        evidence.dedup();
        evidence
    }
}

impl State {
    /// `None` if only notifications or timeline entries tell of the rule, since they may omit episodes.
    pub fn find_background(&self, lanes: &Lanes) -> Option<Background> {
        let lane = lanes.list_counted().next()?;
        let lookback = self.find_lookback().filter(|_| lane.is_opening);
        if lookback.is_none() && lane.as_of.is_none() {
            return None;
        }
        let level = self.find_level().filter(|_| lane.is_level);
        let caveats = match (&lookback, &level) {
            (Some(lookback), _) => list_caveats(lookback),
            (None, Some(level)) if level.begins_crossed() => {
                vec!["Its chart begins within an episode, so the fault may be older.".to_owned()]
            }
            (None, _) => Vec::new(),
        };
        let lookback = lookback.unwrap_or_default();
        Some(Background {
            lane: lane.clone(),
            recurrence: lanes.find_recurrence(),
            drift: self.find_drift().filter(|_| lane.is_opening),
            chronic_since: lookback
                .window
                .filter(|_| lookback.is_failing_throughout())
                .map(|window| window.start),
            window: lookback.window.or(level.as_ref().map(|level| level.crossings.known)),
            evidence: lookback
                .firings
                .or(lookback.chart)
                .or(level.map(|level| level.choice.evidence)),
            caveats,
        })
    }

    /// The summary with its caveats, as one line for a chat. `None` unless it is notable.
    pub fn describe_background(&self) -> Option<String> {
        let background = self.find_background(&self.list_lanes())?;
        let summary = background.summarize()? + ".";
        Some([vec![summary], background.caveats].concat().join(" "))
    }

    /// The drift of the opening alert's metric.
    pub fn find_drift(&self) -> Option<Drift> {
        let lookback = self.find_lookback()?;
        Some(Drift {
            began: lookback.drift_began?,
            chart: lookback.chart?,
            is_falling: self.alert()?.recovery == Some(Direction::Up),
            onset: rules::onset(self),
        })
    }
}

fn list_caveats(lookback: &Lookback) -> Vec<String> {
    let reason = lookback.shortfall.map(|shortfall| format!(", because {}", shortfall.describe()));
    let Some(window) = lookback.window else {
        return vec![format!("The earlier history was not read{}.", reason.unwrap_or_default())];
    };
    let length = format_duration(window.end.0 - window.start.0);
    let mut caveats: Vec<_> = reason
        .map(|reason| format!("The history covers only {length}{reason}."))
        .into_iter()
        .collect();
    if lookback.healthy.is_none() {
        caveats.push("The fault may be older.".to_owned());
    }
    caveats
}
