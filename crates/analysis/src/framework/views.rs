//! Results with a view of their own. The crate `core-services` lists the views.
//!
//! A query gets the view that is named after its language. The engine and REST use it only through
//! [`ResultView`].

pub mod code;
mod log_line;

pub use log_line::summarize_line;

use crate::framework::registry::EvidenceStore;
use async_trait::async_trait;
use evidence::reading::{Line, Table};
use ledger::claim::{CitedEvidence, Claim};
use ledger::id::EvidenceId;
use ledger::model::state::Evidence;
use serde::de::DeserializeOwned;
use serde_json::Value;
use service_types::error::ApiError;
use views::proof::Proof;

/// The payload of a view. Whatever it does not provide comes from the parsed response.
#[async_trait]
pub trait ResultView: Send + 'static {
    /// Builds the payload from stored bodies. `Missing` if there is nothing to show.
    async fn read(store: &dyn EvidenceStore, id: EvidenceId) -> Result<Self, ApiError>
    where
        Self: Sized;

    /// Whether the payload is stored when the result is made, so that a later release cannot move
    /// a cited row. Its JSON must then stay readable. Return `false` only if the numbers of the
    /// rows are positions in the response.
    fn is_stored(_record: &Evidence) -> bool
    where
        Self: Sized,
    {
        true
    }

    /// Whether the lines make sense only together, as those of a diff do. They are then shown and
    /// quoted at length, and the source's remarks say how it understood the query.
    fn is_read_whole() -> bool
    where
        Self: Sized,
    {
        false
    }

    /// What can be cited: `E-7:3` is the row whose `index` is 3.
    fn list_rows(&self) -> Vec<Line> {
        Vec::new()
    }

    /// What an export quotes. `cited` is sorted, and empty for a citation of the whole result.
    /// A row whose `index` is 0 is shown without a number.
    fn quote(&self, cited: &[u32]) -> Vec<Line> {
        let mut rows = self.list_rows();
        rows.retain(|row| cited.is_empty() || cited.binary_search(&row.index).is_ok());
        rows
    }

    /// What is shown beneath a claim that cites the result, if that is more than the lines of
    /// [`quote`](Self::quote).
    async fn prove(
        self: Box<Self>,
        _store: &dyn EvidenceStore,
        _claim: &Claim,
        _cited: &CitedEvidence,
    ) -> Option<Proof> {
        None
    }

    /// The table for calculations. A column named `line` holds the number of each row.
    fn to_table(&self) -> Option<Table> {
        None
    }

    /// The numbers that a claim may quote.
    fn list_numbers(&self) -> Numbers {
        self.to_table().map_or_else(|| Numbers::Rows(self.list_rows()), Numbers::Table)
    }

    /// What an agent gets ahead of the rows. It counts against the size of the first page.
    fn summarize(&self) -> Option<Value> {
        None
    }
}

/// Where a view's numbers are. Names of columns, fields and keys imply their units.
pub enum Numbers {
    Rows(Vec<Line>),
    Table(Table),
    Json(Value),
}

/// `Missing` after a redaction.
pub async fn read_stored<T: DeserializeOwned + Send + 'static>(
    store: &dyn EvidenceStore,
    rows: EvidenceId,
) -> Result<T, ApiError> {
    let parsed = store.parse(rows, |body| Some(serde_json::from_slice::<T>(body.bytes))).await?;
    parsed.map_err(|error| ApiError::Failed { reference: format!("{rows}: {error}") })
}

pub fn to_line(index: u32, message: String) -> Line {
    Line { index, at: None, message, fields: Vec::new(), origin: Default::default() }
}
