//! What happened in the last shift: actions, hypotheses, retractions, open questions and paragraphs.

use super::add_author;
use super::present::{find_latest_note, quote_paragraph};
use crate::Section;
use crate::format::{cite, format_time};
use crate::sections::{prose, section, table};
use evidence::display::format_count;
use evidence::time::Micros;
use ledger::id::AnyId;
use ledger::model::actor::Names;
use ledger::model::state::{Action, LifecycleChange, Stamp, State};
use ledger::rules::action_status::{judge_action, pending_actions};
use ledger::rules::find_reopening;
use ledger::rules::stale::find_elimination;
use ledger::text::{abridge, escape_markdown, single_line};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use views::chip::newest_head;
use views::context::claim_text;
use views::hypothesis_board::hypothesis_summaries;
use views::hypothesis_standing::list_waiting_questions;
use views::wording::describe_question;

/// Whoever took over more recently is still catching up on the shift before.
const MIN_SHIFT_SECS: i64 = 3_600;
/// A long status must not push out all the news.
const MIN_ROWS: usize = 5;
/// Even short rows would not fit in greater number.
const MAX_ROWS: usize = 20;
/// What was tried, and what still waits, matters most, so this many actions precede all other news.
const LEADING_ACTIONS: usize = 3;
/// One line of citations.
const MAX_CITED_OMISSIONS: usize = 8;
/// A sentence or two. The item's ID leads to the rest.
const MAX_TEXT_CHARS: usize = 140;

pub(super) struct News {
    /// `None` in the first shift.
    handover: Option<Micros>,
    /// The most important first.
    items: Vec<Item>,
    /// How many of the items get a row.
    shown: usize,
    earlier_actions: usize,
    now: Micros,
}

/// The last thing that happened to an item.
struct Item {
    id: AnyId,
    /// The event that recorded it.
    seq: u64,
    at: Micros,
    /// Markdown.
    text: String,
}

impl Item {
    fn new(id: impl Into<AnyId>, stamp: &Stamp, text: String) -> Self {
        Self { id: id.into(), seq: stamp.seq, at: stamp.at, text }
    }
}

impl News {
    pub(super) fn collect(state: &State, names: &Names, now: Micros) -> Self {
        let mut kinds = [
            list_actions(state),
            list_hypotheses(state),
            list_retractions(state),
            list_questions(state),
            list_paragraphs(state, names),
        ];
        let newest = kinds.iter().flatten().map(|item| item.seq).max().unwrap_or(0);
        let handover = find_handover(state, newest, now);
        let start = handover.map_or(0, |stamp| stamp.seq);
        // The next shift inherits a pending action, however old it is.
        let pending: Vec<AnyId> = pending_actions(state).map(|action| action.id.into()).collect();
        for items in &mut kinds {
            items.retain(|item| item.seq > start || pending.contains(&item.id));
            items.sort_by_key(|item| Reverse((pending.contains(&item.id), item.seq)));
        }
        let items = interleave(kinds);
        let done = state.actions.values().filter_map(|action| action.done.as_ref());
        Self {
            handover: handover.map(|stamp| stamp.at),
            shown: items.len().min(MAX_ROWS),
            items,
            earlier_actions: done.filter(|done| done.recorded.seq <= start).count(),
            now,
        }
    }

    /// Gives up the least important row. Returns whether there was one to spare.
    pub(super) fn shorten(&mut self) -> bool {
        let has_spare = self.shown > MIN_ROWS;
        self.shown -= usize::from(has_spare);
        has_spare
    }

    pub(super) fn to_section(&self) -> Section {
        let mut shown: Vec<_> = self.items.iter().take(self.shown).collect();
        shown.sort_by_key(|item| Reverse((item.at, item.seq)));
        let rows = shown
            .iter()
            .map(|item| [item.id.to_string(), self.format_time(item.at), item.text.clone()]);
        let mut blocks = table(["ID", "Time", "Event"], rows.collect());
        blocks.extend(self.describe_omissions().map(prose));
        if self.earlier_actions > 0 {
            let earlier = format_count(self.earlier_actions, "earlier action");
            blocks.push(prose(format!("See below for {earlier}.")));
        }
        let heading = match self.handover {
            Some(at) => format!("Since the handover on {}", format_time(at)),
            None => "Since the incident was opened".to_owned(),
        };
        section("news", &heading, blocks)
    }

    fn describe_omissions(&self) -> Option<String> {
        let omitted = self.items.get(self.shown..).filter(|omitted| !omitted.is_empty())?;
        let mut counts = BTreeMap::<[&str; 2], usize>::new();
        for item in omitted {
            *counts.entry(name_kind(item.id)).or_default() += 1;
        }
        let kinds = counts.into_iter().map(|([one, several], count)| {
            format!("{count} {}", if count == 1 { one } else { several })
        });
        let cited = cite(omitted.iter().take(MAX_CITED_OMISSIONS).map(|item| item.id));
        Some(format!("Not shown: {}{cited}.", kinds.collect::<Vec<_>>().join(", ")))
    }

    /// With the day, unless that is today.
    fn format_time(&self, at: Micros) -> String {
        let dated = format_time(at);
        match dated.rsplit_once(' ') {
            Some((_, clock)) if at.day() == self.now.day() => clock.to_owned(),
            _ => dated,
        }
    }
}

/// The singular and the plural.
fn name_kind(id: AnyId) -> [&'static str; 2] {
    match id {
        AnyId::ActionId(_) => ["action", "actions"],
        AnyId::HypothesisId(_) => ["hypothesis", "hypotheses"],
        AnyId::RetractionId(_) => ["retraction", "retractions"],
        AnyId::QuestionId(_) => ["open question", "open questions"],
        _ => ["note", "notes"],
    }
}

/// The start of the last shift that has something to tell. `newest` is the event of the last news.
fn find_handover(state: &State, newest: u64, now: Micros) -> Option<&Stamp> {
    let handovers = state
        .lifecycle
        .iter()
        .filter(|entry| matches!(entry.change, LifecycleChange::HandedOver { .. }));
    handovers
        .map(|entry| &entry.stamp)
        .rfind(|stamp| stamp.seq < newest && stamp.at.plus_secs(MIN_SHIFT_SECS) <= now)
}

/// Takes the first item of each kind, then the second, and so on, so that no kind crowds out the rest.
fn interleave(kinds: impl IntoIterator<Item = Vec<Item>>) -> Vec<Item> {
    let mut ranked: Vec<_> =
        kinds.into_iter().flat_map(|items| items.into_iter().enumerate()).collect();
    ranked.sort_by_key(|(rank, item)| match item.id {
        AnyId::ActionId(_) => rank.saturating_sub(LEADING_ACTIONS - 1),
        _ => *rank,
    });
    ranked.into_iter().map(|(_, item)| item).collect()
}

fn quote(text: &str) -> String {
    abridge(&single_line(text), MAX_TEXT_CHARS)
}

fn list_actions(state: &State) -> Vec<Item> {
    state.actions.values().map(|action| describe_action(state, action)).collect()
}

/// An action is a decision, so it is quoted whole. Its outcome says nothing about the present.
fn describe_action(state: &State, action: &Action) -> Item {
    let text = single_line(&action.text);
    let status = escape_markdown(&judge_action(state, action).describe());
    let Some(done) = &action.done else {
        let stamp = action.decided.as_ref().map_or(&action.proposed, |(stamp, ..)| stamp);
        return Item::new(action.id, stamp, format!("**{status}:** {text}"));
    };
    let text = format!("**Done:** {text}\nOutcome then: {status}");
    Item { at: done.at, ..Item::new(action.id, &done.recorded, text) }
}

/// A retracted hypothesis is among the retractions.
fn list_hypotheses(state: &State) -> Vec<Item> {
    let items = hypothesis_summaries(state).into_iter().filter_map(|summary| {
        let id = summary.id;
        let hypothesis = state.hypotheses.get(&id).filter(|_| !state.is_retracted(id))?;
        let results = hypothesis.refuters.iter().flat_map(|test| &test.looks);
        let changed = results
            .map(|result| &result.stamp)
            .chain([&hypothesis.noted])
            .chain(&hypothesis.proposed)
            .chain(hypothesis.cause.as_ref().map(|(stamp, _)| stamp))
            .chain(find_elimination(state, hypothesis).map(|invalidation| invalidation.stamp))
            .chain(find_reopening(state, hypothesis).map(|reopening| &reopening.stamp))
            .max_by_key(|stamp| stamp.seq)?;
        let label = summary.label(state).to_lowercase();
        Some(Item::new(
            id,
            changed,
            format!("**Hypothesis, {label}:** {}", quote(&hypothesis.text)),
        ))
    });
    items.collect()
}

fn list_retractions(state: &State) -> Vec<Item> {
    let items = state.retractions.values().filter_map(|retraction| {
        let (claim, _) = claim_text(state, retraction.claim)?;
        let text = format!("**Retracted:** ~~{}~~", quote(&claim));
        Some(Item::new(retraction.id, &retraction.stamp, text))
    });
    items.collect()
}

fn list_questions(state: &State) -> Vec<Item> {
    let items = list_waiting_questions(state).map(|question| {
        let text = format!("**Unanswered:** {}", quote(&describe_question(question)));
        Item::new(question.id, &question.asked, text)
    });
    items.collect()
}

/// Leaves out the paragraph with which the brief starts.
fn list_paragraphs(state: &State, names: &Names) -> Vec<Item> {
    let quoted = find_latest_note(state).map(|paragraph| paragraph.id);
    let others = state
        .paragraphs
        .values()
        .filter(|paragraph| Some(paragraph.id) != quoted && !state.is_retracted(paragraph.id));
    let items = others.filter_map(|paragraph| {
        let version = newest_head(paragraph)?;
        let label = escape_markdown(&add_author("Note", names, &paragraph.written.by));
        let text =
            format!("**{label}:** {}", quote_paragraph(state, names, paragraph, MAX_TEXT_CHARS));
        Some(Item::new(paragraph.id, &version.stamp, text))
    });
    items.collect()
}
