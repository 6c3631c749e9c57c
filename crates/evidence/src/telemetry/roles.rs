//! The names that a source's configuration gives to roles.

use super::{LabelRole, VERSION_WORDS, unit_of_field};
use serde::{Deserialize, Serialize};

/// The labels or fields of one source that follow no convention. Each is preferred to the usual
/// names of its role, which still apply where it is absent. The default is the conventions alone.
///
/// Stored with queries, so its JSON must stay readable.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Roles {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub service: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pod: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub message: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub level: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trace_id: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub duration: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    duration_unit: Option<DurationUnit>,
    /// Further labels that name a cluster, an environment or the like.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub places: Vec<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum DurationUnit {
    Ns,
    Us,
    Ms,
    S,
}

impl Roles {
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Returns the roles, or what is wrong with them as a configuration.
    pub fn validate(self) -> Result<Self, &'static str> {
        let Self { service, pod, version, message, level, trace_id, duration, .. } = &self;
        let names = [service, pod, version, message, level, trace_id, duration];
        if names.into_iter().flatten().any(|name| name.is_empty() || name.trim() != name.as_str()) {
            return Err("has a name that is empty or surrounded by spaces");
        }
        if self.duration_unit.is_some() && duration.is_none() {
            return Err("has duration_unit without duration");
        }
        let is_label = |name: &String| {
            name.starts_with(|first: char| !first.is_ascii_digit())
                && name.chars().all(|letter| letter.is_ascii_alphanumeric() || letter == '_')
        };
        if !self.places.iter().all(is_label) {
            return Err("has an entry in places that is not a label name such as k8s_cluster");
        }
        Ok(self)
    }

    /// Whether the configuration says that the label is a place.
    pub fn names_place(&self, label: &str) -> bool {
        self.places.iter().any(|place| place == label)
    }

    /// The labels with this role, in order of preference.
    pub fn list_labels(&self, role: LabelRole) -> impl Iterator<Item = &str> {
        let configured = match role {
            LabelRole::Service | LabelRole::Workload => [&self.service, &None],
            LabelRole::Pod | LabelRole::Instance | LabelRole::Component => [&self.pod, &None],
            LabelRole::Ephemeral => [&self.pod, &self.version],
            _ => [&None, &None],
        };
        let usual = role.names().iter().copied();
        let usual =
            usual.filter(move |name| configured.iter().all(|it| it.as_deref() != Some(*name)));
        configured.into_iter().flatten().map(String::as_str).chain(usual)
    }

    /// Lower is more readable; `None` unless the label names a version.
    pub fn rank_version_label(&self, name: &str) -> Option<(usize, usize)> {
        if self.version.as_deref() == Some(name) {
            return Some((0, 0));
        }
        let name = name.to_ascii_lowercase();
        // It has the tag even if the image is pinned by digest, when `image` is only a digest.
        let (name, length) = if name == "image_spec" { ("image", 0) } else { (&*name, name.len()) };
        let stem = name.trim_end_matches("_id").trim_end_matches("_hash");
        Some((VERSION_WORDS.iter().position(|word| stem.ends_with(word))?, length))
    }

    /// The unit of a numeric field; empty if unknown.
    pub fn unit_of_field(&self, field: &str) -> &'static str {
        match self.duration_unit.filter(|_| self.duration.as_deref() == Some(field)) {
            Some(DurationUnit::Ns) => "ns",
            Some(DurationUnit::Us) => "µs",
            Some(DurationUnit::Ms) => "ms",
            Some(DurationUnit::S) => "s",
            None => unit_of_field(field),
        }
    }
}
