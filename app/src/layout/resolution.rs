//! The dialog that ends an incident by asking for its cause, its fix and its impact, and the one that
//! corrects the fixes and the periods of impact later.

mod cause;
mod summary;

use super::dialogs::form;
use crate::api::resolution::{NameFixes, ResolveWithFixes};
use crate::ui::appearance;
use crate::ui::dialog::{Dialog, DialogRequest};
use crate::ui::field::{TextAreaField, TextField, hidden};
use crate::ui::list::CollectView;
use crate::ui::raw_text::TextArea;
use crate::ui::status::{Tone, notice, status};
use crate::ui::submission::Submission;
use evidence::display::format_count;
use evidence::time::{Micros, Window};
use ledger::model::state::State;
use ledger::rules::action_status::describe_pending_actions;
use ledger::rules::length::Length;
use ledger::rules::resolution::encode_period;
use ledger::rules::summary::draft_closing_impact;
use leptos::prelude::*;
use views::item_title::describe_stale_summary;
use views::resolution::{
    FixChoice, PeriodChoice, list_fix_choices, list_period_choices, prefers_episodes,
};

pub(super) fn resolve(request: &DialogRequest<'_>) -> Dialog {
    let state = request.state;
    let pending = describe_pending_actions(state).map(|text| notice(Tone::Warning, text));
    let firing = state.describe_firing_alerts().map(|text| notice(Tone::Warning, text));
    let unconfirmed = state.list_lanes().find_unconfirmed().map(|found| {
        notice(Tone::Warning, format!("The alerts have cleared, but {}.", found.doubt.describe()))
    });
    let cleared =
        state.next_step().map(|_| view! { <p class="meta">"Resolving clears the next step."</p> });
    // Whoever stands in for the coordinator may resolve the incident, but may not write its impact.
    let impact = request.page.can_decide().then(|| render_impact(state));
    let (cause, fixes, periods) =
        (cause::render(request), render_fixes(state), render_periods(state));
    let summary = summary::render(state);
    let fields = view! {
        {firing} {unconfirmed} {pending} {hidden("ending[opens_report]", true)}
        {cause} {fixes} {impact} {summary} {periods}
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
        {cleared}
    };
    let action = Submission::to::<ResolveWithFixes>();
    let dialog = form("Resolve incident", "Resolve and open the report", action, fields.into_any());
    Dialog { class: "dialog resolution", ..dialog }
}

pub(super) fn name_fixes(state: &State) -> Dialog {
    let questions = (render_fixes(state), render_periods(state)).into_any();
    let dialog = form("Actions and periods", "Save", Submission::to::<NameFixes>(), questions);
    Dialog { class: "dialog resolution", ..dialog }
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
    let groups = choices.chunk_by(|one, next| one.group == next.group);
    let rows = groups.map(|group| render_group(state, group)).collect_view();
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

fn render_group(state: &State, group: &[FixChoice]) -> AnyView {
    let rows = group.iter().map(|choice| render_fix(state, choice.clone())).collect_view();
    if group.len() == 1 {
        return rows.into_any();
    }
    view! {
        <fieldset class="close-fixes">
            <legend class="meta">"Too close to tell apart, so those you name share a verdict"</legend>
            {rows}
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

fn render_periods(state: &State) -> Option<AnyView> {
    let initial = list_period_choices(state);
    let axis = Window { start: initial.first()?.period.start, end: initial.last()?.period.end };
    let choices = RwSignal::new(initial.clone());
    let strip = (initial.len() > 1).then(|| render_strip(choices, axis));
    let rows = initial.into_iter().map(|choice| render_period(choice, choices)).collect_view();
    let checked = prefers_episodes(state);
    let question = view! {
        <fieldset class="field">
            <legend class="sr-only">"Periods of impact"</legend>
            <div class="resolve-choices">
                <label class="choice">
                    <input type="checkbox" name="answers[records_periods]" value="true" checked=checked/>
                    <b class="grow">"Record the episodes as periods of impact"</b>
                    " " <span>{move || describe_total(&choices.read())}</span>
                </label>
                {strip}
                <details><summary>"Choose episodes"</summary> {rows}</details>
            </div>
        </fieldset>
    };
    Some(question.into_any())
}

fn describe_total(choices: &[PeriodChoice]) -> String {
    let selected = || choices.iter().filter(|choice| choice.is_selected);
    let length = Length::of_episodes(selected().map(|choice| choice.period));
    format!("{} in {}", length.format(), format_count(selected().count(), "episode"))
}

fn render_period(choice: PeriodChoice, choices: RwSignal<Vec<PeriodChoice>>) -> AnyView {
    let PeriodChoice { period, is_selected, .. } = choice;
    let toggle = move |event: leptos::ev::Event| {
        if let Some(own) = choices.write().iter_mut().find(|other| other.period == period) {
            own.is_selected = event_target_checked(&event);
        }
    };
    let (value, length) = (encode_period(period), Length::of_episodes([period]).format());
    view! {
        <label class="choice">
            <input type="checkbox" name="answers[periods][]" value=value checked=is_selected on:change=toggle/>
            <span class="grow">{period.text()}</span> " " <span class="meta">{length}</span>
        </label>
    }
    .into_any()
}

/// Screen readers skip it, since the list beneath it has the same times.
fn render_strip(choices: RwSignal<Vec<PeriodChoice>>, axis: Window) -> AnyView {
    let place =
        move |at: Micros| 100.0 * (at.0 - axis.start.0) as f64 / (axis.end.0 - axis.start.0) as f64;
    let render_bar = move |PeriodChoice { period, is_selected, .. }| {
        let kind = if is_selected { "cleared" } else { "aside" };
        let style = format!("--from:{:.2}%;--to:{:.2}%", place(period.start), place(period.end));
        view! { <span data-episode=kind style=style></span> }
    };
    view! {
        <div class="episode-strip" aria-hidden="true">
            <span class="rule-track">{move || choices.get().into_iter().map(render_bar).collect_view()}</span>
            <div class="rule-times meta"><span>{axis.start.short()}</span> <span>{axis.end.short()}</span></div>
        </div>
    }
    .into_any()
}
