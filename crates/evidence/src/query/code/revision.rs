//! Finds the deployed revision in the labels of a series or the fields of a log line.

use super::is_hash;
use crate::telemetry::versions::{HASH_ENDINGS, IMAGE_NAMES, VERSION_NAMES, normalize};

/// Returns a commit hash if there is one, and otherwise the release of `service`.
pub fn find_revision(service: &str, labels: &[(&str, &str)]) -> Option<String> {
    let labels: Vec<(String, &str)> =
        labels.iter().map(|(name, value)| (normalize(name), *value)).collect();
    let find = |names: &[&str]| {
        names.iter().find_map(|name| Some(labels.iter().find(|(own, _)| own == name)?.1))
    };
    let hash = labels.iter().find(|(name, value)| {
        is_hash(value) && HASH_ENDINGS.iter().any(|ending| name.ends_with(ending))
    });
    if let Some((_, hash)) = hash {
        return Some((*hash).to_owned());
    }
    let image_tag = || IMAGE_NAMES.iter().find_map(|name| read_tag(find(&[name])?));
    name_release(service, find(&VERSION_NAMES).or_else(image_tag)?)
}

/// An image that is pinned by digest may be named by that alone.
fn read_tag(image: &str) -> Option<&str> {
    let (name, tag) = image.split('@').next()?.rsplit('/').next()?.split_once(':')?;
    (name != "sha256").then_some(tag)
}

/// Returns `SERVICE@VERSION`, which a code source resolves to a tag. A version needs a digit, or must
/// end in a hash.
pub fn name_release(service: &str, version: &str) -> Option<String> {
    let is_name = |text: &str| {
        text.chars().all(|letter| letter.is_ascii_alphanumeric() || "-_.+/".contains(letter))
            && !text.starts_with('-')
            && !text.contains("..")
    };
    let service = if is_name(service) { service } else { "" };
    let is_specific = version.contains(|letter: char| letter.is_ascii_digit())
        || version.rsplit('-').next().is_some_and(is_hash);
    (is_name(version) && is_specific).then(|| format!("{service}@{version}"))
}
