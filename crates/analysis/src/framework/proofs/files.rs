//! The proof of a claim that cites a whole file, from the tables of the file's page.

use super::dumps::prove_with_dumps;
use super::{TitledTable, Wording};
use crate::framework::registry::Context;
use file_readers::files::readers::{entries, list_dumps, log};
use file_readers::files::report::{FileAnalysis, SectionContent};
use ledger::claim::Claim;
use ledger::id::EvidenceId;
use ledger::rules::evidence_title::title_evidence;
use views::proof::{Proof, ProofContent};

/// `None` if the file has no reader, or no row of its tables matches. Its own lines are then the
/// better proof, as they always are for logs and chats.
pub async fn prove_with_file(
    context: &dyn Context,
    claim: &Claim,
    file: EvidenceId,
) -> Option<Proof> {
    let state = context.evidence().state();
    let analysis = context.analyze_file(file).await.ok()?;
    let has_dumps = !list_dumps(&analysis).is_empty();
    if has_dumps {
        return prove_with_dumps(context, claim, file).await;
    }
    if analysis.reader == entries::READER {
        return None;
    }
    let wording = Wording::of(state, claim);
    let choose = move || choose_table(&analysis, &wording);
    let TitledTable { title, table } = context.evidence().compute(choose).await.ok()??;
    let file_title = title_evidence(state, state.evidence.get(&file)?);
    let detail = if title == file_title { String::new() } else { title };
    Some(Proof::new(file, file_title, detail, ProofContent::Table(table)))
}

/// The table is cropped to the rows that match.
fn choose_table(analysis: &FileAnalysis, wording: &Wording) -> Option<TitledTable> {
    let is_log = [log::READER, log::BROKER_READER].contains(&analysis.reader);
    let mut tables = Vec::new();
    for section in analysis.build_sections() {
        let SectionContent::Table(table) = &section.content else { continue };
        let lists_lines = table.columns.iter().any(|column| column.name == "Line");
        if !(is_log && lists_lines) {
            tables.push(TitledTable::new(&section.title, table));
        }
    }
    let chosen = TitledTable::find_best(&tables, wording)?;
    let TitledTable { title, table } = tables.swap_remove(chosen);
    let table = wording.crop(table)?;
    let mut cited_cells = table.rows.iter().filter(|row| row.is_cited).flat_map(|row| &row.cells);
    let holds_number = cited_cells.any(|cell| wording.shares_number(cell));
    // The numbers may be in a line that the reader does not tabulate.
    if !holds_number && (is_log || wording.has_numbers()) {
        return None;
    }
    Some(TitledTable { title, table })
}
