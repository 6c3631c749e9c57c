//! Titles evidence in words, for readers who do not know the query language.

use crate::state::{Evidence, EvidenceKind, State};
use evidence::display::query_title;
use evidence::query::Ask;

/// Plain text without a query, ID or hash.
pub fn title_evidence(state: &State, record: &Evidence) -> String {
    match (state.title(record.id), &record.what) {
        (Some(title), _) => title.to_owned(),
        (None, EvidenceKind::Run(run)) => title_query(&run.query.ask),
        (None, EvidenceKind::Material { title, .. }) => title.clone(),
    }
}

/// What the query alone says about its result.
pub fn title_query(ask: &Ask) -> String {
    query_title(ask)
}
