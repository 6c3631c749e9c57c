//! The dialog that ends an incident by asking for its cause, its fix and its impact, and the one that
//! corrects the fixes later.

mod cause;

use super::dialogs::form;
use super::impact::render_times;
use crate::api::resolution::{NameFixes, ResolveWithFixes};
use crate::ui::appearance;
use crate::ui::dialog::{Dialog, DialogRequest};
use crate::ui::field::{Checkbox, TextAreaField, TextField, hidden};
use crate::ui::list::CollectView;
use crate::ui::raw_text::TextArea;
use crate::ui::status::{Tone, notice, status};
use crate::ui::submission::Submission;
use ledger::model::state::State;
use ledger::rules::action_status::describe_pending_actions;
use ledger::rules::summary::{draft_closing_impact, find_kept_status};
use ledger::text::one_line;
use leptos::prelude::*;
use views::item_title::describe_stale_summary;
use views::resolution::{FixChoice, list_fix_choices};

pub(super) fn resolve(request: &DialogRequest<'_>) -> Dialog {
    let state = request.state;
    let pending = describe_pending_actions(state).map(|text| notice(Tone::Warning, text));
    let firing = state.describe_firing_alerts().map(|text| notice(Tone::Warning, text));
    let unconfirmed = state.list_lanes().find_unconfirmed().map(|found| {
        notice(Tone::Warning, format!("The alerts have cleared, but {}.", found.doubt.describe()))
    });
    // Whoever stands in for the coordinator may resolve the incident, but may not write its impact.
    let impact = request.page.can_decide().then(|| render_impact(state));
    let (cause, fixes, times) = (cause::render(request), render_fixes(state), render_times(state));
    let kept_status = offer_status(state);
    let cleared = state.next_step().map(|_| "Resolving clears the next step.");
    let fields = view! {
        {firing} {unconfirmed} {pending} {hidden("ending[opens_report]", true)}
        {cause} {fixes} {impact} {times} {kept_status}
        <details class="more-options">
            <summary>"More options"</summary>
            <div class="stack">
                <TextAreaField
                    name="summary"
                    label="Summary"
                    hint="Only if the answers above do not say it. It becomes the status, and starts the report."
                    rows=2
                />
                <TextField name="at" label="Resolved at (UTC)" placeholder="Now"/>
            </div>
        </details>
        {cleared.map(|text| view! { <p class="meta">{text}</p> })}
    };
    let action = Submission::to::<ResolveWithFixes>();
    let dialog = form("Resolve incident", "Resolve and open the report", action, fields.into_any());
    Dialog { class: "dialog resolution", ..dialog }
}

pub(super) fn name_fixes(state: &State) -> Dialog {
    let dialog = form("Name the fix", "Save", Submission::to::<NameFixes>(), render_fixes(state));
    Dialog { class: "dialog resolution", ..dialog }
}

/// A status usually describes an incident that is going on, so it is never the summary by default.
fn offer_status(state: &State) -> Option<AnyView> {
    let status = find_kept_status(state)?;
    let (time, text) = (status.stamp.at.short(), one_line(&status.text, usize::MAX));
    let label = format!("Keep the status of {time} UTC as the summary: “{text}”");
    Some(view! { <Checkbox name="ending[keeps_status]" label/> }.into_any())
}

fn render_impact(state: &State) -> AnyView {
    let value = draft_closing_impact(state);
    let warning = describe_stale_summary(state)
        .impact
        .map(|reason| notice(Tone::Warning, format!("The impact is out of date: {reason}")));
    let placeholder = "Who was affected, and how";
    view! {
        <TextAreaField name="ending[impact]" label="What was the impact?" value placeholder rows=2/>
        {warning}
    }
    .into_any()
}

/// The actions that are done, and a field for one that nobody has recorded.
fn render_fixes(state: &State) -> AnyView {
    let choices = list_fix_choices(state);
    let has_actions = !choices.is_empty();
    let listed = has_actions.then(|| hidden("answers[lists_actions]", "true"));
    let rows = choices.into_iter().map(|choice| render_fix(state, choice)).collect_view();
    let (label, placeholder) = if has_actions {
        ("Another fix", "Add a fix that is not listed")
    } else {
        ("Fix", "For example: rolled back the last release")
    };
    // The time of resolving is no default, because it would put the fix after the recovery.
    let is_typed = RwSignal::new(false);
    let cleared =
        state.find_all_resolved().map(|at| format!("The alerts cleared at {}.", at.short()));
    view! {
        <fieldset class="field fixes">
            <legend><b>"What fixed it?"</b></legend>
            {listed}
            <div class="resolve-choices">
                {rows}
                <div class="new-fix">
                    <input
                        class="input"
                        name="answers[new_fix]"
                        aria-label=label
                        placeholder=placeholder
                        autocomplete="off"
                        on:input=move |event| is_typed.set(!event_target_value(&event).trim().is_empty())
                    />
                    <label class="cluster">
                        "Done at (UTC)"
                        <input
                            class="input"
                            name="answers[new_fix_at]"
                            placeholder="HH:MM"
                            autocomplete="off"
                            required=move || is_typed.get()
                        />
                        <span class="meta">{cleared}</span>
                    </label>
                </div>
            </div>
            <p class="meta without-fix">"Unless you name one, the report will have no fix."</p>
        </fieldset>
    }
    .into_any()
}

/// An action is usually worded as an instruction, so a chosen one can be reworded for the report.
fn render_fix(state: &State, choice: FixChoice) -> AnyView {
    let FixChoice { id, text, done, is_selected, .. } = choice;
    let (tone, symbol) = appearance::of_action(choice.status);
    let outcome = status(tone, symbol, &choice.outcome);
    let wording = state.actions.get(&id).map(|action| action.text.clone()).unwrap_or_default();
    let (name, label) = (format!("answers[wordings][{id}]"), format!("Wording of {id}"));
    view! {
        <div class="choice-with-fields">
            <label class="choice">
                <input type="checkbox" name="answers[fixes][]" value=id.to_string() checked=is_selected/>
                <span><b>{text}</b> " " <span class="meta">{done.short()}</span> " " {outcome}</span>
            </label>
            <details>
                <summary>"Reword for the report"</summary>
                <TextArea text={wording} {..} class="input" name=name rows="2" aria-label=label/>
            </details>
        </div>
    }
    .into_any()
}
