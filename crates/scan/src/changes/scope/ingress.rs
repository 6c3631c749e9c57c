//! Finds whose requests fail, when the alert comes from an ingress that all teams share.
//!
//! An alert that names its backend needs no search. Otherwise, timing alone would admit every team that
//! has an outage of its own. The failures that the ingress passes on are those of its backends, so the
//! search takes the services whose failures rose by about as many.

use super::calls::list_request_counters;
use super::rule_series::agree;
use super::target_list::{is_namespace_hint, list_labels, list_namespace_hints};
use super::{MAX_SERVICES_OF_TEAM, ScopeFinder};
use crate::changes::fetch::client::Range;
use crate::changes::fetch::labels::is_named;
use crate::changes::fetch::promql::{
    is_identifier, join_matchers, join_with_or, match_none, select, tag, write_label,
};
use crate::changes::fetch::samples::SCRAPES_PER_RATE;
use crate::changes::fetch::series::Series;
use crate::changes::interpret::listing::Listing;
use crate::changes::interpret::spacing::find_scrape_interval;
use evidence::telemetry::is_proxy_name;
use ledger::rules::scope::{Link, Member, match_values};
use std::collections::BTreeSet;

/// When more teams fail at once, the fault is in what they share.
const MAX_FAILING_MEMBERS: usize = 3;
/// Retries and other routes make a backend's count differ from that of its ingress, but not tenfold.
const MAX_RATIO: f64 = 10.0;
/// More backends would make every query of the scan too long.
const MAX_LISTED_BACKENDS: usize = 30;

/// The failed requests a second that a service has more than in the baseline.
struct Rise {
    part: Member,
    per_second: f64,
    /// The namespace to which those requests went, if the series say so.
    destination: Option<String>,
}

impl ScopeFinder<'_> {
    /// Whether the member or most of its services are named like a proxy.
    pub(super) fn is_ingress(&self, member: &Member) -> bool {
        // In a mesh, the job of every pod is named after its sidecar.
        let targets = self.target_list.list_in(member);
        let services: BTreeSet<_> =
            targets.map(|one| one.workload.as_deref().unwrap_or(one.part.name())).collect();
        let proxies = services.iter().filter(|name| is_proxy_name(name)).count();
        is_proxy_name(member.name())
            || member.name() == "istio-system"
            || 2 * proxies > services.len()
    }

    pub(super) fn look_behind_ingress(&mut self, listing: &Listing) {
        let ingress = self.scope.members.clone();
        if !ingress.iter().all(|member| self.is_ingress(member)) {
            return;
        }
        let all = self.query_call_series(listing, &ingress);
        let of_alert = all.iter().filter(|series| agree(&series.labels, &self.search.labels));
        let backends: Option<Vec<Member>> =
            of_alert.map(|series| self.find_callee(listing, series).cloned()).collect();
        let backends = backends.unwrap_or_default();
        if let Some(only) =
            backends.first().filter(|first| backends.iter().all(|one| one == *first))
            && !self.scope.contains(only)
        {
            let member = self.target_list.widen(only, MAX_SERVICES_OF_TEAM);
            self.scope.add_member(member.with_link(Link::HasAlert));
            return;
        }

        let (own, mut others): (Vec<_>, Vec<_>) = (self.measure_rises(listing).into_iter())
            .partition(|rise| self.scope.contains(&rise.part));
        let at_ingress = own.iter().map(|rise| rise.per_second).fold(0.0, f64::max);
        let in_kubernetes = ingress.iter().any(|member| member.namespace.is_some());
        others.retain(|Rise { part, .. }| {
            let may_be_backend = backends.contains(part)
                || backends.is_empty() && part.namespace.is_some() == in_kubernetes;
            may_be_backend && !part.name().is_empty()
        });
        for rise in &mut others {
            rise.part = self.target_list.widen(&rise.part, MAX_SERVICES_OF_TEAM);
        }
        // An ingress that counts its failures by namespace leaves nothing to infer.
        let stated: Vec<_> = own
            .into_iter()
            .filter_map(|rise| {
                Some(Rise { part: Member::new(Some(rise.destination.as_deref()?), None), ..rise })
            })
            .collect();
        let mut rises = if stated.is_empty() { others } else { stated };
        rises.retain(|rise| self.target_list.is_of_own_stage(&rise.part));
        let failing = choose_failing(rises, at_ingress);
        self.is_incomplete |= failing.is_empty();
        for member in failing {
            self.scope.add_member(member.with_link(Link::FailsWithIngress));
        }
    }

    /// Reads only the series of failures. It skips remote procedures, which start with a series for
    /// every possible error.
    fn measure_rises(&mut self, listing: &Listing) -> Vec<Rise> {
        let edges = super::choose_edges(self.search.windows);
        let own = self.scope.write_matchers();
        let secs = SCRAPES_PER_RATE * find_scrape_interval(&mut self.client, "up", &own, edges);
        let environment = self.scope.write_environment();
        let mut by = vec![self.target_list.write_locating_labels()];
        by.extend(listing.list_labels().filter(|label| is_namespace_hint(label)).map(write_label));
        let by = by.join(", ");
        let spell = |name: &str| listing.list_labels().find(|label| is_named(label, name));
        let mut parts = Vec::new();
        for name in list_request_counters(listing).into_iter().filter(|name| !name.contains("rpc"))
        {
            let metric = listing.describe(name);
            let conditions = metric.list_entries().flat_map(|entry| &entry.failure);
            let rates: BTreeSet<_> = conditions
                .filter_map(|condition| {
                    let failed = condition.write(spell).filter(|matchers| !matchers.is_empty())?;
                    Some(format!(
                        "rate({}[{secs}s])",
                        select(name, &join_matchers(&failed, &environment))
                    ))
                })
                .collect();
            if !rates.is_empty() {
                let rates = rates.into_iter().collect::<Vec<_>>().join(" or ");
                parts.push(tag(&format!("sum by ({by}) ({rates}) > 0"), name));
            }
        }
        // A fault may have ended by the end of the window, so its middle is read too.
        let range = Range { step: (edges.step / 2).max(1), ..edges };
        let mut rises = Vec::new();
        for text in join_with_or(&parts) {
            let all = self.client.query_range("", &text, range);
            self.is_incomplete |= all.is_none();
            for series in all.unwrap_or_default() {
                let before = series.points.first().filter(|(at, _)| *at <= range.start);
                let per_second = series.max_value() - before.map_or(0.0, |(_, rate)| *rate);
                let destination = list_namespace_hints(&series.labels).next().map(str::to_owned);
                rises.push(Rise {
                    part: self.target_list.locate(&series.labels),
                    per_second,
                    destination,
                });
            }
        }
        rises
    }

    /// The series of a shared ingress describe every team's backends, whose outages would become leads.
    pub(super) fn leave_out_other_backends(&mut self, listing: &Listing) {
        let mut ingress = self.scope.members.clone();
        ingress.retain(|member| self.is_ingress(member));
        if ingress.is_empty() || ingress.len() == self.scope.members.len() {
            return;
        }
        // The filter applies to the other members too, so their own calls must pass it.
        let all = self.query_call_series(listing, &self.scope.members.clone());
        let (mut foreign, own): (Vec<&Series>, Vec<&Series>) = all.iter().partition(|series| {
            let caller = self.target_list.locate(&series.labels);
            ingress.iter().any(|member| member.contains(&caller))
                && self.calls_outside(listing, series)
        });
        let Some(example) = foreign.first().copied() else { return };
        let metric = listing.describe(&example.name);
        // Namespaces come first, because staging has the same names of services.
        let hints = example.labels.keys().filter(|label| is_namespace_hint(label));
        let mut matchers = Vec::new();
        for label in hints.chain(&metric.find_entry(&example.labels).callee) {
            let values = own.iter().filter_map(|series| series.labels.get(label));
            let mut kept: BTreeSet<_> = values.chain(self.search.labels.get(label)).collect();
            if is_namespace_hint(label) {
                kept.extend(self.scope.members.iter().flat_map(|member| &member.namespace));
            }
            let passes = |series: &&Series| {
                series.labels.get(label).is_none_or(|value| kept.contains(value))
            };
            // A label that targets have would also select among the series of the other members.
            let is_usable = is_identifier(label) && !self.target_list.is_on_targets(label);
            if is_usable && kept.len() <= MAX_LISTED_BACKENDS && !foreign.iter().all(passes) {
                foreign.retain(passes);
                matchers
                    .push(match_values(label, kept.into_iter().map(String::as_str).chain([""])));
            }
        }
        self.scope.contents.get_or_insert_default().backend_filter = matchers.join(", ");
    }

    /// A whole environment leaves out staging's namespaces. An ingress or an exporter in another namespace
    /// still reports on them, under a label such as `exported_namespace`.
    pub(super) fn leave_out_backends_of_other_stages(&mut self) {
        let stages: BTreeSet<_> =
            self.target_list.other_stages.iter().map(String::as_str).collect();
        if stages.is_empty() || stages.len() > MAX_LISTED_BACKENDS {
            return;
        }
        let labels = list_labels(&mut self.client, self.search).unwrap_or_default();
        let hints = labels.iter().filter(|label| is_namespace_hint(label));
        let matchers: Vec<_> = hints.map(|label| match_none(label, &stages)).collect();
        self.scope.contents.get_or_insert_default().backend_filter = matchers.join(", ");
    }

    fn calls_outside(&self, listing: &Listing, series: &Series) -> bool {
        if let Some(callee) = self.find_callee(listing, series) {
            return !self.scope.contains(callee);
        }
        self.find_called_namespace(listing, series).is_some_and(|namespace| {
            self.scope.members.iter().all(|member| member.namespace.as_ref() != Some(&namespace))
        })
    }
}

/// Takes the members whose rise is nearest to that of the ingress, until they explain half of it.
fn choose_failing(mut rises: Vec<Rise>, at_ingress: f64) -> Vec<Member> {
    let measure_distance = |rise: &Rise| (rise.per_second / at_ingress).ln().abs();
    rises.retain(|rise| measure_distance(rise) <= MAX_RATIO.ln());
    rises.sort_by(|left, right| measure_distance(left).total_cmp(&measure_distance(right)));
    let (mut chosen, mut explained) = (Vec::new(), 0.0);
    for Rise { part, per_second, .. } in rises {
        let needs_more = explained < at_ingress / 2.0 && chosen.len() < MAX_FAILING_MEMBERS;
        if needs_more && !chosen.contains(&part) {
            explained += per_second;
            chosen.push(part);
        }
    }
    chosen
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_team_that_merely_fails_at_the_same_time_is_left_out() {
        let choose = |at_ingress| {
            let rises = [("mail", 300.0), ("books", 11.0), ("maps", 4.0), ("blog", 0.0)].map(
                |(name, per_second)| Rise {
                    part: Member::new(Some(name), None),
                    per_second,
                    destination: None,
                },
            );
            let chosen = choose_failing(rises.into(), at_ingress);
            chosen.iter().map(|member| member.name().to_owned()).collect::<Vec<_>>()
        };
        assert_eq!(choose(10.0), ["books"]);
        assert_eq!(choose(25.0), ["books", "maps"]);
        assert!(choose(0.0).is_empty());
    }
}
