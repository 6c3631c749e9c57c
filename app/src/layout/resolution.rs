//! The dialogs that ask which actions fixed the incident, and which episodes were its impact.

use super::dialogs::form;
use crate::api::resolution::{NameFixes, ResolveWithFixes};
use crate::ui::appearance;
use crate::ui::dialog::Dialog;
use crate::ui::field::{TextAreaField, TextField, hidden};
use crate::ui::list::CollectView;
use crate::ui::status::{Tone, notice, status};
use crate::ui::submission::Submission;
use evidence::display::format_count;
use evidence::time::{Micros, Window};
use ledger::model::event::Attribute;
use ledger::model::state::State;
use ledger::rules::action_status::describe_pending_actions;
use ledger::rules::drafts::draft_resolution;
use ledger::rules::length::Length;
use ledger::rules::resolution::encode_period;
use ledger::view::resolution::{
    FixChoice, PeriodChoice, list_fix_choices, list_period_choices, prefers_episodes,
};
use leptos::prelude::*;

pub(super) fn resolve(state: &State) -> Dialog {
    let pending = describe_pending_actions(state).map(|text| notice(Tone::Warning, text));
    let firing = state.describe_firing_alerts().map(|text| notice(Tone::Warning, text));
    let unconfirmed = state.list_lanes().find_unconfirmed().map(|found| {
        notice(Tone::Warning, format!("The alerts have cleared, but {}.", found.doubt.describe()))
    });
    let next_step = state.attribute(None, Attribute::NextStep);
    let cleared =
        next_step.map(|_| view! { <p class="meta">"Resolving clears the next step."</p> });
    let questions = (render_fixes(state), render_periods(state));
    let fields = view! {
        {firing}
        {unconfirmed}
        {pending}
        <TextAreaField
            name="summary"
            label="Summary"
            value=draft_resolution(state).unwrap_or_default()
            placeholder="What happened, and what fixed it?"
            hint="The post-mortem starts with this."
            required=true
        />
        {questions}
        <TextField name="at" label="Resolved at (UTC)" placeholder="Now"/>
        {cleared}
    };
    form("Resolve incident", "Resolve", Submission::to::<ResolveWithFixes>(), fields.into_any())
}

pub(super) fn name_fixes(state: &State) -> Dialog {
    const TITLE: &str = "Actions and periods";
    match (render_fixes(state), render_periods(state)) {
        (None, None) => {
            let text =
                "There is nothing to choose until an action is done or all episodes have ended.";
            Dialog::new(TITLE, view! { <p class="card-body">{text}</p> })
        }
        questions => form(TITLE, "Save", Submission::to::<NameFixes>(), questions.into_any()),
    }
}

fn render_fixes(state: &State) -> Option<AnyView> {
    let choices = Some(list_fix_choices(state)).filter(|choices| !choices.is_empty())?;
    let rows = choices.into_iter().map(render_fix).collect_view();
    let question = view! {
        <fieldset class="field">
            <legend><b>"Which actions fixed it?"</b></legend>
            {hidden("answers[lists_actions]", "true")}
            <div class="resolve-choices">{rows}</div>
        </fieldset>
    };
    Some(question.into_any())
}

fn render_fix(choice: FixChoice) -> AnyView {
    let FixChoice { id, text, done, is_selected, .. } = choice;
    let (tone, symbol) = appearance::of_action(choice.status);
    let outcome = status(tone, symbol, &choice.outcome);
    view! {
        <label class="choice">
            <input type="checkbox" name="answers[fixes][]" value=id.to_string() checked=is_selected/>
            <span><b>{text}</b> " " <span class="meta">{done.short()}</span> " " {outcome}</span>
        </label>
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
            <legend><b>"Impact"</b></legend>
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
