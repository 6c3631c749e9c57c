//! Picks the existing name that a mistyped one most likely stands for.

use std::collections::BTreeSet;

const MAX_EDITS: usize = 2;
const CHARS_PER_EDIT: usize = 4;
const MAX_NAME_BYTES: usize = 256;

/// Returns `None` if two names are equally close.
pub(super) fn find_similar<'a>(
    wanted: &str,
    names: impl IntoIterator<Item = &'a str>,
) -> Option<&'a str> {
    let others = names.into_iter().filter(|name| *name != wanted && !name.is_empty());
    let rank = |name: &'a str| Some((measure(&wanted.to_lowercase(), &name.to_lowercase())?, name));
    let mut ranked: BTreeSet<_> = others.filter_map(rank).collect();
    let (edits, name) = ranked.pop_first()?;
    ranked.first().is_none_or(|(next, _)| *next > edits).then_some(name)
}

/// The edit distance, if it is a typo or a missing prefix or suffix. Another number is never a
/// typo: status 200 is no correction for status 500.
fn measure(wanted: &str, name: &str) -> Option<usize> {
    if wanted.is_empty() || wanted.len().max(name.len()) > MAX_NAME_BYTES {
        return None;
    }
    let edits = strsim::osa_distance(wanted, name);
    let is_typo = edits <= MAX_EDITS.min(wanted.len() / CHARS_PER_EDIT)
        && wanted.matches(char::is_numeric).eq(name.matches(char::is_numeric));
    (is_typo || extends(name, wanted) || extends(wanted, name)).then_some(edits)
}

/// Whether `long` is `short` with whole words before or after it.
fn extends(long: &str, short: &str) -> bool {
    let is_separator = |letter: char| !letter.is_alphanumeric();
    long.strip_prefix(short).is_some_and(|rest| rest.starts_with(is_separator))
        || long.strip_suffix(short).is_some_and(|rest| rest.ends_with(is_separator))
}
