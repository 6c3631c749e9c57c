//! The actions that are still to be done.

use crate::model::state::{Action, State};
use crate::rules::retraction_impact::RetractionImpact;

/// The actions that are neither done, declined nor retracted, oldest first.
pub fn pending_actions(state: &State) -> impl Iterator<Item = &Action> {
    state.actions.values().map(AsRef::as_ref).filter(|action: &&Action| {
        action.done.is_none()
            && !matches!(action.decided, Some((_, false, _)))
            && !state.is_retracted(action.id)
    })
}

/// One sentence for each of the [`pending_actions`].
pub fn describe_pending_actions(state: &State) -> Option<String> {
    let impact = RetractionImpact::of(state);
    let describe = |action: &Action| {
        let status = match action.decided {
            None => "still awaits a decision",
            Some(_) => "is not done yet",
        };
        let warning =
            impact.for_item(action.id.into()).map(|_| ", and depends on a retracted claim");
        format!("{} {status}{}.", action.id, warning.unwrap_or_default())
    };
    let sentences: Vec<String> = pending_actions(state).map(describe).collect();
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

impl Action {
    /// Whether one write recorded both the proposal and its approval, so that nobody reviewed it.
    pub fn is_added_as_to_do(&self) -> bool {
        matches!(&self.decided, Some((stamp, true, _))
            if stamp.at == self.proposed.at && stamp.by == self.proposed.by)
    }
}
