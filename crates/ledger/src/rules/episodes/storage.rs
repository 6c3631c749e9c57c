//! Stores the history of a rule, so that a further episode costs the same however many came before.
//!
//! An [`Attribute::EpisodeChange`] leaves out the episodes that have stayed the same. The fold merges it
//! into the rule's [`Attribute::Episodes`], so the state always has one whole history for each rule.

use super::{Episode, History};
use crate::id::{AnyId, TimelineEntryId};
use crate::model::event::{Attribute, Event};
use crate::model::state::State;
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use serde_json::json;

/// It is stored, so its JSON must stay readable.
#[derive(Serialize, Deserialize)]
struct HistoryChange {
    /// The recorded episodes that began from the first time to the second stay as they are.
    first_kept: Micros,
    last_kept: Micros,
    /// The new history, with only the episodes that follow those.
    history: History,
}

impl History {
    /// An event that holds the whole history.
    pub fn to_event(&self, rule: TimelineEntryId) -> Event {
        let (item, value) = (Some(rule.into()), json!(self).to_string());
        Event::AttributeSet { item, attribute: Attribute::Episodes, value, cites: Vec::new() }
    }

    /// An event that turns the `recorded` history into this one.
    pub fn to_change_event(&self, rule: TimelineEntryId, recorded: &Self) -> Event {
        let Some(change) = self.find_change(recorded) else { return self.to_event(rule) };
        let (item, value) = (Some(rule.into()), json!(change).to_string());
        Event::AttributeSet { item, attribute: Attribute::EpisodeChange, value, cites: Vec::new() }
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
    fn list_kept<'a>(&self, recorded: &'a History) -> impl Iterator<Item = &'a Episode> + use<'a> {
        let kept = self.first_kept..=self.last_kept;
        recorded.episodes.iter().filter(move |episode| kept.contains(&episode.began))
    }
}

impl State {
    /// The history as of its last change.
    pub fn find_history(&self, rule: TimelineEntryId) -> Option<History> {
        serde_json::from_str(self.attribute(Some(rule.into()), Attribute::Episodes)?).ok()
    }

    /// The value of [`Attribute::Episodes`] after a change. `None` if the change cannot be read.
    pub(crate) fn merge_episode_change(&self, item: Option<AnyId>, value: &str) -> Option<String> {
        let Some(AnyId::MomentId(rule)) = item else { return None };
        let change: HistoryChange = serde_json::from_str(value).ok()?;
        let recorded = self.find_history(rule).unwrap_or_default();
        let episodes =
            change.list_kept(&recorded).chain(&change.history.episodes).copied().collect();
        serde_json::to_string(&History { episodes, ..change.history }).ok()
    }
}
