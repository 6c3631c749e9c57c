//! Matches brokers across IDs, pod names and addresses.

use super::roles::is_context;
use evidence::reading::Series;
use evidence::telemetry::LabelRole;
use evidence::time::Micros;
use std::cmp::Ordering;
use std::collections::BTreeMap;

/// How long a sample stays current; equal to Prometheus's default lookback.
const LOOK_BACK_SECS: i64 = 300;

/// Brokers as `kafka_broker_info{id, address}` names them, and when they were in the cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct KnownBrokers {
    /// By ID, with the latest last. A broker's address changes when its pod restarts.
    addresses: BTreeMap<String, Vec<Address>>,
    /// The ID for each host and for its first DNS label. `None` if several brokers share the name.
    host_ids: BTreeMap<String, Option<String>>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Address {
    host: String,
    rack: Option<String>,
    /// In time order.
    samples: Vec<Presence>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Presence {
    at: Micros,
    /// A context series, or NaN in older evidence, only shows that the broker once was there.
    is_present: bool,
}

impl Address {
    fn read(series: &Series) -> Self {
        let is_measured = !is_context(series);
        let samples = series.points.iter().map(|point| Presence {
            at: point.at,
            is_present: is_measured && !point.value.value().is_nan(),
        });
        Self {
            host: without_port(series.label("address").unwrap_or_default()).to_owned(),
            rack: series.label("rack").filter(|rack| !rack.is_empty()).map(str::to_owned),
            samples: samples.collect(),
        }
    }

    fn find_last_seen(&self) -> Option<Micros> {
        self.samples.iter().rfind(|sample| sample.is_present).map(|sample| sample.at)
    }

    fn was_in_use(&self, at: Micros) -> bool {
        let earlier = self.samples.get(..self.samples.partition_point(|sample| sample.at <= at));
        let newest = earlier.and_then(<[Presence]>::last);
        newest.is_some_and(|sample| sample.is_present && at <= sample.at.plus_secs(LOOK_BACK_SECS))
    }
}

impl KnownBrokers {
    /// Reads the series that give the address of a broker, and skips all others.
    pub fn read(series: &[Series]) -> Self {
        let mut known = Self::default();
        for one in series.iter().filter(|one| has_address(one)) {
            let (id, address) = (one.label("id").unwrap_or_default(), Address::read(one));
            for name in list_host_names(&address.host) {
                let owner = known.host_ids.entry(name.to_owned());
                owner.or_insert_with(|| Some(id.to_owned())).take_if(|owner| owner != id);
            }
            known.addresses.entry(id.to_owned()).or_default().push(address);
        }
        for addresses in known.addresses.values_mut() {
            addresses.sort_by_cached_key(Address::find_last_seen);
        }
        known
    }

    pub fn is_empty(&self) -> bool {
        self.addresses.is_empty()
    }

    pub fn ids(&self) -> impl Iterator<Item = &str> {
        self.addresses.keys().map(String::as_str)
    }

    pub fn host(&self, id: &str) -> Option<&str> {
        Some(self.addresses.get(id)?.last()?.host.as_str())
    }

    /// The broker's rack, if exported.
    pub fn rack(&self, id: &str) -> Option<&str> {
        self.addresses.get(id)?.last()?.rack.as_deref()
    }

    /// The id of a broker under any of its names: the id, the host with or without a port, or the
    /// first label of the host. None if several brokers share that host.
    pub fn id(&self, name: &str) -> Option<&str> {
        self.find_listed(name).or_else(|| self.host_ids.get(without_port(name))?.as_deref())
    }

    /// Like [`Self::id`], and also for a pod that no address names but that ends with an ID.
    pub(crate) fn resolve(&self, name: &str) -> Option<&str> {
        self.id(name).or_else(|| self.find_listed(parse_ordinal(name)?))
    }

    fn find_listed(&self, id: &str) -> Option<&str> {
        self.addresses.get_key_value(id).map(|(id, _)| id.as_str())
    }

    /// Whether a broker was in the cluster at a time.
    pub(crate) fn was_there(&self, id: &str, at: Micros) -> bool {
        self.addresses.get(id).into_iter().flatten().any(|address| address.was_in_use(at))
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

/// The host and its first DNS label. The first octet of an IP address does not count.
fn list_host_names(host: &str) -> impl Iterator<Item = &str> {
    std::iter::once(host).chain(host.split('.').next().filter(|label| !is_number(label)))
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
    fn to_key(name: &str) -> (&str, Option<u64>, &str) {
        let text = name.trim_end_matches(|char: char| char.is_ascii_digit());
        (text, name.get(text.len()..).and_then(|number| number.parse::<u64>().ok()), name)
    }
    to_key(left).cmp(&to_key(right))
}
