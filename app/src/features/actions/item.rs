//! The page and drawer of an action.

use super::controls::{render_action_controls, render_assignee};
use super::effect::render_effect;
use super::related::{
    add_metric_button, render_contradictions, render_predictions, render_related,
};
use super::summary::{next_steps, render_menu, render_outcome};
use crate::api::actions::ConfirmAction;
use crate::features::hypotheses::details::render_earlier_texts;
use crate::live::live_view;
use crate::ui::cautions::render_retraction_flag;
use crate::ui::dialog::dialog_button;
use crate::ui::field::hidden;
use crate::ui::form::CommandForm;
use crate::ui::item::details::render_cited_by;
use crate::ui::item::retraction::render_retraction_warning;
use crate::ui::list::CollectView;
use crate::ui::numbers::checked_prose;
use crate::ui::prose::InlineProse;
use crate::ui::stream_context::StreamContext;
use crate::ui::submission::Submission;
use crate::ui::time::short_time;
use evidence::query::zero_fill::strip_zero_fill;
use ledger::id::ActionId;
use ledger::rules::action_status::ActionStatus;
use ledger::rules::effect_title;
use ledger::text::one_line;
use leptos::prelude::*;
use views::action::{ActionPage, ActionRow, DoneRow};
use views::action_summary::{ActionSummary, action_summaries};
use views::chip::Chips;
use views::parts::Attribution;

pub fn action_page(page: ActionPage, context: StreamContext) -> AnyView {
    let (row, chips, can_write) = (page.row, context.chips, !context.reads_only.get());
    let id = row.id;
    let summary = live_view(None, move |live| {
        Some(action_summaries(&live.state, &live.names).into_iter().find(|action| action.id == id))
    });
    let outcome = one_line(&row.did, 200);
    let title = one_line(&effect_title(&row.text.0, &outcome), 200);
    let toolbar = move || match summary.get() {
        Some(summary) => render_toolbar(&summary, context),
        None => view! { <span class="meta">{outcome.clone()}</span> }.into_any(),
    };
    let history = render_history(&row, chips, can_write);
    let add_metric = row.effect.as_ref().and_then(|effect| add_metric_button(effect, id, context));
    // Leave the action's own metric out of the other metrics, because its measurement already
    // covers it.
    let mut others = page.beside;
    if let Some(own) = &row.effect {
        let compact = |text: &str| strip_zero_fill(text).split_whitespace().collect::<String>();
        others.retain(|line| compact(&line.reads) != compact(own.effect.ask.text()));
    }
    let warning = match row.marked {
        Some(warning) => render_retraction_warning(id, warning, chips).into_any(),
        None => render_retraction_flag(id),
    };
    view! {
        <div class="cluster action-toolbar">{toolbar}</div>
        <div class="claim">{checked_prose(row.text, &[id.into()], chips)}</div>
        {(!row.command.is_empty()).then(|| view! { <pre class="code">{row.command}</pre> })}
        {warning}
        {row.effect.map(|effect| render_effect(&effect, id, title, chips))}
        <dl class="properties">
            {history} {move || summary.get().map(|summary| render_notes(summary, chips))}
        </dl>
        {render_predictions(page.predictions, chips)}
        {page.windows.map(|windows| render_related(others, page.further, windows, chips))}
        {add_metric}
        {render_contradictions(page.contradictions, chips)}
        {render_cited_by(page.cited_by, chips)}
    }
    .into_any()
}

fn render_toolbar(action: &ActionSummary, context: StreamContext) -> AnyView {
    let (id, can_decide) = (action.id.to_string(), context.me.read().coordinates);
    let controls = (!context.reads_only.get()).then(|| {
        // An approved action has its own buttons, and a declined one no next step.
        let is_decided = matches!(action.status, ActionStatus::Approved | ActionStatus::Declined);
        let buttons = next_steps(action, can_decide)
            .into_iter()
            .take(if is_decided { 0 } else { 2 })
            .map(|(text, dialog)| dialog_button(text, "button", dialog, &[("item", &id)]));
        let rest = [render_action_controls(action.id), render_menu(action, can_decide)];
        buttons.chain(rest).collect_view()
    });
    let assignee = render_assignee(action.id);
    view! { <span class="grow">{render_outcome(action)} " " {assignee}</span> {controls} }
        .into_any()
}

fn render_notes(action: ActionSummary, chips: Signal<Chips>) -> AnyView {
    let note = action
        .outcome_note
        .map(|text| view! { <dt>"Reported"</dt> <dd><InlineProse text chips/></dd> });
    view! { {note} {render_earlier_texts(&action.earlier, chips)} }.into_any()
}

fn render_history(row: &ActionRow, chips: Signal<Chips>, can_write: bool) -> AnyView {
    let was_proposed = row.done.as_ref().is_none_or(|done| done.recorded.at != row.proposed.at);
    // Adding a to-do records the proposal and its approval at once, and nobody reviews it.
    let is_to_do = matches!(&row.decided, Some((by, true, _)) if by.at == row.proposed.at);
    let decision = row.decided.clone().filter(|_| !is_to_do).map(|(by, approved, text)| {
        view! {
            <dt>{if approved { "Approved" } else { "Declined" }}</dt>
            <dd>{render_author(&by)} <p class="meta"><InlineProse text chips/></p></dd>
        }
    });
    view! {
        {was_proposed.then(|| render_step(if is_to_do { "Added" } else { "Proposed" }, &row.proposed))}
        {decision}
        {row.done.as_ref().map(|done| render_completion(done, row.id, can_write))}
    }
    .into_any()
}

fn render_completion(done: &DoneRow, id: ActionId, can_write: bool) -> AnyView {
    let is_mine = done.corrected.as_ref().unwrap_or(&done.recorded).by.is_me;
    let confirmation = match &done.confirmed {
        Some(by) => render_author(by),
        None if can_write && !is_mine => view! {
            <CommandForm action={Submission::to::<ConfirmAction>()} name=format!("confirm-{id}")>
                {hidden("action", id)}
                <button type="submit" class="link">"Confirm it was done"</button>
            </CommandForm>
        }
        .into_any(),
        None => "Not yet".into_any(),
    };
    let earlier = done.earlier.iter().map(|(_, at)| view! { " " <s>{short_time(*at)}</s> });
    view! {
        <dt>"Done"</dt>
        <dd>{done.by.clone()} " · " {short_time(done.at)} {earlier.collect_view()}</dd>
        {render_step("Logged", &done.recorded)}
        {done.corrected.as_ref().map(|by| render_step("Time corrected", by))}
        <dt>"Confirmed"</dt> <dd>{confirmation}</dd>
    }
    .into_any()
}

fn render_step(label: &'static str, by: &Attribution) -> AnyView {
    view! { <dt>{label}</dt> <dd>{render_author(by)}</dd> }.into_any()
}

fn render_author(step: &Attribution) -> AnyView {
    view! { {step.by.name.clone()} " · " {short_time(step.at)} }.into_any()
}
