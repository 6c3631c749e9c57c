//! Finds citations, @mentions and bare URLs in plain text.

use super::Cited;
use super::tokens::{Element, Token};
use crate::id::AnyId;

/// Appends the tokens of `text` to `out`.
pub fn scan(text: &str, out: &mut Vec<Token>) {
    let (mut rest, mut searched) = (text, 0);
    let may_start = |byte: &u8| matches!(byte, b'A'..=b'Z' | b'@' | b'h');
    while let Some(offset) = rest.as_bytes().iter().skip(searched).position(may_start) {
        let (plain, candidate) = rest.split_at(searched + offset);
        searched = plain.len() + 1;
        if !plain.ends_with(joins_a_word)
            && let Some((tokens, after)) = split_special(candidate)
        {
            out.extend((!plain.is_empty()).then(|| Token::Text(plain.to_owned())));
            out.extend(tokens);
            (rest, searched) = (after, 0);
        }
    }
    out.extend((!rest.is_empty()).then(|| Token::Text(rest.to_owned())));
}

fn split_special(text: &str) -> Option<(Vec<Token>, &str)> {
    match text.chars().next()? {
        'A'..='Z' => {
            split_citation(text).map(|(cited, after)| (vec![Token::Citation(cited)], after))
        }
        '@' => split_mention(text).map(|(name, after)| (vec![Token::Mention(name.into())], after)),
        'h' => split_url(text).map(|(url, after)| {
            let link = Element::Link(url.into());
            (vec![Token::Start(link.clone()), Token::Text(url.into()), Token::End(link)], after)
        }),
        _ => None,
    }
}

fn split_mention(text: &str) -> Option<(&str, &str)> {
    let name = text.strip_prefix('@').filter(|name| name.starts_with(char::is_alphabetic))?;
    let name = name.split(|c: char| !c.is_alphanumeric() && !".-_".contains(c)).next()?;
    text.split_at_checked(1 + name.trim_end_matches(['.', '-', '_']).len())
}

pub(super) fn is_web_url(url: &str) -> bool {
    let host = url.strip_prefix("https://").or_else(|| url.strip_prefix("http://"));
    host.is_some_and(|host| host.starts_with(|c: char| c.is_alphanumeric() || c == '['))
}

/// A URL ends before trailing punctuation, and before a bracket that it did not open.
fn split_url(text: &str) -> Option<(&str, &str)> {
    if !is_web_url(text) {
        return None;
    }
    let mut depth = 0_i32;
    let is_end = |letter: char| {
        depth += i32::from("([".contains(letter)) - i32::from(")]".contains(letter));
        depth < 0 || letter.is_whitespace() || "<>".contains(letter)
    };
    let url = text.split(is_end).next()?.trim_end_matches(|c| ".,;:!?'\"”’…".contains(c));
    text.split_at_checked(url.len())
}

/// Whether an adjacent `letter` makes `E-17` part of a longer word.
pub(crate) fn joins_a_word(letter: char) -> bool {
    letter.is_alphanumeric() || matches!(letter, '-' | '_' | '/')
}

pub(crate) fn split_citation(rest: &str) -> Option<(Cited, &str)> {
    let digits = digits_at(rest, 2)?;
    let (id, mut after) = rest.split_at_checked(2 + digits)?;
    let id: AnyId = id.parse().ok()?;
    let mut take_number = |separator: char| {
        let rest = after.strip_prefix(separator)?;
        let (number, rest) = rest.split_at_checked(digits_at(rest, 0)?)?;
        after = rest;
        number.parse::<u32>().ok()
    };
    let line = if matches!(id, AnyId::EvidenceId(_)) { take_number(':') } else { None };
    let last = line.and_then(|_| take_number('-'));
    (!after.chars().next().is_some_and(joins_a_word)).then_some((Cited { id, line, last }, after))
}

/// Counts the digits at `start`. Returns `None` unless there are one to nine, without a leading
/// zero.
fn digits_at(text: &str, start: usize) -> Option<usize> {
    let digits = text.get(start..)?.bytes().take_while(u8::is_ascii_digit).take(10).count();
    (1..=9)
        .contains(&digits)
        .then_some(digits)
        .filter(|_| text.as_bytes().get(start) != Some(&b'0'))
}
