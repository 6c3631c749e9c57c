//! The timeline as a list, including automatic entries, and its key entries.

use crate::chip::chip_of;
use crate::timeline::{TimelinePage, TimelineParams, TimelineRow, build_row, page_of};
use crate::timeline_items::trigger::add_trigger;
use crate::timeline_items::{
    Axis, Category, Item, Kind, Lanes, Revision, find_repeated_actions, find_time_bounds, items,
};
use evidence::time::Micros;
use ledger::id::{ActionId, AnyId, TimelineEntryId};
use ledger::model::actor::Names;
use ledger::model::event::{EntryType, IncidentState, Milestone, Occurred, Precision};
use ledger::model::state::{LifecycleChange, LifecycleEntry, State, TimelineEntry};
use ledger::rules::impact::END_LABEL;
use ledger::rules::retraction_impact::RetractionImpact;
use ledger::rules::steps::StepRole;
use ledger::rules::steps::rows::list_steps;
use ledger::rules::steps::trigger::{Trigger, find_step_time, list_triggers};
use ledger::rules::{
    Impact, ImpactTime, MilestoneTime, RelatedEntry, are_alike, explanations, incident_start,
    is_change, milestone_times, related_entries,
};
use ledger::text::{Prose, citations, escape_markdown, headline};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// The number of entries listed at first, and added on each request for more.
pub const PAGE_SIZE: usize = 40;
const MAX_STRIP_ENTRIES: usize = 7;
/// A key entry is named in a few words, as on a chart.
const MAX_LABEL_CHARS: usize = 48;
/// Fewer key entries are chosen if their labels are longer than this together.
const MAX_STRIP_CHARS: usize = 170;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimelineView {
    /// Its rows are replaced by `entries`.
    pub page: TimelinePage,
    /// Newest first.
    pub entries: Vec<EntryRow>,
    /// Includes the entries beyond the limit.
    pub total: usize,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntryRow {
    /// `None` for an automatic entry.
    pub id: Option<AnyId>,
    pub occurred: Occurred,
    pub recorded: Micros,
    pub category: Category,
    pub text: Prose,
    /// The original author of an imported entry; may be empty.
    pub author: String,
    pub evidence: Vec<AnyId>,
    pub milestones: Vec<Milestone>,
    pub revision: Revision,
    pub retracted: bool,
    /// Whether it is included in the post-mortem.
    pub pinned: bool,
}

impl EntryRow {
    /// The entry's time on `axis`.
    pub fn time(&self, axis: Axis) -> Occurred {
        match axis {
            Axis::Occurred => self.occurred,
            Axis::Recorded => Occurred::point(self.recorded, Precision::Minute),
        }
    }

    fn automatic(at: Micros, recorded: Micros, entry_type: EntryType, text: &str) -> Self {
        Self {
            id: None,
            occurred: Occurred::point(at, Precision::Minute),
            recorded,
            category: Category::Typed(entry_type),
            text: Prose(escape_markdown(text)),
            author: String::new(),
            evidence: Vec::new(),
            milestones: Vec::new(),
            revision: Revision::Once,
            retracted: false,
            pinned: false,
        }
    }
}

impl From<TimelineRow> for EntryRow {
    fn from(row: TimelineRow) -> Self {
        Self {
            id: Some(row.id),
            occurred: row.occurred,
            recorded: row.recorded,
            category: row.kind.into(),
            text: row.text,
            author: row.told.who,
            evidence: row.evidence,
            milestones: Vec::new(),
            revision: row.said,
            retracted: row.fallen,
            pinned: row.pinned,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StripEntry {
    /// `None` for an automatic entry.
    pub id: Option<AnyId>,
    pub occurred: Occurred,
    pub category: Category,
    pub label: String,
}

/// The items on the page, including the trigger. Retractions concern the investigation rather than the
/// affected system, so they appear only when ordering by recording time. So do the entries that repeat
/// an action, which the row of that action names.
pub fn listed_items(state: &State, names: &Names, lanes: Lanes, axis: Axis) -> Vec<Item> {
    let mut items = items(state, names, lanes, axis);
    let triggers = list_triggers(state);
    let folded = find_folded_entries(state, &triggers, axis);
    items.retain(|item| match item.id {
        AnyId::MomentId(id) => !folded.contains_key(&id),
        _ => axis == Axis::Recorded || item.kind != Kind::Retraction,
    });
    for trigger in &triggers {
        add_trigger(state, trigger, &mut items);
    }
    items.sort_by_key(|item| item.on(axis).0);
    items
}

/// The entries that are shown in the row of an action. The entry of a trigger keeps its own row.
fn find_folded_entries(
    state: &State,
    triggers: &[Trigger],
    axis: Axis,
) -> BTreeMap<TimelineEntryId, ActionId> {
    let mut folded = find_repeated_actions(state);
    folded.retain(|entry, _| {
        axis == Axis::Occurred && triggers.iter().all(|trigger| trigger.entry != Some(*entry))
    });
    folded
}

/// Names in the row of an entry or action the other records of the same event.
fn add_repeats(
    state: &State,
    row: &mut EntryRow,
    steps: &[TimedStep],
    folded: &BTreeMap<TimelineEntryId, ActionId>,
) {
    let mut entries = Vec::new();
    let mut sources = Vec::new();
    match row.id {
        Some(AnyId::MomentId(id)) if row.revision != Revision::Before => entries.push(id),
        Some(AnyId::ActionId(id)) => {
            for (&entry, _) in folded.iter().filter(|(_, action)| **action == id) {
                entries.push(entry);
                sources.push(entry.into());
                row.milestones.extend(state.list_milestones(entry));
            }
        }
        _ => {}
    }
    let repeating = steps.iter().filter(|step| step.entry.is_some_and(|id| entries.contains(&id)));
    if let Some(trigger) = repeating.clone().find(|step| step.role == StepRole::Trigger) {
        row.text = Prose(format!("{}: {}", trigger.label, row.text.0));
    }
    for source in sources.into_iter().chain(repeating.map(|step| step.source)) {
        if !row.evidence.contains(&source) {
            row.evidence.push(source);
        }
    }
}

/// Lists the newest `limit` entries of the requested range, or of all time if none is requested.
pub fn timeline_view(
    state: &State,
    names: &Names,
    items: &[Item],
    params: TimelineParams,
    limit: usize,
) -> TimelineView {
    let is_in_range = |(start, end): (Micros, Micros)| {
        params.to.is_none_or(|to| start <= to) && params.from.is_none_or(|from| end >= from)
    };
    let time_of = |entry: &EntryRow| entry.time(params.axis).at;
    // The trigger is listed with the other steps.
    let recorded =
        items.iter().rev().filter(|item| !item.is_trigger() && is_in_range(item.on(params.axis)));
    let mut automatic = automatic_entries(state, names);
    let triggers = list_triggers(state);
    let (repeating, distinct): (Vec<_>, Vec<_>) =
        list_timed_steps(state, &triggers).into_iter().partition(|step| step.entry.is_some());
    automatic.extend(distinct.into_iter().map(|step| step.row));
    automatic.retain(|entry| is_in_range((time_of(entry), time_of(entry))));
    let total = recorded.clone().count() + automatic.len();

    let recorded = recorded.take(limit).filter_map(|item| build_entry(state, item));
    let mut entries: Vec<_> = recorded.chain(automatic.into_iter().rev()).collect();
    entries.sort_by_key(|entry| Reverse(time_of(entry)));
    entries.truncate(limit);
    let folded = find_folded_entries(state, &triggers, params.axis);
    for entry in &mut entries {
        add_repeats(state, entry, &repeating, &folded);
    }

    let mut page = TimelinePage { rows: Vec::new(), ..page_of(state, items, params) };
    let impact = RetractionImpact::of(state);
    for id in entries.iter().flat_map(referenced_ids) {
        if !page.chips.contains_key(&id) {
            page.chips.extend(chip_of(state, &impact, id).map(|chip| (id, chip)));
        }
    }
    TimelineView { page, entries, total }
}

/// Selects the key entries, oldest first. In order of priority: the trigger, milestones, what the
/// explanation cites and the changes that concern it, entries that are in the post-mortem, have a title or are
/// actions, other entries that concern the explanation, changes and alerts, and the most recent.
pub fn timeline_strip(state: &State) -> Vec<StripEntry> {
    let names = Names::default();
    let (cited, related) = relate_to_explanation(state);
    let triggers = list_triggers(state);
    let is_replaced =
        |id: AnyId| triggers.iter().any(|trigger| trigger.entry.map(AnyId::from) == Some(id));
    let mut candidates = items(state, &names, Lanes::Kind, Axis::Occurred);
    candidates
        .retain(|item| item.kind != Kind::Retraction && !item.fallen && !is_replaced(item.id));
    candidates.sort_by_cached_key(|item| {
        let id = item.id;
        let score = related.iter().find(|related| AnyId::from(related.entry.id) == id);
        let priority = [
            !milestones_of(state, id).is_empty(),
            cited.contains(&id),
            state.pinned.contains(&id),
            state.title(id).is_some(),
            item.kind == Kind::Action,
        ];
        let score = score.map(|related| related.score);
        Reverse((priority, score, item.kind != Kind::Moment, item.at))
    });
    let label = |entry: &EntryRow| {
        let title = entry.id.and_then(|id| state.timeline_title(id));
        title.map_or_else(|| headline(&entry.text.0, MAX_LABEL_CHARS), Cow::into_owned)
    };
    let (mut entries, other): (Vec<_>, Vec<_>) =
        automatic_entries(state, &names).into_iter().partition(|row| !row.milestones.is_empty());
    let mut length: usize = entries.iter().map(|entry| entry.text.0.len()).sum();
    length += triggers.iter().map(|trigger| trigger.label.chars().count()).sum::<usize>();
    for entry in candidates.iter().filter_map(|item| build_entry(state, item)).chain(other) {
        let is_milestone = !entry.milestones.is_empty();
        if !is_milestone && entries.iter().any(|shown| repeats(&entry, shown)) {
            continue;
        }
        let is_essential = is_milestone || entry.id.is_some_and(|id| cited.contains(&id));
        length += label(&entry).chars().count();
        let count = entries.len() + triggers.len();
        if count >= MAX_STRIP_ENTRIES || (length > MAX_STRIP_CHARS && !is_essential) {
            break;
        }
        entries.push(entry);
    }
    entries.sort_by_key(|entry| (entry.occurred.at, entry.id));
    let summarize = |entry: EntryRow| StripEntry {
        label: label(&entry),
        id: entry.id,
        occurred: entry.occurred,
        category: entry.category,
    };
    let mut strip: Vec<StripEntry> = triggers.into_iter().map(summarize_trigger).collect();
    strip.extend(entries.into_iter().map(summarize));
    strip.sort_by_key(|entry| entry.occurred.at);
    strip
}

fn summarize_trigger(trigger: Trigger) -> StripEntry {
    StripEntry {
        id: Some(trigger.id),
        occurred: Occurred::point(trigger.at, Precision::Minute),
        category: Category::Typed(EntryType::Change),
        label: trigger.label,
    }
}

/// The items that the first explanation cites together with its key changes, and all the entries
/// that concern it. The key changes are the last one before the onset, and the most closely
/// related on each side of it.
fn relate_to_explanation(state: &State) -> (Vec<AnyId>, Vec<RelatedEntry<'_>>) {
    let Some(&best) = explanations(state).first() else { return Default::default() };
    let (related, start) = (related_entries(state, best), incident_start(state));
    let changes = |is_before: bool| {
        related.iter().filter(move |RelatedEntry { entry, .. }| {
            is_change(state, entry) && (entry.occurred.at <= start) == is_before
        })
    };
    let closest = |is_before| changes(is_before).max_by_key(|related| related.score);
    let key_changes = [changes(true).next(), closest(true), closest(false)];
    let mut cited: Vec<AnyId> = best.cites.iter().map(|cite| cite.id).collect();
    cited.extend(key_changes.into_iter().flatten().map(|related| AnyId::from(related.entry.id)));
    (cited, related)
}

/// Whether two streams recorded the same event.
fn repeats(entry: &EntryRow, other: &EntryRow) -> bool {
    entry.occurred.at.secs() == other.occurred.at.secs() && are_alike(&entry.text.0, &other.text.0)
}

fn build_entry(state: &State, item: &Item) -> Option<EntryRow> {
    let is_current = !item.fallen && item.said != Revision::Before;
    Some(EntryRow {
        category: Category::of(state, item.id, item.kind),
        milestones: if is_current { milestones_of(state, item.id) } else { Vec::new() },
        ..build_row(state, item)?.into()
    })
}

fn milestones_of(state: &State, id: AnyId) -> Vec<Milestone> {
    if let AnyId::MomentId(id) = id { state.list_milestones(id) } else { Vec::new() }
}

fn referenced_ids(entry: &EntryRow) -> impl Iterator<Item = AnyId> {
    let cited = citations(&entry.text.0).into_iter().map(|(id, _)| id);
    entry.id.into_iter().chain(entry.evidence.iter().copied()).chain(cited)
}

/// The start and the end of the impact, unless entries mark them, and every lifecycle change in the order recorded.
fn automatic_entries(state: &State, names: &Names) -> Vec<EntryRow> {
    let times = milestone_times(state);
    let unassigned = |milestone: Milestone| {
        let matches = |time: &&MilestoneTime| time.milestone == milestone && time.moment.is_none();
        times.iter().find(matches)?.at
    };
    let impact = Impact::of(state);
    let describe = |time: Option<ImpactTime>, entry_type: EntryType, text: &str| {
        let (time, opened) =
            (time.filter(|time| !time.has_entry())?, state.incident.as_ref()?.opened.at);
        let row = EntryRow::automatic(time.at(), opened.max(time.at()), entry_type, text);
        Some(EntryRow { occurred: time.occurred, ..row })
    };
    let onset = impact
        .start
        .and_then(|start| describe(Some(start), EntryType::Impact, start.name_start()))
        .map(|row| EntryRow { milestones: vec![Milestone::Onset], ..row });
    let end = describe(impact.end, EntryType::Recovery, END_LABEL);
    let changes = state.lifecycle.iter().map(|entry| {
        let milestone = entry.milestone().filter(|found| unassigned(*found) == Some(entry.at));
        let text = state.describe_lifecycle(entry, names);
        EntryRow {
            milestones: milestone.into_iter().collect(),
            ..EntryRow::automatic(entry.at, entry.stamp.at, type_of(entry, &times), &text)
        }
    });
    onset.into_iter().chain(end).chain(changes).collect()
}

/// A step of an explanation, with its place on the timeline.
struct TimedStep {
    row: EntryRow,
    role: StepRole,
    /// What its text begins with, such as `Trigger (inferred)`.
    label: String,
    /// Its finding, or else its hypothesis.
    source: AnyId,
    /// The recorded entry that it repeats.
    entry: Option<TimelineEntryId>,
}

/// Timeline rows for the steps of the explanations, except steps that repeat a recorded entry.
pub fn step_entries(state: &State) -> Vec<EntryRow> {
    let steps = list_timed_steps(state, &list_triggers(state)).into_iter();
    steps.filter(|step| step.entry.is_none()).map(|step| step.row).collect()
}

/// A step without a time appears as a discovery, at the time when its finding was recorded.
fn list_timed_steps(state: &State, triggers: &[Trigger]) -> Vec<TimedStep> {
    // A version from before the editor is rebuilt with the rows that it had.
    let is_current_edition = !state.predates_editor();
    let mut steps: Vec<TimedStep> = Vec::new();
    for hypothesis in explanations(state) {
        let Some(written) = &hypothesis.steps else { continue };
        for (step, row) in written.steps.iter().zip(list_steps(state, hypothesis)) {
            let finding = step.finding.and_then(|id| state.findings.get(&id));
            let happened = find_step_time(state, step);
            let at = happened.or(finding.map(|finding| finding.recorded.at));
            let Some(at) = at.filter(|_| !row.is_flagged) else { continue };
            let (category, verb) = match happened {
                Some(_) => (Category::Event, ""),
                None => (Category::Typed(EntryType::Investigation), " found"),
            };
            let source = step.finding.map_or(hypothesis.id.into(), AnyId::from);
            let is_same_event = |entry: &&TimelineEntry| {
                let is_onset = || state.list_milestones(entry.id).contains(&Milestone::Onset);
                entry.occurred.is_at(at)
                    && !state.is_retracted(entry.id)
                    && (are_alike(&entry.text, &row.text.0)
                        || is_current_edition && step.role == StepRole::Impact && is_onset())
            };
            let trigger = triggers.iter().find(|trigger| trigger.id == source && trigger.at == at);
            let entry = match trigger {
                Some(trigger) if is_current_edition && step.role == StepRole::Trigger => {
                    trigger.entry
                }
                _ => state.timeline_entries().find(is_same_event).map(|entry| entry.id),
            };
            let note = if step.is_inferred { " (inferred)" } else { "" };
            let label = format!("{}{verb}{note}", row.label);
            let bounds = happened.and_then(|at| find_time_bounds(state, at));
            let row = EntryRow {
                occurred: bounds.unwrap_or(Occurred::point(at, Precision::Minute)),
                text: Prose(format!("{label}: {}", row.text.0)),
                evidence: row.source.into_iter().collect(),
                category,
                ..EntryRow::automatic(at, written.stamp.at, EntryType::Impact, "")
            };
            // Two root causes may share a step.
            let is_shared = steps.iter().any(|other| {
                other.source == source
                    && other.row.occurred == row.occurred
                    && other.row.text == row.text
            });
            if !(is_shared && is_current_edition) {
                steps.push(TimedStep { row, role: step.role, label, source, entry });
            }
        }
    }
    steps
}

/// If an entry says when the incident was mitigated or resolved, the change of status only records
/// that, and is no second mitigation or recovery.
fn type_of(entry: &LifecycleEntry, times: &[MilestoneTime]) -> EntryType {
    let has_own_entry =
        times.iter().any(|time| Some(time.milestone) == entry.milestone() && time.moment.is_some());
    match entry.change {
        _ if has_own_entry => EntryType::Investigation,
        LifecycleChange::Status(IncidentState::Mitigated) => EntryType::Mitigation,
        LifecycleChange::Status(IncidentState::Resolved) => EntryType::Recovery,
        _ => EntryType::Investigation,
    }
}
