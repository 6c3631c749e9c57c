//! Explains a selector that matches nothing, by adding its matchers to the metric one at a time.

use super::checks::{Checks, Counts};
use super::tree::Node;
use super::{Metrics, history, operators};
use crate::query_diagnosis::prober::give_up;
use crate::query_diagnosis::similar::find_similar;
use crate::query_diagnosis::{Cause, FoundCause, Planned};
use evidence::query::{Query, QuerySpec};
use evidence::time::Window;
use promql_parser::label::{METRIC_NAME, MatchOp, Matcher, Matchers};
use promql_parser::parser::{Expr, MatrixSelector, VectorSelector};
use regex::Regex;
use std::cell::Cell;

/// A survey reads every series of the metric, so it covers only the end of a long range.
const SURVEY_LENGTHS_SECS: [i64; 3] = [3_600, 1_800, 300];
const MAX_LISTED_VALUES: usize = 6;
const NAME_PARTS: usize = 4;

pub(super) const SELECTOR: &str = "selector";
pub(super) const METRIC_NOW: &str = "metric now";
pub(super) const TARGETS: &str = "scrape targets";
pub(super) const TARGETS_NOW: &str = "scrape targets now";
pub(super) const SIMILAR_NAMES: &str = "similar names";

pub(super) struct EmptySelector<'a> {
    pub metrics: &'a Metrics<'a>,
    /// The times of the samples that it reads.
    pub span: Window,
    pub name: Option<&'a str>,
    /// The selector without `labels` and time modifiers.
    metric: VectorSelector,
    labels: Vec<Matcher>,
}

/// What exists of a selector's metric in one period.
pub(super) struct Survey<'a> {
    pub counts: Counts<'a>,
    window: Window,
}

pub(super) fn explain(
    metrics: &Metrics<'_>,
    node: &Node<'_>,
    selector: &VectorSelector,
) -> Planned<FoundCause> {
    if !selector.matchers.or_matchers.is_empty() {
        return Err(give_up(&format!("`{selector}` matches no series.")));
    }
    let empty = EmptySelector::new(metrics, node.span, selector);
    let survey = empty.survey(node.span)?;
    if survey.counts.has(SELECTOR) {
        let verdict = operators::try_longer_range(metrics, node)?;
        return Ok(verdict.unwrap_or_else(|| history::explain_missed(&empty, survey.window)));
    }
    history::explain(&empty, &survey)
}

impl<'a> EmptySelector<'a> {
    fn new(metrics: &'a Metrics<'a>, span: Window, selector: &'a VectorSelector) -> Self {
        let matchers = &selector.matchers.matchers;
        let is_name = |matcher: &Matcher| matcher.name == METRIC_NAME;
        let has_metric = selector.name.is_some() || matchers.iter().any(is_name);
        let (base, labels) =
            matchers.iter().cloned().partition(|matcher| !has_metric || is_name(matcher));
        let metric = VectorSelector::new(selector.name.clone(), Matchers::new(base));
        Self { metrics, span, name: find_name(selector), metric, labels }
    }

    pub fn metric(&self) -> String {
        self.with_labels(0)
    }

    pub fn selector(&self) -> String {
        self.with_labels(self.labels.len())
    }

    fn with_labels(&self, count: usize) -> String {
        let mut selector = self.metric.clone();
        selector.matchers.matchers.extend(self.labels.iter().take(count).cloned());
        selector.to_string()
    }

    pub fn survey(&self, span: Window) -> Planned<Survey<'a>> {
        let prober = self.metrics.prober;
        let windows = SURVEY_LENGTHS_SECS
            .map(|secs| Window { start: span.start.max(span.end.plus_secs(-secs)), ..span });
        let query = (windows.into_iter())
            .flat_map(|window| [true, false].map(|is_broad| self.build_survey(window, is_broad)))
            .find(|query| prober.permits(query))
            .ok_or_else(|| give_up("A check would exceed the source's limits."))?;
        Ok(Survey { window: query.window, counts: Counts::of(prober.run(query)?) })
    }

    fn build_survey(&self, window: Window, is_broad: bool) -> Query {
        let within = |selector: &str| format!("last_over_time({selector}[{}s])", window.secs());
        let mut checks = Checks::default();
        checks.count(SELECTOR, &within(&self.selector()));
        for (position, matcher) in self.labels.iter().enumerate() {
            // Each check repeats the earlier matchers, and the probe will be refused anyway.
            if checks.is_too_long() {
                break;
            }
            let series = within(&self.with_labels(position));
            checks.list_values(&name_matcher_check(position), &matcher.name, &series);
        }
        checks.count(TARGETS, "up");
        if is_broad {
            let now = self.metrics.prober.case.now.secs();
            checks.count(METRIC_NOW, &format!("{} @ {now}", self.metric()));
            checks.count(TARGETS_NOW, &format!("up @ {now}"));
            if let Some(name) = self.name {
                let similar = format!("{{__name__=~\"{}\"}}", build_name_pattern(name));
                checks.list_values(SIMILAR_NAMES, METRIC_NAME, &similar);
            }
        }
        Query { ask: QuerySpec::promql_instant(checks.to_promql()), window }
    }

    /// The matcher that removed the last series, and its position.
    fn find_blamed(&self, survey: &Survey<'_>) -> Option<(usize, &Matcher)> {
        (self.labels.iter().enumerate())
            .rfind(|(position, _)| survey.counts.has(&name_matcher_check(*position)))
    }

    /// The selector up to and including the blamed matcher, unless that is the last one.
    pub(crate) fn select_through_blamed(&self, survey: &Survey<'_>) -> Option<String> {
        let count = self.find_blamed(survey)?.0 + 1;
        (count < self.labels.len()).then(|| self.with_labels(count))
    }

    /// Names the matcher that removed the last series. `None` if the metric had none.
    pub(crate) fn blame_matcher(&self, survey: &Survey<'_>) -> Option<FoundCause> {
        let (position, matcher) = self.find_blamed(survey)?;
        let values = survey.counts.values(&name_matcher_check(position));
        let replacement = correct_matcher(matcher, &values);
        let period =
            (survey.window != self.span).then(|| format!(" within {}", survey.window.text()));
        let mut text = format!(
            "`{}` has series{}, but none with `{matcher}`. {}",
            self.with_labels(position),
            period.unwrap_or_default(),
            describe_values(&matcher.name, &values)
        );
        if replacement.is_none() && !values.is_empty() {
            // Without the matcher, a count of errors would become a count of all requests.
            text.push_str(" If the matcher is right, no such series was reported.");
            return Some(FoundCause::new(Cause::Matcher, text));
        }
        let correction = self.replace_matcher(matcher, replacement.as_ref());
        Some(FoundCause::new(Cause::Matcher, text).with_correction(correction))
    }

    /// `None` if this would remove what distinguishes two selectors, as in an error ratio.
    fn replace_matcher(&self, old: &Matcher, new: Option<&Matcher>) -> Option<Query> {
        let is_in_all = Cell::new(true);
        let query = self.rewrite_selectors(|selector| {
            let matchers = &mut selector.matchers.matchers;
            match matchers.iter().position(|other| other.to_string() == old.to_string()) {
                Some(position) => {
                    matchers.remove(position);
                    matchers.extend(new.cloned());
                }
                None => is_in_all.set(false),
            }
        });
        (new.is_some() || is_in_all.get()).then_some(query)
    }

    pub fn rename(&self, name: &str) -> Query {
        self.rewrite_selectors(|selector| {
            let matchers = selector.matchers.matchers.iter_mut();
            let names = matchers.filter(|matcher| matcher.name == METRIC_NAME);
            for old in names.map(|matcher| &mut matcher.value).chain(&mut selector.name) {
                name.clone_into(old);
            }
        })
    }

    /// Edits every selector of this metric, because a mistake is usually repeated.
    fn rewrite_selectors(&self, edit: impl Fn(&mut VectorSelector)) -> Query {
        self.metrics.rewrite(|expr| {
            if let Expr::VectorSelector(selector)
            | Expr::MatrixSelector(MatrixSelector { vs: selector, .. }) = expr
                && find_name(selector) == self.name
            {
                edit(selector);
            }
        })
    }
}

fn find_name(selector: &VectorSelector) -> Option<&str> {
    let is_name = |matcher: &&Matcher| matcher.name == METRIC_NAME && matcher.op == MatchOp::Equal;
    let matcher = selector.matchers.matchers.iter().find(is_name);
    selector.name.as_deref().or(matcher.map(|matcher| matcher.value.as_str()))
}

fn name_matcher_check(position: usize) -> String {
    format!("before matcher {}", position + 1)
}

/// Matches the names that differ from `name` in one of its quarters, or lack its last word.
fn build_name_pattern(name: &str) -> String {
    let name = name.replace(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_', ".");
    let replace_part = |part: usize| {
        let head = name.get(..name.len() * part / NAME_PARTS).unwrap_or_default();
        let tail = name.get(name.len() * (part + 1) / NAME_PARTS + 1..).unwrap_or_default();
        // A short name leaves so little that `.*` would match most metrics.
        let gap = if head.len() + tail.len() < NAME_PARTS { ".{1,3}" } else { ".*" };
        format!("{head}{gap}{tail}")
    };
    let stem = name.rsplit_once('_').map(|(stem, _)| stem).filter(|stem| !stem.is_empty());
    let patterns: Vec<_> =
        (0..NAME_PARTS).map(replace_part).chain(stem.map(str::to_owned)).collect();
    format!("(?i){}", patterns.join("|"))
}

fn describe_values(label: &str, values: &[&str]) -> String {
    let listed: Vec<_> =
        values.iter().take(MAX_LISTED_VALUES).map(|value| format!("`{value}`")).collect();
    if listed.is_empty() {
        format!("They have no label `{label}`.")
    } else {
        format!("Its values include {}.", listed.join(", "))
    }
}

/// A matcher that selects one of the existing values, if the original nearly does.
fn correct_matcher(matcher: &Matcher, values: &[&str]) -> Option<Matcher> {
    let Matcher { op, name, value } = matcher;
    let as_regex = |pattern: &str| {
        let regex = Regex::new(&format!("^(?:{pattern})$")).ok()?;
        let matches = values.iter().any(|value| regex.is_match(value));
        matches.then(|| Matcher::new(MatchOp::Re(regex), name, pattern))
    };
    let as_typo = || {
        find_similar(value, values.iter().copied())
            .map(|similar| Matcher::new(MatchOp::Equal, name, similar))
    };
    match op {
        MatchOp::Equal => as_regex(value).or_else(as_typo),
        MatchOp::Re(_) if value.starts_with(char::is_alphabetic) => {
            as_regex(&format!(".*({value}).*")).or_else(as_typo)
        }
        // With a leading `.*`, the pattern `5.*` would match status 405.
        MatchOp::Re(_) => as_regex(&format!("({value}).*")).or_else(as_typo),
        MatchOp::NotEqual | MatchOp::NotRe(_) => None,
    }
}
