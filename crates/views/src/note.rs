//! The running note: paragraphs and findings, grouped by pass.

use crate::chip::{Chips, newest_head};
use crate::context::{ReferencedIds, ViewContext};
use crate::parts::{Attribution, Person, RetractionSummary, RetractionWarning, StreamLink, count};
use evidence::time::Micros;
use ledger::id::{ActorId, AnyId, FindingId, ParagraphId};
use ledger::model::actor::Names;
use ledger::model::state::{Finding, Paragraph, Pass, Stamp, State, Version};
use ledger::text::Prose;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NoteView {
    /// Newest first. Entries written before the first pass are in the untitled pass 0.
    pub passes: Vec<PassView>,
    /// Number of older entries omitted.
    pub older: u32,
    pub conflicts: Vec<ParagraphId>,
    pub chips: Chips,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PassView {
    /// The pass number, starting at 1; 0 before the first pass.
    pub number: u32,
    pub title: String,
    /// `None` for pass 0.
    pub started: Option<Micros>,
    /// The end time and the summary: conclusions, retractions and next steps.
    pub ended: Option<(Micros, [Prose; 3])>,
    /// Paragraphs and findings in the order they were recorded.
    pub entries: Vec<NoteEntry>,
}

impl PassView {
    /// The pass without its entries.
    pub(super) fn of(pass: &Pass) -> Self {
        let ended = pass.ended.as_ref().map(|ended| {
            let texts = [&ended.believed, &ended.fell, &ended.next];
            (ended.stamp.at, texts.map(|text| Prose(text.clone())))
        });
        Self {
            number: pass.number,
            title: pass.title.clone(),
            started: Some(pass.started.at),
            ended,
            entries: Vec::new(),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NoteEntry {
    /// `N-9` or `F-12`.
    pub id: AnyId,
    pub voice: Author,
    /// The names of those who edited it, apart from its author.
    pub editors: Vec<String>,
    /// When it was first recorded.
    pub at: Micros,
    /// The current text; in a conflict, the newest head.
    pub text: Prose,
    /// Set if this was retracted.
    pub fallen: Option<RetractionSummary>,
    /// Set if this depends on a retracted claim.
    pub marked: Option<RetractionWarning>,
    /// Cited findings that were amended after this was written.
    pub sharpened: Vec<FindingId>,
    /// Number of versions, including the current one.
    pub versions: u32,
    /// Sequence numbers of the heads that an edit must name as its bases; empty for a finding.
    pub bases: Vec<u64>,
    /// Conflicting heads, oldest first; empty without a conflict.
    pub conflict: Vec<VersionView>,
    /// Oldest first.
    pub comments: Vec<CommentView>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommentView {
    pub by: Attribution,
    pub text: Prose,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Author {
    /// Findings are attributed to their stream.
    Stream(StreamLink),
    /// Paragraphs are attributed to whoever first wrote them.
    Person(Person),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VersionView {
    /// The event's sequence number, which identifies the version.
    pub seq: u64,
    pub by: Person,
    pub at: Micros,
    pub text: Prose,
    /// The versions this edit was based on.
    pub bases: Vec<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ParagraphPage {
    pub entry: NoteEntry,
    /// The pass number, starting at 1; 0 before the first pass.
    pub pass: u32,
    /// All versions, oldest first.
    pub versions: Vec<VersionView>,
    pub cited_by: Vec<AnyId>,
    pub chips: Chips,
}

pub fn note(state: &State, names: &Names, viewer: &ActorId) -> NoteView {
    build_note(&ViewContext::new(state, names, viewer), usize::MAX)
}

/// Builds the newest `limit` entries of the note and omits older passes.
pub(super) fn build_note(context: &ViewContext<'_>, limit: usize) -> NoteView {
    let state = context.state;
    let mut passes: BTreeMap<u32, PassView> =
        state.passes.iter().map(|pass| (pass.number, PassView::of(pass))).collect();
    // IDs are assigned in recording order, so the last ones are the newest.
    let findings = state.findings.values().rev().take(limit);
    let findings =
        findings.map(|finding| (finding.recorded.seq, finding.pass, EntrySource::Finding(finding)));
    let paragraphs = state.paragraphs.values().rev().take(limit);
    let paragraphs = paragraphs.map(|paragraph| {
        (paragraph.written.seq, paragraph.pass, EntrySource::Paragraph(paragraph))
    });
    let mut entries: Vec<(u64, u32, EntrySource<'_>)> = findings.chain(paragraphs).collect();
    entries.sort_by_key(|(seq, ..)| *seq);
    let entries = entries.split_off(entries.len().saturating_sub(limit));
    let older = (state.findings.len() + state.paragraphs.len()).saturating_sub(limit);
    if older > 0
        && let Some((_, first, _)) = entries.first()
    {
        passes.retain(|number, _| number >= first);
    }
    let mut referenced = ReferencedIds::default();
    for (_, pass, source) in entries {
        let entry = match source {
            EntrySource::Finding(finding) => finding_entry(context, finding),
            EntrySource::Paragraph(paragraph) => paragraph_entry(context, paragraph),
        };
        collect_ids(&entry, &mut referenced);
        let untitled_pass = || PassView { number: pass, ..PassView::default() };
        passes.entry(pass).or_insert_with(untitled_pass).entries.push(entry);
    }
    for (_, texts) in passes.values().filter_map(|pass| pass.ended.as_ref()) {
        for text in texts {
            referenced.text(text);
        }
    }
    NoteView {
        passes: passes.into_values().rev().collect(),
        older: count(older),
        conflicts: state
            .paragraphs
            .values()
            .filter(|paragraph| has_conflict(state, paragraph))
            .map(|paragraph| paragraph.id)
            .collect(),
        chips: context.chips(&referenced),
    }
}

pub fn paragraph_page(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    id: ParagraphId,
) -> Option<ParagraphPage> {
    let context = ViewContext::new(state, names, viewer);
    let paragraph = state.paragraphs.get(&id)?;
    let entry = paragraph_entry(&context, paragraph);
    let versions: Vec<VersionView> =
        paragraph.versions.iter().map(|version| version_view(&context, version)).collect();
    let cited_by = context.cited_by(id.into());
    let mut referenced = ReferencedIds::default();
    collect_ids(&entry, &mut referenced);
    referenced.ids(&cited_by);
    for version in &versions {
        referenced.text(&version.text);
    }
    Some(ParagraphPage {
        entry,
        pass: paragraph.pass,
        versions,
        cited_by,
        chips: context.chips(&referenced),
    })
}

enum EntrySource<'a> {
    Finding(&'a Finding),
    Paragraph(&'a Paragraph),
}

/// Whether concurrent edits await a merge. Those of a retracted note no longer matter.
pub fn has_conflict(state: &State, paragraph: &Paragraph) -> bool {
    paragraph.heads.len() > 1 && !state.is_retracted(paragraph.id)
}

/// Those who edited a note, apart from its author, in the order of their first edits.
pub fn list_editors(paragraph: &Paragraph) -> Vec<&ActorId> {
    list_others(&paragraph.written, paragraph.versions.iter().map(|version| &version.stamp))
}

fn list_others<'a>(written: &Stamp, edits: impl Iterator<Item = &'a Stamp>) -> Vec<&'a ActorId> {
    let mut editors = Vec::new();
    for edit in edits {
        if edit.by != written.by && !editors.contains(&&edit.by) {
            editors.push(&edit.by);
        }
    }
    editors
}

pub(super) fn finding_entry(context: &ViewContext<'_>, finding: &Finding) -> NoteEntry {
    let latest_seq = finding.amended.last().map_or(finding.recorded.seq, |(stamp, ..)| stamp.seq);
    let editors = list_others(&finding.recorded, finding.amended.iter().map(|(stamp, ..)| stamp));
    NoteEntry {
        id: finding.id.into(),
        editors: editors.into_iter().map(|editor| context.person(editor).name).collect(),
        voice: Author::Stream(context.stream_link(&finding.stream)),
        at: finding.recorded.at,
        text: Prose(finding.text.clone()),
        fallen: context.retraction_summary(finding.id),
        marked: context.impact.for_item(finding.id.into()),
        sharpened: context.amended_since(&finding.cites, latest_seq),
        versions: count(finding.amended.len()).saturating_add(1),
        bases: Vec::new(),
        conflict: Vec::new(),
        comments: comments_on(context, finding.id.into()),
    }
}

pub(super) fn paragraph_entry(context: &ViewContext<'_>, paragraph: &Paragraph) -> NoteEntry {
    let head = newest_head(paragraph);
    let heads =
        || paragraph.versions.iter().filter(|version| paragraph.heads.contains(&version.stamp.seq));
    let editors = list_editors(paragraph).into_iter();
    NoteEntry {
        id: paragraph.id.into(),
        voice: Author::Person(context.person(&paragraph.written.by)),
        editors: editors.map(|editor| context.person(editor).name).collect(),
        at: paragraph.written.at,
        text: Prose(head.map(|version| version.text.clone()).unwrap_or_default()),
        fallen: context.retraction_summary(paragraph.id),
        marked: context.impact.for_item(paragraph.id.into()),
        sharpened: head
            .map(|version| context.amended_since(&version.cites, version.stamp.seq))
            .unwrap_or_default(),
        versions: count(paragraph.versions.len()),
        bases: paragraph.heads.clone(),
        conflict: if has_conflict(context.state, paragraph) {
            heads().map(|version| version_view(context, version)).collect()
        } else {
            Vec::new()
        },
        comments: comments_on(context, paragraph.id.into()),
    }
}

pub(super) fn comments_on(context: &ViewContext<'_>, id: AnyId) -> Vec<CommentView> {
    let comments = context.state.comments.get(&id).into_iter().flatten();
    comments
        .map(|comment| CommentView {
            by: context.attribution(&comment.stamp),
            text: Prose(comment.text.clone()),
        })
        .collect()
}

fn version_view(context: &ViewContext<'_>, version: &Version) -> VersionView {
    VersionView {
        seq: version.stamp.seq,
        by: context.person(&version.stamp.by),
        at: version.stamp.at,
        text: Prose(version.text.clone()),
        bases: version.bases.clone(),
    }
}

pub(super) fn collect_ids(entry: &NoteEntry, referenced: &mut ReferencedIds) {
    referenced.ids(&[entry.id]);
    referenced.text(&entry.text);
    for version in &entry.conflict {
        referenced.text(&version.text);
    }
    for comment in &entry.comments {
        referenced.text(&comment.text);
    }
    referenced.ids(&entry.sharpened);
    referenced.retraction_summary(entry.fallen.as_ref());
    referenced.warning(entry.marked.as_ref());
}
