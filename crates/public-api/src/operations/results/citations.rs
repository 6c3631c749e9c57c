//! The citation of each row, so that no client has to count rows.

use analysis::framework::selection::may_have_hits;
use core_services::result_views::View;
use evidence::query::SCAN;
use evidence::query::calculation::TALLY;
use ledger::id::EvidenceId;
use ledger::model::state::State;

/// Cites the rows of one result, if they can be cited.
#[derive(Clone, Copy)]
pub(in crate::operations) struct Citer(Option<EvidenceId>);

impl Citer {
    pub(crate) const NONE: Self = Self(None);

    /// For the rows of a result's view, or else for its lines.
    pub(crate) fn for_rows(state: &State, id: EvidenceId) -> Self {
        Self(View::find(state, id).is_none_or(|view| view.is_citable()).then_some(id))
    }

    /// For the lines of a file. One with a view is cited by the rows of that view instead.
    pub(crate) fn for_text(state: &State, id: EvidenceId) -> Self {
        Self(state.find_file_view(id).is_none().then_some(id))
    }

    /// For the table of a response. The numbers of a view are not positions in it, except those of
    /// a scan and of a comparison with the episodes.
    pub(crate) fn for_table(state: &State, id: EvidenceId) -> Self {
        let is_by_position =
            View::find(state, id).is_none_or(|view| matches!(view.name, SCAN | TALLY));
        let has_hits = state.find_run(id).is_some_and(|run| may_have_hits(&run.query.ask));
        Self((is_by_position && !has_hits).then_some(id))
    }

    /// For rows that are known to be citable.
    pub fn of(id: EvidenceId) -> Self {
        Self(Some(id))
    }

    /// How to cite a line of plain text.
    pub fn describe(self) -> Option<String> {
        self.0.map(|id| format!("{id}:N or {id}:N-M, where N starts the line"))
    }

    /// Rows are numbered from 1.
    pub fn cite(self, number: u32) -> Option<String> {
        self.0.map(|id| format!("{id}:{number}"))
    }
}
