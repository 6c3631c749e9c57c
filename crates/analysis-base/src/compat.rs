//! Functions and methods of earlier releases, which the crate `analysis` exports.

use crate::log_explorer::differences::{compare_groups, compare_slowest, split};
use crate::log_explorer::{Sample, passes};
use crate::metrics::episodes::LookbackRule;
use api::explore::{FieldsView, LogLine, Selection, Severity};
use evidence::query::Query;
use evidence::reading::Line;
use evidence::telemetry::Roles;
use file_readers::logs::record;
use ledger::id::EvidenceId;

/// Compares some lines of a sample with its other lines.
///
/// # Errors
/// Why the lines cannot be selected.
pub fn compare_selection(sample: &Sample, selection: &Selection) -> Result<FieldsView, String> {
    let roles = Roles::default();
    let groups = match selection {
        Selection::Window(_) => return Err("a window is compared with a baseline".to_owned()),
        Selection::Slowest(field) => return compare_slowest(sample, field, &roles),
        Selection::Severe => split(sample, &|line| line.severity <= Severity::Warn),
        Selection::Matching(filters) => {
            split(sample, &|line| filters.iter().all(|filter| passes(line, filter)))
        }
    };
    Ok(compare_groups(&groups, selection, &roles))
}

/// Finds the message, level and service under their usual names, or in the text. Each item of an
/// array becomes a value of its field.
pub fn to_log_line(evidence: EvidenceId, line: Line) -> LogLine {
    record::read_line(evidence, line, &Roles::default())
}

impl LookbackRule {
    #[doc(hidden)]
    pub fn write_census(&self) -> Query {
        self.write_series_count()
    }
}
