//! Short names for series.

use super::{Series, UNNAMED};
use evidence::telemetry::LabelRole;
use std::collections::BTreeSet;

/// A legend cuts longer names, often before they differ.
const MAX_NAME_CHARS: usize = 48;

/// How a name writes a label.
#[derive(Clone, Copy)]
pub(crate) enum Spelling {
    /// `3`
    Value,
    /// `partition 3`, but `web-1` for a value that says what it is.
    Readable,
    /// `partition=3`
    Pair,
}

impl Spelling {
    pub(crate) fn write(self, key: &str, value: &str) -> String {
        match self {
            Self::Pair => format!("{key}={value}"),
            Self::Readable if needs_key(value) => format!("{key} {value}"),
            Self::Readable | Self::Value => value.to_owned(),
        }
    }
}

/// Whether a value means nothing alone: a number, an address, a single letter or a truth value.
fn needs_key(value: &str) -> bool {
    let letters = value.chars().filter(|letter| letter.is_alphabetic()).count();
    let is_literal = value.parse::<f64>().is_ok() || value.to_lowercase().parse::<bool>().is_ok();
    !value.is_empty() && (letters <= 1 || is_literal)
}

/// Names each series by the values of the labels that differ between the series. A repeated value
/// is left out, and so are `instance` and `job` if the names differ without them. In a long name,
/// the pod stands for its container, node and the like.
pub fn distinguishing_names<'a>(
    series: impl IntoIterator<Item = &'a Series> + Clone,
) -> Vec<String> {
    name_by_differences(series, Spelling::Value)
}

/// Like [`distinguishing_names`], but a value that means nothing alone follows its label's name, as in
/// `partition 3`. These names are only shown, and never stored.
pub fn list_display_names<'a>(series: impl IntoIterator<Item = &'a Series>) -> Vec<String> {
    name_by_differences(series, Spelling::Readable)
}

fn name_by_differences<'a>(
    series: impl IntoIterator<Item = &'a Series>,
    spelling: Spelling,
) -> Vec<String> {
    let series: Vec<&Series> = series.into_iter().collect();
    let differs = |key: &&str| {
        let mut values = series.iter().map(|one| one.label(key));
        let first = values.next().flatten();
        values.any(|value| value != first)
    };
    let keys: BTreeSet<&str> =
        series.iter().flat_map(|one| &one.labels).map(|(key, _)| key.as_str()).collect();
    let differing: BTreeSet<&str> = keys.into_iter().filter(differs).collect();
    let Some(first_key) = differing.first() else {
        return series.iter().map(|one| one.name()).collect();
    };
    // A comparison passes the same series once per window.
    let distinct = series.iter().map(|one| &one.labels).collect::<BTreeSet<_>>().len();
    let are_unique = |names: &[String]| names.iter().collect::<BTreeSet<_>>().len() == distinct;
    let name_all = |keys: &BTreeSet<&str>, spelling: Spelling| -> Vec<String> {
        series.iter().map(|one| join_labels(one, keys, spelling)).collect()
    };
    let mut names = name_all(&drop_targets(&differing), spelling);
    if !are_unique(&names) || names.iter().any(String::is_empty) {
        names = name_all(&differing, spelling);
    }
    let is_long = names.iter().any(|name| name.chars().count() > MAX_NAME_CHARS);
    if is_long && differing.iter().any(|key| LabelRole::Pod.includes(key)) {
        let shorten = |kept: LabelRole| {
            let is_place = |key: &str| {
                LabelRole::Deployable.includes(key) || LabelRole::Ephemeral.includes(key)
            };
            let keys =
                differing.iter().copied().filter(|&key| kept.includes(key) || !is_place(key));
            name_all(&keys.collect(), spelling)
        };
        let mut shorter = [LabelRole::Pod, LabelRole::Instance].into_iter().map(shorten);
        let is_usable = |it: &Vec<String>| are_unique(it) && !it.iter().any(String::is_empty);
        names = shorter.find(is_usable).unwrap_or(names);
    }
    if !are_unique(&names) {
        names = name_all(&differing, Spelling::Pair);
    }
    let or_absent = |name: String| if name.is_empty() { format!("(no {first_key})") } else { name };
    names.into_iter().map(or_absent).collect()
}

/// Names a series that is alone in its chart.
pub fn name_only_series(series: &Series) -> String {
    let all = series.labels.iter().map(|(key, _)| key.as_str()).filter(|key| *key != "__name__");
    let all: BTreeSet<&str> = all.collect();
    let own = drop_targets(&all);
    let keys = if own.is_empty() { all } else { own };
    if keys.is_empty() {
        series.label("__name__").unwrap_or(UNNAMED).to_owned()
    } else {
        join_labels(series, &keys, Spelling::Pair)
    }
}

fn drop_targets<'a>(keys: &BTreeSet<&'a str>) -> BTreeSet<&'a str> {
    keys.iter().copied().filter(|key| !LabelRole::Target.includes(key)).collect()
}

fn join_labels(series: &Series, keys: &BTreeSet<&str>, spelling: Spelling) -> String {
    let labels = series.labels.iter().filter(|(key, _)| keys.contains(key.as_str()));
    let mut parts: Vec<String> = labels.map(|(key, value)| spelling.write(key, value)).collect();
    let mut seen = BTreeSet::new();
    parts.retain(|part| seen.insert(part.clone()));
    parts.join(", ")
}
