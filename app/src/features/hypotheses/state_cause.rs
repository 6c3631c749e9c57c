//! The dialog for someone whose findings already show the cause, but support no hypothesis yet.

use super::dialogs::prerequisite;
use crate::api::root_cause::StateCause;
use crate::ui::dialog::{Dialog, DialogForm};
use crate::ui::field::{Checkbox, TextAreaField, hidden};
use crate::ui::list::CollectView;
use crate::ui::submission::Submission;
use ledger::model::command::ReportField;
use ledger::model::state::{Hypothesis, State};
use leptos::prelude::*;
use views::finding_uses::{OtherFinding, list_other_findings};

pub(crate) const DIALOG: &str = "state-cause";
pub(crate) const TITLE: &str = "State the cause";

pub(super) fn build(state: &State) -> Dialog {
    if !has_unused_findings(state) {
        let reason =
            "A root cause needs a finding that shows it. Record one below a query's result.";
        return prerequisite(TITLE, reason, ().into_any());
    }
    Dialog::new(TITLE, render_form(state, None)).wide()
}

/// The findings may be about another hypothesis, so they start as chosen only if there is none.
pub(super) fn render_form(state: &State, hypothesis: Option<&Hypothesis>) -> AnyView {
    let checked = hypothesis.is_none();
    let render_finding = |(index, OtherFinding { id, text, .. })| {
        let (name, label) = (format!("findings[{index}]"), format!("{text} ({id})"));
        view! { <Checkbox name label checked value=id.to_string()/> }
    };
    let findings = list_unused_findings(state).into_iter();
    let choices = findings.enumerate().map(render_finding).collect_view();
    let (name, value) = match hypothesis {
        Some(hypothesis) => (format!("{DIALOG}-{}", hypothesis.id), hypothesis.text.clone()),
        None => {
            let written = state.report_text(ReportField::RootCause);
            (DIALOG.to_owned(), written.unwrap_or_default().to_owned())
        }
    };
    let subject = hypothesis.map(|hypothesis| hidden("hypothesis", hypothesis.id));
    view! {
        <DialogForm action={Submission::to::<StateCause>()} name submit="Mark as root cause">
            {subject}
            <TextAreaField
                name="conclusion"
                label="What caused it?"
                value
                placeholder="What changed, what that broke, and why users noticed"
                hint="The report gives your words, and says that no test was passed."
                required=true
            />
            <fieldset class="field">
                <legend><b>"Which findings show it?"</b></legend> {choices}
            </fieldset>
        </DialogForm>
    }
    .into_any()
}

pub(super) fn has_unused_findings(state: &State) -> bool {
    list_other_findings(state).iter().any(OtherFinding::is_unused)
}

/// The findings that stand and have no meaning yet, oldest first.
pub(crate) fn list_unused_findings(state: &State) -> Vec<OtherFinding> {
    list_other_findings(state).into_iter().rev().filter(OtherFinding::is_unused).collect()
}
