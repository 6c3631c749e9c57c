//! Asks which series a rule read when it fired, and narrows the rule to them.
//!
//! The labels of an alert do not say that: a rule can add and overwrite labels, and a store of several
//! clusters adds the cluster afterwards.

use super::comparison::{find_charted_metric, find_present_operand, remove_guards};
use super::joins::{has_join, tolerate_duplicates};
use super::query::{BASELINE_SECS, MAX_NOTICE_SECS, Part, tag};
use super::ranges::{
    find_mildest_threshold, find_shortest_window, measure_range, measure_recorded_range,
    write_quick_condition,
};
use super::scope::{
    WorkloadSelector, exclude_values, is_exporter_label, write_names, write_selector,
};
use super::symptom;
use crate::assessment::{
    choose_live_sibling, fill_absent_errors, is_error_rate, list_error_inputs,
};
use evidence::query::promql::{
    Threshold, check_structure, edit_selectors, find_threshold, infer_firing_side, narrow, parse,
    remove_threshold, selectors,
};
use evidence::reading::Series;
use evidence::telemetry::{Roles, can_name_place, is_place_label, is_usual_place_label};
use evidence::time::Micros;
use ledger::model::event::Direction;
use ledger::rules::episodes::{LabelValues, RuleQuery, Symptom};
use promql_parser::parser::{Expr, VectorSelector};
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// With more targets than this, those of their whole jobs are checked, which keeps the query short.
const MAX_TARGETS: usize = 50;
/// The usual libraries weight a percentile towards about the last five minutes.
const PERCENTILE_LAG_SECS: i64 = 300;
/// Rules commonly set these to route their alerts, and many stores do not list what a rule sets.
const ROUTING_LABELS: [&str; 9] =
    ["category", "component", "level", "owner", "priority", "severity", "team", "tier", "type"];
/// These usually divide replicas, but a team may also run one Prometheus for each of their values.
const ZONE_LABELS: [&str; 4] = ["availability_zone", "az", "shard", "zone"];

/// What a rule compares with its threshold.
pub struct RuleMetric {
    pub text: String,
    pub threshold: Option<Threshold>,
    /// Which way it must move for the rule to clear, if the rule's text shows that.
    pub recovery: Option<Direction>,
    /// Whether it also covers pods of the workload for which no alert has fired.
    pub includes_siblings: bool,
}

impl RuleMetric {
    /// Selects the workload of `labels`, which the result must have. Another dialect, such as MetricsQL,
    /// is measured as it is. `None` if the condition is no query at all.
    pub fn of_condition(condition: &str, labels: &LabelValues) -> Option<Self> {
        let Ok(condition) = parse(condition) else {
            check_structure(condition).ok()?;
            let text = condition.to_owned();
            return Some(Self { text, threshold: None, recovery: None, includes_siblings: false });
        };
        let (comparison, scope) = (remove_guards(&condition), WorkloadSelector::new(labels));
        let test = find_shortest_window(&comparison).unwrap_or(&comparison);
        let mut measured = find_charted_metric(&comparison)?;
        let mut threshold = find_mildest_threshold(&comparison);
        let mut fires_above = threshold.map(|found| !found.fires_below).or(infer_firing_side(test));
        // A ratio to the past returns to normal while the fault goes on, unlike the metric itself.
        if let Some(present) = find_present_operand(&comparison).filter(|found| **found != measured)
        {
            (measured, threshold, fires_above) = (present.clone(), None, None);
        }
        for matcher in scope.list_matchers() {
            narrow(&mut measured, &matcher);
        }
        let recovery = fires_above.map(|above| if above { Direction::Down } else { Direction::Up });
        let includes_siblings = scope.includes_siblings();
        Some(Self { text: measured.to_string(), threshold, recovery, includes_siblings })
    }

    /// The text, with absent errors as zero.
    pub fn write_filled(&self) -> String {
        fill_absent_errors(&self.text)
    }
}

pub struct Survey {
    condition: Expr,
    labels: LabelValues,
    /// The names of those labels that a store may have added after the rule had run.
    possible_places: BTreeSet<String>,
    /// The names of those that are known to be places.
    places: BTreeSet<String>,
}

impl Survey {
    /// `None` unless the expression is PromQL.
    pub fn new(expression: &str, labels: &LabelValues) -> Option<Self> {
        let mut labels = labels.clone();
        labels.remove("alertname");
        let select =
            |test: fn(&str) -> bool| labels.keys().filter(|name| test(name)).cloned().collect();
        let (places, possible_places) = (select(is_place_label), select(may_be_external));
        let condition = parse(&tolerate_duplicates(expression)).ok()?;
        Some(Self { condition, labels, possible_places, places })
    }

    /// Adds what the source knows: its configured places, and the labels that the rule sets itself. Such
    /// a label may match some of the rule's inputs by chance, and so divides none.
    pub fn with_source(mut self, roles: &Roles, rule_labels: &[String]) -> Self {
        self.possible_places
            .retain(|name| is_usual_place_label(name) || !rule_labels.contains(name));
        self.possible_places.extend(roles.places.iter().cloned());
        self.places.extend(roles.places.iter().cloned());
        self
    }

    /// Whether [`Self::separate_clusters`] would use this label if it divided the rule's inputs.
    pub fn may_separate_by(&self, label: &str) -> bool {
        self.possible_places.contains(label)
    }

    /// Whether a join may pair the series of several clusters, although its result tells them apart.
    pub fn joins_places(&self) -> bool {
        self.labels.keys().any(|name| self.places.contains(name)) && has_join(&self.condition)
    }

    pub fn write_condition(&self) -> String {
        self.condition.to_string()
    }

    /// A time at which the fault behind the rule's first alert is assumed not to have begun.
    pub fn find_time_before_fault(&self, first_fired: Micros, hold_secs: i64) -> Micros {
        let notice_secs = measure_range(&self.condition).min(MAX_NOTICE_SECS);
        first_fired.plus_secs(-hold_secs - notice_secs - BASELINE_SECS)
    }

    /// An instant query for a time before the fault. `None` unless the rule has several tests.
    pub fn write_symptom_query(&self) -> Option<String> {
        symptom::write_query(&self.condition, &write_names(self.labels.keys().map(String::as_str)))
    }

    /// Makes the first test the one that, by the result of that query, did not hold `earlier`.
    pub fn put_symptom_first(&mut self, earlier: &[Series]) {
        symptom::put_first(&mut self.condition, earlier, &WorkloadSelector::new(&self.labels));
    }

    /// An instant query, for the time at which the rule fired.
    pub fn write_query(&self) -> String {
        let names = write_names(self.labels.keys().map(String::as_str).chain(["job", "instance"]));
        let count = |part, text: &str| tag(0, part, &format!("count by ({names}) ({text})"));
        let condition = self.write_condition();
        let measurement = remove_threshold(&condition, &[]).unwrap_or(condition);
        let mut parts = vec![count(Part::Level, &measurement)];
        for (position, input) in list_inputs(&self.condition).iter().enumerate() {
            parts.push(count(Part::Input(position), &input.to_string()));
        }
        parts.join("\nor ")
    }

    /// Restricts the rule to the alert's cluster, if `result` shows that it would mix several. Returns
    /// whether it did, in which case the query must be sent again.
    pub fn separate_clusters(&mut self, result: &[Series]) -> bool {
        let (measured, inputs): (Vec<&Series>, Vec<&Series>) =
            result.iter().partition(|series| Part::Level.is_of(0, series));
        let (mut places, joins_places) = (self.labels.clone(), self.joins_places());
        places.retain(|name, own| {
            let found = list_values(&inputs, name);
            // Without any series of the alert's place, the rule itself has set the label.
            let has_own = !found.is_disjoint(own) || self.tests_absence();
            // A store adds its label to every series.
            let is_place = self.places.contains(name)
                || inputs.iter().all(|series| series.label(name).is_some());
            let is_lost = list_values(&measured, name).is_empty()
                || joins_places && self.places.contains(name);
            let is_mixed = is_lost && !found.is_subset(own);
            self.may_separate_by(name) && is_place && has_own && is_mixed
        });
        self.places.extend(places.keys().cloned());
        let matchers = WorkloadSelector::new(&places).list_lenient_matchers();
        edit_selectors(&mut self.condition, &|selector| {
            selector.matchers.matchers.extend(matchers.iter().cloned());
        });
        !matchers.is_empty()
    }

    /// `None` if the source had no series for the rule, which then follows its notifications.
    pub fn conclude(&self, result: &[Series]) -> Option<RuleQuery> {
        let own_labels = self.find_own_labels(result)?;
        let scope = WorkloadSelector::of_names(&self.labels, &own_labels);
        let mut condition = self.condition.clone();
        for matcher in scope.list_matchers() {
            narrow(&mut condition, &matcher);
        }
        let mut query = describe(&condition);
        let list_own = |position: usize| {
            let of_input = result.iter().filter(|series| Part::Input(position).is_of(0, series));
            of_input.filter(|series| scope.allows(&series.labels)).collect::<Vec<_>>()
        };
        let (inputs, errors) = (list_inputs(&condition), list_absent_when_healthy(&condition));
        let lasting = inputs.iter().enumerate().filter(|(_, input)| !errors.contains(input));
        let lasting: Vec<_> = lasting.flat_map(|(position, _)| list_own(position)).collect();
        let mut scraped = Vec::new();
        for (position, mut input) in inputs.into_iter().enumerate() {
            let own = list_own(position);
            // A new pod has no counter of errors, so the traffic of the same job vouches for it.
            let is_vouched_for = errors.contains(&input)
                && list_values(&own, "job").is_subset(&list_values(&lasting, "job"))
                && !lasting.is_empty();
            input.matchers.matchers.extend(scope.exclude_siblings(&own));
            if own.is_empty() || query.inputs.contains(&input.to_string()) {
                continue;
            }
            if !is_vouched_for {
                query.inputs.push(input.to_string());
                query.subject_counts.push(scope.count_subjects(&own));
            }
            // For a rule about `up`, a target that is down is the fault, and not a lack of data.
            if input.name.as_deref() != Some("up") {
                scraped.extend(own);
            }
        }
        query.targets = write_targets(&scraped, &self.places);
        query.own_labels = own_labels;
        (!query.inputs.is_empty() || self.tests_absence()).then_some(query)
    }

    /// An instant query for the targets that were down when the rule fired. `None` if `query` names its
    /// targets one by one, and so has only those that contributed.
    pub fn write_down_query(query: &RuleQuery) -> Option<String> {
        let targets = query.targets.as_ref()?;
        let selector = selectors(&parse(targets).ok()?).pop()?;
        let is_listed = selector.matchers.matchers.iter().any(|found| found.name == "instance");
        (!is_listed).then(|| format!("count by (instance) ({targets} == 0)"))
    }

    /// Those targets gave the rule nothing, so they cast no doubt on its clearing.
    pub fn ignore_down_targets(query: &mut RuleQuery, down: &[Series]) {
        let instances: Vec<_> = down.iter().filter_map(|series| series.label("instance")).collect();
        let targets = query.targets.as_deref().and_then(|targets| parse(targets).ok());
        if let Some((mut targets, matcher)) = targets.zip(exclude_values("instance", &instances)) {
            narrow(&mut targets, &matcher);
            query.targets = Some(targets.to_string());
        }
    }

    fn tests_absence(&self) -> bool {
        tests_absence(&self.write_condition())
    }

    /// The labels that the alerts share with the most similar series of the rule's result.
    fn find_own_labels(&self, result: &[Series]) -> Option<Vec<String>> {
        let is_shared = |(name, value): &&(String, String)| {
            self.labels.get(name).is_some_and(|known| known.is_empty() || known.contains(value))
        };
        let measured: Vec<_> =
            result.iter().filter(|series| Part::Level.is_of(0, series)).collect();
        let closest = measured.iter().max_by_key(|series| {
            (series.labels.iter().filter(is_shared).count(), Reverse(series.labels.len()))
        })?;
        let shared = closest.labels.iter().filter(is_shared).map(|(name, _)| name.clone());
        Some(shared.filter(|name| !is_exporter_label(name, closest, &measured)).collect())
    }
}

fn may_be_external(label: &str) -> bool {
    ZONE_LABELS.contains(&label) || can_name_place(label) && !ROUTING_LABELS.contains(&label)
}

pub(super) fn tests_absence(condition: &str) -> bool {
    condition.contains("absent(") || condition.contains("absent_over_time(")
}

/// Fills in what follows from the text of the condition.
fn describe(condition: &Expr) -> RuleQuery {
    let comparison = remove_guards(condition);
    let test = find_shortest_window(&comparison).unwrap_or(&comparison);
    let mut query = RuleQuery { condition: condition.to_string(), ..RuleQuery::default() };
    // A threshold on a ratio to the past is none of the metric, and a baseline does not keep the rule firing.
    let present = find_present_operand(&comparison);
    let threshold = find_mildest_threshold(&comparison).filter(|_| present.is_none());
    query.threshold = threshold.map(|threshold| threshold.value);
    query.range_secs = measure_range(present.unwrap_or(&comparison));
    query.lag_secs = match write_quick_condition(&comparison) {
        Some(_) => measure_recorded_range(test),
        None => query.range_secs,
    };
    let has_quantile = |input: &VectorSelector| {
        input.matchers.matchers.iter().any(|matcher| matcher.name == "quantile")
    };
    let fires_above = find_threshold(test).is_some_and(|threshold| !threshold.fires_below);
    if query.condition.contains("predict_linear(") {
        query.symptom = Symptom::Forecast;
    } else if selectors(condition).iter().any(has_quantile) {
        query.symptom = Symptom::Percentile;
        query.lag_secs = query.lag_secs.max(PERCENTILE_LAG_SECS);
    } else if fires_above && is_error_rate(test) {
        query.symptom = Symptom::Errors;
    }
    query
}

/// For each selector of the present, the series that its targets report whatever happens.
fn list_inputs(condition: &Expr) -> Vec<VectorSelector> {
    let mut present = selectors(condition);
    present.retain(|selector| selector.offset.is_none() && selector.at.is_none());
    present.iter().map(choose_live_sibling).collect()
}

/// The inputs that count only errors, in a rule that fires while their share is too high.
fn list_absent_when_healthy(condition: &Expr) -> Vec<VectorSelector> {
    let comparison = remove_guards(condition);
    let fires_above = find_mildest_threshold(&comparison).is_some_and(|found| !found.fires_below);
    let metric = find_charted_metric(&comparison).filter(|_| fires_above);
    metric.as_ref().map(list_error_inputs).unwrap_or_default()
}

fn list_values(all: &[&Series], label: &str) -> BTreeSet<String> {
    let labels = all.iter().flat_map(|series| &series.labels);
    labels.filter(|(name, _)| name == label).map(|(_, value)| value.clone()).collect()
}

/// A selector for the `up` series of the targets that reported `scraped`.
fn write_targets(scraped: &[&Series], places: &BTreeSet<String>) -> Option<String> {
    let names_target = |name: &str| ["job", "instance"].contains(&name);
    let mut labels = LabelValues::new();
    for (name, _) in &scraped.first()?.labels {
        if names_target(name) || places.contains(name) {
            labels.insert(name.clone(), list_values(scraped, name));
        }
    }
    labels.retain(|_, values| values.len() <= MAX_TARGETS);
    labels.keys().find(|name| names_target(name))?;
    // An exporter may write a label such as `site` itself, and `up` then lacks it.
    let (usual, unusual): (LabelValues, LabelValues) =
        labels.into_iter().partition(|(name, _)| names_target(name) || is_usual_place_label(name));
    let matchers = [
        WorkloadSelector::new(&usual).list_matchers(),
        WorkloadSelector::new(&unusual).list_lenient_matchers(),
    ];
    Some(write_selector("up", &matchers.concat()))
}
