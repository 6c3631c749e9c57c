//! What a person answers on resolving: which actions fixed the incident, and when it had an impact.
//!
//! Both answers lapse when the investigation is resumed, and resolving asks for them again.

use crate::id::ActionId;
use crate::model::event::Attribute;
use crate::model::state::{AuthoredText, State};
use crate::rules::find_relapse;
use evidence::time::{Micros, Window, parse_timestamp};

/// The value of [`Attribute::Fixes`] which says that no recorded action fixed the incident.
pub(crate) const NO_FIX: &str = "none";

/// One word of [`Attribute::ImpactPeriods`]: two RFC 3339 times around a slash.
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
pub(crate) fn are_in_order(periods: &[Window]) -> bool {
    periods.iter().all(|period| period.start < period.end)
        && periods.is_sorted_by(|earlier, later| earlier.end <= later.start)
}

fn parse_periods(value: &str) -> Option<Vec<Window>> {
    let periods: Vec<_> = value.split_whitespace().map(parse_period).collect::<Option<_>>()?;
    are_in_order(&periods).then_some(periods)
}

fn parse_fixes(value: &str) -> Option<Vec<ActionId>> {
    if value == NO_FIX {
        return Some(Vec::new());
    }
    value.split_whitespace().map(|id| id.parse().ok()).collect()
}

impl State {
    /// `None` until a person answers, and again once every action that they named is retracted.
    pub fn find_named_fixes(&self) -> Option<Vec<ActionId>> {
        let named = parse_fixes(&self.find_current_answer(Attribute::Fixes)?.text)?;
        let stands = named.is_empty() || named.iter().any(|id| !self.is_retracted(*id));
        stands.then_some(named)
    }

    /// Oldest first. Empty until a person chooses some.
    pub fn list_chosen_periods(&self) -> Vec<Window> {
        let answer = self.find_current_answer(Attribute::ImpactPeriods);
        answer.and_then(|answer| parse_periods(&answer.text)).unwrap_or_default()
    }

    pub(crate) fn find_current_answer(&self, attribute: Attribute) -> Option<&AuthoredText> {
        self.authored_attribute(None, attribute).filter(|answer| {
            find_relapse(self).is_none_or(|relapse| relapse.resumed.stamp.seq < answer.stamp.seq)
        })
    }
}
