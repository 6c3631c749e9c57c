//! Published versions. The engine builds a version once and stores it, as [`StoredVersion`](ledger::model::publication::StoredVersion) records.
//! Up to release 0.4.0, only a sequence number was stored, so those versions are rebuilt from the state
//! after that event.
//!
//! Publishing chooses the appendices first. A version without that choice comes from an earlier
//! release, and gets back the content that today's report leaves out.
//!
//! It also sets the edition. A version without one is of the first edition, and keeps its statements:
//! an alert starts no period of impact, and no outdated status stands in for the summary.

mod current;
mod earlier;
mod earlier_evidence;
mod earlier_proofs;
mod stored;
mod support;

pub use earlier_proofs::restore_proofs;
pub use support::{LaterRetractions, list_support};

use super::{CustomerDraft, NumberPoints, profile};
use crate::model::Report;
use ledger::model::actor::Names;
use ledger::model::command::ReportField;
use ledger::model::event::Profile;
use ledger::model::publication::{Appendix, DEFAULT_APPENDICES};
use ledger::model::state::{Published, State};

/// The appendices of the version that was published from `state`.
pub fn list_appendices(state: &State) -> Vec<Appendix> {
    state.report.appendices.clone().unwrap_or_else(|| DEFAULT_APPENDICES.to_vec())
}

/// Prepares the state from which a version for customers was published. Before texts were accepted
/// separately, publishing accepted the incident's title and the draft of that release.
pub fn restore_customer_text(state: &mut State) {
    let Some(incident) = &state.incident else { return };
    if is_from_earlier_release(state) && state.report_text(ReportField::CustomerTitle).is_none() {
        let text = earlier::draft_for_customers(state, incident);
        CustomerDraft { title: incident.title.clone(), text }.apply_to(state);
    }
}

/// Builds `version` from the `state` that it was published from.
pub fn build_version(
    state: &State,
    names: &Names,
    version: &Published,
    appendices: &[Appendix],
    numbers: &NumberPoints,
) -> Option<Report> {
    let restore = |state: &State| {
        if is_from_earlier_release(state) {
            earlier::list_sections(state, names, version.profile, appendices)
        } else {
            Vec::new()
        }
    };
    let mut report =
        profile::build_report_with(state, names, version.profile, appendices, numbers, restore)?;
    earlier::remove_repeated_summary(&mut report.sections);
    if is_from_earlier_release(state) {
        earlier_evidence::lengthen_quotes(&mut report);
        earlier_evidence::complete_references(&mut report, state, names);
        if version.profile == Profile::Customer {
            report.facts.extend(earlier::describe_onset(state));
        }
    }
    // A state that ends with the publishing of the previous version is marked as that version.
    report.facts.retain(|(name, _)| !name.starts_with("Version "));
    report.mark_published(version);
    Some(report)
}

fn is_from_earlier_release(state: &State) -> bool {
    state.report.appendices.is_none()
}
