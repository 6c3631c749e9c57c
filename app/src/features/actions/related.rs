//! Other results, predictions and contradictions from around the time of an action.

use crate::api::actions::moved;
use crate::features::charts::chart::{Chart, chart_url};
use crate::features::findings::contradictions::render_contradiction;
use crate::features::hypotheses::predictions::score_badge;
use crate::ui::chip::id_chip;
use crate::ui::dialog::dialog_button;
use crate::ui::list::CollectView;
use crate::ui::prose::InlineProse;
use crate::ui::reactive::{For, Show, effect};
use crate::ui::stream_context::StreamContext;
use crate::ui::time::use_clock;
use evidence::time::{Micros, Window};
use ledger::id::{ActionId, AnyId, PredictionId, Slug};
use ledger::model::event::Score;
use ledger::text::Prose;
use leptos::prelude::*;
use views::action::EffectRow;
use views::chip::Chips;
use views::contradiction::ContradictionRow;
use views::parts::EvidenceLine;

const INITIAL_CHARTS: usize = 2;

/// Charts other results that cover both windows. `omitted` counts those missing from `lines`.
pub fn render_related(
    lines: Vec<EvidenceLine>,
    omitted: u32,
    windows: (Window, Window),
    chips: Signal<Chips>,
) -> Option<AnyView> {
    let total = lines.len();
    let limit = RwSignal::new(INITIAL_CHARTS);
    let shown = move || lines.iter().take(limit.get()).cloned().collect::<Vec<_>>();
    let omitted = move || {
        (omitted > 0).then(|| view! { <p class="meta">{omitted} " more are not shown."</p> })
    };
    let content = view! {
        <div class="effect-charts">
            <For each=shown key=|line| line.id let:line><RelatedChart line windows chips/></For>
        </div>
        <Show when=move || { limit.get() < total } fallback=omitted>
            <p><button class="link" on:click=move |_| limit.set(total)>"Show all " {total}</button></p>
        </Show>
    };
    (total > 0).then(|| section("Other metrics", content.into_any()))
}

#[component]
fn RelatedChart(
    line: EvidenceLine,
    windows: (Window, Window),
    chips: Signal<Chips>,
) -> impl IntoView {
    let (slug, id, (before, after)) = (expect_context::<Slug>(), line.id, windows);
    let [start, done, end] = [before.start, before.end, after.end].map(Micros::millis);
    let query = format!("from={start}&to={end}&noise_from={start}&noise_to={done}");
    let address = chart_url(&slug, id);
    let title = move || Some(chips.read().get(&AnyId::from(id))?.text.clone());
    let change = Action::new(move |()| moved(slug.clone(), id, before, after));
    effect(move |_| {
        change.dispatch(());
    });
    let summary = move || {
        Some(match change.value().get()? {
            Ok(text) => view! { <InlineProse text=Prose(text) chips/> }.into_any(),
            Err(error) => error.to_string().into_any(),
        })
    };
    view! {
        <figure>
            <figcaption><b>{title}</b> " " {id_chip(id)}</figcaption>
            <Chart address query sentence=line.reads small=true/>
            <p class="meta change-summary">{summary}</p>
        </figure>
    }
}

/// Appears once both windows have ended, for users who may query the action's stream.
pub fn add_metric_button(
    row: &EffectRow,
    action: ActionId,
    context: StreamContext,
) -> Option<AnyView> {
    let (end, stream, clock) = (row.windows?.1.end, row.effect.stream.clone(), use_clock());
    let is_available = move || {
        clock.get() >= end && context.can_query_stream(&stream) && !context.reads_only.get()
    };
    let button = move || {
        dialog_button(
            "Compare another metric",
            "button",
            "compare-metric",
            &[("item", &action.to_string())],
        )
    };
    Some(view! { <Show when=is_available><div>{button()}</div></Show> }.into_any())
}

pub(super) fn render_predictions(
    predictions: Vec<(PredictionId, Score)>,
    chips: Signal<Chips>,
) -> Option<AnyView> {
    let render = |(id, score): (PredictionId, Score)| {
        let text = move || chips.read().get(&AnyId::from(id)).map(|chip| chip.text.clone());
        view! { <p>{text} " " {id_chip(id)} " " {score_badge(Some(score))}</p> }
    };
    (!predictions.is_empty())
        .then(|| section("Tests", predictions.into_iter().map(render).collect_view().into_any()))
}

pub fn render_contradictions(rows: Vec<ContradictionRow>, chips: Signal<Chips>) -> Option<AnyView> {
    let render = |row| render_contradiction(row, chips);
    (!rows.is_empty())
        .then(|| section("Contradictions", rows.into_iter().map(render).collect_view().into_any()))
}

fn section(title: &'static str, content: AnyView) -> AnyView {
    view! { <section class="stack"><h3>{title}</h3> {content}</section> }.into_any()
}
