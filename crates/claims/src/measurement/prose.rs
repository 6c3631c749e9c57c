//! Blanks out the parts of a text that are not prose, and splits it into sentences.

use std::ops::Range;

/// Fills a range with an ASCII character, and keeps all offsets.
pub(super) fn overwrite(text: &mut String, range: Range<usize>, filler: char) {
    if text.get(range.clone()).is_some() {
        let filling = filler.to_string().repeat(range.len());
        text.replace_range(range, &filling);
    }
}

/// Blanks out code, struck-out text and URLs, and keeps all offsets.
pub(super) fn mask_markup(source: &str) -> String {
    let mut masked = String::with_capacity(source.len());
    let mut rest = source;
    while let Some(letter) = rest.chars().next() {
        let length = match letter {
            '`' | '~' => measure_span(rest),
            'h' if rest.starts_with("http://") || rest.starts_with("https://") => {
                rest.split(char::is_whitespace).next().map(str::len)
            }
            _ => None,
        };
        match length {
            Some(length) => masked.extend(std::iter::repeat_n(' ', length)),
            None => masked.push(letter),
        }
        rest = rest.get(length.unwrap_or(letter.len_utf8())..).unwrap_or_default();
    }
    masked
}

/// The length of the code or struck-out text that `text` starts with, including its marks.
fn measure_span(text: &str) -> Option<usize> {
    let mark = ["```", "`", "~~"].into_iter().find(|mark| text.starts_with(mark))?;
    Some(text.strip_prefix(mark)?.find(mark)? + 2 * mark.len())
}

/// The parts add up to `text`.
pub fn split_sentences(mut text: &str) -> impl Iterator<Item = &str> {
    std::iter::from_fn(move || {
        if text.is_empty() {
            return None;
        }
        let (sentence, rest) = text.split_at_checked(measure_sentence(text))?;
        text = rest;
        Some(sentence)
    })
}

/// The length of the first sentence, including the space or line break after it.
fn measure_sentence(text: &str) -> usize {
    const ABBREVIATIONS: [&str; 5] = [" approx", " ca", " vs", "e.g", "i.e"];
    for (at, pair) in text.as_bytes().windows(2).enumerate() {
        if matches!(pair, [b'.' | b'!' | b'?', b' '] | [_, b'\n']) {
            let before = text.get(..at).unwrap_or_default();
            if !ABBREVIATIONS.iter().any(|abbreviation| before.ends_with(abbreviation)) {
                return at + pair.len();
            }
        }
    }
    text.len()
}
