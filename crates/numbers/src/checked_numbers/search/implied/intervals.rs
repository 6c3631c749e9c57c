//! A length of time, or a time between two events. No value has it, so it is plausible if the
//! evidence is long and fine enough to show it.
//!
//! For example, ten minutes with a sample each minute can show anything from 30 s to 10 min. So
//! `It rose 45 s after the deploy` is plausible, and `It rose 45 min after the deploy` is not.

use crate::checked_numbers::describe_value;
use crate::checked_numbers::search::context::SearchContext;
use claims::measurement::Measurement;
use claims::unit::Dimension;
use service_types::numbers::Origin;

/// Shorter times after `for` or `in` are usually latencies, which the evidence should have.
const MIN_INTERVAL_SECS: f64 = 10.0;
/// In a clause with one of these, `in 18 s` is how long a request or a start took.
const LATENCY_VERBS: [&str; 12] = [
    "answer", "complet", "fail", "finish", "load", "respon", "return", "serve", "start", "timed",
    " up ", "wait",
];

pub(super) fn find(context: &SearchContext<'_>) -> Option<Origin> {
    let wanted @ Measurement { quantity, wording, period, .. } = context.wanted;
    if quantity.unit.dimension != Dimension::Time {
        return None;
    }
    let secs = quantity.magnitude * quantity.unit.scale;
    // With a stated period, the length must follow from its two times instead.
    let is_length = wording.is_length()
        && !is_latency(context)
        && period.is_none()
        && secs >= MIN_INTERVAL_SECS;
    let shortest = f64::from(context.index.step_secs) / 2.0;
    let longest = context.index.covered?.secs() as f64;
    if !(wording.is_time_apart || is_length) || !(shortest..=longest).contains(&secs) {
        return None;
    }
    let how = "The time that the evidence covers, of which this may be a part".to_owned();
    Some(describe_value(wanted, context.index.evidence, how, longest / quantity.unit.scale))
}

/// As in `answered in 45 s`, if the evidence measures durations and so should have this one.
fn is_latency(context: &SearchContext<'_>) -> bool {
    let wording = &context.wanted.wording;
    let has_verb = |clause: &String| LATENCY_VERBS.iter().any(|verb| clause.contains(verb));
    matches!(&*wording.word_before, "after" | "in" | "within")
        && context.measures_same_dimension()
        && wording.clauses.first().is_some_and(has_verb)
}
