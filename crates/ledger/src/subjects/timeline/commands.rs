//! The commands about timeline entries and milestones.

use super::onset::{Candidate, name_onsets};
use super::{duplicates, onset};
use crate::access::authorization::{Rule, describe_edit};
use crate::decide::check::MAX_SENTENCE_CHARS;
use crate::decide::{Context, Decision};
use crate::id::{ActionId, TimelineEntryId};
use crate::model::actor::ActorKind;
use crate::model::command::{MAX_TIMELINE_ENTRIES, NewTimelineEntry};
use crate::model::event::{
    CitationKind, Cite, EntryType, Event, Milestone, Precision, TimelineEvent,
};
use crate::model::refusal::Refusal;
use crate::rules::find_similar;
use crate::text::one_line;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TimelineCommand {
    /// Adds timeline entries atomically, allocating IDs in order.
    Add {
        /// The timeline entries to add.
        moments: Vec<NewTimelineEntry>,
    },
    Correct {
        moment: TimelineEntryId,
        /// The complete replacement. The stream is kept if omitted. Provenance and milestones are
        /// always kept.
        anew: Box<NewTimelineEntry>,
    },
    /// Assigns a milestone to an entry.
    Name {
        milestone: Milestone,
        /// `None` clears the milestone.
        moment: Option<TimelineEntryId>,
    },
    SetType {
        moment: TimelineEntryId,
        entry_type: Option<EntryType>,
    },
    /// Hides an entry behind what it duplicates. `None` shows it again.
    Merge {
        moment: TimelineEntryId,
        original: Option<Original>,
    },
    /// Says whether an entry starts another period of impact. Unmarking the entry of the first onset
    /// clears that milestone.
    MarkFurtherOnset {
        moment: TimelineEntryId,
        is_marked: bool,
    },
}

/// What a timeline entry duplicates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Original {
    Entry(TimelineEntryId),
    Action(ActionId),
}

impl TimelineCommand {
    pub(crate) fn rule(&self) -> Rule<'_> {
        match self {
            Self::Add { moments: entries } => Rule::AddMoments(entries),
            Self::Correct { moment: entry, .. } => Rule::CorrectMoment(*entry),
            Self::Name { .. }
            | Self::SetType { .. }
            | Self::Merge { .. }
            | Self::MarkFurtherOnset { .. } => Rule::Contribute,
        }
    }

    pub(crate) fn describe(&self) -> String {
        match self {
            Self::SetType { moment: entry, .. }
            | Self::Merge { moment: entry, .. }
            | Self::MarkFurtherOnset { moment: entry, .. } => describe_edit(*entry),
            Self::Add { .. } => "adding timeline entries".to_owned(),
            Self::Correct { .. } => "correcting the timeline entry".to_owned(),
            Self::Name { milestone, .. } => {
                format!("setting the milestone \"{}\"", milestone.as_str())
            }
        }
    }

    pub(crate) fn is_allowed_while_closed(&self) -> bool {
        match self {
            Self::Correct { .. }
            | Self::Name { .. }
            | Self::SetType { .. }
            | Self::Merge { .. }
            | Self::MarkFurtherOnset { .. } => true,
            Self::Add { .. } => false,
        }
    }
}

pub(crate) fn decide(
    context: &Context<'_>,
    command: &TimelineCommand,
) -> Result<Decision, Refusal> {
    match command {
        TimelineCommand::Add { moments: entries } => add_entries(context, entries),
        TimelineCommand::Correct { moment: entry, anew: replacement } => {
            correct(context, *entry, replacement)
        }
        TimelineCommand::Name { milestone, moment: entry } => {
            assign_milestone(context, *milestone, *entry)
        }
        TimelineCommand::SetType { moment: entry, entry_type } => {
            set_type(context, *entry, *entry_type)
        }
        TimelineCommand::Merge { moment: entry, original } => {
            duplicates::merge(context, *entry, *original).map(Decision::from)
        }
        TimelineCommand::MarkFurtherOnset { moment: entry, is_marked: true } => {
            context.require_item(*entry)?;
            Ok(Vec::from_iter(onset::change_mark(context.state, *entry, true)).into())
        }
        TimelineCommand::MarkFurtherOnset { moment: entry, is_marked: false } => {
            context.require_item(*entry)?;
            Ok(onset::withdraw(context.state, *entry).into())
        }
    }
}

/// Adds all entries, or none if any is invalid.
fn add_entries(context: &Context<'_>, entries: &[NewTimelineEntry]) -> Result<Decision, Refusal> {
    if entries.is_empty() || entries.len() > MAX_TIMELINE_ENTRIES {
        let why = format!("the request has {} timeline entries", entries.len());
        return Err(context.invalid(why, format!("Add 1 to {MAX_TIMELINE_ENTRIES} at once.")));
    }
    let mut events = Vec::with_capacity(entries.len());
    let mut onsets = Vec::new();
    let mut id = TimelineEntryId::next(&context.state.moments);
    for entry in entries {
        let (text, cites) = validate(context, entry, &[])?;
        let (stream, provenance) = (entry.stream.clone(), entry.told.clone());
        events.push(Event::Timeline(TimelineEvent::Added {
            moment: id,
            occurred: entry.occurred,
            text,
            cites,
            stream,
            kind: entry.kind,
            told: provenance,
        }));
        match entry.milestone {
            Some(Milestone::Onset) => onsets.push(Candidate { id, occurred: entry.occurred }),
            Some(milestone) => {
                events.push(Event::Timeline(TimelineEvent::MilestoneNamed {
                    milestone,
                    moment: Some(id),
                    also: true,
                }));
            }
            None => {}
        }
        id = TimelineEntryId(id.0.saturating_add(1));
    }
    let hint = if let [single] = entries { warn_of_duplicate(context, single) } else { None };
    let naming = name_onsets(context.state, &onsets, id);
    events.extend(naming.events);
    let hints: Vec<String> = naming.hint.into_iter().chain(hint).collect();
    Ok(Decision { events, hint: (!hints.is_empty()).then(|| hints.join(" ")) })
}

fn warn_of_duplicate(context: &Context<'_>, new: &NewTimelineEntry) -> Option<String> {
    let original = find_similar(context.state, new.occurred, new.kind, &new.text, None)?;
    Some(format!(
        "The entry was added. It may duplicate “{}”. If so, merge them.",
        one_line(&original.text, 80)
    ))
}

/// Validates an entry and returns its trimmed text and citations. A correction may keep the
/// evidence that the entry cited `before`, even if that was retracted.
fn validate(
    context: &Context<'_>,
    new: &NewTimelineEntry,
    before: &[Cite],
) -> Result<(String, Vec<Cite>), Refusal> {
    let occurred = new.occurred;
    let text = context.text("the description", &new.text, MAX_SENTENCE_CHARS)?;
    context.optional_text("the name of the series", &new.told.series, MAX_SENTENCE_CHARS)?;
    if let Some(stream) = &new.stream {
        context.stream(stream)?;
    }
    if let Some(at) =
        [Some(occurred.at), occurred.until].into_iter().flatten().find(|at| *at > context.now)
    {
        let why = format!("{} UTC is in the future", at.day_time());
        return Err(context
            .invalid(why, "Give the time it happened, in UTC; perhaps another zone was meant."));
    }
    if occurred.until.is_some_and(|until| until < occurred.at) {
        return Err(context.invalid("it ends before it begins", "Give the earlier time first."));
    }
    if occurred.precision == Precision::Between && occurred.until.is_none() {
        return Err(context.invalid(
            "only one of its two times is given",
            "Enter the earliest and latest possible times.",
        ));
    }
    if occurred.open && occurred.until.is_some() {
        return Err(context.invalid(
            "an ongoing entry cannot have an end time",
            "Either enter an end time or mark it as ongoing.",
        ));
    }
    let mut cites = Vec::new();
    for (id, line) in &new.evidence {
        if !before.iter().any(|old| old.id == (*id).into() && old.is_evidential()) {
            context.usable_evidence(*id)?;
        }
        cites.push(Cite { id: (*id).into(), line: *line, how: CitationKind::RestsOn });
    }
    for cite in context.resolve_edit(before, &text)? {
        if !cites.iter().any(|existing: &Cite| existing.id == cite.id && existing.line == cite.line)
        {
            cites.push(cite);
        }
    }
    Ok((text, cites))
}

/// The state does not tell an agent from a person, so an agent's Recovery entry gets a mark. The
/// mark comes first, so that no state in between shows a confirmation.
fn set_type(
    context: &Context<'_>,
    id: TimelineEntryId,
    entry_type: Option<EntryType>,
) -> Result<Decision, Refusal> {
    context.require_item(id)?;
    let mut decision = Decision::default();
    if context.state.entry_type(id) == entry_type {
        return Ok(decision);
    }
    if entry_type == Some(EntryType::Recovery) && context.permit.actor().nature == ActorKind::Agent
    {
        decision.events.push(TimelineEvent::AgentRecoveryAnnounced { moment: id }.into());
    }
    decision.events.push(TimelineEvent::TypeSet { moment: id, entry_type }.into());
    Ok(decision)
}

fn correct(
    context: &Context<'_>,
    id: TimelineEntryId,
    replacement: &NewTimelineEntry,
) -> Result<Decision, Refusal> {
    let existing = context.state.moments.get(&id).ok_or_else(|| context.not_found(id.into()))?;
    context.require_active(id)?;
    let (text, cites) = validate(context, replacement, &existing.cites)?;
    let kind = Some(replacement.kind).filter(|kind| *kind != existing.kind);
    let stream =
        replacement.stream.clone().filter(|stream| existing.stream.as_ref() != Some(stream));
    let is_unchanged = existing.text == text
        && existing.occurred == replacement.occurred
        && existing.cites == cites;
    if is_unchanged && kind.is_none() && stream.is_none() {
        return Ok(Decision::default());
    }
    Ok(TimelineEvent::Corrected {
        moment: id,
        occurred: replacement.occurred,
        text,
        cites,
        kind,
        stream,
    }
    .into())
}

fn assign_milestone(
    context: &Context<'_>,
    milestone: Milestone,
    timeline_entry: Option<TimelineEntryId>,
) -> Result<Decision, Refusal> {
    if context.state.milestones.get(&milestone).copied() == timeline_entry {
        return Ok(Decision::default());
    }
    if let Some(id) = timeline_entry {
        let state = context.state;
        let entry = state.moments.get(&id).ok_or_else(|| context.not_found(id.into()))?;
        context.require_active(id)?;
        if milestone == Milestone::Onset {
            let candidate = Candidate { id, occurred: entry.occurred };
            return Ok(name_onsets(state, &[candidate], TimelineEntryId::next(&state.moments)));
        }
    }
    Ok(TimelineEvent::MilestoneNamed {
        milestone,
        moment: timeline_entry,
        also: timeline_entry.is_some(),
    }
    .into())
}
