//! The running note as one list, newest first.
//!
//! It tells the whole story: updates, findings, answers, tests, rulings, retractions, the marked
//! cause and the actions. Each entry says who did what, and stands where that event was recorded.

mod actions;
mod answers;
mod hypotheses;

use crate::chip::Chips;
use crate::context::{ReferencedIds, ViewContext};
use crate::finding_uses::list_linked_uses;
use crate::hypothesis_board::HypothesisStatus;
use crate::note::{NoteEntry, PassView, collect_ids, finding_entry, paragraph_entry};
use crate::parts::{Attribution, ItemLink, count};
use crate::reversal::{Reversal, describe_retraction};
use ledger::id::AnyId;
use ledger::model::state::{Finding, Paragraph, Stamp};
use ledger::rules::action_status::ActionStatus;
use ledger::text::{Prose, abridge, escape_markdown, lead};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;

/// Longer entries are folded.
const MAX_FINDING_CHARS: usize = 160;
/// An update of about 150 words, such as who does what, is read whole. Reports and pasted output are longer.
const MAX_NOTE_CHARS: usize = 1_000;
const MAX_FOLDED_CHARS: usize = 60;
/// A folded note keeps a few sentences, because its first one seldom says what follows.
const MAX_FOLDED_NOTE_CHARS: usize = 240;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Feed {
    /// Newest first.
    pub rows: Vec<FeedRow>,
    /// Number of older entries omitted.
    pub older: u32,
    pub chips: Chips,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FeedRow {
    /// A heading. The pass's entries follow as rows of their own.
    Pass(PassView),
    Entry(Box<FeedEntry>),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FeedEntry {
    /// The entry's URL fragment.
    pub anchor: String,
    pub recorded: Attribution,
    /// The words between the name and the time, such as `answered in Metrics`. Empty for an update.
    pub deed: String,
    /// The question that it answers.
    pub question: Option<Prose>,
    pub content: Content,
    /// What it means, such as `Rules out “Slow disk”`, each in plain text.
    pub remarks: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Content {
    Written(Box<Written>),
    News(Box<News>),
}

/// An update or a finding, which can be edited and retracted in the note.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Written {
    pub entry: NoteEntry,
    /// What stands for a long text until it is unfolded: its title, or else its start.
    pub folded: Option<Prose>,
    /// The open contradictions and disputes about it.
    pub objections: Vec<ItemLink>,
}

/// What became of an item that has its controls elsewhere.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct News {
    pub item: AnyId,
    pub text: Prose,
    /// Whether the text is a retracted claim.
    pub is_struck: bool,
    /// May be empty.
    pub reason: Prose,
    /// The items to cite after the text and the reason.
    pub sources: Vec<AnyId>,
    pub verdict: Option<Verdict>,
    /// Why it should not be relied on, in plain text. The frame has the flags of hypotheses and actions.
    pub warning: Option<String>,
    pub review: Option<ItemLink>,
}

/// What followed an action.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Verdict {
    /// Chooses the colour and the icon.
    pub status: ActionStatus,
    /// Such as `Helped (still failing)`.
    pub label: String,
}

impl FeedRow {
    /// The row's URL fragment.
    pub fn anchor(&self) -> String {
        match self {
            Self::Pass(pass) => format!("pass-{}", pass.number),
            Self::Entry(entry) => entry.anchor.clone(),
        }
    }

    /// `None` for the heading of a pass.
    pub fn as_entry(&self) -> Option<&FeedEntry> {
        match self {
            Self::Pass(_) => None,
            Self::Entry(entry) => Some(entry),
        }
    }
}

impl Feed {
    /// Newest first, without the headings of passes.
    pub fn list_entries(&self) -> impl DoubleEndedIterator<Item = &FeedEntry> {
        self.rows.iter().filter_map(FeedRow::as_entry)
    }
}

impl FeedEntry {
    fn new(recorded: Attribution, anchor: String, deed: &str, content: Content) -> Self {
        let (deed, remarks) = (deed.to_owned(), Vec::new());
        Self { anchor, recorded, deed, question: None, content, remarks }
    }

    fn collect_ids(&self, referenced: &mut ReferencedIds) {
        if let Some(question) = &self.question {
            referenced.text(question);
        }
        match &self.content {
            Content::Written(written) => collect_ids(&written.entry, referenced),
            Content::News(news) => {
                referenced.ids(&[news.item]);
                referenced.ids(&news.sources);
                referenced.text(&news.text);
                referenced.text(&news.reason);
            }
        }
    }
}

impl News {
    fn new(item: impl Into<AnyId>, text: &str) -> Self {
        Self {
            item: item.into(),
            text: text.into(),
            is_struck: false,
            reason: Prose::default(),
            sources: Vec::new(),
            verdict: None,
            warning: None,
            review: None,
        }
    }
}

impl From<News> for Content {
    fn from(news: News) -> Self {
        Self::News(Box::new(news))
    }
}

/// An entry that is put into words only if it is among the newest, because a long incident has
/// thousands and the note is rebuilt after each event.
struct Candidate<'a> {
    seq: u64,
    describe: Box<dyn FnOnce() -> Option<FeedEntry> + 'a>,
}

impl<'a> Candidate<'a> {
    fn new(stamp: &Stamp, describe: impl FnOnce() -> Option<FeedEntry> + 'a) -> Self {
        Self { seq: stamp.seq, describe: Box::new(describe) }
    }
}

/// Builds the newest `limit` entries, under the headings of their passes.
pub fn build_feed(context: &ViewContext<'_>, limit: usize) -> Feed {
    let mut candidates = list_candidates(context);
    candidates.sort_by_key(|candidate| Reverse(candidate.seq));
    let older = count(candidates.len().saturating_sub(limit));
    let mut shown = candidates.into_iter().take(limit).peekable();
    let (mut rows, mut referenced) = (Vec::new(), ReferencedIds::default());
    let passes = &context.state.passes;
    for pass in passes.iter().rev().map(Some).chain([None]) {
        let is_exhausted = shown.peek().is_none();
        if is_exhausted && (older > 0 || pass.is_none()) {
            break;
        }
        // An incident that has no passes needs no headings.
        if !passes.is_empty() {
            let heading = pass.map(AsRef::as_ref).map(PassView::of).unwrap_or_default();
            for text in heading.ended.iter().flat_map(|(_, texts)| texts) {
                referenced.text(text);
            }
            rows.push(FeedRow::Pass(heading));
        }
        let start = pass.map_or(0, |pass| pass.started.seq);
        while let Some(candidate) = shown.next_if(|candidate| candidate.seq >= start) {
            let Some(entry) = (candidate.describe)() else { continue };
            entry.collect_ids(&mut referenced);
            rows.push(FeedRow::Entry(Box::new(entry)));
        }
    }
    Feed { rows, older, chips: context.chips(&referenced) }
}

fn list_candidates<'a>(context: &'a ViewContext<'a>) -> Vec<Candidate<'a>> {
    let state = context.state;
    let mut candidates = Vec::new();
    for note in state.paragraphs.values() {
        candidates
            .push(Candidate::new(&note.written, move || Some(describe_update(context, note))));
    }
    for finding in state.findings.values() {
        let describe = move || Some(describe_finding(context, finding));
        candidates.push(Candidate::new(&finding.recorded, describe));
    }
    for retraction in state.retractions.values() {
        let describe = move || Some(tell_reversal(describe_retraction(context, retraction)?));
        candidates.push(Candidate::new(&retraction.stamp, describe));
    }
    candidates.extend(answers::list(context));
    candidates.extend(hypotheses::list(context));
    candidates.extend(actions::list(context));
    candidates
}

fn describe_update(context: &ViewContext<'_>, note: &Paragraph) -> FeedEntry {
    let content = to_content(context, paragraph_entry(context, note));
    FeedEntry::new(context.attribution(&note.written), note.id.to_string(), "", content)
}

/// A finding that answers a question is that answer's only entry.
fn describe_finding(context: &ViewContext<'_>, finding: &Finding) -> FeedEntry {
    let state = context.state;
    let question = finding.answers.last().and_then(|id| state.questions.get(id));
    let stream = context.stream_link(&finding.stream).name;
    let deed =
        if question.is_some() { format!("answered in {stream}") } else { format!("in {stream}") };
    let content = to_content(context, finding_entry(context, finding));
    let recorded = context.attribution(&finding.recorded);
    let mut entry = FeedEntry::new(recorded, finding.id.to_string(), &deed, content);
    entry.question = question.map(|question| answers::word_question(question));
    if !state.is_retracted(finding.id) {
        entry.remarks = list_linked_uses(state, finding.id).uses;
        let result = question.and_then(|question| {
            answers::find_result(state, question, |answer| answer.finding == Some(finding.id))
        });
        entry.remarks.extend(result.filter(|result| !entry.remarks.contains(result)));
    }
    entry
}

fn to_content(context: &ViewContext<'_>, mut entry: NoteEntry) -> Content {
    let state = context.state;
    if let Some(title) = state.title(entry.id).filter(|_| is_long(&entry)) {
        entry.text.0 = format!("**{}**\n\n{}", escape_markdown(title), entry.text.0);
    }
    let open = state.list_open_contradictions().filter(|open| open.sides.contains(&entry.id));
    let objections = open.map(|open| {
        let label = match open.sides.len() {
            1 => "Nobody has settled this dispute yet.",
            _ => "Nobody has explained this contradiction yet.",
        };
        ItemLink { item: open.id.into(), label: label.to_owned() }
    });
    let objections = objections.collect();
    Content::Written(Box::new(Written { folded: fold(&entry), objections, entry }))
}

fn tell_reversal(reversal: Reversal) -> FeedEntry {
    let deed = match reversal.status {
        HypothesisStatus::Retracted => "retracted",
        HypothesisStatus::TriggerOnly => "marked as only a trigger",
        _ => "ruled out",
    };
    let (anchor, review) = (reversal.anchor(), reversal.offer_review());
    let news = News {
        is_struck: reversal.status != HypothesisStatus::TriggerOnly,
        reason: reversal.why,
        sources: reversal.refuted_by,
        review,
        ..News::new(reversal.claim, &reversal.text.0)
    };
    FeedEntry::new(reversal.recorded, anchor, deed, news.into())
}

fn fold(entry: &NoteEntry) -> Option<Prose> {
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

/// A note is written to be read whole, so it may be longer than a finding. Screenshots stay
/// visible.
fn is_long(entry: &NoteEntry) -> bool {
    let limit = if is_note(entry) { MAX_NOTE_CHARS } else { MAX_FINDING_CHARS };
    entry.text.0.chars().count() > limit && !entry.text.0.contains("![")
}

fn is_note(entry: &NoteEntry) -> bool {
    matches!(entry.id, AnyId::ParagraphId(_))
}
