//! The list of result views, and the loading of a result through its view.

use analysis::framework::registry::{EvidenceStore, RegistrationError};
use analysis::framework::views::code::Code;
use analysis::framework::views::{ResultView, read_stored};
use ledger::id::EvidenceId;
use ledger::model::result_views::{CODE, LOGS};
use ledger::model::state::{Evidence, State};
use serde::Serialize;
use serde::de::DeserializeOwned;
use service_types::error::ApiError;
use std::pin::Pin;
use std::sync::{LazyLock, PoisonError, RwLock};

/// Global like the list of connectors, whose results these are.
static REGISTRY: LazyLock<RwLock<Vec<Entry>>> = LazyLock::new(|| RwLock::new(list_built_in()));

/// The result views that every server has, each under the key of its query language.
fn list_built_in() -> Vec<Entry> {
    vec![
        Entry::of::<Code>(CODE),
        Entry::of::<log_explorer::result_view::ExplorationView>(LOGS),
        Entry::of::<scan::changes::Report>(evidence::query::SCAN),
        Entry::of::<recovery::episode_comparison::stored::TallyView>(
            evidence::query::calculation::TALLY,
        ),
        Entry::of::<scan::traces::TracesView>(service_types::traces::NAME),
    ]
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

struct Entry {
    name: &'static str,
    is_stored: fn(&Evidence) -> bool,
    is_read_whole: bool,
    load: Loader,
}

impl Entry {
    fn of<T: ResultView + Serialize + DeserializeOwned>(name: &'static str) -> Self {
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
    /// Nothing: they are still to be stored, or the result was stored without them.
    Unstored,
}

impl View {
    pub fn find(state: &State, id: EvidenceId) -> Option<Self> {
        let record = state.evidence.get(&id)?;
        let name = record.view_name().or_else(|| state.find_file_view(id))?;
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
