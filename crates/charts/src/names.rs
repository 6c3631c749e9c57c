//! Short names for series.

use super::{Series, UNNAMED};
use evidence::telemetry::LabelRole;
use std::collections::BTreeSet;

/// A legend cuts longer names, often before they differ.
const MAX_NAME_CHARS: usize = 48;

/// Names each series by the values of the labels that differ between the series. A repeated value
/// is left out, and so are `instance` and `job` if the names differ without them. In a long name,
/// the pod stands for its container, node and the like.
pub fn distinguishing_names<'a>(
    series: impl IntoIterator<Item = &'a Series> + Clone,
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
    let name_all = |keys: &BTreeSet<&str>, with_keys: bool| -> Vec<String> {
        series.iter().map(|one| join_labels(one, keys, with_keys)).collect()
    };
    let mut names = name_all(&drop_targets(&differing), false);
    if !are_unique(&names) || names.iter().any(String::is_empty) {
        names = name_all(&differing, false);
    }
    let is_long = names.iter().any(|name| name.chars().count() > MAX_NAME_CHARS);
    if is_long && differing.iter().any(|key| LabelRole::Pod.includes(key)) {
        let shorten = |kept: LabelRole| {
            let is_place = |key: &str| {
                LabelRole::Deployable.includes(key) || LabelRole::Ephemeral.includes(key)
            };
            let keys =
                differing.iter().copied().filter(|&key| kept.includes(key) || !is_place(key));
            name_all(&keys.collect(), false)
        };
        let mut shorter = [LabelRole::Pod, LabelRole::Instance].into_iter().map(shorten);
        let is_usable = |it: &Vec<String>| are_unique(it) && !it.iter().any(String::is_empty);
        names = shorter.find(is_usable).unwrap_or(names);
    }
    if !are_unique(&names) {
        names = name_all(&differing, true);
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
        join_labels(series, &keys, true)
    }
}

fn drop_targets<'a>(keys: &BTreeSet<&'a str>) -> BTreeSet<&'a str> {
    keys.iter().copied().filter(|key| !LabelRole::Target.includes(key)).collect()
}

fn join_labels(series: &Series, keys: &BTreeSet<&str>, with_keys: bool) -> String {
    let labels = series.labels.iter().filter(|(key, _)| keys.contains(key.as_str()));
    let mut parts: Vec<String> = labels
        .map(|(key, value)| if with_keys { format!("{key}={value}") } else { value.clone() })
        .collect();
    let mut seen = BTreeSet::new();
    parts.retain(|part| seen.insert(part.clone()));
    parts.join(", ")
}
