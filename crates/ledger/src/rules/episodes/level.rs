//! A level that a person has set on a chart. In an incident without an alert, it counts as the rule.
//!
//! An incident has at most one. Like a rule, it is identified by a timeline entry, which marks its
//! first crossing. If Inquest follows it on its source, the incident also has an [`Alert`] whose
//! `level` is that entry.

use super::{Episode, Lookback, SetAside};
use crate::id::{ActorId, EvidenceId, TimelineEntryId};
use crate::model::event::{
    CitationKind, Cite, Event, EvidenceEvent, IncidentEvent, Occurred, Pin, Precision, Provenance,
    TimelineEntryKind, TimelineEvent,
};
use crate::model::state::State;
use crate::rules;
use crate::rules::alert::{Alert, FirstLookStatus, MAX_FIRST_LOOK_SECS};
use crate::subjects::alert::AlertEvent;
use crate::text::escape_markdown;
use evidence::display::format_value;
use evidence::time::{Micros, Window};
use serde::{Deserialize, Serialize};

/// The side of a level on which the incident is broken.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Side {
    #[default]
    Above,
    Below,
}

impl Side {
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Above => "above",
            Self::Below => "below",
        }
    }
}

/// A level as a person entered it. It is stored, so its JSON must stay readable.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LevelChoice {
    pub evidence: EvidenceId,
    /// What the chart measures.
    pub name: String,
    pub side: Side,
    /// Such as `200 ms`.
    pub level: String,
}

impl LevelChoice {
    pub fn new(evidence: EvidenceId, name: &str, side: Side, level: &str) -> Self {
        Self { evidence, name: name.trim().to_owned(), side, level: level.trim().to_owned() }
    }
}

/// What one result shows of a level. It is stored, so its JSON must stay readable.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Crossings {
    /// The level in the result's own unit.
    pub value: f64,
    pub unit: String,
    /// From the first sample to the last of which it is known whether the level was crossed.
    pub known: Window,
    /// Oldest first.
    pub episodes: Vec<Episode>,
}

/// It is stored, so its JSON must stay readable.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ChartLevel {
    pub entry: TimelineEntryId,
    pub choice: LevelChoice,
    pub crossings: Crossings,
}

impl ChartLevel {
    /// A correction keeps the entry, so that earlier verdicts follow the corrected episodes.
    pub fn new(state: &State, choice: LevelChoice, crossings: Crossings) -> Self {
        let entry =
            state.find_level().map_or(TimelineEntryId::next(&state.moments), |old| old.entry);
        Self { entry, choice, crossings }
    }

    /// Such as `Produce p99 above 200 ms`.
    pub fn describe(&self) -> String {
        let level = format_value(self.crossings.value, &self.crossings.unit);
        format!("{} {} {level}", self.choice.name, self.choice.side.as_str())
    }

    /// The events that record this level, and drop what was learned of an earlier one.
    pub fn list_events(&self, state: &State) -> Vec<Event> {
        let level = AlertEvent::LevelSet { level: Some(Box::new(self.clone())) };
        let mut events = vec![self.to_entry_event(state), level.into()];
        events.extend(self.list_clearing_events(state).map(Event::from));
        let pin = state.find_alert_chart().map(|evidence| Pin { evidence, view: String::new() });
        events.extend(
            pin.map(|pin| Event::Evidence(EvidenceEvent::ChartPinned { pin, pinned: false })),
        );
        // An onset that was estimated for the earlier level must not pass for a person's own.
        events.extend(state.qualify_onset().map(|_| self.to_onset_event()));
        events
    }

    /// The events that start a first look at the latest episode.
    pub fn list_following_events(&self, state: &State, now: Micros) -> Vec<Event> {
        let mut alert = Alert::new(&self.describe(), self.find_latest_start(), "");
        alert.level = Some(self.entry);
        alert.deadline = Some(now.plus_secs(MAX_FIRST_LOOK_SECS));
        let mut events = vec![alert.to_event(), FirstLookStatus::Running.to_event()];
        events.extend(rules::onset(state).is_none().then(|| self.to_onset_event()));
        events
    }

    pub fn find_latest_start(&self) -> Micros {
        self.crossings.episodes.last().map_or(self.crossings.known.end, |last| last.began)
    }

    /// Whether the result begins inside an episode, whose start is then unknown.
    pub(super) fn begins_crossed(&self) -> bool {
        self.find_first_start() == self.crossings.known.start
    }

    /// Adds the crossings that are older than what the first look has read.
    pub(super) fn extend_lookback(&self, lookback: Option<Lookback>) -> Lookback {
        let mut lookback = lookback.unwrap_or_default();
        let start = lookback.window.map_or(self.find_latest_start(), |window| window.start);
        let is_older = |episode: &Episode| !episode.lasts_until(start);
        lookback.episodes.splice(..0, self.crossings.episodes.iter().copied().filter(is_older));
        lookback
    }

    fn list_clearing_events(&self, state: &State) -> impl Iterator<Item = AlertEvent> {
        let (alerts, entry) = (&state.alerts, self.entry);
        let own = alerts.entries.get(&entry).cloned().unwrap_or_default();
        let nothing = Some(SetAside::Episodes(Vec::new()));
        let events = [
            alerts.alert.is_some().then_some(AlertEvent::Recorded { alert: None }),
            alerts.lookback.is_some().then_some(AlertEvent::LookedBack { lookback: None }),
            alerts.leads.is_some().then_some(AlertEvent::LeadsRecorded { leads: None }),
            own.rule.is_some().then_some(AlertEvent::RuleRecorded { entry, rule: None }),
            own.history.is_some().then_some(AlertEvent::HistoryRecorded { entry, history: None }),
            own.set_aside.is_some().then_some(AlertEvent::SetAside { entry, choice: nothing }),
        ];
        events.into_iter().flatten()
    }

    fn find_first_start(&self) -> Micros {
        self.crossings.episodes.first().map_or(self.crossings.known.end, |first| first.began)
    }

    fn to_onset_event(&self) -> Event {
        let onset = Some(self.find_latest_start());
        Event::Incident(IncidentEvent::Described { title: None, onset, description: None })
    }

    fn to_entry_event(&self, state: &State) -> Event {
        let (entry, evidence) = (self.entry, self.choice.evidence);
        let occurred = Occurred::point(self.find_first_start(), Precision::About);
        let when =
            if self.begins_crossed() { "from the start of" } else { "for the first time in" };
        let text = format!("{} {when} its chart", escape_markdown(&self.describe()));
        let cites = vec![Cite { id: evidence.into(), line: None, how: CitationKind::RestsOn }];
        let stream = state.evidence.get(&evidence).map(|record| record.stream.clone());
        if state.moments.contains_key(&entry) {
            return Event::Timeline(TimelineEvent::Corrected {
                moment: entry,
                occurred,
                text,
                cites,
                kind: None,
                stream,
            });
        }
        let (kind, provenance) = (TimelineEntryKind::default(), Provenance::default());
        Event::Timeline(TimelineEvent::Added {
            moment: entry,
            occurred,
            text,
            cites,
            stream,
            kind,
            told: provenance,
        })
    }
}

impl State {
    /// `None` if its timeline entry or its result is retracted.
    pub fn find_level(&self) -> Option<ChartLevel> {
        let level = &self.alerts.level.as_ref()?.value;
        let retraction =
            self.retraction_of(level.entry).or_else(|| self.retraction_of(level.choice.evidence));
        retraction.is_none().then(|| level.clone())
    }

    /// Like [`Self::alert`], but `None` for a level, since no alert fired for that.
    pub fn find_fired_alert(&self) -> Option<Alert> {
        self.alert().filter(|alert| alert.level.is_none())
    }

    /// The account with whose access Inquest reads the rules and their metrics by itself. It is
    /// whoever set the level, or else the incident's opener. `None` once the level is redacted.
    pub fn find_rule_sponsor(&self) -> Option<&ActorId> {
        match self.alert().and_then(|alert| alert.level) {
            Some(_) => self.alerts.level.as_ref().map(|set| &set.stamp.by),
            None => Some(&self.incident.as_ref()?.opened.by),
        }
    }
}
