//! Judges what an action did to a metric.
//!
//! Each line is judged by itself, and the first matching row applies:
//!
//! | The line | Verdict |
//! |---|---|
//! | Recovered, and most of the way was made before the action | Already recovering |
//! | Recovered | Recovered, or only briefly |
//! | Ends, or has lost its traffic, before it shows anything | No data, or traffic fell |
//! | Has too few samples, or looks healthy but not yet for long enough | Too early |
//! | Fell beyond its normal level, while its rule goes on firing | Past normal |
//! | Fell by more than its noise and its earlier slope explain | Better but still failing, or improved |
//! | Rose by more than those explain | Worse |
//! | Did neither | No effect |
//!
//! Of several lines, the least reassuring one decides. Those that end or begin near the action, as the
//! series of replaced pods do, are joined first.

use super::lines::{Line, MetricHistory, Sample};
use super::outages::{Reference, Scale, Span, Subject};
use super::trend::{
    find_largest_fall, find_slope, find_usual_dip, list_levels, measure_jitter, measure_level,
    select,
};
use evidence::time::{Micros, Window};
use evidence::values::statistics::percentile;
use ledger::rules::assessment::{Assessment, Judgement, Level};
use ledger::rules::episodes::{Episode, Lane, RuleFindings, Symptom};

/// The history before an action covers this many periods of `hold_secs`, or about five minutes.
const EARLIER_HOLDS: i64 = 5;
/// The latest level covers this many periods of `hold_secs`. A negative verdict waits that long
/// too, because a rollout takes time. A shorter recovery counts as brief.
const SETTLED_HOLDS: i64 = 2;
/// A smaller share of the way from normal is no change that a responder would care about.
const MIN_FALL_SHARE: f64 = 0.15;
const MIN_RISE_SHARE: f64 = 0.25;
/// A steady fall will go on, so it counts sooner.
const MIN_STEADY_FALL_SHARE: f64 = 0.05;
/// The smallest change that counts for a metric that was not failing, as a share of its level.
const MIN_SHARE_OF_LEVEL: f64 = 0.05;
/// Chance explains a difference of this many standard errors.
const CHANCE_ERRORS: f64 = 3.0;
/// A change must exceed the largest earlier swing by this factor.
const SWING_FACTOR: f64 = 1.25;
/// If this share of an improvement came before the action, or follows from the slope before it, the
/// action gets no credit.
const EARLIER_SHARE: f64 = 0.5;
/// A level that a tenth of the window before the action also had is no improvement.
const LOW_PERCENTILE: f64 = 10.0;
/// A fall slows as it nears its end, so it may take this many times as long as its slope suggests.
const DRAIN_FACTOR: f64 = 3.0;

/// From the least reassuring to the most.
const ORDER: [Judgement; 10] = [
    Judgement::NoData,
    Judgement::LostTraffic,
    Judgement::Worse,
    Judgement::TooEarly,
    Judgement::NoEffect,
    Judgement::StillFailing,
    Judgement::RecoveredBriefly,
    Judgement::AlreadyRecovering,
    Judgement::Improved,
    Judgement::Recovered,
];

/// The verdict on one line.
struct Judged {
    assessment: Assessment,
    was_failing: bool,
}

/// One line around an action.
struct Case<'a> {
    subject: Subject<'a>,
    scale: Option<Scale>,
    /// The outage that was under way at the action, or else the last one before it.
    outage: Option<Span>,
    next_outage: Option<Span>,
    /// The start of the window before the action.
    before_start: i64,
    done: i64,
    /// The window after the action.
    start: i64,
    end: i64,
}

impl MetricHistory {
    /// Fills in `blank`, whose window before the action ends at the action. With `may_be_earlier`,
    /// the action may have happened before its recorded time.
    pub fn assess(
        &self,
        blank: &Assessment,
        reference: Reference,
        may_be_earlier: bool,
    ) -> Assessment {
        let (done, end) = (blank.window_before.end.secs(), blank.window_after.end.secs());
        let last = self.data_end.unwrap_or(end).min(end);
        let is_lasting = |line: &&Line| {
            line.has_value_within(done - self.hold_secs, done)
                && line.has_value_within(last - self.patience_secs, last)
        };
        let (mut lines, passing): (Vec<&Line>, Vec<&Line>) =
            self.lines.iter().partition(is_lasting);
        let joined = Line::join(passing);
        if lines.is_empty() || joined.has_value_within(done - self.hold_secs, end) {
            lines.push(&joined);
        }
        let judge = |line| {
            Case::new(Subject::new(self, line, reference), None, blank, may_be_earlier).judge(blank)
        };
        combine(lines.into_iter().map(judge).collect()).unwrap_or_else(|| blank.clone())
    }

    /// Like [`Self::assess`], for the metric of an alert rule, whose episodes say when it was failing.
    /// The result is only the metric's movement, until [`ledger::rules::episodes::Lanes::judge`] has seen it.
    pub fn assess_for_rule(
        &self,
        blank: &Assessment,
        reference: Reference,
        lane: &Lane,
        may_be_earlier: bool,
    ) -> Assessment {
        let (done, end) = (blank.window_before.end, blank.window_after.end);
        let ongoing = lane.find_episode_at(done).copied().unwrap_or_default();
        let mut history = self.join_for_rule(&ongoing);
        history.lag_secs = lane.lag_secs.min(blank.planned_secs / 2);
        let Some(line) = history.lines.first() else { return blank.clone() };
        let to_span = |episode: &Episode| Span {
            began: episode.began.secs(),
            ended: episode
                .stopped
                .filter(|at| *at <= episode.find_reach(done, end))
                .map(Micros::secs),
            // One healthy scrape is no sign of anything.
            lull_secs: episode.pause_secs.max(self.interval_secs + self.step_secs),
        };
        let spans = lane.episodes.iter().filter(|episode| episode.began < end).map(to_span);
        let spans: Vec<_> = spans.collect();
        let open_case = |line| {
            Case::new(
                Subject::new(&history, line, reference),
                Some(spans.clone()),
                blank,
                may_be_earlier,
            )
        };
        let case = open_case(line);
        let mut assessment = case.judge(blank).assessment;
        // A rule such as `controllers != 1` fails on both sides of its normal level.
        let goes_on = lane.find_episode_at(done).is_some_and(|episode| {
            [episode.stopped, episode.find_alert_end()].into_iter().flatten().all(|at| at > end)
        });
        if assessment.judgement == Judgement::Improved && goes_on && !lane.needs_confirmation {
            let mut cases = history.lines.iter().chain(&self.lines).map(open_case);
            if let Some(level) = cases.find_map(|case| case.find_overshoot(blank.is_early())) {
                (assessment.judgement, assessment.after) = (Judgement::PastNormal, Some(level));
            }
        }
        // The range of a new pod starts empty, which looks like fewer bursts until it has filled.
        let is_new = |line: &Line| !line.has_value_within(i64::MIN, done.secs());
        let is_better =
            matches!(assessment.judgement, Judgement::StillFailing | Judgement::Improved);
        if is_better && ongoing.is_intermittent() && self.lines.iter().any(is_new) {
            assessment.judgement =
                if blank.is_early() { Judgement::TooEarly } else { Judgement::NoEffect };
        }
        // A fault that goes on often dips for a minute, which must not become the last word.
        if assessment.judgement == Judgement::StillFailing
            && blank.planned_secs < SETTLED_HOLDS * history.hold_secs
        {
            assessment.judgement = Judgement::TooEarly;
        }
        if ongoing.is_intermittent() {
            assessment.scaled_secs = None;
        }
        // For a rule that was not read, the history has the only baseline.
        if lane.as_of.is_some() {
            assessment.normal = lane.normal;
        }
        let brief_secs = SETTLED_HOLDS * self.hold_secs;
        let mut findings =
            RuleFindings::new(lane.rule, assessment.judgement, may_be_earlier, brief_secs);
        findings.drain_secs = Some(case.estimate_drain().unwrap_or(0));
        // An application's own percentile has no range that could be named.
        if lane.symptom != Symptom::Percentile {
            let written_secs = if ongoing.is_intermittent() { self.lookback_secs } else { 0 };
            findings.averaged_secs = lane.lag_secs.max(written_secs);
        }
        assessment.rules = Some(findings);
        assessment
    }
}

fn combine(mut all: Vec<Judged>) -> Option<Assessment> {
    use Judgement::{Improved, Mixed, NoEffect, Recovered, StillFailing, Worse};
    let has_failing = all.iter().any(|line| line.was_failing);
    let has = |all: &[Judged], wanted: &[Judgement]| {
        all.iter().any(|line| wanted.contains(&line.assessment.judgement))
    };
    let has_better = has(&all, &[Recovered, Improved, StillFailing]);
    // The healthy peers of a failing line matter only if they got worse.
    all.retain(|line| match line.assessment.judgement {
        Worse => true,
        NoEffect if has_better => line.was_failing,
        _ => line.was_failing || !has_failing,
    });
    let rank = |line: &Judged| {
        let position = ORDER.iter().position(|judgement| *judgement == line.assessment.judgement);
        (position, std::cmp::Reverse(line.assessment.recovered_at))
    };
    let mut assessment = all.into_iter().min_by_key(rank)?.assessment;
    assessment.judgement = match assessment.judgement {
        Worse if has_better => Mixed,
        NoEffect if has_better => StillFailing,
        judgement => judgement,
    };
    Some(assessment)
}

impl<'a> Case<'a> {
    /// Without `known_spans`, the outages are found in the line itself.
    fn new(
        mut subject: Subject<'a>,
        known_spans: Option<Vec<Span>>,
        blank: &Assessment,
        may_be_earlier: bool,
    ) -> Self {
        let (start, end) = (blank.window_after.start.secs(), blank.window_after.end.secs());
        let done = blank.window_before.end.secs();
        subject.samples.retain(|sample| sample.secs <= end);
        let from = subject.reference.onset.unwrap_or(blank.window_before.start).secs();
        let scale = subject.find_scale(from.min(blank.window_before.start.secs()), done);
        let spans = known_spans.or_else(|| Some(subject.list_spans(scale?))).unwrap_or_default();
        let outage = spans.iter().rfind(|span| span.began < done).copied();
        let next_outage = spans.iter().find(|span| span.began >= done).copied();
        // A recovery that had not yet held when the action was recorded may well be its effect.
        let just_before = done - subject.history.hold_secs..done;
        let ended = outage.and_then(|outage| outage.ended);
        let done =
            ended.filter(|ended| may_be_earlier && just_before.contains(ended)).unwrap_or(done);
        let before_start = blank.window_before.start.secs();
        Self { subject, scale, outage, next_outage, before_start, done, start, end }
    }

    fn history(&self) -> &'a MetricHistory {
        self.subject.history
    }

    fn select(&self, start: i64, end: i64) -> &[Sample] {
        select(&self.subject.samples, start, end)
    }

    /// The last minutes of the outage before the action, or of the line if it was not failing.
    fn list_earlier(&self, holds: i64) -> &[Sample] {
        // An outage can take its series with it, as a restart does until the first success.
        let last = self.select(i64::MIN, self.done).last().filter(|_| self.outage.is_some());
        let start = last.map_or(self.done, |last| last.secs) - holds * self.history().hold_secs;
        let began = self.outage.filter(|outage| outage.ended.is_none_or(|ended| ended > start));
        self.select(began.map_or(start, |outage| outage.began.max(start)), self.done)
    }

    fn to_level(&self, samples: &[Sample]) -> Option<Level> {
        let start = Micros::from_secs(samples.first()?.secs - self.history().step_secs);
        let window = Window { start, end: Micros::from_secs(samples.last()?.secs) };
        let mean = measure_level(samples)?;
        // A mean would give a state such as `up` a value that it never had.
        let is_state = self.subject.is_switch() && !self.history().form.is_per_request;
        Some(Level {
            value: self.history().restore(if is_state { mean.round() } else { mean }),
            window,
        })
    }

    fn judge(&self, blank: &Assessment) -> Judged {
        let history = self.history();
        let mut assessment = blank.clone();
        assessment.series.clone_from(&self.subject.line.name);
        assessment.scaled_secs =
            (history.form.is_increase && history.lag_secs == 0).then_some(history.lookback_secs);
        assessment.threshold = self.subject.reference.threshold;
        assessment.normal = self.subject.find_baseline().map(|found| history.restore(found.level));
        assessment.before = self.to_level(self.list_earlier(1));
        let last = self.subject.samples.last().map_or(self.done, |sample| sample.secs);
        let last_scrape = history.data_end.unwrap_or(last);
        // A line without traffic has no values, although its source goes on.
        let data_end = if self.has_lost_traffic() { last_scrape } else { last.min(last_scrape) };
        let has_ended = data_end + history.patience_secs < self.end;
        assessment.data_ended_at = has_ended.then(|| Micros::from_secs(data_end));

        // A line that had recovered before the action, and fails after it, is judged by its levels.
        let is_relevant = |ended: &i64| !self.was_over(*ended) || self.next_outage.is_none();
        let ended = self.outage.and_then(|outage| outage.ended).filter(is_relevant);
        match ended {
            Some(ended) => self.describe_recovery(ended, &mut assessment),
            None => {
                let latest =
                    self.select(self.start.max(last - SETTLED_HOLDS * history.hold_secs), last);
                let latest = self.drop_stale_failures(latest);
                assessment.judgement = self.judge_levels(latest, has_ended, blank.is_early());
                // The first values after an action may still cover the time before it.
                let has_level =
                    !matches!(assessment.judgement, Judgement::NoData | Judgement::TooEarly);
                assessment.after = self.to_level(latest).filter(|_| has_level);
            }
        }
        // The mean of a line that was already falling includes a part of the fall before the action.
        if assessment.judgement == Judgement::AlreadyRecovering
            && !ended.is_some_and(|ended| self.was_over(ended))
        {
            let newest = self.select(self.done - history.step_secs, self.done);
            assessment.before = self.to_level(newest).or(assessment.before);
        }
        Judged { assessment, was_failing: self.outage.is_some() }
    }

    /// The latest level, if it is beyond normal. A threshold tolerates as much there as on its own side.
    /// Without a normal level, any recovery crosses the threshold, so only a whole window tells.
    fn find_overshoot(&self, is_open: bool) -> Option<Level> {
        let scale = self.scale.filter(|scale| scale.normal.is_some() || !is_open)?;
        let normal = scale.normal.unwrap_or(scale.alarm);
        let tolerance = self.subject.reference.threshold.map_or(0.0, |_| scale.healthy - normal);
        let latest = self.select(self.start.max(self.end - self.history().hold_secs), self.end);
        self.to_level(latest).filter(|_| measure_level(latest) < Some(normal - tolerance))
    }

    /// Until the next scrape, a value describes the time before the action. If no later one fails, such
    /// values are no part of the level after it.
    fn drop_stale_failures<'s>(&self, samples: &'s [Sample]) -> &'s [Sample] {
        let fresh = select(samples, self.done + self.history().interval_secs, self.end);
        if self.are_healthy(fresh) { fresh } else { samples }
    }

    fn are_healthy(&self, samples: &[Sample]) -> bool {
        let scale = self.outage.and(self.scale).filter(|_| !samples.is_empty());
        scale.is_some_and(|scale| samples.iter().all(|sample| sample.value <= scale.healthy))
    }

    /// Whether an outage ended before the action. Its end is known only to within a step.
    fn was_over(&self, ended: i64) -> bool {
        ended + self.history().step_secs < self.done
    }

    fn describe_recovery(&self, ended: i64, assessment: &mut Assessment) {
        let history = self.history();
        let until = self.next_outage.map_or(self.end, |next| next.began);
        // A relapse shows only at the next scrape, so the time just before it is not known as healthy.
        let unknown_secs = self.next_outage.map_or(0, |_| history.interval_secs);
        let was_over = self.was_over(ended);
        let since = if was_over { self.start } else { ended };
        let healthy = self.select(since, (until - unknown_secs).max(since + history.step_secs));
        assessment.after = self.to_level(healthy);
        assessment.failed_again_at = self.next_outage.map(|next| Micros::from_secs(next.began));
        if let Some(last) = healthy.last().filter(|_| history.form.counts_requests) {
            let traffic = history.measure_traffic(self.subject.line, since, last.secs);
            assessment.requests = traffic.map(|rate| (rate * (last.secs - since) as f64).round());
        }
        let recovered = if was_over { ended } else { (ended - history.lag_secs).max(self.done) };
        assessment.recovered_at = Some(Micros::from_secs(recovered));
        if was_over {
            let last_hold = self.select(ended.max(self.done - history.hold_secs), self.done);
            assessment.before = self.to_level(last_hold);
        }
        let level = measure_level(healthy).unwrap_or_default();
        assessment.judgement = if was_over || self.was_improving(level, ended) {
            Judgement::AlreadyRecovering
        } else if self.next_outage.is_some() && until - ended < SETTLED_HOLDS * history.hold_secs {
            Judgement::RecoveredBriefly
        } else {
            Judgement::Recovered
        };
    }

    /// Whether the history before the action explains most of the fall to `level`, reached at `secs`.
    fn was_improving(&self, level: f64, secs: i64) -> bool {
        let hold_secs = self.history().hold_secs;
        let earlier = self.list_earlier(EARLIER_HOLDS);
        let levels = list_levels(earlier, hold_secs);
        let peak = levels.iter().copied().reduce(f64::max);
        let (Some(peak), Some(recent)) = (peak, levels.last()) else { return false };
        // If the line fell this far before its peak and rose again, it is oscillating rather than
        // improving.
        let began = self.outage.map_or(self.done, |outage| outage.began);
        let mut older = list_levels(self.select(began, self.done), hold_secs);
        let since_peak = levels.iter().rev().take_while(|level| **level < peak).count();
        older.truncate(older.len().saturating_sub(since_peak));
        let swing = SWING_FACTOR * find_largest_fall(&older);
        let decrease = peak - recent;
        let expected = -self.find_earlier_slope().unwrap_or(0.0) * (secs - self.done) as f64;
        decrease > swing.max(CHANCE_ERRORS * self.measure_error(earlier))
            && decrease + expected > EARLIER_SHARE * (peak - level)
    }

    fn find_earlier_slope(&self) -> Option<f64> {
        find_slope(self.list_earlier(SETTLED_HOLDS))
            .or_else(|| find_slope(self.list_earlier(EARLIER_HOLDS)))
    }

    /// How many more seconds a line that is still falling may need to become healthy. `None` if it has
    /// levelled off, so that a later end of the outage has another cause.
    fn estimate_drain(&self) -> Option<i64> {
        let after = self.select(self.start, self.end);
        let (_, later_half) = after.split_at(after.len() / 2);
        let slope =
            find_slope(later_half).or_else(|| find_slope(after)).filter(|slope| *slope < 0.0)?;
        let remaining = measure_level(later_half)? - self.scale?.healthy;
        Micros::from_secs_f64(DRAIN_FACTOR * remaining.max(0.0) / -slope).map(Micros::secs)
    }

    /// How far the line has dipped again and again during the outage, before the action.
    fn measure_usual_dip(&self) -> f64 {
        let Some(outage) = self.outage else { return 0.0 };
        find_usual_dip(&list_levels(self.select(outage.began, self.done), self.history().hold_secs))
    }

    /// The standard error of the difference between two levels.
    fn measure_error(&self, samples: &[Sample]) -> f64 {
        let count = self.history().hold_secs / self.history().step_secs;
        measure_jitter(samples) * (2.0 / count as f64).sqrt()
    }

    fn has_lost_traffic(&self) -> bool {
        let history = self.history();
        let end = history.data_end.unwrap_or(self.end).min(self.end);
        let began = self.outage.map_or(self.done, |outage| outage.began);
        let start = end - history.hold_secs;
        start >= self.done && !self.subject.has_traffic(began, start, end)
    }

    /// For a line that has not recovered. `latest` are its last samples after the action.
    fn judge_levels(&self, latest: &[Sample], has_ended: bool, is_open: bool) -> Judgement {
        let history = self.history();
        let measured_secs =
            latest.last().map_or(0, |last| last.secs - self.start + history.step_secs);
        let undecided = match (has_ended, self.has_lost_traffic()) {
            (true, _) => Judgement::NoData,
            (false, true) => Judgement::LostTraffic,
            (false, false) => Judgement::TooEarly,
        };
        let Some(before) = measure_level(self.list_earlier(1)) else { return Judgement::NoData };
        let Some(after) = measure_level(latest).filter(|_| measured_secs >= history.hold_secs)
        else {
            return undecided;
        };
        let is_settled = measured_secs >= SETTLED_HOLDS * history.hold_secs + history.lag_secs;
        let judgement = self.compare(before, after, latest);
        let is_better = matches!(judgement, Judgement::Improved | Judgement::StillFailing);
        // After an outage with lulls, the wait for a recovery is long, and the fall has already shown.
        let has_lulls = self.outage.is_some_and(|outage| outage.lull_secs > 0);
        if self.may_be_recovering() && !(has_lulls && is_better) {
            return undecided;
        }
        let is_clear = match undecided {
            // What little traffic there is can still show that the failure goes on.
            Judgement::LostTraffic => !is_better && self.is_failing_at_end(),
            Judgement::NoData => is_settled,
            _ if is_better => true,
            // The next action has closed the window, so no more will be known.
            _ if !is_open => measured_secs >= history.hold_secs + history.lag_secs,
            // A fall that is still too small may be the start of a slow recovery.
            _ => is_settled && find_slope(latest).is_none_or(|slope| slope > 0.0),
        };
        if is_clear { judgement } else { undecided }
    }

    fn is_failing_at_end(&self) -> bool {
        let last = self.select(self.end - self.history().patience_secs, self.end).last();
        self.scale.zip(last).is_some_and(|(scale, last)| last.value > scale.edge)
    }

    /// Whether the line ends in healthy samples that are still too few for a recovery.
    fn may_be_recovering(&self) -> bool {
        let (Some(scale), Some(outage)) = (self.scale, self.outage) else { return false };
        let after = self.select(self.done, self.end).iter().rev();
        let healthy = after.take_while(|sample| sample.value <= scale.healthy).count();
        let healthy_secs = self.history().measure_secs(healthy);
        // A lull that is no longer than the earlier ones is no sign of anything.
        healthy_secs > outage.lull_secs
            && healthy_secs <= self.subject.choose_hold(outage.lull_secs)
    }

    fn compare(&self, before: f64, after: f64, latest: &[Sample]) -> Judgement {
        let hold_secs = self.history().hold_secs;
        let earlier = self.list_earlier(EARLIER_HOLDS);
        let swing = SWING_FACTOR * find_largest_fall(&list_levels(earlier, hold_secs));
        let chance = CHANCE_ERRORS * self.measure_error(earlier).min(self.measure_error(latest));
        let way =
            self.outage.and(self.scale).map(|scale| before - scale.normal.unwrap_or(scale.alarm));
        let least = |share: f64| {
            let material = way.map_or(MIN_SHARE_OF_LEVEL * before.abs(), |way| share * way.abs());
            material.max(chance)
        };
        // A level is the mean of an interval, so a rising line was higher at the action, and goes on.
        let rise = self.find_earlier_slope().unwrap_or(0.0).max(0.0);
        let end = latest.last().map_or(self.end, |last| last.secs);
        let is_falling = find_slope(latest).is_some_and(|slope| slope < 0.0);
        let fall = if is_falling {
            before + rise * hold_secs as f64 / 2.0 - after
        } else {
            before - after
        };
        let least_fall = least(if is_falling { MIN_STEADY_FALL_SHARE } else { MIN_FALL_SHARE });
        if fall > least_fall && self.was_improving(after, end) {
            Judgement::AlreadyRecovering
        } else if fall > least_fall.max(swing)
            && (self.are_healthy(latest) || self.is_lower_throughout(fall, after))
        {
            let limit =
                self.outage.and(self.scale).map(|scale| scale.edge.max(self.find_limit(scale)));
            // A mean can stay beyond the limit for a while after the last failure.
            let has_stopped = self.are_healthy(select(latest, end - hold_secs / 2, end));
            if limit.is_some_and(|limit| after > limit) && !has_stopped {
                Judgement::StillFailing
            } else {
                Judgement::Improved
            }
        } else if after - before - rise * (end - self.done + hold_secs) as f64
            > least(MIN_RISE_SHARE).max(swing)
        {
            Judgement::Worse
        } else {
            Judgement::NoEffect
        }
    }

    /// Whether a `fall` to the level `after` is more than another dip, and the whole windows show it too.
    fn is_lower_throughout(&self, fall: f64, after: f64) -> bool {
        let began = self.outage.map_or(i64::MIN, |outage| outage.began);
        let before = self.select(self.before_start.max(began), self.done);
        // A backlog that grew until the action is higher afterwards, even as it drains.
        let was_climbing = find_slope(before).is_some_and(|slope| slope > 0.0);
        let mut levels = list_levels(before, self.history().hold_secs);
        let is_unusual = percentile(&mut levels, LOW_PERCENTILE).is_none_or(|low| after < low);
        let is_lower = measure_level(self.select(self.start, self.end)) < measure_level(before);
        fall > SWING_FACTOR * self.measure_usual_dip() && (was_climbing || is_unusual && is_lower)
    }

    /// A level beyond it is still failing.
    fn find_limit(&self, scale: Scale) -> f64 {
        if self.subject.reference.threshold.is_some() { scale.alarm } else { scale.edge }
    }
}
