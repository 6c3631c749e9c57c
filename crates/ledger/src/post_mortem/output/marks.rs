//! Rewrites the tokens of a report's texts: citations of evidence become numbers, and the remarks
//! on doubtful numbers become tags.
//!
//! If E-9 and E-2 are the first two references, `Heap is full (E-2, E-9), as E-9 shows` becomes
//! `Heap is full [1, 2], as [1] shows`.

use crate::id::{AnyId, EvidenceId};
use crate::post_mortem::Doubt;
use crate::post_mortem::report::Reference;
use crate::text::escape_html;
use crate::text::tokens::{Element, Token};

/// The references of a report, which are numbered from 1.
#[derive(Clone, Copy)]
pub(in crate::post_mortem) struct Numbering<'a>(pub &'a [Reference]);

/// Parentheses that hold nothing but citations of numbered evidence.
struct Aside {
    evidence: Vec<EvidenceId>,
    /// The number of tokens between the parentheses.
    length: usize,
}

impl<'a> Numbering<'a> {
    pub fn find(self, id: EvidenceId) -> Option<(usize, &'a Reference)> {
        (1..).zip(self.0).find(|(_, reference)| reference.evidence == id)
    }

    /// Replaces citations with the output of `cite`. An aside loses its parentheses, and is joined
    /// to the word before it with `space`. The last aside omits `shown`, which the proof beneath the
    /// text cites.
    pub fn replace_citations(
        self,
        mut tokens: Vec<Token>,
        mut shown: Option<EvidenceId>,
        space: &str,
        cite: impl Fn(&[EvidenceId]) -> String,
    ) -> Vec<Token> {
        // From the end, so that the earlier positions stay valid.
        for start in (1..tokens.len()).rev() {
            let Some(mut aside) = tokens.get(start - 1..).and_then(|rest| self.read_aside(rest))
            else {
                continue;
            };
            let omitted = shown.take();
            aside.evidence.retain(|id| Some(*id) != omitted);
            let end = start + aside.length;
            if let Some(Token::Text(after)) = tokens.get_mut(end) {
                after.remove(0);
            }
            let mut numbers = cite(&aside.evidence);
            if let Some(Token::Text(before)) = tokens.get_mut(start - 1) {
                before.pop();
                if before.ends_with(' ') && !numbers.is_empty() {
                    numbers.insert_str(0, space);
                }
                before.truncate(before.trim_end().len());
            }
            tokens.splice(start..end, [Token::Rendered(numbers)]);
        }
        for token in &mut tokens {
            if let Some(id) = self.read_citation(token) {
                *token = Token::Rendered(cite(&[id]));
            }
        }
        tokens
    }

    /// Reads an aside whose opening parenthesis ends the first token.
    fn read_aside(self, tokens: &[Token]) -> Option<Aside> {
        let (Token::Text(before), rest) = tokens.split_first()? else { return None };
        if !before.ends_with('(') {
            return None;
        }
        let mut evidence = Vec::new();
        for pair in rest.chunks(2) {
            let [citation, Token::Text(after)] = pair else { return None };
            evidence.push(self.read_citation(citation)?);
            if after.starts_with(')') {
                let length = 2 * evidence.len() - 1;
                evidence.sort_by_key(|id| self.find(*id).map(|(number, _)| number));
                evidence.dedup();
                return Some(Aside { evidence, length });
            }
            if !matches!(after.trim(), "" | "," | ";" | "and" | ", and") {
                return None;
            }
        }
        None
    }

    fn read_citation(self, token: &Token) -> Option<EvidenceId> {
        let Token::Citation(cited) = token else { return None };
        let AnyId::EvidenceId(id) = cited.id else { return None };
        self.find(id).map(|_| id)
    }
}

/// Turns each remark on a doubtful number into an HTML tag, and underlines the number.
pub(in crate::post_mortem) fn mark_doubts(tokens: Vec<Token>) -> Vec<Token> {
    let mut marked = Vec::with_capacity(tokens.len());
    for token in tokens {
        marked.push(token);
        if let [.., Token::Start(Element::Strong), Token::Text(text), Token::End(Element::Strong)] =
            marked.as_slice()
            && let Some(tag) = render_doubt(text)
        {
            marked.truncate(marked.len() - 3);
            underline_last_number(&mut marked);
            marked.push(Token::Rendered(tag));
        }
    }
    marked
}

fn render_doubt(remark: &str) -> Option<String> {
    let label = remark.strip_prefix('(')?.strip_suffix(')')?;
    let doubt =
        [Doubt::Absent, Doubt::Reported].into_iter().find(|doubt| doubt.label() == label)?;
    let (first, rest) = doubt.label().split_at_checked(1)?;
    Some(format!("<span class=\"tag tag-doubt\">{}{rest}</span>", first.to_uppercase()))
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
        let number = escape_html(text.split_off(start).trim_end());
        tokens.push(Token::Rendered(format!("<u>{number}</u> ")));
    }
}
