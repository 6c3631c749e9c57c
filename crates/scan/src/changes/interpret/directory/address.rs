//! Compares the names of instances by their parts, and finds the instance that a name stands for.
//!
//! Two addresses fit if they agree in every part that both have. For example, `web-1` fits
//! `web-1.eu.example:8080`, but `web-1.us.example` and `web-1:8081` do not.

use super::{shorten_instance, strip_port};
use service_types::changes::Instance;

/// A pod, host or IP address, with the domain and the port if it was written with them.
#[derive(Clone, Copy, Debug)]
pub(in crate::changes) struct Address<'a> {
    host: &'a str,
    /// This and the port start with their separator, or are empty.
    domain: &'a str,
    port: &'a str,
}

impl<'a> Address<'a> {
    pub fn parse(written: &'a str) -> Self {
        let (host, with_domain) = (shorten_instance(written), strip_port(written));
        let domain = with_domain.strip_prefix(host).unwrap_or_default();
        Self { host, domain, port: written.strip_prefix(with_domain).unwrap_or_default() }
    }

    pub fn fits(self, other: Self) -> bool {
        self.is_same_machine(other) && agree(self.port, other.port)
    }

    fn is_same_machine(self, other: Self) -> bool {
        self.has_same_host(other) && agree(self.domain, other.domain)
    }

    fn has_same_host(self, other: Self) -> bool {
        self.host.eq_ignore_ascii_case(other.host)
    }
}

fn agree(left: &str, right: &str) -> bool {
    left.is_empty() || right.is_empty() || left.eq_ignore_ascii_case(right)
}

/// The instances that fit best: by their own name, else by their machine, else by the host alone.
fn list_candidates<'a>(address: Address<'_>, instances: &'a [Instance]) -> Vec<&'a Instance> {
    let rank = |instance: &Instance| {
        let name = Address::parse(&instance.name);
        let known = instance.addresses.iter().map(|known| Address::parse(known)).chain([name]);
        let on_host = known.filter(|known| known.has_same_host(address));
        let fullest =
            on_host.max_by_key(|known| (!known.domain.is_empty(), known.fits(address)))?;
        let is_on_machine = fullest.is_same_machine(address);
        Some((is_on_machine, is_on_machine && agree(name.port, address.port)))
    };
    let best = instances.iter().filter_map(rank).max();
    instances.iter().filter(|instance| best.is_some() && rank(instance) == best).collect()
}

/// An instance of the service that runs at this host name or address. `None` if several services do.
pub(in crate::changes) fn find_instance<'a>(
    host: &str,
    instances: &'a [Instance],
) -> Option<&'a Instance> {
    let candidates = list_candidates(Address::parse(host), instances);
    let first = *candidates.first()?;
    candidates.iter().all(|other| other.service == first.service).then_some(first)
}

/// The instance that logged a line with these `fields` on `host`. A node runs many pods beside its own
/// agents, so a line from there has an author only if its fields name the pods of one service.
pub(in crate::changes) fn find_author<'a>(
    host: &str,
    fields: &[(String, String)],
    instances: &'a [Instance],
) -> Option<&'a Instance> {
    let address = Address::parse(host);
    let runs_there =
        |pod: &&Instance| pod.nodes.iter().any(|node| Address::parse(node).fits(address));
    let pods: Vec<&Instance> = instances.iter().filter(runs_there).collect();
    if pods.is_empty() {
        return find_instance(host, instances);
    }
    let is_named = |pod: &&Instance| fields.iter().any(|(_, value)| *value == pod.name);
    let mut named = pods.into_iter().filter(is_named);
    let first = named.next()?;
    named.all(|other| other.service == first.service).then_some(first)
}

/// The name of the one instance at this address. If several could be meant, it stays as written.
pub(in crate::changes) fn name_instance(host: &str, instances: &[Instance]) -> String {
    let address = Address::parse(host);
    let candidates = list_candidates(address, instances);
    let Some(first) = candidates.first() else { return address.host.to_owned() };
    let name = Address::parse(&first.name);
    let is_contradicted = name.has_same_host(address) && !name.fits(address);
    if candidates.iter().any(|other| other.service != first.service) {
        address.host.to_owned()
    } else if is_contradicted || candidates.iter().any(|other| other.name != first.name) {
        host.to_owned()
    } else {
        first.name.clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_from_a_node_is_not_credited_to_the_agent_that_is_scraped_there() {
        let instance = |service: &str, name: &str, nodes: &[&str]| Instance {
            service: service.to_owned(),
            name: name.to_owned(),
            nodes: nodes.iter().map(|node| (*node).to_owned()).collect(),
            ..Instance::default()
        };
        let instances = [
            instance("kubelet", "node-1", &[]),
            instance("mail", "mail-0", &["node-1"]),
            instance("web", "web-0", &["node-2"]),
            instance("db", "db-1", &[]),
        ];
        let name = |host: &str, values: &[&str]| {
            let fields: Vec<_> =
                values.iter().map(|value| (String::new(), (*value).to_owned())).collect();
            find_author(host, &fields, &instances).map(|author| author.service.as_str())
        };
        assert_eq!(name("node-1", &["node-1", "web-0", "mail-0"]), Some("mail"));
        assert_eq!(name("node-1", &["node-1"]), None);
        assert_eq!(name("db-1", &["mail-0"]), Some("db"));
    }

    #[test]
    fn an_instance_is_told_from_its_peers_by_port_and_domain() {
        let instances = [
            ("10.0.0.5:8081", "10.0.0.5"),
            ("10.0.0.5:8082", "10.0.0.5"),
            ("web-1.eu.example:80", "web-1.eu.example"),
            ("web-1.us.example:80", "web-1.us.example"),
            ("mail-0", "10.0.0.7"),
        ]
        .map(|(name, address)| Instance {
            name: name.to_owned(),
            addresses: vec![address.to_owned()],
            ..Instance::default()
        });
        for (written, name) in [
            ("10.0.0.5:8082", "10.0.0.5:8082"),
            ("10.0.0.5:8083", "10.0.0.5:8083"),
            ("10.0.0.5", "10.0.0.5"),
            ("web-1.us.example", "web-1.us.example:80"),
            ("web-1", "web-1"),
            ("10.0.0.7:9100", "mail-0"),
            ("other.example:80", "other"),
        ] {
            assert_eq!(name_instance(written, &instances), name);
        }
    }
}
