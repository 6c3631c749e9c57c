//! Writes the one query that reads several rules, and chooses its window.

use super::advance::advance;
use super::comparison::Comparison;
use super::proof::find_proof;
use super::ranges::{is_recorded_input, write_quick_condition};
use super::scope::{WorkloadSelector, write_names, write_selector};
use super::steps::Reading;
use crate::assessment::write_request_rate;
use evidence::query::promql::{check_structure, parse, selectors};
use evidence::query::zero_fill::strip_zero_fill;
use evidence::query::{Query, QuerySpec};
use evidence::reading::Series;
use evidence::time::{Micros, Window};
use ledger::id::TimelineEntryId;
use ledger::model::event::Direction;
use ledger::rules::episodes::{AlertRule, Episode, Histories, History, RuleQuery};
use ledger::rules::recovery_proof::Proof;

/// The label that says to which rules and parts a series belongs.
const PART_LABEL: &str = "inquest_rule";
const NAME_SEPARATOR: &str = ",";
/// The first reading starts this long before the rule can have noticed the fault, for the normal level.
pub(super) const BASELINE_SECS: i64 = 1_800;
/// A rule with a longer range is assumed to notice a fault within this time.
pub(super) const MAX_NOTICE_SECS: i64 = 3_600;
/// Each reading repeats this much of the last one, which shows the scrape interval and the traffic.
const OVERLAP_SECS: i64 = 600;
/// The step for the hours in which nobody read the rule. Prometheus evaluates this often by default.
const CATCH_UP_STEP_SECS: i64 = 60;
/// A day at that step.
const MAX_STEPS: i64 = 1_500;
/// A longer time is read more coarsely, which costs the source far less.
const MAX_FINE_SECS: i64 = 4 * 3_600;
/// Prometheus keeps 15 days by default, so no more of a gap is read.
const MAX_GAP_SECS: i64 = 14 * 86_400;
/// After each failure, a reading asks for this many times less, in case it was too much for the source.
const SHORTENING: i64 = 4;
/// It asks for no less new time than this, and skips an interval that fails for good in such pieces.
const PIECE_SECS: i64 = 600;
/// This many failures shorten the longest window to one piece.
const MAX_SHORTENINGS: u32 = 4;
/// The time that [`Part::Alerts`] gives a record which is visible, but too old for an estimate.
pub(super) const UNDATED: f64 = 0.0;

#[derive(Clone, Copy, Debug)]
pub(super) enum Part {
    /// The series for which the rule's condition holds.
    Held,
    /// The series for which it would hold without its guards.
    Compared,
    /// The time of the source's newest record of the rule's alerts, by state.
    Alerts,
    /// The series for which the condition holds over the newest samples.
    Failing,
    /// The time of the newest sample of one input.
    Input(usize),
    /// The time of the newest scrape of the targets, and how many of them are down.
    Scraped,
    Down,
    Traffic,
    /// The rule's metric.
    Level,
    /// That metric without the zeros which stand in for absent series.
    Presence,
    /// What a [`Proof`] holds the metric against.
    Reference,
    /// Has a value while the failing state has given way to one that is not known to be healthy.
    OtherState,
}

impl Part {
    fn name(self, position: usize) -> String {
        match self {
            Self::Input(input) => format!("{position} input {input}"),
            part => format!("{position} {part:?}").to_lowercase(),
        }
    }

    /// Whether the series is this part of the rule at `position`.
    pub fn is_of(self, position: usize, series: &Series) -> bool {
        let wanted = self.name(position);
        series.labels.iter().any(|(label, names)| {
            label == PART_LABEL && names.split(NAME_SEPARATOR).any(|name| name == wanted)
        })
    }
}

pub(super) fn tag(position: usize, part: Part, text: &str) -> String {
    Term { text: text.to_owned(), names: vec![part.name(position)] }.write()
}

/// An expression, and the names of the parts that it answers. The rules of one service often share
/// their inputs, targets and traffic, which the source then evaluates only once.
#[derive(Clone)]
struct Term {
    text: String,
    names: Vec<String>,
}

impl Term {
    fn write(&self) -> String {
        let names = self.names.join(NAME_SEPARATOR);
        format!(r#"label_replace({}, "{PART_LABEL}", "{names}", "", "")"#, self.text)
    }
}

fn write_union(terms: &[Term]) -> String {
    terms.iter().map(Term::write).collect::<Vec<_>>().join("\nor ")
}

/// What a source allows of one query.
#[derive(Clone, Copy)]
pub struct Limits {
    pub finest_step_secs: i64,
    pub max_steps: i64,
    pub max_window_secs: i64,
}

impl Limits {
    pub fn new(finest_step_secs: i64, max_steps: i64, max_window_secs: i64) -> Self {
        Self { finest_step_secs, max_steps, max_window_secs }
    }
}

/// A rule in a batch.
#[derive(Clone)]
pub(super) struct Member {
    id: TimelineEntryId,
    pub rule: AlertRule,
    history: History,
    /// When its alerts fired according to their notifications, oldest first.
    pub notified: Vec<Episode>,
    /// Whether the query has a [`Part::Failing`] for it, a [`Part::Compared`] and a [`Part::Presence`].
    pub has_quick_form: bool,
    pub has_guard: bool,
    pub has_presence: bool,
    pub proof: Proof,
}

/// The rules that one query reads.
#[derive(Clone)]
pub struct Batch {
    members: Vec<Member>,
    terms: Vec<Term>,
    window: Window,
    step_secs: i64,
    is_catching_up: bool,
    now: Micros,
}

impl Batch {
    /// From when a rule is still to be read. The rule for which that is earliest should open a batch.
    pub fn find_start(rule: &AlertRule, history: &History) -> Micros {
        history.through.unwrap_or_else(|| find_healthy_end(rule).plus_secs(-BASELINE_SECS))
    }

    /// An empty batch, whose window suits the given rule.
    pub fn open(rule: &AlertRule, history: &History, limits: Limits, now: Micros) -> Self {
        let measure_length = |step_secs: i64| {
            let steps = limits.max_steps.min(MAX_STEPS).min(limits.max_window_secs / step_secs);
            steps.max(1) * step_secs
        };
        let fine_secs = measure_length(limits.finest_step_secs).min(MAX_FINE_SECS);
        let overlap_secs = OVERLAP_SECS.min(fine_secs / 3);
        let (mut start, mut end) = (Self::find_start(rule, history).secs(), now.secs());
        let mut step_secs = limits.finest_step_secs;
        let mut is_catching_up = false;
        if history.through.is_some() {
            start = start.max(end - MAX_GAP_SECS) - overlap_secs;
            // The last minutes are left to a further query, which has fine steps again.
            is_catching_up = start + fine_secs + CATCH_UP_STEP_SECS < end;
            if is_catching_up {
                step_secs = step_secs.max(CATCH_UP_STEP_SECS);
                end -= overlap_secs;
            }
        }
        let align = |secs: i64| Micros::from_secs(secs - secs.rem_euclid(step_secs));
        let full_secs = if is_catching_up { measure_length(step_secs) } else { fine_secs };
        let least_secs = match history.through {
            Some(_) => overlap_secs + PIECE_SECS,
            None => rule.first_fired.secs() - start + PIECE_SECS,
        };
        let shortening = SHORTENING.pow(history.progress.failure_count.min(MAX_SHORTENINGS));
        let end = end.min(start + (full_secs / shortening).max(least_secs).min(full_secs));
        let window = Window { start: align(start), end: align(end) };
        Self { members: Vec::new(), terms: Vec::new(), window, step_secs, is_catching_up, now }
    }

    /// After this batch has failed, the same one with a later window. A query can fail on one interval of
    /// data for good, and each further failure skips more. `None` while a shorter window may yet do.
    pub fn skip_unreadable(&self) -> Option<Self> {
        let first = self.members.first()?;
        let pieces = first.history.progress.failure_count.checked_sub(MAX_SHORTENINGS)?;
        let Window { start, end } = self.window;
        let (skipped_from, latest) = match first.history.through {
            Some(_) => (end, self.now.plus_secs(-PIECE_SECS)),
            // A first reading can give up its baseline, but not the firing.
            None => (start.plus_secs(PIECE_SECS), find_healthy_end(&first.rule)),
        };
        let align =
            |at: Micros| Micros::from_secs(at.secs() - at.secs().rem_euclid(self.step_secs));
        let later = align(skipped_from.plus_secs(i64::from(pieces) * PIECE_SECS).min(latest));
        let least_end = align(later.plus_secs(2 * PIECE_SECS).min(self.now));
        let window = Window { start: later, end: end.max(least_end) };
        (later > start).then(|| Self { window, ..self.clone() })
    }

    /// Adds the rule, unless it does not suit the window or would make the query too large.
    pub fn add(
        &mut self,
        id: TimelineEntryId,
        rule: &AlertRule,
        history: &History,
        notified: Vec<Episode>,
    ) {
        let Some(query) = &rule.query else { return };
        // A first reading must cover the healthy time and the firing in fine steps.
        let is_suited = self.members.is_empty()
            || self.reaches_present()
            || match history.through {
                Some(through) => through < self.window.end,
                None => rule.first_fired < self.window.end && !self.is_catching_up,
            };
        if !is_suited {
            return;
        }
        let comparison = parse(&query.condition).ok().as_ref().map(Comparison::of);
        let of_text = || comparison.as_ref().map(|found| find_proof(&found.expr));
        let proof = query.proof.clone().or_else(of_text).unwrap_or(Proof::Confirmation);
        let mut own = list_parts(rule, query, comparison.as_ref(), history.through.is_none());
        if let Some(reference) = proof.find_reference() {
            own.push((Part::Reference, reference.text.clone()));
        }
        if self.is_catching_up && !query.condition.contains("timestamp(") {
            for (part, text) in &mut own {
                *text = estimate_timestamps(*part, text, history.progress.interval_secs);
            }
        }
        let has_quick_form = own.iter().any(|(part, _)| matches!(part, Part::Failing));
        let has_guard = own.iter().any(|(part, _)| matches!(part, Part::Compared));
        let has_presence = own.iter().any(|(part, _)| matches!(part, Part::Presence));
        let mut terms = self.terms.clone();
        for (part, text) in own {
            let name = part.name(self.members.len());
            match terms.iter_mut().find(|term| term.text == text) {
                Some(shared) => shared.names.push(name),
                None => terms.push(Term { text, names: vec![name] }),
            }
        }
        if check_structure(&write_union(&terms)).is_ok() {
            self.terms = terms;
            self.members.push(Member {
                id,
                rule: rule.clone(),
                history: history.clone(),
                notified,
                has_quick_form,
                has_guard,
                has_presence,
                proof,
            });
        }
    }

    pub fn list_rules(&self) -> Vec<TimelineEntryId> {
        self.members.iter().map(|member| member.id).collect()
    }

    pub fn reaches_present(&self) -> bool {
        self.now < self.window.end.plus_secs(self.step_secs)
    }

    /// `None` without rules.
    pub fn to_query(&self) -> Option<Query> {
        self.members.first()?;
        let step_secs = u32::try_from(self.step_secs).ok()?;
        let spec = QuerySpec::promql_range(write_union(&self.terms), step_secs);
        Some(Query { ask: spec, window: self.window })
    }

    /// The histories of the rules, carried to the end of the window. The normal level comes from the
    /// time before `onset`.
    pub fn read(self, result: &[Series], onset: Option<Micros>) -> Histories {
        let mut histories = Histories::new();
        for (position, mut member) in self.members.into_iter().enumerate() {
            let mut history = std::mem::take(&mut member.history);
            let rule = &member.rule;
            let Some(query) = &rule.query else { continue };
            let reading =
                Reading::new(&member, query, position, result, self.window, self.step_secs);
            history.progress.failure_count = 0;
            if history.through.is_none() {
                let healthy_end = find_healthy_end(rule);
                history.progress.transient_inputs = reading.list_transient_inputs(healthy_end);
                history.progress.usual_hold_secs = reading.measure_usual_hold(healthy_end);
                let before_onset = onset.unwrap_or(healthy_end).min(healthy_end);
                history.progress.is_comparison_usual = reading.is_comparison_usual(before_onset);
                history.progress.is_level_usual = reading.is_level_usual(before_onset);
                history.progress.steady_reference = reading.find_steady_reference(before_onset);
                history.normal = reading.find_normal(before_onset);
            }
            if !self.is_catching_up {
                history.progress.interval_secs =
                    history.progress.interval_secs.max(reading.find_interval());
            }
            advance(&mut history, &member, &reading);
            histories.insert(member.id, history);
        }
        histories
    }
}

/// The last time at which the fault behind the rule's first alert is assumed not to have begun.
fn find_healthy_end(rule: &AlertRule) -> Micros {
    let range_secs = rule.query.as_ref().map_or(0, |query| query.range_secs);
    rule.first_fired.plus_secs(-rule.hold_secs - range_secs.min(MAX_NOTICE_SECS))
}

/// Takes a series with a sample in its last two scrapes as sampled just now. In Prometheus 2.42, the
/// cost of `timestamp` grows with the square of the window, and a day of it can time out.
///
/// A rule's group may run less often than the scrapes. An older record of its alerts therefore stays
/// visible, with the time [`UNDATED`].
fn estimate_timestamps(part: Part, text: &str, interval_secs: i64) -> String {
    let recent_secs = CATCH_UP_STEP_SECS.max(2 * interval_secs);
    let mut estimated = text.to_owned();
    for selector in parse(text).iter().flat_map(selectors) {
        let mut estimate =
            format!("count_over_time({selector}[{recent_secs}s]) * 0 + time() and {selector}");
        if matches!(part, Part::Alerts) {
            estimate += &format!(" or {selector} * {UNDATED}");
        }
        estimated = estimated.replace(&format!("timestamp({selector})"), &format!("({estimate})"));
    }
    estimated
}

fn list_parts(
    rule: &AlertRule,
    query: &RuleQuery,
    comparison: Option<&Comparison>,
    has_level: bool,
) -> Vec<(Part, String)> {
    // A matcher cannot select a label that the condition makes itself, so the result is filtered too.
    let names =
        write_names(WorkloadSelector::of_names(&rule.labels, &query.own_labels).list_names());
    let count = |condition: &str| format!("count by ({names}) ({condition})");
    let of_alerts =
        WorkloadSelector::of_alerts(&rule.labels, &query.own_labels).list_lenient_matchers();
    // The parser's own spelling lets `estimate_timestamps` find the selector.
    let alerts = parse(&write_selector("ALERTS", &of_alerts));
    let mut parts = vec![(Part::Held, count(&query.condition))];
    if let Some(alerts) = alerts.ok().filter(|_| rule.labels.contains_key("alertname")) {
        parts.push((Part::Alerts, format!("max by (alertstate) (timestamp({alerts}))")));
    }
    if let Some(comparison) = comparison {
        if comparison.has_guard {
            parts.push((Part::Compared, count(&comparison.expr.to_string())));
        }
        let quick = write_quick_condition(&comparison.expr);
        parts.extend(quick.map(|quick| (Part::Failing, count(&quick))));
    }
    for (position, input) in query.inputs.iter().enumerate() {
        // A recorded ratio goes on as NaN when its traffic has gone, and only NaN differs from itself.
        let is_recorded = is_recorded_input(input);
        let filter = if is_recorded { format!(" and {input} == {input}") } else { String::new() };
        let mut newest = format!("max(timestamp({input}){filter})");
        // A healthy host must not stand in for a failing one that has vanished.
        if let Some(expected @ 2..) = query.subject_counts.get(position) {
            newest += &format!(" and count({}) >= {expected}", count(input));
        }
        parts.push((Part::Input(position), newest));
    }
    if let Some(targets) = &query.targets {
        parts.push((Part::Scraped, format!("max(timestamp({targets}))")));
        parts.push((Part::Down, format!("count({targets} == 0)")));
    }
    if let Some(metric) = rule.metrics.last() {
        let text = metric.ask.text();
        let worst = if metric.direction == Direction::Down { "max" } else { "min" };
        parts.push(match write_request_rate(text) {
            // The traffic also shows whether a metric of requests still has a value.
            Some(rate) => (Part::Traffic, format!("sum({rate})")),
            None => (Part::Presence, format!("{worst}({})", strip_zero_fill(text))),
        });
        parts.extend(has_level.then(|| (Part::Level, format!("{worst}({text})"))));
    }
    parts.extend(query.other_state.clone().map(|text| (Part::OtherState, text)));
    parts
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rules_with_the_same_targets_read_them_once() {
        let describe_rule = |limit: u32| {
            let (mut rule, mut query) = (AlertRule::default(), RuleQuery::default());
            query.condition = format!("queue_length > {limit}");
            query.targets = Some("up".to_owned());
            rule.query = Some(query);
            rule
        };
        let (history, limits) = (History::default(), Limits::new(10, 1_000, 86_400));
        let mut batch = Batch::open(&describe_rule(10), &history, limits, Micros::default());
        batch.add(TimelineEntryId(1), &describe_rule(10), &history, Vec::new());
        batch.add(TimelineEntryId(2), &describe_rule(50), &history, Vec::new());

        let query = batch.to_query().unwrap();
        let text = query.ask.text();
        for expression in ["queue_length > 10", "queue_length > 50", "count(up == 0)"] {
            assert_eq!(text.matches(expression).count(), 1, "{expression} in {text}");
        }
        assert!(text.contains(r#""0 down,1 down""#), "{text}");
    }

    #[test]
    fn a_shared_series_belongs_only_to_the_rules_that_it_names() {
        let labels = vec![(PART_LABEL.to_owned(), "2 down,11 down".to_owned())];
        let series = Series::new(labels, Vec::new(), 0);
        let owners = (0..20).filter(|position| Part::Down.is_of(*position, &series));
        assert_eq!(owners.collect::<Vec<_>>(), [2, 11]);
    }
}
