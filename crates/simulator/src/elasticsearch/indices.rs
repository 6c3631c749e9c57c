//! Resolves an expression such as `app-logs-*,-*.09.02` to indices.

use std::ops::RangeInclusive;

use super::error::{Error, Result};
use super::glob::Glob;
use super::mapping::Mapping;
use super::options::Options;
use crate::store::{DAY_MS, IndexFamily, LogStore, Snapshot, name_index};

/// The parameters that [`resolve`] reads.
pub(crate) const PARAMETERS: [&str; 3] =
    ["ignore_unavailable", "allow_no_indices", "expand_wildcards"];

#[derive(Clone, Debug)]
pub struct Index<'a> {
    pub name: String,
    pub family: &'a IndexFamily,
    /// Days since 1970.
    pub day: i64,
}

impl Index<'_> {
    pub fn overlaps(&self, window_ms: &RangeInclusive<f64>) -> bool {
        let start_ms = self.day * DAY_MS;
        start_ms as f64 <= *window_ms.end() && *window_ms.start() < (start_ms + DAY_MS) as f64
    }
}

/// The indices that `expression` names, sorted by name. Those of later days do not exist yet.
pub fn resolve<'a>(
    snapshot: &'a Snapshot<dyn LogStore>,
    expression: &str,
    parameters: Options<'_>,
) -> Result<Vec<Index<'a>>> {
    // Every index is open, and none is hidden.
    parameters.accept_only("expand_wildcards", &["open", "all", "open,hidden", "open,closed"])?;
    let ignores_unavailable = parameters.flag("ignore_unavailable")?.unwrap_or(false);
    let allows_none = parameters.flag("allow_no_indices")?.unwrap_or(true);

    let existing = list_all(snapshot);
    let mut is_selected = vec![false; existing.len()];
    let mut follows_wildcard = false;
    for part in expression.split(',') {
        if part.starts_with('<') || part.contains(':') {
            return Err(Error::unsupported(format!("date math or a remote cluster in [{part}]")));
        }
        let excluded = part.strip_prefix('-').filter(|_| follows_wildcard);
        let pattern = if part == "_all" { "*" } else { excluded.unwrap_or(part) };
        let glob = Glob::of_names(pattern);
        let mut is_found = false;
        for (index, is_selected) in existing.iter().zip(&mut is_selected) {
            if glob.matches(&index.name) {
                (is_found, *is_selected) = (true, excluded.is_none());
            }
        }
        let has_wildcard = pattern.contains('*');
        let may_be_absent = if has_wildcard { allows_none } else { ignores_unavailable };
        if !is_found && !may_be_absent && excluded.is_none() {
            return Err(Error::no_such_index(part));
        }
        follows_wildcard |= has_wildcard;
    }
    if !allows_none && !is_selected.contains(&true) {
        return Err(Error::no_such_index(expression));
    }
    let indices = existing.into_iter().zip(is_selected);
    Ok(indices.filter_map(|(index, is_selected)| is_selected.then_some(index)).collect())
}

fn list_all(snapshot: &Snapshot<dyn LogStore>) -> Vec<Index<'_>> {
    let today = snapshot.now_ms.div_euclid(DAY_MS);
    let mut indices = Vec::new();
    for family in snapshot.store.families() {
        let days = snapshot.store.days().take_while(|day| *day <= today);
        indices.extend(days.map(|day| Index { name: name_index(family.name, day), family, day }));
    }
    indices.sort_by(|left, right| left.name.cmp(&right.name));
    indices
}

/// The fields that any of the indices has.
pub(crate) fn merge_mappings(indices: &[Index<'_>]) -> Mapping {
    let mut families: Vec<_> = indices.iter().map(|index| index.family).collect();
    families.dedup_by_key(|family| family.name);
    Mapping::of(families)
}
