//! Replaces internal names in documents that leave the team.

use super::customer::LINK_REMOVED;
use crate::model::Report;
use ledger::model::state::State;
use ledger::text::tokens::{Element, Token, tokenize};
use ledger::text::{Prose, escape_markdown, to_source};
use pulldown_cmark::{Event, Parser, Tag};
use std::ops::Range;

/// Applies the incident's aliases to all text, including code, in any letter case.
pub(super) fn apply(report: &mut Report, state: &State) {
    // In Markdown, a name can also appear with its punctuation escaped.
    let escaped: Vec<_> =
        state.aliases.iter().map(|(name, alias)| (escape_markdown(name), alias)).collect();
    let spellings = state.aliases.iter().chain(escaped.iter().map(|(name, alias)| (name, *alias)));
    let mut aliases: Vec<_> =
        spellings.map(|(name, alias)| (name.as_str(), alias.as_str())).collect();
    aliases.retain(|(name, _)| !name.is_empty());
    if aliases.is_empty() {
        return;
    }
    for text in report.plain_texts_mut() {
        *text = replace_names(text, &aliases);
    }
    for Prose(text) in report.texts_mut() {
        if let Some(unlinked) = remove_links_with_names(text, &aliases) {
            *text = unlinked;
        }
        *text = replace_in_markdown(text, &aliases);
    }
}

/// With an alias in its URL, a link would lead somewhere else. `None` if no URL has such a name.
fn remove_links_with_names(text: &str, aliases: &[(&str, &str)]) -> Option<String> {
    let has_name = |url: &str| replace_names(url, aliases) != url;
    let (mut kept, mut has_removed) = (Vec::new(), false);
    for token in tokenize(text) {
        match token {
            Token::Start(Element::Link(url)) if has_name(&url) => has_removed = true,
            Token::End(Element::Link(url)) if has_name(&url) => {
                let is_bare = kept.pop_if(|label| *label == Token::Text(url)).is_some();
                let space = if is_bare { "" } else { " " };
                kept.push(Token::Text(format!("{space}{LINK_REMOVED}")));
            }
            token => kept.push(token),
        }
    }
    has_removed.then(|| to_source(&kept))
}

fn replace_names(text: &str, aliases: &[(&str, &str)]) -> String {
    replace_with(text, aliases, |alias, _| alias.to_owned())
}

/// An alias is plain text, so it is escaped. Code has no escapes, so there it only loses what would
/// end the code.
fn replace_in_markdown(text: &str, aliases: &[(&str, &str)]) -> String {
    let code: Vec<Range<usize>> = Parser::new(text)
        .into_offset_iter()
        .filter(|(event, _)| matches!(event, Event::Code(_) | Event::Start(Tag::CodeBlock(_))))
        .map(|(_, range)| range)
        .collect();
    replace_with(text, aliases, |alias, offset| {
        if code.iter().any(|range| range.contains(&offset)) {
            alias.replace('`', "'").replace(['\n', '\r'], " ")
        } else {
            escape_markdown(alias)
        }
    })
}

/// Replaces whole names from left to right, without rescanning replacements. `write` gets the alias
/// and the offset of the name.
fn replace_with(
    text: &str,
    aliases: &[(&str, &str)],
    write: impl Fn(&str, usize) -> String,
) -> String {
    let mut out = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(character) = rest.chars().next() {
        let before = text.get(..text.len() - rest.len()).unwrap_or_default();
        let starts_name = is_boundary(before.chars().rev());
        let matches = aliases.iter().filter(|_| starts_name).filter_map(|(name, alias)| {
            let after = strip_name(rest, name).filter(|after| is_boundary(after.chars()))?;
            Some((*name, *alias, after))
        });
        // One name may contain another, and two may differ only in their case.
        let found = matches.min_by_key(|(name, _, after)| (after.len(), !rest.starts_with(name)));
        if let Some((_, alias, after)) = found {
            out.push_str(&write(alias, before.len()));
            rest = after;
        } else {
            out.push(character);
            rest = rest.get(character.len_utf8()..).unwrap_or_default();
        }
    }
    out
}

/// What follows `name`, if `text` starts with it in any letter case.
fn strip_name<'a>(text: &'a str, name: &str) -> Option<&'a str> {
    let mut rest = text.chars();
    let is_same = |wanted: char| {
        rest.next().is_some_and(|found| {
            found.to_lowercase().eq(wanted.to_lowercase())
                || found.to_uppercase().eq(wanted.to_uppercase())
        })
    };
    name.chars().all(is_same).then_some(rest.as_str())
}

/// Underscores extend a name only if they join it to a word. Otherwise they mark emphasis.
fn is_boundary(mut outward: impl Iterator<Item = char>) -> bool {
    !outward.find(|character| *character != '_').is_some_and(char::is_alphanumeric)
}

#[cfg(test)]
mod tests {
    use super::replace_names;

    const ALIASES: [(&str, &str); 2] = [("broker-10", "broker X"), ("broker-1", "broker A")];

    #[test]
    fn emphasized_names_are_replaced() {
        assert_eq!(
            replace_names("_broker-1_, __broker-10__, old_broker-1, broker-1_log", &ALIASES),
            "_broker A_, __broker X__, old_broker-1, broker-1_log"
        );
    }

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
