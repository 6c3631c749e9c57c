//! The services and instances that record spans, under the names that metrics and logs use.
//!
//! An instance is the pod of a span's process, or else the first label of its host's name. For
//! example, spans of `rating` come from the host `rating-02`. A client span with the peer
//! `rating-02.prod.example` then went to that instance, even if its server span is missing.

use super::calls::Side;
use evidence::telemetry::normalize_service;
use evidence::time::Micros;
use evidence::traces::Span;
use service_types::changes::Instance;
use std::collections::{BTreeMap, HashMap};
use std::net::IpAddr;

/// Best first. Jaeger's own clients write `hostname` and `ip`.
const INSTANCE_KEYS: [&str; 4] = ["k8s.pod.name", "host.name", "hostname", "service.instance.id"];
const IP_KEYS: [&str; 3] = ["k8s.pod.ip", "host.ip", "ip"];
const VERSION_KEYS: [&str; 1] = ["service.version"];
/// Istio calls the service `pricing` in the namespace `shop` `pricing.shop`.
const NAMESPACE_KEYS: [&str; 3] = ["istio.namespace", "k8s.namespace.name", "service.namespace"];
/// Limits the size of a page, if every process has a new ID.
const MAX_INSTANCES: usize = 2_000;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Place<'a> {
    pub service: &'a str,
    pub instance: &'a str,
}

/// The last span of an instance in the window.
struct LastSpan<'a> {
    at: Micros,
    version: &'a str,
    ip: Option<&'a str>,
}

#[derive(Default)]
pub(super) struct Hosts<'a> {
    /// By an instance's name or IP address. `None` if several services run there.
    places: HashMap<&'a str, Option<Place<'a>>>,
    in_window: BTreeMap<Place<'a>, LastSpan<'a>>,
    /// The services whose names end with their namespace, and those names without it.
    short_names: HashMap<&'a str, &'a str>,
}

impl<'a> Hosts<'a> {
    /// Notes where a span ran, and returns its instance.
    pub fn add(&mut self, side: Side, span: &Span<'a>) -> Option<&'a str> {
        self.note_namespace(span);
        let instance = shorten_host(span.find_attribute(&INSTANCE_KEYS)?);
        let place = Place { service: span.service, instance };
        let ip = span.find_attribute(&IP_KEYS);
        for name in ip.into_iter().chain([instance]) {
            let known = self.places.entry(name).or_insert(Some(place));
            if *known != Some(place) {
                *known = None;
            }
        }
        let is_latest = self.in_window.get(&place).is_none_or(|last| last.at < span.start);
        if side == Side::Window && is_latest {
            let version = span.find_attribute(&VERSION_KEYS).unwrap_or_default();
            self.in_window.insert(place, LastSpan { at: span.start, version, ip });
        }
        Some(instance)
    }

    fn note_namespace(&mut self, span: &Span<'a>) {
        if let Some((name, suffix)) = span.service.rsplit_once('.')
            && !name.is_empty()
            && !self.short_names.contains_key(span.service)
            && NAMESPACE_KEYS.iter().any(|key| span.find_attribute(&[key]) == Some(suffix))
        {
            self.short_names.insert(span.service, name);
        }
    }

    /// The instance behind the peer of a client span.
    pub fn find(&self, peer: &str) -> Option<Place<'a>> {
        let (host, _) = split_port(peer);
        let name = shorten_host(host);
        // A word such as `api` begins the names of many hosts, so only a numbered one identifies it.
        if name != host && !name.contains(|letter: char| letter.is_ascii_digit()) {
            return None;
        }
        *self.places.get(name)?
    }

    /// The name of a service's row in "What changed".
    pub(crate) fn name_service(&self, service: &str) -> String {
        normalize_service(self.short_names.get(service).copied().unwrap_or(service))
    }

    /// Those that recorded spans in the window.
    pub(crate) fn list_instances(&self) -> Vec<Instance> {
        let describe = |(place, last): (&Place<'a>, &LastSpan<'a>)| {
            let mut instance =
                Instance { service: self.name_service(place.service), ..Instance::default() };
            place.instance.clone_into(&mut instance.name);
            // An address that several services share is none of theirs.
            let names = [place.instance].into_iter().chain(last.ip);
            let own = names.filter(|name| self.places.get(name).is_some_and(Option::is_some));
            instance.addresses = own.map(str::to_owned).collect();
            last.version.clone_into(&mut instance.version);
            instance
        };
        self.in_window.iter().take(MAX_INSTANCES).map(describe).collect()
    }
}

/// The peer of a client span has a port if it was taken from a URL.
pub(super) fn split_port(peer: &str) -> (&str, Option<&str>) {
    match peer.rsplit_once(':') {
        Some((host, port)) if !is_ip_address(peer) && port.parse::<u16>().is_ok() => {
            (host, Some(port))
        }
        _ => (peer, None),
    }
}

pub(super) fn is_ip_address(host: &str) -> bool {
    host.parse::<IpAddr>().is_ok()
}

/// The first label of a name, or a whole IP address.
pub(super) fn shorten_host(host: &str) -> &str {
    match host.split_once('.') {
        Some((first, _)) if !is_ip_address(host) => first,
        _ => host,
    }
}
