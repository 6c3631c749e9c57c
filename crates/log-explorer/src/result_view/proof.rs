//! The log patterns and fields that prove a claim.

use crate::describe_members;
use analysis::framework::proofs::{Wording, build_proof_table, report_no_match};
use analysis::framework::registry::EvidenceStore;
use evidence::display::{format_count, format_share};
use evidence::logs::stack_trace::{describe_briefly, find_root_cause};
use evidence::time::Micros;
use ledger::claim::CitedEvidence;
use ledger::id::EvidenceId;
use service_types::explore::{FieldValue, FieldsView, PatternRow, PatternsView, Severity, Tally};
use views::proof::{LogEntry, Proof, ProofContent, RootException, TableRow};

const PATTERNS_TITLE: &str = "Log patterns";
const FIELDS_TITLE: &str = "Log fields that differ";

/// One pattern is shown by its example. Several that are cited are shown as a table.
pub(super) async fn prove_with_patterns(
    store: &dyn EvidenceStore,
    view: PatternsView,
    wording: Wording,
    cited: &CitedEvidence,
) -> Proof {
    let has_baseline = view.baseline.is_some();
    let describe = |row: &PatternRow| {
        let [current, baseline] = [row.current, row.baseline].map(Tally::format_count);
        let baseline = if has_baseline { baseline.as_str() } else { "" };
        format!("{} {} {current} {baseline}", name_pattern(row), row.services.join(" "))
    };
    let texts: Vec<String> = view.patterns.iter().map(describe).collect();
    let mut indexes = wording.choose_cited_rows(&texts, &cited.lines);
    if cited.lines.is_empty() {
        indexes.truncate(1);
    }
    let rows: Vec<&PatternRow> =
        indexes.iter().filter_map(|index| view.patterns.get(*index)).collect();
    match rows.as_slice() {
        [] => {
            let size = format_count(view.patterns.len(), "pattern");
            report_no_match(cited.id, PATTERNS_TITLE, size)
        }
        [only] => show_example(store, cited.id, only, has_baseline).await,
        several => {
            let to_row = |row: &&PatternRow| {
                let baseline =
                    if has_baseline { row.baseline.format_count() } else { String::new() };
                let cells = vec![name_pattern(row), baseline, row.current.format_count()];
                TableRow::new(cells, true)
            };
            let rows = several.iter().map(to_row).collect();
            let table = build_proof_table(&["Pattern", "Baseline", "Lines"], rows);
            let title = PATTERNS_TITLE.to_owned();
            Proof::new(cited.id, title, String::new(), ProofContent::Table(table))
        }
    }
}

/// The exception comes first, where a long message cannot cut it off.
fn name_pattern(row: &PatternRow) -> String {
    match describe_briefly(&row.exception, &row.frame) {
        cause if cause.is_empty() => row.template.clone(),
        cause => format!("{cause}: {}", row.template),
    }
}

async fn show_example(
    store: &dyn EvidenceStore,
    evidence: EvidenceId,
    row: &PatternRow,
    has_baseline: bool,
) -> Proof {
    let noun = match row.severity {
        Severity::Error => "Errors",
        Severity::Warn => "Warnings",
        Severity::Info | Severity::Other => "Log lines",
    };
    let title = match row.services.as_slice() {
        [service] => format!("{noun} from {service}"),
        _ => noun.to_owned(),
    };
    // A pattern keeps neither the time nor the level of its example. Its severity covers several levels.
    let entry = LogEntry::new(
        None,
        None,
        row.example.lines().next().unwrap_or(&row.template).to_owned(),
        find_exception(store, evidence, row).await,
    );
    let searched_from = store.state().find_run(evidence).map(|run| run.query.window.start);
    let detail = describe_counts(row, has_baseline, searched_from);
    Proof::new(evidence, title, detail, ProofContent::Log(vec![entry]))
}

/// A pattern has only the class of its exception, so the message comes from its sampled lines.
async fn find_exception(
    store: &dyn EvidenceStore,
    evidence: EvidenceId,
    row: &PatternRow,
) -> Option<RootException> {
    let members = describe_members(store, evidence, std::slice::from_ref(row)).await;
    let (class, message) = match members.into_iter().next().and_then(|members| members.cause) {
        Some(cause) => (cause.exception, cause.message),
        None => {
            let cause = find_root_cause(&row.example);
            (row.exception.clone(), cause.map_or("", |cause| cause.message).to_owned())
        }
    };
    if class.is_empty() {
        return None;
    }
    let frame = Some(describe_briefly("", &row.frame)).filter(|frame| !frame.is_empty());
    Some(RootException::new(describe_briefly(&class, ""), message, frame))
}

/// Such as `35 like it, 03:28:30 to 03:29:31; 0 in the baseline`. A new pattern may have begun
/// before `searched_from`, where its lines were not counted.
fn describe_counts(row: &PatternRow, has_baseline: bool, searched_from: Option<Micros>) -> String {
    let mut text = format!("{} like it", row.current.format_count());
    if let Tally { first: Some(first), last: Some(last), is_estimate: false, .. } = row.current
        && first < last
    {
        let format = if first.day() == last.day() { Micros::clock } else { Micros::day_time };
        text += &if Some(first) < searched_from {
            format!(
                " in the searched time, until {}; it began earlier, at {}",
                format(last),
                format(first)
            )
        } else {
            format!(", {} to {}", format(first), format(last))
        };
    }
    if has_baseline {
        text += &format!("; {} in the baseline", row.baseline.format_count());
    }
    text
}

pub(super) fn prove_with_fields(
    view: &FieldsView,
    wording: &Wording,
    cited: &CitedEvidence,
) -> Proof {
    let to_cells = |value: &FieldValue| {
        let shares = [value.selection_share, value.others_share].map(format_share);
        std::iter::once(value.filter.label()).chain(shares).collect::<Vec<String>>()
    };
    let values: Vec<Vec<String>> = list_values(view).map(to_cells).collect();
    let texts: Vec<String> = values.iter().map(|cells| cells.join(" ")).collect();
    let chosen = wording.choose_cited_rows(&texts, &cited.lines);
    if chosen.is_empty() {
        return report_no_match(cited.id, FIELDS_TITLE, format_count(values.len(), "value"));
    }
    let rows = chosen.iter().filter_map(|index| values.get(*index));
    let rows = rows.map(|cells| TableRow::new(cells.clone(), true)).collect();
    let table = build_proof_table(&["Field", &view.selection_label, &view.others_label], rows);
    let is_sampled = [view.selection, view.others].iter().any(|size| size.sampled < size.total);
    let detail = if is_sampled { "Shares of sampled lines" } else { "Shares of lines" };
    Proof::new(cited.id, FIELDS_TITLE.to_owned(), detail.to_owned(), ProofContent::Table(table))
}

/// In the order of their citations.
pub(super) fn list_values(view: &FieldsView) -> impl Iterator<Item = &FieldValue> {
    view.differences.iter().flat_map(|difference| {
        [&difference.value].into_iter().chain(&difference.equivalent).chain(&difference.shared)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_count_is_not_given_for_time_that_was_not_searched() {
        let at = |secs| Some(Micros::from_secs(secs));
        let current = Tally { count: 11, is_estimate: false, first: at(22), last: at(133) };
        let row = PatternRow { current, ..PatternRow::default() };
        assert_eq!(describe_counts(&row, false, at(0)), "11 like it, 00:00:22 to 00:02:13");
        assert_eq!(
            describe_counts(&row, false, at(31)),
            "11 like it in the searched time, until 00:02:13; it began earlier, at 00:00:22"
        );
    }
}
