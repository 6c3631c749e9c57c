//! Evaluates the effect of an action by its medians, for a measurement that has no
//! [assessment](crate::rules::assessment): one of results that a person ran, or of an earlier release.

use super::{
    MeasurementStage, lookback_secs, measured_windows, measurement_stage, milestone_times,
};
use crate::model::event::{Direction, Measurement};
use crate::model::state::{Action, State};
use crate::rules::action_status::{ActionStatus, OutcomeCaveat, judge_action};
use crate::rules::assessment::Judgement;
use crate::rules::evidence_title::{UNTITLED, title_evidence};
use crate::text::escape_markdown;
use evidence::display::{
    capitalize, format_relative_change, format_rounded, format_significant, format_value,
};
use evidence::reading::reduce::MIN_POINTS;
use evidence::secrets::mask;
use evidence::time::Micros;
use serde::{Deserialize, Serialize};

/// The effect of an action on its chosen metric. "Noise" is the range of values before the action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Verdict {
    /// Moved beyond the noise in the expected direction.
    Improved,
    /// Stayed within the noise.
    None,
    /// Moved beyond the noise in the opposite direction.
    Worse,
    /// Some series improved and others got worse.
    Mixed,
    /// No series got worse, but one disappeared, is new or has too few points.
    Incomplete,
    /// Measured, but the expected effect was recorded after the action.
    StatedAfterwards,
    Unmeasured(Unmeasured),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Unmeasured {
    /// No expected effect was recorded.
    NoExpectation,
    NotCompared,
    /// No series has values in both windows.
    NoNumbers,
    /// No series has enough points in both windows to distinguish a change from noise.
    TooFewPoints,
}

impl Verdict {
    pub fn label(self) -> &'static str {
        match self {
            Self::Improved => "improved",
            Self::None => "no effect",
            Self::Worse => "worse",
            Self::Mixed => "mixed",
            Self::Incomplete => "some series could not be compared",
            Self::StatedAfterwards => "measured with a metric chosen afterwards",
            Self::Unmeasured(Unmeasured::NoExpectation) => "effect not measured",
            Self::Unmeasured(Unmeasured::NotCompared) => "effect not measured yet",
            Self::Unmeasured(Unmeasured::NoNumbers) => "no data to compare",
            Self::Unmeasured(Unmeasured::TooFewPoints) => "not enough data",
        }
    }
}

/// Returns the verdict's label. With too few points for a verdict, reports the values instead so
/// that an obvious jump is still visible.
pub fn describe_effect(action: &Action) -> String {
    match (verdict_of(action), &action.measured) {
        (Some(Verdict::Unmeasured(Unmeasured::TooFewPoints)), Some((_, before, after))) => {
            describe_change(before, after)
        }
        (Some(Verdict::StatedAfterwards), _) => {
            let verdict = measured_verdict(action).map_or("measured", Verdict::label);
            format!("{verdict} (metric chosen afterwards)")
        }
        (verdict, _) => verdict.map_or("not done", Verdict::label).to_owned(),
    }
}

/// Formats a one-line title as `action: effect`.
pub fn effect_title(text: &str, effect: &str) -> String {
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
    format!("{}: {effect}", text.trim_end_matches('.'))
}

/// Evaluates an action, or returns `None` if it is not done. The first matching row applies.
///
/// | Condition | Verdict |
/// |---|---|
/// | no expected effect | `NoExpectation` |
/// | windows not compared | `NotCompared` |
/// | no series has values in both windows | `NoNumbers` |
/// | no series has enough points in both | `TooFewPoints` |
/// | expectation recorded after the action | `StatedAfterwards` |
/// | series moved in both directions | `Mixed` |
/// | series moved only against the expectation | `Worse` |
/// | a series is in only one window or has too few points | `Incomplete` |
/// | series moved only as expected | `Improved` |
/// | no series moved beyond its noise | `None` |
pub fn verdict_of(action: &Action) -> Option<Verdict> {
    let verdict = measured_verdict(action)?;
    let is_late = stated_afterwards(action) && !matches!(verdict, Verdict::Unmeasured(_));
    Some(if is_late { Verdict::StatedAfterwards } else { verdict })
}

/// Like [`verdict_of`], but follows the action's assessment if it has one, and gives no verdict for an
/// outdated measurement, or for an early reading of the medians.
pub fn current_verdict(state: &State, action: &Action) -> Option<Verdict> {
    let verdict = judge_action(state, action);
    if let Some(assessment) = &verdict.assessment {
        return Some(match (verdict.status, verdict.caveat) {
            (_, Some(OutcomeCaveat::MetricChosenAfterwards)) => Verdict::StatedAfterwards,
            (ActionStatus::Improved, _) => Verdict::Improved,
            (ActionStatus::NoEffect, _) => Verdict::None,
            (ActionStatus::Worse, _) => Verdict::Worse,
            (ActionStatus::Mixed, _) => Verdict::Mixed,
            _ if matches!(assessment.judgement, Judgement::TooEarly | Judgement::CutShort) => {
                Verdict::Unmeasured(Unmeasured::TooFewPoints)
            }
            _ => Verdict::Incomplete,
        });
    }
    match measurement_stage(state, action) {
        None | Some(MeasurementStage::Final) => verdict_of(action),
        Some(_) => Some(Verdict::Unmeasured(Unmeasured::TooFewPoints)),
    }
}

/// Where the metric stands so far, however few points follow the action. `None` if no series has
/// enough earlier points to tell its noise.
pub(crate) fn early_verdict(action: &Action) -> Option<Verdict> {
    let ((_, effect), (_, before, after)) =
        action.expects.as_ref().zip(action.measured.as_ref())?;
    let moves: Vec<Option<Direction>> = compare_series(before, after)
        .iter()
        .filter(|item| has_enough_points(item.before))
        .map(|item| departure(item.before, item.after))
        .collect();
    let as_expected = moves.contains(&Some(effect.direction));
    let opposite = moves.iter().flatten().any(|direction| *direction != effect.direction);
    (!moves.is_empty()).then_some(match (as_expected, opposite) {
        (true, true) => Verdict::Mixed,
        (true, false) => Verdict::Improved,
        (false, true) => Verdict::Worse,
        (false, false) => Verdict::None,
    })
}

impl Action {
    /// Whether the impact went on, and even the best sample after the action is no better than the
    /// earlier median, allowing for noise. Unlike a verdict, this needs only a few samples.
    pub(crate) fn is_still_failing(&self, state: &State) -> bool {
        let (Some(done), Some((_, effect)), Some((_, before, after)), Some((_, window))) =
            (&self.done, &self.expects, &self.measured, measured_windows(state, self))
        else {
            return false;
        };
        let is_no_better = |item: &SeriesChange<'_>| {
            let (old, new) = (value_range(item.before)?, value_range(item.after)?);
            let median = parse_finite(&item.before.median)?;
            // The rise at the start of an outage can stretch the earlier range over any value.
            let noise = (old.1 - old.0).min(median.abs() / 4.0);
            let gain = match effect.direction {
                Direction::Down => median - new.0,
                Direction::Up => new.1 - median,
            };
            Some(gain <= noise && item.before.points.min(item.after.points) > 1)
        };
        let (changes, [onset, _, _, mitigated, resolved]) =
            (compare_series(before, after), milestone_times(state));
        let could_improve = |item: &SeriesChange<'_>| {
            effect.direction == Direction::Up || parse_finite(&item.before.median) > Some(0.0)
        };
        onset.at.is_none_or(|at| at < done.at)
            && mitigated.at.or(resolved.at).is_none_or(|at| at >= window.end)
            // Until then, a range such as `[5m]` still covers time before the action.
            && done.at.plus_secs(lookback_secs(effect).into()) <= window.end
            && only_in(before, after).is_empty()
            && changes.iter().any(could_improve)
            && changes.iter().all(|item| is_no_better(item) == Some(true))
    }
}

/// Like [`verdict_of`], regardless of when the metric was chosen.
pub(crate) fn measured_verdict(action: &Action) -> Option<Verdict> {
    action.done.as_ref()?;
    let Some((_, effect)) = &action.expects else {
        return Some(Verdict::Unmeasured(Unmeasured::NoExpectation));
    };
    let Some((_, before, after)) = &action.measured else {
        return Some(Verdict::Unmeasured(Unmeasured::NotCompared));
    };
    let changes = compare_series(before, after);
    let as_expected = changes.iter().any(|item| item.beyond == Some(effect.direction));
    let opposite = changes
        .iter()
        .any(|item| item.beyond.is_some_and(|direction| direction != effect.direction));
    let is_complete = changes.iter().all(SeriesChange::has_enough_points)
        && only_in(before, after).is_empty()
        && only_in(after, before).is_empty();
    Some(match (as_expected, opposite) {
        _ if changes.is_empty() => Verdict::Unmeasured(Unmeasured::NoNumbers),
        _ if !changes.iter().any(SeriesChange::has_enough_points) => {
            Verdict::Unmeasured(Unmeasured::TooFewPoints)
        }
        (true, true) => Verdict::Mixed,
        (false, true) => Verdict::Worse,
        _ if !is_complete => Verdict::Incomplete,
        (true, false) => Verdict::Improved,
        (false, false) => Verdict::None,
    })
}

/// Whether the expected effect was recorded after the action, when it could have been
/// cherry-picked.
pub(crate) fn stated_afterwards(action: &Action) -> bool {
    action.done.as_ref().zip(action.expects.as_ref()).is_some_and(|(done, (stated, _))| {
        stated.seq > done.recorded.seq || stated.at > latest_possible_time(done.at)
    })
}

/// A time with zero seconds is assumed to have minute precision, so this returns the end of that
/// minute.
pub fn latest_possible_time(done: Micros) -> Micros {
    if done.0 % 60_000_000 == 0 { done.plus_secs(60) } else { done }
}

/// A reader still accepts "tripled" for a factor of 2.9, but not for 2.8.
const MAX_FACTOR_ERROR: f64 = 0.05;

/// One series before and after an action.
#[derive(Clone, Copy, Debug)]
pub struct SeriesChange<'a> {
    /// The series labels. Empty if the metric has a single series.
    pub name: &'a str,
    pub before: &'a Measurement,
    pub after: &'a Measurement,
    /// The direction in which the median moved beyond the noise. `None` if it did not, or if there
    /// are too few points.
    pub beyond: Option<Direction>,
}

impl SeriesChange<'_> {
    fn has_enough_points(&self) -> bool {
        has_enough_points(self.before) && has_enough_points(self.after)
    }

    /// Formats the difference of the medians with its 95% interval. Adds the ratio unless the
    /// change is within the noise, and a caveat if there are too few points.
    pub fn difference(&self) -> String {
        let (Some(first), Some(second)) =
            (parse_finite(&self.before.median), parse_finite(&self.after.median))
        else {
            return String::new();
        };
        let within = match (median_range(self.before), median_range(self.after)) {
            (Some((low, high)), Some((after_low, after_high))) => {
                format!(
                    " (95% CI {} to {})",
                    format_signed(after_low - high),
                    format_signed(after_high - low)
                )
            }
            _ => String::new(),
        };
        let has_ratio =
            (self.beyond.is_some() || !self.has_enough_points()) && first > 0.0 && second > 0.0;
        let times = if has_ratio { format_ratio(second / first) } else { String::new() };
        format!("{}{within}{times}{}", format_signed(second - first), self.sample_size_caveat())
    }

    fn sample_size_caveat(&self) -> String {
        if self.has_enough_points() {
            return String::new();
        }
        format!(" (few samples: {} before, {} after)", self.before.points, self.after.points)
    }

    /// For example, `rose from 11,870 to 33,100, +21,200, 2.79×`.
    fn describe(&self) -> String {
        if self.before.median == self.after.median && !self.has_enough_points() {
            return format!(
                "stayed at {}{}",
                format_measured(&self.after.median),
                self.sample_size_caveat()
            );
        }
        format!(
            "{} from {} to {}, {}",
            self.choose_verb(),
            format_measured(&self.before.median),
            format_measured(&self.after.median),
            self.difference()
        )
    }

    /// For example, `tripled, from 11,728/s to 35,000/s`.
    fn describe_plainly(&self, unit: &str) -> String {
        let [from, to] = [self.before, self.after].map(|window| {
            let median = parse_finite(&window.median);
            median.map_or_else(|| window.median.clone(), |value| format_value(value, unit))
        });
        let change = match self.name_multiple() {
            _ if from == to => format!("stayed at {to}"),
            Some(verb) => format!("{verb}, from {from} to {to}"),
            None => format!("{} from {from} to {to}", self.choose_verb()),
        };
        escape_markdown(&change) + &self.sample_size_caveat()
    }

    fn may_be_equal(&self) -> bool {
        let ranges = median_range(self.before).zip(median_range(self.after));
        ranges.is_some_and(|(old, new)| new.0 <= old.1 && old.0 <= new.1)
    }

    fn choose_verb(&self) -> &'static str {
        match self.beyond {
            Some(Direction::Up) if self.may_be_equal() => "probably rose",
            Some(Direction::Down) if self.may_be_equal() => "probably fell",
            Some(Direction::Up) => "rose",
            Some(Direction::Down) => "fell",
            None if self.has_enough_points() => "did not change beyond its earlier variation,",
            None => "went",
        }
    }

    /// The everyday verb for a certain change by a round factor.
    fn name_multiple(&self) -> Option<&'static str> {
        self.beyond.filter(|_| !self.may_be_equal())?;
        let before = parse_finite(&self.before.median).filter(|median| *median > 0.0)?;
        let ratio = parse_finite(&self.after.median)? / before;
        let verbs = [(0.5, "halved"), (2.0, "doubled"), (3.0, "tripled")];
        let is_near = |factor: f64| (ratio / factor - 1.0).abs() <= MAX_FACTOR_ERROR;
        verbs.into_iter().find_map(|(factor, verb)| is_near(factor).then_some(verb))
    }
}

/// Compares each series separately, because one broker's recovery can hide within the spread of its
/// peers. Changed series come first. Series without values in both windows are omitted.
pub fn compare_series<'a>(
    before: &'a Measurement,
    after: &'a Measurement,
) -> Vec<SeriesChange<'a>> {
    let pairs: Vec<(&str, &Measurement, &Measurement)> =
        if before.series.is_empty() && after.series.is_empty() {
            vec![("", before, after)]
        } else {
            before
                .series
                .iter()
                .filter_map(|(name, before)| Some((name.as_str(), before, after.series.get(name)?)))
                .collect()
        };
    let compared = pairs.into_iter().filter_map(|(name, before, after)| {
        value_range(before).zip(parse_finite(&after.median))?;
        let beyond = departure(before, after);
        let item = SeriesChange { name, before, after, beyond };
        Some(SeriesChange { beyond: beyond.filter(|_| item.has_enough_points()), ..item })
    });
    let mut changes: Vec<SeriesChange<'_>> = compared.collect();
    changes.sort_by_key(|item| item.beyond.is_none());
    changes
}

/// The direction in which the median left the earlier range, or else made a large and certain move.
fn departure(before: &Measurement, after: &Measurement) -> Option<Direction> {
    let ((low, high), median) = (value_range(before)?, parse_finite(&after.median)?);
    if median > high {
        return Some(Direction::Up);
    }
    if median < low {
        return Some(Direction::Down);
    }
    // A few stray points, such as the rise at the start of an outage, can stretch the range over
    // any later value. A median that has certainly halved or doubled has changed all the same.
    let ((low, high), (after_low, after_high)) = median_range(before).zip(median_range(after))?;
    if low > 0.0 && after_high < low / 2.0 {
        Some(Direction::Down)
    } else if high > 0.0 && after_low > high * 2.0 {
        Some(Direction::Up)
    } else {
        None
    }
}

fn has_enough_points(measured: &Measurement) -> bool {
    usize::try_from(measured.points).is_ok_and(|points| points >= MIN_POINTS)
}

fn median_range(measured: &Measurement) -> Option<(f64, f64)> {
    let [low, high] = measured.median_range.as_ref()?;
    parse_finite(low).zip(parse_finite(high))
}

/// Lists the series that have values in `item` but not in `other`.
fn only_in<'a>(item: &'a Measurement, other: &Measurement) -> Vec<&'a str> {
    let has_number = |measured: &Measurement| parse_finite(&measured.median).is_some();
    let is_alone = |name: &str, measured: &Measurement| {
        has_number(measured) && !other.series.get(name).is_some_and(has_number)
    };
    item.series
        .iter()
        .filter(|(name, measured)| is_alone(name, measured))
        .map(|(name, _)| name.as_str())
        .collect()
}

const MAX_LISTED_SERIES: usize = 5;

/// Describes the change in note markup, such as
/// `the median rose from 11,870 to 33,100, +21,200, 2.79×`. Also lists series that could not be
/// compared.
pub fn describe_change(before: &Measurement, after: &Measurement) -> String {
    let changes = compare_series(before, after);
    if let [item] = changes.as_slice()
        && item.name.is_empty()
    {
        return format!("the median {}", item.describe());
    }
    list_changes(before, after, &|item| item.describe())
}

/// Like [`describe_change`], but as a sentence for a screen. It names the metric and its unit, and
/// leaves out the statistics.
pub fn describe_change_plainly(state: &State, before: &Measurement, after: &Measurement) -> String {
    let unit = state.find_unit(after.evidence).unwrap_or_default();
    if let [item] = compare_series(before, after).as_slice()
        && item.name.is_empty()
    {
        let title = state.evidence.get(&after.evidence).map(|record| title_evidence(state, record));
        let subject = escape_markdown(title.as_deref().unwrap_or(UNTITLED));
        return format!("{subject} {}.", item.describe_plainly(unit));
    }
    format!("{}.", capitalize(&list_changes(before, after, &|item| item.describe_plainly(unit))))
}

fn list_changes(
    before: &Measurement,
    after: &Measurement,
    describe: &dyn Fn(&SeriesChange<'_>) -> String,
) -> String {
    let changes = compare_series(before, after);
    let (comparable, sparse): (Vec<&SeriesChange<'_>>, Vec<&SeriesChange<'_>>) =
        changes.iter().partition(|item| item.has_enough_points());
    let beyond = comparable.iter().filter(|item| item.beyond.is_some()).count();
    let describe_all = |group: &[&SeriesChange<'_>]| {
        join_truncated(
            group.iter().map(|item| format!("{} {}", quote_name(item.name), describe(item))),
        )
    };
    let mut parts = match (comparable.len(), beyond) {
        (0, _) if sparse.is_empty() => {
            match (parse_finite(&before.median), parse_finite(&after.median)) {
                (Some(_), None) => vec!["no data after the action".to_owned()],
                (None, Some(_)) => vec!["no data before the action".to_owned()],
                _ => vec!["no series has data in both windows".to_owned()],
            }
        }
        (0, _) => Vec::new(),
        (all, 0) => vec![format!("none of {all} series changed beyond its earlier variation")],
        (all, changed) => vec![format!(
            "{changed} of {all} series changed: {}",
            describe_all(comparable.get(..changed).unwrap_or(&comparable))
        )],
    };
    parts.extend((!sparse.is_empty()).then(|| describe_all(&sparse)));
    let named = |text: &str, names: Vec<&str>| {
        (!names.is_empty())
            .then(|| format!("{text}: {}", join_truncated(names.into_iter().map(quote_name))))
    };
    parts.extend(named("no data after", only_in(before, after)));
    parts.extend(named("no data before", only_in(after, before)));
    parts.join("; ")
}

/// Wraps a name in backticks so that labels are not parsed as citations, and masks its secrets.
fn quote_name(name: &str) -> String {
    format!("`{}`", mask(name).replace('`', "'"))
}

fn join_truncated(all: impl ExactSizeIterator<Item = String>) -> String {
    let more = all.len().saturating_sub(MAX_LISTED_SERIES);
    let more = (more > 0).then(|| format!("and {more} more"));
    all.take(MAX_LISTED_SERIES).chain(more).collect::<Vec<_>>().join("; ")
}

/// The minimum and maximum of a window.
fn value_range(measured: &Measurement) -> Option<(f64, f64)> {
    parse_finite(&measured.low).zip(parse_finite(&measured.high)).filter(|_| measured.points > 0)
}

/// Rounds a stored statistic for display.
pub fn format_measured(value: &str) -> String {
    parse_finite(value).map_or_else(|| value.to_owned(), format_rounded)
}

fn parse_finite(text: &str) -> Option<f64> {
    text.parse().ok().filter(|value: &f64| value.is_finite())
}

/// Formats as `, 2.93×`, or below a factor of two as a percentage: `, -81.8%`.
fn format_ratio(ratio: f64) -> String {
    if ratio >= 2.0 {
        format!(", {}×", format_significant(ratio))
    } else {
        format!(", {}", format_relative_change(ratio - 1.0))
    }
}

fn format_signed(value: f64) -> String {
    let sign = if value > 0.0 { "+" } else { "" };
    format!("{sign}{}", format_significant(value))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::id::EvidenceId;
    use std::collections::BTreeMap;

    fn measured([low, median, high]: [&str; 3], range: Option<[&str; 2]>) -> Measurement {
        let median_range = range.map(|range| range.map(str::to_owned));
        let (low, median, high) = (low.into(), median.into(), high.into());
        Measurement {
            evidence: EvidenceId(1),
            points: 20,
            low,
            median,
            high,
            median_range,
            series: BTreeMap::new(),
        }
    }

    /// Builds one series per broker from its minimum, median and maximum.
    fn brokers<const COUNT: usize>(all: [(&str, [&str; 3]); COUNT]) -> Measurement {
        let series = all.map(|(name, values)| (name.to_owned(), measured(values, None)));
        Measurement { series: series.into(), ..measured(["1", "16", "47"], None) }
    }

    #[test]
    fn difference_includes_interval_and_ratio() {
        // The experiment of 10 September: 11,870 requests a second before, 33,100 after.
        let before = measured(["11400", "11870", "12160"], Some(["11400", "12160"]));
        let after = measured(["32600", "33100", "36300"], Some(["32600", "36300"]));
        assert_eq!(
            describe_change(&before, &after),
            "the median rose from 11,870 to 33,100, +21,200 (95% CI +20,400 to +24,900), 2.79×"
        );
    }

    #[test]
    fn a_plain_sentence_names_a_round_factor_only_if_it_is_near_and_certain() {
        let before = measured(["90", "100", "110"], Some(["95", "105"]));
        let describe = |after: [&str; 3]| {
            let after = measured(after, Some([after[0], after[2]]));
            compare_series(&before, &after)[0].describe_plainly("")
        };
        assert_eq!(describe(["280", "298", "310"]), "tripled, from 100 to 298");
        assert_eq!(describe(["45", "51", "55"]), "halved, from 100 to 51");
        assert_eq!(describe(["240", "250", "260"]), "rose from 100 to 250");
        assert_eq!(describe(["100", "200", "260"]), "probably rose from 100 to 200");
        assert_eq!(describe(["90", "100", "110"]), "stayed at 100");
    }

    #[test]
    fn omits_unavailable_intervals_and_values() {
        assert_eq!(
            describe_change(&measured(["0"; 3], None), &measured(["-2.5"; 3], None)),
            "the median fell from 0 to -2.5, -2.5"
        );
        assert_eq!(
            describe_change(&measured([""; 3], None), &measured([""; 3], None)),
            "no series has data in both windows"
        );
        assert_eq!(
            describe_change(&measured(["3"; 3], None), &measured([""; 3], None)),
            "no data after the action"
        );
    }

    #[test]
    fn title_joins_action_and_effect() {
        let title = effect_title("Stop the eight\nreplication consumers.", "improved");
        assert_eq!(title, "Stop the eight replication consumers: improved");
    }

    /// The interval bounds any undetected effect to a few hundred requests per second.
    #[test]
    fn change_within_noise_includes_its_interval() {
        let before = measured(["11491", "11700", "11907"], Some(["11600", "11800"]));
        let after = measured(["11565", "11750", "11920"], Some(["11650", "11850"]));
        assert_eq!(
            describe_change(&before, &after),
            "the median did not change beyond its earlier variation, from 11,700 to 11,750, +50 (95% CI -150 to +250)"
        );
    }

    #[test]
    fn unchanged_sparse_series_has_a_caveat() {
        let before = Measurement { points: 2, ..measured(["0"; 3], None) };
        let expected = "the median stayed at 0 (few samples: 2 before, 20 after)";
        assert_eq!(describe_change(&before, &measured(["0"; 3], None)), expected);
    }

    #[test]
    fn seven_points_are_too_few_to_detect_a_change() {
        let before = Measurement { points: 7, ..measured(["100"; 3], None) };
        let after = measured(["101"; 3], None);
        assert_eq!(
            compare_series(&before, &after).iter().map(|item| item.beyond).collect::<Vec<_>>(),
            [None]
        );
        let text = "the median went from 100 to 101, +1, +1% (few samples: 7 before, 20 after)";
        assert_eq!(describe_change(&before, &after), text);
        assert_eq!(
            compare_series(&Measurement { points: 8, ..before }, &after)
                .first()
                .and_then(|item| item.beyond),
            Some(Direction::Up)
        );
    }

    /// FetchFollower local time, p75 in ms: D drops from 12-15 to 1, while E stays at 17-47.
    #[test]
    fn detects_one_recovering_series_among_peers() {
        let before = brokers([("D", ["12", "13", "15"]), ("E", ["17", "30", "47"])]);
        let after = brokers([("D", ["1", "1", "1"]), ("E", ["17", "31", "47"])]);
        assert_eq!(
            describe_change(&before, &after),
            "1 of 2 series changed: `D` fell from 13 to 1, -12, -92.3%"
        );
    }

    #[test]
    fn sparse_series_reports_both_medians() {
        let (mut before, after) =
            (brokers([("D", ["12", "13", "15"])]), brokers([("D", ["1", "1", "1"])]));
        before.series.values_mut().for_each(|item| item.points = 3);
        let text = "`D` went from 13 to 1, -12, -92.3% (few samples: 3 before, 20 after)";
        assert_eq!(describe_change(&before, &after), text);
    }

    #[test]
    fn lists_series_present_in_only_one_window() {
        let before = brokers([("D", ["12", "13", "15"]), ("E", ["17", "30", "47"])]);
        let after = brokers([("D", ["1", "1", "1"]), ("F", ["2", "2", "2"])]);
        let expected = "1 of 1 series changed: `D` fell from 13 to 1, -12, -92.3%; no data after: `E`; no data before: `F`";
        assert_eq!(describe_change(&before, &after), expected);
    }
}
