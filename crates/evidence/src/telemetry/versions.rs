//! The labels and fields that hold a version.

/// What shippers and exporters put before a name.
const PREFIXES: [&str; 7] = [
    "resource_attributes_",
    "attributes_",
    "kubernetes_labels_",
    "labels_",
    "label_",
    "fields_",
    "resource_",
];
pub(crate) const HASH_ENDINGS: [&str; 6] =
    ["revision", "commit", "commit_id", "commit_hash", "git_hash", "sha"];
pub(crate) const VERSION_NAMES: [&str; 9] = [
    "git_tag",
    "service_version",
    "app_version",
    "app_kubernetes_io_version",
    "dd_version",
    "git_version",
    "version",
    "release",
    "image_tag",
];
pub(crate) const IMAGE_NAMES: [&str; 5] = [
    "image_spec",
    "image",
    "container_image",
    "container_image_name",
    "kubernetes_container_image",
];
/// How the name of a version label ends, the most readable first.
pub const VERSION_WORDS: &[&str] =
    &["version", "release", "tag", "image", "build", "revision", "commit", "sha"];

/// The form in which the lists here have a name: separators equal underscores, and case is ignored.
pub(crate) fn normalize(name: &str) -> String {
    let name = name.to_ascii_lowercase().replace(['.', '-', '/', '@'], "_");
    PREFIXES.iter().find_map(|prefix| name.strip_prefix(prefix)).unwrap_or(&name).to_owned()
}
