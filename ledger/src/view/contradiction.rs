//! Views of contradictions. A contradiction stays open until it is explained.

use crate::actor::Names;
use crate::id::{ActorId, AnyId, ContradictionId};
use crate::state::{Contradiction, State};
use crate::text::Prose;
use crate::view::chip::Chips;
use crate::view::look::{Look, Wanted, claim};
use crate::view::parts::{Beside, Marked, StreamLink};
use evidence::time::Micros;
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
    pub marked: Option<Marked>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Side {
    pub id: AnyId,
    /// The text of the claim.
    pub says: Prose,
    pub stream: Option<StreamLink>,
    /// Set if this was retracted.
    pub fallen: Option<Beside>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContradictionPage {
    pub row: ContradictionRow,
    pub cited_by: Vec<AnyId>,
    pub chips: Chips,
}

pub fn contradiction_page(state: &State, names: &Names, who: &ActorId, id: ContradictionId) -> Option<ContradictionPage> {
    let look = Look::at(state, names, who);
    let row = contradiction_row(&look, state.contradictions.get(&id)?);
    let cited_by = look.cited_by(id.into());
    let mut wanted = Wanted::default();
    want(&row, &mut wanted);
    wanted.ids(&cited_by);
    Some(ContradictionPage { row, cited_by, chips: look.chips(&wanted) })
}

/// The contradictions of an incident: the open ones first, oldest first.
pub(super) fn contradictions(look: &Look<'_>) -> Vec<ContradictionRow> {
    let mut rows: Vec<ContradictionRow> = look.state.contradictions.values().map(|one| contradiction_row(look, one)).collect();
    rows.sort_by_key(|row| (row.explained.is_some(), row.id));
    rows
}

pub(super) fn contradiction_row(look: &Look<'_>, contradiction: &Contradiction) -> ContradictionRow {
    let sides = contradiction.sides.iter().filter_map(|id| {
        let (says, stream) = claim(look.state, *id)?;
        Some(Side { id: *id, says: Prose(says), stream: stream.map(|key| look.stream_link(key)), fallen: look.beside(*id) })
    });
    ContradictionRow {
        id: contradiction.id,
        text: Prose(contradiction.text.clone()),
        sides: sides.collect(),
        noted: contradiction.noted.at,
        explained: contradiction.explained.as_ref().map(|explained| (Prose(explained.text.clone()), explained.stamp.at)),
        marked: look.falls.below(contradiction.id.into()),
    }
}

pub(super) fn want(row: &ContradictionRow, wanted: &mut Wanted) {
    wanted.ids(&[row.id]);
    wanted.text(&row.text);
    for side in &row.sides {
        wanted.ids(&[side.id]);
        wanted.text(&side.says);
        wanted.beside(side.fallen.as_ref());
    }
    if let Some((explained, _)) = &row.explained {
        wanted.text(explained);
    }
    wanted.marked(row.marked.as_ref());
}
