//! Adapts a post-mortem to its audience by selecting sections and applying aliases.

use super::{Block, Document, customer};
use crate::event::Profile;
use crate::state::State;
use crate::text::Prose;

/// Sections of the management version, chosen to fit on two pages.
const MANAGEMENT_SECTIONS: [&str; 7] =
    ["summary", "impact", "what-happened", "hypotheses", "actions", "not-known", "follow-ups"];

/// Adapts `document` to an audience. Except in the internal profile, aliases replace names in all
/// text, including code spans.
///
/// The running note is internal, so other profiles include "What happened" only if it was written
/// manually.
pub fn for_profile(mut document: Document, profile: Profile, state: &State) -> Document {
    match profile {
        Profile::Internal => return document,
        Profile::Management => {
            let is_manual = state.parts.contains_key(&crate::event::Part::WhatHappened);
            document.sections.retain(|section| {
                MANAGEMENT_SECTIONS.contains(&section.anchor.as_str())
                    && (section.anchor != "what-happened" || is_manual)
            });
        }
        Profile::Customer => document = customer::restrict(document, state),
    }
    // Open points quote the running note.
    document.lint.clear();
    let mut aliases: Vec<(&str, &str)> =
        state.aliases.iter().map(|(name, alias)| (name.as_str(), alias.as_str())).collect();
    // Longest first, because one name may contain another.
    aliases.sort_by_key(|(name, _)| std::cmp::Reverse(name.len()));
    let apply_aliases = |text: &mut String| *text = replace_names(text, &aliases);
    let prose = |Prose(text): &mut Prose| apply_aliases(text);
    apply_aliases(&mut document.title);
    for (name, value) in &mut document.facts {
        apply_aliases(name);
        apply_aliases(value);
    }
    for section in &mut document.sections {
        // Aliases cannot be applied inside drawings.
        section.blocks.retain(|block| {
            aliases.is_empty() || !matches!(block, Block::Drawing { .. } | Block::Chart { .. })
        });
    }
    for block in document.sections.iter_mut().flat_map(|section| &mut section.blocks) {
        match block {
            Block::Heading(text) => apply_aliases(text),
            Block::Prose(text)
            | Block::Drawing { caption: text, .. }
            | Block::Chart { caption: text, .. } => prose(text),
            Block::Table { rows, .. } => rows.iter_mut().flatten().for_each(prose),
        }
    }
    document
}

/// Replaces whole names from left to right, without rescanning replacements.
pub(super) fn replace_names(text: &str, aliases: &[(&str, &str)]) -> String {
    let mut out = String::with_capacity(text.len());
    let mut rest = text;
    let mut before = None;
    while let Some(character) = rest.chars().next() {
        let begins = !before.is_some_and(is_part_of_name);
        let found = aliases.iter().filter(|_| begins).find_map(|(name, alias)| {
            let after = rest.strip_prefix(name)?;
            (!after.chars().next().is_some_and(is_part_of_name)).then_some((
                *alias,
                after,
                name.chars().next_back(),
            ))
        });
        if let Some((alias, after, last)) = found {
            out.push_str(alias);
            (rest, before) = (after, last);
        } else {
            out.push(character);
            (rest, before) =
                (rest.get(character.len_utf8()..).unwrap_or_default(), Some(character));
        }
    }
    out
}

fn is_part_of_name(character: char) -> bool {
    character.is_alphanumeric() || character == '_'
}

#[cfg(test)]
mod tests {
    use super::replace_names;

    const ALIASES: [(&str, &str); 2] = [("broker-10", "broker X"), ("broker-1", "broker A")];

    #[test]
    fn whole_names_are_replaced_in_text_and_code() {
        assert_eq!(
            replace_names("`up{host=\"broker-1\"}` on broker-10.", &ALIASES),
            "`up{host=\"broker A\"}` on broker X."
        );
    }

    #[test]
    fn partial_matches_are_not_replaced() {
        assert_eq!(
            replace_names("xbroker-1, broker-12 and broker-1", &ALIASES),
            "xbroker-1, broker-12 and broker A"
        );
    }

    #[test]
    fn replacements_are_not_rescanned() {
        assert_eq!(replace_names("a b", &[("a", "b"), ("b", "a")]), "b a");
    }
}
