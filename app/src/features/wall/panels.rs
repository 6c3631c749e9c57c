//! The content of each panel of the wall display. A panel without content is not shown.

use crate::api::alerts::AlertScreen;
use crate::features::hypotheses::summary::{status_badge, status_label};
use crate::ui::cautions::render_retraction_flag;
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::time::short_time;
use api::charts::ChartCard;
use ledger::view::hypothesis_board::HypothesisSummary;
use ledger::view::inbox::Message;
use ledger::view::wall::{Explanation, Statement, Wall, WallStep, WorkLine};
use leptos::prelude::*;

pub(super) fn render_statement(statement: Statement) -> AnyView {
    let Statement { heading, text, at, stale, .. } = statement;
    let is_stale = stale.is_some();
    let warning = stale.map(|reason| render_warning(format!("Out of date: {reason}")));
    view! {
        <h2>{heading} " " {at.map(short_time)}</h2>
        {warning}
        <p class="wall-text" class:stale=is_stale>{text}</p>
    }
    .into_any()
}

pub(super) fn render_chart(card: ChartCard) -> AnyView {
    let ChartCard { title, figure, detail, warning, as_of, html, .. } = card;
    let as_of = as_of.map(|at| view! { " (as of " {short_time(at)} ")" });
    view! {
        <h2>{title}</h2>
        <p class="wall-figure"><b>{figure}</b> " " {detail} {as_of}</p>
        {warning.map(render_warning)}
        <div class="wall-plot" inner_html=html></div>
    }
    .into_any()
}

/// The best explanation, or else the list of hypotheses.
pub(super) fn render_hypotheses(wall: Wall) -> AnyView {
    let conflicts = wall.conflicts.into_iter().map(render_warning).collect_view();
    let heading = if wall.explanation.is_some() { "Explanation" } else { "Hypotheses" };
    let has_hypotheses = wall.explanation.is_some() || !wall.hypotheses.is_empty();
    let others = (!wall.hypotheses.is_empty()).then(|| {
        let rows = wall.hypotheses.into_iter().map(render_hypothesis).collect_view();
        view! { <ul class="wall-list">{rows}</ul> }
    });
    let more = (wall.more_hypotheses > 0)
        .then(|| view! { <p class="wall-more">{format!("and {} more", wall.more_hypotheses)}</p> });
    view! {
        {has_hypotheses.then(|| view! { <h2>{heading}</h2> })}
        {conflicts}
        {wall.explanation.map(render_explanation)}
        {others}
        {more}
    }
    .into_any()
}

fn render_explanation(explanation: Explanation) -> AnyView {
    let Explanation { hypothesis, steps, .. } = explanation;
    let steps = (!steps.is_empty()).then(|| {
        view! { <ol class="wall-steps">{steps.into_iter().map(render_step).collect_view()}</ol> }
    });
    view! {
        <p class="wall-text">
            {status_badge(hypothesis.status)} " " <b>{hypothesis.title}</b> " "
            {render_retraction_flag(hypothesis.id)}
        </p>
        {steps}
    }
    .into_any()
}

fn render_step(step: WallStep) -> AnyView {
    let doubt = step.doubt.map(|doubt| view! { " " <em>{doubt}</em> });
    view! { <li><b>{step.label}</b> <p>{step.text} {doubt}</p></li> }.into_any()
}

fn render_hypothesis(hypothesis: HypothesisSummary) -> AnyView {
    view! { <li>{status_label(hypothesis.status)} <p>{hypothesis.title}</p></li> }.into_any()
}

pub(super) fn render_leads(alert: AlertScreen) -> Option<AnyView> {
    if !alert.leads.is_empty() {
        return Some(view! { <div class="wall-leads" inner_html=alert.leads></div> }.into_any());
    }
    alert.is_running.then(|| view! { <p class="wall-text">"Looking for leads…"</p> }.into_any())
}

pub(super) fn render_decision(decision: Message) -> AnyView {
    let separator = if decision.text.is_empty() { "" } else { ": " };
    view! {
        <h2>"Latest decision " {short_time(decision.at)}</h2>
        <p class="wall-text"><b>{decision.heading} {separator}</b> {decision.text}</p>
    }
    .into_any()
}

pub(super) fn render_work(lines: Vec<WorkLine>) -> Option<AnyView> {
    if lines.is_empty() {
        return None;
    }
    let render_line = |line: WorkLine| {
        let stale = line.stale.map(|reason| view! { " " <em>{reason}</em> });
        view! {
            <li>
                <b>{line.name}</b>
                <p>{line.text} " " <span class="wall-more">{line.remark}</span> {stale}</p>
            </li>
        }
    };
    let rows = lines.into_iter().map(render_line).collect_view();
    Some(view! { <h2>"Who is doing what"</h2> <ul class="wall-list">{rows}</ul> }.into_any())
}

pub(super) fn render_warning(text: String) -> AnyView {
    view! { <p class="wall-warning warning">{icon(Icon::Warn)} <b>{text}</b></p> }.into_any()
}
