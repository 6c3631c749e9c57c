//! Finds the words of a sentence that belong to one of its numbers.
//!
//! Its *own* words reach to the ends of the sentence, or to the clause break before the next number
//! on either side. Its [`Clause`] ends at the nearest breaks. For example, in `On web-1, latency
//! was 95 ms, and errors were 3%`, the own words of 95 ms are `On web-1, latency was`, and its
//! clause is `latency was`.

use super::PLACEHOLDER;

const CLAUSE_BREAKS: [&str; 8] =
    [", ", "; ", " and ", " but ", ", yet ", " while ", " against ", " versus "];

/// The words between a number and the nearest clause breaks.
pub(super) struct Clause<'a> {
    pub lead_text: &'a str,
    pub trail_text: &'a str,
    /// The words before the number.
    pub lead: Vec<&'a str>,
    /// The words after it.
    pub trail: Vec<&'a str>,
}

impl<'a> Clause<'a> {
    pub fn cut(before: &'a str, after: &'a str) -> Self {
        let (lead_text, trail_text) = (cut_last_clause(before), cut_first_clause(after));
        Self { lead_text, trail_text, lead: split(lead_text), trail: split(trail_text) }
    }
}
pub(crate) fn is_one_clause(text: &str) -> bool {
    !CLAUSE_BREAKS.iter().any(|mark| text.contains(mark))
}

/// Between two numbers, the words after the last break belong to the second. Both numbers of
/// `web-1 rose from 12 to 95` have the same words.
pub(super) fn find_own_start(before: &str) -> &str {
    let lead =
        before.strip_suffix(" to ").map_or(before, |lead| lead.trim_end_matches(PLACEHOLDER));
    let own = lead.rsplit_once(PLACEHOLDER).map_or(lead, |(_, gap)| cut_last_clause(gap));
    before.get(lead.len() - own.len()..).unwrap_or(own)
}

/// Between two numbers, the words before the first break belong to the first.
pub(super) fn find_own_end(after: &str) -> &str {
    after.split_once(PLACEHOLDER).map_or(after, |(gap, _)| cut_first_clause(gap))
}

pub(crate) fn cut_last_clause(text: &str) -> &str {
    let ends = CLAUSE_BREAKS.iter().filter_map(|mark| Some(text.rfind(mark)? + mark.len()));
    text.get(ends.max().unwrap_or(0)..).unwrap_or(text)
}

fn cut_first_clause(text: &str) -> &str {
    let starts = CLAUSE_BREAKS.iter().filter_map(|mark| text.find(mark));
    text.get(..starts.min().unwrap_or(text.len())).unwrap_or(text)
}

/// The words of a text. Comparison signs count as words.
pub(super) fn split(text: &str) -> Vec<&str> {
    let is_separator = |letter: char| !letter.is_alphanumeric() && !"<>=≤≥~-".contains(letter);
    text.split(is_separator).filter(|word| !word.is_empty()).collect()
}
