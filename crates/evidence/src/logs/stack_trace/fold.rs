//! Divides a trace into what a reader needs first and the frames of libraries.

use super::chain::Chain;
use super::owner::{Owner, Owners};
use std::collections::BTreeMap;

/// Folding a single frame would save no line.
const MIN_FOLDED_FRAMES: usize = 2;

/// Whole lines of a trace, with their line breaks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Section<'a> {
    pub text: &'a str,
    /// How many frames of libraries the text consists of. 0 for any other text.
    pub library_frames: usize,
    /// Whether the text is the line that names the root cause.
    pub is_root_cause: bool,
}

/// The sections add up to the text. Empty if the text has no frames.
pub fn fold_library_frames(text: &str) -> Vec<Section<'_>> {
    let chain = Chain::read(text);
    let owners = Owners::new(&chain);
    let in_chain = chain.exceptions.iter().flat_map(|exception| &exception.calls);
    if in_chain.clone().next().is_none() {
        return Vec::new();
    }
    // The end of each library frame, by its start.
    let mut frame_ends = BTreeMap::new();
    for call in in_chain.chain(&chain.other_calls) {
        if owners.judge(call) == Owner::Library {
            frame_ends.insert(call.span.start, call.span.end);
        }
    }
    let root = chain.exceptions.last().filter(|root| !root.title.class.is_empty());
    let mut sections = Vec::new();
    let mut start = 0;
    while let Some(line) = text.get(start..).and_then(|rest| rest.split_inclusive('\n').next()) {
        let mut end = start;
        let mut library_frames = 0;
        while let Some(frame_end) = frame_ends.get(&end) {
            end = *frame_end;
            library_frames += 1;
        }
        if library_frames < MIN_FOLDED_FRAMES {
            end = start + line.len();
            library_frames = 0;
        }
        sections.push(Section {
            text: text.get(start..end).unwrap_or_default(),
            library_frames,
            is_root_cause: root.is_some_and(|root| root.span.start == start),
        });
        start = end;
    }
    sections
}
