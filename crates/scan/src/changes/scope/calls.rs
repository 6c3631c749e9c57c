//! Adds to a scope what its members measurably call.
//!
//! A call shows on the caller's side, in a label that the catalog knows as a callee or in a trace. It can
//! also show on the callee's side, where a database or a queue lists its clients.

use super::target_list::{is_namespace_hint, list_namespace_hints};
use super::{MAX_MEMBERS, ScopeFinder};
use crate::changes::fetch::labels::{Labels, find_first, is_named};
use crate::changes::fetch::promql::{join_matchers, join_with_or, select, write_label};
use crate::changes::fetch::series::Series;
use crate::changes::interpret::catalog::Meaning;
use crate::changes::interpret::directory::INTERFACE_LABELS;
use crate::changes::interpret::listing::Listing;
use evidence::telemetry::spellings::GroupExporter;
use evidence::telemetry::{CLIENT_CONNECTION_METRICS, normalize_service};
use ledger::rules::scope::{Link, Member, match_values};
use std::collections::BTreeSet;

/// Labels by which a database or a queue names a client.
pub(super) const CLIENT_LABELS: [&str; 8] = [
    "client_host",
    "client_addr",
    "client_address",
    "client_ip",
    "application_name",
    "usename",
    "mysql_user",
    "consumergroup",
];
/// This reaches another team's service, what that calls, and its database.
const MAX_DEPTH: usize = 3;
/// A called namespace with so few services is one system, such as a database with its cache. Of a larger
/// one, only the called service is added.
const MAX_SERVICES_OF_SYSTEM: usize = 4;
/// Keeps a query well below its longest length. A few pods of each service are enough to show a call.
const MAX_CLIENT_NAMES: usize = 300;

pub(super) struct Call {
    /// The name of the calling service.
    pub caller: String,
    pub callee: Member,
}

impl ScopeFinder<'_> {
    pub(super) fn follow_calls(&mut self, listing: &Listing) {
        let mut calls = self.list_traced_calls();
        let mut asked: Vec<Member> = Vec::new();
        for _ in 0..MAX_DEPTH {
            let mut callers = self.scope.members.clone();
            // An ingress calls every team.
            callers.retain(|member| !asked.contains(member) && !self.is_ingress(member));
            if !callers.is_empty() {
                calls.extend(self.list_callees(listing, &callers));
                calls.extend(self.list_servers_of(listing, &callers));
                asked.append(&mut callers);
            }
            for call in calls.drain(..) {
                self.add_callee(call);
            }
        }
    }

    fn add_callee(&mut self, Call { caller, callee }: Call) {
        let is_usable = self.target_list.is_of_own_stage(&callee) && !callee.name().is_empty();
        if !is_usable || self.scope.contains(&callee) {
            return;
        }
        if self.scope.members.len() < MAX_MEMBERS {
            let member = self.target_list.widen(&callee, MAX_SERVICES_OF_SYSTEM);
            self.scope.add_member(member.with_link(Link::CalledBy(caller)));
        } else {
            self.is_incomplete = true;
        }
    }

    fn list_traced_calls(&self) -> Vec<Call> {
        let own = self.scope.members.iter().filter_map(|member| member.namespace.as_deref());
        let own: Vec<_> = own.collect();
        let mut calls = Vec::new();
        for (name, caller) in &self.search.traced_calls {
            let is_inside = |part: &Member| self.scope.contains(part) && !self.is_ingress(part);
            if self.target_list.resolve(caller, &own).is_some_and(is_inside)
                && let Some(callee) = self.target_list.resolve(name, &own)
            {
                calls.push(Call { caller: caller.clone(), callee: callee.clone() });
            }
        }
        calls
    }

    /// Matchers for the series of these members, and possibly of other services in their namespaces.
    pub(super) fn select_members(&self, members: &[Member]) -> String {
        let mut scope = self.scope.clone();
        scope.members = members.to_vec();
        if let Some(contents) = &mut scope.contents {
            let targets = members.iter().flat_map(|member| self.target_list.list_in(member));
            contents.service_values = targets.filter_map(|one| one.part.service.clone()).collect();
            contents.backend_filter.clear();
        }
        scope.write_matchers()
    }

    /// The series by which the members count their calls, reduced to the labels that name both ends.
    pub(super) fn query_call_series(&mut self, listing: &Listing, of: &[Member]) -> Vec<Series> {
        let mut names = Vec::new();
        let is_kept =
            |label: &&str| is_namespace_hint(label) || self.search.labels.contains_key(*label);
        let mut kept: BTreeSet<_> = listing.list_labels().filter(is_kept).collect();
        for name in listing.names.iter().filter(|name| counts_events(listing, name)) {
            let metric = listing.describe(name);
            let naming = metric.list_entries().filter(|entry| entry.meaning.is_traffic());
            let callees: Vec<_> = naming.flat_map(|entry| &entry.callee).collect();
            let is_callee = |label: &str| callees.iter().any(|callee| is_named(label, callee));
            if listing.list_labels().any(is_callee) {
                names.push(name.as_str());
                kept.extend(listing.list_labels().filter(|label| {
                    is_callee(label)
                        || metric.list_deciding_labels().any(|own| is_named(label, own))
                }));
            }
        }
        let matchers = self.select_members(of);
        let mut all = self.query_metrics(listing, &names, &matchers, kept);
        all.retain(|series| {
            let part = self.target_list.locate(&series.labels);
            of.iter().any(|member| member.contains(&part))
        });
        all
    }

    /// Groups the series of several metrics by their name, their service and the `kept` labels.
    fn query_metrics<'a>(
        &mut self,
        listing: &Listing,
        names: &[&str],
        matchers: &str,
        kept: impl IntoIterator<Item = &'a str>,
    ) -> Vec<Series> {
        let mut kept: BTreeSet<_> = kept.into_iter().map(write_label).collect();
        kept.extend([
            self.target_list.namespace_label.clone(),
            self.target_list.service_label.clone(),
        ]);
        let kept = kept.into_iter().collect::<Vec<_>>().join(", ");
        let group = |selector: &str| format!("count by (__name__, {kept}) ({selector})");
        let texts = listing.write_for_all(names, matchers, &group);
        texts.iter().flat_map(|text| self.query_labels(text)).collect()
    }

    /// The service that a series of calls names, if the source scrapes it.
    pub(super) fn find_callee(&self, listing: &Listing, series: &Series) -> Option<&Member> {
        let labels = &series.labels;
        let metric = listing.describe(&series.name);
        let entry = metric.find_entry(labels);
        let own_namespace = labels.get(&self.target_list.namespace_label).map(String::as_str);
        let stated = self.find_called_namespace(listing, series);
        let likely: Vec<_> = stated.as_deref().into_iter().chain(own_namespace).collect();
        let prefixes: BTreeSet<_> = stated.clone().into_iter().collect();
        let callee = entry.list_peers(&entry.callee, labels).iter().find_map(|peer| {
            // Normalizing alone would only take the namespace from a DNS name.
            let extracted = Some(peer.strip_namespace(&prefixes))
                .filter(|name| *name != normalize_service(peer.value));
            self.target_list
                .resolve(peer.value, &likely)
                .or_else(|| self.target_list.resolve(extracted.as_deref()?, &likely))
        })?;
        // A service of that name in another namespace is another team's, or another stage's.
        let namespaces = stated.as_deref().zip(callee.namespace.as_deref());
        namespaces.is_none_or(|(stated, found)| stated == found).then_some(callee)
    }

    /// The namespace to which a series of calls goes. It has a label of its own, or else it starts the
    /// callee's name, as in Traefik's `books-api-80@kubernetes`.
    pub(super) fn find_called_namespace(
        &self,
        listing: &Listing,
        series: &Series,
    ) -> Option<String> {
        if let Some(namespace) = list_namespace_hints(&series.labels).next() {
            return Some(namespace.to_owned());
        }
        let metric = listing.describe(&series.name);
        let entry = metric.find_entry(&series.labels);
        let peers = entry.list_peers(&entry.callee, &series.labels);
        let known =
            self.target_list.targets.iter().filter_map(|target| target.part.namespace.as_ref());
        peers.first()?.find_namespace(known).map(str::to_owned)
    }

    fn list_callees(&mut self, listing: &Listing, callers: &[Member]) -> Vec<Call> {
        let (mut calls, mut unresolved) = (Vec::new(), Vec::new());
        for series in self.query_call_series(listing, callers) {
            match self.find_callee(listing, &series) {
                Some(callee) => calls.push(self.describe_call(&series.labels, callee.clone())),
                None => unresolved.push(series.labels),
            }
        }
        for label in INTERFACE_LABELS {
            calls.extend(self.resolve_interfaces(listing, label, &unresolved));
        }
        calls
    }

    fn describe_call(&self, caller: &Labels, callee: Member) -> Call {
        Call { caller: self.target_list.locate(caller).name().to_owned(), callee }
    }

    /// A client of remote procedures names only their interface. It calls the one service that serves it.
    fn resolve_interfaces(&mut self, listing: &Listing, label: &str, of: &[Labels]) -> Vec<Call> {
        let interfaces = of.iter().filter_map(|client| client.get(label).map(String::as_str));
        // Every server has gRPC's own interfaces, such as that for health checks.
        let interfaces: Vec<_> = interfaces.filter(|name| !name.starts_with("grpc.")).collect();
        if interfaces.is_empty() {
            return Vec::new();
        }
        let names = list_request_counters(listing);
        let matchers =
            join_matchers(&self.scope.write_environment(), &match_values(label, interfaces));
        let servers = self.query_metrics(listing, &names, &matchers, [label]);
        let resolve = |client: &Labels| {
            let serving = servers.iter().filter(|one| one.labels.get(label) == client.get(label));
            let mut parts = (serving.map(|server| self.target_list.locate(&server.labels)))
                .filter(|part| self.target_list.is_of_own_stage(part));
            let first = parts.next()?;
            parts.all(|part| part == first).then(|| self.describe_call(client, first))
        };
        of.iter().filter_map(resolve).collect()
    }

    /// The calls to the databases and queues that list these members as clients.
    fn list_servers_of(&mut self, listing: &Listing, clients: &[Member]) -> Vec<Call> {
        let names = self.list_distinct_names(clients);
        let mut calls = Vec::new();
        for label in listing.list_labels().filter(|label| CLIENT_LABELS.contains(label)) {
            if !names.is_empty() {
                let named = match_values(label, names.iter().map(String::as_str));
                let matchers = join_matchers(&self.scope.write_environment(), &named);
                calls.extend(self.query_clients(&[matchers]));
            }
        }
        for call in &mut calls {
            if let Some(client) = self.target_list.resolve(&call.caller, &[]) {
                client.name().clone_into(&mut call.caller);
            }
        }
        calls
    }

    /// The names and addresses of these members, without those that another team has too, such as `api`.
    fn list_distinct_names(&self, members: &[Member]) -> Vec<String> {
        let (inside, outside): (Vec<_>, Vec<_>) = (self.target_list.list_own_stage())
            .partition(|target| members.iter().any(|member| member.contains(&target.part)));
        let taken: BTreeSet<_> = outside.iter().flat_map(|target| &target.names).collect();
        let names: BTreeSet<_> = inside.iter().flat_map(|target| &target.names).collect();
        let addresses: BTreeSet<_> = inside.iter().flat_map(|target| &target.addresses).collect();
        let distinct = names.difference(&taken).chain(&addresses);
        let usable =
            distinct.filter(|name| !["", "localhost", "127.0.0.1"].contains(&name.as_str()));
        usable.take(MAX_CLIENT_NAMES).map(|name| (*name).clone()).collect()
    }

    /// The calls that the databases and queues among these series list. Each caller is as written there.
    pub(super) fn list_clients_in(&mut self, matchers: &str) -> Vec<Call> {
        self.query_clients(
            &CLIENT_LABELS.map(|label| join_matchers(matchers, &format!("{label}!=\"\""))),
        )
    }

    fn query_clients(&mut self, alternatives: &[String]) -> Vec<Call> {
        let kept =
            format!("{}, {}", self.target_list.write_locating_labels(), CLIENT_LABELS.join(", "));
        let group = |selector: String| format!("count by ({kept}) ({selector})");
        let of_any = alternatives.iter().map(|matchers| group(format!("{{{matchers}}}")));
        let all =
            self.query_any_metric(&of_any.collect::<Vec<_>>().join(" or ")).unwrap_or_else(|| {
                let mut parts = Vec::new();
                for name in
                    CLIENT_CONNECTION_METRICS.iter().chain([&GroupExporter::STANDARD.members])
                {
                    parts.extend(alternatives.iter().map(|matchers| group(select(name, matchers))));
                }
                join_with_or(&parts).iter().flat_map(|text| self.query_labels(text)).collect()
            });
        let read = |series: &Series| {
            let (_, client) = find_first(&series.labels, CLIENT_LABELS)?;
            let callee = self.target_list.locate(&series.labels);
            // An alert about a client repeats its label, but comes from no server.
            callee.service.is_some().then(|| Call { caller: client.to_owned(), callee })
        };
        all.iter().filter_map(read).collect()
    }
}

/// The metrics that count the requests that services have served.
pub(super) fn list_request_counters(listing: &Listing) -> Vec<&str> {
    let counts_requests = |name: &&str| {
        counts_events(listing, name)
            && listing.describe(name).can_mean(|meaning| meaning == Meaning::Requests)
    };
    listing.names.iter().map(String::as_str).filter(counts_requests).collect()
}

/// The sum and the buckets of a histogram name nothing that its count does not.
fn counts_events(listing: &Listing, name: &str) -> bool {
    !name.ends_with("_sum") && !name.ends_with("_bucket") && listing.is_counter(name)
}
