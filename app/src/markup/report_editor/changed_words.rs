//! Marks the words in which a suggestion differs from the text of its section.

use crate::markup::html::{Html, html};
use similar::{Algorithm, DiffOp, DiffTag, capture_diff_slices};

/// A comparison takes quadratic time, and runs for each suggestion on each update. With more differing
/// lines or words than this, the passage was rewritten anyway, and is marked as a whole.
const MAX_COMPARED: usize = 600;
/// This many words on each side are enough to find a change in its paragraph.
const CONTEXT_WORDS: usize = 5;

/// A paragraph for each passage that differs.
pub(super) fn mark_changes(old: &str, new: &str) -> Html {
    let (old, new) = (list_lines(old), list_lines(new));
    let passages = compare(&old, &new).into_iter().filter(|run| !run.is_equal);
    passages.map(|run| mark_words(&run.old.join(" "), &run.new.join(" "))).collect()
}

fn list_lines(text: &str) -> Vec<&str> {
    text.lines().filter(|line| !line.trim().is_empty()).collect()
}

fn mark_words(old: &str, new: &str) -> Html {
    let old: Vec<&str> = old.split_whitespace().collect();
    let new: Vec<&str> = new.split_whitespace().collect();
    html! {
        p {
            @for run in compare(&old, &new) {
                @if run.is_equal {
                    (abridge(run.old)) " "
                } @else {
                    @if !run.old.is_empty() { del { (run.old.join(" ")) } " " }
                    @if !run.new.is_empty() { ins { (run.new.join(" ")) } " " }
                }
            }
        }
    }
}

fn abridge(words: &[&str]) -> String {
    match (words.first_chunk::<CONTEXT_WORDS>(), words.last_chunk::<CONTEXT_WORDS>()) {
        (Some(first), Some(last)) if words.len() > 2 * CONTEXT_WORDS => {
            format!("{} … {}", first.join(" "), last.join(" "))
        }
        _ => words.join(" "),
    }
}

/// Consecutive lines or words that two texts share, or in which they differ.
struct Run<'a> {
    is_equal: bool,
    old: &'a [&'a str],
    new: &'a [&'a str],
}

fn compare<'a>(old: &'a [&'a str], new: &'a [&'a str]) -> Vec<Run<'a>> {
    let same_start = old.iter().zip(new).take_while(|(old, new)| old == new).count();
    let ends = old.iter().rev().zip(new.iter().rev());
    let same_end = ends.take_while(|(old, new)| old == new).count();
    if (old.len() + new.len()).saturating_sub(2 * (same_start + same_end)) > MAX_COMPARED {
        return vec![Run { is_equal: false, old, new }];
    }
    let to_run = |operation: &DiffOp| Run {
        is_equal: operation.tag() == DiffTag::Equal,
        old: old.get(operation.old_range()).unwrap_or_default(),
        new: new.get(operation.new_range()).unwrap_or_default(),
    };
    capture_diff_slices(Algorithm::Myers, old, new).iter().map(to_run).collect()
}
