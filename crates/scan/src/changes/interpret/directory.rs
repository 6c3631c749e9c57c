//! Knows the instances of each service, and finds the service behind a host, address or other name.
//!
//! A scraped pod or address belongs to the one service that its series describe most clearly. A host
//! belongs to a service if all that is scraped there, apart from the machine itself, belongs to it.
//! A name that fits several services is left as it is.
//!
//! For example, `mail-02.example:8080` is scraped for `mail`, and `mail-02.example:9100` for the
//! machine. A call to `mail-02.example` is then a call to the instance `mail-02` of `mail`, and the
//! machine's CPU counts for that instance.

pub(in crate::changes) mod address;

use super::catalog::{Entry, Meaning, Peer};
use super::identity::{RELAYED_SERVICE_LABELS, is_named_after};
use super::member::Member;
use crate::changes::fetch::labels::{Labels, find_first, is_named};
use evidence::telemetry::{LabelRole, normalize_service, parse_ip, workload_of_pod};
use service_types::changes::{Instance, Signal};
use std::collections::{BTreeMap, BTreeSet};

pub(in crate::changes) use evidence::telemetry::{shorten_instance, strip_port};

/// Labels that hold the port of a callee's host.
pub(super) const PORT_LABELS: [&str; 2] = ["server_port", "net_peer_port"];
/// Labels that name the interface of a remote procedure call, on both its client and its server.
pub(in crate::changes) const INTERFACE_LABELS: [&str; 2] = ["rpc_service", "grpc_service"];
/// An instance whose samples end this long before the last of its service is gone, rather than late.
const GONE_SECS: i64 = 120;
/// Bounds the size of a report.
const MAX_INSTANCES: usize = 1_000;

/// A service, and the short name of one of its instances if that is known.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::changes) struct Place {
    pub service: String,
    pub instance: Option<String>,
}

/// How clearly a series says whose pod or address it comes from, the least clear first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Claim {
    /// One job can scrape several services.
    Scrape,
    Other,
    Database,
    Application,
    /// It belongs to no service.
    Machine,
}

/// What the series of one scraped pod or address say about it.
#[derive(Default)]
struct Target<'a> {
    claims: BTreeMap<Claim, BTreeSet<&'a str>>,
    /// In lowercase, and with their ports.
    addresses: BTreeSet<String>,
    databases: BTreeSet<String>,
    /// Empty unless it is a pod.
    nodes: BTreeSet<String>,
    run: Run,
}

/// When a target had samples, and how it is named.
#[derive(Clone, Copy, Default)]
struct Run {
    has_baseline: bool,
    last: i64,
    is_pod: bool,
    /// Whether it reports on the clients of a cluster, as an exporter beside the cluster does.
    is_observer: bool,
}

/// An instance that ran in the window.
struct Running {
    instance: Instance,
    claim: Claim,
    run: Run,
}

impl Running {
    /// Whether this instance would be counted twice: it also appears under another kind of name,
    /// such as a pod and an ID, or a successor has replaced it. `peers` holds all instances of its
    /// service.
    fn is_repeat(&self, peers: &[&Self]) -> bool {
        let clearest = peers.iter().max_by_key(|peer| (peer.claim, peer.run.is_pod));
        let is_successor =
            |peer: &&Self| !peer.run.has_baseline && peer.run.last > self.run.last + GONE_SECS;
        clearest.is_some_and(|clearest| clearest.run.is_pod != self.run.is_pod)
            || peers.iter().any(is_successor)
    }

    /// Whether it is only an exporter that has the name of the service which it watches.
    fn is_outsider(&self, peers: &[&Self]) -> bool {
        self.run.is_observer && peers.iter().any(|peer| peer.claim > self.claim)
    }
}

#[derive(Default)]
pub(in crate::changes) struct Directory {
    services: BTreeSet<String>,
    /// The services that handle or send requests or messages, and are no databases.
    applications: BTreeSet<String>,
    namespaces: BTreeSet<String>,
    /// By the name with underscores for dots, as some clients report it.
    topics: BTreeMap<String, String>,
    aliases: BTreeMap<String, BTreeSet<String>>,
    /// By interface, the services that serve it.
    interfaces: BTreeMap<String, BTreeSet<String>>,
    /// By address, both with and without its port.
    places: BTreeMap<String, BTreeSet<Place>>,
    /// By service and short name, the pods or addresses that have it.
    short_names: BTreeMap<(String, String), BTreeSet<String>>,
    /// The instances that ran in the window, by their pod or address.
    instances: BTreeMap<String, Running>,
}

impl Directory {
    /// Also corrects the service and sets the instance of each member.
    pub fn new(members: &mut [&mut Member<'_>], window_start: i64) -> Self {
        let mut directory = Self::default();
        rename_workloads(members);
        for member in members.iter() {
            if claim(&member.entry) == Claim::Application {
                directory.applications.insert(member.identity.service.clone());
            }
        }
        for member in members.iter_mut() {
            if member.entry.database && !member.entry.describes_calls() {
                member.identity.service = directory.name_database(&member.identity.service);
            }
            directory.add_names(member);
        }
        for (name, target) in list_targets(members) {
            directory.add_target(name, target, window_start);
        }
        for member in members.iter_mut() {
            directory.settle(member);
        }
        directory
    }

    fn name_database(&self, name: &str) -> String {
        if self.applications.contains(name) { format!("{name} database") } else { name.to_owned() }
    }

    fn add_names(&mut self, Member { entry, identity, labels, .. }: &Member<'_>) {
        let service = &identity.service;
        self.services.insert(service.clone());
        self.namespaces.extend(labels.get("namespace").cloned());
        if let Some(topic) = entry.find_topic(labels).filter(|topic| topic.value.contains('.')) {
            self.topics.insert(topic.value.replace('.', "_"), topic.value.to_owned());
        }
        if let Some(alias) = entry.find_alias(labels).filter(|_| !entry.database) {
            self.aliases.entry(normalize_service(alias)).or_default().insert(service.clone());
        }
        if entry.meaning == Meaning::Requests
            && let Some((_, interface)) = find_first(labels, INTERFACE_LABELS)
        {
            self.interfaces.entry(interface.to_owned()).or_default().insert(service.clone());
        }
        let instance = identity.instance.value;
        let key = (service.clone(), shorten_instance(instance).to_owned());
        self.short_names.entry(key).or_default().insert(instance.to_owned());
    }

    fn add_target(&mut self, name: &str, target: Target<'_>, window_start: i64) {
        let Some((claim, services)) = target.claims.last_key_value() else { return };
        let Some(service) = find_only(services.iter().copied()) else { return };
        if *claim == Claim::Machine {
            return;
        }
        let short_name = self.name_instance(service, name);
        let place = Place { service: service.to_owned(), instance: Some(short_name.clone()) };
        let mut hosts = target.databases;
        for address in &target.addresses {
            hosts.insert(strip_port(address).to_owned());
            for key in [address, strip_port(address)] {
                self.places.entry(key.to_owned()).or_default().insert(place.clone());
            }
        }
        if target.run.last >= window_start {
            let instance = Instance {
                service: place.service,
                name: short_name,
                addresses: hosts.into_iter().filter(|host| !is_loopback(host)).collect(),
                nodes: target.nodes.into_iter().collect(),
                ..Instance::default()
            };
            self.instances
                .insert(name.to_owned(), Running { instance, claim: *claim, run: target.run });
        }
    }

    /// The short name, unless another instance of the service has it too.
    fn name_instance(&self, service: &str, instance: &str) -> String {
        let short = shorten_instance(instance);
        let holders = self.short_names.get(&(service.to_owned(), short.to_owned()));
        let is_shared = holders.is_some_and(|holders| holders.len() > 1);
        if is_shared { instance } else { short }.to_owned()
    }

    fn settle(&self, member: &mut Member<'_>) {
        let is_listed =
            find_first(member.labels, member.entry.instance.iter().map(String::as_str)).is_some();
        let has_instance = is_listed || names_own_instance(member);
        let identity = &mut member.identity;
        if has_instance && !member.entry.cluster_wide {
            member.instance = self.name_instance(&identity.service, identity.instance.value);
        }
        // A node of a cluster runs pods that are scraped at other addresses.
        let is_in_cluster = find_first(member.labels, ["node", "pod"]).is_some();
        if claim(&member.entry) != Claim::Machine {
            return;
        }
        let host = strip_port(identity.instance.value).to_lowercase();
        match self.find_host(&host).filter(|_| !is_in_cluster) {
            Some(Place { service, instance }) => {
                identity.service = service;
                member.instance = instance.unwrap_or_else(|| shorten_instance(&host).to_owned());
            }
            None => member.is_shared_machine = true,
        }
    }

    /// Finds the service at a host name. A name with a domain matches its short form only if the
    /// short form has a digit, so `api.example.com` does not match `api`.
    fn find_host(&self, host: &str) -> Option<Place> {
        let short = shorten_instance(host);
        if let Some(places) = self.places.get(host) {
            merge_places(places.iter())
        } else if short == host {
            let prefix = format!("{host}.");
            let later = self.places.range(prefix.clone()..);
            let longer = later.take_while(|(address, _)| address.starts_with(&prefix));
            merge_places(longer.flat_map(|(_, places)| places))
        } else if short.contains(|letter: char| letter.is_ascii_digit()) {
            merge_places(self.places.get(short)?.iter())
        } else {
            None
        }
    }

    pub(crate) fn has_service(&self, name: &str) -> bool {
        self.services.contains(name)
    }

    /// The service that a series calls. An unknown host is a service of its own.
    pub(crate) fn find_callee(&self, peer: &Peer<'_>, entry: &Entry, labels: &Labels) -> Place {
        let name = peer.strip_namespace(&self.namespaces);
        let whole = |service: String| Place { service, instance: None };
        if self.has_service(&name) {
            return whole(if entry.database { self.name_database(&name) } else { name });
        }
        if INTERFACE_LABELS.iter().any(|label| is_named(peer.label, label))
            && let Some(servers) = self.interfaces.get(peer.value)
            && let Some(server) = find_only(servers.iter().map(String::as_str))
        {
            return whole(server.to_owned());
        }
        let address = match find_first(labels, PORT_LABELS) {
            Some((_, port)) => format!("{name}:{port}"),
            None => peer.value.to_lowercase(),
        };
        let has_port = strip_port(&address) != address;
        let place = match self.places.get(&address) {
            Some(places) if has_port => merge_places(places.iter()),
            // Any program can listen on another port of the local host.
            _ if is_loopback(&name) => None,
            _ => self.find_host(&name),
        };
        match (place, name.split_once('.')) {
            (Some(place), _) if !(entry.database && self.applications.contains(&place.service)) => {
                place
            }
            (_, Some((service, namespace)))
                if self.has_service(service) && self.namespaces.contains(namespace) =>
            {
                whole(if entry.database { self.name_database(service) } else { service.to_owned() })
            }
            _ => whole(name),
        }
    }

    /// The service that has this name, or that other metrics know by it.
    pub(crate) fn find_caller<'a>(&'a self, name: &'a str) -> Option<&'a str> {
        if self.has_service(name) {
            return Some(name);
        }
        find_only(self.aliases.get(name)?.iter().map(String::as_str))
    }

    pub(crate) fn spell_topic(&self, topic: &str) -> String {
        self.topics.get(topic).map_or(topic, String::as_str).to_owned()
    }

    /// The instance that is scraped at this pod or address.
    pub(crate) fn find_instance(&mut self, target: &str) -> Option<&mut Instance> {
        self.instances.get_mut(target).map(|running| &mut running.instance)
    }

    /// Lists the instances, starting with the services that have signals. A duplicate is left out
    /// unless a signal that stands out names it.
    pub(crate) fn list_instances(&self, signals: &[Signal]) -> Vec<Instance> {
        let mut services: BTreeMap<&str, Vec<&Running>> = BTreeMap::new();
        for running in self.instances.values() {
            services.entry(&running.instance.service).or_default().push(running);
        }
        let shown: BTreeSet<&str> = signals.iter().map(|signal| signal.service.as_str()).collect();
        let named: BTreeSet<&str> = signals
            .iter()
            .filter(|signal| signal.stands_out())
            .filter_map(|signal| signal.instance.as_deref())
            .collect();
        let mut instances = Vec::new();
        for peers in services.values() {
            for running in peers {
                let counts = !running.is_repeat(peers) && !running.is_outsider(peers);
                if counts || named.contains(running.instance.name.as_str()) {
                    instances.push(running.instance.clone());
                }
            }
        }
        instances.sort_by_key(|instance| !shown.contains(instance.service.as_str()));
        instances.truncate(MAX_INSTANCES);
        instances
    }
}

/// The workload that is named after the service of a series, if the series names both.
fn find_own_workload(Member { identity, labels, .. }: &Member<'_>) -> Option<String> {
    let (_, pod) = find_first(labels, LabelRole::Pod.names().iter().copied())?;
    let workload = normalize_service(workload_of_pod(pod));
    let is_own = !identity.is_from_pod && is_named_after(&workload, &identity.service);
    if is_own { Some(workload) } else { None }
}

/// The application and the version, if a series comes from a workload that is named after both, as the
/// pods of `mail-v2` with `app="mail"` and `version="v2"` are.
pub(in crate::changes) fn find_versioned_app(labels: &Labels) -> Option<(&str, &str)> {
    let (_, pod) = find_first(labels, LabelRole::Pod.names().iter().copied())?;
    let (app, version) = (labels.get("app")?, labels.get("version")?);
    let is_named = workload_of_pod(pod) == format!("{app}-{version}");
    is_named.then_some((app.as_str(), version.as_str()))
}

/// Replaces workload names with service names. A series that names only its pod, such as a count of
/// restarts, then belongs to the service that the pod reports running.
fn rename_workloads(members: &mut [&mut Member<'_>]) {
    let mut services: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for member in members.iter().filter(|member| member.entry.service.is_empty()) {
        if let Some(workload) = find_own_workload(member) {
            services.entry(workload).or_default().insert(member.identity.service.clone());
        } else if let Some((app, version)) = find_versioned_app(member.labels) {
            let workload = normalize_service(&format!("{app}-{version}"));
            services.entry(workload).or_default().insert(normalize_service(app));
        }
    }
    for member in members.iter_mut() {
        let names = services.get(&member.identity.service).into_iter().flatten();
        if let Some(service) = find_only(names.map(String::as_str)) {
            service.clone_into(&mut member.identity.service);
        }
    }
}

fn claim(entry: &Entry) -> Claim {
    if !entry.service_prefix.is_empty() {
        Claim::Machine
    } else if entry.database && !entry.describes_calls() {
        Claim::Database
    } else if entry.meaning.is_traffic() {
        Claim::Application
    } else if entry.meaning == Meaning::Ready {
        Claim::Scrape
    } else {
        Claim::Other
    }
}

/// By pod or address.
fn list_targets<'a>(members: &'a [&mut Member<'_>]) -> BTreeMap<&'a str, Target<'a>> {
    let mut targets: BTreeMap<&str, Target<'_>> = BTreeMap::new();
    for member in members.iter().filter(|member| names_own_instance(member)) {
        let Member { entry, identity, labels, raw, .. } = &**member;
        let target = targets.entry(identity.instance.value).or_default();
        target.claims.entry(claim(entry)).or_default().insert(&identity.service);
        target.run.last = target.run.last.max(raw.recent.last().map_or(0, |(at, _)| *at));
        target.run.has_baseline |= !raw.baseline.is_empty();
        target.run.is_observer |= entry.cluster_wide && !entry.caller.is_empty();
        target.run.is_pod |=
            identity.is_from_pod || LabelRole::Pod.includes(identity.instance.name);
        if target.run.is_pod {
            target.nodes.extend(labels.get("node").cloned());
        }
        target.addresses.insert(identity.instance.value.to_lowercase());
        // If the entry names the service, the address can be that of an exporter elsewhere.
        if identity.is_from_pod && entry.service.is_empty() {
            target.addresses.extend(labels.get("instance").map(|address| address.to_lowercase()));
        }
        if let Some(name) = entry.find_alias(labels).filter(|_| entry.database) {
            target.databases.insert(format!("{} database", name.to_lowercase()));
        }
    }
    targets
}

/// A collector or an exporter of other workloads adds its own pod and address to their series.
fn names_own_instance(member: &Member<'_>) -> bool {
    let Member { entry, identity, labels, raw, .. } = member;
    let is_relayed = RELAYED_SERVICE_LABELS.iter().any(|name| is_named(identity.origin.name, name))
        && identity.instance.name == "pod"
        && (labels.contains_key("instance") || labels.contains_key("exported_job"))
        && find_own_workload(member).is_none();
    let is_own = entry.service.is_empty() || identity.is_from_pod || claim(entry) == Claim::Machine;
    is_own && !is_relayed && !raw.is_total && !identity.instance.value.is_empty()
}

/// Returns the service that all places share, or `None` if they differ. The instance is set only if
/// the places name exactly one.
fn merge_places<'a>(places: impl Iterator<Item = &'a Place>) -> Option<Place> {
    let places: BTreeSet<&Place> = places.collect();
    let service = find_only(places.iter().map(|place| place.service.as_str()))?;
    let instance = find_only(places.iter().filter_map(|place| place.instance.as_deref()));
    Some(Place { service: service.to_owned(), instance: instance.map(str::to_owned) })
}

/// Returns the name if all the names are equal.
pub(in crate::changes) fn find_only<'a>(
    mut names: impl Iterator<Item = &'a str>,
) -> Option<&'a str> {
    let first = names.next()?;
    if names.all(|name| name == first) { Some(first) } else { None }
}

pub(super) fn is_loopback(host: &str) -> bool {
    host == "localhost" || parse_ip(host).is_some_and(|address| address.is_loopback())
}
