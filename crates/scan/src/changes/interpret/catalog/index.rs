//! Finds the entries that name a metric: those with its exact name, then those with a `*` from the
//! longest to the shortest. Equal names keep the order in which they were added.

use super::{Entry, Meaning, MetricType, guess};
use std::collections::BTreeMap;
use std::sync::Arc;

#[derive(Default)]
pub(super) struct Index {
    exact: BTreeMap<String, Vec<Arc<Entry>>>,
    /// The longest first.
    wildcards: Vec<Wildcard>,
}

struct Wildcard {
    pattern: Pattern,
    entry: Arc<Entry>,
}

impl Index {
    pub fn add(&mut self, entry: &Arc<Entry>) {
        for name in &entry.names {
            let pattern = Pattern::parse(name);
            let entry = Arc::clone(entry);
            if let [name] = pattern.0.as_slice() {
                self.exact.entry(name.clone()).or_default().push(entry);
            } else {
                let position =
                    self.wildcards.partition_point(|other| other.pattern.len() >= pattern.len());
                self.wildcards.insert(position, Wildcard { pattern, entry });
            }
        }
    }

    /// In order of preference. `name` has underscores for dots.
    pub fn find(&self, name: &str) -> Vec<Arc<Entry>> {
        let stem = name.strip_suffix("_sum").or_else(|| name.strip_suffix("_count"));
        let is_histogram = |entry: &Entry| entry.metric_type == Some(MetricType::Histogram);
        let mut entries = self.exact.get(name).cloned().unwrap_or_default();
        let of_stem = stem.and_then(|stem| self.exact.get(stem)).into_iter().flatten();
        entries.extend(
            of_stem.filter(|entry| is_histogram(entry) || entry.metric_type.is_none()).cloned(),
        );
        for Wildcard { pattern, entry } in &self.wildcards {
            let names_stem = is_histogram(entry) && stem.is_some_and(|stem| pattern.fits(stem));
            if !names_stem && !pattern.fits(name) {
                continue;
            }
            if guess::is_metadata(name) {
                // Deploys and restarts are found in such metrics, and need the family's labels.
                entries.push(Arc::new(Entry { meaning: Meaning::Ignore, ..Entry::clone(entry) }));
            } else {
                entries.push(Arc::clone(entry));
            }
        }
        entries
    }
}

/// The texts around the wildcards of a name, with underscores for dots.
struct Pattern(Vec<String>);

impl Pattern {
    fn parse(name: &str) -> Self {
        let mut parts = Vec::new();
        let mut part = String::new();
        let mut letters = name.chars().peekable();
        while let Some(letter) = letters.next() {
            match letter {
                '*' if letters.next_if_eq(&'*').is_some() => part.push('*'),
                '*' => parts.push(std::mem::take(&mut part)),
                '.' => part.push('_'),
                _ => part.push(letter),
            }
        }
        parts.push(part);
        Self(parts)
    }

    fn len(&self) -> usize {
        self.0.iter().map(String::len).sum()
    }

    /// Whether the name has the texts in their order, with anything between them.
    fn fits(&self, name: &str) -> bool {
        let [start, middle @ .., end] = self.0.as_slice() else { return self.0 == [name] };
        let inner = name.strip_prefix(start.as_str());
        let Some(mut rest) = inner.and_then(|rest| rest.strip_suffix(end.as_str())) else {
            return false;
        };
        for part in middle {
            let Some((_, after)) = rest.split_once(part.as_str()) else { return false };
            rest = after;
        }
        true
    }
}

/// What `names` must have to cover this metric and no other.
pub(in crate::changes) fn escape_name(name: &str) -> String {
    name.replace('*', "**")
}
