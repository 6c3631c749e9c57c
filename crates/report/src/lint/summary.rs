//! Words the open points for the appendix, whose reader cannot open the items that they are about.
//!
//! The editor lists every point, so that each can be resolved. Here, an item has one line with the
//! start of its text, and the follow-ups are counted. For example, a wrong number and a
//! relative time make the line `The impact has numbers that differ from its evidence: 705; it says
//! "today", which depends on when it is read.`

use super::{Lint, WordingFault, list_gaps, name_place};
use crate::references::summarize_item;
use crate::unmatched::CheckedSection;
use crate::{Doubt, NumberPoints};
use ledger::id::AnyId;
use ledger::model::event::{IncidentState, Milestone};
use ledger::model::publication::Place;
use ledger::model::state::{FollowUp, State};
use ledger::text::{escape_markdown, one_line};

/// Enough to recognize an item, on one printed line with its point.
const MAX_EXCERPT_CHARS: usize = 70;

/// Plain text: first the sections, then the items in the order of their IDs.
pub(crate) fn list_open_points(
    state: &State,
    lints: &[Lint],
    numbers: &NumberPoints,
) -> Vec<String> {
    let mut points = Points::default();
    for point in &numbers.unmatched {
        let numbers = point.numbers.join(", ");
        points.add(point.place, format!("has numbers that differ from its evidence: {numbers}"));
    }
    for point in &numbers.reported {
        points.add(point.place, "has numbers that are reported, not verified".to_owned());
    }
    let is_resolved =
        state.incident.as_ref().is_some_and(|incident| incident.state == IncidentState::Resolved);
    let mut general = list_gaps(state);
    for lint in lints {
        match (lint, find_place(lint)) {
            (Lint::FollowUpLacks { .. }, _) => {}
            // Many incidents are resolved without being mitigated first.
            (Lint::NoMoment(Milestone::Mitigated), _) if is_resolved => {}
            (_, Some(place)) => points.add(place, describe_fault(lint, place)),
            (_, None) => general.push(format!("{}.", lint.message())),
        }
    }
    points.0.sort_by_key(|(place, _)| if let Place::Thing(id) = place { Some(*id) } else { None });
    let lines = points.0.iter().map(|(place, faults)| write_line(state, *place, faults));
    let typed = numbers.sections.iter().map(write_section_line);
    typed.chain(lines).chain(general).chain(count_unplanned_follow_ups(state)).collect()
}

/// What is open at each place, as the rest of a sentence about it.
#[derive(Default)]
struct Points(Vec<(Place, Vec<String>)>);

impl Points {
    fn add(&mut self, place: Place, fault: String) {
        match self.0.iter_mut().find(|(known, _)| *known == place) {
            Some((_, faults)) if faults.contains(&fault) => {}
            Some((_, faults)) => faults.push(fault),
            None => self.0.push((place, vec![fault])),
        }
    }
}

fn find_place(lint: &Lint) -> Option<Place> {
    match lint {
        Lint::RelativeTime { place, .. } | Lint::TextRestsOnFallen(place) => Some(*place),
        _ => lint.target().map(Place::Thing),
    }
}

fn describe_fault(lint: &Lint, place: Place) -> String {
    // Every message starts with its place.
    let message = lint.message();
    let fault = message.trim_start_matches(&name_place(place)).trim_start();
    // The ledger knows that a cited result is zero, but not that the finding's text is about it.
    match fault.strip_prefix("relies on") {
        Some(zero) => format!("cites{zero}"),
        None => fault.to_owned(),
    }
}

fn write_section_line(section: &CheckedSection) -> String {
    let mut faults = section.describe_numbers();
    faults.extend(section.wording.iter().map(WordingFault::describe));
    format!("{} {}.", section.label, faults.join("; it "))
}

fn write_line(state: &State, place: Place, faults: &[String]) -> String {
    let faults = faults.join("; it ");
    let Place::Thing(id) = place else { return format!("{} {faults}.", name_place(place)) };
    let sentence = format!("{} {id} {faults}.", id.name_kind());
    match find_excerpt(state, id) {
        Some(excerpt) => format!("{sentence} “{excerpt}”"),
        None => sentence,
    }
}

/// Without the marks on its numbers, which the point itself explains.
fn find_excerpt(state: &State, id: AnyId) -> Option<String> {
    let mut text = summarize_item(state, id, usize::MAX)?;
    for doubt in [Doubt::Absent, Doubt::Reported] {
        text = text.replace(&format!(" ({})", doubt.label()), "");
    }
    Some(one_line(&escape_markdown(&text), MAX_EXCERPT_CHARS))
}

/// A missing ticket or claim matters only to the editor.
fn count_unplanned_follow_ups(state: &State) -> Vec<String> {
    let open = || state.follow_ups.values().filter(|follow_up| follow_up.closed.is_none());
    let count = |lacks: fn(&FollowUp) -> bool| open().filter(|follow_up| lacks(follow_up)).count();
    let counts = [
        ("owner", count(|follow_up| follow_up.owner.is_empty())),
        ("due date", count(|follow_up| follow_up.due.is_none())),
    ];
    let describe = |(field, count)| match count {
        0 => None,
        1 => Some(format!("One open follow-up has no {field}.")),
        _ => Some(format!("{count} open follow-ups have no {field}.")),
    };
    counts.into_iter().filter_map(describe).collect()
}
