//! Finds the words that are values, such as user names, from how many forms they take.

use super::shape::{self, Shape};
use super::words::{Kind, Word};
use crate::logs::level::Level;
use std::collections::{HashMap, HashSet};

/// A word that is quoted, assigned, named or in a long message is treated as a value once it has
/// this many distinct forms.
const MIN_LIKELY_FORMS: usize = 3;
const MIN_TEXT_FORMS: usize = 4;
/// The number of forms needed for words that are more likely to carry the meaning of a message.
const MIN_MEANINGFUL_FORMS: usize = 16;
/// With fewer words, each one is meaningful.
const MIN_WORDS: usize = 3;
const LONG_MESSAGE_WORDS: usize = 8;
/// Masking one word can reveal that another is a value too.
const SWEEPS: usize = 2;
/// The word after one of these is often a name.
const NAMED_THINGS: &[&str] = &["user", "group", "host", "tenant", "topic", "queue", "table"];
const OUTCOMES: &[&str] =
    &["ok", "up", "down", "not", "success", "fail", "failure", "timeout", "reset", "lost", "done"];

/// Returns the merged shapes, and for each of `shapes` the index of the one that includes it.
pub(super) fn merge(mut shapes: Vec<Shape>) -> (Vec<Shape>, Vec<usize>) {
    let mut indexes: Vec<usize> = (0..shapes.len()).collect();
    let longest = shapes.iter().map(|shape| shape.words.list.len()).max().unwrap_or(0);
    for position in (0..SWEEPS).flat_map(|_| (0..longest).rev()) {
        if mask_values(&mut shapes, position) {
            shapes = combine_equal(shapes, &mut indexes);
        }
    }
    drop_needless_codes(&mut shapes);
    (combine_equal(shapes, &mut indexes), indexes)
}

/// A code tells nothing apart if all entries of a message have it, or if it varies like a value.
fn drop_needless_codes(shapes: &mut [Shape]) {
    let mut forms: HashMap<u64, usize> = HashMap::new();
    for shape in shapes.iter() {
        *forms.entry(shape.key_without_code()).or_default() += 1;
    }
    for shape in shapes {
        let count = forms.get(&shape.key_without_code());
        if !count.is_some_and(|count| (2..MIN_MEANINGFUL_FORMS).contains(count)) {
            shape.seed = shape.seed.wrapping_sub(shape::hash_code(&shape.code));
            shape.code.clear();
        }
    }
}

/// Masks the word at `position` wherever it takes enough forms. Returns whether any did.
fn mask_values(shapes: &mut [Shape], position: usize) -> bool {
    let with_value: HashSet<u64> =
        shapes.iter().filter(|shape| shape.words.has_value_at(position)).map(Shape::key).collect();
    // For each family, the number of forms that each member needs, and the member's index.
    let mut families: HashMap<u64, Vec<(usize, usize)>> = HashMap::new();
    for (index, shape) in shapes.iter().enumerate() {
        if let Some(family) = shape::list_families(shape.seed, &shape.words).nth(position) {
            let needed = count_needed_forms(shape, position, with_value.contains(&family.key));
            families.entry(family.key).or_default().push((needed, index));
        }
    }
    let mut has_masked = false;
    for (key, mut members) in families {
        members.sort_unstable();
        // A shape that already has a value there is one more form.
        let extra = usize::from(with_value.contains(&key));
        while members.last().is_some_and(|(needed, _)| *needed > members.len() + extra) {
            members.pop();
        }
        for (_, index) in members {
            if let Some(shape) = shapes.get_mut(index) {
                shape.words.mask(position);
                has_masked = true;
            }
        }
    }
    has_masked
}

/// `is_value_elsewhere` tells whether a shape with the same other words has a value there.
fn count_needed_forms(shape: &Shape, position: usize, is_value_elsewhere: bool) -> usize {
    let words = &shape.words;
    let Some(word) = words.list.get(position) else { return usize::MAX };
    let text = word.text(shape.message());
    let adjoins_value = word.follows_value || words.has_value_at(position + 1);
    let is_subject = position == 0 && text.chars().all(char::is_alphabetic);
    // A random code in capitals, such as a booking's, sometimes has no digit, and never recurs.
    let is_code = shape.stats.current.size + shape.stats.baseline.size == 1
        && text.bytes().all(|byte| byte.is_ascii_uppercase());
    if word.kind == Kind::Status || Level::parse(text).is_some() {
        usize::MAX
    } else if is_code && is_value_elsewhere && word.kind == Kind::Text {
        MIN_TEXT_FORMS
    } else if word.kind == Kind::Code && is_value_elsewhere {
        2
    } else if word.kind != Kind::Text || words.list.len() < MIN_WORDS || is_outcome(text) {
        MIN_MEANINGFUL_FORMS
    } else if is_value_elsewhere && !adjoins_value && !is_subject {
        2
    } else if is_assigned(word, shape.message()) {
        MIN_LIKELY_FORMS
    } else if is_subject {
        MIN_MEANINGFUL_FORMS
    } else if words.list.len() >= LONG_MESSAGE_WORDS {
        MIN_LIKELY_FORMS
    } else {
        MIN_TEXT_FORMS
    }
}

/// Whether the word may tell what happened, as verbs, exceptions and error codes do.
fn is_outcome(word: &str) -> bool {
    ["ed", "ing", "Exception", "Error"].iter().any(|end| word.ends_with(end))
        || OUTCOMES.iter().any(|outcome| outcome.eq_ignore_ascii_case(word))
        || word.len() > 4 && word.bytes().all(|byte| byte.is_ascii_uppercase() || byte == b'_')
}

fn is_assigned(word: &Word, message: &str) -> bool {
    let before = message.get(..word.start).unwrap_or_default();
    let previous = before.rsplit(' ').nth(1).unwrap_or_default();
    before.ends_with(['=', '"', '\''])
        || NAMED_THINGS.iter().any(|it| it.eq_ignore_ascii_case(previous))
}

/// Combines shapes that now have the same key, and updates `indexes`.
fn combine_equal(shapes: Vec<Shape>, indexes: &mut [usize]) -> Vec<Shape> {
    let (mut combined, mut by_key) = (Vec::<Shape>::new(), HashMap::new());
    let mut moves = Vec::with_capacity(shapes.len());
    for shape in shapes {
        let index = *by_key.entry(shape.key()).or_insert(combined.len());
        moves.push(index);
        match combined.get_mut(index) {
            Some(first) => {
                first.words.include_values(&shape.words);
                first.stats.merge(&shape.stats);
            }
            None => combined.push(shape),
        }
    }
    for index in indexes {
        *index = moves.get(*index).copied().unwrap_or(*index);
    }
    combined
}
