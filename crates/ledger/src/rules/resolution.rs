//! What a person answers on resolving: which actions fixed the incident, and in some stored incidents,
//! which episodes were its impact. Both answers lapse when the investigation is resumed.

use crate::id::ActionId;
use crate::model::state::{Stamp, State};
use crate::rules::find_relapse;
use crate::subjects::timeline::PeriodChoice;
use evidence::time::{Micros, Window, parse_timestamp};

/// Two RFC 3339 times around a slash.
pub fn encode_period(period: Window) -> String {
    format!("{}/{}", period.start.rfc3339(), period.end.rfc3339())
}

/// The reverse of [`encode_period`].
pub fn parse_period(word: &str) -> Option<Window> {
    let parse_time = |text: &str| parse_timestamp(text, Micros(0)).ok();
    let (start, end) = word.split_once('/')?;
    Some(Window { start: parse_time(start)?, end: parse_time(end)? })
}

/// Whether each period has a length, and they follow one another.
pub fn are_in_order(periods: &[Window]) -> bool {
    periods.iter().all(|period| period.start < period.end)
        && periods.is_sorted_by(|earlier, later| earlier.end <= later.start)
}

impl State {
    /// `None` until a person answers, and again once every action that they named is retracted.
    pub fn find_named_fixes(&self) -> Option<Vec<ActionId>> {
        let named = self.find_answered_fixes()?;
        let stands = named.is_empty() || named.iter().any(|id| !self.is_retracted(*id));
        stands.then(|| named.to_vec())
    }

    /// Like [`Self::find_named_fixes`], even if all of them are retracted.
    pub(crate) fn find_answered_fixes(&self) -> Option<&[ActionId]> {
        let fixes = self.action_facts.fixes.as_ref()?;
        (!self.has_lapsed(&fixes.stamp)).then_some(&fixes.actions)
    }

    /// The periods of impact that a person chose with an earlier release.
    pub fn find_period_choice(&self) -> Option<&PeriodChoice> {
        self.timeline.period_choice.as_ref().filter(|choice| !self.has_lapsed(&choice.stamp))
    }

    fn has_lapsed(&self, answered: &Stamp) -> bool {
        find_relapse(self).is_some_and(|relapse| answered.seq <= relapse.resumed.stamp.seq)
    }
}
