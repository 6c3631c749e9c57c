//! Reads when the instances that keep their names answered scrapes, and at which addresses.

use super::search::Search;
use crate::changes::fetch::client::Client;
use crate::changes::fetch::promql::{join_matchers, match_any, select};
use crate::changes::fetch::series::Series;
use crate::changes::interpret::directory::strip_port;
use evidence::time::Micros;
use std::collections::{BTreeMap, BTreeSet};

/// Keeps the query short when a whole fleet fails.
const MAX_INSTANCES: usize = 60;

/// An instance that keeps its name through a restart: a host, or a pod of a StatefulSet.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct StableInstance {
    pub service: String,
    /// The label that has its name.
    pub label: String,
    pub name: String,
}

/// The time that an instance spent at one address.
pub(super) struct AddressPeriod {
    pub first_scraped: Micros,
    /// The steps at which all of its ports answered, in order.
    pub answers: Vec<Micros>,
}

impl AddressPeriod {
    fn read(all: &[&Series]) -> Option<Self> {
        let ports: BTreeSet<_> = all.iter().map(|series| series.labels.get("instance")).collect();
        let mut steps: BTreeMap<Micros, BTreeSet<Option<&String>>> = BTreeMap::new();
        for series in all {
            for &(at, value) in &series.points {
                let answering = steps.entry(Micros::from_secs(at)).or_default();
                answering.extend((value > 0.0).then(|| series.labels.get("instance")));
            }
        }
        let first_scraped = *steps.keys().next()?;
        steps.retain(|_, answering| *answering == ports);
        Some(Self { first_scraped, answers: steps.into_keys().collect() })
    }
}

/// The series of `up` near the window.
pub(super) struct Scrapes<'a> {
    search: &'a Search<'a>,
    series: Vec<Series>,
}

impl<'a> Scrapes<'a> {
    /// Sends one query, or none if there are no instances.
    pub fn load(
        client: &mut Client<'_>,
        search: &'a Search<'a>,
        instances: &BTreeSet<StableInstance>,
    ) -> Option<Self> {
        if instances.is_empty() {
            return None;
        }
        let mut by_label: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
        for instance in instances.iter().take(MAX_INSTANCES) {
            by_label.entry(&instance.label).or_default().insert(&instance.name);
        }
        let parts = by_label.iter().map(|(label, names)| {
            let matchers = join_matchers(&match_any(label, names, ""), &search.request.matchers);
            format!("last_over_time({}[{}s])", select("up", &matchers), search.near.step)
        });
        let text = parts.collect::<Vec<_>>().join(" or ");
        let series = client.query_range("the ends of restarts", &text, search.near)?;
        Some(Self { search, series })
    }

    /// Lists the stays in order. There are none if two addresses answered side by side, because the
    /// name then belongs to several pods, such as those of two namespaces.
    pub(crate) fn list_address_periods(&self, instance: &StableInstance) -> Vec<AddressPeriod> {
        let mut by_host: BTreeMap<Option<&str>, Vec<&Series>> = BTreeMap::new();
        for series in &self.series {
            if series.labels.get(&instance.label) == Some(&instance.name)
                && self.search.listing.identify("up", &series.labels).service == instance.service
            {
                let host = series.labels.get("instance").map(|address| strip_port(address));
                by_host.entry(host).or_default().push(series);
            }
        }
        let mut address_periods: Vec<_> =
            by_host.values().filter_map(|all| AddressPeriod::read(all)).collect();
        address_periods.sort_by_key(|address_period| address_period.first_scraped);
        if address_periods.iter().flat_map(|address_period| &address_period.answers).is_sorted() {
            address_periods
        } else {
            Vec::new()
        }
    }
}
