//! Rates a value by its distance from the times that the sentence names.
//!
//! Among many samples, some other one has nearly any value, so a stated time must hold. For
//! example, with a sample each minute and the sentence `It was 57 at 12:05`, the sample at 12:05
//! gains relevance. One at 12:04 needs a citation, and one at 12:01 is contradicted. If the
//! evidence does not cover 12:05 at all, the sentence may use another time zone, so no sample is
//! contradicted, but none confirms the number either.

use super::weight;
use crate::checked_numbers::index::{Column, Kind, NameId};
use crate::checked_numbers::search::candidate::{Candidate, Doubt};
use crate::checked_numbers::search::context::SearchContext;
use claims::tokens::Clock;
use evidence::time::Micros;

pub(super) struct TimeCheck<'s, 'a> {
    context: &'s SearchContext<'a>,
    column: &'a Column,
    /// Whether a sample was taken at the very time that belongs to the measurement.
    has_own_time: bool,
    /// Whether the column has a value that is not far from that time.
    has_near_time: bool,
}

impl<'s, 'a> TimeCheck<'s, 'a> {
    pub fn new(context: &'s SearchContext<'a>, column: &'a Column) -> Self {
        let mut check = Self { context, column, has_own_time: false, has_near_time: false };
        if context.wanted.is_timed
            && let Some(&own) = context.wanted.clocks.first()
        {
            let times = || column.values.iter().filter_map(|value| value.at);
            check.has_own_time = column.kind == Kind::Samples && times().any(|at| own.contains(at));
            check.has_near_time = times().any(|at| !check.is_far(own, at));
        }
        check
    }

    pub fn rate(&self, candidate: &mut Candidate<'_>) {
        let wanted = self.context.wanted;
        let Some(at) = candidate.value.at else { return };
        let Some((&own, others)) = wanted.clocks.split_first() else { return };
        candidate.is_at_own_time = own.contains(at);
        // A time between two samples stands for both.
        let is_near =
            candidate.is_at_own_time || (!self.has_own_time && own.is_within(at, self.step_secs()));
        if candidate.is_at_own_time {
            candidate.relevance += weight::STATED;
        } else if is_near || others.iter().any(|clock| clock.contains(at)) {
            candidate.relevance += weight::NEAR_TIME;
        } else if wanted.is_in_period(at.secs()) {
            candidate.relevance += weight::IN_PERIOD;
        }
        if !is_near && self.context.covers(own.secs) {
            candidate.doubt =
                candidate.doubt.max(self.doubt_other_time(own, at, candidate.is_cited));
        }
        // A cited line may tell of another time than its own, but a sample cannot.
        let is_sample = self.column.kind == Kind::Samples;
        if (is_sample || !candidate.is_cited) && self.is_excluded(at) {
            let doubt = if is_sample { Doubt::Unproven } else { Doubt::Uncited };
            candidate.doubt = candidate.doubt.max(doubt);
            candidate.is_at_other_time = true;
        }
    }

    /// Whether the sentence states another time for the number.
    fn is_excluded(&self, at: Micros) -> bool {
        let stated = self.context.wanted.stated_time.zip(self.context.index.covered);
        stated.is_some_and(|(time, covered)| time.excludes(at, self.step_secs(), covered))
    }

    /// For a value that is not at the number's `own` time.
    fn doubt_other_time(&self, own: Clock, at: Micros, is_cited: bool) -> Doubt {
        let wanted = self.context.wanted;
        let step = self.step_secs();
        let is_far = self.is_far(own, at);
        let is_outside_period = wanted.is_period_own
            && [-step, 0, step].iter().all(|shift| !wanted.is_in_period(at.secs() + shift));
        let is_at_wrong_time =
            (wanted.is_timed && is_far) || (is_outside_period && wanted.wording.is_role_strict);
        // Only the value of the same quantity at the right time can contradict this one.
        let is_superseded = self.column.kind == Kind::Samples
            || (self.has_near_time && self.column.name != NameId::EMPTY && !is_cited);
        if is_at_wrong_time && is_superseded {
            Doubt::Contradicted
        } else if !is_cited
            && (wanted.is_timed || (wanted.is_near_clock && is_far) || is_outside_period)
        {
            Doubt::Uncited
        } else {
            Doubt::None
        }
    }

    /// Whether a value is too far from a stated time to be meant by it.
    fn is_far(&self, clock: Clock, at: Micros) -> bool {
        !clock.is_near(at, self.step_secs())
    }

    /// One second for evidence without a step.
    fn step_secs(&self) -> i64 {
        i64::from(self.context.index.step_secs).max(1)
    }
}
