//! Says when the incident had an impact. [`Impact`] completes the recorded periods with estimates.
//!
//! The Onset milestone starts the first period, and each further onset another. So does an alert
//! that fires after a Recovery entry, unless an onset is recorded for that same outage. A period
//! ends with its last Recovery entry, or with the span of its onset if that is later.
//!
//! For example, errors begin at 10:00, a Recovery entry is at 10:10, an alert fires at 11:02, and
//! another Recovery entry is at 11:25. The periods are 10:00 to 10:10 and 11:02 to 11:25. With a
//! further onset at 11:00, the second one starts then.
//!
//! The periods that a person has [chosen](crate::rules::resolution) replace all that began before that choice.

mod estimate;

pub use estimate::{Basis, Impact, ImpactTime};

use super::{find_relapse, milestone::find_assigned_entry, onset};
use crate::id::TimelineEntryId;
use crate::model::event::{
    Cite, EntryType, Event, Milestone, Occurred, Precision, Provenance, TimelineEntryKind,
    TimelineEvent,
};
use crate::model::state::{State, TimelineEntry};
use crate::rules::alert::MIN_SCAN_SECS;
use evidence::time::{Micros, Window};

/// A rule with a range of five minutes that must hold for another five fires this late, which can
/// be after a short impact has ended.
pub(crate) const MAX_ALERT_DELAY_SECS: i64 = 600;
/// More periods than this would fill half a page of a report, which therefore only counts them.
pub const MAX_LISTED_PERIODS: usize = 12;
/// What people see as the name of a further onset.
pub const FURTHER_ONSET_LABEL: &str = "Impact began again";
/// What people see as the name of the end.
pub const END_LABEL: &str = "Impact ended";

/// An interval of time in which the incident had an impact.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ImpactPeriod {
    pub began: Micros,
    /// `None` if it goes on, or if its end is unknown.
    pub ended: Option<Micros>,
}

impl ImpactPeriod {
    pub fn new(began: Micros, ended: Option<Micros>) -> Self {
        Self { began, ended }
    }

    /// `None` without an end.
    pub fn to_window(self) -> Option<Window> {
        Some(Window { start: self.began, end: self.ended? })
    }
}

/// The recorded start of a period.
#[derive(Clone, Copy)]
pub(crate) struct Onset {
    pub at: Micros,
    /// Set if its entry is a span.
    pub until: Option<Micros>,
    /// `None` for the onset in the incident's details.
    pub entry: Option<TimelineEntryId>,
    pub is_further: bool,
}

impl Onset {
    pub fn of_entry(id: TimelineEntryId, occurred: Occurred, is_further: bool) -> Self {
        let until = occurred.until.filter(|_| occurred.precision != Precision::Between);
        Self { at: occurred.at, until, entry: Some(id), is_further }
    }
}

/// Oldest first. Empty without the Onset milestone, because the first period is then unknown.
pub(crate) fn list_onsets(state: &State) -> Vec<Onset> {
    let Some(at) = onset(state) else { return Vec::new() };
    let mut onsets = vec![match find_assigned_entry(state, Milestone::Onset) {
        Some(entry) => Onset::of_entry(entry.id, entry.occurred, false),
        None => Onset { at, until: None, entry: None, is_further: false },
    }];
    let marked = list_active_entries(state).filter(|entry| entry.has_onset_mark);
    let further = marked.filter(|entry| state.is_further_onset(entry.id));
    onsets.extend(further.map(|entry| Onset::of_entry(entry.id, entry.occurred, true)));
    onsets.sort_by_key(|onset| onset.at);
    onsets.dedup_by_key(|onset| onset.at);
    onsets
}

/// The times of the Recovery entries, oldest first.
pub fn list_recoveries(state: &State) -> Vec<Micros> {
    sort_times(list_recovery_entries(state))
}

/// The entry that marks the resolution has the type Recovery too, but may be long after the impact.
pub(crate) fn list_recovery_entries(state: &State) -> impl Iterator<Item = &TimelineEntry> {
    list_active_entries(state).filter(|entry| {
        entry.entry_type == Some(EntryType::Recovery)
            && state.milestones.get(&Milestone::Resolved) != Some(&entry.id)
    })
}

pub fn is_alert(state: &State, entry: &TimelineEntry) -> bool {
    entry.kind == TimelineEntryKind::Alert || state.entry_type(entry.id) == Some(EntryType::Alert)
}

fn list_active_entries(state: &State) -> impl Iterator<Item = &TimelineEntry> {
    state.timeline_entries().filter(|entry| !state.is_retracted(entry.id))
}

fn sort_times<'a>(entries: impl Iterator<Item = &'a TimelineEntry>) -> Vec<Micros> {
    let mut times: Vec<Micros> = entries.map(|entry| entry.occurred.at).collect();
    times.sort_unstable();
    times
}

/// The periods of the [`Impact`].
pub fn list_impact_periods(state: &State) -> Vec<ImpactPeriod> {
    Impact::of(state).periods
}

/// The periods without any estimate from the episodes. Oldest first, and empty without an onset or a
/// choice. The last one has no end if the investigation was resumed after its recovery.
pub fn list_recorded_periods(state: &State) -> Vec<ImpactPeriod> {
    let recorded = list_timeline_periods(state);
    let Some(choice) = state.find_period_choice() else { return recorded };
    let later = recorded.into_iter().filter(|period| choice.stamp.at < period.began);
    choice
        .periods
        .iter()
        .map(|period| ImpactPeriod::new(period.start, Some(period.end)))
        .chain(later)
        .collect()
}

/// The time that the key chart should show. While the impact goes on, it ends where the last outage began.
pub fn find_impact_span(state: &State) -> Option<Window> {
    let periods = list_impact_periods(state);
    let (first, last) =
        periods.first().zip(periods.last()).filter(|_| !state.is_first_edition())?;
    let last_outage = || Some(state.list_lanes().list_outages().last()?.began.max(last.began));
    Some(Window { start: first.began, end: last.ended.or_else(last_outage).unwrap_or(last.began) })
}

fn list_timeline_periods(state: &State) -> Vec<ImpactPeriod> {
    let (onsets, recoveries) = (list_onsets(state), list_recoveries(state));
    let alerts = if recoveries.is_empty() || state.is_first_edition() {
        Vec::new()
    } else {
        sort_times(list_active_entries(state).filter(|entry| is_alert(state, entry)))
    };
    let mut periods = Vec::new();
    for (position, onset) in onsets.iter().enumerate() {
        let next = onsets.get(position + 1).map(|next| next.at);
        let span_end = onset.until.map(|until| next.map_or(until, |next| until.min(next)));
        let (ends, _) = split_after(&recoveries, next.unwrap_or(Micros(i64::MAX)));
        let mut began = onset.at;
        loop {
            let (_, ends) = split_after(ends, began);
            let healthy_from = ends.first().map(|first| span_end.unwrap_or(*first).max(*first));
            let again = healthy_from.and_then(|from| find_renewed_alert(&alerts, began, from));
            // If no recovery lies between the alert and the next onset, both belong to one outage,
            // so the alert starts no period.
            let again = again.filter(|at| next.is_none() || Some(at) < ends.last());
            let own_ends = ends.iter().copied().take_while(|end| again.is_none_or(|at| *end < at));
            let ended = own_ends.chain(span_end).max().filter(|end| began < *end);
            periods.push(ImpactPeriod { began, ended });
            let Some(at) = again else { break };
            began = at;
        }
    }
    if let Some(last) = periods.last_mut() {
        last.ended = last.ended.filter(|end| has_held(state, *end));
    }
    periods
}

/// The start of the period that a scan of `window` is about: the relapse for which it was repeated, or
/// else the period that began nearest to the window's start, and before its end. Without such a period, it
/// is the incident's onset. `None` for a period that only an alert has opened, because its impact began
/// some unknown time before that.
pub fn find_onset_of(state: &State, window: Window) -> Option<Micros> {
    let opening = window.start..=window.start.plus_secs(MIN_SCAN_SECS).min(window.end);
    let relapse = state.alert().and_then(|alert| alert.scanned_relapse);
    if relapse.is_some_and(|began| opening.contains(&began)) {
        return relapse;
    }
    let starts = || list_timeline_periods(state).into_iter().map(|period| period.began);
    let begun = starts().filter(|began| *began <= window.end);
    let nearest = begun.min_by_key(|began| began.0.abs_diff(window.start.0));
    let began = nearest.or_else(|| starts().next())?;
    list_onsets(state).iter().any(|onset| onset.at == began).then_some(began)
}

/// The first of the sorted `alerts` after `recovered`. If the period from `began` had no alert, an
/// alert soon after the recovery is taken to be that period's late alert, and is skipped.
fn find_renewed_alert(alerts: &[Micros], began: Micros, recovered: Micros) -> Option<Micros> {
    let was_alerted = split_after(alerts, recovered).0.last() >= Some(&began);
    let earliest = if was_alerted { recovered } else { recovered.plus_secs(MAX_ALERT_DELAY_SECS) };
    split_after(alerts, earliest).1.first().copied()
}

/// Splits sorted times into those up to `at`, and the later ones.
fn split_after(times: &[Micros], at: Micros) -> (&[Micros], &[Micros]) {
    times.split_at(times.partition_point(|time| *time <= at))
}

/// Whether the investigation was not resumed after the `recovery`, or somebody has entered it since.
pub fn has_held(state: &State, recovery: Micros) -> bool {
    let Some(relapse) = find_relapse(state) else { return true };
    let is_entered_since = |entry: &TimelineEntry| {
        let written = entry.corrected.as_ref().unwrap_or(&entry.recorded);
        entry.occurred.at == recovery && relapse.resumed.stamp.seq < written.seq
    };
    relapse.resumed.at <= recovery || list_recovery_entries(state).any(is_entered_since)
}

/// The events that add an approximate timeline entry, and mark it as a further onset. `text` is
/// Markdown.
pub fn list_further_onset_events(
    state: &State,
    at: Micros,
    text: String,
    cites: Vec<Cite>,
) -> Vec<Event> {
    let occurred = Occurred::point(at, Precision::About);
    add_further_onset(TimelineEntryId::next(&state.moments), occurred, text, cites)
}

pub(crate) fn add_further_onset(
    entry: TimelineEntryId,
    occurred: Occurred,
    text: String,
    cites: Vec<Cite>,
) -> Vec<Event> {
    let (kind, provenance) = (TimelineEntryKind::Moment, Provenance::default());
    vec![
        Event::Timeline(TimelineEvent::Added {
            moment: entry,
            occurred,
            text,
            cites,
            stream: None,
            kind,
            told: provenance,
        }),
        TimelineEvent::TypeSet { moment: entry, entry_type: Some(EntryType::Impact) }.into(),
        mark_further_onset(entry, true),
    ]
}

pub(crate) fn mark_further_onset(entry: TimelineEntryId, is_marked: bool) -> Event {
    TimelineEvent::FurtherOnsetMarked { moment: entry, is_marked }.into()
}
