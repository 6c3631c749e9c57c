//! The commands about the post-mortem and its follow-ups.

use super::{PRIORITY, editor, fields};
use crate::access::authorization::{EDITING_INCIDENT, Rule, describe_edit};
use crate::decide::check::{
    MAX_PARAGRAPH_CHARS, MAX_SENTENCE_CHARS, MAX_TITLE_CHARS, is_unchanged, list_cites,
};
use crate::decide::{Context, Decision};
use crate::id::{AnyId, FollowUpId};
use crate::model::authoring::{ReportEdit, SuggestedChange};
use crate::model::event::{Event, Part, Profile, ReportEvent};
use crate::model::publication::{Appendix, EDITION};
use crate::model::refusal::Refusal;
use crate::model::state::{FollowUp, State};
use evidence::time::Micros;

pub use super::ReportField;

/// A shorter name would match inside too many words.
const MIN_ALIASED_NAME_CHARS: usize = 2;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReportCommand {
    /// Writes the text of a section.
    Write {
        part: Part,
        /// If empty, the section has only generated content.
        text: String,
    },
    /// Includes an item in the post-mortem, or removes it.
    Pin {
        id: AnyId,
        pinned: bool,
    },
    /// Sets the replacement for a name in external documents.
    SetAlias {
        name: String,
        /// An empty string removes the alias.
        alias: String,
    },
    Publish {
        profile: Profile,
        /// The changes since the previous version.
        why: String,
    },
    /// Signs off on a published version.
    Sign {
        version: u32,
    },
    Edit(ReportEdit),
    Suggest(SuggestedChange),
    /// An empty text clears the field.
    SetField {
        field: ReportField,
        text: String,
    },
    /// Chooses the appendices of the version that is published next.
    ChooseAppendices(Vec<Appendix>),
    FollowUp(FollowUpCommand),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FollowUpCommand {
    Record {
        text: String,
        /// The claim that this follow-up addresses.
        answers: Option<AnyId>,
        /// May be empty.
        owner: String,
        due: Option<Micros>,
        /// Ticket URL. May be empty.
        ticket: String,
    },
    Assign {
        follow_up: FollowUpId,
        /// May be empty.
        owner: String,
        due: Option<Micros>,
        /// Ticket URL. May be empty.
        ticket: String,
    },
    /// An empty priority clears it.
    Prioritize { follow_up: FollowUpId, priority: String },
    Close {
        follow_up: FollowUpId,
        /// `false` means abandoned, which requires a reason.
        done: bool,
        why: String,
    },
}

fn describe_follow_up(command: &FollowUpCommand) -> String {
    match command {
        FollowUpCommand::Record { .. } => "recording a follow-up".to_owned(),
        FollowUpCommand::Assign { follow_up, .. } => format!("assigning {follow_up}"),
        FollowUpCommand::Prioritize { follow_up, .. } => describe_edit(*follow_up),
        FollowUpCommand::Close { follow_up, .. } => format!("closing {follow_up}"),
    }
}

impl ReportCommand {
    pub(crate) fn rule(&self) -> Rule<'_> {
        match self {
            Self::FollowUp(
                FollowUpCommand::Record { .. }
                | FollowUpCommand::Assign { .. }
                | FollowUpCommand::Prioritize { .. }
                | FollowUpCommand::Close { .. },
            )
            | Self::Write { .. }
            | Self::Pin { .. }
            | Self::Suggest(_)
            | Self::ChooseAppendices(_) => Rule::Contribute,
            Self::SetAlias { .. } => Rule::Coordinate,
            Self::Publish { .. } | Self::Sign { .. } | Self::Edit(_) => Rule::Judge,
            Self::SetField { field, .. } => match field {
                ReportField::Title
                | ReportField::RootCause
                | ReportField::CustomerTitle
                | ReportField::CustomerText => Rule::Judge,
                ReportField::Owner | ReportField::KeyFigures | ReportField::Resolution => {
                    Rule::Contribute
                }
            },
        }
    }

    pub(crate) fn describe(&self) -> String {
        match self {
            Self::FollowUp(command) => describe_follow_up(command),
            Self::Write { .. } => "writing a part of the post-mortem".to_owned(),
            Self::Pin { id, pinned: true } => {
                format!("including {} in the post-mortem", id.mention())
            }
            Self::Pin { id, pinned: false } => {
                format!("leaving {} out of the post-mortem", id.mention())
            }
            Self::Edit(_) => "editing the post-mortem".to_owned(),
            Self::Suggest(_) => "suggesting a change".to_owned(),
            Self::SetField { .. } | Self::ChooseAppendices(_) => EDITING_INCIDENT.to_owned(),
            Self::SetAlias { .. } => "setting an alias".to_owned(),
            Self::Publish { .. } => "publishing the post-mortem".to_owned(),
            Self::Sign { version } => format!("signing version {version}"),
        }
    }

    pub(crate) fn is_allowed_while_closed(&self) -> bool {
        true
    }
}

pub(crate) fn decide(context: &Context<'_>, command: &ReportCommand) -> Result<Decision, Refusal> {
    match command {
        ReportCommand::FollowUp(command) => decide_follow_up(context, command),
        ReportCommand::Write { part, text } => write(context, *part, text),
        ReportCommand::Pin { id, pinned } => pin(context, *id, *pinned),
        ReportCommand::SetAlias { name, alias } => set_alias(context, name, alias),
        ReportCommand::Publish { profile, why } => publish(context, *profile, why),
        ReportCommand::Sign { version } => sign(context, *version),
        ReportCommand::Edit(edit) => editor::edit(context, edit),
        ReportCommand::Suggest(change) => editor::suggest(context, change),
        ReportCommand::SetField { field, text } => fields::write(context, *field, text),
        ReportCommand::ChooseAppendices(appendices) => {
            let appendices = Some(Appendix::sort(appendices));
            if context.state.report.appendices == appendices {
                return Ok(Decision::default());
            }
            Ok(ReportEvent::AppendicesChosen { appendices }.into())
        }
    }
}

fn write(context: &Context<'_>, part: Part, text: &str) -> Result<Decision, Refusal> {
    let text = context.optional_text("the section text", text, MAX_PARAGRAPH_CHARS)?;
    let current = context.state.parts.get(&part).map(AsRef::as_ref);
    let cites = context.resolve_edit(list_cites(current), &text)?;
    if is_unchanged(current, &text, &cites) {
        Ok(Decision::default())
    } else {
        Ok(ReportEvent::PartWritten { part, text, cites }.into())
    }
}

fn pin(context: &Context<'_>, id: AnyId, pinned: bool) -> Result<Decision, Refusal> {
    context.require_item(id)?;
    if context.state.pinned.contains(&id) == pinned {
        Ok(Decision::default())
    } else {
        Ok(ReportEvent::ItemPinned { id, pinned }.into())
    }
}

fn set_alias(context: &Context<'_>, name: &str, alias: &str) -> Result<Decision, Refusal> {
    let name = context.text("the name", name, MAX_TITLE_CHARS)?;
    let alias = context.optional_text("the alias", alias, MAX_TITLE_CHARS)?;
    if name.chars().count() < MIN_ALIASED_NAME_CHARS {
        return Err(
            context.invalid(format!("\"{name}\" is too short"), "Enter the whole word to replace.")
        );
    }
    if context.state.aliases.get(&name).map_or("", String::as_str) == alias {
        return Ok(Decision::default());
    }
    Ok(ReportEvent::AliasSet { name, alias }.into())
}

/// Open points do not block publishing.
fn publish(context: &Context<'_>, profile: Profile, why: &str) -> Result<Decision, Refusal> {
    if profile == Profile::Customer && !has_customer_text(context.state) {
        return Err(context.conflict(
            "no text has been accepted for customers",
            "Accept a text on the Post-mortem page, under Customer, and then publish.",
        ));
    }
    let why = context.optional_text("the change summary", why, MAX_SENTENCE_CHARS)?;
    let last = context.state.published.last();
    let version = last.map_or(1, |last| last.version.saturating_add(1));
    if version > 1 && why.is_empty() {
        return Err(context.invalid(
            "the change summary is missing",
            "Say in one sentence what changed since the last version.",
        ));
    }
    let mut decision = Decision::default();
    // A version without appendices or an edition would be rebuilt by other rules.
    if context.state.report.appendices.is_none() {
        let appendices = Some(Appendix::sort(&Appendix::defaults()));
        decision.events.push(ReportEvent::AppendicesChosen { appendices }.into());
    }
    if context.state.report.edition.is_none() {
        decision.events.push(ReportEvent::EditionSet { edition: EDITION }.into());
    }
    let upto = context.state.seq + decision.events.len() as u64;
    decision.events.push(Event::Report(ReportEvent::Published { version, profile, upto, why }));
    Ok(decision)
}

/// A heading without text beneath it is not printed.
fn has_customer_text(state: &State) -> bool {
    let accepted = state.report_text(ReportField::CustomerText).unwrap_or_default();
    accepted.lines().any(|line| !line.trim().is_empty() && !line.starts_with("## "))
}

fn sign(context: &Context<'_>, version: u32) -> Result<Decision, Refusal> {
    let Some(published) =
        context.state.published.iter().find(|existing| existing.version == version)
    else {
        return Err(context
            .missing(format!("version {version} has not been published"), "Publish it first."));
    };
    if published.signed.iter().any(|stamp| stamp.by == context.permit.actor().id) {
        return Ok(Decision::default());
    }
    Ok(ReportEvent::Signed { version }.into())
}

fn decide_follow_up(context: &Context<'_>, command: &FollowUpCommand) -> Result<Decision, Refusal> {
    match command {
        FollowUpCommand::Record { text, answers, owner, due, ticket } => {
            let text = context.text("the follow-up", text, MAX_SENTENCE_CHARS)?;
            let cites = context.resolve_citations(&text)?;
            if let Some(claim) = answers {
                context.require_item(*claim)?;
            }
            let follow_up = FollowUpId::next(&context.state.follow_ups);
            let mut decision = Decision::from(Event::Report(ReportEvent::FollowUpRecorded {
                follow_up,
                text,
                cites,
                answers: *answers,
            }));
            let assigned = assignment_event(context, follow_up, owner, *due, ticket)?;
            if !matches!(&assigned, Event::Report(ReportEvent::FollowUpAssigned { owner, due: None, ticket, .. }) if owner.is_empty() && ticket.is_empty())
            {
                decision.events.push(assigned);
            }
            Ok(decision)
        }
        FollowUpCommand::Assign { follow_up, owner, due, ticket } => {
            let before = require_open(context, *follow_up)?;
            let event = assignment_event(context, *follow_up, owner, *due, ticket)?;
            let same = matches!(&event, Event::Report(ReportEvent::FollowUpAssigned { owner, due, ticket, .. })
                if *owner == before.owner && *due == before.due && *ticket == before.ticket);
            if same { Ok(Decision::default()) } else { Ok(event.into()) }
        }
        FollowUpCommand::Prioritize { follow_up, priority } => {
            context.require_item(*follow_up)?;
            let priority = context.field_text(PRIORITY, priority, MAX_TITLE_CHARS)?;
            let current = context.state.follow_ups.get(follow_up);
            if current.is_some_and(|current| current.priority == priority) {
                return Ok(Decision::default());
            }
            Ok(ReportEvent::FollowUpPrioritized { follow_up: *follow_up, priority }.into())
        }
        FollowUpCommand::Close { follow_up, done, why } => {
            require_open(context, *follow_up)?;
            let why = context.optional_text("the reason", why, MAX_SENTENCE_CHARS)?;
            context.resolve_citations(&why)?;
            if !done && why.is_empty() {
                return Err(context.invalid(
                    "no reason is given",
                    "Say in one sentence why it will not be done.",
                ));
            }
            Ok(ReportEvent::FollowUpClosed { follow_up: *follow_up, done: *done, why }.into())
        }
    }
}

fn assignment_event(
    context: &Context<'_>,
    follow_up: FollowUpId,
    owner: &str,
    due: Option<Micros>,
    ticket: &str,
) -> Result<Event, Refusal> {
    let owner = context.optional_text("the owner", owner, MAX_TITLE_CHARS)?;
    let ticket = context.optional_text("the ticket", ticket, MAX_SENTENCE_CHARS)?;
    if !(ticket.is_empty() || ticket.starts_with("https://") || ticket.starts_with("http://")) {
        return Err(context.invalid(
            format!("\"{ticket}\" is not a valid URL"),
            "Enter a URL that starts with https://.",
        ));
    }
    Ok(Event::Report(ReportEvent::FollowUpAssigned { follow_up, owner, due, ticket }))
}

pub(crate) fn require_open<'a>(
    context: &Context<'a>,
    id: FollowUpId,
) -> Result<&'a FollowUp, Refusal> {
    let found = context.state.follow_ups.get(&id).ok_or_else(|| context.not_found(id.into()))?;
    match &found.closed {
        None => Ok(found),
        Some((stamp, ..)) => {
            let why = format!("{id} was closed on {} UTC", stamp.at.day_time());
            Err(context.conflict(why, "Record a new one if there is more to do."))
        }
    }
}
