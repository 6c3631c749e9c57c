//! Views of contradictions. A contradiction stays open until it is explained.

use crate::chip::Chips;
use crate::context::{ReferencedIds, ViewContext, claim_text};
use crate::parts::{RetractionSummary, RetractionWarning, StreamLink};
use evidence::time::Micros;
use ledger::id::{ActorId, AnyId, ContradictionId};
use ledger::model::actor::Names;
use ledger::model::state::{Contradiction, State};
use ledger::text::Prose;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContradictionRow {
    pub id: ContradictionId,
    pub text: Prose,
    pub sides: Vec<Side>,
    pub noted: Micros,
    /// The explanation and its time; `None` while open.
    pub explained: Option<(Prose, Micros)>,
    /// Set if this depends on a retracted claim.
    pub marked: Option<RetractionWarning>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Side {
    pub id: AnyId,
    /// The text of the claim.
    pub says: Prose,
    pub stream: Option<StreamLink>,
    /// Set if this was retracted.
    pub fallen: Option<RetractionSummary>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContradictionPage {
    pub row: ContradictionRow,
    pub cited_by: Vec<AnyId>,
    pub chips: Chips,
}

pub fn contradiction_page(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    id: ContradictionId,
) -> Option<ContradictionPage> {
    let context = ViewContext::new(state, names, viewer);
    let row = contradiction_row(&context, state.contradictions.get(&id)?);
    let cited_by = context.cited_by(id.into());
    let mut referenced = ReferencedIds::default();
    collect_ids(&row, &mut referenced);
    referenced.ids(&cited_by);
    Some(ContradictionPage { row, cited_by, chips: context.chips(&referenced) })
}

/// The contradictions of an incident: the open ones first, oldest first.
pub(super) fn contradictions(context: &ViewContext<'_>) -> Vec<ContradictionRow> {
    let mut rows: Vec<ContradictionRow> =
        context.state.contradictions.values().map(|one| contradiction_row(context, one)).collect();
    rows.sort_by_key(|row| (row.explained.is_some(), row.id));
    rows
}

pub(super) fn contradiction_row(
    context: &ViewContext<'_>,
    contradiction: &Contradiction,
) -> ContradictionRow {
    let sides = contradiction.sides.iter().filter_map(|id| {
        let (says, stream) = claim_text(context.state, *id)?;
        Some(Side {
            id: *id,
            says: Prose(says),
            stream: stream.map(|key| context.stream_link(key)),
            fallen: context.retraction_summary(*id),
        })
    });
    ContradictionRow {
        id: contradiction.id,
        text: Prose(contradiction.text.clone()),
        sides: sides.collect(),
        noted: contradiction.noted.at,
        explained: contradiction
            .explained
            .as_ref()
            .map(|explained| (Prose(explained.text.clone()), explained.stamp.at)),
        marked: context.impact.for_item(contradiction.id.into()),
    }
}

pub(super) fn collect_ids(row: &ContradictionRow, referenced: &mut ReferencedIds) {
    referenced.ids(&[row.id]);
    referenced.text(&row.text);
    for side in &row.sides {
        referenced.ids(&[side.id]);
        referenced.text(&side.says);
        referenced.retraction_summary(side.fallen.as_ref());
    }
    if let Some((explained, _)) = &row.explained {
        referenced.text(explained);
    }
    referenced.warning(row.marked.as_ref());
}
