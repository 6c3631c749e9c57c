//! Shortens a text at the end of a sentence or clause, so that what remains still reads correctly.

use super::{one_line, truncate_words};
use crate::id::AnyId;
use evidence::display::SENTENCE_ENDS;

/// What precedes one of these is true without what follows. That is not so for "but" or "unless".
const CLAUSE_BREAKS: [&str; 7] =
    [": ", "; ", ", and ", ", so ", ", which ", ", until ", ", because "];
const ABBREVIATIONS: [&str; 5] = ["e.g.", "i.e.", " vs.", " approx.", " cf."];
/// A shorter start says too little.
const MIN_CHARS: usize = 12;

/// The start of a Markdown text: the sentences that fit in `limit` characters, or else the clauses
/// that do, or else the first sentence or clause. It never ends inside markup or parentheses.
/// The result does not show that it was shortened, so display [`abridge`] instead.
pub fn lead(source: &str, limit: usize) -> &str {
    let line = source.lines().next().unwrap_or_default().trim_end();
    let is_block = line.starts_with(['|', '!']) || line.contains("```") || line.contains(" | ");
    if is_block || source.chars().count() <= limit {
        return source;
    }
    let (mut sentences, mut clauses, mut markup) = (None, None, OpenMarkup::default());
    for (count, (index, _)) in line.char_indices().enumerate() {
        if let Some(found) = sentences.or(clauses).filter(|_| count > limit) {
            return found;
        }
        let (before, rest) = line.split_at(index);
        if count >= MIN_CHARS && markup == OpenMarkup::default() {
            if rest.starts_with(' ') && ends_sentence(before) {
                sentences = Some(before);
            } else if CLAUSE_BREAKS.iter().any(|text| rest.starts_with(text)) {
                clauses = Some(before);
            }
        }
        markup.advance(before, rest);
    }
    line
}

/// The [`lead`], which ends in an ellipsis instead of its full stop if the text goes on.
pub fn abridge(source: &str, limit: usize) -> String {
    let start = lead(source, limit);
    if start.trim_end() == source.trim_end() {
        return start.to_owned();
    }
    // Without a space, the ellipsis would become part of a link.
    let ends_in_link = start.rsplit(' ').next().is_some_and(|word| word.contains("://"));
    let space = if ends_in_link { " " } else { "" };
    format!("{}{space}…", start.strip_suffix(['.', '…']).unwrap_or(start))
}

/// [`abridge`] as plain text, without citations in parentheses. Only a first clause of more than
/// twice the limit is cut off.
pub fn headline(source: &str, limit: usize) -> String {
    let text = drop_citations(&one_line(source, usize::MAX));
    truncate_words(&abridge(&text, limit), limit.saturating_mul(2))
}

/// Plain text without the citations that it has in parentheses.
pub fn drop_citations(plain: &str) -> String {
    let mut parts = plain.split(" (");
    let mut text = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        match part.split_once(')').filter(|(aside, _)| aside.split(", ").all(is_citation)) {
            Some((_, rest)) => text.push_str(rest),
            None => text.extend([" (", part]),
        }
    }
    text
}

/// Without the cited lines that a text starts with, as **Cite** puts them there.
pub fn skip_cited_lines(mut text: &str) -> &str {
    while let Some((word, rest)) = text.split_once(' ')
        && word.contains(':')
        && is_citation(word)
        && !rest.starts_with("show")
    {
        text = rest;
    }
    text
}

fn is_citation(text: &str) -> bool {
    let id = text.split(':').next().and_then(|id| id.parse::<AnyId>().ok());
    id.is_some_and(|id| !super::is_ambiguous(id))
}

fn ends_sentence(text: &str) -> bool {
    text.trim_end_matches(['*', '"', '”', ')']).ends_with(SENTENCE_ENDS)
        && !ABBREVIATIONS.iter().any(|word| text.ends_with(word))
}

#[derive(Default, PartialEq)]
struct OpenMarkup {
    code: bool,
    strong: bool,
    struck: bool,
    brackets: usize,
}

impl OpenMarkup {
    /// Accounts for the first character of `rest`.
    fn advance(&mut self, before: &str, rest: &str) {
        match rest.as_bytes() {
            [b'`', ..] if !before.ends_with('`') => self.code = !self.code,
            _ if self.code => {}
            [b'*', b'*', ..] if !before.ends_with('*') => self.strong = !self.strong,
            [b'~', b'~', ..] => self.struck = !self.struck,
            [b'(' | b'[', ..] => self.brackets += 1,
            [b')' | b']', ..] => self.brackets = self.brackets.saturating_sub(1),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lead_ends_where_the_text_can() {
        for (source, expected) in [
            ("Short. Both fit.", "Short. Both fit."),
            ("Version 1.3.0 leaks. It went out at 21:50.", "Version 1.3.0 leaks."),
            ("The pools are full: 8 of 8 on each instance.", "The pools are full"),
            ("It was slow, e.g. on every search. More.", "It was slow, e.g. on every search."),
            (
                "The code calls `a. b` twice in a row. More.",
                "The code calls `a. b` twice in a row.",
            ),
            (
                "~~It was the disk. Or not~~ the network. More.",
                "~~It was the disk. Or not~~ the network.",
            ),
            ("**Orders are failing.** Search still works.", "**Orders are failing.**"),
            (
                "It recovered, but only on one of the hosts.",
                "It recovered, but only on one of the hosts.",
            ),
            ("Überprüft: zwei Hosts\n\n- one\n- two\n- three", "Überprüft: zwei Hosts"),
            (
                "| host | errors |\n| --- | --- |\n| a | 1 |",
                "| host | errors |\n| --- | --- |\n| a | 1 |",
            ),
        ] {
            assert_eq!(lead(source, 25), expected);
        }
    }

    #[test]
    fn a_shortened_title_is_shortened_again_at_its_ellipsis() {
        assert_eq!(abridge("The pools are full… Trigger: A deploy.", 25), "The pools are full…");
    }

    #[test]
    fn a_headline_drops_markup_and_citations() {
        let source =
            "`checkout` leaks (E-13, E-2:4) a connection (of 8), until none is left (E-4).";
        assert_eq!(headline(source, 40), "checkout leaks a connection (of 8)…");
    }
}
