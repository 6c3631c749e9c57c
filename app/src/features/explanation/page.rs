//! The hypotheses page and its views.

use super::board::Board;
use super::steps::render_steps;
use super::views::{View, list_menu_views};
use crate::api::hypotheses::{load_hypothesis_table, load_other_findings, read_reviewed_board};
use crate::api::steps::load_steps;
use crate::features::findings::conflicts::render_conflicts;
use crate::features::findings::contradictions::ContradictionList;
use crate::features::findings::retractions::RetractionTable;
use crate::features::hypotheses::predictions::Predictions;
use crate::features::hypotheses::related::Related;
use crate::features::hypotheses::table::summarize;
use crate::layout::frame::{Tab, in_frame};
use crate::live::live_view;
use crate::ui::as_of::fetched_time;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::page::{PageContext, use_slug};
use crate::ui::reactive::{For, Show, resource};
use crate::ui::stream_context::StreamContext;
use ledger::id::StreamKey;
use leptos::prelude::*;
use leptos_router::hooks::{use_location, use_params_map, use_query_map};
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;
use service_types::records::Page;
use views::finding_uses::OtherFinding;
use views::hypothesis_board::{HypothesisBoard, hypothesis_board};
use views::hypothesis_review::{HypothesisReviews, review_hypotheses};
use views::hypothesis_table::{HypothesisTable, hypothesis_table};
use views::steps::StepsView;

#[derive(Clone, Serialize, Deserialize)]
struct Loaded {
    board: HypothesisBoard,
    reviews: HypothesisReviews,
    table: HypothesisTable,
    /// Those of the hypothesis that the URL names.
    steps: Option<StepsView>,
    others: Vec<OtherFinding>,
}

#[component]
pub fn HypothesesPage() -> impl IntoView {
    let (slug, params, query) = (use_slug(), use_params_map(), use_query_map());
    let page = resource(
        move || (slug.get(), params.read().get("hypothesis").unwrap_or_default()),
        move |(slug, requested)| {
            let at = fetched_time(query);
            async move {
                let Page { frame, view } = read_reviewed_board(slug.clone(), at).await?;
                let (board, reviews) = view;
                let table = load_hypothesis_table(slug.clone(), at).await?;
                let steps = if requested.is_empty() {
                    None
                } else {
                    load_steps(slug.clone(), requested, at).await?
                };
                let others = load_other_findings(slug, at).await?;
                let view = Loaded { board, reviews, table, steps, others };
                Ok::<Page<Loaded>, ApiError>(Page { frame, view })
            }
        },
    );
    in_frame(page, || Tab::Hypotheses, render)
}

fn render(context: PageContext, loaded: Loaded) -> AnyView {
    let Loaded { board, reviews, table, steps, others } = loaded;
    let me = context.me();
    let board = live_view(board, move |live| Some(hypothesis_board(&live.state, &live.names, &me)));
    let me = context.me();
    let table = live_view(table, move |live| Some(hypothesis_table(&live.state, &live.names, &me)));
    let chips = Signal::from(Memo::new(move |_| board.read().page.chips.clone()));
    provide_context(StreamContext::new(context, StreamKey(String::new()), chips));
    let reviews = Signal::from(live_view(reviews, |live| Some(review_hypotheses(&live.state))));
    let page = Memo::new(move |_| board.read().page.clone());
    let cards = Memo::new(move |_| board.read().cards.clone());
    Related::provide(page, chips);
    let board = Board { context, page, cards, reviews, table };

    let (query, has_steps) = (use_query_map(), steps.is_some());
    let selected = Memo::new(move |_| View::parse(&query.read()));
    let render_view = move |shown: Option<View>| {
        untrack(|| match (shown, steps.clone()) {
            (Some(shown), _) => render_list(shown, board),
            (None, Some(steps)) => render_steps(context, steps, cards, reviews),
            (None, None) => board.render_table(others.clone()),
        })
    };
    let shows_table = move || !has_steps && selected.read().is_none();
    let back = move || view! { <a href=context.path("hypotheses")>"Show the table"</a> };
    view! {
        <main id="main" class="page stack" tabindex="-1">
            <header class="page-header">
                <h1>"Hypotheses"</h1>
                <Show when=shows_table fallback=back>
                    <span class="theory-summary">{move || summarize(&table.read().rows)}</span>
                </Show>
                <div class="cluster push">
                    <a class="button" href=context.path("playbooks")>"Playbook checks"</a>
                    {render_menu(context)}
                </div>
            </header>
            {render_conflicts()}
            <For each=move || [selected.get()] key=|shown| *shown children=render_view/>
        </main>
    }
    .into_any()
}

fn render_menu(context: PageContext) -> AnyView {
    let search = use_location().search;
    let render = move || {
        let mut items = list_menu_views(context, &search.read());
        if context.can_write() {
            let item = |text: &str, name: &str| MenuItem::dialog(text, name, &[]);
            items.push(item("Ask a question", "ask"));
            items.push(item("Test an expected result", "new-prediction"));
        }
        menu("More tools", items)
    };
    render.into_any()
}

fn render_list(shown: View, board: Board) -> AnyView {
    let page = board.page;
    let content = match shown {
        View::Predictions => view! { <Predictions page/> }.into_any(),
        View::Contradictions => view! { <ContradictionList page/> }.into_any(),
        View::Retractions => view! { <RetractionTable page/> }.into_any(),
        View::RuledOut => board.render_ruled_out(),
    };
    view! {
        <section class="card" aria-label=shown.label()>
            <header class="card-header"><h2>{shown.label()}</h2></header>
            {content}
        </section>
    }
    .into_any()
}
