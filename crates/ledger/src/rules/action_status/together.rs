//! Groups the actions that followed each other too closely to have effects of their own.
//!
//! For example, a commit is reverted at 10:03:18 and its service is started at 10:03:45. Once a person
//! names both as the fix, they share the verdict that the start got.

use super::{ActionStatus, ActionVerdict, judge_alone};
use crate::model::state::{Action, State};
use crate::rules::list_done_actions;

/// A measurement needs about this long to show that an action had no effect.
const MAX_GAP_SECS: i64 = 120;

/// Splits the actions, which are done and sorted by time, where there is a longer gap.
pub fn group_close_actions<'a, 'state>(
    actions: &'a [&'state Action],
) -> impl Iterator<Item = &'a [&'state Action]> {
    actions.chunk_by(|one, next| {
        let times = one.done.as_ref().zip(next.done.as_ref());
        times.is_some_and(|(one, next)| next.at <= one.at.plus_secs(MAX_GAP_SECS))
    })
}

/// The verdict that the action shares with the other steps of its fix. `None` if it has no such steps,
/// or if none of them was measured.
pub(super) fn judge_together<'a>(state: &'a State, action: &Action) -> Option<ActionVerdict<'a>> {
    let named = state.find_named_fixes().filter(|named| named.contains(&action.id))?;
    let mut fixes = list_done_actions(state);
    fixes.retain(|fix| named.contains(&fix.id) && !state.predates_editor());
    let steps = group_close_actions(&fixes)
        .find(|steps| steps.len() > 1 && steps.iter().any(|step| step.id == action.id))?;
    // The last step has the longest window, unless the recovery had begun before it.
    let verdicts = steps.iter().map(|step| judge_alone(state, step));
    let measured = verdicts.filter(|verdict| verdict.action.measured.is_some());
    let shared = measured.max_by_key(|verdict| verdict.status == ActionStatus::Improved)?;
    Some(ActionVerdict { is_together: true, ..shared })
}
