//! Warns about known traps, and lets an incident add its own.

mod known;
mod save;
mod scope;
mod warn;

pub(crate) use known::Library;
pub(crate) use save::check_trap;
pub(crate) use warn::Candidates;

use crate::Engine;
use crate::requests::actors::signed_in;
use api::caller::Session;
use api::error::ApiError;
use api::traps::{TrapEntry, TrapList, TrapOrigin};
use known::KnownTrap;
use ledger::access::authorization::{Act, may};
use ledger::id::{RetractionId, Slug};
use ledger::model::command::{Command, EvidenceCommand};
use ledger::model::state::State;
use ledger::model::trap::TrapCommand;

impl Engine {
    /// Lists the traps that apply to an incident in `state`, including muted ones.
    pub async fn list_traps(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
    ) -> Result<TrapList, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        let known = self.load_traps(&ledger, state).await?;
        let share = Command::Evidence(EvidenceCommand::Trap(TrapCommand::Share {
            retraction: RetractionId(1),
            shared: true,
        }));
        let may_share = may(state, &signed_in(session)?.actor, Act::Write(&share)).is_ok();
        Ok(TrapList {
            traps: known.iter().map(|known| describe(known, session, state)).collect(),
            can_share: may_share && !state.is_private(),
        })
    }
}

fn describe(known: &KnownTrap, session: &Session, state: &State) -> TrapEntry {
    let (trap, mut origin) = (&known.trap, known.origin.clone());
    if let TrapOrigin::OtherIncident { slug, .. } = &mut origin {
        slug.take_if(|_| session.only.is_some());
    }
    TrapEntry {
        id: trap.id.clone(),
        warning: trap.warning.clone(),
        explanation: trap.explanation.clone(),
        language: trap.language.as_str().to_owned(),
        example: trap.example.clone(),
        counterexample: trap.counterexample.clone(),
        origin,
        muted: state.traps.muted.contains(&trap.id),
    }
}
