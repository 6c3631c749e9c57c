//! Turns each operation in a comparison of traces into signals for "What changed".
//!
//! A signal is one measurement of a service, with a sentence and a score by which services are ranked.
//! This file chooses the measurements and scores them, and `measurement` writes their sentences.
//!
//! | What happened | Score |
//! |---|---|
//! | The operation became slower, or more failures begin in it | log₂ of the ratio, at least [`STANDS_OUT`] |
//! | One of its instances became slower or fails more, unlike the others | The same |
//! | It fails because something that it calls fails | [`SYMPTOM_SCORE`] |
//! | A caller finds it slower or failing, or has stopped calling it | [`SYMPTOM_SCORE`] |
//! | It looks slower, but too few traces confirm that | [`UNCONFIRMED_SCORE`] |
//! | A caller has begun to call it | [`NEW_CALL_SCORE`] |
//! | None of these | [`UNCHANGED_SCORE`] |
//!
//! For example, `web` calls `api`, whose own work takes eight times as long as before. The signal of
//! `api` scores log₂ 8 = 3. That of `web`, which only waits for `api`, scores about 1.6.

mod measurement;

use super::assessment::Shift;
use super::calls::{Measure, Sides, Target};
use super::compare::Row;
use super::headline::{Figures, name_operation};
use super::parts::{Caller, Outlier};
use ledger::id::EvidenceId;
use measurement::Measurement;
use service_types::changes::{Messages, STANDS_OUT, Signal};
use service_types::traces::NAME;

/// The lowest score that stands out, so that a symptom never outranks its cause.
const SYMPTOM_SCORE: f64 = STANDS_OUT;
/// Enough to list a service as changed, and too little to make it stand out.
const UNCONFIRMED_SCORE: f64 = 0.9 * STANDS_OUT;
/// Enough to be listed. Releases add calls all the time, so that alone is no lead.
const NEW_CALL_SCORE: f64 = 0.5;
/// What has not changed still gets a signal, so that the map of services has every call and topic.
const UNCHANGED_SCORE: f64 = 0.0;

/// The signals of the operation in `row`, of each of its callers, and of its outlier, which is an
/// instance that changed while the others did not.
pub(super) fn list_signals(evidence: EvidenceId, row: &Row) -> Vec<Signal> {
    let mut signals = measure_operation(row);
    signals.extend(row.callers.iter().flat_map(|caller| measure_caller(row, caller)));
    signals.extend(row.outlier.iter().flat_map(|outlier| measure_outlier(row, outlier)));
    for signal in &mut signals {
        signal.evidence = Some(evidence);
        "Traces".clone_into(&mut signal.family);
        signal.link = format!("analyses/{NAME}?evidence={evidence}");
    }
    signals
}

/// The sentence about the operation's outlier, if it has one.
pub(super) fn describe_outlier(row: &Row) -> Option<String> {
    let signal = measure_outlier(row, row.outlier.as_ref()?).into_iter().next()?;
    Some(format!("{}.", signal.text))
}

fn score_ratio(ratio: f64) -> f64 {
    ratio.log2().max(STANDS_OUT)
}

fn score_slowdown(slowdown: Shift) -> f64 {
    if slowdown.is_confirmed() { score_ratio(slowdown.ratio) } else { UNCONFIRMED_SCORE }
}

/// Measures all calls of the operation together.
fn measure_operation(row: &Row) -> Vec<Signal> {
    let Row { operation, assessment, .. } = row;
    let timings = Sides { baseline: &operation.baseline, window: &operation.window };
    let mut signals = Vec::new();
    if let Some(slowdown) = assessment.slowdown {
        // The subject is the service that the slowdown points to, which may be a caller.
        let time = Measurement::of_slowdown(row, timings, slowdown);
        signals.push(time.into_signal(row, &row.subject, None, score_slowdown(slowdown)));
    }
    if let Some(failures) = assessment.failures {
        let score = if failures.is_origin { score_ratio(failures.ratio) } else { SYMPTOM_SCORE };
        let failed = Measurement::of_failures(row, timings);
        signals.push(failed.into_signal(row, &row.service, None, score));
    }
    if signals.is_empty() {
        // Only a service that records spans has a time of its own.
        let measure = if row.target == Target::Service { Measure::Own } else { Measure::Caller };
        let time = Measurement::of_medians(row, timings, measure);
        signals.push(time.into_signal(row, &row.service, None, UNCHANGED_SCORE));
    }
    signals
}

/// Measures the calls that one service makes to the operation. The signals belong to that caller.
fn measure_caller(row: &Row, caller: &Caller) -> Vec<Signal> {
    // The callers of a consumer are the producers of its topic, which do not wait for it.
    if matches!(&row.messages, Some(Messages::Consumed { topic }) if !topic.is_empty()) {
        return Vec::new();
    }
    let is_other_service = caller.service != row.service;
    let to_signal = |measurement: Measurement, score: f64| {
        let mut signal = measurement.into_signal(row, &caller.service, None, score);
        if is_other_service {
            signal.callee = Some(row.service.clone());
            signal.messages = None;
        }
        signal
    };
    let mut signals = Vec::new();
    if is_other_service {
        let timings = caller.part.timings.as_refs();
        let assessment = caller.part.assessment;
        // A signal of a slow call blames the callee. That is wrong if a caller waits longer for
        // most of the services that it calls.
        let may_blame_callee = row.operation.slow_caller.is_none();
        signals.push(match assessment.slowdown {
            Some(slowdown) if slowdown.is_confirmed() && may_blame_callee => {
                to_signal(Measurement::of_slowdown(row, timings, slowdown), SYMPTOM_SCORE)
            }
            _ => to_signal(Measurement::of_medians(row, timings, Measure::Caller), UNCHANGED_SCORE),
        });
        if assessment.failures.is_some() {
            signals.push(to_signal(Measurement::of_failures(row, timings), SYMPTOM_SCORE));
        }
    }
    if let Some(shares) = caller.stop {
        let calls = Measurement::of_stopped_call(row, &caller.service, shares);
        signals.push(to_signal(calls, SYMPTOM_SCORE));
    }
    if let Some(new_call) = caller.new_call {
        let calls = Measurement::of_new_call(row, &caller.service, new_call.share);
        let mut signal = to_signal(calls, NEW_CALL_SCORE);
        signal.new_operation = Some(name_operation(row));
        signal.shift.began = new_call.began;
        signals.push(signal);
    }
    signals
}

/// Measures the calls that the outlier served. Each signal also has the same measurement of its
/// peers, which are the other instances.
fn measure_outlier(row: &Row, outlier: &Outlier) -> Vec<Signal> {
    let timings = outlier.part.timings.as_refs();
    let peers = outlier.peers.as_refs();
    let to_signal = |own: Measurement, of_peers: Measurement, score: f64| {
        let mut signal = own.into_signal(row, &row.service, Some(&outlier.instance), score);
        signal.peers = Some(of_peers.into_signal(row, &row.service, None, UNCHANGED_SCORE).shift);
        signal
    };
    let mut signals = Vec::new();
    if let Some(slowdown) = outlier.part.assessment.slowdown {
        let own = Measurement::of_slowdown(row, timings, slowdown);
        // Medians are compared with medians, and means with means.
        let of_peers = if Figures::choose(timings, slowdown).are_medians {
            Measurement::of_medians(row, peers, slowdown.measure)
        } else {
            let means = outlier.peers_shift.map(|shift| shift.means_ms.map(|ms| Some(*ms)));
            Measurement::of_times(row, slowdown.measure, means.unwrap_or_default())
        };
        signals.push(to_signal(own, of_peers, score_slowdown(slowdown)));
    }
    if let Some(failures) = outlier.part.assessment.failures {
        let own = Measurement::of_failures(row, timings);
        let of_peers = Measurement::of_failures(row, peers);
        // If only one instance fails, it is the cause even if the errors come from its calls.
        signals.push(to_signal(own, of_peers, score_ratio(failures.ratio)));
    }
    signals
}
