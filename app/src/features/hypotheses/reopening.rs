//! Dialogs that reopen a hypothesis, or keep it dismissed despite its support.

use super::dialogs::annotate;
use crate::api::hypotheses::KeepDismissed;
use crate::features::findings::conflicts::render_sides;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::field::{TextAreaField, hidden};
use crate::ui::submission::Submission;
use ledger::model::state::{Hypothesis, State};
use ledger::rules::{
    DismissalKind, TestOutcome, evaluate_test, find_dismissal, find_support_conflict,
};
use ledger::text::one_line;
use leptos::prelude::*;
use views::claim_context::{ConflictRow, name_reopening};

/// A contradiction has at most twelve sides, and one is the hypothesis. Further findings stay open.
const MAX_KEPT_FINDINGS: usize = 11;

pub(super) fn reopen(request: &DialogRequest<'_>, hypothesis: &Hypothesis) -> Option<Dialog> {
    let state = request.state;
    let kind = find_dismissal(state, hypothesis)?.kind;
    let (subject, value) = match find_support_conflict(state, hypothesis) {
        Some(conflict) => (
            render_sides(ConflictRow::new(state, request.names, &conflict).sides),
            format!("{}.", conflict.describe_support()),
        ),
        None => {
            let text = one_line(&hypothesis.text, usize::MAX);
            (view! { <p class="prose">{text}</p> }.into_any(), String::new())
        }
    };
    let effect = describe_effect(state, hypothesis, kind);
    let fields = view! {
        {subject}
        <TextAreaField name="value" label="Reason" value rows=2 required=true/>
        <p class="meta">{effect}</p>
    };
    let submit = if kind == DismissalKind::Retracted { "Propose again" } else { "Reopen" };
    let title = name_reopening(hypothesis.id, kind);
    Some(annotate(title, submit, (hypothesis.id.into(), "dispute"), fields.into_any()))
}

fn describe_effect(state: &State, hypothesis: &Hypothesis, kind: DismissalKind) -> &'static str {
    let mut results = hypothesis.refuters.iter().flat_map(|test| &test.looks);
    match kind {
        DismissalKind::Retracted => "A new hypothesis takes over its text, steps and support.",
        _ if results.any(|result| evaluate_test(state, result) == TestOutcome::Seen) => {
            "The test that ruled it out returns to its stream with this reason."
        }
        DismissalKind::RuledOut => "The finding that ruled it out stays, but no longer counts.",
        _ => "It becomes a possible cause again.",
    }
}

pub(super) fn keep(request: &DialogRequest<'_>, hypothesis: &Hypothesis) -> Option<Dialog> {
    let id = hypothesis.id;
    let conflict = find_support_conflict(request.state, hypothesis)?;
    let row = ConflictRow::new(request.state, request.names, &conflict);
    let dismissal = conflict.dismissal.kind.label();
    let value = format!("The reason why it was {dismissal} still holds.");
    // Only findings that the dialog shows are settled, even if more arrive meanwhile.
    let findings: Vec<_> = conflict
        .findings
        .iter()
        .take(MAX_KEPT_FINDINGS)
        .map(|finding| finding.id.to_string())
        .collect();
    let subject = (hidden("hypothesis", id), hidden("findings", findings.join(" ")));
    let sides = render_sides(row.sides);
    let action = Submission::to::<KeepDismissed>();
    let form = view! {
        <DialogForm action name=format!("keep-{id}") submit=row.keep_label>
            {subject} {sides}
            <TextAreaField name="why" label="Reason" value rows=2 required=true/>
        </DialogForm>
    };
    Some(Dialog::new(format!("Keep {id} {dismissal}"), form))
}
