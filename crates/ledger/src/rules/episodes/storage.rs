//! Stores the history of a rule, so that a further episode costs the same however many came before.
//!
//! A [`HistoryChange`] leaves out the episodes that have stayed the same. The fold merges it into the
//! rule's [`History`], so the state always has one whole history for each rule.

use super::{Episode, History};
use crate::id::TimelineEntryId;
use crate::model::event::Event;
use crate::model::state::State;
use crate::subjects::alert::AlertEvent;
use evidence::time::Micros;
use serde::{Deserialize, Serialize};

/// It is stored, so its JSON must stay readable.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct HistoryChange {
    /// The recorded episodes that began from the first time to the second stay as they are.
    first_kept: Micros,
    last_kept: Micros,
    /// The new history, with only the episodes that follow those.
    history: History,
}

impl History {
    /// An event that holds the whole history.
    pub fn to_event(&self, rule: TimelineEntryId) -> Event {
        AlertEvent::HistoryRecorded { entry: rule, history: Some(Box::new(self.clone())) }.into()
    }

    /// An event that turns the `recorded` history into this one.
    pub fn to_change_event(&self, rule: TimelineEntryId, recorded: &Self) -> Event {
        let Some(change) = self.find_change(recorded) else { return self.to_event(rule) };
        AlertEvent::HistoryChanged { entry: rule, change: Some(Box::new(change)) }.into()
    }

    /// `None` if no episode can be left out.
    fn find_change(&self, recorded: &Self) -> Option<HistoryChange> {
        let first = self.episodes.first()?;
        // A history that has reached its greatest length loses its oldest episodes.
        let remaining = recorded.episodes.iter().skip_while(|old| *old != first);
        let kept_count = remaining.zip(&self.episodes).take_while(|(old, new)| old == new).count();
        let (kept, changed) = self.episodes.split_at(kept_count);
        let change = HistoryChange {
            first_kept: first.began,
            last_kept: kept.last()?.began,
            history: Self { episodes: changed.to_vec(), ..self.clone() },
        };
        // Times select the right episodes only if no two of those began together.
        change.list_kept(recorded).eq(kept).then_some(change)
    }
}

impl HistoryChange {
    /// The whole history after the change.
    pub(crate) fn merge_into(&self, recorded: &History) -> History {
        let episodes = self.list_kept(recorded).chain(&self.history.episodes).copied().collect();
        History { episodes, ..self.history.clone() }
    }

    fn list_kept<'a>(&self, recorded: &'a History) -> impl Iterator<Item = &'a Episode> + use<'a> {
        let kept = self.first_kept..=self.last_kept;
        recorded.episodes.iter().filter(move |episode| kept.contains(&episode.began))
    }
}

impl State {
    /// The history as of its last change.
    pub fn find_history(&self, rule: TimelineEntryId) -> Option<History> {
        self.alerts.entries.get(&rule)?.history.clone()
    }
}
