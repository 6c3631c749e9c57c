//! Gives the series of an exporter to the machine or the service that it watches.
//!
//! For example, `up{job="node",instance="a:9100"}` is about the machine `node a`, like the node
//! exporter's other series, and is no service named `node`. A probe of `http://10.0.0.5:80/` is about
//! the application that is scraped at `10.0.0.5:80`.

use super::catalog::{Entry, Meaning};
use super::directory::find_only;
use super::identity::Identity;
use super::member::Member;
use crate::changes::fetch::labels::Labels;
use evidence::telemetry::Roles;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The families that describe the scrape and the process of an exporter itself.
const PROCESS_FAMILIES: [&str; 2] = ["Prometheus", "Go"];

/// What Prometheus scraped.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Target<'a> {
    job: Option<&'a String>,
    instance: &'a String,
}

impl<'a> Target<'a> {
    fn of(labels: &'a Labels) -> Option<Self> {
        Some(Self { job: labels.get("job"), instance: labels.get("instance")? })
    }
}

/// Whether the scraped process itself serves requests or is a database.
fn is_of_service(entry: &Entry) -> bool {
    entry.service.is_empty() && (entry.meaning.is_traffic() || entry.database)
}

/// A failed scrape of a machine's exporter counts for the machine. Its own process is left out.
pub(super) fn assign_to_machines(members: &mut [&mut Member<'_>], roles: &Roles) {
    let mut machines: BTreeMap<Target<'_>, Arc<Entry>> = BTreeMap::new();
    for member in members.iter() {
        // An entry that names its instance describes something else than the scraped host.
        if !member.entry.service_prefix.is_empty() && member.entry.instance.is_empty() {
            let entry = Arc::clone(&member.entry);
            machines.extend(Target::of(member.labels).map(|target| (target, entry)));
        }
    }
    for member in members.iter().filter(|member| is_of_service(&member.entry)) {
        if let Some(target) = Target::of(member.labels) {
            machines.remove(&target);
        }
    }
    for member in members.iter_mut() {
        let machine = Target::of(member.labels).and_then(|target| machines.get(&target));
        let is_of_process = PROCESS_FAMILIES.contains(&member.entry.family.as_str());
        let Some(machine) = machine.filter(|_| is_of_process) else { continue };
        let is_scrape = member.entry.meaning == Meaning::Ready;
        let entry = Entry {
            meaning: if is_scrape { Meaning::Ready } else { Meaning::Ignore },
            sentence: "The exporter on {instance} stopped answering scrapes".to_owned(),
            service: machine.service.clone(),
            service_prefix: machine.service_prefix.clone(),
            ..Entry::clone(&member.entry)
        };
        member.identity = Identity::of(&entry, member.labels, roles);
        member.entry = Arc::new(entry);
    }
}

/// A probe that is known only by its address counts for the one service that is scraped there.
pub(super) fn assign_probes(members: &mut [&mut Member<'_>]) {
    let mut services: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for member in members.iter().filter(|member| is_of_service(&member.entry)) {
        if let Some(address) = member.labels.get("instance") {
            let names = services.entry(address.to_lowercase()).or_default();
            names.insert(member.identity.service.clone());
        }
    }
    for member in members.iter_mut().filter(|member| member.entry.probe) {
        let names = services.get(&member.identity.service).into_iter().flatten();
        if let Some(service) = find_only(names.map(String::as_str)) {
            service.clone_into(&mut member.identity.service);
        }
    }
}
