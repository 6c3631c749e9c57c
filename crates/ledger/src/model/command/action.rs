//! Commands for actions, such as mitigations.

use crate::id::{ActionId, ActorId};
use crate::model::event::{Effect, Measurement, StatedOutcome};
use evidence::time::Micros;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ActionCommand {
    Propose {
        text: String,
        /// The exact command or change; may be empty.
        how: String,
        /// The expected effect. Can be added until the action is done.
        effect: Option<Effect>,
    },
    /// Sets the expected effect. Use [`Self::ChooseMetric`] if the action may already be done.
    Expect { action: ActionId, effect: Effect },
    /// Approves or declines an action.
    Decide {
        action: ActionId,
        approve: bool,
        /// Required when declining.
        why: String,
    },
    /// Records that an action was performed.
    Done {
        /// The proposal, if there was one.
        action: Option<ActionId>,
        /// The description. Used only without a proposal.
        text: String,
        /// Who performed it, as free text. Empty means the actor.
        by: String,
        at: Micros,
        /// The exact command or change. Empty means as proposed, or unknown.
        how: String,
    },
    /// Corrects the time at which an action was performed.
    Correct { action: ActionId, at: Micros },
    /// Confirms that an action was performed as recorded.
    Confirm { action: ActionId },
    /// Records the metric before and after an action. The server computes the values; no endpoint
    /// accepts them from a client.
    Measure { action: ActionId, before: Measurement, after: Measurement },
    /// Like [`Self::Expect`], but also accepts a completed action that has no measurement.
    ChooseMetric { action: ActionId, effect: Effect },
    /// Names the person who is to perform an action. Whoever names themselves takes it.
    Assign { action: ActionId, assignee: Option<ActorId> },
    /// States the effect of an action without a measurement.
    ReportOutcome {
        action: ActionId,
        /// `None` removes the outcome.
        outcome: Option<StatedOutcome>,
        /// `None` keeps the present note.
        note: Option<String>,
    },
}
