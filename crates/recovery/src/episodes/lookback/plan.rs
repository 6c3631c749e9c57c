//! Writes the queries of a history, and fits them to what the source can afford.
//!
//! The source reduces each result to one or two series, however many the rule reads.

use super::{FULL_SECS, HOUR_SECS, STEP_SECS, span_secs};
use crate::assessment::fill_absent_errors;
use crate::episodes::query::{Limits, Part, tag};
use crate::episodes::ranges::measure_range;
use crate::episodes::scope::{WorkloadSelector, add_labels, write_names, write_selector};
use crate::episodes::survey::{RuleMetric, tests_absence};
use evidence::import::paste::FiringAlert;
use evidence::query::promql::{BRANCH_LABEL, narrow, parse, quote, selectors};
use evidence::query::{Query, QuerySpec};
use evidence::reading::Series;
use evidence::time::{Micros, Window};
use ledger::model::event::Direction;
use ledger::rules::episodes::{LabelValues, Shortfall};
use promql_parser::label::{MatchOp, Matcher};
use promql_parser::parser::Expr;
use std::collections::BTreeSet;

/// Prometheus evaluates its rules this often by default.
pub(super) const EVALUATION_SECS: i64 = 60;
/// The finest step in whole minutes at which Prometheus returns two weeks.
const FIRINGS_STEP_SECS: i64 = 120;
/// The series times their evaluations in one query. It is a fifth of Prometheus's default limit,
/// because nobody has asked for this query, and the source is needed for the incident.
const MAX_SAMPLES: i64 = 10_000_000;
/// A second attempt turns two weeks into two days, which still shows a nightly fault.
const SHORTENING: i64 = 7;

/// A rule, narrowed to the workload and cluster of one alert.
#[derive(Clone)]
pub struct LookbackRule {
    condition: String,
    metric: String,
    inputs: BTreeSet<String>,
    /// The selector of the source's own record of the rule.
    alerts: String,
    pub(super) range_secs: i64,
    pub(super) threshold: Option<f64>,
    pub(super) hold_secs: i64,
    pub(super) fired: Micros,
    /// `None` if the values of the metric cannot be ranked.
    pub(super) recovery: Option<Direction>,
}

/// How much of a rule's past is read, and how finely.
#[derive(Clone)]
pub struct LookbackPlan {
    pub(super) rule: LookbackRule,
    pub(super) has_alerts: bool,
    pub(super) shortfall: Option<Shortfall>,
    max_steps: i64,
    evaluation_secs: i64,
    metric_secs: i64,
    /// `ALERTS` has few series, so it can reach further than the metric.
    firings_secs: i64,
}

impl LookbackRule {
    /// `own_labels` are those that the alert has from the condition's result. `None` unless the
    /// condition is PromQL.
    pub fn new(
        alert: &FiringAlert,
        condition: &str,
        hold_secs: i64,
        own_labels: &[(String, String)],
        recovery: Option<Direction>,
    ) -> Option<Self> {
        let own_labels = collect_labels(own_labels);
        let matchers = WorkloadSelector::new(&own_labels).list_matchers();
        let measured = RuleMetric::of_condition(condition, &own_labels)?;
        let mut metric = parse(&measured.text).ok()?;
        remove_forecasts(&mut metric);
        let metric = fill_absent_errors(&metric.to_string());
        let mut condition = parse(condition).ok()?;
        matchers.iter().for_each(|matcher| narrow(&mut condition, matcher));
        let inputs = [selectors(&condition), selectors(&parse(&metric).ok()?)].concat();

        let mut labels = collect_labels(&alert.labels);
        let name = labels.remove("alertname").and_then(|mut names| names.pop_first());
        let own_names: Vec<_> = own_labels.into_keys().collect();
        let mut of_alerts =
            WorkloadSelector::of_alerts(&labels, &own_names).list_lenient_matchers();
        let name = name.as_ref().unwrap_or(&alert.name);
        of_alerts.insert(0, Matcher::new(MatchOp::Equal, "alertname", name));
        Some(Self {
            // The branches of an `or` measure different things.
            recovery: recovery.filter(|_| !metric.contains(BRANCH_LABEL)),
            range_secs: measure_range(&condition),
            threshold: measured.threshold.map(|threshold| threshold.value),
            condition: filter_result(condition.to_string(), &matchers),
            metric: filter_result(metric, &matchers),
            inputs: inputs.iter().map(ToString::to_string).collect(),
            alerts: write_selector("ALERTS", &of_alerts),
            hold_secs,
            fired: alert.started,
        })
    }

    pub(super) fn tests_absence(&self) -> bool {
        tests_absence(&self.condition)
    }

    /// Asks how many series the rule reads, and whether the source has a record of the alert.
    pub fn write_series_count(&self) -> Query {
        let counts = self.inputs.iter().map(|input| format!("(count({input}) or vector(0))"));
        let total = counts.reduce(|sum, next| format!("{sum} + {next}"));
        let inputs = tag(0, Part::Input(0), total.as_deref().unwrap_or("vector(0)"));
        let alerts = tag(0, Part::Alerts, &format!("count({})", self.alerts));
        // A notification may give its start without the fraction of a second.
        let at = self.fired.plus_secs(1);
        let spec = QuerySpec::promql_instant(format!("{inputs}\nor {alerts}"));
        Query { ask: spec, window: Window { start: at, end: at } }
    }

    /// `None` if `counts` lacks the number of series, or if the source could not afford even an hour.
    pub fn plan(self, counts: &[Series], limits: Limits) -> Option<LookbackPlan> {
        let inputs = counts.iter().find(|series| Part::Input(0).is_of(0, series))?;
        let series_count: i64 = inputs.points.first()?.value.text().parse().ok()?;
        let has_alerts = counts.iter().any(|series| Part::Alerts.is_of(0, series));
        let allowed_secs = FULL_SECS.min(limits.max_window_secs).min(limits.max_steps * STEP_SECS);
        let evaluations = MAX_SAMPLES / series_count.max(1);
        // A rule that waits or averages for a whole step cannot fire unseen between two steps.
        let is_coarse = evaluations * EVALUATION_SECS < allowed_secs
            && self.hold_secs.max(self.range_secs) >= STEP_SECS;
        let evaluation_secs = if is_coarse { STEP_SECS } else { EVALUATION_SECS };
        let metric_secs = allowed_secs.min(evaluations * evaluation_secs);
        (metric_secs >= HOUR_SECS).then_some(LookbackPlan {
            rule: self,
            has_alerts,
            shortfall: (metric_secs < FULL_SECS).then_some(Shortfall::SourceLimit),
            max_steps: limits.max_steps,
            evaluation_secs,
            metric_secs,
            firings_secs: if has_alerts { allowed_secs } else { metric_secs },
        })
    }
}

impl LookbackPlan {
    /// Asks for less, after a query was too much for the source.
    pub fn shorten(&mut self, why: Shortfall) {
        self.metric_secs = (self.metric_secs / SHORTENING).max(HOUR_SECS);
        self.firings_secs = self.metric_secs;
        self.shortfall = Some(why);
    }

    /// Finds the firings by the rule's expression, as for a source without `ALERTS`.
    pub fn use_expression(&mut self) {
        self.has_alerts = false;
        self.firings_secs = self.metric_secs;
    }

    /// Leaves out the time before `start`, which could not be read.
    pub fn cut_at(&mut self, start: Micros, why: Shortfall) {
        self.metric_secs =
            self.metric_secs.min(self.rule.fired.secs() - start.secs()).max(STEP_SECS);
        self.shortfall = Some(why);
    }

    /// The worst value of each step.
    pub fn write_chart(&self) -> Query {
        let worst = self.name_worst();
        let text = self.keep_peaks(worst, format!("{worst}({})", self.rule.metric), STEP_SECS);
        write_range(text, self.place_window(self.metric_secs, STEP_SECS), STEP_SECS)
    }

    /// A point for each step in which the rule fired. `ALERTS` also shows when it was pending.
    pub fn write_firings(&self) -> Query {
        let LookbackRule { alerts, condition, hold_secs, .. } = &self.rule;
        let (step_secs, every) = (self.choose_firings_step(), self.evaluation_secs);
        let text = if self.has_alerts {
            // The plain selector bridges the steps between the evaluations of a slow rule.
            format!("max by (alertstate) (max_over_time({alerts}[{step_secs}s]) or {alerts})")
        } else {
            // Each series must hold by itself, at every evaluation of its wait.
            let needed = hold_secs / every + 1;
            let range = needed * every - 1;
            let held = format!("count_over_time(({condition})[{range}s:{every}s])");
            self.keep_peaks("max", format!("count({held} >= {needed})"), step_secs)
        };
        write_range(text, self.place_window(self.firings_secs, step_secs), step_secs)
    }

    /// The metric without its peaks, which would overstate the level of a noisy one.
    pub fn write_level(&self, healthy: Window) -> Query {
        write_range(format!("{}({})", self.name_worst(), self.rule.metric), healthy, STEP_SECS)
    }

    /// From when the metric is read, in seconds.
    pub(super) fn find_start(&self) -> i64 {
        self.place_window(self.metric_secs, STEP_SECS).start.secs()
    }

    pub(super) fn choose_firings_step(&self) -> i64 {
        let is_fine = self.has_alerts || self.evaluation_secs == EVALUATION_SECS;
        let fits = self.firings_secs / FIRINGS_STEP_SECS <= self.max_steps;
        if is_fine && fits { FIRINGS_STEP_SECS } else { STEP_SECS }
    }

    fn name_worst(&self) -> &'static str {
        if self.rule.recovery == Some(Direction::Up) { "min" } else { "max" }
    }

    /// The range is a second short, because only Prometheus 2 includes its start.
    fn keep_peaks(&self, worst: &str, text: String, step_secs: i64) -> String {
        if step_secs == self.evaluation_secs {
            return text;
        }
        format!("{worst}_over_time({text}[{}s:{}s])", step_secs - 1, self.evaluation_secs)
    }

    /// Whole steps that end with the alert. Nobody can move that time, unlike the onset.
    fn place_window(&self, secs: i64, step_secs: i64) -> Window {
        let align = |secs: i64| secs - secs.rem_euclid(step_secs);
        let end = align(self.rule.fired.secs());
        span_secs(end - align(secs), end)
    }
}

fn write_range(text: String, window: Window, step_secs: i64) -> Query {
    Query {
        ask: QuerySpec::promql_range(text, u32::try_from(step_secs).unwrap_or(u32::MAX)),
        window,
    }
}

fn collect_labels(labels: &[(String, String)]) -> LabelValues {
    let mut values = LabelValues::new();
    add_labels(&mut values, labels);
    values
}

/// Selects by the labels that the expression makes itself, which no matcher inside it can do.
fn filter_result(mut text: String, matchers: &[Matcher]) -> String {
    for matcher in matchers.iter().filter(|matcher| matcher.op == MatchOp::Equal) {
        if !text.contains(&matcher.to_string()) {
            let (name, value) = (quote(&matcher.name), quote(&matcher.value.replace('$', "$$")));
            let wanted = format!(r#"label_replace(vector(1), {name}, {value}, "", "")"#);
            text = format!("({text}) and on ({}) {wanted}", write_names([matcher.name.as_str()]));
        }
    }
    text
}

/// Replaces each forecast by its gauge, which shows the start of a drift without the forecast's swings.
fn remove_forecasts(expr: &mut Expr) {
    match expr {
        Expr::Call(call) if call.func.name == "predict_linear" => {
            match call.args.first().map(|range| *range) {
                Some(Expr::MatrixSelector(range)) => *expr = Expr::VectorSelector(range.vs),
                Some(Expr::Subquery(range)) => *expr = *range.expr,
                _ => {}
            }
        }
        Expr::Call(call) => call.args.args.iter_mut().for_each(|input| remove_forecasts(input)),
        Expr::Aggregate(aggregate) => remove_forecasts(&mut aggregate.expr),
        Expr::Paren(paren) => remove_forecasts(&mut paren.expr),
        Expr::Binary(binary) => {
            remove_forecasts(&mut binary.lhs);
            remove_forecasts(&mut binary.rhs);
        }
        _ => {}
    }
}
