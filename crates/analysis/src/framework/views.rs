//! Results with a view of their own, and the list of those views.
//!
//! A query gets the view that is named after its language. The engine and REST use it only through
//! [`ResultView`].

pub(crate) mod code;
mod log_line;

pub use log_line::summarize_line;

use crate::framework::registry::{EvidenceStore, RegistrationError};
use api::error::ApiError;
use async_trait::async_trait;
use evidence::reading::{Line, Table};
use ledger::id::EvidenceId;
use ledger::model::state::{Evidence, State};
use ledger::proof::{CitedEvidence, Claim, Proof};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use std::pin::Pin;
use std::sync::{LazyLock, PoisonError, RwLock};

#[doc(hidden)]
pub use crate::compat::modules::views::*;

/// Global like the list of connectors, whose results these are.
static REGISTRY: LazyLock<RwLock<Vec<Entry>>> =
    LazyLock::new(|| RwLock::new(crate::list_built_in_views()));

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
#[non_exhaustive]
pub enum Numbers {
    Rows(Vec<Line>),
    Table(Table),
    Json(Value),
}

/// A payload whose type the caller does not know.
pub trait Payload: ResultView {
    fn to_json(&self) -> serde_json::Result<String>;
}

impl<T: ResultView + Serialize> Payload for T {
    fn to_json(&self) -> serde_json::Result<String> {
        serde_json::to_string(self)
    }
}

type Loading<'a> = Pin<Box<dyn Future<Output = Result<Box<dyn Payload>, ApiError>> + Send + 'a>>;
type Loader = fn(&dyn EvidenceStore, EvidenceId) -> Loading<'_>;

pub(crate) struct Entry {
    name: &'static str,
    is_stored: fn(&Evidence) -> bool,
    is_read_whole: bool,
    load: Loader,
}

impl Entry {
    pub fn of<T: ResultView + Serialize + DeserializeOwned>(name: &'static str) -> Self {
        let load: Loader = |store, id| {
            Box::pin(async move {
                let payload: T = match store.state().find_stored_rows(id) {
                    Some(rows) => read_stored(store, rows).await?,
                    None => T::read(store, id).await?,
                };
                Ok(Box::new(payload) as Box<dyn Payload>)
            })
        };
        Self { name, is_stored: T::is_stored, is_read_whole: T::is_read_whole(), load }
    }
}

/// `Missing` after a redaction.
pub(crate) async fn read_stored<T: DeserializeOwned + Send + 'static>(
    store: &dyn EvidenceStore,
    rows: EvidenceId,
) -> Result<T, ApiError> {
    let parsed = store.parse(rows, |body| Some(serde_json::from_slice::<T>(body.bytes))).await?;
    parsed.map_err(|error| ApiError::Failed { reference: format!("{rows}: {error}") })
}

pub(crate) fn to_line(index: u32, message: String) -> Line {
    Line { index, at: None, message, fields: Vec::new(), origin: Default::default() }
}

/// Adds the view of the query language `name`. Call it before the first query.
///
/// # Errors
/// If another view has that name.
pub fn register<T: ResultView + Serialize + DeserializeOwned>(
    name: &'static str,
) -> Result<(), RegistrationError> {
    let mut entries = REGISTRY.write().unwrap_or_else(PoisonError::into_inner);
    if entries.iter().any(|entry| entry.name == name) {
        return Err(RegistrationError::NameTaken(name.to_owned()));
    }
    entries.push(Entry::of::<T>(name));
    Ok(())
}

/// The view of one result.
#[derive(Clone, Copy)]
pub struct View {
    pub name: &'static str,
    pub is_read_whole: bool,
    pub rows: Rows,
    id: EvidenceId,
    load: Loader,
}

/// What keeps the rows of a result in their places.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rows {
    /// Their numbers are positions in the response.
    Positional,
    Stored,
    /// Nothing: they are still to be stored, or an earlier release made the result.
    Unstored,
}

impl View {
    pub fn find(state: &State, id: EvidenceId) -> Option<Self> {
        let record = state.evidence.get(&id)?;
        let of_file = state.find_file_view(id);
        let name = record.view_name().or(of_file.as_deref())?;
        let entries = REGISTRY.read().unwrap_or_else(PoisonError::into_inner);
        let Entry { name, is_stored, is_read_whole, load } =
            *entries.iter().find(|entry| entry.name == name)?;
        let rows = match state.find_stored_rows(id) {
            Some(_) => Rows::Stored,
            None if is_stored(record) => Rows::Unstored,
            None => Rows::Positional,
        };
        Some(Self { name, is_read_whole, rows, id, load })
    }

    /// Whether a citation of a row is safe.
    pub fn is_citable(&self) -> bool {
        self.rows != Rows::Unstored
    }
}

/// `None` if there is no view or nothing to show, and `Missing` if stored rows were redacted.
pub async fn load(
    store: &dyn EvidenceStore,
    view: Option<View>,
) -> Result<Option<Box<dyn Payload>>, ApiError> {
    let Some(view) = view else { return Ok(None) };
    match (view.load)(store, view.id).await {
        Err(ApiError::Missing) if view.rows != Rows::Stored => Ok(None),
        loaded => loaded.map(Some),
    }
}
