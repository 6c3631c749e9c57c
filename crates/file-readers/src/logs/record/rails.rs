//! Joins the entries in which Rails logs one exception: an empty one, the message, perhaps the lines
//! of a template, another empty one, and the frames.
//!
//! Other requests may log in between, so only entries with the same process and tags are joined.

use super::entry::Entry;
use super::stack_traces::{MAX_JOINED_BYTES, is_near};
use crate::input::text::{after, truncate};
use evidence::logs::stack_trace::is_trace_line;
use ledger::id::EvidenceId;
use std::hash::{DefaultHasher, Hash, Hasher};

/// A collector's prefix and the header of Ruby's logger are shorter than this.
const MAX_HEADER_BYTES: usize = 256;
/// The parts are written within a millisecond, so few other entries can come between them.
const MAX_ENTRIES_BETWEEN: usize = 64;
/// Shorter tags, such as `[worker]`, identify no request.
const REQUEST_ID_DIGITS: usize = 32;

/// The part of a Rails exception that one error entry of Ruby's logger holds.
#[derive(Clone, Copy)]
pub(super) struct RailsPart {
    /// A hash of the process ID and the tags.
    request: u64,
    kind: Kind,
}

#[derive(Clone, Copy, PartialEq)]
enum Kind {
    Empty,
    Message,
    /// Frames, or the numbered lines of a template.
    Detail,
}

impl RailsPart {
    /// Reads `F, [TIME #7] FATAL -- : [tag] text`, or `[REQUEST_ID] text` in a record.
    pub fn parse(line: &str) -> Option<Self> {
        let head = truncate(line, MAX_HEADER_BYTES);
        let (start, rest) =
            match after(head, " #").and_then(|process| Some((process, after(process, " -- :")?))) {
                Some((process, rest)) => (head.len() - process.len(), rest),
                None => (0, after(head.strip_prefix('[')?, "]")?),
            };
        let mut text = line.get(head.len() - rest.len()..)?;
        while let Some(rest) = text.strip_prefix(" [").and_then(|tag| after(tag, "]")) {
            text = rest;
        }
        let request = line.get(start..line.len() - text.len())?;
        if start == 0 && request.len() < REQUEST_ID_DIGITS {
            return None;
        }
        let mut hasher = DefaultHasher::new();
        request.hash(&mut hasher);
        let number = text.strip_prefix("  ").and_then(|code| code.split_once(':'));
        let is_numbered = number.is_some_and(|(number, _)| number.trim().parse::<u32>().is_ok());
        let kind = if text.trim().is_empty() {
            Kind::Empty
        } else if is_numbered || is_trace_line(text) {
            Kind::Detail
        } else {
            Kind::Message
        };
        Some(Self { request: hasher.finish(), kind })
    }

    pub fn is_fragment(self) -> bool {
        self.kind != Kind::Message
    }
}

/// The entry of the message remains, and keeps its line number. `entries` are oldest first.
pub(super) fn join_exceptions(entries: Vec<Entry>) -> Vec<Entry> {
    let mut kept: Vec<Entry> = Vec::with_capacity(entries.len());
    for mut entry in entries {
        // Later versions of Rails put the whole exception below one empty line.
        let has_more_lines = !entry.below.is_empty() || !entry.joined.is_empty();
        if let Some(part) = &mut entry.rails
            && part.kind == Kind::Empty
            && has_more_lines
        {
            part.kind = Kind::Message;
        }
        if let Some((position, above)) = find_part_above(&mut kept, &entry)
            && let Some((earlier, own)) = above.rails.zip(entry.rails)
        {
            match (earlier.kind, own.kind) {
                (Kind::Empty, Kind::Message | Kind::Detail) => entry.absorb(kept.remove(position)),
                (Kind::Message | Kind::Detail, Kind::Empty) => {
                    above.absorb(entry);
                    continue;
                }
                (_, Kind::Detail) => {
                    let text = above
                        .joined_line
                        .as_mut()
                        .map_or(&mut above.below, |line| &mut line.message);
                    if text.len() < MAX_JOINED_BYTES {
                        text.extend(["\n", entry.read(EvidenceId(0)).message.as_str()]);
                        above.absorb(entry);
                        continue;
                    }
                }
                _ => {}
            }
        }
        kept.push(entry);
    }
    kept
}

/// The last entry of the same request, and its position.
fn find_part_above<'a>(kept: &'a mut [Entry], entry: &Entry) -> Option<(usize, &'a mut Entry)> {
    let request = entry.rails?.request;
    let mut recent = kept.iter_mut().enumerate().rev().take(MAX_ENTRIES_BETWEEN);
    recent.find(|(_, above)| {
        above.rails.is_some_and(|part| part.request == request) && is_near(above.at, entry.at)
    })
}
