//! Chooses the services of the map, and stacks them in call order.
//!
//! 1. The first lead gets a band, and so do the next ones that call anything. The others, such as a
//!    database, fit beside their callers. While there is room, a service that links two leads gets
//!    a band too, and so does the publisher of a topic that a lead without a caller consumes.
//! 2. A depth-first search puts callers above their callees, and keeps chains together.
//! 3. Each band draws one edge from a band above it. All other edges of a lead are its neighbours,
//!    including the one that closes a cycle.
//!
//! For example, `web` calls `cart` and `search`, and both call `db`. If all but `db` are leads, the
//! bands are `web`, `cart` and `search`. The edge to `search` goes around `cart`, and `db` is a
//! neighbour of those two.

use service_types::changes::{Edge, Service, ServiceState};

/// More would make the map much taller than the chart beside it.
const MAX_BANDS: usize = 4;

#[derive(Default)]
pub(super) struct Layout<'a> {
    pub bands: Vec<Band<'a>>,
    /// The services that stand out, but have no band and are not beside a caller.
    pub others: Vec<&'a str>,
}

pub(super) struct Band<'a> {
    pub name: &'a str,
    pub incoming: Option<Incoming<'a>>,
    /// Those that stand out come first.
    pub neighbours: Vec<&'a Edge>,
}

#[derive(Clone, Copy)]
pub(super) struct Incoming<'a> {
    pub edge: &'a Edge,
    /// The position of the band that it comes from. `None` for a topic whose publisher is unknown.
    pub source: Option<usize>,
}

/// `services` are in the order in which to check them. There are no bands unless a lead has an edge.
pub(super) fn lay_out<'a>(services: &'a [Service], edges: &'a [Edge]) -> Layout<'a> {
    let mut edges: Vec<&Edge> = edges.iter().filter(|edge| edge.from != edge.to).collect();
    let rank = |name: &str| services.iter().position(|service| service.name == name);
    edges.sort_by_key(|edge| {
        let ends = [rank(&edge.from), rank(&edge.to)].map(|rank| rank.unwrap_or(usize::MAX));
        (!edge.stands_out, ends.into_iter().max())
    });
    let Choice { leads, others } = choose_leads(services, &edges);
    let is_lead = |name: &str| leads.contains(&name);
    if !edges.iter().any(|edge| is_lead(&edge.from) || is_lead(&edge.to)) {
        return Layout::default();
    }
    let mut names = leads.clone();
    add_context(&mut names, &edges);

    let mut bands: Vec<Band<'a>> = Vec::new();
    for name in sort_in_call_order(&names, &edges) {
        let incoming = choose_incoming(name, &bands, &edges);
        bands.push(Band { name, incoming, neighbours: Vec::new() });
    }
    let drawn: Vec<&Edge> = bands.iter().filter_map(|band| Some(band.incoming?.edge)).collect();
    for edge in edges.into_iter().filter(|edge| !drawn.contains(edge)) {
        // An edge between two leads is listed once, at its caller.
        let owner = [&edge.from, &edge.to].into_iter().find(|name| is_lead(name));
        if let Some(band) =
            bands.iter_mut().find(|band| owner.is_some_and(|name| name == band.name))
        {
            band.neighbours.push(edge);
        }
    }
    Layout { bands, others }
}

#[derive(Default)]
struct Choice<'a> {
    leads: Vec<&'a str>,
    others: Vec<&'a str>,
}

/// The services that stand out, and those with a change that the first of them calls.
fn choose_leads<'a>(services: &'a [Service], edges: &[&Edge]) -> Choice<'a> {
    let calls_any = |name: &str| edges.iter().any(|edge| edge.from == name);
    let (callers, ends): (Vec<&Service>, Vec<&Service>) =
        services.iter().skip(1).partition(|service| calls_any(&service.name));
    let mut choice = Choice::default();
    for service in services.iter().take(1).chain(callers).chain(ends) {
        let name = service.name.as_str();
        let is_called_by =
            |caller: &&str| edges.iter().any(|edge| edge.from == *caller && edge.to == name);
        let has_room = choice.leads.len() < MAX_BANDS;
        if service.state != ServiceState::StandsOut {
            let is_called_by_first = choice.leads.first().is_some_and(is_called_by);
            if has_room && !service.events.is_empty() && is_called_by_first {
                choice.leads.push(name);
            }
        } else if choice.leads.is_empty() || has_room && calls_any(name) {
            choice.leads.push(name);
        } else if calls_any(name) || !choice.leads.iter().any(is_called_by) {
            choice.others.push(name);
        }
    }
    choice
}

/// Adds the service before each lead that no other band leads to, if it explains how work gets there.
fn add_context<'a>(names: &mut Vec<&'a str>, edges: &[&'a Edge]) {
    for lead in names.clone() {
        let has_band = |name: &str| names.contains(&name);
        let mut incoming = edges.iter().filter(|edge| edge.to == lead && !edge.from.is_empty());
        if names.len() >= MAX_BANDS || incoming.clone().any(|edge| has_band(&edge.from)) {
            continue;
        }
        let links_leads = |name: &str| {
            edges.iter().any(|edge| edge.to == name && edge.from != lead && has_band(&edge.from))
        };
        if let Some(edge) = incoming.find(|edge| edge.topic.is_some() || links_leads(&edge.from)) {
            names.push(&edge.from);
        }
    }
}

/// The reverse of the order in which a depth-first search leaves the services. It starts at those
/// without a caller, and in a cycle at the last lead, since leads list callees first.
fn sort_in_call_order<'a>(names: &[&'a str], edges: &[&'a Edge]) -> Vec<&'a str> {
    let has_band = |name: &str| names.contains(&name);
    let inner: Vec<&Edge> =
        edges.iter().copied().filter(|edge| has_band(&edge.from) && has_band(&edge.to)).collect();
    let mut search = Search { edges: &inner, entered: Vec::new(), left: Vec::new() };
    let is_root = |name: &&&str| inner.iter().all(|edge| edge.to != **name);
    for name in names.iter().rev().filter(is_root).chain(names.iter().rev()) {
        search.visit(name);
    }
    search.left.reverse();
    search.left
}

struct Search<'a, 'b> {
    edges: &'b [&'a Edge],
    entered: Vec<&'a str>,
    left: Vec<&'a str>,
}

impl<'a> Search<'a, '_> {
    fn visit(&mut self, name: &'a str) {
        if self.entered.contains(&name) {
            return;
        }
        self.entered.push(name);
        // The edge that is followed last ends up directly beneath its caller.
        for edge in self.edges.iter().rev().filter(|edge| edge.from == name) {
            self.visit(&edge.to);
        }
        self.left.push(name);
    }
}

/// The edge from the nearest band above, unless only one from further up stands out.
fn choose_incoming<'a>(name: &str, above: &[Band<'a>], edges: &[&'a Edge]) -> Option<Incoming<'a>> {
    let candidates = edges.iter().filter(|edge| edge.to == name).filter_map(|&edge| {
        let source = above.iter().position(|band| band.name == edge.from);
        if source.is_some() || edge.from.is_empty() {
            Some(Incoming { edge, source })
        } else {
            None
        }
    });
    candidates.max_by_key(|incoming| (incoming.edge.stands_out, incoming.source))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each letter is a service, and each pair a call. A band is written as its name, the source of
    /// its drawn edge, and its neighbours' edges.
    fn describe(leads: &str, calls: &[&str]) -> Vec<String> {
        let lead = |name: char| Service {
            name: name.to_string(),
            state: ServiceState::StandsOut,
            ..Service::default()
        };
        let call = |pair: &&str| Edge {
            from: pair[..1].to_owned(),
            to: pair[1..].to_owned(),
            ..Edge::default()
        };
        let services: Vec<Service> = leads.chars().map(lead).collect();
        let edges: Vec<Edge> = calls.iter().map(call).collect();
        let describe_band = |band: &Band<'_>| {
            let sources: String = band.incoming.iter().map(|line| &*line.edge.from).collect();
            let neighbours =
                band.neighbours.iter().map(|edge| format!(" {}{}", edge.from, edge.to));
            format!("{}<{sources}{}", band.name, neighbours.collect::<String>())
        };
        lay_out(&services, &edges).bands.iter().map(describe_band).collect()
    }

    #[test]
    fn a_branch_goes_around_the_bands_between() {
        assert_eq!(describe("csw", &["wc", "ws", "cd", "sd"]), ["w<", "c<w cd", "s<w sd"]);
    }

    #[test]
    fn the_edge_that_closes_a_cycle_is_a_neighbour() {
        assert_eq!(describe("cba", &["ab", "bc", "ca"]), ["a<", "b<a", "c<b ca"]);
    }

    #[test]
    fn a_healthy_service_between_two_leads_gets_a_band() {
        assert_eq!(describe("ca", &["ab", "bc", "xa"]), ["a< xa", "b<a", "c<b"]);
    }

    #[test]
    fn a_later_lead_that_calls_nothing_is_a_neighbour() {
        assert_eq!(describe("ad", &["ad"]), ["a< ad"]);
    }

    #[test]
    fn leads_without_edges_have_no_map() {
        assert!(describe("ab", &["xy"]).is_empty());
    }
}
