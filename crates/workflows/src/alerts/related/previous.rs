//! Finds the previous incident of an alert, with its cause and fix.

use super::measure_offset;
use crate::alerts::Alerts;
use core_services::incidents::listing::Summary;
use ledger::access::authorization::Audience;
use ledger::model::state::State;
use ledger::rules::action_status::judge_action;
use ledger::rules::titles::derive_title;
use ledger::rules::{HypothesisState, list_fixes, root_cause, state_of};
use ledger::text::one_line;
use service_types::alerts::KnownFix;
use service_types::related::PreviousIncident;
use std::sync::Arc;
use views::chip::{ItemStatus, chip};

/// About one line of the overview. The link leads to the rest.
const MAX_TEXT_CHARS: usize = 140;

impl Alerts {
    /// `visible` are the incidents that the viewer may see. One that closed itself has nothing to
    /// teach, so it is chosen only if there is no other.
    pub(crate) async fn find_previous(
        &self,
        own: &Summary,
        visible: &[Arc<Summary>],
    ) -> Option<PreviousIncident> {
        let alert = own.alerts.opening.as_ref()?;
        let candidates = visible.iter().filter_map(|other| {
            let earlier = other.alerts.opening.as_ref().filter(|earlier| alert.repeats(earlier))?;
            let is_separate = other.alerts.transfers.find_merge().is_none()
                && measure_offset(own, other).is_none();
            is_separate.then_some((other, earlier.fired))
        });
        let (summary, fired) =
            candidates.max_by_key(|(other, fired)| (!other.alerts.is_closed_by_inquest, *fired))?;
        // It may have been deleted or hidden since it was listed.
        let incident =
            self.incidents.load_incident_through(&summary.ledger, summary.seq).await.ok()?;
        let state = incident.lock().await.state.clone();
        if Audience::of(&state) != summary.audience {
            return None;
        }
        let row = &summary.row;
        let mut previous = PreviousIncident::new(row.slug.clone(), row.title.clone(), fired);
        previous.is_private = state.is_private();
        previous.cause = describe_cause(&state);
        previous.open_follow_ups =
            state.follow_ups.values().filter(|task| task.closed.is_none()).count();
        if let Some(fix) = list_fixes(&state).pop() {
            let text = one_line(state.title(fix.id).unwrap_or(&fix.text), MAX_TEXT_CHARS);
            previous.fix = fix.done.as_ref().map(|done| KnownFix { text, done_at: done.at });
            let doubt =
                if state.find_named_fixes().is_some() { "" } else { "; not confirmed as the fix" };
            previous.outcome = Some(judge_action(&state, fix).name_with_caveats() + doubt);
        }
        Some(previous)
    }
}

fn describe_cause(state: &State) -> Option<String> {
    let cause = root_cause(state)?;
    if state_of(state, cause) == HypothesisState::Contradicted
        || chip(state, cause.id.into())?.standing == ItemStatus::CitesFallen
    {
        return None;
    }
    Some(derive_title(state, cause).unwrap_or_else(|| one_line(&cause.text, MAX_TEXT_CHARS)))
}
