//! Drafts the text for customers from the impact statement, the milestones and the status. The
//! summary, the cause, the timeline and the follow-ups are written for colleagues, and are left out.
//!
//! For example, with an impact statement, an onset and a change of status to Resolved:
//!
//! ```text
//! ## What happened
//! About half of all bookings failed.
//!
//! ## When
//! The problem began on 29 Dec 2026 at 03:27 UTC. We declared the incident resolved at 03:41 UTC.
//!
//! ## Current status
//! The incident is resolved.
//! ```

use super::{HEADING, find_title};
use evidence::time::Micros;
use ledger::model::authoring::SectionKey;
use ledger::model::command::ReportField;
use ledger::model::event::{IncidentState, Occurred, Part, Precision};
use ledger::model::state::{AuthoredText, Incident, Stamp, State};
use ledger::rules::drafts::{draft_impact_statement, quote_impact_findings};
use ledger::rules::impact::{Basis, MAX_LISTED_PERIODS};
use ledger::rules::retraction_impact::RetractionImpact;
use ledger::rules::{
    Impact, find_dispute, find_key_times, find_known_start, milestone_times, root_causes,
    state_since,
};
use ledger::text::citations;
use ledger::text::figure::find_figures;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// What is offered for acceptance.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CustomerDraft {
    pub title: String,
    /// Markdown.
    pub text: String,
}

impl CustomerDraft {
    pub fn of(state: &State) -> Self {
        Self { title: find_title(state).to_owned(), text: draft_for_customers(state) }
    }

    /// Changes `state` as accepting this draft would. No event is recorded.
    pub(crate) fn apply_to(self, state: &mut State) {
        let Some(incident) = &state.incident else { return };
        let stamp = Stamp { seq: state.seq, ..incident.opened.clone() };
        for (field, text) in
            [(ReportField::CustomerTitle, self.title), (ReportField::CustomerText, self.text)]
        {
            let accepted = AuthoredText { stamp: stamp.clone(), text, cites: Vec::new() };
            *state.report_field_mut(field) = Some(Arc::new(accepted));
        }
    }
}

/// Proposes a text for customers. Its citations keep later retractions visible.
pub fn draft_for_customers(state: &State) -> String {
    let Some(incident) = &state.incident else { return String::new() };
    let impact = Impact::of(state);
    let end = find_end(state, incident, &impact);
    let sections = [
        ("What happened", describe_impact(state, end)),
        ("When", describe_times(state, &impact, end)),
        ("Current status", describe_status(state, incident)),
    ];
    let filled = sections.into_iter().filter(|(_, text)| !text.is_empty());
    let parts: Vec<String> =
        filled.map(|(name, text)| format!("{HEADING}{name}\n{text}\n")).collect();
    parts.concat().trim().to_owned()
}

#[derive(Clone, Copy)]
enum End {
    /// The end of the impact.
    At(Occurred),
    /// The time of resolving, which does not say when the impact ended.
    Declared(Micros),
}

impl End {
    fn time(self) -> Micros {
        match self {
            Self::At(occurred) => occurred.at,
            Self::Declared(at) => at,
        }
    }
}

/// An incident that is being investigated has not ended, even if it once recovered.
fn find_end(state: &State, incident: &Incident, impact: &Impact) -> Option<End> {
    match (incident.state, impact.end) {
        (IncidentState::Investigating, _) | (IncidentState::Mitigated, None) => None,
        (IncidentState::Resolved, None) => state_since(state).map(End::Declared),
        (_, Some(end)) => Some(End::At(end.occurred)),
    }
}

/// A sentence for each period of impact after the first, or one that counts them. `named_day` is
/// updated to the last day that the sentences name.
fn describe_relapses(impact: &Impact, named_day: &mut Option<String>) -> Vec<String> {
    let mut write = |occurred: Occurred| {
        let earlier_day = named_day.replace(occurred.at.day());
        format_occurred(occurred, earlier_day.as_deref())
    };
    let periods = &impact.periods;
    if let Some(last) = periods.last().filter(|_| periods.len() > MAX_LISTED_PERIODS) {
        let began = write(Occurred::point(last.began, Precision::About));
        return vec![format!("It began again {} times, most recently {began}.", periods.len() - 1)];
    }
    let mut sentences = Vec::new();
    for (period, next) in periods.iter().zip(periods.iter().skip(1)) {
        let stopped = period.ended.map(|at| write(impact.date(at).occurred));
        let began = write(impact.date(next.began).occurred);
        sentences.push(match stopped {
            Some(stopped) => format!("It stopped {stopped}, and began again {began}."),
            None => format!("It began again {began}."),
        });
    }
    sentences
}

/// A statement from before the end is dated, so that its tense and numbers do not read as final.
fn describe_impact(state: &State, end: Option<End>) -> String {
    if let Some(mut typed) = state.read_section_edits(&SectionKey::IMPACT.into()).text {
        for found in find_figures(&typed).into_iter().rev() {
            typed.replace_range(found.range, "");
        }
        return typed;
    }
    if let Some(written) = state.parts.get(&Part::Impact) {
        return written.text.clone();
    }
    let Some(statement) = state.impact.last() else {
        return quote_impact(state);
    };
    if end.is_some_and(|end| statement.stamp.at < end.time()) {
        let stated = format_day_and_time(statement.stamp.at);
        return format!("As of {stated}:\n\n{}", statement.text);
    }
    statement.text.clone()
}

/// The incident's Impact findings, or else the Impact step of a hypothesis. Customers are told
/// nothing that is disputed or rests on a retracted claim.
fn quote_impact(state: &State) -> String {
    let retractions = RetractionImpact::of(state);
    let is_sound = |id| find_dispute(state, id).is_none() && retractions.for_item(id).is_none();
    let mut quotes: Vec<String> = quote_impact_findings(state).collect();
    if quotes.is_empty() {
        quotes.extend(draft_impact_statement(state));
    }
    quotes.retain(|text| citations(text).into_iter().all(|(id, _)| is_sound(id)));
    quotes.join(" ")
}

fn describe_times(state: &State, impact: &Impact, end: Option<End>) -> String {
    let alert = find_key_times(state).alert.map(|at| Occurred::point(at, Precision::Minute));
    let [_, detected, ..] = milestone_times(state);
    let marked = detected.moment.and_then(|id| state.moments.get(&id)).map(|entry| entry.occurred);
    let (verb, start) = match find_known_start(state, impact) {
        Some(start) if matches!(start.basis, Basis::Bound(_)) => {
            ("had begun", Some(start.occurred))
        }
        Some(start) => ("began", Some(start.occurred)),
        None => ("was detected", marked.or(alert)),
    };
    let began = start.map(|start| format!("The problem {verb} {}.", format_occurred(start, None)));
    let subject = if start.is_some() { "It" } else { "The problem" };
    let mut named_day = start.map(|start| start.at.day());
    let relapses = describe_relapses(impact, &mut named_day);
    let ended = end.map(|end| match end {
        End::At(occurred) => {
            format!("{subject} ended {}.", format_occurred(occurred, named_day.as_deref()))
        }
        End::Declared(at) => {
            let occurred = Occurred::point(at, Precision::Minute);
            let time = format_occurred(occurred, named_day.as_deref());
            format!("We declared the incident resolved {time}.")
        }
    });
    began.into_iter().chain(relapses).chain(ended).collect::<Vec<_>>().join(" ")
}

/// A status that will change is dated, because the accepted text stays as it is.
fn describe_status(state: &State, incident: &Incident) -> String {
    let now = format_day_and_time(state.at);
    match incident.state {
        IncidentState::Resolved => "The incident is resolved.".to_owned(),
        _ if incident.closed.is_some() => "The incident is closed.".to_owned(),
        IncidentState::Mitigated => {
            format!("As of {now}, the problem is mitigated, but not yet fully resolved.")
        }
        IncidentState::Investigating if root_causes(state).is_empty() => {
            format!("As of {now}, we are investigating.")
        }
        IncidentState::Investigating => {
            format!("As of {now}, we have identified the cause. The incident is not yet resolved.")
        }
    }
}

/// For example, `on 29 Dec 2026 at about 03:27 UTC`. A `named_day` is not repeated before a time.
fn format_occurred(occurred: Occurred, named_day: Option<&str>) -> String {
    let day = occurred.at.day();
    let about = match occurred.precision {
        Precision::Day => return format!("on {day}"),
        Precision::Between if occurred.until.is_some() => {
            return format!("{} UTC", occurred.full());
        }
        Precision::About | Precision::Between => "about ",
        Precision::Second | Precision::Minute => "",
    };
    let time = format!("at {about}{} UTC", format_minute(occurred.at));
    if named_day == Some(day.as_str()) { time } else { format!("on {day} {time}") }
}

/// For example, `03:27 UTC on 29 Dec 2026`.
fn format_day_and_time(at: Micros) -> String {
    format!("{} UTC on {}", format_minute(at), at.day())
}

fn format_minute(at: Micros) -> String {
    let minutes = at.secs().div_euclid(60);
    format!("{:02}:{:02}", minutes.div_euclid(60).rem_euclid(24), minutes.rem_euclid(60))
}
