//! What analyses, views and file readers share when they show the proof of a claim.
//!
//! A proof is a part of what the author had on screen, so it is built by whatever built that screen:
//! [`Analysis::prove`] for a page, [`ResultView::prove`](crate::framework::views::ResultView::prove) for one
//! result, and [`prove_with_file`] for a file. Each finds its rows in the same order: those that are
//! cited, then those that hold the claim's numbers and words.
//!
//! For example, "billing lags by 4,100" cites a snapshot of consumer groups. Its proof is the row of
//! `billing` in that page's table of groups, and one other row to compare.

mod dumps;
mod files;
mod shifts;
mod tables;
mod wording;

pub use files::prove_with_file;
pub use shifts::{Shift, add_windows, tabulate_shifts};
pub use tables::{TitledTable, build_proof_table};
pub use wording::Wording;

use crate::framework::registry::{Analysis, Context};
use crate::framework::selection::is_broker_info;
use evidence::time::Window;
use ledger::claim::Claim;
use ledger::id::EvidenceId;
use ledger::model::event::{Occurred, Precision};
use ledger::model::state::{Evidence, State};
use service_types::analyses::Params;
use views::proof::{Proof, ProofContent};

/// With more rows, the reader could not tell which ones the claim is about.
pub const MAX_CITED_ROWS: usize = 3;

/// Whether the evidence only gives names to what others measure, so that a proof may use it even if
/// it is newer than the finding.
pub fn is_name_lookup(record: &Evidence) -> bool {
    is_broker_info(record)
}

/// Such as `5 Sep 13:00 to 13:10`. It has seconds unless both ends are whole minutes.
pub fn format_window(Window { start, end }: Window) -> String {
    let has_seconds = [start, end].iter().any(|at| at.secs() % 60 != 0);
    let precision = if has_seconds { Precision::Second } else { Precision::Minute };
    Occurred { until: Some(end), ..Occurred::point(start, precision) }.short()
}

/// Appends `text` to what follows the title of a proof.
pub fn add_detail(proof: &mut Proof, text: &str) {
    if !proof.detail.is_empty() {
        proof.detail.push_str(" · ");
    }
    proof.detail.push_str(text);
}

/// The parameters that the page of the analysis `name` had when it drafted the claim's finding.
/// `None` if it did not draft it, or had none.
pub fn find_settings(state: &State, claim: &Claim, name: &str) -> Option<Params> {
    let page = state.find_drafting_analysis(claim.finding?)?;
    (page.analysis == name).then(|| Params(page.settings.clone()))
}

/// The evidence of a claim, in its order.
pub fn list_cited<'a>(state: &'a State, claim: &'a Claim) -> impl Iterator<Item = &'a Evidence> {
    claim.evidence.iter().filter_map(|cited| state.evidence.get(&cited.id)).map(|record| &**record)
}

/// Whether the analysis `name` drafted the claim's finding, or queued a query that it cites.
pub(crate) fn is_linked(state: &State, claim: &Claim, name: &str) -> bool {
    let is_queued = |id| state.find_analysis_run(id).is_some_and(|run| run.analysis == name);
    find_settings(state, claim, name).is_some()
        || claim.evidence.iter().any(|cited| is_queued(cited.id))
}

/// Says how large a result is, since no part of it holds the claim's numbers or words.
pub fn report_no_match(evidence: EvidenceId, title: &str, size: String) -> Proof {
    Proof::new(evidence, title.to_owned(), size, ProofContent::NoMatchingLines)
}

/// The rows of an analysis's tables that hold the claim's numbers or words. A finding that its page
/// drafted otherwise gets the first row, or the headline.
pub(crate) async fn prove_with_tables<A: Analysis + ?Sized>(
    analysis: &A,
    context: &dyn Context,
    claim: &Claim,
) -> Option<Proof> {
    let state = context.evidence().state();
    let descriptor = analysis.describe();
    let settings = find_settings(state, claim, &descriptor.name);
    let is_drafted = settings.is_some();
    let result = analysis.analyze(context, &settings.unwrap_or_default()).await.ok()?;
    // A result that rests on other evidence, such as a newer run, proves nothing about this claim.
    let mut cited = claim.evidence.iter().map(|cited| cited.id);
    let evidence = cited.find(|id| result.evidence.contains(id))?;
    let wording = Wording::of(state, claim);
    let tables = result.tables.iter().map(|one| TitledTable::new(&one.title, &one.table));
    let mut tables: Vec<TitledTable> = tables.collect();
    let chosen = match TitledTable::find_best(&tables, &wording) {
        Some(index) => index,
        None if !is_drafted && !wording.contains(&result.headline) => return None,
        None if tables.is_empty() => {
            let content = ProofContent::Outcome;
            return Some(Proof::new(evidence, descriptor.title, result.headline, content));
        }
        None => 0,
    };
    let TitledTable { title, table } = tables.swap_remove(chosen);
    let content = ProofContent::Table(wording.crop(table)?);
    Some(Proof::new(evidence, title, descriptor.title, content))
}
