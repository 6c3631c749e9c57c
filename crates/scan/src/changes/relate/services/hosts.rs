//! Finds the service behind a host name, where logs or traces name only the host.
//!
//! The scans of metrics list each instance with its addresses. An address stands for a service if only
//! that service has it, and no service has that name.
//!
//! For example, a trace shows a call to `mail-02.prod`, which is an address of an instance of `mail`.
//! It then counts as a call to `mail`.

use service_types::changes::{Event, Instance, Signal};
use std::collections::{BTreeMap, BTreeSet};

/// The services that have each name or address.
pub(in crate::changes) struct Hosts(BTreeMap<String, BTreeSet<String>>);

impl Hosts {
    /// Both come from the scans of metrics.
    pub fn new(instances: &[Instance], signals: &[Signal]) -> Self {
        let mut hosts: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
        for instance in instances {
            for name in instance.addresses.iter().chain([&instance.name]) {
                hosts.entry(name.to_lowercase()).or_default().insert(instance.service.clone());
            }
        }
        let of_signals = signals.iter().map(|signal| &signal.service);
        for service in instances.iter().map(|instance| &instance.service).chain(of_signals) {
            hosts.remove(service);
        }
        Self(hosts)
    }

    fn resolve(&self, name: &mut String) {
        if let Some(services) = self.0.get(&name.to_lowercase())
            && services.len() == 1
            && let Some(service) = services.first()
        {
            name.clone_from(service);
        }
    }

    pub(crate) fn resolve_signal(&self, signal: &mut Signal) {
        self.resolve(&mut signal.service);
        if let Some(callee) = &mut signal.callee {
            self.resolve(callee);
        }
        // Calls between the instances of a service are no calls to another, and not all of its requests.
        if signal.callee.as_ref() == Some(&signal.service) {
            signal.callee = None;
            signal.is_total = false;
        }
    }

    pub(crate) fn resolve_event(&self, event: &mut Event) {
        self.resolve(&mut event.subject);
    }

    pub(crate) fn resolve_instance(&self, instance: &mut Instance) {
        self.resolve(&mut instance.service);
    }
}
