//! Formats times, durations and states for the post-mortem.

use crate::id::StreamKey;
use crate::rules::{Absence, HypothesisState};
use crate::state::State;
use evidence::time::Micros;

/// Puts text on one line so that it fits a table cell.
pub(super) fn single_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

pub(super) fn stream_name(state: &State, key: &StreamKey) -> String {
    state.stream(key).map_or_else(|| key.0.clone(), |stream| stream.name.clone())
}

pub(super) fn format_time(at: Micros) -> String {
    at.day_time()
}

/// Examples: `40 min`, `1 h 5 min`, `2 d 3 h`.
pub(super) fn format_duration(micros: i64) -> String {
    let secs = micros.max(0) / 1_000_000;
    match (secs / 86_400, secs / 3_600, secs / 60) {
        (0, 0, 0) => format!("{secs} s"),
        (0, 0, mins) => format!("{mins} min"),
        (0, hours, mins) if mins % 60 == 0 => format!("{hours} h"),
        (0, hours, mins) => format!("{hours} h {} min", mins % 60),
        (days, hours, _) => format!("{days} d {} h", hours % 24),
    }
}

pub(super) fn absence_label(absence: Absence) -> String {
    match absence {
        Absence::Proven { control } => format!("zero proven by control {control}"),
        Absence::NoKnownEvent => "absence unproven, no known event to check it against".to_owned(),
        Absence::Unproven => "absence unproven".to_owned(),
        Absence::Partial => "absence unproven, the answer is partial".to_owned(),
        Absence::ControlFailed { control } => format!("absence unproven, control {control} failed"),
    }
}

pub(super) fn state_label(state: HypothesisState) -> String {
    match state {
        HypothesisState::Hunch => "hunch".to_owned(),
        HypothesisState::Untested => "untested".to_owned(),
        HypothesisState::Surviving(1) => "surviving, 1 attempt to refute it".to_owned(),
        HypothesisState::Surviving(attempts) => {
            format!("surviving, {attempts} attempts to refute it")
        }
        HypothesisState::Inconclusive => "inconclusive".to_owned(),
        HypothesisState::Contradicted => "contradicted".to_owned(),
        HypothesisState::Demoted => "demoted to a trigger".to_owned(),
        HypothesisState::Refuted => "refuted".to_owned(),
        HypothesisState::Retracted => "retracted".to_owned(),
    }
}
