//! The post-mortem's timeline: changes, alerts, milestones and actions.
//!
//! Every milestone, trigger, dated cause, pinned entry, cited change and action has a row, and so has
//! every entry that somebody typed or pasted. Imported entries fill what room the former leave: changes
//! before alerts before the rest, and each nearest to the onset first.
//! Other findings have no row, because when one was recorded says nothing about the incident.
//! The many relapses of an alert that flaps share one row.

use super::imports::list_imported_entries;
use super::times::TimeFormat;
use crate::account::{quote_step, tag_dispute};
use crate::format::with_citations;
use crate::model::{Tag, TagTone};
use crate::summary::{list_attempt_details, tag_action};
use crate::wording::join_sentences;
use evidence::time::Micros;
use ledger::id::{AnyId, FindingId};
use ledger::model::actor::Names;
use ledger::model::event::{
    EntryType, IncidentState, Milestone, Occurred, Precision, Profile, TimelineEntryKind,
};
use ledger::model::state::{Action, LifecycleChange, State, TimelineEntry};
use ledger::model::webhook::is_notification;
use ledger::rules::action_status::pending_actions;
use ledger::rules::impact::{
    END_LABEL, FURTHER_ONSET_LABEL, MAX_LISTED_PERIODS, list_recorded_periods,
};
use ledger::rules::steps::StepRole;
use ledger::rules::steps::rows::list_steps;
use ledger::rules::steps::trigger::{Trigger, list_triggers};
use ledger::rules::titles::StepText;
use ledger::rules::{
    Impact, ImpactTime, are_alike, are_fixes_drafted, explanations, find_known_start,
    incident_start, is_change, list_done_actions, list_fixes, list_impact_periods, root_causes,
    ruled_out_at,
};
use ledger::text::{escape_markdown, single_line};
use std::collections::BTreeMap;
use views::proof::ProofRequest;
use views::timeline_items::{is_entry_cited, list_cited_changes, repeats_action};

/// With the automatic rows, this many entries fill about half a page.
const MAX_ENTRIES: usize = 12;

pub(super) struct Row {
    /// Identifies the row to an author's choice, so it stays when the row is reworded or corrected.
    pub key: String,
    /// `None` for a trigger that has no time.
    pub occurred: Option<Occurred>,
    pub text: String,
    pub tags: Vec<Tag>,
    pub is_minor: bool,
    pub effect: Option<ProofRequest>,
}

impl Row {
    fn undated(key: impl ToString, text: String) -> Self {
        let key = key.to_string();
        Self { key, occurred: None, text, tags: Vec::new(), is_minor: false, effect: None }
    }

    fn dated(key: impl ToString, occurred: Occurred, text: String) -> Self {
        Self { occurred: Some(occurred), ..Self::undated(key, text) }
    }

    fn new(key: impl ToString, at: Micros, text: String) -> Self {
        Self::dated(key, TimeFormat::to_occurred(at), text)
    }

    fn spanning(key: impl ToString, start: Micros, end: Micros, text: String) -> Self {
        let occurred = Occurred { until: Some(end), ..Occurred::point(start, Precision::About) };
        Self::dated(key, occurred, text)
    }

    pub fn at(&self) -> Option<Micros> {
        self.occurred.map(|occurred| occurred.at)
    }
}

/// What the timeline has unless an author chooses otherwise.
pub(super) struct Proposal<'a> {
    pub rows: Vec<Row>,
    /// The entries that got no row, the most important first.
    pub omitted: Vec<&'a TimelineEntry>,
}

pub(super) fn propose_rows(state: &State, profile: Profile) -> Proposal<'_> {
    let triggers = list_triggers(state);
    let Selection { entries, omitted } = select_entries(state, &triggers);
    let mut rows = list_undated_triggers(state);
    rows.extend(entries.into_iter().map(|entry| describe_entry(state, &triggers, entry)));
    let unlisted = triggers.iter().filter(|trigger| trigger.entry.is_none());
    rows.extend(unlisted.filter_map(|trigger| describe_unlisted_trigger(state, trigger)));
    rows.extend(list_actions(state, profile));
    if !state.is_first_edition() {
        rows.extend(list_scanned_changes(state, &triggers));
        add_causes(state, &mut rows);
        rows.extend(list_approvals(state));
    }
    rows.extend(summarize_relapses(state));
    rows.extend(list_impact_rows(state));
    rows.extend(list_automatic_rows(state));
    number_equal_keys(&mut rows);
    Proposal { rows, omitted }
}

/// Tells apart rows that have no ID of their own, such as two changes within one second.
fn number_equal_keys(rows: &mut [Row]) {
    let mut counts = BTreeMap::<String, usize>::new();
    for row in rows {
        let count = counts.entry(row.key.clone()).or_default();
        *count += 1;
        if *count > 1 {
            row.key = format!("{}-{count}", row.key);
        }
    }
}

fn list_undated_triggers(state: &State) -> Vec<Row> {
    let mut rows = Vec::new();
    for cause in explanations(state) {
        for (step, row) in state.steps(cause.id).iter().zip(list_steps(state, cause)) {
            if step.is_undated_trigger(state) && !row.is_flagged {
                let key = format!("trigger-{}", step.finding.map_or(cause.id.into(), AnyId::from));
                let tags = tag_trigger(state, step.finding);
                rows.push(Row { tags, ..Row::undated(key, quote_step(state, step, &row)) });
            }
        }
    }
    rows
}

struct Selection<'a> {
    entries: Vec<&'a TimelineEntry>,
    omitted: Vec<&'a TimelineEntry>,
}

fn select_entries<'a>(state: &'a State, triggers: &[Trigger]) -> Selection<'a> {
    let mut periods = list_recorded_periods(state);
    if periods.len() > MAX_LISTED_PERIODS {
        periods.clear();
    }
    let are_relapses_summarized = summarize_relapses(state).is_some();
    let is_summarized =
        |entry: &TimelineEntry| are_relapses_summarized && state.is_further_onset(entry.id);
    let is_required = |entry: &&TimelineEntry| {
        let needs_row =
            |milestone: &Milestone| *milestone != Milestone::Onset || !is_summarized(entry);
        state.pinned.contains(&entry.id.into())
            || state.list_milestones(entry.id).iter().any(needs_row)
            || periods.iter().skip(1).any(|period| period.began == entry.occurred.at)
            || triggers.iter().any(|trigger| trigger.entry == Some(entry.id))
            || state.entry_type(entry.id) == Some(EntryType::Recovery)
            || !state.is_first_edition() && is_change(state, entry) && is_entry_cited(state, entry)
    };
    let current = state.timeline_entries().filter(|entry| !state.is_retracted(entry.id));
    let actions = list_done_actions(state);
    let distinct = current.filter(|entry| !repeats_an_action(state, &actions, entry));
    let (mut entries, mut others): (Vec<&TimelineEntry>, Vec<&TimelineEntry>) =
        distinct.partition(is_required);
    if !state.predates_editor() {
        let set_aside = state.list_set_aside_entries();
        others.retain(|entry| !set_aside.contains(&entry.id));
    }

    // Before an author could leave rows out, written entries had to fit into the room too.
    let imported_ids = list_imported_entries(state);
    let (written, others): (Vec<_>, Vec<_>) = others.into_iter().partition(|entry| {
        !state.predates_editor() && !imported_ids.contains(&entry.id) && !is_summarized(entry)
    });

    // Imported chat messages and log lines are left out until someone pins them or sets their entry
    // type.
    let (mut others, imported): (Vec<_>, Vec<_>) = others.into_iter().partition(|entry| {
        entry.told.is_empty()
            || entry.kind != TimelineEntryKind::Moment
            || state.entry_type(entry.id).is_some()
    });
    let start = incident_start(state);
    others.sort_by_key(|entry| {
        let distance = entry.occurred.at.0.abs_diff(start.0);
        (!is_change(state, entry), entry.kind != TimelineEntryKind::Alert, distance)
    });
    let room = MAX_ENTRIES.saturating_sub(entries.len());
    // Counting a single entry would take as much room as showing it.
    let mut omitted = if others.len() > room + 1 { others.split_off(room) } else { Vec::new() };
    omitted.extend(imported);
    entries.extend(written.into_iter().chain(others));
    Selection { entries, omitted }
}

/// One row from the first relapse to the last. `None` while each can have its own.
fn summarize_relapses(state: &State) -> Option<Row> {
    let periods = list_impact_periods(state);
    let [_, first, .., last] = periods.as_slice() else { return None };
    let text = format!("**{FURTHER_ONSET_LABEL} {} times**", periods.len() - 1);
    let row = Row::spanning("relapses", first.began, last.began, text);
    (periods.len() > MAX_LISTED_PERIODS).then_some(row)
}

/// A milestone's entry keeps its row, so that the milestone has one.
fn repeats_an_action(state: &State, actions: &[&Action], entry: &TimelineEntry) -> bool {
    state.list_milestones(entry.id).is_empty()
        && actions.iter().any(|action| repeats_action(entry, action))
}

pub(super) fn describe_entry(state: &State, triggers: &[Trigger], entry: &TimelineEntry) -> Row {
    let mut tags = Vec::new();
    let trigger = triggers.iter().find(|trigger| trigger.entry == Some(entry.id));
    if let Some(trigger) = trigger {
        let finding = if let AnyId::FindingId(id) = trigger.id { Some(id) } else { None };
        tags = tag_trigger(state, finding);
    }
    let is_ruled_out = trigger.is_none() && is_ruled_out(state, entry);
    if is_ruled_out {
        tags.push(Tag::new("Ruled out", TagTone::Neutral));
    }
    for milestone in state.list_milestones(entry.id) {
        let is_further = milestone == Milestone::Onset && state.is_further_onset(entry.id);
        let label = if is_further { FURTHER_ONSET_LABEL } else { milestone.label() };
        tags.push(Tag::new(label, TagTone::Neutral));
    }
    if state.entry_type(entry.id) == Some(EntryType::Recovery) {
        tags.push(Tag::new("Recovery", TagTone::Good));
    }
    // "Ongoing" would be out of date by the time the report is read.
    let occurred = Some(Occurred { open: false, ..entry.occurred });
    Row {
        occurred,
        tags,
        is_minor: is_ruled_out,
        ..Row::undated(entry.id, word_entry(state, entry))
    }
}

/// The webhook's entries end with the alert's labels. A row keeps only those that tell it from
/// other alerts with the same summary.
fn word_entry(state: &State, entry: &TimelineEntry) -> String {
    let is_from_webhook = entry
        .cites
        .iter()
        .any(|cite| matches!(cite.id, AnyId::EvidenceId(id) if is_notification(state, id)));
    // The webhook corrects an entry too, when it adds the alert's end.
    let is_edited =
        entry.earlier.iter().any(|(.., text)| *text != entry.text || state.is_first_edition());
    if !is_from_webhook || is_edited {
        return with_citations(&entry.text, &entry.cites);
    }
    let Some((summary, labels)) = split_labels(&entry.text) else {
        return single_line(&entry.text);
    };
    let alike = state.timeline_entries().filter_map(|other| split_labels(&other.text));
    let others: Vec<_> =
        alike.filter(|(other, _)| *other == summary).map(|(_, labels)| labels).collect();
    let is_shared =
        |label: &str| others.iter().all(|other| other.split(", ").any(|known| known == label));
    let own: Vec<_> = labels.split(", ").filter(|label| !is_shared(label)).collect();
    if own.is_empty() || state.predates_editor() {
        single_line(summary)
    } else {
        single_line(&format!("{summary} ({})", own.join(", ")))
    }
}

/// Splits the entry of an alert that has a summary into that summary and the alert's labels.
fn split_labels(text: &str) -> Option<(&str, &str)> {
    text.strip_suffix(')')?.rsplit_once(" (").filter(|(summary, _)| summary.contains(": "))
}

/// Whether it is a change, and all the hypotheses that cite it were ruled out.
fn is_ruled_out(state: &State, entry: &TimelineEntry) -> bool {
    let id = AnyId::from(entry.id);
    let mut citing = (state.hypotheses.values())
        .filter(|hypothesis| hypothesis.cites.iter().any(|cite| cite.id == id))
        .peekable();
    is_change(state, entry)
        && citing.peek().is_some()
        && citing.all(|hypothesis| ruled_out_at(state, hypothesis).is_some())
}

fn tag_trigger(state: &State, finding: Option<FindingId>) -> Vec<Tag> {
    let role = if root_causes(state).is_empty() {
        Tag::new("Suspected trigger", TagTone::Doubtful)
    } else {
        Tag::new("Trigger", TagTone::Bad)
    };
    std::iter::once(role).chain(tag_dispute(state, finding)).collect()
}

fn describe_unlisted_trigger(state: &State, trigger: &Trigger) -> Option<Row> {
    let mut steps = explanations(state).into_iter().flat_map(|cause| state.steps(cause.id));
    let step = steps.find(|step| {
        let is_same_finding = step.finding.is_none_or(|id| AnyId::from(id) == trigger.id);
        step.role == StepRole::Trigger
            && is_same_finding
            && step.at.is_none_or(|at| at == trigger.at)
    })?;
    let text = single_line(&StepText::of(state, &step)?.text);
    let key = format!("trigger-{}", trigger.id);
    let row = Row::dated(key, TimeFormat::date_step(state, trigger.at), text);
    Some(Row { tags: tag_trigger(state, step.finding), ..row })
}

/// Adds the Cause steps that have a time, unless a row already says the same.
fn add_causes(state: &State, rows: &mut Vec<Row>) {
    for cause in explanations(state) {
        for (step, shown) in state.steps(cause.id).iter().zip(list_steps(state, cause)) {
            let Some(at) = step.at else { continue };
            let text = quote_step(state, step, &shown);
            let is_same = |row: &Row| {
                row.occurred.is_some_and(|time| time.is_at(at)) && are_alike(&row.text, &text)
            };
            if step.role != StepRole::Cause || shown.is_flagged || rows.iter().any(is_same) {
                continue;
            }
            let role = if root_causes(state).is_empty() || step.is_inferred {
                Tag::new("Suspected cause", TagTone::Doubtful)
            } else {
                Tag::new("Cause", TagTone::Bad)
            };
            let tags = std::iter::once(role).chain(tag_dispute(state, step.finding)).collect();
            let key = format!("cause-{}", step.finding.map_or(cause.id.into(), AnyId::from));
            rows.push(Row { tags, ..Row::dated(key, TimeFormat::date_step(state, at), text) });
        }
    }
}

fn list_actions(state: &State, profile: Profile) -> Vec<Row> {
    let fixes = list_fixes(state);
    let describe = |action: &Action| {
        let text = format!("{} ({})", single_line(&action.text), action.id);
        let mut row = Row::new(action.id, action.done.as_ref()?.at, text);
        if fixes.iter().all(|fix| fix.id != action.id) {
            row.text = join_sentences(
                [row.text].into_iter().chain(list_attempt_details(state, action, profile)),
            );
        } else if are_fixes_drafted(state) {
            row.tags.push(Tag::new("Fix, not confirmed", TagTone::Doubtful));
        } else {
            row.tags.push(Tag::new("Fix", TagTone::Good));
        }
        row.tags.push(tag_action(state, action));
        if action.measured.is_some() {
            row.effect = Some(ProofRequest::Effect(action.id));
        }
        Some(row)
    };
    list_done_actions(state).into_iter().filter_map(describe).collect()
}

fn list_scanned_changes(state: &State, triggers: &[Trigger]) -> Vec<Row> {
    let changes = list_cited_changes(state).into_iter().filter_map(|change| {
        let at = change.occurred.find_latest_start();
        let is_trigger = |trigger: &Trigger| trigger.is_same_change(state, at, &change.text);
        let is_distinct = !triggers.iter().any(is_trigger);
        is_distinct
            .then(|| Row::dated(format!("change-{}", at.secs()), change.occurred, change.text))
    });
    changes.collect()
}

/// An action that is done has its own row, and nobody reviewed one that was added as a to-do.
fn list_approvals(state: &State) -> impl Iterator<Item = Row> {
    pending_actions(state).filter(|action| !action.is_added_as_to_do()).filter_map(|action| {
        let (approval, ..) = action.decided.as_ref()?;
        Some(Row::new(
            format!("approval-{}", action.id),
            approval.at,
            format!("Approved: {} ({})", single_line(&action.text), action.id),
        ))
    })
}

/// The start, the pauses and the end of the impact, as far as no entry gives them.
fn list_impact_rows(state: &State) -> Vec<Row> {
    let impact = Impact::of(state);
    let describe = |key: &str, label: &str, time: Option<ImpactTime>| {
        let time = time.filter(|time| !time.has_entry())?;
        let basis = time.basis.explain().map(|text| format!(" ({text})")).unwrap_or_default();
        Some(Row::dated(key, time.occurred, format!("**{label}**{basis}")))
    };
    let start = find_known_start(state, &impact)
        .and_then(|start| describe("onset", start.name_start(), Some(start)));
    let periods = &impact.periods;
    let pauses = periods.iter().zip(periods.iter().skip(1)).filter_map(|(period, next)| {
        let stop = period.ended.filter(|stop| !impact.date(*stop).has_entry())?;
        let (key, text) = (format!("pause-{}", stop.secs()), "**The impact paused**".to_owned());
        (periods.len() <= MAX_LISTED_PERIODS).then(|| Row::spanning(key, stop, next.began, text))
    });
    start.into_iter().chain(pauses).chain(describe("impact-end", END_LABEL, impact.end)).collect()
}

/// An alert that has no entry, and the decisions that changed the incident's status.
fn list_automatic_rows(state: &State) -> Vec<Row> {
    let mut rows = Vec::new();
    if let Some(alert) = state.find_fired_alert()
        && !state.timeline_entries().any(|entry| entry.occurred.at.secs() == alert.started.secs())
    {
        rows.push(Row::new(
            "alert",
            alert.started,
            format!("Alert {}", escape_markdown(&alert.name)),
        ));
    }
    let marks = root_causes(state).into_iter().filter_map(|cause| Some(cause.cause.as_ref()?.0.at));
    rows.extend(marks.min().map(|at| Row::new("root-cause", at, "Root cause marked".to_owned())));
    for entry in &state.lifecycle {
        let text = match entry.change {
            LifecycleChange::Status(IncidentState::Investigating)
            | LifecycleChange::Severity(_) => entry.describe(&Names::default()),
            // An entry that marks the milestone says when it really happened.
            LifecycleChange::Status(_) => match entry.milestone() {
                Some(milestone) if !state.milestones.contains_key(&milestone) => {
                    format!("**Marked as {}**", milestone.as_str())
                }
                _ => continue,
            },
            _ => continue,
        };
        rows.push(Row::new(format!("status-{}", entry.stamp.seq), entry.at, text));
    }
    rows
}
