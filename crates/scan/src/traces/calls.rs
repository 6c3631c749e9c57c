//! Collects the calls of many traces by operation. It keeps a few numbers per call, and no tree.
//!
//! A client span and the server span that answered it are one call, of the server's operation. A
//! client span without an answer is assigned at the end, to the operation that answered similar
//! calls.
//!
//! For example, `web` calls the host `10.0.0.7` from `GET /cart`, and the spans of `pricing` answer
//! as `GET /prices`. When `pricing` hangs and exports nothing, the calls from there to that host
//! still count for `GET /prices`, with only the time that the caller saw.

use super::hosts::{Hosts, is_ip_address, shorten_host, split_port};
use super::peers::{PeerKind, find_topic};
use evidence::telemetry::{normalize_service, workload_of_pod};
use evidence::time::Micros;
use evidence::traces::{Span, SpanAttributes, SpanKind, Trace};
use file_readers::files::spans::timing::{
    is_answer, is_entry, is_operation, is_outgoing, is_queued, measure_connection_wait,
    measure_own_time, measure_queueing, measure_waiting, to_ms,
};
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

/// No real system has more operations. A higher count means that the names of spans contain IDs.
pub(super) const MAX_DISTINCT_OPERATIONS: usize = 10_000;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Side {
    Baseline,
    Window,
}

/// A value for each side of a comparison.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Sides<T> {
    pub baseline: T,
    pub window: T,
}

/// What a row of the comparison measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Target {
    /// An operation of a service that records spans.
    Service,
    /// Calls to such a service that have no server span, and whose operation is not evident.
    Unanswered,
    /// A database server or a third party.
    External,
    /// A database that is known by its own name, or whose host is named like a service.
    Database,
    /// The messages that the service publishes.
    Topic,
    /// Client spans of the service that do not say what they call.
    Unnamed,
    /// The service's own pool of connections.
    Pool,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct OperationKey<'a> {
    pub service: &'a str,
    pub name: &'a str,
    pub target: Target,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Measure {
    /// The duration of the client span.
    Caller,
    /// The caller's time minus the callee's, or the time in a message queue.
    Waiting,
    /// The duration of the server span.
    Callee,
    /// The callee's time outside its own calls.
    Own,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Outcome {
    Succeeded,
    Failed,
    /// It failed, and so did a call that it made.
    FailedOnward,
}

/// A request to a service, or to something that records no spans.
#[derive(Clone, Copy)]
pub(super) struct Call<'a> {
    /// The number of its trace on its side.
    pub trace: usize,
    /// The position of its client span, or else of its server span.
    pub row: u32,
    pub start: Micros,
    pub caller: Option<&'a str>,
    /// The operation during which it was made. Empty for a request from outside.
    pub origin: &'a str,
    /// The pod or host that it went to.
    pub instance: Option<&'a str>,
    /// The attributes of its server span, or else of its client span.
    pub attributes: SpanAttributes<'a>,
    pub has_server: bool,
    pub is_queued: bool,
    pub outcome: Outcome,
    caller_time: Time,
    waiting_time: Time,
    callee_time: Time,
    own_time: Time,
}

/// Optional milliseconds in half the space of an `Option`.
#[derive(Clone, Copy)]
struct Time(f64);

/// The calls of one operation, in the order of their traces.
pub(super) type Calls<'a> = Sides<Vec<Call<'a>>>;

/// The place in the code from which a call is made, as far as spans tell.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Origin<'a> {
    service: &'a str,
    parent_name: &'a str,
    name: &'a str,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Address<'a> {
    host: &'a str,
    port: Option<&'a str>,
}

/// What is known about a client span without a server span.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Route<'a> {
    origin: Origin<'a>,
    address: Option<Address<'a>>,
    peer_kind: PeerKind,
}

/// The addresses of a service that differ only in their numbers, as those of its instances do.
#[derive(PartialEq, Eq, Hash)]
struct AddressFamily<'a> {
    service: &'a str,
    host_without_digits: String,
    port: Option<&'a str>,
}

/// What is known about the services that record spans, once all traces are read.
struct Known<'a> {
    /// By their names in "What changed".
    services: BTreeMap<String, &'a str>,
    families: HashSet<AddressFamily<'a>>,
}

/// Where a call without a server span went.
struct Destination<'a> {
    key: OperationKey<'a>,
    instance: Option<&'a str>,
}

/// The calls of all traces.
pub(super) struct Collected<'a> {
    pub operations: BTreeMap<OperationKey<'a>, Calls<'a>>,
    /// The topic of each operation that publishes or consumes messages.
    pub topics: BTreeMap<OperationKey<'a>, Agreed<'a>>,
    pub hosts: Hosts<'a>,
}

/// The name that all answered calls of some kind agree on, or `None` if they differ.
type Agreed<'a> = Option<&'a str>;

#[derive(Default)]
pub(super) struct Collector<'a> {
    operations: BTreeMap<OperationKey<'a>, Calls<'a>>,
    /// Their operation is decided at the end, by the answered calls that resemble them.
    unanswered: BTreeMap<Route<'a>, Calls<'a>>,
    service_at: HashMap<Address<'a>, Agreed<'a>>,
    service_from: HashMap<Origin<'a>, Agreed<'a>>,
    /// By the call's origin and the service that answered.
    operation_from: HashMap<(Origin<'a>, &'a str), Agreed<'a>>,
    topics: BTreeMap<OperationKey<'a>, Agreed<'a>>,
    hosts: Hosts<'a>,
    pub traces: Sides<usize>,
    /// The calls beyond [`MAX_DISTINCT_OPERATIONS`].
    pub left_out: usize,
}

impl<T> Sides<T> {
    pub fn map<U>(&self, convert: impl Fn(&T) -> U) -> Sides<U> {
        Sides { baseline: convert(&self.baseline), window: convert(&self.window) }
    }

    pub(crate) fn as_refs(&self) -> Sides<&T> {
        Sides { baseline: &self.baseline, window: &self.window }
    }

    pub fn get_mut(&mut self, side: Side) -> &mut T {
        match side {
            Side::Baseline => &mut self.baseline,
            Side::Window => &mut self.window,
        }
    }
}

impl Time {
    const UNKNOWN: Self = Self(f64::NAN);

    fn new(micros: Option<i64>) -> Self {
        micros.map_or(Self::UNKNOWN, |micros| Self(to_ms(micros)))
    }
}

impl<'a> Call<'a> {
    /// In milliseconds.
    pub fn measure(&self, measure: Measure) -> Option<f64> {
        let Time(ms) = match measure {
            Measure::Caller => self.caller_time,
            Measure::Waiting => self.waiting_time,
            Measure::Callee => self.callee_time,
            Measure::Own => self.own_time,
        };
        if ms.is_nan() { None } else { Some(ms) }
    }

    pub fn total_ms(&self) -> Option<f64> {
        self.measure(Measure::Caller).or(self.measure(Measure::Callee))
    }

    pub fn has_failed(&self) -> bool {
        self.outcome != Outcome::Succeeded
    }

    /// Adds what the span of the operation itself shows.
    fn measure_server(&mut self, trace: &Trace<'a>, span: &Span<'a>) {
        self.has_server = true;
        self.is_queued = is_queued(trace, span);
        self.caller = trace.find_parent(span).map(|parent| parent.service);
        self.callee_time = Time::new(span.duration_micros());
        self.own_time = Time::new(measure_own_time(trace, span));
        self.waiting_time = Time::new(measure_queueing(trace, span));
    }

    /// Has no times yet.
    fn new(trace: usize, span: &Span<'a>, is_failed: bool, has_failed_call: bool) -> Self {
        let outcome = match (is_failed, has_failed_call) {
            (false, _) => Outcome::Succeeded,
            (true, false) => Outcome::Failed,
            (true, true) => Outcome::FailedOnward,
        };
        Self {
            trace,
            row: span.position,
            start: span.start,
            caller: None,
            origin: "",
            instance: None,
            attributes: span.attributes(),
            has_server: false,
            is_queued: false,
            outcome,
            caller_time: Time::UNKNOWN,
            waiting_time: Time::UNKNOWN,
            callee_time: Time::UNKNOWN,
            own_time: Time::UNKNOWN,
        }
    }
}

impl<'a> Route<'a> {
    fn of(trace: &Trace<'a>, client: &Span<'a>) -> Self {
        let parent_name = trace.find_parent(client).map_or("", |parent| parent.name);
        let attributes = client.attributes();
        Self {
            origin: Origin { service: client.service, parent_name, name: client.name },
            address: client.find_peer().map(|host| Address { host, port: attributes.find_port() }),
            peer_kind: PeerKind::of(client),
        }
    }
}

impl<'a> AddressFamily<'a> {
    fn of(service: &'a str, address: Address<'a>) -> Self {
        let (host, port) = split_port(address.host);
        let host_without_digits = host.replace(|letter: char| letter.is_ascii_digit(), "");
        Self { service, host_without_digits, port: port.or(address.port) }
    }
}

impl<'a> Collector<'a> {
    pub(crate) fn add_trace(&mut self, side: Side, trace: &Trace<'a>) {
        let number = *self.traces.get_mut(side);
        *self.traces.get_mut(side) += 1;
        // Once for each client span, however many spans answered it.
        let waiting: Vec<_> = trace.spans.iter().map(|span| measure_waiting(trace, span)).collect();
        let operations = find_operations(trace);
        let spans = trace.spans.iter().zip(find_failed_calls(trace)).zip(&operations);
        for ((span, has_failed_call), operation) in spans {
            if operation.is_none() {
                continue;
            }
            let client = if is_answer(trace, span) { trace.find_parent(span) } else { None };
            let is_failed = span.is_failed
                || (!is_outgoing(span) && client.is_some_and(|client| client.is_failed));
            let mut call = Call::new(number, span, is_failed, has_failed_call);
            call.origin = span.parent.and_then(|index| *operations.get(index)?).unwrap_or_default();
            if is_operation(trace, span) {
                call.instance = self.hosts.add(side, span);
            }
            // An inner span whose parent is lost is not a request.
            let is_fragment = span.is_orphan && span.kind < SpanKind::Server;
            if span.kind == SpanKind::Client {
                self.add_client(side, trace, span, call);
            } else if span.kind == SpanKind::Producer {
                self.add_producer(side, trace, span, call);
            } else if is_operation(trace, span) && !is_fragment {
                call.measure_server(trace, span);
                if let Some(client) = client {
                    call.row = client.position;
                    call.caller_time = Time::new(client.duration_micros());
                    call.waiting_time =
                        Time::new(span.parent.and_then(|index| *waiting.get(index)?));
                    self.learn_route(Route::of(trace, client), span);
                }
                let Span { service, name, .. } = *span;
                let key = OperationKey { service, name, target: Target::Service };
                self.left_out += add_call(&mut self.operations, key, side, call);
                // With RabbitMQ, a producer names an exchange and its consumer a queue. Taking the
                // producer's name for both joins them on the map.
                let producer = if call.is_queued { trace.find_parent(span) } else { None };
                let topics = producer.into_iter().chain([span]).filter_map(find_topic);
                self.learn_topic(key, topics.min_by_key(|topic| topic.is_empty()));
            }
        }
    }

    fn add_producer(&mut self, side: Side, trace: &Trace<'a>, span: &Span<'a>, mut call: Call<'a>) {
        // If a client span does the sending, the time is that of its peer.
        if !trace.list_children(span).any(|child| child.kind == SpanKind::Client) {
            call.caller_time = Time::new(span.duration_micros());
        }
        let key = OperationKey { service: span.service, name: span.name, target: Target::Topic };
        self.left_out += add_call(&mut self.operations, key, side, call);
        self.learn_topic(key, find_topic(span));
    }

    fn learn_topic(&mut self, key: OperationKey<'a>, topic: Option<&'a str>) {
        if let Some(topic) = topic
            && self.operations.contains_key(&key)
        {
            agree(self.topics.entry(key).or_insert(Some(topic)), topic);
        }
    }

    /// An answered call is added with its server span instead.
    fn add_client(&mut self, side: Side, trace: &Trace<'a>, span: &Span<'a>, mut call: Call<'a>) {
        if trace.list_children(span).any(|child| is_entry(trace, child)) {
            return;
        }
        if span.is_connection() {
            call.caller_time = Time::new(measure_connection_wait(trace, span));
            let key = OperationKey { service: span.service, name: span.name, target: Target::Pool };
            self.left_out += add_call(&mut self.operations, key, side, call);
            return;
        }
        // Of nested client spans, such as a library's and its transport's, the innermost counts.
        let is_call = |child: &Span<'_>| child.kind == SpanKind::Client && !child.is_connection();
        if !trace.list_children(span).any(is_call) {
            call.caller = Some(span.service);
            call.caller_time = Time::new(span.duration_micros());
            self.left_out += add_call(&mut self.unanswered, Route::of(trace, span), side, call);
        }
    }

    /// Notes which service and operation answered a call from this place and to this address.
    fn learn_route(&mut self, route: Route<'a>, server: &Span<'a>) {
        if let Some(address) = route.address {
            agree(self.service_at.entry(address).or_insert(Some(server.service)), server.service);
        }
        let service = self.service_from.entry(route.origin);
        agree(service.or_insert(Some(server.service)), server.service);
        let operation = self.operation_from.entry((route.origin, server.service));
        agree(operation.or_insert(Some(server.name)), server.name);
    }

    /// A call without a server span joins the answered calls that went the same way. Counted apart,
    /// the calls to a host that stopped answering would all be failures, with none in the baseline.
    pub fn finish(mut self) -> Collected<'a> {
        let known = self.list_known();
        for (route, mut calls) in std::mem::take(&mut self.unanswered) {
            let Destination { key, instance } = self.identify(route, &calls, &known);
            for call in calls.baseline.iter_mut().chain(&mut calls.window) {
                call.instance = instance;
            }
            let joined = self.operations.entry(key).or_default();
            joined.baseline.append(&mut calls.baseline);
            joined.window.append(&mut calls.window);
        }
        for calls in self.operations.values_mut() {
            calls.baseline.sort_by_key(|call| call.trace);
            calls.window.sort_by_key(|call| call.trace);
        }
        Collected { operations: self.operations, topics: self.topics, hosts: self.hosts }
    }

    fn list_known(&self) -> Known<'a> {
        let traced = self.operations.keys().filter(|key| key.target == Target::Service);
        let names: BTreeSet<&str> = traced.map(|key| key.service).collect();
        let mut services = BTreeMap::new();
        for name in names {
            services.insert(self.hosts.name_service(name), name);
            services.insert(normalize_service(name), name);
        }
        let families = (self.service_at.iter())
            .filter_map(|(address, service)| Some(AddressFamily::of((*service)?, *address)));
        Known { services, families: families.collect() }
    }

    fn identify(&self, route: Route<'a>, calls: &Calls<'a>, known: &Known<'a>) -> Destination<'a> {
        let Origin { service: caller, name, .. } = route.origin;
        let outside = |service, target| Destination {
            key: OperationKey { service, name, target },
            instance: None,
        };
        let inside = |service, instance| Destination {
            key: self.identify_operation(route.origin, service),
            instance,
        };
        // A call that succeeded without a server span probably went to something that records none.
        let mut calls = calls.baseline.iter().chain(&calls.window);
        let are_all_lost = calls.all(|call| call.has_failed() || call.total_ms().is_none());
        let usual_service = self.service_from.get(&route.origin).copied().flatten();
        let Some(address) = route.address else {
            return match usual_service {
                Some(service) if are_all_lost => inside(service, None),
                _ => outside(caller, Target::Unnamed),
            };
        };
        // Both `pricing.shop.svc` and the pod `pricing-0.pricing.shop.svc` are the service `pricing`.
        let host_name = normalize_service(address.host);
        let namesake = known.services.get(&host_name).copied();
        let owner = namesake.or_else(|| known.services.get(workload_of_pod(&host_name)).copied());
        match route.peer_kind {
            PeerKind::Other => {}
            PeerKind::DatabaseName => return outside(address.host, Target::Database),
            PeerKind::DatabaseServer if namesake.is_some() => {
                return outside(address.host, Target::Database);
            }
            _ => return outside(address.host, Target::External),
        }
        let place = self.hosts.find(address.host);
        if let Some(service) = self.service_at.get(&address).copied().flatten().or(owner) {
            let place = place.filter(|place| place.service == service);
            return inside(service, place.map(|place| place.instance));
        }
        // The host never answered in these traces. `rating-03` belongs with `rating-01` if the same
        // code calls both, but an IP address may be anything unless all calls to it were lost.
        let (host, _) = split_port(address.host);
        let sibling = usual_service
            .filter(|service| known.families.contains(&AddressFamily::of(service, address)));
        match (sibling, place) {
            (Some(service), _) if !is_ip_address(host) => inside(service, Some(shorten_host(host))),
            (_, Some(place)) if are_all_lost => inside(place.service, Some(place.instance)),
            (Some(service), _) if are_all_lost => inside(service, None),
            _ => outside(address.host, Target::External),
        }
    }

    fn identify_operation(&self, origin: Origin<'a>, service: &'a str) -> OperationKey<'a> {
        match self.operation_from.get(&(origin, service)).copied().flatten() {
            Some(name) => OperationKey { service, name, target: Target::Service },
            None => OperationKey { service, name: origin.name, target: Target::Unanswered },
        }
    }
}

fn agree<'a>(known: &mut Agreed<'a>, name: &'a str) {
    if *known != Some(name) {
        *known = None;
    }
}

/// Returns how many calls were left out: 0 or 1.
fn add_call<'a, K: Ord>(
    groups: &mut BTreeMap<K, Calls<'a>>,
    key: K,
    side: Side,
    call: Call<'a>,
) -> usize {
    if groups.len() >= MAX_DISTINCT_OPERATIONS && !groups.contains_key(&key) {
        return 1;
    }
    groups.entry(key).or_default().get_mut(side).push(call);
    0
}

/// For each span, the name of the operation that it is part of. `None` for a health check that the
/// request makes on its way, and for everything below it.
fn find_operations<'a>(trace: &Trace<'a>) -> Vec<Option<&'a str>> {
    // Such a trace is compared only if it was asked for.
    let is_probe_trace = trace.root().is_probe();
    let mut operations: Vec<Option<&str>> = Vec::with_capacity(trace.spans.len());
    for span in &trace.spans {
        let above = match span.parent {
            Some(parent) => operations.get(parent).copied().flatten(),
            None => Some(span.name),
        };
        let is_request = matches!(span.kind, SpanKind::Client | SpanKind::Server);
        operations.push(match above {
            Some(_) if is_request && !is_probe_trace && span.is_probe() => None,
            Some(_) if is_operation(trace, span) => Some(span.name),
            _ => above,
        });
    }
    operations
}

/// For each span, whether a call that it waited for has failed, directly or further down.
fn find_failed_calls(trace: &Trace<'_>) -> Vec<bool> {
    let mut has_failed_call = vec![false; trace.spans.len()];
    for (index, span) in trace.spans.iter().enumerate().rev() {
        let is_failed_call = span.is_failed && (is_outgoing(span) || is_entry(trace, span));
        if !span.is_async
            && (is_failed_call || has_failed_call.get(index) == Some(&true))
            && let Some(above) = span.parent.and_then(|parent| has_failed_call.get_mut(parent))
        {
            *above = true;
        }
    }
    has_failed_call
}
