//! The running note: paragraphs and findings, grouped by pass.

use crate::actor::Names;
use crate::id::{ActorId, AnyId, FindingId, ParagraphId};
use crate::state::{Finding, Paragraph, State, Version};
use crate::text::Prose;
use crate::view::chip::{Chips, newest_head};
use crate::view::look::{Look, Wanted};
use crate::view::parts::{Beside, By, Marked, Person, StreamLink, count};
use evidence::time::Micros;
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

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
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

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NoteEntry {
    /// `N-9` or `F-12`.
    pub id: AnyId,
    pub voice: Voice,
    /// When it was first recorded.
    pub at: Micros,
    /// The current text; in a conflict, the newest head.
    pub text: Prose,
    /// Set if this was retracted.
    pub fallen: Option<Beside>,
    /// Set if this depends on a retracted claim.
    pub marked: Option<Marked>,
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
    pub by: By,
    pub text: Prose,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Voice {
    /// Findings are attributed to their stream.
    Stream(StreamLink),
    /// Paragraphs are attributed to their latest editor.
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

pub fn note(state: &State, names: &Names, who: &ActorId) -> NoteView {
    note_of(&Look::at(state, names, who), usize::MAX)
}

/// Builds the newest `limit` entries of the note and omits older passes.
pub(super) fn note_of(look: &Look<'_>, limit: usize) -> NoteView {
    let state = look.state;
    let mut passes: BTreeMap<u32, PassView> = BTreeMap::new();
    for pass in &state.passes {
        let ended =
            pass.ended.as_ref().map(|ended| (ended.stamp.at, [&ended.believed, &ended.fell, &ended.next].map(|text| Prose(text.clone()))));
        let view = PassView { number: pass.number, title: pass.title.clone(), started: Some(pass.started.at), ended, entries: Vec::new() };
        passes.entry(pass.number).or_insert(view);
    }
    // IDs are assigned in recording order, so the last ones are the newest.
    let findings = state.findings.values().rev().take(limit);
    let findings = findings.map(|finding| (finding.recorded.seq, finding.pass, Said::Finding(finding)));
    let paragraphs = state.paragraphs.values().rev().take(limit);
    let paragraphs = paragraphs.map(|paragraph| (paragraph.written.seq, paragraph.pass, Said::Paragraph(paragraph)));
    let mut entries: Vec<(u64, u32, Said<'_>)> = findings.chain(paragraphs).collect();
    entries.sort_by_key(|(seq, ..)| *seq);
    let entries = entries.split_off(entries.len().saturating_sub(limit));
    let older = (state.findings.len() + state.paragraphs.len()).saturating_sub(limit);
    if older > 0
        && let Some((_, first, _)) = entries.first()
    {
        passes.retain(|number, _| number >= first);
    }
    let mut wanted = Wanted::default();
    for (_, pass, said) in entries {
        let entry = match said {
            Said::Finding(finding) => finding_entry(look, finding),
            Said::Paragraph(paragraph) => paragraph_entry(look, paragraph),
        };
        want(&entry, &mut wanted);
        let before_any = || PassView { number: pass, title: String::new(), started: None, ended: None, entries: Vec::new() };
        passes.entry(pass).or_insert_with(before_any).entries.push(entry);
    }
    for (_, texts) in passes.values().filter_map(|pass| pass.ended.as_ref()) {
        for text in texts {
            wanted.text(text);
        }
    }
    NoteView {
        passes: passes.into_values().rev().collect(),
        older: count(older),
        conflicts: state.paragraphs.values().filter(|paragraph| paragraph.heads.len() > 1).map(|paragraph| paragraph.id).collect(),
        chips: look.chips(&wanted),
    }
}

pub fn paragraph_page(state: &State, names: &Names, who: &ActorId, id: ParagraphId) -> Option<ParagraphPage> {
    let look = Look::at(state, names, who);
    let paragraph = state.paragraphs.get(&id)?;
    let entry = paragraph_entry(&look, paragraph);
    let versions: Vec<VersionView> = paragraph.versions.iter().map(|version| version_view(&look, version)).collect();
    let cited_by = look.cited_by(id.into());
    let mut wanted = Wanted::default();
    want(&entry, &mut wanted);
    wanted.ids(&cited_by);
    for version in &versions {
        wanted.text(&version.text);
    }
    Some(ParagraphPage { entry, pass: paragraph.pass, versions, cited_by, chips: look.chips(&wanted) })
}

enum Said<'a> {
    Finding(&'a Finding),
    Paragraph(&'a Paragraph),
}

fn finding_entry(look: &Look<'_>, finding: &Finding) -> NoteEntry {
    let latest_seq = finding.amended.last().map_or(finding.recorded.seq, |(stamp, ..)| stamp.seq);
    NoteEntry {
        id: finding.id.into(),
        voice: Voice::Stream(look.stream_link(&finding.stream)),
        at: finding.recorded.at,
        text: Prose(finding.text.clone()),
        fallen: look.beside(finding.id),
        marked: look.falls.below(finding.id.into()),
        sharpened: look.sharpened(&finding.cites, latest_seq),
        versions: count(finding.amended.len()).saturating_add(1),
        bases: Vec::new(),
        conflict: Vec::new(),
        comments: comments_on(look, finding.id.into()),
    }
}

fn paragraph_entry(look: &Look<'_>, paragraph: &Paragraph) -> NoteEntry {
    let head = newest_head(paragraph);
    let heads = || paragraph.versions.iter().filter(|version| paragraph.heads.contains(&version.stamp.seq));
    NoteEntry {
        id: paragraph.id.into(),
        voice: Voice::Person(look.person(&head.map_or(&paragraph.written, |version| &version.stamp).by)),
        at: paragraph.written.at,
        text: Prose(head.map(|version| version.text.clone()).unwrap_or_default()),
        fallen: None,
        marked: look.falls.below(paragraph.id.into()),
        sharpened: head.map(|version| look.sharpened(&version.cites, version.stamp.seq)).unwrap_or_default(),
        versions: count(paragraph.versions.len()),
        bases: paragraph.heads.clone(),
        conflict: if paragraph.heads.len() > 1 { heads().map(|version| version_view(look, version)).collect() } else { Vec::new() },
        comments: comments_on(look, paragraph.id.into()),
    }
}

fn comments_on(look: &Look<'_>, id: AnyId) -> Vec<CommentView> {
    let comments = look.state.comments.get(&id).into_iter().flatten();
    comments.map(|comment| CommentView { by: look.by(&comment.stamp), text: Prose(comment.text.clone()) }).collect()
}

fn version_view(look: &Look<'_>, version: &Version) -> VersionView {
    VersionView {
        seq: version.stamp.seq,
        by: look.person(&version.stamp.by),
        at: version.stamp.at,
        text: Prose(version.text.clone()),
        bases: version.bases.clone(),
    }
}

fn want(entry: &NoteEntry, wanted: &mut Wanted) {
    wanted.ids(&[entry.id]);
    wanted.text(&entry.text);
    for version in &entry.conflict {
        wanted.text(&version.text);
    }
    for comment in &entry.comments {
        wanted.text(&comment.text);
    }
    wanted.ids(&entry.sharpened);
    wanted.beside(entry.fallen.as_ref());
    wanted.marked(entry.marked.as_ref());
}
