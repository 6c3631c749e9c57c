//! Views of follow-up tasks.

use crate::actor::Names;
use crate::id::{ActorId, AnyId, FollowUpId};
use crate::state::{FollowUp, State};
use crate::text::Prose;
use crate::view::chip::Chips;
use crate::view::look::{Look, Wanted};
use crate::view::parts::{By, Marked};
use evidence::time::Micros;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FollowUpRow {
    pub id: FollowUpId,
    pub text: Prose,
    /// The claim it addresses.
    pub answers: Option<AnyId>,
    /// A team or role; may be empty.
    pub owner: String,
    pub due: Option<Micros>,
    /// The ticket URL; may be empty.
    pub ticket: String,
    pub recorded: By,
    /// Who closed it, whether it was completed, and the reason.
    pub closed: Option<(By, bool, Prose)>,
    /// Set if this depends on a retracted claim.
    pub marked: Option<Marked>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FollowUpPage {
    pub row: FollowUpRow,
    pub chips: Chips,
}

pub fn follow_up_page(state: &State, names: &Names, who: &ActorId, id: FollowUpId) -> Option<FollowUpPage> {
    let look = Look::at(state, names, who);
    let row = follow_up_row(&look, state.follow_ups.get(&id)?);
    let mut wanted = Wanted::default();
    want(&row, &mut wanted);
    Some(FollowUpPage { chips: look.chips(&wanted), row })
}

pub(super) fn follow_up_row(look: &Look<'_>, follow_up: &FollowUp) -> FollowUpRow {
    let closed = follow_up.closed.as_ref();
    FollowUpRow {
        id: follow_up.id,
        text: Prose(follow_up.text.clone()),
        answers: follow_up.answers,
        owner: follow_up.owner.clone(),
        due: follow_up.due,
        ticket: follow_up.ticket.clone(),
        recorded: look.by(&follow_up.recorded),
        closed: closed.map(|(stamp, done, why)| (look.by(stamp), *done, Prose(why.clone()))),
        marked: look.falls.below(follow_up.id.into()),
    }
}

pub(super) fn want(row: &FollowUpRow, wanted: &mut Wanted) {
    wanted.ids(&[AnyId::from(row.id)]);
    wanted.ids(&row.answers.into_iter().collect::<Vec<_>>());
    wanted.text(&row.text);
    if let Some((_, _, why)) = &row.closed {
        wanted.text(why);
    }
    wanted.marked(row.marked.as_ref());
}
