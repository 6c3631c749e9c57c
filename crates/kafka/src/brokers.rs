//! Matches brokers across IDs, pod names and addresses.

use super::roles::is_context;
use evidence::reading::Series;
use evidence::telemetry::LabelRole;
use evidence::time::Micros;
use std::cmp::Ordering;

/// How long a sample stays current; equal to Prometheus's default lookback.
const LOOK_BACK_SECS: i64 = 300;

/// Brokers as `kafka_broker_info{id, address}` names them, and when they were in the cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct KnownBrokers(Vec<KnownBroker>);

#[derive(Clone, Debug, PartialEq, Eq)]
struct KnownBroker {
    id: String,
    host: String,
    rack: Option<String>,
    /// Whether it was there at each time. A context series, or NaN in older evidence, only shows
    /// that it once was.
    samples: Vec<(Micros, bool)>,
}

impl KnownBrokers {
    /// Reads the series that give the address of a broker, and skips all others.
    pub fn read(series: &[Series]) -> Self {
        let known = |one: &Series| KnownBroker {
            id: one.label("id").unwrap_or_default().to_owned(),
            host: without_port(one.label("address").unwrap_or_default()).to_owned(),
            rack: one.label("rack").filter(|rack| !rack.is_empty()).map(str::to_owned),
            samples: one
                .points
                .iter()
                .map(|point| (point.at, !is_context(one) && !point.value.value().is_nan()))
                .collect(),
        };
        Self(series.iter().filter(|one| has_address(one)).map(known).collect())
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn ids(&self) -> impl Iterator<Item = &str> {
        self.0.iter().map(|known| known.id.as_str())
    }

    pub fn host(&self, id: &str) -> Option<&str> {
        self.newest(id).map(|known| known.host.as_str())
    }

    /// The broker's rack, if exported.
    pub fn rack(&self, id: &str) -> Option<&str> {
        self.newest(id)?.rack.as_deref()
    }

    /// The broker's latest address, which changes when its pod restarts.
    fn newest(&self, id: &str) -> Option<&KnownBroker> {
        let last_seen = |known: &&KnownBroker| {
            known.samples.iter().rfind(|(_, is_present)| *is_present).map(|(at, _)| *at)
        };
        self.0.iter().filter(|known| known.id == id).max_by_key(last_seen)
    }

    /// The id of a broker under any of its names: the id, the host with or without a port, or the
    /// first label of the host. None if several brokers share that host.
    pub fn id(&self, name: &str) -> Option<&str> {
        let host = without_port(name);
        let mut ids = self
            .0
            .iter()
            .filter(|known| known.id == name || is_host(&known.host, host))
            .map(|known| known.id.as_str());
        let id = ids.next()?;
        ids.all(|other| other == id).then_some(id)
    }

    /// Whether a broker was in the cluster at a time.
    pub(crate) fn was_there(&self, id: &str, at: Micros) -> bool {
        let was_there = |known: &KnownBroker| {
            let newest = known.samples.iter().rfind(|(time, _)| *time <= at);
            newest.is_some_and(|(time, is_present)| {
                *is_present && at <= time.plus_secs(LOOK_BACK_SECS)
            })
        };
        self.0.iter().any(|known| known.id == id && was_there(known))
    }
}

/// Whether a series gives the address of a broker.
pub(super) fn has_address(series: &Series) -> bool {
    series.label("id").is_some() && series.label("address").is_some()
}

/// The label by which all series of an answer name their broker.
pub(super) fn broker_label(series: &[Series]) -> Option<&'static str> {
    let measured = || series.iter().filter(|one| !is_context(one));
    LabelRole::Broker.names().iter().copied().find(|label| {
        measured().next().is_some() && measured().all(|one| one.label(label).is_some())
    })
}

/// Whether `name` is the host or its first DNS label. The first octet of an IP address does not
/// count.
pub(super) fn is_host(host: &str, name: &str) -> bool {
    host == name || !is_number(name) && host.split('.').next() == Some(name)
}

/// Whether two names mean one broker: the same text, the same known broker, or an id and a pod that
/// ends with it (`kafka-3`), as operators name them. The suffix counts for pods that no address
/// names.
pub(super) fn is_same_broker(left: &str, right: &str, known: &KnownBrokers) -> bool {
    if is_number(left) && is_number(right) {
        return left == right;
    }
    let is_pod_of = |pod: &str, id: &str| {
        is_number(id) && parse_ordinal(pod) == Some(id) && known.id(pod).is_none()
    };
    let is_known = || known.id(left).is_some_and(|id| known.id(right) == Some(id));
    left == right || is_known() || is_pod_of(left, right) || is_pod_of(right, left)
}

/// The suffix of `kafka-3` or `kafka-3.example:7071`. A host named after its IP address has none.
fn parse_ordinal(name: &str) -> Option<&str> {
    let (prefix, ordinal) = name.split(['.', ':']).next()?.rsplit_once('-')?;
    (prefix.split('-').filter(|part| is_number(part)).count() < 3).then_some(ordinal)
}

fn without_port(address: &str) -> &str {
    address.rsplit_once(':').map_or(address, |(host, _)| host)
}

/// Formats a broker's name for a sentence, adding a prefix to a bare ID.
pub fn called(name: &str) -> String {
    if is_number(name) { format!("broker {name}") } else { name.to_owned() }
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Orders numeric names by value and others alphabetically.
pub(super) fn compare_names(left: &str, right: &str) -> Ordering {
    let parts = |name: &str| {
        let text = name.trim_end_matches(|char: char| char.is_ascii_digit());
        (
            text.to_owned(),
            name.get(text.len()..).and_then(|number| number.parse::<u64>().ok()),
            name.to_owned(),
        )
    };
    parts(left).cmp(&parts(right))
}
