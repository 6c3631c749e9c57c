//! The entries in the cells For, Against and Next of the table of hypotheses.

use super::related::render_contradictions;
use crate::features::findings::list::list_row_actions;
use crate::features::questions::forms::render_take_button;
use crate::layout::claims::render_origin;
use crate::ui::cautions::render_retraction_flag;
use crate::ui::chip::chip_list;
use crate::ui::dialog::dialog_button;
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::numbers::checked_inline;
use crate::ui::prose::InlineProse;
use crate::ui::status::Tone;
use crate::ui::time::short_time;
use ledger::id::AnyId;
use leptos::prelude::*;
use views::chip::Chips;
use views::hypothesis_table::{Argument, Condition, OpenTest};

/// The test's own page lists all of its evidence.
const MAX_EVIDENCE: usize = 2;

pub(super) fn render_arguments(
    arguments: Vec<Argument>,
    are_in_favour: bool,
    chips: Signal<Chips>,
    can_write: bool,
) -> AnyView {
    let render_list = |arguments: Vec<Argument>| {
        let render = |argument| render_argument(argument, are_in_favour, chips, can_write);
        view! { <ul>{arguments.into_iter().map(render).collect_view()}</ul> }.into_any()
    };
    let (folded, shown): (Vec<_>, Vec<_>) =
        arguments.into_iter().partition(|argument| argument.is_folded);
    let shown = (!shown.is_empty()).then(|| render_list(shown));
    let folded = (!folded.is_empty()).then(|| {
        let summary = format!("{} more", folded.len());
        let list = render_list(folded);
        view! { <details><summary class="meta">{summary}</summary> {list}</details> }.into_any()
    });
    (shown, folded).into_any()
}

fn render_argument(
    argument: Argument,
    is_in_favour: bool,
    chips: Signal<Chips>,
    can_write: bool,
) -> AnyView {
    let menu = can_write.then(|| render_menu(&argument));
    let Argument { text, label, finding, evidence, test, condition, flaw, retracted_at, .. } =
        argument;
    let (tone, symbol) = match (retracted_at, &flaw) {
        (Some(_), _) => (Tone::Danger, Icon::Undo),
        (None, Some(_)) => (Tone::Warning, Icon::Warn),
        (None, None) if is_in_favour => (Tone::Success, Icon::Ok),
        (None, None) => (Tone::Danger, Icon::No),
    };
    let source = finding.map(AnyId::from).or(test.map(AnyId::from));
    let mut text = checked_inline(text, source.as_slice(), chips);
    if let Some(at) = retracted_at {
        text = view! { <s>{text}</s> " Retracted at " {short_time(at)} "." }.into_any();
    }
    let omitted = evidence.len().saturating_sub(MAX_EVIDENCE);
    let standing = finding.filter(|_| retracted_at.is_none());
    view! {
        <li>
            <span class=tone.class()>{icon(symbol)}</span>
            <div>
                {menu} {label.map(|label| view! { <b>{label} ". "</b> })} {text} " "
                {chip_list(finding, chips)} {finding.map(render_origin)}
                {chip_list(evidence.into_iter().take(MAX_EVIDENCE), chips)}
                {(omitted > 0).then(|| view! { <span class="meta">{format!("+{omitted}")}</span> })}
                {condition.map(|condition| render_condition(condition, "meta", chips))}
                {flaw.map(|flaw| view! { <p class="meta">"Not counted. " {flaw}</p> })}
                {standing.map(render_retraction_flag)}
                {standing.and_then(|id| render_contradictions(id.into()))}
            </div>
        </li>
    }
    .into_any()
}

fn render_menu(argument: &Argument) -> AnyView {
    let finding = argument.finding.filter(|_| argument.retracted_at.is_none());
    let mut items = finding.map(list_row_actions).unwrap_or_default();
    let Some(test) = argument.test else {
        return finding.map(|id| menu(&format!("Actions for {id}"), items)).into_any();
    };
    items.insert(0, MenuItem::item_dialog("Dispute the result", "dispute", test));
    menu(&format!("Actions for the result of {test}"), items)
}

fn render_condition(condition: Condition, class: &'static str, chips: Signal<Chips>) -> AnyView {
    let Condition { lead_in, text, .. } = condition;
    view! { <p class=class>{lead_in} ": " <InlineProse text chips/></p> }.into_any()
}

pub(crate) fn render_open_test(test: OpenTest, chips: Signal<Chips>, can_write: bool) -> AnyView {
    let OpenTest { condition, remark, checker, accepts_result, .. } = test;
    let dialog = if matches!(condition.id, AnyId::PredictionId(_)) { "score" } else { "answer" };
    let item = condition.id.to_string();
    let answer = (can_write && accepts_result)
        .then(|| dialog_button("Record result", "link", dialog, &[("item", &item)]));
    let take = (can_write && checker.as_ref().is_some_and(|checker| checker.can_take))
        .then(|| render_take_button(condition.id, "link"));
    let checker = checker.map(|checker| {
        view! { <p class="meta">{checker.text} ", since " {short_time(checker.since)}</p> }
    });
    view! {
        <div>
            {render_condition(condition, "condition", chips)}
            {remark.map(|remark| view! { <p class="meta">{remark}</p> })} {checker}
            <div class="cluster">{take} {answer}</div>
        </div>
    }
    .into_any()
}
