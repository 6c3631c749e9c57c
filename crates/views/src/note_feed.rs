//! The running note as one list, newest first.

use crate::chip::Chips;
use crate::context::{ReferencedIds, ViewContext};
use crate::finding_uses::list_uses;
use crate::note::{NoteEntry, NoteView, PassView, build_note};
use evidence::time::Micros;
use ledger::id::{AnyId, FindingId, PredictionId};
use ledger::model::event::Score;
use ledger::model::state::State;
use ledger::rules::score_of;
use ledger::text::{Prose, abridge, escape_markdown, lead};
use serde::{Deserialize, Serialize};
use std::mem::take;

/// Longer entries are folded.
const MAX_FINDING_CHARS: usize = 160;
/// An update of about 150 words, such as who does what, is read whole. Reports and pasted output are longer.
const MAX_NOTE_CHARS: usize = 1_000;
const MAX_FOLDED_CHARS: usize = 60;
/// A folded note keeps a few sentences, because its first one seldom says what follows.
const MAX_FOLDED_NOTE_CHARS: usize = 240;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NoteFeed {
    pub rows: Vec<NoteRow>,
    /// Number of older entries omitted.
    pub older: u32,
    pub chips: Chips,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NoteRow {
    /// A heading. The pass's entries follow as rows of their own.
    Pass(PassView),
    Entry(Box<NoteEntry>),
    Prediction {
        id: PredictionId,
        at: Micros,
        text: Prose,
        score: Option<Score>,
    },
}

impl NoteRow {
    /// The row's URL fragment.
    pub fn anchor(&self) -> String {
        match self {
            Self::Pass(pass) => format!("pass-{}", pass.number),
            Self::Entry(entry) => entry.id.to_string(),
            Self::Prediction { id, .. } => id.to_string(),
        }
    }
}

impl NoteFeed {
    /// Finds the first row that is older than `time` or belongs to an earlier pass.
    pub fn find_position(&self, time: Micros) -> Option<usize> {
        let mut is_in_pass = false;
        self.rows.iter().position(|row| match row {
            NoteRow::Pass(_) if is_in_pass => true,
            NoteRow::Pass(pass) => {
                is_in_pass = pass.started.is_none_or(|started| started <= time);
                false
            }
            NoteRow::Entry(entry) => entry.at <= time,
            NoteRow::Prediction { at, .. } => *at <= time,
        })
    }
}

impl From<NoteView> for NoteFeed {
    fn from(note: NoteView) -> Self {
        let mut rows = Vec::new();
        for mut pass in note.passes {
            let entries = take(&mut pass.entries);
            // An incident that has no passes needs no headings.
            if pass.number > 0 || !rows.is_empty() {
                rows.push(NoteRow::Pass(pass));
            }
            rows.extend(entries.into_iter().rev().map(|entry| NoteRow::Entry(Box::new(entry))));
        }
        Self { rows, older: note.older, chips: note.chips }
    }
}

/// Builds the newest `limit` entries, with the predictions that were made between them.
pub(super) fn build_feed(context: &ViewContext<'_>, limit: usize) -> NoteFeed {
    let mut feed = NoteFeed::from(build_note(context, limit));
    for row in &mut feed.rows {
        if let NoteRow::Entry(entry) = row
            && let Some(title) = context.state.title(entry.id).filter(|_| is_long(entry))
        {
            entry.text.0 = format!("**{}**\n\n{}", escape_markdown(title), entry.text.0);
        }
    }
    let mut referenced = ReferencedIds::default();
    for prediction in context.state.predictions.values() {
        let (id, at) = (prediction.id, prediction.sealed.at);
        let end = (feed.older == 0).then_some(feed.rows.len());
        let Some(index) = feed.find_position(at).or(end) else { continue };
        let text = Prose(context.state.describe_prediction(prediction));
        let score = score_of(context.state, prediction).map(|scored| scored.score);
        referenced.text(&text);
        feed.rows.insert(index, NoteRow::Prediction { id, at, text, score });
    }
    feed.chips.extend(context.chips(&referenced));
    feed
}

/// What stands for a long entry until it is unfolded: its title, or else its start.
pub fn folded_text(entry: &NoteEntry) -> Option<Prose> {
    let text = &entry.text.0;
    let limit = if is_note(entry) { MAX_FOLDED_NOTE_CHARS } else { MAX_FOLDED_CHARS };
    let start = lead(text, limit);
    if !is_long(entry) || start == text {
        return None;
    }
    // A title is complete in itself, so it gets no ellipsis.
    let is_title = start.starts_with("**") && start.ends_with("**");
    Some(if is_title { start.into() } else { Prose(abridge(text, limit)) })
}

/// What each of the newest `limit` findings was used for, such as `Rules out H-2`. Findings without
/// a use, and retracted ones, are left out.
pub fn list_verdicts(state: &State, limit: usize) -> Vec<(FindingId, String)> {
    let newest = state.findings.keys().rev().take(limit);
    let active = newest.filter(|id| !state.is_retracted(**id));
    let verdicts = active.map(|id| (*id, list_uses(state, *id).join(" · ")));
    verdicts.filter(|(_, verdict)| !verdict.is_empty()).collect()
}

/// A note is written to be read whole, so it may be longer than a finding. Screenshots stay
/// visible.
fn is_long(entry: &NoteEntry) -> bool {
    let limit = if is_note(entry) { MAX_NOTE_CHARS } else { MAX_FINDING_CHARS };
    entry.text.0.chars().count() > limit && !entry.text.0.contains("![")
}

fn is_note(entry: &NoteEntry) -> bool {
    matches!(entry.id, AnyId::ParagraphId(_))
}
