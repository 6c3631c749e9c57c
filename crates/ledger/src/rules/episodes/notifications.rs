//! Makes episodes of the notifications about an alert whose rule Inquest cannot read.
//!
//! Such an alert is over when its sender says so. Grafana also resolves an alert whose series has gone, or
//! whose rule was paused, and then gives that reason. Its episode stays open until a person confirms it.

use super::{Doubt, Episode, History};
use crate::id::TimelineEntryId;
use crate::model::event::Event;
use crate::model::state::State;
use crate::rules::alert::Span;
use crate::subjects::alert::AlertEvent;

/// Those of Grafana's reasons that mean a lack of data. The others mean a change of the rule.
const REASONS_OF_DATA: [&str; 3] = ["MissingSeries", "NoData", "Error"];

pub(super) struct Reported {
    /// Oldest first.
    pub episodes: Vec<Episode>,
    /// Why the end of the last one is no recovery.
    pub doubt: Option<Doubt>,
    /// Whether a person has confirmed it all the same.
    pub is_confirmed: bool,
}

/// The event that keeps the reason which its sender gave for the end of an alert.
pub fn record_end_reason(entry: TimelineEntryId, reason: String) -> Event {
    AlertEvent::EndExplained { entry, reason }.into()
}

impl State {
    pub(super) fn follow_notifications(&self, spans: &[&Span<'_>]) -> Reported {
        let mut episodes: Vec<_> =
            spans.iter().map(|span| Episode::new(span.entry.occurred.at, span.end)).collect();
        let doubted: Vec<_> = spans.iter().filter(|span| self.doubt_end(span).is_some()).collect();
        let Some(last_doubted) = doubted.iter().max_by_key(|span| span.end) else {
            return Reported { episodes, doubt: None, is_confirmed: false };
        };
        episodes = Episode::join(episodes);
        for episode in &mut episodes {
            if doubted.iter().any(|span| episode.includes(span.entry.occurred.at)) {
                (episode.alert_ended, episode.stopped) = (episode.cleared.take(), None);
            }
        }
        let mut history = History { episodes, ..History::default() };
        let is_confirmed = self.apply_confirmations(&mut history);
        let is_open = history.episodes.last().is_some_and(Episode::awaits_metric);
        let doubt = self.doubt_end(last_doubted).filter(|_| is_open);
        Reported { episodes: history.episodes, doubt, is_confirmed }
    }

    fn doubt_end(&self, span: &Span<'_>) -> Option<Doubt> {
        let entry = span.end.and(self.alerts.entries.get(&span.entry.id))?;
        let reason = entry.end_reason.as_ref()?;
        let lacks_data = REASONS_OF_DATA.iter().any(|known| reason.contains(known));
        Some(if lacks_data { Doubt::DataMissing } else { Doubt::Unproven })
    }
}
