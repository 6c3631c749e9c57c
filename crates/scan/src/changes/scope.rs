//! Asks a source of metrics where an incident lies, and what has happened elsewhere.
//!
//! A `target_list` of the scraped targets says how large the source is, and which of the alert's labels name
//! its `environment`. A small source is read whole. On a large one, the scope starts with the owners of
//! the `rule_series`, with what the alert names, and with what fails behind its `ingress`. It then grows
//! along measured `calls`. Its `contents` give the names by which logs and traces are selected.
//!
//! For example, an alert fires in the namespace `books`, whose pods a MySQL server in `data` lists as its
//! clients. The scope is `books` and `data`. The namespace `billing` uses that server too, so it heads the
//! list of what lies `elsewhere`.
//!
//! Outside the scope, the queries read only a few samples for each target. Their responses support no
//! claim, and are not stored.

mod alerts;
mod calls;
mod condition;
mod contents;
mod elsewhere;
mod environment;
mod fellow_clients;
mod ingress;
mod reporters;
mod rule_series;
mod target_list;

pub use alerts::{AlertLocation, ServiceKey};
pub use elsewhere::Neighbour;
pub(crate) use reporters::{Marker, Reporter};

use super::fetch::client::{Client, Range, Transport};
use super::fetch::labels::Labels;
use super::fetch::promql::select;
use super::fetch::series::Series;
use super::interpret::catalog::CustomEntries;
use super::interpret::listing::Listing;
use condition::Condition;
use evidence::reading::Reason;
use evidence::telemetry::Roles;
use ledger::rules::scope::{Extent, Link, Member, Origin, Scope};
use service_types::changes::Windows;
use std::collections::{BTreeMap, BTreeSet};
use target_list::TargetList;

/// At a usual 200 series each, this many targets still fit into one scan. It also allows for one
/// application with its replicas, databases and machines.
const MAX_TARGETS_READ_WHOLE: usize = 100;
/// A few targets can hold a whole company, as those of federation do. A scan would skip most of it.
const MAX_SERIES_READ_WHOLE: f64 = 60_000.0;
/// A namespace with more services than this is a company's, as `default` often is, and not a team's.
const MAX_SERVICES_OF_TEAM: usize = 50;
/// More members would no longer fit into one scan, nor into the line that names them.
const MAX_MEMBERS: usize = 20;
/// The longest range that every source's policy allows.
const MAX_RANGE_SECS: i64 = 3_600;

/// What is known before a source is asked. Its methods block.
pub struct ScopeSearch {
    pub source: String,
    /// The scope to start from.
    pub scope: Scope,
    pub windows: Windows,
    /// The labels of the alert.
    pub labels: BTreeMap<String, String>,
    /// By the name or address of a callee that traces have shown, the service that calls it.
    pub traced_calls: BTreeMap<String, String>,
    pub roles: Roles,
    pub custom: CustomEntries,
    rule_conditions: Vec<Condition>,
    /// Selects the series that the alert's rule is about.
    rule_selector: Option<String>,
}

impl ScopeSearch {
    pub fn new(source: String, scope: Scope, windows: Windows) -> Self {
        Self {
            source,
            scope,
            windows,
            labels: Labels::new(),
            traced_calls: BTreeMap::new(),
            roles: Roles::default(),
            custom: CustomEntries::default(),
            rule_conditions: Vec::new(),
            rule_selector: None,
        }
    }

    /// Measures the scope's contents, and finds its members unless somebody has chosen them.
    ///
    /// # Errors
    /// If the source does not list its targets.
    pub fn measure(&self, transport: &mut dyn Transport) -> Result<Scope, Reason> {
        let mut finder = ScopeFinder::start(self, transport)?;
        finder.scope.contents.get_or_insert_default().backend_filter.clear();
        if self.scope.origin == Origin::Alert {
            finder.find_members();
        } else {
            finder.complete_chosen_members();
        }
        if finder.scope.extent == Extent::Whole {
            finder.leave_out_backends_of_other_stages();
        }
        crate::add_specialist_contents(&mut finder);
        finder.measure_contents();
        Ok(finder.scope)
    }

    /// Lists what lies outside the scope in its environment, the most relevant first.
    ///
    /// # Errors
    /// If the source does not list its targets.
    pub fn list_neighbours(&self, transport: &mut dyn Transport) -> Result<Vec<Neighbour>, Reason> {
        Ok(ScopeFinder::start(self, transport)?.list_neighbours())
    }
}

/// One search in progress.
pub(crate) struct ScopeFinder<'a> {
    pub search: &'a ScopeSearch,
    client: Client<'a>,
    target_list: TargetList,
    pub scope: Scope,
    is_incomplete: bool,
    /// Whether the source has refused a selector that names no metric.
    needs_metric_names: bool,
}

impl<'a> ScopeFinder<'a> {
    fn start(search: &'a ScopeSearch, transport: &'a mut dyn Transport) -> Result<Self, Reason> {
        let mut client = Client::new(transport);
        let mut scope = search.scope.clone();
        environment::remove_overruled_places(&mut scope, &search.labels);
        environment::survey_places(&mut scope, &mut client, search)?;
        let mut target_list = TargetList::take(&mut client, search, &scope)?;
        target_list.rule_series =
            rule_series::query_rule_series(&mut client, search, &scope, &target_list);
        environment::settle_external_places(&mut scope, &target_list, &mut client, search);
        target_list.keep_within(&scope.places);
        environment::add_dropped_places(&mut scope, &mut target_list, search);
        let stage = environment::find_stage_of_namespace(&scope, &target_list, search);
        target_list.other_stages = environment::list_other_stages(&target_list, stage);
        let contents = scope.contents.get_or_insert_default();
        contents.source.clone_from(&search.source);
        contents.namespace_label.clone_from(&target_list.namespace_label);
        contents.service_label.clone_from(&target_list.service_label);
        contents.other_stages.clone_from(&target_list.other_stages);
        Ok(Self {
            search,
            client,
            target_list,
            scope,
            is_incomplete: false,
            needs_metric_names: false,
        })
    }

    /// Members that an earlier search found stay, because a failed service may have vanished since.
    fn find_members(&mut self) {
        if self.scope.members.is_empty()
            && let Some(filter) = self.suggest_environments()
        {
            self.scope.label_filter = filter;
            self.scope.extent = Extent::Undecided;
            return;
        }
        if self.scope.members.is_empty() && self.narrow_to_small_environment() {
            self.scope.extent = Extent::Whole;
            return;
        }
        for member in self.list_alerting() {
            self.scope.add_member(member.with_link(Link::HasAlert));
        }
        if self.scope.members.is_empty() {
            self.scope.extent = Extent::Undecided;
            return;
        }
        if let Some(listing) = self.load_listing() {
            self.look_behind_ingress(&listing);
            self.follow_calls(&listing);
            self.leave_out_other_backends(&listing);
        }
    }

    /// Adds the other parts of a system, such as its exporter, if one of its `parts` has the alert.
    pub(crate) fn add_system(&mut self, parts: &[Member]) {
        let has_alert = |member: &Member| {
            member.link == Some(Link::HasAlert) && parts.iter().any(|part| member.contains(part))
        };
        if self.scope.origin == Origin::Alert && self.scope.members.iter().any(has_alert) {
            for part in parts {
                self.scope.add_member(part.clone().with_link(Link::HasAlert));
            }
        }
    }

    fn complete_chosen_members(&mut self) {
        self.place_chosen_services();
        if self.scope.members.iter().any(|member| self.is_ingress(member))
            && let Some(listing) = self.load_listing()
        {
            self.leave_out_other_backends(&listing);
        }
    }

    fn load_listing(&mut self) -> Option<Listing> {
        let ScopeSearch { windows, roles, custom, .. } = self.search;
        let listing = Listing::load(&mut self.client, *windows, roles.clone(), custom).ok();
        self.is_incomplete |= listing.is_none();
        listing
    }

    /// Returns whether the environment is small enough to be read whole. Outside Kubernetes, a large one
    /// is first narrowed to the targets that have its labels. In Kubernetes, that would lose what the
    /// kubelet says about a pod, whose own labels it does not repeat.
    fn narrow_to_small_environment(&mut self) -> bool {
        let is_small =
            |target_list: &TargetList| target_list.targets.len() <= MAX_TARGETS_READ_WHOLE;
        let has_no_namespace = |member: &Member| member.namespace.is_none();
        if !is_small(&self.target_list) && self.list_alerting().iter().all(has_no_namespace) {
            for place in &mut self.scope.places {
                place.is_required = self.target_list.has_label(&place.label, &place.value);
                self.target_list.keep_within(std::slice::from_ref(place));
            }
        }
        is_small(&self.target_list) && !self.has_many_series()
    }

    /// Without targets or without their sizes, a source counts as small.
    fn has_many_series(&mut self) -> bool {
        if self.target_list.targets.is_empty() {
            return false;
        }
        let sizes =
            select("scrape_samples_post_metric_relabeling", &self.scope.write_environment());
        let before_fault = choose_edges(self.search.windows).start;
        let totals = self.client.query_instant("", &format!("sum({sizes})"), before_fault);
        totals.iter().flatten().any(|total| total.max_value() > MAX_SERIES_READ_WHOLE)
    }

    /// A team may name a service without its namespace, which the scope's selector needs.
    fn place_chosen_services(&mut self) {
        for member in std::mem::take(&mut self.scope.members) {
            let mut placed = Vec::new();
            if member.namespace.is_none() && self.target_list.list_in(&member).next().is_none() {
                let parts = self.target_list.list_own_stage().map(|target| &target.part);
                placed.extend(parts.filter(|part| part.service == member.service).cloned());
            }
            if placed.is_empty() {
                placed.push(member);
            }
            for member in placed {
                self.scope.add_member(member);
            }
        }
    }

    /// The label sets that a query returns at the start or the end of the window.
    fn query_labels(&mut self, text: &str) -> Vec<Series> {
        let series = self.client.query_range("", text, choose_edges(self.search.windows));
        self.is_incomplete |= series.is_none();
        series.unwrap_or_default()
    }

    /// Like [`Self::query_labels`], for selectors that name no metric. `None` if the source refuses
    /// those, as Google's managed Prometheus does.
    fn query_any_metric(&mut self, text: &str) -> Option<Vec<Series>> {
        if self.needs_metric_names {
            return None;
        }
        let series = self.client.query_range("", text, choose_edges(self.search.windows));
        let is_refusal = |reason: &Reason| reason.code == "bad_parameter";
        if series.is_none() && self.client.last_failure.as_ref().is_some_and(is_refusal) {
            self.needs_metric_names = true;
            return None;
        }
        self.is_incomplete |= series.is_none();
        Some(series.unwrap_or_default())
    }

    /// The values of a label among the series of a selector. The empty value stands for its absence.
    fn query_values(&mut self, label: &str, selector: &str) -> BTreeSet<String> {
        let all = self.query_labels(&format!("count by ({label}) ({selector})"));
        all.into_iter().map(|mut series| series.labels.remove(label).unwrap_or_default()).collect()
    }
}

/// Two times, so that a search sees both what the fault has ended and what it has brought.
fn choose_edges(windows: Windows) -> Range {
    let end = windows.incident.end.secs();
    let step = (end - windows.baseline.end.secs()).clamp(1, MAX_RANGE_SECS);
    Range { start: end - step, end, step }
}
