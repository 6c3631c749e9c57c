//! What a measurement is about, such as a broker, a service or a consumer group.

use evidence::telemetry::LabelRole;
use file_readers::input::text::before;
use serde::Serialize;

/// Labels and their values. Without any, the subject is unknown and agrees with every other.
#[derive(Clone, Debug, Default, Serialize)]
pub(super) struct Subject(Vec<(String, String)>);

impl Subject {
    pub(crate) fn from_labels(labels: &[(String, String)]) -> Self {
        Self(labels.iter().filter(|(name, _)| name != "__name__").cloned().collect())
    }

    pub(crate) fn from_broker(id: Option<u32>) -> Self {
        Self(id.map(|id| ("broker_id".to_owned(), id.to_string())).into_iter().collect::<Vec<_>>())
    }

    pub(crate) fn from_group(name: &str) -> Self {
        Self(vec![("consumergroup".to_owned(), name.to_owned())])
    }

    pub(crate) fn into_cluster(mut self) -> Self {
        self.0.retain(|(name, _)| LabelRole::PlaybookCluster.includes(name));
        self
    }

    /// Whether nothing shows that the two are different.
    pub fn agrees_with(&self, other: &Self) -> bool {
        let shares = |labels: &[&str]| {
            labels.iter().any(|label| self.get(label).and(other.get(label)).is_some())
        };
        let is_equal =
            |(name, value): &(String, String)| other.get(name).is_none_or(|theirs| theirs == value);
        let brokers = self.find_broker_id().zip(other.find_broker_id());
        let services = self.find_service().zip(other.find_service());
        self.0.iter().all(is_equal)
            && (shares(LabelRole::PlaybookBroker.names())
                || brokers.is_none_or(|(ours, theirs)| ours == theirs))
            && (shares(LabelRole::Workload.names())
                || services.is_none_or(|(a, b)| has_words(a, b) || has_words(b, a)))
    }

    /// The broker ID, or else the number that ends the name of the pod or host.
    pub(crate) fn find_broker_id(&self) -> Option<u32> {
        let id = ["broker_id", "broker"].iter().find_map(|label| self.get(label)?.parse().ok());
        id.or_else(|| {
            let name = LabelRole::PlaybookBroker.find(|label| self.get(label))?;
            let host = before(before(name, ":"), ".");
            let stem = host.trim_end_matches(|ch: char| ch.is_ascii_digit());
            // An address, or a name such as `ip-10-0-0-5`, says nothing about the ID.
            let is_named = stem.contains(char::is_alphabetic) && !stem.starts_with("ip-");
            host.strip_prefix(stem).filter(|_| is_named)?.parse().ok()
        })
    }

    fn find_service(&self) -> Option<&str> {
        LabelRole::Workload.find(|label| self.get(label))
    }

    fn get(&self, label: &str) -> Option<&str> {
        self.0.iter().find(|(name, _)| name == label).map(|(_, value)| value.as_str())
    }
}

/// Whether `name` has all words of `part`, as `shop/checkout` has those of `checkout`.
fn has_words(name: &str, part: &str) -> bool {
    let is_separator = |ch: char| !ch.is_alphanumeric();
    part.split(is_separator).all(|word| name.split(is_separator).any(|known| known == word))
}
