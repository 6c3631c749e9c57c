//! Decides what it means to name a timeline entry as the onset.
//!
//! If a recorded end of the impact lies between the entry and each known onset, the entry starts
//! another period. Otherwise it corrects the nearest onset of its own period. The Onset milestone
//! stays the earliest.
//!
//! For example, the onset is at 10:00 and a Recovery entry at 10:10. An entry at 09:58 replaces the
//! onset, and one at 11:00 becomes a further onset.

use crate::decide::Decision;
use crate::id::TimelineEntryId;
use crate::model::event::{Event, Milestone, Occurred, Precision, TimelineEvent};
use crate::model::state::State;
use crate::rules::impact::{
    FURTHER_ONSET_LABEL, MAX_ALERT_DELAY_SECS, Onset, add_further_onset, list_onsets,
    list_recoveries, mark_further_onset,
};
use crate::rules::{find_key_times, milestone_times};
use evidence::time::Micros;

/// An entry to be named, which the state may not have yet.
#[derive(Clone, Copy)]
pub(crate) struct Candidate {
    pub id: TimelineEntryId,
    pub occurred: Occurred,
}

/// Names each entry in turn. `free_id` is the first ID that no entry has or is about to get.
pub(crate) fn name_onsets(
    state: &State,
    entries: &[Candidate],
    free_id: TimelineEntryId,
) -> Decision {
    let mut decision = Decision::default();
    if entries.is_empty() {
        return decision;
    }
    let [.., mitigated, _] = milestone_times(state);
    let mut ends = list_recoveries(state);
    ends.extend(mitigated.moment.and(mitigated.at));
    let mut naming = Naming { state, onsets: list_onsets(state), ends, free_id };
    for entry in entries {
        let Decision { events, hint } = naming.name(*entry);
        decision.events.extend(events);
        decision.hint = hint.or(decision.hint);
    }
    decision
}

/// Makes an entry no longer an onset, be it the first or a further one.
pub(crate) fn withdraw(state: &State, entry: TimelineEntryId) -> Vec<Event> {
    let mut events: Vec<_> = change_mark(state, entry, false).into_iter().collect();
    if state.milestones.get(&Milestone::Onset) == Some(&entry) {
        let milestone = Milestone::Onset;
        events.push(Event::Timeline(TimelineEvent::MilestoneNamed {
            milestone,
            moment: None,
            also: false,
        }));
    }
    events
}

/// `None` if nothing would change.
pub(super) fn change_mark(state: &State, id: TimelineEntryId, is_marked: bool) -> Option<Event> {
    let was_marked = state.moments.get(&id).is_some_and(|entry| entry.has_onset_mark);
    (was_marked != is_marked).then(|| mark_further_onset(id, is_marked))
}

struct Naming<'a> {
    state: &'a State,
    onsets: Vec<Onset>,
    /// The ends of the impact, apart from those of the onsets' spans.
    ends: Vec<Micros>,
    free_id: TimelineEntryId,
}

impl Naming<'_> {
    fn name(&mut self, entry: Candidate) -> Decision {
        let mut new = Onset::of_entry(entry.id, entry.occurred, false);
        let mut decision = Decision::default();
        if self.onsets.iter().any(|onset| onset.entry == new.entry) {
            return decision;
        }
        let same_period = self.onsets.iter().filter(|onset| !self.are_apart(new, **onset));
        let corrected = same_period.min_by_key(|onset| onset.at.0.abs_diff(new.at.0)).copied();
        let first = self.onsets.iter().position(|onset| !onset.is_further);
        if let Some(old) = corrected {
            new.is_further = old.is_further;
            self.onsets.retain(|onset| onset.entry != old.entry);
            let marked = old.entry.filter(|_| old.is_further);
            decision.events.extend(marked.map(|id| mark_further_onset(id, false)));
        } else if let Some(first) = first.and_then(|position| self.onsets.get_mut(position)) {
            new.is_further = first.at < new.at;
            if !new.is_further {
                decision.events.extend(keep_as_further(self.state, first, self.free_id));
            }
            decision.hint = Some(format!(
                "{} starts another period of impact. To correct an onset instead, edit its time.",
                entry.id
            ));
        }
        if new.is_further {
            decision.events.push(mark_further_onset(entry.id, true));
        } else {
            decision.events.extend(change_mark(self.state, entry.id, false));
            let (milestone, timeline_entry) = (Milestone::Onset, Some(entry.id));
            decision.events.push(Event::Timeline(TimelineEvent::MilestoneNamed {
                milestone,
                moment: timeline_entry,
                also: true,
            }));
        }
        self.onsets.push(new);
        decision
    }

    /// Whether the impact is known to have ended between the two.
    fn are_apart(&self, new: Onset, known: Onset) -> bool {
        // An onset that was copied from the alert may be later than the end of its own impact.
        let is_copied = known.entry.is_none() && find_key_times(self.state).impact_began.is_none();
        let delay_secs = if is_copied { MAX_ALERT_DELAY_SECS } else { 0 };
        let (earlier, later) = if new.at < known.at {
            (new.at, known.at.plus_secs(-delay_secs))
        } else {
            (known.at, new.at)
        };
        let span_ends = self.onsets.iter().filter_map(|onset| onset.until).chain(new.until);
        self.ends.iter().copied().chain(span_ends).any(|end| earlier < end && end <= later)
    }
}

/// Turns the `first` onset into a further onset, when an earlier period takes the milestone. An
/// onset without a timeline entry gets an entry with `free_id`, which can happen only once.
fn keep_as_further(state: &State, first: &mut Onset, free_id: TimelineEntryId) -> Vec<Event> {
    first.is_further = true;
    if let Some(id) = first.entry {
        return vec![mark_further_onset(id, true)];
    }
    first.entry = Some(free_id);
    let is_estimate = state.qualify_onset().is_some();
    let precision = if is_estimate { Precision::About } else { Precision::Minute };
    let occurred = Occurred::point(first.at, precision);
    add_further_onset(free_id, occurred, FURTHER_ONSET_LABEL.to_owned(), Vec::new())
}
