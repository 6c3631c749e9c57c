//! Finds the episodes in which any series of a result was beyond a level that a person chose.

use super::signals::{Sample, Signal, Signals};
use super::{MAX_EPISODES, MAX_SERIES, TallyError};
use evidence::display::format_value;
use evidence::time::{Micros, Window, find_min_pause_us, join_episodes, parse_duration};
use evidence::values::units::{Dimension, Unit};
use ledger::rules::episodes::{Crossings, Episode, LevelChoice, Side};

/// Missing data does not end an episode, unless it lasts longer than this. A series that exists only
/// during its fault would otherwise give one episode of several days.
const MAX_GAP_SECS: i64 = 3_600;
/// Converting a unit leaves an error beyond this many decimals, which would show in a query.
const DECIMALS: usize = 12;

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CrossingError {
    #[error(transparent)]
    Unusable(#[from] TallyError),
    #[error("the result is incomplete, so it could hide an episode")]
    Incomplete,
    #[error("the level is not a number, or its unit does not fit values of {range}")]
    Unreadable { range: String },
    #[error("the result never crosses it: its values are {range}")]
    NeverCrossed { range: String },
    #[error("the result crosses it {0} times, and at most {MAX_EPISODES} episodes are kept")]
    TooOften(usize),
}

impl CrossingError {
    /// The next step.
    pub fn hint(&self) -> &'static str {
        match self {
            Self::Unusable(error) => error.hint(),
            Self::Incomplete => "Aggregate the query, or run it over a shorter time.",
            Self::Unreadable { .. } => "Write it like those values, without a comma.",
            Self::NeverCrossed { .. } => "Choose a level between those values.",
            Self::TooOften(_) => {
                "Choose a level further from the usual values, or smooth the query."
            }
        }
    }
}

/// `set_unit` is the unit that a person has given the chart.
///
/// # Errors
/// If the result is incomplete, or the level gives no episodes or too many.
pub fn find_crossings(
    signals: &Signals,
    choice: &LevelChoice,
    set_unit: Option<&str>,
) -> Result<Crossings, CrossingError> {
    let samples = || signals.all.iter().flat_map(|signal| &signal.samples);
    let times = || samples().map(|sample| sample.at);
    let (start, end) = times().min().zip(times().max()).ok_or(TallyError::NotOverTime)?;
    if signals.all.len() > MAX_SERIES {
        return Err(TallyError::TooManySeries.into());
    }
    if signals.is_partial {
        return Err(CrossingError::Incomplete);
    }
    let unit =
        set_unit.unwrap_or(&signals.unit).replace(" per second", "/s").replace("per second", "/s");
    let extremes = [f64::min, f64::max]
        .map(|choose| samples().map(|sample| sample.value).fold(f64::NAN, choose));
    let range = extremes.map(|value| format_value(value, &unit)).join(" to ");
    let Some(level) = parse_level(&choice.level, &unit) else {
        return Err(CrossingError::Unreadable { range });
    };
    let is_beyond = |sample: &Sample| match choice.side {
        Side::Above => sample.value > level,
        Side::Below => sample.value < level,
    };
    let min_pause_us = find_min_pause_us(signals.step_us);
    let of_series = |signal| list_periods(signal, signals.step_us, is_beyond);
    let periods =
        join_episodes(signals.all.iter().flat_map(of_series).collect(), min_pause_us, |_| false);
    let latest = *periods.last().ok_or(CrossingError::NeverCrossed { range })?;
    if periods.len() > MAX_EPISODES {
        return Err(CrossingError::TooOften(periods.len()));
    }
    // A series that ends while it is beyond the level has not been seen to recover.
    let mut last_samples = signals.all.iter().filter_map(|signal| signal.samples.last());
    let unrecovered =
        last_samples.find(|last| is_beyond(last) && latest.end.0 - last.at.0 <= signals.step_us);
    let last_pause_us = end.0.saturating_add(signals.step_us) - latest.end.0;
    let has_recovered = unrecovered.is_none() && last_pause_us >= min_pause_us;
    let to_episode = |period: Window| {
        let has_ended = period != latest || has_recovered;
        let mut episode = Episode::new(period.start, has_ended.then_some(period.end));
        episode.step_secs = Micros(signals.step_us).secs();
        episode
    };
    let crossings = Crossings {
        value: level,
        unit,
        known: Window { start, end: unrecovered.map_or(end, |last| last.at) },
        episodes: periods.into_iter().map(to_episode).collect(),
    };
    Ok(crossings)
}

/// Each period lasts from its first sample until one step after its last.
fn list_periods(signal: &Signal, step_us: i64, is_beyond: impl Fn(&Sample) -> bool) -> Vec<Window> {
    let to_step = |sample: &Sample| Window {
        start: sample.at,
        end: Micros(sample.at.0.saturating_add(step_us)),
    };
    let failing = signal.samples.iter().filter(|sample| is_beyond(sample)).map(to_step);
    let min_pause_us = find_min_pause_us(step_us);
    let is_unknown = |pause: Window| {
        // The times in a file can be a little irregular, so the first healthy sample may come early.
        let start = Micros(pause.start.0 - step_us / 2);
        let healthy = i64::try_from(signal.select(Window { start, ..pause }).len());
        pause.secs() <= MAX_GAP_SECS
            && healthy.is_ok_and(|count| count.saturating_mul(step_us) < min_pause_us)
    };
    join_episodes(failing.collect(), min_pause_us, is_unknown)
}

/// Converts a text such as `200 ms` to the result's unit. A plain number already has that unit.
fn parse_level(text: &str, unit: &str) -> Option<f64> {
    let is_numeric = |letter: char| letter.is_ascii_digit() || "+-.eE".contains(letter);
    let suffix = text.trim_start_matches(is_numeric);
    let number: f64 = text.strip_suffix(suffix)?.parse().ok()?;
    let level = match suffix.trim() {
        suffix if suffix.is_empty() || suffix == unit => number,
        suffix => format!("{:.DECIMALS$e}", number * find_factor(Unit::parse(suffix)?, unit)?)
            .parse()
            .ok()?,
    };
    level.is_finite().then_some(level)
}

fn find_factor(typed: Unit, unit: &str) -> Option<f64> {
    let bucket_secs = unit.strip_prefix("per ").and_then(|length| parse_duration(length).ok());
    match (typed.dimension, unit, bucket_secs) {
        (Dimension::Number, ..)
        | (Dimension::Share, "ratio", _)
        | (Dimension::Throughput, "bytes/s", _) => Some(typed.scale),
        (Dimension::Rate, _, Some(secs)) => Some(typed.scale * f64::from(secs)),
        _ => Some(
            typed.scale / Unit::parse(unit).filter(|own| own.dimension == typed.dimension)?.scale,
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::parse_level;

    #[test]
    fn a_level_is_converted_to_the_unit_of_its_result() {
        let cases = [
            ("200 ms", "s", 0.2),
            ("7%", "ratio", 0.07),
            ("7%", "%", 7.0),
            ("1.5k", "", 1_500.0),
            ("-1e3", "s", -1_000.0),
            ("2 MB/s", "bytes/s", 2e6),
            ("10/min", "per 5m", 50.0),
        ];
        for (text, unit, expected) in cases {
            assert_eq!(parse_level(text, unit), Some(expected), "{text}");
        }
        for text in ["", "NaN", "inf", "1e999", "1,5", "5 MB", "5%", "1 or up"] {
            assert_eq!(parse_level(text, "s"), None, "{text}");
        }
    }
}
