//! Lists which services call each other, and what changed about those calls.

use super::row::find_callee;
use crate::changes::measure::score::DETAIL_WEIGHT;
use service_types::changes::{Call, STANDS_OUT, Signal, SignalKind};
use std::collections::BTreeMap;

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Pair<'a> {
    caller: &'a str,
    callee: &'a str,
}

pub(super) fn list(signals: &[Signal]) -> Vec<Call> {
    let mut pairs: BTreeMap<Pair<'_>, Vec<&Signal>> = BTreeMap::new();
    for signal in signals {
        if let Some(callee) = find_callee(signal) {
            pairs.entry(Pair { caller: &signal.service, callee }).or_default().push(signal);
        }
    }
    let mut calls = Vec::new();
    for (Pair { caller, callee }, signals) in pairs {
        let mut changed = SignalKind::OVERALL.to_vec();
        changed.retain(|kind| signals.iter().any(|one| one.kind == *kind && has_changed(one)));
        calls.push(Call { caller: caller.to_owned(), callee: callee.to_owned(), changed });
    }
    calls
}

/// Three times the calls can overload a callee.
fn has_changed(signal: &Signal) -> bool {
    let shift = &signal.shift;
    if signal.kind == SignalKind::Traffic {
        shift.score >= STANDS_OUT * DETAIL_WEIGHT && shift.after > shift.before
    } else {
        signal.stands_out()
    }
}
