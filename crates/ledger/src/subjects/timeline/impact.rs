//! Decides a person's correction of the start and the end of the [impact](crate::rules::Impact).
//!
//! It changes whatever gives those times: the onset, and the Recovery entry of the last period. An
//! estimated end gets such an entry.

use crate::decide::{Context, Decision};
use crate::id::TimelineEntryId;
use crate::model::event::{
    EntryType, Event, IncidentEvent, Occurred, Precision, Provenance, TimelineEntryKind,
    TimelineEvent,
};
use crate::model::refusal::Refusal;
use crate::model::state::{State, TimelineEntry};
use crate::rules::impact::{END_LABEL, Onset, list_onsets, list_recovery_entries};
use crate::rules::{Impact, ImpactPeriod};
use evidence::time::{Micros, Window};

/// A time that is `None` stays as it is, and so an estimate stays one.
pub(crate) fn set_times(
    context: &Context<'_>,
    began: Option<Micros>,
    ended: Option<Micros>,
) -> Result<Decision, Refusal> {
    let state = context.state;
    let (impact, onsets) = (Impact::of(state), list_onsets(state));
    check_times(context, &impact, &onsets, began, ended)?;
    let mut events = Vec::new();
    for onset in &onsets {
        let Some(entry) = onset.entry.and_then(|id| state.moments.get(&id)) else { continue };
        let is_last = onsets.last().is_some_and(|last| last.at == onset.at);
        let new_start = began.filter(|_| !onset.is_further);
        let new_end = onset.until.and(ended).filter(|_| is_last);
        if new_start.or(new_end).is_some() {
            let at = new_start.unwrap_or(onset.at);
            let until = new_end.or(onset.until).filter(|until| at < *until);
            // A span has one precision, so it stays approximate until both its ends are entered.
            let is_entered = new_start.is_some() && until == new_end;
            let precision = if is_entered { Precision::Minute } else { entry.occurred.precision };
            events.push(correct(entry, Occurred { until, ..Occurred::point(at, precision) }));
        }
    }
    if began.is_some() && onsets.iter().all(|onset| onset.is_further || onset.entry.is_none()) {
        let described = IncidentEvent::Described { title: None, onset: began, description: None };
        events.push(described.into());
    }
    events.extend(ended.into_iter().flat_map(|at| record_end(state, &impact, at)));
    if state.find_period_choice().is_some() && began.or(ended).is_some() {
        let periods = amend_choice(&impact.periods, began, ended);
        events.push(TimelineEvent::PeriodsChosen { periods }.into());
    }
    Ok(events.into())
}

fn check_times(
    context: &Context<'_>,
    impact: &Impact,
    onsets: &[Onset],
    began: Option<Micros>,
    ended: Option<Micros>,
) -> Result<(), Refusal> {
    let refuse = |why: &str, at: Micros, hint: &str| {
        Err(context.invalid(format!("{why} {} UTC", at.day_time()), hint))
    };
    if let Some(at) = began.max(ended).filter(|at| context.now < *at) {
        return refuse("a time is in the future:", at, "Give the time in UTC.");
    }
    let start = began.or(impact.start.map(|start| start.at()));
    let end = ended.or(impact.end.map(|end| end.at()));
    if let Some((start, _)) = start.zip(end).filter(|(start, end)| end <= start) {
        return refuse(
            "the impact must end after its start on",
            start,
            "Correct one of the times.",
        );
    }
    let further = onsets.iter().filter(|onset| onset.is_further).map(|onset| onset.at);
    if let Some(again) = further.min().filter(|again| Some(*again) <= began) {
        let hint = "Enter an earlier start, or correct that entry on the timeline.";
        return refuse("the impact began again on", again, hint);
    }
    if let [_, .., last] = impact.periods.as_slice()
        && ended.is_some_and(|end| end <= last.began)
    {
        let hint = "Enter a later end, or first mark that episode as unrelated.";
        return refuse("the impact began again on", last.began, hint);
    }
    Ok(())
}

/// Moves the Recovery entry that gives the end, and any other that would outlast the new one.
fn record_end(state: &State, impact: &Impact, at: Micros) -> Vec<Event> {
    let occurred = Occurred::point(at, Precision::Minute);
    let earliest = impact.end.map_or(at, |old| old.at().min(at));
    let outdated = list_recovery_entries(state).filter(|entry| earliest <= entry.occurred.at);
    let corrections: Vec<Event> = outdated.map(|entry| correct(entry, occurred)).collect();
    if !corrections.is_empty() {
        return corrections;
    }
    let entry = TimelineEntryId::next(&state.moments);
    let added = TimelineEvent::Added {
        moment: entry,
        occurred,
        text: END_LABEL.to_owned(),
        cites: Vec::new(),
        stream: None,
        kind: TimelineEntryKind::Moment,
        told: Provenance::default(),
    };
    let typed = TimelineEvent::TypeSet { moment: entry, entry_type: Some(EntryType::Recovery) };
    vec![added.into(), typed.into()]
}

fn correct(entry: &TimelineEntry, occurred: Occurred) -> Event {
    Event::Timeline(TimelineEvent::Corrected {
        moment: entry.id,
        occurred,
        text: entry.text.clone(),
        cites: entry.cites.clone(),
        kind: None,
        stream: None,
    })
}

/// Chosen periods outrank the entries, so they move too. Empty if one of them goes on.
fn amend_choice(
    periods: &[ImpactPeriod],
    began: Option<Micros>,
    ended: Option<Micros>,
) -> Vec<Window> {
    let windows = periods.iter().map(|period| period.to_window());
    let mut windows = windows.collect::<Option<Vec<Window>>>().unwrap_or_default();
    if let Some((last, ended)) = windows.last_mut().zip(ended) {
        last.end = ended;
    }
    windows.retain(|window| began < Some(window.end));
    if let Some((first, began)) = windows.first_mut().zip(began) {
        first.start = began;
    }
    windows
}
