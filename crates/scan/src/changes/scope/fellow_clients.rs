//! Finds the services outside a scope that use a database or a queue inside it.
//!
//! Such a service can cause an incident without failing, and a scan of it may show only a deploy among
//! others. The database's count of its connections is what ties that deploy to the incident.

use super::calls::CLIENT_LABELS;
use super::{ScopeFinder, choose_edges};
use crate::changes::fetch::promql::{select, tag};
use crate::changes::fetch::series::{Series, round};
use evidence::telemetry::CLIENT_CONNECTION_METRICS;
use ledger::rules::scope::{Link, Member};
use std::cmp::Reverse;

/// A pool opens and closes a few connections all the time.
const MIN_ADDED_CONNECTIONS: i64 = 5;

impl ScopeFinder<'_> {
    /// Lists each service once, with its link. Those that have added most connections come first.
    pub(super) fn list_fellow_clients(&mut self) -> Vec<Member> {
        let mut clients = Vec::new();
        for call in self.list_clients_in(&self.scope.write_matchers()) {
            if let Some(client) = self.resolve_client(&call.caller, &call.callee) {
                clients.push(client.clone().with_link(Link::Shares(call.callee.name().to_owned())));
            }
        }
        if !clients.is_empty() {
            clients.extend(self.list_growing_clients());
        }
        clients.sort_by_key(|client| Reverse(count_added_connections(client)));
        let mut distinct: Vec<Member> = Vec::new();
        for client in clients {
            if !distinct.iter().any(|known| known.contains(&client)) {
                distinct.push(client);
            }
        }
        distinct
    }

    /// `None` unless the name or address stands for a service outside the scope.
    fn resolve_client(&self, written: &str, server: &Member) -> Option<&Member> {
        let likely: Vec<_> = server.namespace.as_deref().into_iter().collect();
        self.target_list.resolve(written, &likely).filter(|client| !self.scope.contains(client))
    }

    fn list_growing_clients(&mut self) -> Vec<Member> {
        let matchers = self.scope.write_matchers();
        let kept =
            format!("{}, {}", self.target_list.write_locating_labels(), CLIENT_LABELS.join(", "));
        let add_up =
            |name: &&str| tag(&format!("sum by ({kept}) ({})", select(name, &matchers)), name);
        let text = CLIENT_CONNECTION_METRICS.iter().map(add_up).collect::<Vec<_>>().join(" or ");
        let mut all = self.query_labels(&text);
        // Two metrics may count the same connections, by host and by user.
        let identify = |series: &Series| {
            format!("{} {}", series.name, self.target_list.locate(&series.labels))
        };
        all.sort_by_cached_key(identify);
        let servers = all.chunk_by(|left, right| identify(left) == identify(right));
        servers.filter_map(|of_server| self.compare_connections(of_server)).flatten().collect()
    }

    /// A client without a sample had no connection, but only if its server reported at that time.
    fn compare_connections(&self, of_server: &[Series]) -> Option<Vec<Member>> {
        let edges = choose_edges(self.search.windows);
        let server = self.target_list.locate(&of_server.first()?.labels);
        let mut tallies: Vec<Tally<'_>> = Vec::new();
        let mut has_baseline = false;
        for series in of_server {
            let read = |time: i64| {
                series.points.iter().find(|(at, _)| *at == time).map(|(_, value)| round(*value))
            };
            has_baseline |= read(edges.start).is_some();
            let [before, after] = [edges.start, edges.end].map(|time| read(time).unwrap_or(0));
            let mut names = CLIENT_LABELS.iter().filter_map(|label| series.labels.get(*label));
            let Some(client) = names.find_map(|name| self.resolve_client(name, &server)) else {
                continue;
            };
            match tallies.iter_mut().find(|tally| tally.client == client) {
                Some(tally) => {
                    tally.before = tally.before.saturating_add(before);
                    tally.after = tally.after.saturating_add(after);
                }
                None => tallies.push(Tally { client, before, after }),
            }
        }
        let linked = tallies.into_iter().map(|Tally { client, before, after }| {
            let server = server.name().to_owned();
            client.clone().with_link(Link::AddsConnections { server, before, after })
        });
        let growing =
            linked.filter(|client| count_added_connections(client) >= MIN_ADDED_CONNECTIONS);
        has_baseline.then(|| growing.collect())
    }
}

/// The connections of all the instances of one service to one server.
struct Tally<'a> {
    client: &'a Member,
    before: i64,
    after: i64,
}

pub(super) fn count_added_connections(client: &Member) -> i64 {
    match client.link {
        Some(Link::AddsConnections { before, after, .. }) => after.saturating_sub(before),
        _ => 0,
    }
}
