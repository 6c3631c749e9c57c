//! Decides post-mortem and follow-up commands.

use super::check::{PARAGRAPH, SENTENCE, TITLE};
use super::{Case, Decision};
use crate::command::{DocumentCommand, FollowUpCommand};
use crate::event::{Event, Part, Profile};
use crate::id::{AnyId, FollowUpId};
use crate::refusal::{Refusal, RefusalKind};
use crate::state::FollowUp;
use evidence::time::Micros;

/// A shorter name would match inside too many words.
const SHORTEST_NAME: usize = 2;

pub(super) fn on(case: &Case<'_>, command: &DocumentCommand) -> Result<Decision, Refusal> {
    match command {
        DocumentCommand::Write { part, text } => write(case, *part, text),
        DocumentCommand::Pin { id, pinned } => pin(case, *id, *pinned),
        DocumentCommand::Comment { on, text } => comment(case, *on, text),
        DocumentCommand::SetAlias { name, alias } => set_alias(case, name, alias),
        DocumentCommand::Publish { profile, why } => publish(case, *profile, why),
        DocumentCommand::Sign { version } => sign(case, *version),
    }
}

fn write(case: &Case<'_>, part: Part, text: &str) -> Result<Decision, Refusal> {
    let text = case.optional_text("the prose", text, PARAGRAPH)?;
    let cites = case.cites(&text)?;
    let before = case.state.parts.get(&part);
    let same = before.map_or(text.is_empty(), |before| before.text == text && before.cites == cites);
    if same { Ok(Decision::default()) } else { Ok(Event::PartWritten { part, text, cites }.into()) }
}

fn pin(case: &Case<'_>, id: AnyId, pinned: bool) -> Result<Decision, Refusal> {
    known(case, id)?;
    if case.state.pinned.contains(&id) == pinned { Ok(Decision::default()) } else { Ok(Event::ThingPinned { id, pinned }.into()) }
}

fn comment(case: &Case<'_>, on: AnyId, text: &str) -> Result<Decision, Refusal> {
    known(case, on)?;
    let text = case.text("the comment", text, SENTENCE)?;
    case.cites(&text)?;
    Ok(Event::CommentMade { on, text }.into())
}

fn set_alias(case: &Case<'_>, name: &str, alias: &str) -> Result<Decision, Refusal> {
    let name = case.text("the name", name, TITLE)?;
    let alias = case.optional_text("the alias", alias, TITLE)?;
    if name.chars().count() < SHORTEST_NAME {
        return Err(case.refuse(RefusalKind::Invalid, format!("\"{name}\" is too short"), "Name the whole word that is to be replaced."));
    }
    if case.state.aliases.get(&name).map_or("", String::as_str) == alias {
        return Ok(Decision::default());
    }
    Ok(Event::AliasSet { name, alias }.into())
}

/// Open issues do not block publishing; the document lists them on its first page.
fn publish(case: &Case<'_>, profile: Profile, why: &str) -> Result<Decision, Refusal> {
    let why = case.optional_text("what is new", why, SENTENCE)?;
    let last = case.state.published.last();
    let version = last.map_or(1, |last| last.version.saturating_add(1));
    if version > 1 && why.is_empty() {
        return Err(case.refuse(
            RefusalKind::Invalid,
            "it does not say what is new",
            "Say in one sentence what changed since the last version.",
        ));
    }
    Ok(Event::PostMortemPublished { version, profile, upto: case.state.seq, why }.into())
}

fn sign(case: &Case<'_>, version: u32) -> Result<Decision, Refusal> {
    let Some(published) = case.state.published.iter().find(|known| known.version == version) else {
        return Err(case.refuse(RefusalKind::Missing, format!("no version {version} went out"), "Publish it first."));
    };
    if published.signed.iter().any(|stamp| stamp.by == case.permit.actor().id) {
        return Ok(Decision::default());
    }
    Ok(Event::PostMortemSigned { version }.into())
}

pub(super) fn follow_up(case: &Case<'_>, command: &FollowUpCommand) -> Result<Decision, Refusal> {
    match command {
        FollowUpCommand::Record { text, answers, owner, due, ticket } => {
            let text = case.text("what is to be done", text, SENTENCE)?;
            let cites = case.cites(&text)?;
            if let Some(claim) = answers {
                known(case, *claim)?;
            }
            let follow_up = FollowUpId::next(&case.state.follow_ups);
            let mut decision = Decision::from(Event::FollowUpRecorded { follow_up, text, cites, answers: *answers });
            let assigned = assigned(case, follow_up, owner, *due, ticket)?;
            if !matches!(&assigned, Event::FollowUpAssigned { owner, due: None, ticket, .. } if owner.is_empty() && ticket.is_empty()) {
                decision.events.push(assigned);
            }
            Ok(decision)
        }
        FollowUpCommand::Assign { follow_up, owner, due, ticket } => {
            let before = open(case, *follow_up)?;
            let event = assigned(case, *follow_up, owner, *due, ticket)?;
            let same = matches!(&event, Event::FollowUpAssigned { owner, due, ticket, .. }
                if *owner == before.owner && *due == before.due && *ticket == before.ticket);
            if same { Ok(Decision::default()) } else { Ok(event.into()) }
        }
        FollowUpCommand::Close { follow_up, done, why } => {
            open(case, *follow_up)?;
            let why = case.optional_text("the reason", why, SENTENCE)?;
            case.cites(&why)?;
            if !done && why.is_empty() {
                return Err(case.refuse(RefusalKind::Invalid, "no reason is given", "Say in one sentence why it will not be done."));
            }
            Ok(Event::FollowUpClosed { follow_up: *follow_up, done: *done, why }.into())
        }
    }
}

fn assigned(case: &Case<'_>, follow_up: FollowUpId, owner: &str, due: Option<Micros>, ticket: &str) -> Result<Event, Refusal> {
    let owner = case.optional_text("who does it", owner, TITLE)?;
    let ticket = case.optional_text("the ticket", ticket, SENTENCE)?;
    if !(ticket.is_empty() || ticket.starts_with("https://") || ticket.starts_with("http://")) {
        return Err(case.refuse(RefusalKind::Invalid, format!("\"{ticket}\" is no address"), "Give it with https:// at its front."));
    }
    Ok(Event::FollowUpAssigned { follow_up, owner, due, ticket })
}

fn open<'a>(case: &Case<'a>, id: FollowUpId) -> Result<&'a FollowUp, Refusal> {
    let found = case.state.follow_ups.get(&id).ok_or_else(|| case.unknown(id.into()))?;
    match &found.closed {
        None => Ok(found),
        Some((stamp, ..)) => {
            let why = format!("{id} was closed on {} UTC", stamp.at.day_time());
            Err(case.refuse(RefusalKind::Conflict, why, "Record a new one if there is more to do."))
        }
    }
}

fn known(case: &Case<'_>, id: AnyId) -> Result<(), Refusal> {
    if case.state.has(id) { Ok(()) } else { Err(case.unknown(id)) }
}
