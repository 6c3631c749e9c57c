//! Reads the updates that were copied from a status page.
//!
//! Each update starts with its state and has one time, behind the state or on a line of its own. For
//! example, `Resolved`, `Sales are back.` and `Posted Apr 07, 2026 - 08:40 UTC` become the line
//! `Apr 07, 2026 - 08:40 UTC: Resolved: Sales are back.`

use super::code::Line;
use super::layout::{Block, Kind, has_clock, is_heading, is_rule, is_zone_note};
use super::markup::{protect_code, remove_leading_marks, remove_marks, strip_markup};
use super::{LineParser, SEPARATORS, strip_separators, strip_word};

/// The states are in the order in which an incident or a maintenance passes through them.
const STATES: [&str; 14] = [
    "scheduled",
    "investigating",
    "in progress",
    "identified",
    "update",
    "updated",
    "mitigated",
    "monitoring",
    "verifying",
    "resolved",
    "completed",
    "postmortem",
    "post-mortem",
    "retrospective",
];

/// The position in [`STATES`] of the first that stands for a report after the incident.
const FIRST_REPORT_STAGE: usize = 11;

struct Update {
    /// The position of the state in [`STATES`].
    stage: usize,
    state: String,
    time: Option<String>,
    /// The line of the time, which is the one that the entry names.
    line: usize,
    text: String,
    /// Whether the time stood below the text, which ends the update.
    is_closed: bool,
}

/// Returns the oldest update first. `None` for other layouts, or if a time could be misplaced.
pub(super) fn split_updates(lines: &[Line<'_>], parser: &LineParser<'_>) -> Option<Vec<Block>> {
    let mut updates: Vec<Update> = Vec::new();
    let (mut blocks, mut remarks) = (Vec::new(), Vec::new());
    for line in lines.iter().filter(|line| !is_rule(line.text)) {
        let markdown = strip_markup(line.text, parser);
        let text = remove_marks(&markdown);
        let time = strip_time_label(&text);
        if let Some(update) = Update::start(&markdown, line.number, parser) {
            // `Postmortem: Sales fail` may also be the title above the updates.
            let is_first = updates.len() == 1;
            if let Some(title) = updates.pop_if(|above| is_first && above.may_be_title()) {
                let text = format!("{} {}", title.state, title.text.trim());
                blocks.push(Block::new(title.line, text, Kind::Heading));
            }
            updates.push(update);
        } else if parser.strip_time(time).is_some() {
            let update = updates.last_mut()?;
            if !parser.is_lone_time(time) || update.time.replace(time.to_owned()).is_some() {
                return None;
            }
            (update.line, update.is_closed) = (line.number, !update.text.is_empty());
        } else if is_zone_note(&text) || updates.is_empty() && is_heading(line.text) {
            blocks.push(Block::new(line.number, text, Kind::Heading));
        } else if let Some(update) = updates.last_mut().filter(|update| !update.is_closed)
            && !parser.starts_entry(time)
        {
            // An unknown state with its time must not vanish into the update above it.
            if text.split_once(' ').is_some_and(|(_, rest)| parser.is_lone_time(rest)) {
                return None;
            }
            let addition = if line.is_code { protect_code(line.text.trim()) } else { markdown };
            update.text.extend([" ", addition.as_str()]);
        } else if has_clock(&text) {
            return None;
        } else {
            let list = if updates.is_empty() { &mut blocks } else { &mut remarks };
            list.push(Block::new(line.number, text, Kind::Remark));
        }
    }
    // A document that only has such a title is no status page.
    if updates.iter().all(|update| update.stage >= FIRST_REPORT_STAGE) {
        return None;
    }
    if updates.first()?.stage >= updates.last()?.stage {
        updates.reverse();
    }
    // A time without a date takes its day from the previous update. Give up if another line might
    // have been meant to set that day.
    let is_dated = |update: &Update| update.time.as_ref().is_some_and(|time| parser.has_date(time));
    let has_stray_date = remarks.iter().any(|remark| parser.mentions_day_or_zone(&remark.text))
        || !is_dated(updates.first()?) && updates.iter().any(is_dated);
    if has_stray_date && !updates.iter().all(is_dated) {
        return None;
    }
    for Update { state, time, line, text, .. } in updates {
        let colon = if text.is_empty() { "" } else { ": " };
        let text = format!("{}: {state}{colon}{}", time?, text.trim_start());
        blocks.push(Block::new(line, text, Kind::Entry));
    }
    blocks.extend(remarks);
    Some(blocks)
}

impl Update {
    fn may_be_title(&self) -> bool {
        self.stage >= FIRST_REPORT_STAGE && self.time.is_none()
    }

    /// `None` unless the text starts with a state. `Monitoring shows errors` is a sentence.
    fn start(markdown: &str, line: usize, parser: &LineParser<'_>) -> Option<Self> {
        let words = remove_marks(markdown);
        let text = words.trim_start_matches('[');
        let stage = STATES.iter().position(|state| strip_word(text, state).is_some())?;
        let (state, rest) = text.split_at_checked(STATES.get(stage)?.len())?;
        let is_mark = |letter: char| SEPARATORS.contains(&letter) || "()\u{b7}".contains(letter);
        let timed = strip_time_label(rest.trim_start_matches(is_mark));
        let (time, text) = match parser.strip_time(timed) {
            Some(text) => (timed.strip_suffix(text), text.trim_start_matches(')')),
            None if rest.is_empty() || rest.trim_start().starts_with(SEPARATORS) => (None, rest),
            None => return None,
        };
        let length = words.len() - text.len();
        let markdown = remove_leading_marks(markdown, length);
        Some(Self {
            stage,
            state: state.to_owned(),
            time: time.map(str::to_owned),
            line,
            text: strip_separators(markdown.get(length..).unwrap_or(text)).to_owned(),
            is_closed: false,
        })
    }
}

/// Removes words such as `Posted 2 hours ago.` before a time.
fn strip_time_label(text: &str) -> &str {
    strip_word(text, "posted").map_or(text, |rest| {
        rest.split_once(" ago").map_or(rest, |(_, time)| time).trim_start_matches(['.', ':', ' '])
    })
}
