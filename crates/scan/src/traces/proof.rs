//! Chooses the trace, or the rows of a comparison, that prove a claim.

use super::dataset::Dataset;
use super::explanation::format_micros;
use super::outline::outline_trace;
use super::overview::{Comparison, Selection};
use super::signals::list_signals;
use analysis::framework::proofs::{Shift, Wording, add_windows, report_no_match, tabulate_shifts};
use evidence::display::{format_count, format_grouped};
use evidence::traces::Trace;
use ledger::id::EvidenceId;
use service_types::changes::Signal;
use std::collections::BTreeSet;
use views::proof::{Proof, ProofContent};

const COMPARISON_TITLE: &str = "Comparison of traces";

/// `rows` are the cited spans. Without any, the proof is the only trace, a trace that the claim names
/// by its ID, the comparison, or a trace whose operation and duration the claim gives.
pub(super) fn prove(dataset: &Dataset, wording: &Wording, rows: &[u32]) -> Option<Proof> {
    if !rows.is_empty() {
        let mut seen = BTreeSet::new();
        let traces = rows.iter().filter_map(|row| dataset.traces.find_by_position(*row));
        let distinct = traces.filter(|trace| seen.insert(trace.id));
        return Proof::join(distinct.map(|trace| outline_trace(dataset.id, &trace, rows)));
    }
    if let Some(trace) = dataset.find_only_trace().or_else(|| find_named_trace(dataset, wording)) {
        return Some(outline_trace(dataset.id, &trace, &[]));
    }
    let count = dataset.traces.count_traces();
    if count == 0 {
        return None;
    }
    let comparison = Selection::of(dataset).compare(dataset, None);
    if let Some(proof) = prove_with_comparison(dataset.id, &comparison, wording) {
        return Some(proof);
    }
    Some(match find_described_trace(dataset, wording) {
        Some(trace) => outline_trace(dataset.id, &trace, &[]),
        None => report_no_match(
            dataset.id,
            "Traces",
            format_count(format_grouped(count as u64), "trace"),
        ),
    })
}

/// The measurements that the claim quotes, as "What changed" words them. `None` if there are none.
pub(super) fn prove_with_comparison(
    evidence: EvidenceId,
    comparison: &Comparison,
    wording: &Wording,
) -> Option<Proof> {
    let Comparison { ranking, headline, overview, .. } = comparison;
    let is_drafted = wording.contains(headline);
    let signals: Vec<Signal> = match ranking.rows.first() {
        _ if !ranking.has_enough_data => Vec::new(),
        // The headline is about this row, whichever others share its figures.
        Some(row) if is_drafted && row.operation.change.is_some() => list_signals(evidence, row),
        _ => ranking.rows.iter().flat_map(|row| list_signals(evidence, row)).collect(),
    };
    let mut shifts: Vec<Shift<'_>> = signals.iter().map(Shift::of_signal).collect();
    let first = shifts.first().copied();
    shifts.retain(|shift| shift.may_prove(wording));
    let texts: Vec<String> = shifts.iter().map(|shift| shift.describe()).collect();
    let mut chosen = wording.choose_rows(&texts);
    if !is_drafted {
        // Callers repeat the figures of their callee, so a further match would often add nothing.
        chosen.truncate(1);
    }
    chosen.sort_unstable();
    let mut shown: Vec<Shift<'_>> =
        chosen.iter().filter_map(|index| shifts.get(*index).copied()).collect();
    let has_change = ranking.rows.iter().any(|row| row.operation.change.is_some());
    if is_drafted && !has_change && !wording.has_numbers() {
        let [baseline, window] = overview.counts;
        let detail =
            format!("{} against {baseline} in the baseline", format_count(window, "trace"));
        let proof =
            Proof::new(evidence, COMPARISON_TITLE.to_owned(), detail, ProofContent::Outcome);
        return Some(add_windows(proof, overview.windows));
    }
    if is_drafted && has_change && shown.is_empty() {
        shown.extend(first);
    }
    Some(add_windows(tabulate_shifts(evidence, COMPARISON_TITLE, &shown)?, overview.windows))
}

fn find_named_trace<'a>(dataset: &'a Dataset, wording: &Wording) -> Option<Trace<'a>> {
    /// Zipkin's shorter IDs have this many digits.
    const MIN_ID_DIGITS: usize = 16;
    let text = wording.join();
    let words = text.split(|letter: char| !letter.is_ascii_alphanumeric());
    let mut ids = words.filter(|word| word.len() >= MIN_ID_DIGITS);
    ids.find_map(|word| dataset.traces.find(u128::from_str_radix(word, 16).ok()?))
}

fn find_described_trace<'a>(dataset: &'a Dataset, wording: &Wording) -> Option<Trace<'a>> {
    let mut ids = Vec::new();
    let mut texts = Vec::new();
    for trace in dataset.traces.iter() {
        let root = trace.root();
        let Some(time) = root.duration_micros().map(format_micros) else { continue };
        // Some trace has nearly any duration, so the claim must name the service or operation too.
        if (wording.mentions(root.name) || wording.mentions(root.service))
            && wording.shares_number(&time)
        {
            let outcome = if root.is_failed { "failed" } else { "" };
            texts.push(format!("{} {} {time} {outcome}", root.service, root.name));
            ids.push(trace.id);
        }
    }
    dataset.traces.find(*ids.get(*wording.choose_rows(&texts).first()?)?)
}
