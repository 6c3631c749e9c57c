//! Looks for an empty selector's samples at other times.
//!
//! The adjacent days come first. A longer period is searched only if they hold no earlier samples,
//! and on an active source it is only sampled.

use super::checks::{Checks, Counts};
use super::selector::{
    EmptySelector, METRIC_NOW, SELECTOR, SIMILAR_NAMES, Survey, TARGETS, TARGETS_NOW,
};
use crate::query_diagnosis::similar::find_similar;
use crate::query_diagnosis::{Cause, FoundCause, Planned};
use evidence::query::{Query, QuerySpec};
use evidence::time::{Window, default_step};

/// The check that counts the selector without some or all of its label matchers.
const BROADER: &str = "fewer matchers";
const NEAR_MARGINS_SECS: [i64; 3] = [86_400, 21_600, 3_600];
const FAR_MARGIN_SECS: i64 = 30 * 86_400;
/// For a source that may have stopped collecting altogether.
const IDLE_MARGIN_SECS: i64 = 400 * 86_400;
const MAX_POINTS: u32 = 700;
const MIN_STEP_SECS: u32 = 300;

/// How much of each step a probe reads.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Coverage {
    Complete,
    /// Only the last [`MIN_STEP_SECS`].
    Sampled,
}

struct SeriesPresence<'a> {
    counts: Counts<'a>,
    window: Window,
    period_secs: i64,
}

impl SeriesPresence<'_> {
    /// The periods in which a check found samples.
    fn list_periods(&self, check: &str) -> impl Iterator<Item = Window> {
        let length = self.period_secs;
        (self.counts.points(check))
            .map(move |point| Window { start: point.at.plus_secs(-length), end: point.at })
    }

    fn find_nearest(&self, check: &str, span: Window) -> Option<Window> {
        let overhang =
            |period: &Window| (span.start.0 - period.start.0).max(period.end.0 - span.end.0).max(0);
        self.list_periods(check).min_by_key(overhang)
    }

    fn has_metric_until(&self, span: Window) -> bool {
        self.list_periods(BROADER).any(|period| period.start.secs() < span.end.secs())
    }
}

pub(super) fn explain(empty: &EmptySelector<'_>, survey: &Survey<'_>) -> Planned<FoundCause> {
    if let Some(verdict) = empty.blame_matcher(survey) {
        return confirm_blame(empty, survey, verdict);
    }
    let near = search_near(empty, Some(&empty.metric()))?;
    let far = match &near {
        Some(near) if !near.has_metric_until(empty.span) => search_far(empty, survey, near)?,
        _ => None,
    };
    let find = |check| near.iter().chain(&far).find_map(|one| one.find_nearest(check, empty.span));
    let now = empty.metrics.prober.case.now;
    let current = Window { start: now.plus_secs(-empty.span.secs()), end: now };
    let current = survey.counts.has(METRIC_NOW).then_some(current);
    let verdict = match (find(SELECTOR), find(BROADER).or(current)) {
        (Some(period), _) => explain_gap(empty, &empty.selector(), period),
        (None, Some(period)) if contains(empty.span, period) => {
            let verdict = empty.blame_matcher(&empty.survey(period)?);
            return Ok(verdict.unwrap_or_else(|| explain_missing(empty, survey, None)));
        }
        (None, Some(period)) => explain_gap(empty, &empty.metric(), period),
        (None, None) => return Ok(explain_missing(empty, survey, far.as_ref())),
    };
    let precedes_all_data =
        !shows_other_data(survey) && far.is_some_and(|far| !far.has_metric_until(empty.span));
    if !precedes_all_data {
        return Ok(verdict);
    }
    let note = "No earlier samples were found, and `up` has none for that time either: the data \
        has expired, or was not collected yet.";
    Ok(FoundCause { cause: Cause::OutsideRetention, ..verdict }.with_note(note))
}

/// The survey covers only the end of a long range, and the blamed matcher may have series earlier.
fn confirm_blame(
    empty: &EmptySelector<'_>,
    survey: &Survey<'_>,
    verdict: FoundCause,
) -> Planned<FoundCause> {
    let near = search_near(empty, empty.select_through_blamed(survey).as_deref())?;
    let find = |check| near.as_ref()?.find_nearest(check, empty.span);
    Ok(match (find(SELECTOR), find(BROADER)) {
        (Some(period), _) => explain_gap(empty, &empty.selector(), period),
        (None, Some(period)) if contains(empty.span, period) => {
            empty.blame_matcher(&empty.survey(period)?).unwrap_or(verdict)
        }
        (None, _) => verdict,
    })
}

fn shows_other_data(survey: &Survey<'_>) -> bool {
    survey.counts.has(TARGETS) || survey.counts.has(SIMILAR_NAMES)
}

/// A source that shows no activity may be a short snapshot, which sampling would miss.
fn choose_far_coverage(survey: &Survey<'_>) -> Coverage {
    let is_collecting = survey.counts.has(TARGETS_NOW) || survey.counts.has(METRIC_NOW);
    if is_collecting || shows_other_data(survey) { Coverage::Sampled } else { Coverage::Complete }
}

fn search_near<'a>(
    empty: &EmptySelector<'a>,
    broader: Option<&str>,
) -> Planned<Option<SeriesPresence<'a>>> {
    let Window { start, end } = empty.span;
    let mut probes = NEAR_MARGINS_SECS.into_iter().map(|margin| {
        let window = Window { start: start.plus_secs(-margin), end: end.plus_secs(margin) };
        build_probe(empty, window, broader, Coverage::Complete)
    });
    let permitted = probes.find(|(query, _)| empty.metrics.prober.permits(query));
    permitted.map_or(Ok(None), |probe| run(empty, probe))
}

fn search_far<'a>(
    empty: &EmptySelector<'a>,
    survey: &Survey<'_>,
    near: &SeriesPresence<'_>,
) -> Planned<Option<SeriesPresence<'a>>> {
    let (span, now) = (empty.span, empty.metrics.prober.case.now);
    let window = if survey.counts.has(METRIC_NOW) && now < span.start {
        return Ok(None);
    } else if near.counts.has(BROADER) || survey.counts.has(METRIC_NOW) {
        Window { start: span.start.plus_secs(-FAR_MARGIN_SECS), end: span.end }
    } else {
        let margin = if shows_other_data(survey) { FAR_MARGIN_SECS } else { IDLE_MARGIN_SECS };
        Window { start: span.start.min(now).plus_secs(-margin), end: span.end.max(now) }
    };
    run(empty, build_probe(empty, window, Some(&empty.metric()), choose_far_coverage(survey)))
}

/// Reads the window in periods, of which one ends with the selector's span. Also
/// returns their length.
fn build_probe(
    empty: &EmptySelector<'_>,
    window: Window,
    broader: Option<&str>,
    coverage: Coverage,
) -> (Query, i64) {
    let step_secs = default_step(window, MAX_POINTS).max(MIN_STEP_SECS);
    let period_secs = if coverage == Coverage::Sampled { MIN_STEP_SECS } else { step_secs };
    let mut checks = Checks::default();
    checks.count(SELECTOR, &format!("last_over_time({}[{period_secs}s])", empty.selector()));
    if let Some(broader) = broader {
        checks.count(BROADER, &format!("last_over_time({broader}[{period_secs}s])"));
    }
    let (anchor, step) = (empty.span.end, i64::from(step_secs));
    let round_up = |secs: i64| (secs + step - 1) / step * step;
    let window = Window {
        start: anchor.plus_secs(-round_up(anchor.secs() - window.start.secs())),
        end: anchor.plus_secs(round_up(window.end.secs() - anchor.secs())),
    };
    let spec = QuerySpec::promql_range(checks.to_promql(), step_secs);
    (Query { ask: spec, window }, i64::from(period_secs))
}

fn run<'a>(
    empty: &EmptySelector<'a>,
    (query, period_secs): (Query, i64),
) -> Planned<Option<SeriesPresence<'a>>> {
    let window = query.window;
    let response = empty.metrics.prober.try_run(query)?;
    Ok(response.map(|response| SeriesPresence {
        counts: Counts::of(response),
        window,
        period_secs,
    }))
}

fn contains(span: Window, period: Window) -> bool {
    span.start.secs() <= period.start.secs() && period.end.secs() <= span.end.secs()
}

fn explain_gap(empty: &EmptySelector<'_>, series: &str, period: Window) -> FoundCause {
    if contains(empty.span, period) {
        return explain_missed(empty, period);
    }
    let length = empty.metrics.window().secs().max(period.secs());
    let window = if period.end <= empty.span.end {
        Window { start: period.end.plus_secs(-length), ..period }
    } else {
        Window { end: period.start.plus_secs(length), ..period }
    };
    let text = format!("`{series}` has no samples here, but has some within {}.", period.text());
    FoundCause::new(Cause::NoSamples, text).with_correction(move_query(empty, window))
}

pub(super) fn explain_missed(empty: &EmptySelector<'_>, period: Window) -> FoundCause {
    let text = format!(
        "`{}` has samples within {}, but none at the times that the query evaluates.",
        empty.selector(),
        period.text()
    );
    FoundCause::new(Cause::NoSamples, text).with_correction(move_query(empty, period))
}

fn explain_missing(
    empty: &EmptySelector<'_>,
    survey: &Survey<'_>,
    searched: Option<&SeriesPresence<'_>>,
) -> FoundCause {
    let verdict = match searched {
        Some(far) if !shows_other_data(survey) => {
            let text = format!(
                "No series of `{}` was found since {}. `up` has none here either, so the source \
                 may have no data for this time.",
                empty.metric(),
                far.window.start.day()
            );
            FoundCause::new(Cause::NoSamples, text)
        }
        Some(SeriesPresence { window: Window { start, end }, .. }) => {
            let (metric, start, end) = (empty.metric(), start.day(), end.day());
            let text = format!(
                "`{metric}` has no series near this time, or in spot checks from {start} to {end}."
            );
            FoundCause::new(
                if empty.name.is_some() { Cause::UnknownMetric } else { Cause::Matcher },
                text,
            )
        }
        None => FoundCause::new(
            Cause::NoSamples,
            format!("`{}` has no samples here.", empty.selector()),
        )
        .with_note("Whether the metric exists at other times could not be checked."),
    };
    match empty.name.and_then(|name| find_similar(name, survey.counts.values(SIMILAR_NAMES))) {
        Some(name) => {
            verdict.with_note(&format!("`{name}` exists.")).with_correction(empty.rename(name))
        }
        None => verdict,
    }
}

/// The query over the range in which the selector reads the samples of `window`. `None` if the
/// `@` modifier may fix its time.
fn move_query(empty: &EmptySelector<'_>, window: Window) -> Option<Query> {
    let original = empty.metrics.prober.case.query;
    let offset = original.window.end.secs() - empty.span.end.secs();
    let window =
        Window { start: window.start.plus_secs(offset), end: window.end.plus_secs(offset) };
    let spec = QuerySpec::promql_range(original.ask.text(), default_step(window, MAX_POINTS));
    (!empty.metrics.root.to_string().contains(" @ ")).then_some(Query { ask: spec, window })
}
