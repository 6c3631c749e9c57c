//! Every line that a finding or a step picks, with its number and its fields.
//!
//! A report shows one proof for each step. The API also promises all cited lines, at the end of the
//! internal Markdown.

use super::excerpts::prove_with_lines;
use analysis::framework::excerpts::{ClaimTerms, Selection, repeats_field};
use analysis::framework::views::summarize_line;
use core_services::parsing::{
    StoredEvidence, hold_memory, parse_evidence, parse_hidden_hits, parse_response,
};
use core_services::result_views::{self, View};
use evidence::display::{format_count, shorten};
use evidence::reading::{Data, Line};
use evidence::secrets::{Masker, mask_data};
use ledger::id::EvidenceId;
use ledger::model::state::State;
use ledger::rules::explanations;
use ledger::rules::steps::claims::claim_of_finding;
use ledger::rules::steps::rows::StepRow;
use ledger::text::printable;
use std::collections::{BTreeMap, BTreeSet};
use views::steps::steps_view;

/// Each result costs a parse. The reference of the API states this limit.
const MAX_RESULTS: usize = 180;
const MAX_LINES_PER_RESULT: usize = 60;
/// Room for a log line with its fields.
const MAX_LINE_CHARS: usize = 400;

#[derive(Default)]
pub(in crate::exports) struct CitedLines {
    pub quotes: BTreeMap<EvidenceId, String>,
    /// A remark in place of the quote, for each result beyond [`MAX_RESULTS`].
    pub omissions: BTreeMap<EvidenceId, String>,
}

/// Evidence that was redacted, or has no such lines, gets no quote.
pub(in crate::exports) async fn quote_cited_lines(stored: StoredEvidence<'_>) -> CitedLines {
    let mut cited = CitedLines::default();
    for (position, (id, picked)) in list_picked(stored.state).into_iter().enumerate() {
        if position >= MAX_RESULTS {
            cited.omissions.insert(id, describe_omission(picked.len()));
            continue;
        }
        let omitted = picked.len().saturating_sub(MAX_LINES_PER_RESULT);
        let lines: Vec<u32> = picked.into_iter().take(MAX_LINES_PER_RESULT).collect();
        if let Some(mut text) = hold_memory(Box::pin(quote(stored, id, lines))).await {
            if omitted > 0 {
                text.push('\n');
                text.push_str(&describe_omission(omitted));
            }
            cited.quotes.insert(id, text);
        }
    }
    cited
}

fn describe_omission(lines: usize) -> String {
    format!("[{} left out for length]", format_count(lines, "cited line"))
}

/// The quotes as a Markdown appendix; empty without any. Indented code cannot be closed by its text.
pub(in crate::exports) fn write_cited_lines(cited: &CitedLines) -> String {
    let mut markdown = String::new();
    for (id, quote) in cited.quotes.iter().chain(&cited.omissions) {
        markdown.push_str(&format!("\n{id}\n\n"));
        for line in quote.lines() {
            markdown.push_str(&format!("    {}\n", printable(line).collect::<String>()));
        }
    }
    if markdown.is_empty() { markdown } else { format!("\n## Appendix: cited lines\n{markdown}") }
}

fn list_picked(state: &State) -> BTreeMap<EvidenceId, BTreeSet<u32>> {
    let findings = state.findings.values().filter(|found| !state.is_retracted(found.id));
    let mut claims: Vec<_> = findings.map(|finding| claim_of_finding(state, finding)).collect();
    for view in explanations(state).into_iter().filter_map(|cause| steps_view(state, cause.id)) {
        claims.extend(view.steps.iter().filter_map(StepRow::claim));
    }
    let mut picked = BTreeMap::<EvidenceId, BTreeSet<u32>>::new();
    for cited in claims.into_iter().flat_map(|claim| claim.evidence) {
        if !cited.lines.is_empty() {
            picked.entry(cited.id).or_default().extend(cited.lines);
        }
    }
    picked
}

/// Prefers the rows of the result's own view, then the hits of a search, then its proof.
async fn quote(stored: StoredEvidence<'_>, id: EvidenceId, numbers: Vec<u32>) -> Option<String> {
    let view = View::find(stored.state, id).filter(View::is_citable);
    let payload = result_views::load(&stored, view).await.ok()?;
    let mut lines = payload.map(|payload| payload.quote(&numbers)).unwrap_or_default();
    if view.is_none() && stored.state.find_run(id).is_some() {
        lines = read_hits(stored, id, numbers.clone()).await;
    }
    if !lines.is_empty() {
        let mut masker = Masker::default();
        lines.iter_mut().for_each(|line| masker.mask_line(line));
        return Some(lines.iter().map(format_line).collect::<Vec<_>>().join("\n"));
    }
    let selection = Selection::new(ClaimTerms::default(), &numbers, None);
    let quoted = prove_with_lines(stored, id, selection.quote(MAX_LINES_PER_RESULT)).await?;
    Some(quoted.proof.to_text())
}

async fn read_hits(stored: StoredEvidence<'_>, id: EvidenceId, numbers: Vec<u32>) -> Vec<Line> {
    let StoredEvidence { blobs, ledger, state } = stored;
    let hits = parse_evidence(blobs, ledger, state, id, move |record, bytes| {
        let (_, reading) = parse_response(record, bytes)?;
        let mut reading = parse_hidden_hits(record, bytes, &reading.data).unwrap_or(reading);
        mask_data(&mut reading.data);
        let Data::Lines { lines, .. } = reading.data else { return None };
        let cited = lines.into_iter().filter(|line| numbers.contains(&line.index));
        Some(cited.map(|line| summarize_line(record, line, true)).collect::<Vec<_>>())
    });
    // Without hits the caller falls back on the proof, which reports an unreadable response.
    hits.await.unwrap_or_default()
}

fn format_line(line: &Line) -> String {
    // Index 0 marks text about the whole result, which gets no row number.
    let number = if line.index == 0 { String::new() } else { format!("{}: ", line.index) };
    let time = line.at.map(|at| format!("{} ", at.clock())).unwrap_or_default();
    let mut text = format!("{number}{time}{}", line.message);
    for (name, value) in &line.fields {
        if !repeats_field(&line.message, name, value) {
            text.push_str(&format!(" {name}={value}"));
        }
    }
    shorten(&text.replace('\n', " "), MAX_LINE_CHARS)
}
