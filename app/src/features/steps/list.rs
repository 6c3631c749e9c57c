//! The steps, each beside its evidence.

use crate::features::charts::inline::inline_chart;
use crate::features::findings::list::render_row_menu;
use crate::features::hypotheses::related::render_contradictions;
use crate::features::timeline::strip::{format_day, format_time};
use crate::layout::claims::render_origin;
use crate::ui::cautions::{render_retraction_flag, render_suppliers};
use crate::ui::chip::chip_list;
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::numbers::checked_inline;
use crate::ui::page::PageContext;
use crate::ui::status::{Tone, status};
use evidence::time::Micros;
use ledger::rules::steps::StepRole;
use ledger::rules::steps::rows::StepRow;
use leptos::prelude::*;
use views::chip::Chips;
use views::steps::StepsView;

/// Each step has the author and the menu of its finding.
pub(crate) fn render_chain_with_authors(view: StepsView) -> AnyView {
    let StepsView { steps, chips, .. } = view;
    let chips = Signal::stored(chips);
    let onset = use_context::<PageContext>().and_then(|page| page.header.read_untracked().onset);
    let times = steps.iter().filter_map(|step| Some(step.occurred?.at));
    let mut days = times.chain(onset).map(Micros::day);
    let has_days = days.next().is_some_and(|first| days.any(|day| day != first));
    let (retracted, current): (Vec<_>, Vec<_>) =
        steps.into_iter().partition(|step| step.is_retracted);
    let render_rows = |steps: Vec<StepRow>| {
        steps.into_iter().map(|step| render_step(step, has_days, chips)).collect_view()
    };
    let ruled_out = (!retracted.is_empty()).then(|| {
        view! { <p class="group-header">"Ruled out"</p> <ul class="chain">{render_rows(retracted)}</ul> }.into_any()
    });
    view! { <ol class="chain">{render_rows(current)}</ol> {ruled_out} }.into_any()
}

fn render_step(step: StepRow, has_days: bool, chips: Signal<Chips>) -> AnyView {
    let cites: Vec<_> = step.source.into_iter().collect();
    let is_proven = !step.is_flagged && !step.proof.is_empty();
    // A trigger's day may have been inferred from a bare time, so its author must be able to check it.
    let shows_day = has_days || step.label == StepRole::Trigger.label();
    let time = step.occurred.map(|time| {
        let day = shows_day.then(|| format!("{} ", format_day(time.at)));
        view! { <time class="meta" datetime=time.at.rfc3339() title=time.full()>{day} {format_time(time)}</time> }
    });
    let proof = match (step.is_flagged, is_proven) {
        _ if step.is_retracted => status(Tone::Danger, Icon::Stop, "Retracted"),
        (true, _) => status(Tone::Warning, Icon::Warn, "Depends on a retracted claim"),
        (false, false) if step.is_inferred => ().into_any(),
        (false, false) => status(Tone::Unknown, Icon::Ask, "No evidence yet"),
        (false, true) => {
            let suppliers = render_suppliers(&step.proof_evidence);
            view! { <div>{inline_chart(step.proof)} {suppliers}</div> }.into_any()
        }
    };
    let inferred = step.is_inferred.then(|| status(Tone::Unknown, Icon::Ask, "Inferred"));
    let is_unproven = !is_proven || step.is_inferred;
    let mut text = checked_inline(step.text, &cites, chips);
    if step.is_retracted {
        text = view! { <s>{text}</s> }.into_any();
    }
    let credit = step.finding.map(render_origin);
    let menu = step.finding.filter(|_| !step.is_retracted).map(render_row_menu);
    let standing = step.finding.filter(|_| !step.is_retracted);
    let dispute = standing.map(render_retraction_flag);
    let contradictions = standing.and_then(|id| render_contradictions(id.into()));
    view! {
        <li class:unproven=is_unproven>
            <div class="chain-role"><b>{step.label}</b> " " {time} {menu}</div>
            <p>
                {text} " " {chip_list(step.finding, chips)} {credit} " " {inferred} " " {dispute}
                {contradictions}
            </p>
            {proof}
        </li>
    }
    .into_any()
}
