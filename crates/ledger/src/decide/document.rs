//! Decides post-mortem and follow-up commands.

use super::check::{MAX_PARAGRAPH_CHARS, MAX_SENTENCE_CHARS, MAX_TITLE_CHARS};
use super::{Context, Decision, field, report};
use crate::id::{AnyId, FollowUpId};
use crate::model::command::{DocumentCommand, FollowUpCommand};
use crate::model::event::{Attribute, Event, Part, Profile};
use crate::model::publication::{Appendix, EDITION, encode_appendices};
use crate::model::refusal::Refusal;
use crate::model::state::{FollowUp, State};
use evidence::time::Micros;

/// A shorter name would match inside too many words.
const MIN_ALIASED_NAME_CHARS: usize = 2;

pub(super) fn decide(
    context: &Context<'_>,
    command: &DocumentCommand,
) -> Result<Decision, Refusal> {
    match command {
        DocumentCommand::Write { part, text } => write(context, *part, text),
        DocumentCommand::Pin { id, pinned } => pin(context, *id, *pinned),
        DocumentCommand::Comment { on, text } => comment(context, *on, text),
        DocumentCommand::SetAlias { name, alias } => set_alias(context, name, alias),
        DocumentCommand::Publish { profile, why } => publish(context, *profile, why),
        DocumentCommand::Sign { version } => sign(context, *version),
        DocumentCommand::Edit(edit) => report::edit(context, edit),
        DocumentCommand::Suggest(change) => report::suggest(context, change),
        DocumentCommand::SetField { field, text } => {
            field::set(context, None, field.attribute(), text)
        }
        DocumentCommand::ChooseAppendices(appendices) => {
            field::set(context, None, Attribute::Appendices, &encode_appendices(appendices))
        }
    }
}

fn write(context: &Context<'_>, part: Part, text: &str) -> Result<Decision, Refusal> {
    let text = context.optional_text("the section text", text, MAX_PARAGRAPH_CHARS)?;
    let cites = context.resolve_citations(&text)?;
    let before = context.state.parts.get(&part);
    let same =
        before.map_or(text.is_empty(), |before| before.text == text && before.cites == cites);
    if same { Ok(Decision::default()) } else { Ok(Event::PartWritten { part, text, cites }.into()) }
}

fn pin(context: &Context<'_>, id: AnyId, pinned: bool) -> Result<Decision, Refusal> {
    require_exists(context, id)?;
    if context.state.pinned.contains(&id) == pinned {
        Ok(Decision::default())
    } else {
        Ok(Event::ThingPinned { id, pinned }.into())
    }
}

fn comment(context: &Context<'_>, on: AnyId, text: &str) -> Result<Decision, Refusal> {
    require_exists(context, on)?;
    let text = context.text("the comment", text, MAX_SENTENCE_CHARS)?;
    context.resolve_citations(&text)?;
    Ok(Event::CommentMade { on, text }.into())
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
    Ok(Event::AliasSet { name, alias }.into())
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
    // Having these attributes distinguishes the version from those of earlier releases.
    for (attribute, value) in [
        (Attribute::Appendices, encode_appendices(&Appendix::defaults())),
        (Attribute::ReportEdition, EDITION.to_owned()),
    ] {
        if context.state.attribute(None, attribute).is_none() {
            let cites = Vec::new();
            decision.events.push(Event::AttributeSet { item: None, attribute, value, cites });
        }
    }
    let upto = context.state.seq + decision.events.len() as u64;
    decision.events.push(Event::PostMortemPublished { version, profile, upto, why });
    Ok(decision)
}

/// A heading without text beneath it is not printed.
fn has_customer_text(state: &State) -> bool {
    let accepted = state.attribute(None, Attribute::CustomerText).unwrap_or_default();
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
    Ok(Event::PostMortemSigned { version }.into())
}

pub(super) fn decide_follow_up(
    context: &Context<'_>,
    command: &FollowUpCommand,
) -> Result<Decision, Refusal> {
    match command {
        FollowUpCommand::Record { text, answers, owner, due, ticket } => {
            let text = context.text("the follow-up", text, MAX_SENTENCE_CHARS)?;
            let cites = context.resolve_citations(&text)?;
            if let Some(claim) = answers {
                require_exists(context, *claim)?;
            }
            let follow_up = FollowUpId::next(&context.state.follow_ups);
            let mut decision = Decision::from(Event::FollowUpRecorded {
                follow_up,
                text,
                cites,
                answers: *answers,
            });
            let assigned = assignment_event(context, follow_up, owner, *due, ticket)?;
            if !matches!(&assigned, Event::FollowUpAssigned { owner, due: None, ticket, .. } if owner.is_empty() && ticket.is_empty())
            {
                decision.events.push(assigned);
            }
            Ok(decision)
        }
        FollowUpCommand::Assign { follow_up, owner, due, ticket } => {
            let before = require_open(context, *follow_up)?;
            let event = assignment_event(context, *follow_up, owner, *due, ticket)?;
            let same = matches!(&event, Event::FollowUpAssigned { owner, due, ticket, .. }
                if *owner == before.owner && *due == before.due && *ticket == before.ticket);
            if same { Ok(Decision::default()) } else { Ok(event.into()) }
        }
        FollowUpCommand::Prioritize { follow_up, priority } => {
            field::set(context, Some((*follow_up).into()), Attribute::Priority, priority)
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
            Ok(Event::FollowUpClosed { follow_up: *follow_up, done: *done, why }.into())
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
    Ok(Event::FollowUpAssigned { follow_up, owner, due, ticket })
}

fn require_open<'a>(context: &Context<'a>, id: FollowUpId) -> Result<&'a FollowUp, Refusal> {
    let found = context.state.follow_ups.get(&id).ok_or_else(|| context.not_found(id.into()))?;
    match &found.closed {
        None => Ok(found),
        Some((stamp, ..)) => {
            let why = format!("{id} was closed on {} UTC", stamp.at.day_time());
            Err(context.conflict(why, "Record a new one if there is more to do."))
        }
    }
}

fn require_exists(context: &Context<'_>, id: AnyId) -> Result<(), Refusal> {
    if context.state.has(id) { Ok(()) } else { Err(context.not_found(id)) }
}
