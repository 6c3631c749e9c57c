//! Answers to the viewer's questions, edits of their notes, mentions of them, and their welcome.

use super::{Inbox, Kind, MAX_EXCERPT_CHARS, Message, plain};
use crate::question_status::{StatusKind, describe_answer, find_results, find_status};
use ledger::id::AnyId;
use ledger::model::event::QuestionEnd;
use ledger::model::state::{Paragraph, Question, Stamp, State};
use ledger::rules::ruled_out_at;
use ledger::text::{mentions, one_line};

pub(super) fn list(inbox: &Inbox<'_>) -> Vec<Message> {
    let questions = inbox.state.questions.values();
    let mut news: Vec<Message> = questions.filter_map(|asked| find_reply(inbox, asked)).collect();
    news.extend(inbox.state.paragraphs.values().filter_map(|note| announce_edit(inbox, note)));
    news.extend(list_mentions(inbox));
    news.extend(find_welcome(inbox));
    news
}

fn find_reply(inbox: &Inbox<'_>, question: &Question) -> Option<Message> {
    let state = inbox.state;
    let disputed = state.dispute(question.id).is_some_and(|found| found.stamp.by == *inbox.me);
    let awaits = question.asked.by == *inbox.me || disputed || inbox.coordinates();
    let mut message = match &question.closed {
        // Whoever was to answer must know that they can stop working on it.
        Some((stamp, end, why)) if *end != QuestionEnd::Answered => {
            if !awaits && state.find_answerer(question) != Some(inbox.me) {
                return None;
            }
            let item = Some(question.id.into());
            if state.is_withdrawn(question) {
                let heading = format!("Withdrawn by {}", inbox.name(&stamp.by));
                let message = inbox.announce(Kind::Answer, item, stamp, heading)?;
                return Some(message.with_detail("Reason", why));
            }
            let verdict = match end {
                QuestionEnd::CouldNotLook => "Cannot tell from this source",
                _ => "Inconclusive",
            };
            let message = inbox.announce(Kind::Answer, item, stamp, verdict.to_owned())?;
            Message { text: format!("{}: {}", inbox.name(&stamp.by), plain(why)), ..message }
        }
        _ if awaits => announce_answer(inbox, question)?,
        _ => return None,
    };
    message.details.push(format!("Asked: {}", inbox.describe_item(question.id.into())));
    Some(message)
}

/// `None` for an answer that was disputed or retracted, or is announced as ruling something out.
fn announce_answer(inbox: &Inbox<'_>, question: &Question) -> Option<Message> {
    let state = inbox.state;
    let answer = question.answers.last()?;
    if answer.finding.is_some_and(|id| state.is_retracted(id)) {
        return None;
    }
    let item = Some(question.id.into());
    let name = inbox.name(&answer.stamp.by);
    let text = describe_answer(state, answer);
    let Some((hypothesis, results)) = find_results(state, question) else {
        let caveat = if answer.is_statement() { ", without evidence" } else { "" };
        let heading = format!("{name} answered{caveat}");
        let message = inbox.announce(Kind::Answer, item, &answer.stamp, heading);
        return Some(Message { text, ..message? });
    };
    let status = find_status(state, inbox.context.names, question)?;
    let latest = results.last().map(|result| &result.stamp);
    if state.is_open(question)
        || status.kind == StatusKind::Disputed
        || ruled_out_at(state, hypothesis) == latest
    {
        return None;
    }
    let message = inbox.announce(Kind::Answer, item, &answer.stamp, status.label)?;
    Some(Message { text: format!("{name}: {text}"), details: status.details, ..message })
}

/// The note stays under its author's name, so they must know what it says now.
fn announce_edit(inbox: &Inbox<'_>, note: &Paragraph) -> Option<Message> {
    let edit = &note.versions.last()?.stamp;
    if note.written.by != *inbox.me || edit.by == *inbox.me || inbox.state.is_retracted(note.id) {
        return None;
    }
    let heading = format!("{} edited your note", inbox.name(&edit.by));
    Some(inbox.address(Kind::NoteEdited, Some(note.id.into()), edit, heading))
}

/// An invite link leads to the brief. Someone who was added without one is pointed to it.
fn find_welcome(inbox: &Inbox<'_>) -> Option<Message> {
    let state = inbox.state;
    let member = state.members.get(inbox.me)?;
    let was_added = state.assigned_roles.contains_key(inbox.me) && !member.by_link;
    let has_contributed = state.evidence.values().any(|record| record.recorded.by == *inbox.me)
        || state.paragraphs.values().any(|paragraph| paragraph.written.by == *inbox.me);
    if !was_added || has_contributed || inbox.coordinates() {
        return None;
    }
    // The state does not keep the event that added them.
    let stamp =
        Stamp { seq: 0, at: member.since, by: state.incident.as_ref()?.coordinator.clone() };
    Some(inbox.address(Kind::Welcome, None, &stamp, "You were added to this incident".to_owned()))
}

fn list_mentions(inbox: &Inbox<'_>) -> Vec<Message> {
    let state = inbox.state;
    let Some(viewer) = inbox.context.names.0.get(inbox.me) else { return Vec::new() };
    let mut news = Vec::new();
    for (id, stamp, text) in list_texts(state) {
        let is_current = stamp.by != *inbox.me && !state.is_retracted(id);
        if is_current && mentions(text, &viewer.name) {
            let heading = format!("{} mentioned you", inbox.name(&stamp.by));
            let message = inbox.address(Kind::Mention, Some(id), stamp, heading);
            news.push(Message { text: one_line(text, MAX_EXCERPT_CHARS), ..message });
        }
    }
    news
}

/// The texts in which a user can be mentioned.
fn list_texts(state: &State) -> Vec<(AnyId, &Stamp, &str)> {
    let mut texts = Vec::new();
    for note in state.paragraphs.values() {
        texts.extend(note.versions.last().map(|last| (note.id.into(), &last.stamp, &*last.text)));
    }
    for (&id, comments) in &state.comments {
        texts.extend(comments.iter().map(|comment| (id, &comment.stamp, &*comment.text)));
    }
    texts.extend(state.findings.values().map(|item| (item.id.into(), &item.recorded, &*item.text)));
    texts.extend(state.questions.values().map(|item| (item.id.into(), &item.asked, &*item.text)));
    texts.extend(state.actions.values().map(|item| (item.id.into(), &item.proposed, &*item.text)));
    texts.extend(state.hypotheses.values().map(|item| (item.id.into(), &item.noted, &*item.text)));
    texts
}
