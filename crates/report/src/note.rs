//! The running note as part of a document.

use super::closing::role;
use super::format::{describe_retraction, format_time};
use super::references::add_cautions;
use super::sections::{prose, section};
use super::{Block, Document};
use ledger::id::ActorId;
use ledger::model::actor::Names;
use ledger::model::state::{Paragraph, State};
use ledger::text::escape_markdown;
use views::note::{has_conflict, list_editors};

/// The running note as a document. It names the suppliers of evidence who are in `names`.
pub fn running_note_with_names(state: &State, names: &Names) -> Option<Document> {
    let title = state.incident.as_ref()?.title.clone();
    let note = section("note", "Running note", list_paragraphs(state, &Names::default()));
    Some(add_cautions(Document::new(state, title, Vec::new(), vec![note]), state, names))
}

/// The current paragraphs, grouped by pass.
pub(super) fn list_paragraphs(state: &State, names: &Names) -> Vec<Block> {
    let mut paragraphs: Vec<_> = state.paragraphs.values().collect();
    paragraphs.sort_by_key(|paragraph| (paragraph.pass, paragraph.written.seq));
    let mut blocks = Vec::new();
    for group in paragraphs.chunk_by(|left, right| left.pass == right.pass) {
        let number = group.first().map(|paragraph| paragraph.pass);
        blocks.extend(state.passes.iter().find(|pass| Some(pass.number) == number).map(|pass| {
            Block::Heading(format!(
                "Pass {}: {} ({})",
                pass.number,
                pass.title,
                format_time(pass.started.at)
            ))
        }));
        blocks.extend(group.iter().flat_map(|paragraph| render_paragraph(state, names, paragraph)));
    }
    blocks
}

/// Conflicting edits give more than one version. A retracted note names no author.
fn render_paragraph(state: &State, names: &Names, paragraph: &Paragraph) -> Vec<Block> {
    let time = format_time(paragraph.written.at);
    let current =
        paragraph.versions.iter().filter(|version| paragraph.heads.contains(&version.stamp.seq));
    let blocks = current.map(|version| match state.retraction_of(paragraph.id) {
        Some(retraction) => {
            prose(format!("*{time}*\n{}", describe_retraction(&version.text, retraction)))
        }
        None => {
            let writers = name_writers(state, names, paragraph);
            let is_conflict = has_conflict(state, paragraph) && !state.predates_editor();
            let conflict = if is_conflict { " **(Conflicting edit)**" } else { "" };
            let mark = mark_unverified_zero(state, paragraph);
            prose(format!("*{time}, {writers}*{conflict}{mark}\n\n{}", version.text))
        }
    });
    blocks.collect()
}

/// Such as `Ada, edited by Ben`, as Markdown. Whoever is not in `names` is named by their role.
fn name_writers(state: &State, names: &Names, paragraph: &Paragraph) -> String {
    let name = |id: &ActorId| {
        escape_markdown(names.0.get(id).map_or(role(state, id), |known| known.name.as_str()))
    };
    let editors: Vec<String> = list_editors(paragraph).into_iter().map(name).collect();
    let author = name(&paragraph.written.by);
    // A version that was published without the editors is rebuilt without them.
    if editors.is_empty() || state.predates_editor() {
        return author;
    }
    format!("{author}, edited by {}", editors.join(" and "))
}

/// Empty unless the paragraph rests on a zero without a control. A version that was published without
/// the mark is rebuilt without it.
pub(super) fn mark_unverified_zero(state: &State, paragraph: &Paragraph) -> &'static str {
    let is_marked = state.find_unverified_zero(paragraph.id.into()).is_some();
    if is_marked && !state.predates_editor() { " **(Unverified zero)**" } else { "" }
}
