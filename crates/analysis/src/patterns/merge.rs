//! Finds the words that are values, such as user names, from how many forms they take.

use super::shape::{self, Shape};
use super::words::{Kind, Word};
use crate::log::Level;
use std::collections::HashMap;

/// How many forms make a value of a word that is quoted or follows `=`.
const MIN_ASSIGNED_FORMS: usize = 3;
const MIN_TEXT_FORMS: usize = 4;
/// For words that are more likely to carry the meaning of a message.
const MIN_MEANINGFUL_FORMS: usize = 16;
/// With fewer words, each one is meaningful.
const MIN_WORDS: usize = 3;
/// Masking one word can reveal that another is a value too.
const SWEEPS: usize = 2;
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
    (shapes, indexes)
}

/// Masks the word at `position` wherever it takes enough forms. Returns whether any did.
fn mask_values(shapes: &mut [Shape], position: usize) -> bool {
    let find_family = |shape: &Shape| {
        shape::list_families(shape.seed, &shape.words).nth(position).map(|family| family.key)
    };
    let families: Vec<Option<u64>> = shapes.iter().map(find_family).collect();
    // For each family, the number of forms that each member needs.
    let mut needs: HashMap<u64, Vec<usize>> = HashMap::new();
    for (shape, family) in shapes.iter().zip(&families) {
        if let Some(family) = family {
            needs.entry(*family).or_default().push(count_needed_forms(shape, position));
        }
    }
    // A shape that already has a value there is one more form.
    for shape in shapes.iter().filter(|shape| shape.words.has_value_at(position)) {
        needs.entry(shape.key()).and_modify(|needs| needs.push(0));
    }
    // Meaningful words do not count towards the forms of ordinary ones, but follow them.
    needs.retain(|_, needs| {
        needs.sort_unstable();
        (1..).zip(needs.iter()).any(|(forms, needed)| forms > 1 && forms >= *needed)
    });
    for (shape, family) in shapes.iter_mut().zip(families) {
        let forms = family.and_then(|family| needs.get(&family)).map_or(0, Vec::len);
        if forms > 0 && forms >= count_needed_forms(shape, position) {
            shape.words.mask(position);
        }
    }
    !needs.is_empty()
}

fn count_needed_forms(shape: &Shape, position: usize) -> usize {
    let Some(word) = shape.words.list.get(position).filter(|word| word.kind != Kind::Status) else {
        return usize::MAX;
    };
    let text = word.text(shape.message());
    if Level::parse(text).is_some() {
        usize::MAX
    } else if word.kind == Kind::Route || shape.words.list.len() < MIN_WORDS || is_outcome(text) {
        MIN_MEANINGFUL_FORMS
    } else if is_assigned(word, shape.message()) {
        MIN_ASSIGNED_FORMS
    } else if position == 0 && text.chars().all(char::is_alphabetic) {
        MIN_MEANINGFUL_FORMS
    } else {
        MIN_TEXT_FORMS
    }
}

/// Whether the word may tell what happened, as verbs and exceptions do.
fn is_outcome(word: &str) -> bool {
    ["ed", "ing", "Exception", "Error"].iter().any(|end| word.ends_with(end))
        || OUTCOMES.iter().any(|outcome| outcome.eq_ignore_ascii_case(word))
}

fn is_assigned(word: &Word, message: &str) -> bool {
    message.get(..word.start).is_some_and(|before| before.ends_with(['=', '"', '\'']))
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
