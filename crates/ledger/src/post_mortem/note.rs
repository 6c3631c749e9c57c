//! The running note as part of a document.

use super::format::{describe_retraction, format_time};
use super::sections::{prose, section};
use super::{Block, Document};
use crate::state::{Paragraph, State};

/// The note as a document of its own; `None` before the incident is opened.
pub fn running_note(state: &State) -> Option<Document> {
    let title = state.incident.as_ref()?.title.clone();
    Some(Document::new(
        state,
        title,
        Vec::new(),
        vec![section("note", "Running note", list_paragraphs(state))],
    ))
}

/// The current paragraphs, grouped by pass.
pub(super) fn list_paragraphs(state: &State) -> Vec<Block> {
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
        blocks.extend(group.iter().flat_map(|paragraph| render_paragraph(state, paragraph)));
    }
    blocks
}

/// Conflicting edits give more than one block.
fn render_paragraph(state: &State, paragraph: &Paragraph) -> Vec<Block> {
    let current =
        paragraph.versions.iter().filter(|version| paragraph.heads.contains(&version.stamp.seq));
    let blocks = current.map(|version| match state.retraction_of(paragraph.id) {
        Some(retraction) => prose(describe_retraction(&version.text, retraction)),
        None => prose(&version.text),
    });
    blocks.collect()
}
