//! The dialog for someone whose findings already show the cause, and who has no hypothesis for it.

use super::dialogs::prerequisite;
use crate::api::root_cause::StateCause;
use crate::ui::dialog::{Dialog, DialogForm};
use crate::ui::field::{Checkbox, TextAreaField};
use crate::ui::list::CollectView;
use crate::ui::submission::Submission;
use ledger::model::state::State;
use ledger::view::finding_uses::{OtherFinding, list_other_findings};
use leptos::prelude::*;

pub(crate) const DIALOG: &str = "state-cause";
pub(crate) const TITLE: &str = "State the cause";

pub(super) fn build(state: &State) -> Dialog {
    let findings = list_unused_findings(state);
    if findings.is_empty() {
        let reason =
            "A root cause needs a finding that shows it. Record one below a query's result.";
        return prerequisite(TITLE, reason, ().into_any());
    }
    let render_finding = |(index, OtherFinding { id, text, .. })| {
        let (name, label) = (format!("findings[{index}]"), format!("{text} ({id})"));
        view! { <Checkbox name label checked=true value=id.to_string()/> }
    };
    let choices = findings.into_iter().enumerate().map(render_finding).collect_view();
    let form = view! {
        <DialogForm action={Submission::to::<StateCause>()} name=DIALOG submit="Mark as root cause">
            <TextAreaField
                name="conclusion"
                label="What caused it?"
                placeholder="What changed, what that broke, and why users noticed"
                hint="The report gives your words, and says that no test was passed."
                required=true
            />
            <fieldset class="field">
                <legend><b>"Which findings show it?"</b></legend> {choices}
            </fieldset>
        </DialogForm>
    };
    Dialog::new(TITLE, form).wide()
}

/// The findings that stand and have no meaning yet, oldest first.
pub(crate) fn list_unused_findings(state: &State) -> Vec<OtherFinding> {
    list_other_findings(state).into_iter().rev().filter(is_unused).collect()
}

pub(crate) fn is_unused(finding: &OtherFinding) -> bool {
    !finding.is_retracted && finding.uses.is_empty()
}
