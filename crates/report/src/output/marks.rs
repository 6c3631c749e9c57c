//! Rewrites the tokens of a report's texts: citations of evidence become numbers, and the remarks
//! on doubtful numbers become tags.
//!
//! If E-9 and E-2 are the first two references, `Heap is full (E-2, E-9), as E-9 shows` becomes
//! `Heap is full [1, 2], as [1] shows`.

use crate::Doubt;
use crate::model::Reference;
use evidence::display::capitalize;
use ledger::id::{AnyId, EvidenceId};
use ledger::text::tokens::{Element, Token};
use safe_html::{Html, format_html};
use std::collections::VecDeque;

/// The references of a report, which are numbered from 1.
#[derive(Clone, Copy)]
pub(crate) struct Numbering<'a>(pub &'a [Reference]);

/// A shorter run of consecutive numbers is as easy to read in full.
const MIN_RANGE_LENGTH: usize = 4;

/// What a renderer writes: Markdown in a `String`, or `Html`.
pub(crate) trait Output:
    Default + PartialEq + for<'a> From<&'a str> + FromIterator<Self>
{
    fn into_token(self) -> Token;
}

impl Output for String {
    fn into_token(self) -> Token {
        Token::Markdown(self)
    }
}

impl Output for Html {
    fn into_token(self) -> Token {
        Token::Html(self)
    }
}

enum Piece {
    Token(Token),
    Group(Group),
}

/// Adjacent citations, which share one pair of brackets.
struct Group {
    evidence: Vec<EvidenceId>,
    /// Whether it stood in parentheses, so that the sentence is complete without it.
    is_aside: bool,
}

impl<'a> Numbering<'a> {
    pub fn find(self, id: EvidenceId) -> Option<(usize, &'a Reference)> {
        (1..).zip(self.0).find(|(_, reference)| reference.evidence == id)
    }

    /// Joins the numbers that `render` writes, as in `2, 6–12`. A range never hides evidence that is
    /// `flagged`.
    pub fn join<Out: Output>(
        self,
        ids: &[EvidenceId],
        flagged: &[AnyId],
        render: impl Fn(usize, &Reference) -> Out,
    ) -> Out {
        let mut numbered: Vec<_> = ids.iter().filter_map(|id| self.find(*id)).collect();
        numbered.sort_by_key(|(number, _)| *number);
        numbered.dedup_by_key(|(number, _)| *number);
        let is_flagged = |reference: &Reference| flagged.contains(&reference.evidence.into());
        let runs = numbered.chunk_by(|(number, reference), (next_number, next)| {
            number + 1 == *next_number && !is_flagged(reference) && !is_flagged(next)
        });
        let render = |(number, reference): &(usize, &Reference)| render(*number, reference);
        let mut parts = Vec::new();
        for run in runs {
            match run {
                [first, .., last] if run.len() >= MIN_RANGE_LENGTH => {
                    parts.extend([", ".into(), render(first), "–".into(), render(last)]);
                }
                all => parts.extend(all.iter().flat_map(|one| [", ".into(), render(one)])),
            }
        }
        // No comma precedes the first number.
        parts.into_iter().skip(1).collect()
    }

    /// Replaces citations with the output of `cite`. An aside loses its parentheses, and is joined
    /// to the word before it with `space`. The last aside is omitted if it cites only `shown`, which
    /// the proof beneath the text cites.
    pub(crate) fn replace_citations<Out: Output>(
        self,
        tokens: Vec<Token>,
        shown: Option<EvidenceId>,
        space: &str,
        cite: impl Fn(&[EvidenceId]) -> Out,
    ) -> Vec<Token> {
        let mut pieces = self.group_citations(tokens);
        let last_aside = pieces.iter_mut().rev().find_map(|piece| match piece {
            Piece::Group(group) if group.is_aside => Some(group),
            _ => None,
        });
        if let Some(aside) = last_aside
            && aside.evidence.iter().all(|id| Some(*id) == shown)
        {
            aside.evidence.clear();
        }
        let mut out = Vec::with_capacity(pieces.len());
        for piece in pieces {
            let group = match piece {
                Piece::Token(token) => {
                    out.push(token);
                    continue;
                }
                Piece::Group(group) => group,
            };
            let mut numbers = cite(&group.evidence);
            if let Some(Token::Text(before)) = out.last_mut()
                && group.is_aside
            {
                if before.ends_with(' ') && numbers != Out::default() {
                    numbers = [space.into(), numbers].into_iter().collect();
                }
                before.truncate(before.trim_end().len());
            }
            out.push(numbers.into_token());
        }
        out
    }

    fn group_citations(self, tokens: Vec<Token>) -> Vec<Piece> {
        let mut rest = VecDeque::from(tokens);
        let mut pieces = Vec::new();
        while let Some(mut token) = rest.pop_front() {
            if let Some(id) = self.read_citation(&token) {
                push_group(&mut pieces, Group { evidence: vec![id], is_aside: false });
            } else if let Token::Text(before) = &mut token
                && before.ends_with('(')
                && let Some(evidence) = self.take_aside(&mut rest)
            {
                before.pop();
                pieces.push(Piece::Token(token));
                push_group(&mut pieces, Group { evidence, is_aside: true });
            } else {
                pieces.push(Piece::Token(token));
            }
        }
        pieces
    }

    /// Takes the citations that follow an opening parenthesis, if they end with the closing one or
    /// with a semicolon. A remark after the semicolon keeps the parentheses.
    fn take_aside(self, rest: &mut VecDeque<Token>) -> Option<Vec<EvidenceId>> {
        let mut evidence = Vec::new();
        let remainder = loop {
            let index = 2 * evidence.len();
            evidence.push(self.read_citation(rest.get(index)?)?);
            let Token::Text(after) = rest.get(index + 1)? else { return None };
            if let Some(remainder) = after.strip_prefix(')') {
                break remainder.to_owned();
            }
            if !matches!(after.trim(), "" | "," | ";" | "and" | ", and") {
                break format!(" ({}", after.strip_prefix("; ")?);
            }
        };
        rest.drain(..2 * evidence.len());
        rest.push_front(Token::Text(remainder));
        Some(evidence)
    }

    fn read_citation(self, token: &Token) -> Option<EvidenceId> {
        let Token::Citation(cited) = token else { return None };
        let AnyId::EvidenceId(id) = cited.id else { return None };
        self.find(id).map(|_| id)
    }
}

/// Adds `group` to the one before it if only spaces are between them.
fn push_group(pieces: &mut Vec<Piece>, group: Group) {
    if let [.., Piece::Group(earlier), Piece::Token(Token::Text(between))] = pieces.as_mut_slice()
        && between.trim().is_empty()
    {
        earlier.evidence.extend(group.evidence);
        earlier.is_aside &= group.is_aside;
        pieces.pop();
    } else {
        pieces.push(Piece::Group(group));
    }
}

/// Turns each remark on a doubtful number into an HTML tag, and underlines the number.
pub(crate) fn mark_doubts(tokens: Vec<Token>) -> Vec<Token> {
    let mut marked = Vec::with_capacity(tokens.len());
    for token in tokens {
        marked.push(token);
        if let [.., Token::Start(Element::Strong), Token::Text(text), Token::End(Element::Strong)] =
            marked.as_slice()
            && let Some(tag) = render_doubt(text)
        {
            marked.truncate(marked.len() - 3);
            underline_last_number(&mut marked);
            marked.push(Token::Html(tag));
        }
    }
    marked
}

fn render_doubt(remark: &str) -> Option<Html> {
    let label = remark.strip_prefix('(')?.strip_suffix(')')?;
    let doubt =
        [Doubt::Absent, Doubt::Reported].into_iter().find(|doubt| doubt.label() == label)?;
    Some(format_html!("<span class=\"tag tag-doubt\">{}</span>", capitalize(doubt.label())))
}

/// A remark follows its number directly, or the number's unit.
fn underline_last_number(tokens: &mut Vec<Token>) {
    let Some(Token::Text(text)) = tokens.last_mut() else { return };
    let words = text.trim_end();
    let word_starts = words.rmatch_indices([' ', '(']).map(|(space, _)| space + 1).chain([0]);
    let has_digit = |start: &usize| {
        words.get(*start..).is_some_and(|rest| rest.bytes().any(|byte| byte.is_ascii_digit()))
    };
    if let Some(start) = word_starts.take(2).find(has_digit) {
        let number = text.split_off(start);
        tokens.push(Token::Html(format_html!("<u>{}</u> ", number.trim_end())));
    }
}
