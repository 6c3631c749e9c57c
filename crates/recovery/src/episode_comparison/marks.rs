//! Decides what one series did in an episode, and between the episodes.

use super::signals::{Signal, Signals};
use evidence::time::{Micros, Window};
use service_types::tally::{Criteria, Mark};

/// With less data than this, a share of the samples is no longer a share of the time.
const MIN_KNOWN_SHARE: f64 = 0.9;
/// Failed scrapes do not divide a series into several runs, unless they last for an hour.
const MAX_SCRAPE_GAP_SECS: i64 = 3_600;
/// Many sources scrape once a minute, so points that are this close show all that there is.
pub(super) const CLOSE_SECS: i64 = 60;
/// A cause that lasts for this share of an episode must not fit between two points of a counter-example.
const MAX_UNSEEN_PERCENT: i64 = 10;
/// Nor may one of this length, however long the episode is. It is the step of a chart over two weeks.
const MAX_UNSEEN_SECS: i64 = 300;

#[derive(Clone, Copy)]
pub(super) struct Judge<'a> {
    pub signals: &'a Signals,
    pub episodes: &'a [Window],
    pub criteria: Criteria,
}

/// A series between the episodes.
#[derive(Default)]
pub(super) struct Between {
    pub values: Vec<f64>,
    /// How many values it would have without gaps.
    steps: usize,
}

impl Judge<'_> {
    /// A mark is known only if no value of the missing samples could move the episode's median to
    /// the other side of the level. "Never beyond" needs more, because one sample can disprove it.
    pub fn mark(self, signal: &Signal, level: f64, episode: Window) -> Mark {
        let steps = self.count_steps(episode);
        if steps == 0 && episode.overlaps(self.signals.covered) {
            return Mark::TooShort;
        }
        let samples = signal.select(episode);
        let steps = steps.max(samples.len()).max(1);
        let covered = self.count_covered_steps(episode).max(samples.len());
        let known = if self.criteria.counts_no_data { covered } else { samples.len() };
        let beyond = samples.iter().filter(|sample| self.is_beyond(sample.value, level)).count();
        if 2 * beyond >= steps {
            // The part that is missing may be what makes the values low.
            if self.signals.is_partial && self.criteria.is_lowered {
                Mark::Partial
            } else {
                Mark::Beyond
            }
        } else if 2 * (known - beyond) <= steps {
            if steps - covered > covered - known { Mark::Outside } else { Mark::NoData }
        } else if self.signals.is_partial {
            Mark::Partial
        } else if beyond > 0 {
            Mark::Brief
        } else {
            self.find_blind_spot(signal, episode).unwrap_or(Mark::Within)
        }
    }

    /// The mark that says why the series could have been beyond its level without a sample showing it.
    fn find_blind_spot(self, signal: &Signal, episode: Window) -> Option<Mark> {
        let Signals { step_us, reach_us, covered, .. } = *self.signals;
        let max_secs = find_max_unseen_secs(episode);
        let is_sparse = !self.criteria.counts_no_data
            && (signal.select(episode).len() as f64)
                < MIN_KNOWN_SHARE * self.count_covered_steps(episode) as f64;
        if measure_uncovered_secs(episode, covered) - Micros(reach_us).secs() > max_secs {
            Some(Mark::Outside)
        } else if Micros(step_us - reach_us).secs() > max_secs {
            Some(Mark::TooCoarse)
        } else if is_sparse || self.measure_unseen_secs(signal, episode) > max_secs {
            Some(Mark::NoData)
        } else {
            None
        }
    }

    /// The longest time that no sample shows, in the part of the episode that the result covers.
    pub(crate) fn measure_unseen_secs(self, signal: &Signal, episode: Window) -> i64 {
        let Signals { step_us, reach_us, covered, .. } = *self.signals;
        let seen = intersect(episode, covered).unwrap_or(episode);
        let times = signal.select(seen).iter().map(|sample| sample.at);
        let starts = [seen.start].into_iter().chain(times.clone());
        let gaps_us = starts.zip(times.chain([seen.end])).map(|(start, end)| end.0 - start.0);
        // The times in a file can be a little irregular although no sample is missing.
        let is_hole = |gap_us: &i64| !self.criteria.counts_no_data && gap_us / 3 > step_us / 2;
        Micros(gaps_us.filter(is_hole).max().unwrap_or(step_us) - reach_us).secs()
    }

    /// Whether the series exists only once, and its absence is what decides one of its `marks`.
    pub(crate) fn counts_absence_of_one_run(self, signal: &Signal, marks: &[Mark]) -> bool {
        // It takes two steps to make a gap.
        let step_us = self.signals.step_us.max(Micros::from_secs(MAX_SCRAPE_GAP_SECS / 2).0);
        let mut marked = self.episodes.iter().zip(marks);
        marked.any(|(episode, mark)| *mark == Mark::Within && signal.select(*episode).is_empty())
            && signal.split_at_gaps(step_us).count() == 1
    }

    /// The time before the first episode is left out, or a series that rose then and never fell
    /// would seem to come and go. A single episode is compared with the time around it.
    pub(crate) fn list_between(self, signal: &Signal) -> Between {
        let covered = self.signals.covered;
        let pauses = match self.episodes {
            [only] => {
                vec![Window::new(covered.start, only.start), Window::new(only.end, covered.end)]
            }
            all => (all.iter().zip(all.iter().skip(1)))
                .map(|(one, next)| Window::new(one.end, next.start))
                .collect(),
        };
        let mut between = Between::default();
        for pause in pauses.into_iter().flatten() {
            let samples = signal.select(pause);
            between.values.extend(samples.iter().map(|sample| sample.value));
            between.steps += self.count_covered_steps(pause).max(samples.len());
        }
        between
    }

    pub(crate) fn measure_share(self, between: &Between, level: f64) -> Option<f64> {
        let beyond = between.values.iter().filter(|value| self.is_beyond(**value, level)).count();
        let known = self.count_known(between);
        (known > 0).then(|| beyond as f64 / known as f64)
    }

    pub fn has_gaps(self, between: &Between) -> bool {
        (self.count_known(between) as f64) < MIN_KNOWN_SHARE * between.steps as f64
    }

    pub(crate) fn count_steps(self, window: Window) -> usize {
        usize::try_from((window.end.0 - window.start.0) / self.signals.step_us).unwrap_or(0)
    }

    fn count_covered_steps(self, window: Window) -> usize {
        intersect(window, self.signals.covered).map_or(0, |shared| self.count_steps(shared))
    }

    fn count_known(self, between: &Between) -> usize {
        if self.criteria.counts_no_data { between.steps } else { between.values.len() }
    }

    fn is_beyond(self, value: f64, level: f64) -> bool {
        if self.criteria.is_lowered { value < level } else { value > level }
    }
}

/// The longest time of a counter-example that may lie between two points, or outside the result.
pub(super) fn find_max_unseen_secs(episode: Window) -> i64 {
    (episode.secs() * MAX_UNSEEN_PERCENT / 100).clamp(CLOSE_SECS, MAX_UNSEEN_SECS)
}

pub(super) fn measure_uncovered_secs(episode: Window, covered: Window) -> i64 {
    episode.secs() - intersect(episode, covered).map_or(0, Window::secs)
}

fn intersect(one: Window, other: Window) -> Option<Window> {
    Window::new(one.start.max(other.start), one.end.min(other.end))
}
