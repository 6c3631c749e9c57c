//! What the versions that earlier releases published contain, and today's report does not. Their
//! readers have signed these words, so they must not be reworded.

use super::earlier_evidence::prove_findings;
use crate::Block;
use crate::account::quote_step;
use crate::format::DEPENDENCY_FLAG;
use crate::model::{Placement, ReportSection};
use crate::sections::{prose, section, table};
use crate::timeline::{active_entries, format_minute, is_pinned, sort_rows};
use evidence::display::format_duration;
use evidence::time::Micros;
use ledger::model::actor::Names;
use ledger::model::command::ReportField;
use ledger::model::event::{IncidentState, Milestone, Occurred, Part, Precision, Profile};
use ledger::model::publication::{Appendix, section_text};
use ledger::model::state::{Incident, State, TimelineEntry};
use ledger::rules::steps::rows::list_steps;
use ledger::rules::{explanations, milestone_times, state_since};
use ledger::text::{escape_markdown, single_line};
use views::timeline_items::format_occurred;

const SUMMARY: &str = "earlier-summary";
/// How many pinned entries those releases listed between the milestones.
const MAX_HIGHLIGHTS: usize = 6;

pub(super) fn list_sections(
    state: &State,
    names: &Names,
    profile: Profile,
    appendices: &[Appendix],
) -> Vec<ReportSection> {
    let sections = match profile {
        Profile::Internal if appendices.contains(&Appendix::Findings) => {
            return vec![prove_findings(state, names)];
        }
        Profile::Internal => Vec::new(),
        Profile::Management => vec![
            section(SUMMARY, "Summary", list_summary(state)),
            section("steps", "How it happened", list_written_steps(state)),
            section("key-times", "Key times", list_key_times(state)),
        ],
        Profile::Customer => vec![section("durations", "Key figures", list_durations(state))],
    };
    let filled = sections.into_iter().filter(|section| !section.blocks.is_empty());
    filled.map(|section| ReportSection::from_blocks(section, Placement::PageOne)).collect()
}

/// Removes the restored summary if today's page one has the very same text.
pub(super) fn remove_repeated_summary(sections: &mut Vec<ReportSection>) {
    let Some(index) = sections.iter().position(|section| section.anchor == SUMMARY) else { return };
    let summary = sections.remove(index);
    let stated: Vec<_> = sections.iter().flat_map(ReportSection::texts).collect();
    if !summary.texts().into_iter().all(|text| stated.contains(&text)) {
        sections.insert(index, summary);
    }
}

/// The fact that dated a version for customers.
pub(super) fn describe_onset(state: &State) -> Option<(String, String)> {
    let [onset, ..] = milestone_times(state);
    let (label, at) = match onset.at {
        Some(at) => ("Impact began", at),
        None => ("Opened", state.incident.as_ref()?.opened.at),
    };
    let basis = state.qualify_onset().map(|basis| format!(" ({basis})")).unwrap_or_default();
    Some((label.to_owned(), Occurred::point(at, Precision::Minute).full() + &basis))
}

pub(super) fn draft_for_customers(state: &State, incident: &Incident) -> String {
    let written = |part: Part| state.parts.get(&part).map_or("", |written| written.text.as_str());
    let stated = |field: ReportField| state.report_text(field).unwrap_or_default();
    let follow_ups = state.follow_ups.values().filter_map(|follow_up| {
        let status = match follow_up.closed {
            None => "Planned",
            Some((_, true, _)) => "Done",
            Some((_, false, _)) => return None,
        };
        Some(format!("\n- {status}: {}", single_line(&follow_up.text)))
    });
    let follow_ups: String = follow_ups.collect();
    let sections = [
        ("Summary", summarize(state, incident)),
        ("Impact", section_text(state, Part::Impact).unwrap_or_default().into()),
        ("Root cause", stated(ReportField::RootCause).into()),
        ("Resolution", stated(ReportField::Resolution).into()),
        ("What happened", written(Part::WhatHappened).into()),
        ("Timeline", list_public_entries(state).join("\n")),
        ("Follow-ups", format!("{}{follow_ups}", written(Part::FollowUps))),
    ];
    sections.map(|(name, text)| format!("\n## {name}\n{text}\n")).concat().trim().to_owned()
}

/// A status update from before the resolution is dated, so that it does not read as current.
fn summarize(state: &State, incident: &Incident) -> String {
    if let Some(written) = state.parts.get(&Part::Summary) {
        return written.text.clone();
    }
    let Some(update) = state.stand.last() else { return String::new() };
    let is_outdated =
        incident.state == IncidentState::Resolved && update.stamp.at < incident.state_since;
    match state_since(state) {
        Some(resolved) if is_outdated => format!(
            "The incident was resolved on {}. The last status update, on {}, said:\n\n{}",
            resolved.short(),
            update.stamp.at.short(),
            update.text
        ),
        _ => update.text.clone(),
    }
}

fn list_summary(state: &State) -> Vec<Block> {
    let Some(incident) = &state.incident else { return Vec::new() };
    let texts = [summarize(state, incident), incident.description.clone()];
    texts.into_iter().find(|text| !text.is_empty()).map(prose).into_iter().collect()
}

/// The sentences of the steps, without their proofs.
fn list_written_steps(state: &State) -> Vec<Block> {
    let mut blocks = Vec::new();
    for cause in explanations(state) {
        let steps = state.steps(cause.id).into_iter().zip(list_steps(state, cause));
        let rows = steps.map(|(step, row)| {
            let remark = match (row.is_flagged, row.evidence.is_empty()) {
                _ if row.is_retracted => " **Retracted.**".to_owned(),
                (true, _) => format!(" {DEPENDENCY_FLAG}"),
                _ if row.is_inferred => " *Inferred.*".to_owned(),
                (false, true) => " *No evidence yet.*".to_owned(),
                (false, false) => String::new(),
            };
            let time = row.occurred.map(Occurred::short).unwrap_or_default();
            [format!("**{}**", row.label), time, quote_step(state, &step, &row) + &remark]
        });
        blocks.extend(table(["Step", "Time", "What happened"], rows.collect()));
    }
    blocks
}

/// The pinned entries and the milestones.
fn list_public_entries(state: &State) -> Vec<String> {
    let chosen =
        active_entries(state).filter(|entry| is_pinned(state, entry) || is_milestone(state, entry));
    let describe = |entry: &TimelineEntry| {
        let time = format_occurred(state, entry.occurred);
        format!("- {time}: {} ({})", single_line(&entry.text), entry.id)
    };
    let mut rows: Vec<_> = chosen.map(|entry| (entry.occurred.at, describe(entry))).collect();
    for time in milestone_times(state).iter().filter(|time| time.moment.is_none()) {
        let label = time.milestone.label();
        rows.extend(time.at.map(|at| (at, format!("- {}: {label}", format_minute(at)))));
    }
    sort_rows(rows)
}

/// The milestones and a few pinned entries, with the time since the onset.
fn list_key_times(state: &State) -> Vec<Block> {
    let milestones @ [onset, ..] = milestone_times(state);
    let row = |at: Micros, time: String, event: String| {
        let elapsed = onset
            .at
            .filter(|onset| *onset < at)
            .map(|onset| format_duration(at.0.saturating_sub(onset.0)));
        (at, [event, time, elapsed.unwrap_or_default()])
    };
    let reached = milestones.iter().filter_map(|time| {
        let entry = time.moment.and_then(|id| state.moments.get(&id));
        let text = entry.map_or(format_minute(time.at?), |entry| {
            Occurred { open: false, ..entry.occurred }.short()
        });
        Some(row(time.at?, text, format!("**{}**", time.milestone.label())))
    });
    let mut pinned: Vec<_> = active_entries(state)
        .filter(|entry| is_pinned(state, entry) && !is_milestone(state, entry))
        .collect();
    pinned.sort_by_key(|entry| state.title(entry.id).is_none());
    let highlights = pinned.into_iter().take(MAX_HIGHLIGHTS).map(|entry| {
        let title = state.timeline_title(entry.id.into());
        let text = title.as_deref().map_or_else(|| single_line(&entry.text), escape_markdown);
        row(entry.occurred.at, format_occurred(state, entry.occurred), text)
    });
    table(["Event", "Time", "Since impact began"], sort_rows(reached.chain(highlights).collect()))
}

/// The times to mitigate, to resolve and to detect.
fn list_durations(state: &State) -> Vec<Block> {
    let times = milestone_times(state);
    let time_of = |wanted| times.iter().find(|time| time.milestone == wanted)?.at;
    let duration = |(milestone, verb): (Milestone, &str)| {
        let (start, basis) = match time_of(Milestone::Onset) {
            Some(onset) => (onset, ""),
            None => (state.incident.as_ref()?.opened.at, " after opening"),
        };
        // An onset that was taken from the alert says nothing about the time to detect.
        let least = if milestone == Milestone::Detected { 1_000_000 } else { 0 };
        let micros =
            time_of(milestone)?.0.checked_sub(start.0).filter(|micros| *micros >= least)?;
        Some([format!("Time to {verb}{basis}"), format_duration(micros)])
    };
    let wanted = [
        (Milestone::Mitigated, "mitigate"),
        (Milestone::Resolved, "resolve"),
        (Milestone::Detected, "detect"),
    ];
    // An incident that was resolved in one step has no separate mitigation.
    let skipped = usize::from(time_of(Milestone::Mitigated) == time_of(Milestone::Resolved));
    table(["Measure", "Value"], wanted.into_iter().skip(skipped).filter_map(duration).collect())
}

fn is_milestone(state: &State, entry: &TimelineEntry) -> bool {
    state.milestones.values().any(|id| *id == entry.id)
}
