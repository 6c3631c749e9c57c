//! Compares a result over time with the episodes of an incident. It counts, and names no cause.
//!
//! Any such result is first reduced to [`Signals`]. Each of them gets a level, and a mark for each
//! episode. An episode that the data cannot decide is unknown, and never a counter-example.

mod crossings;
mod level;
mod marks;
mod plan;
mod signals;
pub mod stored;
#[cfg(test)]
mod tests;

pub use crossings::{CrossingError, find_crossings};
pub use plan::choose_step;
pub use plan::{is_widening, plan_query};
pub use signals::Signals;
pub use signals::{Sample, SignalsByName};
pub use stored::{StoredTally, describe_query};

use evidence::display::format_duration;
use evidence::time::{Micros, Window};
use ledger::model::state::State;
use marks::{CLOSE_SECS, Judge};
use service_types::tally::{Mark, NewTally, Row, Tally};
use signals::Signal;
use std::cmp::Reverse;

/// With these two limits, a stored comparison takes a few megabytes at most.
pub const MAX_SERIES: usize = 2_000;
const MAX_EPISODES: usize = 200;
/// This many series are drawn.
const MAX_CURVES: usize = 5;
/// A curve keeps the lowest and the highest sample of this many parts.
const CURVE_PARTS: usize = 300;
const ONE_RUN_WARNING: &str = "A series has data for only one stretch of time, as one pod or one \
    run of a job does. Others may have run in the other episodes, so combine them into one series \
    before you rule it out.";

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TallyError {
    #[error("this incident has no episodes")]
    NoEpisodes,
    #[error("the result has no values over time")]
    NotOverTime,
    #[error("the result has more than {MAX_SERIES} series")]
    TooManySeries,
    #[error("the result has no series \"{0}\"")]
    UnknownSeries(String),
    #[error("a level is not a finite number")]
    InvalidLevel,
}

impl TallyError {
    /// The next step.
    pub fn hint(&self) -> &'static str {
        match self {
            Self::NoEpisodes => {
                "Episodes come from an alert, or from a level that a person sets on a chart."
            }
            Self::NotOverTime => {
                "Choose a range query, a log search, or a table or file with times, that has data."
            }
            Self::TooManySeries => "Aggregate the query, or select fewer series.",
            Self::UnknownSeries(_) => "Use a name from the comparison's first column.",
            Self::InvalidLevel => "Enter a number such as 0.5.",
        }
    }
}

/// The times in which the metric was failing. An episode that goes on ends at `now`.
///
/// # Errors
/// If there is none.
pub fn list_episodes(state: &State, now: Micros) -> Result<Vec<Window>, TallyError> {
    let episodes = state.list_lanes().list_episodes();
    let windows = episodes.iter().map(|episode| Window {
        start: episode.began,
        end: episode.stopped.or(episode.cleared).unwrap_or(now).max(episode.began),
    });
    if episodes.is_empty() { Err(TallyError::NoEpisodes) } else { Ok(windows.collect()) }
}

/// `episodes` are in time order, and do not overlap.
///
/// # Errors
/// If there are no series or too many, or a level cannot be applied.
pub fn compare(
    signals: Signals,
    episodes: &[Window],
    request: &NewTally,
) -> Result<StoredTally, TallyError> {
    check(&signals, request)?;
    let (omitted, episodes) = episodes.split_at(episodes.len().saturating_sub(MAX_EPISODES));
    let judge = Judge { signals: &signals, episodes, criteria: request.criteria };
    let mut rows: Vec<_> =
        signals.all.iter().map(|signal| (build_row(judge, signal, request), signal)).collect();
    rows.sort_by(|(one, _), (other, _)| {
        let between = |row: &Row| row.between.unwrap_or(1.0);
        other.count_beyond().cmp(&one.count_beyond()).then(between(one).total_cmp(&between(other)))
    });
    for (row, signal) in rows.iter_mut().take(MAX_CURVES) {
        row.curve = reduce_curve(signal, signals.step_us);
    }
    let has_single_run =
        rows.iter().any(|(row, signal)| judge.counts_absence_of_one_run(signal, &row.marks));
    let measure_unseen = |(row, signal): &(Row, &Signal)| {
        Some(judge.measure_unseen_secs(signal, *episodes.get(row.counter_example?)?))
    };
    let unseen_secs = rows.iter().filter_map(measure_unseen).max().unwrap_or(0);
    let mut tally = Tally {
        criteria: request.criteria,
        episodes: episodes.to_vec(),
        covered: signals.covered,
        ..Tally::default()
    };
    tally.unit.clone_from(&signals.unit);
    tally.rows = rows.into_iter().map(|(row, _)| row).collect();
    let mut stored = StoredTally::new(tally, signals, request.evidence);
    if unseen_secs > CLOSE_SECS {
        let unseen = format_duration(Micros::from_secs(unseen_secs).0);
        stored.warn(format!(
            "A counter-example has up to {unseen} between two points, so it can hide a shorter spike."
        ));
    }
    if has_single_run {
        stored.warn(ONE_RUN_WARNING.to_owned());
    }
    if !omitted.is_empty() {
        let all = omitted.len() + MAX_EPISODES;
        stored.warn(format!("Only the latest {MAX_EPISODES} of {all} episodes are compared."));
    }
    Ok(stored)
}

fn check(signals: &Signals, request: &NewTally) -> Result<(), TallyError> {
    let is_unknown = |name: &&String| signals.all.iter().all(|signal| signal.name != **name);
    if signals.all.is_empty() {
        Err(TallyError::NotOverTime)
    } else if signals.all.len() > MAX_SERIES {
        Err(TallyError::TooManySeries)
    } else if let Some(name) = request.levels.keys().find(is_unknown) {
        Err(TallyError::UnknownSeries(name.clone()))
    } else if request.levels.values().chain(&request.level).any(|level| !level.is_finite()) {
        Err(TallyError::InvalidLevel)
    } else {
        Ok(())
    }
}

fn build_row(judge: Judge<'_>, signal: &Signal, request: &NewTally) -> Row {
    let between = judge.list_between(signal);
    let proposed = level::propose(judge, signal, &between);
    let level = request.levels.get(&signal.name).copied().or(request.level).unwrap_or(proposed);
    let mut row = Row::default();
    row.name.clone_from(&signal.name);
    row.level = level;
    row.is_level_set = level != proposed;
    row.marks = judge.episodes.iter().map(|episode| judge.mark(signal, level, *episode)).collect();
    row.between = judge.measure_share(&between, level);
    row.has_gaps_between = judge.has_gaps(&between);
    let marked = judge.episodes.iter().zip(&row.marks).enumerate();
    let against = marked.filter(|(_, (_, mark))| **mark == Mark::Within);
    let longest = against.min_by_key(|(_, (episode, _))| Reverse(episode.secs()));
    row.counter_example = longest.map(|(index, _)| index);
    row
}

fn reduce_curve(signal: &Signal, step_us: i64) -> Vec<Vec<(Micros, f64)>> {
    let part = signal.samples.len().div_ceil(CURVE_PARTS).max(1);
    // A gap that is shorter than a part could not be seen.
    let visible_us = step_us.saturating_mul(i64::try_from(part).unwrap_or(1));
    let reduce = |run: &[Sample]| {
        let by_value = |one: &&Sample, other: &&Sample| one.value.total_cmp(&other.value);
        let extremes = (run.chunks(part))
            .flat_map(|chunk| [chunk.iter().min_by(by_value), chunk.iter().max_by(by_value)]);
        let kept = extremes.chain([run.first(), run.last()]).flatten();
        let mut points: Vec<_> = kept.map(|sample| (sample.at, sample.value)).collect();
        points.sort_by_key(|(at, _)| *at);
        points.dedup();
        points
    };
    signal.split_at_gaps(visible_us).map(reduce).collect()
}
