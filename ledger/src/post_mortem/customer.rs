//! The post-mortem for customers. It is built from a list of permitted fields, so a field added to
//! the record stays internal.

use super::format::single_line;
use super::sections::{heading, prose_blocks, section, table};
use super::{Block, Document, Section, find_retracted, status_facts};
use crate::event::Part;
use crate::state::State;
use crate::text::Prose;

/// Replaces the content of `document` with the fields that customers may see.
pub(super) fn restrict(document: Document, state: &State) -> Document {
    let part = |part: Part, blocks| section(part.anchor(), heading(part), blocks);
    let prose = |part: Part| state.parts.get(&part);
    let mut sections = vec![
        part(Part::Summary, prose_blocks(prose(Part::Summary).or(state.stand.last()))),
        part(Part::Impact, prose_blocks(prose(Part::Impact).or(state.impact.last()))),
        part(Part::WhatHappened, prose_blocks(prose(Part::WhatHappened))),
        section("timeline", "Timeline", list_key_events(state)),
        part(
            Part::FollowUps,
            [prose_blocks(prose(Part::FollowUps)), list_follow_ups(state)].concat(),
        ),
    ];
    sections.retain(|section| !section.blocks.is_empty());
    for Prose(text) in sections.iter_mut().flat_map(Section::texts_mut) {
        *text = remove_links(text);
    }
    Document {
        facts: status_facts(state).unwrap_or_default(),
        fallen: find_retracted(state, &sections),
        sections,
        ..document
    }
}

/// Lists pinned entries and milestones only, because the full timeline includes imported chat
/// messages and log lines.
fn list_key_events(state: &State) -> Vec<Block> {
    let mut entries: Vec<_> = state
        .moments
        .values()
        .filter(|entry| !state.fallen.contains_key(&entry.id.into()))
        .collect();
    entries.retain(|entry| {
        state.pinned.contains(&entry.id.into())
            || state.milestones.values().any(|id| *id == entry.id)
    });
    entries.sort_by_key(|entry| (entry.occurred.at, entry.id));
    table(
        ["Time (UTC)", "Event"],
        entries.iter().map(|entry| [entry.occurred.full(), single_line(&entry.text)]).collect(),
    )
}

fn list_follow_ups(state: &State) -> Vec<Block> {
    let rows = state.follow_ups.values().filter_map(|follow_up| {
        let status = match follow_up.closed {
            None => "Planned",
            Some((_, true, _)) => "Done",
            Some((_, false, _)) => return None,
        };
        Some([single_line(&follow_up.text), status.to_owned()])
    });
    table(["Follow-up", "Status"], rows.collect())
}

/// Reduces named links to their text and removes bare URLs. A URL does not reveal whether it is
/// internal, so none is kept.
fn remove_links(mut text: &str) -> String {
    let mut kept = String::new();
    while let Some((before, after)) = text.split_once("://") {
        let before = before.trim_end_matches(|character: char| character.is_ascii_alphanumeric());
        let word = after
            .split(|character: char| character.is_whitespace() || character == '`')
            .next()
            .unwrap_or_default();
        let named = before.strip_suffix("](").and_then(|before| before.rsplit_once('['));
        let url = word.trim_end_matches(['.', ',', ';', ')']);
        text = after.strip_prefix(url).unwrap_or_default();
        match named {
            Some((before, label)) => {
                kept.extend([before, label]);
                text = text.strip_prefix(')').unwrap_or(text);
            }
            None => kept.extend([before, "(link removed)"]),
        }
    }
    kept + text
}

#[cfg(test)]
mod tests {
    use super::remove_links;

    #[test]
    fn links_keep_their_text_and_lose_their_target() {
        assert_eq!(
            remove_links("See [the plan](https://wiki.internal/a), twice."),
            "See the plan, twice."
        );
        assert_eq!(remove_links("At HTTP://kibana.internal/#/?_g=(a:b)&c."), "At (link removed).");
        assert_eq!(
            remove_links("`psql postgres://db.internal` failed"),
            "`psql (link removed)` failed"
        );
    }
}
