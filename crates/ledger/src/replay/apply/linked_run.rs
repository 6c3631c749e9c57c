//! Applies events that tie a query or a diagnosis to the result that it explains.

use super::{Touched, not_found};
use crate::model::event::Event;
use crate::model::state::State;
use std::sync::Arc;

pub(super) fn apply(state: &mut State, event: &Event) -> Result<Touched, String> {
    match event {
        Event::QueryLinked { evidence, link } => {
            let position = state.run_links.partition_point(|(run, _)| run <= evidence);
            state.run_links.insert(position, (*evidence, *link));
            Ok(Touched::ALL)
        }
        Event::ResultDiagnosed(diagnosis) => {
            state.find_run(diagnosis.evidence).ok_or_else(|| not_found(&diagnosis.evidence))?;
            state.diagnoses.push(Arc::from(diagnosis.clone()));
            Ok(Touched::ALL)
        }
        _ => Ok(Touched::NOTHING),
    }
}
