//! Finds the fenced code blocks of a paste.

const FENCES: [&str; 2] = ["```", "~~~"];

/// A line that is neither blank nor only a fence.
#[derive(Clone, Copy)]
pub(super) struct Line<'a> {
    /// One-based.
    pub number: usize,
    pub text: &'a str,
    pub is_code: bool,
    /// Whether a blank line or a fence precedes it.
    pub follows_gap: bool,
}

pub(super) fn split_lines(text: &str) -> Vec<Line<'_>> {
    let mut lines: Vec<Line<'_>> = Vec::new();
    // The fence of the current block, and the index of its first line.
    let mut block: Option<(&str, usize)> = None;
    for (number, raw) in (1..).zip(text.lines()) {
        let (text, is_code) = match (block, split_fence(raw)) {
            (Some((fence, _)), _) => match raw.trim_end().strip_suffix(fence) {
                // In a chat, fences share their lines with the code.
                Some(code) => {
                    block = None;
                    (code.trim_end_matches(['`', '~', '>', ' ']), true)
                }
                None => (raw, true),
            },
            (None, Some((fence, rest))) => match rest.strip_suffix(fence) {
                Some(code) => (code, true),
                None => {
                    block = Some((fence, lines.len()));
                    (if is_language(rest) { "" } else { rest }, true)
                }
            },
            (None, None) => (raw, false),
        };
        if !text.trim().is_empty() {
            let follows_gap = lines.last().is_none_or(|last| last.number + 1 < number);
            lines.push(Line { number, text, is_code, follows_gap });
        }
    }
    // A stray fence must not hide the entries below it.
    if let Some((_, start)) = block {
        lines.iter_mut().skip(start).for_each(|line| line.is_code = false);
    }
    lines
}

/// Splits a line into the fence that it starts with and the rest.
fn split_fence(line: &str) -> Option<(&str, &str)> {
    let line = line.trim().trim_start_matches(['>', ' ']);
    let mark = FENCES.iter().find(|fence| line.starts_with(**fence))?.chars().next()?;
    line.split_at_checked(line.len() - line.trim_start_matches(mark).len())
}

/// Whether the text after a fence is like `sh` or `json title="Response"`.
fn is_language(text: &str) -> bool {
    let mut words = text.split_whitespace();
    words.next().is_none_or(|word| word.starts_with(char::is_alphabetic))
        && words.next().is_none_or(|word| word.contains('='))
}
