//! Measurements in a baseline and in a window, from a scan or a comparison of traces.

use super::{Wording, add_detail, build_proof_table, format_window};
use ledger::id::EvidenceId;
use service_types::changes::{MetricShift, Signal, Windows};
use views::proof::{Proof, ProofContent, TableRow};

/// One row of "What changed".
#[derive(Clone, Copy)]
pub struct Shift<'a> {
    shift: &'a MetricShift,
    /// Set if it is known which service it measures.
    signal: Option<&'a Signal>,
}

impl<'a> Shift<'a> {
    pub fn of_metric(shift: &'a MetricShift) -> Self {
        Self { shift, signal: None }
    }

    pub fn of_signal(signal: &'a Signal) -> Self {
        Self { shift: &signal.shift, signal: Some(signal) }
    }

    /// The sentence that a finding about it would have, which claims are matched against.
    pub fn describe(self) -> String {
        self.signal.map_or_else(|| self.shift.draft_clause(), Signal::draft_clause)
    }

    /// Among hundreds of rows, some share a word with any claim. So a claim with numbers is about
    /// this row only if it has one of its figures.
    pub fn may_prove(self, wording: &Wording) -> bool {
        let MetricShift { before_text, after_text, .. } = self.shift;
        !wording.has_numbers()
            || wording.shares_number(after_text)
            || wording.shares_number(before_text)
    }

    /// Its scope, and those ends of a call that the scope leaves out.
    fn describe_place(self) -> String {
        let mut place = self.shift.scope.clone();
        let Some(signal) = self.signal else { return place };
        let caller = signal.callee.as_ref().map(|_| &signal.service);
        let instance = signal.instance.as_ref();
        for (word, name) in [("from", caller), ("to", signal.callee.as_ref()), ("on", instance)] {
            if let Some(name) = name
                && !place.contains(name)
                && !self.shift.title.contains(name)
            {
                place = format!("{place}, {word} {name}");
            }
        }
        place
    }

    fn to_row(self, title: &str) -> TableRow {
        build_row(title, self.describe_place(), self.shift, true)
    }

    fn compare_with_peers(self) -> Option<TableRow> {
        let peers = self.signal?.peers.as_ref()?;
        // In traces, the scope is the operation, and does not name the peers.
        let place = if peers.scope == self.shift.scope { "Other instances" } else { &peers.scope };
        Some(build_row("", place.to_owned(), peers, false))
    }
}

fn build_row(title: &str, place: String, shift: &MetricShift, is_cited: bool) -> TableRow {
    let began =
        shift.began.filter(|_| is_cited).map(|at| shift.format_time(at)).unwrap_or_default();
    let before = shift.before_text.clone();
    let during = shift.after_text.clone();
    TableRow::new(vec![title.to_owned(), place, before, during, began], is_cited)
}

/// A single shift gives the proof its title, and is compared with its peers. `origin` names the page.
pub fn tabulate_shifts(evidence: EvidenceId, origin: &str, shifts: &[Shift<'_>]) -> Option<Proof> {
    let mut title = origin.to_owned();
    let mut detail = String::new();
    let rows = match shifts {
        [] => return None,
        [only] => {
            detail = std::mem::replace(&mut title, only.shift.title.clone());
            std::iter::once(only.to_row("")).chain(only.compare_with_peers()).collect()
        }
        _ => shifts.iter().map(|one| one.to_row(&one.shift.title)).collect(),
    };
    let table = build_proof_table(&["Measurement", "Where", "Baseline", "During", "Began"], rows);
    Some(Proof::new(evidence, title, detail, ProofContent::Table(table)))
}

/// Says which times were compared, since a baseline need not have been healthy.
pub fn add_windows(mut proof: Proof, windows: Windows) -> Proof {
    let [baseline, incident] = [windows.baseline, windows.incident].map(format_window);
    add_detail(&mut proof, &format!("{incident}, against a baseline of {baseline}"));
    proof
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::time::{Micros, Window};

    #[test]
    fn a_comparison_gives_both_its_windows() {
        let window =
            |start, end| Window { start: Micros::from_secs(start), end: Micros::from_secs(end) };
        let windows = Windows { baseline: window(0, 600), incident: window(630, 900) };
        let proof = Proof::new(EvidenceId(1), String::new(), "Scan".into(), ProofContent::Outcome);
        assert_eq!(
            add_windows(proof, windows).detail,
            "Scan · 1 Jan 00:10:30 to 00:15:00, against a baseline of 1 Jan 00:00 to 00:10"
        );
    }
}
