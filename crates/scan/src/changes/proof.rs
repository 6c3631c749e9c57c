//! The rows of a scan of metrics that prove a claim.

use super::fetch::report::Report;
use analysis::framework::proofs::{
    Shift, Wording, build_proof_table, report_no_match, tabulate_shifts,
};
use evidence::display::format_count;
use ledger::claim::{CitedEvidence, Claim};
use ledger::model::state::State;
use ledger::text::cited_lines;
use service_types::changes::Event;
use views::proof::{Proof, ProofContent, TableRow};

const TITLE: &str = "What changed";

#[derive(Clone, Copy)]
enum Row<'a> {
    Shift(Shift<'a>),
    Event(&'a Event),
}

/// Measurements and events have different columns, so each kind gets its own table.
pub(super) fn prove(report: &Report, wording: &Wording, cited: &CitedEvidence) -> Option<Proof> {
    let (events, signals) = report.number_rows();
    let mut rows: Vec<Row<'_>> =
        report.list_leads().map(Shift::of_metric).map(Row::Shift).collect();
    rows.extend(events.iter().map(Row::Event));
    rows.extend(signals.iter().map(Shift::of_signal).map(Row::Shift));
    let abnormal = report.departures.iter().map(|departure| &departure.shift);
    rows.extend(abnormal.map(Shift::of_metric).map(Row::Shift));
    let is_whole = cited.lines.is_empty();
    if is_whole {
        // The page drafts findings about these too, although they have no number to cite.
        rows.extend(report.weaker.iter().map(Shift::of_metric).map(Row::Shift));
        rows.retain(|row| row.may_prove(wording));
    }
    let texts: Vec<String> = rows.iter().map(|row| row.describe()).collect();
    let mut indexes = wording.choose_cited_rows(&texts, &cited.lines);
    if is_whole {
        // A metric is both a lead and a signal, so a further match would often repeat the first.
        indexes.truncate(1);
    }
    let chosen: Vec<Row<'_>> =
        indexes.iter().filter_map(|index| rows.get(*index).copied()).collect();
    let mut shifts = Vec::new();
    let mut changes = Vec::new();
    for row in &chosen {
        match *row {
            Row::Shift(shift) => shifts.push(shift),
            Row::Event(event) => changes.push(describe_event(event)),
        }
    }
    let measurements = tabulate_shifts(cited.id, TITLE, &shifts);
    let events = (!changes.is_empty()).then(|| {
        let table = build_proof_table(&["Change", "First seen", "Before", "After"], changes);
        Proof::new(cited.id, TITLE.to_owned(), String::new(), ProofContent::Table(table))
    });
    match chosen.first() {
        Some(Row::Shift(_)) => Proof::join(measurements.into_iter().chain(events)),
        Some(Row::Event(_)) => Proof::join(events.into_iter().chain(measurements)),
        None if report.is_empty() => None,
        None => Some(report_no_match(cited.id, TITLE, format_count(report.checked, "metric"))),
    }
}

/// The sentence offered for a service cites its measurements and its last change. An author who wrote
/// their own without that change does not blame it, so only the measurements are left.
pub(super) fn drop_offered_changes(
    report: &Report,
    state: &State,
    claim: &Claim,
    cited: &CitedEvidence,
) -> CitedEvidence {
    let finding = claim.finding.and_then(|id| state.findings.get(&id));
    let view = claim.find_view_of(cited.id).filter(|view| view.lines.is_empty());
    let Some((finding, view)) = finding.zip(view) else { return cited.clone() };
    let [offered, own] =
        [&view.draft, &finding.text].map(|text| cited_lines(text, cited.id.into()));
    let (events, _) = report.number_rows();
    let first_event = report.list_leads().count() + 1;
    let is_dropped = |line: &u32| {
        let event = (*line as usize).checked_sub(first_event).and_then(|index| events.get(index));
        offered.contains(line)
            && !own.contains(line)
            && event
                .is_some_and(|event| event.after.is_empty() || !finding.text.contains(&event.after))
    };
    let kept: Vec<u32> = cited.lines.iter().copied().filter(|line| !is_dropped(line)).collect();
    if kept.is_empty() { cited.clone() } else { CitedEvidence::new(cited.id, kept) }
}

impl Row<'_> {
    fn describe(self) -> String {
        match self {
            Self::Shift(shift) => shift.describe(),
            Self::Event(event) => event.draft_clause(),
        }
    }

    /// An event has no figures, so it proves a claim with numbers only if that names its result.
    fn may_prove(self, wording: &Wording) -> bool {
        match self {
            Self::Shift(shift) => shift.may_prove(wording),
            Self::Event(event) => {
                !wording.has_numbers()
                    || wording.mentions(&event.after)
                    || wording.contains(&event.draft_clause())
            }
        }
    }
}

fn describe_event(event: &Event) -> TableRow {
    let Event { title, at, before, after, .. } = event;
    TableRow::new(vec![title.clone(), at.day_time(), before.clone(), after.clone()], true)
}
