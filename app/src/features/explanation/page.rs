//! The hypotheses page and its tabs.

use super::cards::{Explanation, Featured};
use crate::api::hypotheses::{load_other_findings, read_reviewed_board};
use crate::api::steps::load_steps;
use crate::features::findings::conflicts::render_conflicts;
use crate::features::findings::contradictions::ContradictionList;
use crate::features::findings::retractions::RetractionTable;
use crate::features::hypotheses::list::HypothesisList;
use crate::features::hypotheses::matrix::EvidenceMatrix;
use crate::features::hypotheses::predictions::Predictions;
use crate::layout::frame::{Tab, in_frame};
use crate::live::live_view;
use crate::ui::as_of::fetched_time;
use crate::ui::dialog::dialog_button;
use crate::ui::icon::Icon;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::page::{PageContext, use_slug};
use crate::ui::reactive::{Show, resource};
use crate::ui::status::empty_state;
use crate::ui::stream_context::StreamContext;
use crate::ui::tabs::{TabPanel, Tabs};
use api::error::ApiError;
use api::records::Page;
use ledger::id::StreamKey;
use ledger::view::finding_uses::OtherFinding;
use ledger::view::hypothesis::HypothesesPage as PageData;
use ledger::view::hypothesis_board::{
    HypothesisBoard, HypothesisCard, HypothesisStatus, hypothesis_board,
};
use ledger::view::hypothesis_review::{HypothesisReviews, review_hypotheses};
use ledger::view::matrix::Matrix;
use ledger::view::steps::StepsView;
use leptos::prelude::*;
use leptos_router::hooks::{use_params_map, use_query_map};
use serde::{Deserialize, Serialize};

#[derive(Clone, Serialize, Deserialize)]
struct Loaded {
    board: HypothesisBoard,
    matrix: Matrix,
    reviews: HypothesisReviews,
    /// The hypothesis that the URL names. Empty for the main one.
    requested: String,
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
                let (board, matrix, reviews) = view;
                let steps = load_steps(slug.clone(), requested.clone(), at).await?;
                let others = load_other_findings(slug, at).await?;
                let view = Loaded { board, matrix, reviews, requested, steps, others };
                Ok::<Page<Loaded>, ApiError>(Page { frame, view })
            }
        },
    );
    in_frame(page, || Tab::Hypotheses, render)
}

fn render(context: PageContext, loaded: Loaded) -> AnyView {
    let Loaded { board, matrix, reviews, requested, steps, others } = loaded;
    let me = context.me();
    let board = live_view(board, move |live| Some(hypothesis_board(&live.state, &live.names, &me)));
    let chips = Signal::from(Memo::new(move |_| board.read().page.chips.clone()));
    provide_context(StreamContext::new(context, StreamKey(String::new()), chips));
    let reviews = live_view(reviews, |live| Some(review_hypotheses(&live.state)));
    let featured = Featured::new(context, requested, steps);
    let panels = build_panels(context, board, featured, matrix, reviews.into(), others);
    let more = move || {
        let mut items = vec![MenuItem::link("Evidence matrix", "?view=matrix")];
        let dialogs = [
            ("Ask a question", "ask"),
            ("Add hunch", "new-hunch"),
            ("Predict a result", "new-prediction"),
        ];
        let dialogs = dialogs.map(|(text, name)| MenuItem::dialog(text, name, &[]));
        items.extend(dialogs.into_iter().filter(|_| context.can_write()));
        menu("More tools", items)
    };
    view! {
        <main id="main" class="page stack" tabindex="-1">
            <header class="page-header">
                <h1>"Hypotheses"</h1>
                <div class="cluster push">
                    <Show when=move || context.can_write()>
                        {dialog_button("New hypothesis", "button primary", "new-hypothesis", &[])}
                    </Show>
                    {more}
                </div>
            </header>
            {render_conflicts()}
            <div class="hypothesis-views"><Tabs label="Views" param="view" panels/></div>
        </main>
    }
    .into_any()
}

/// CSS hides the tabs that have no count, except the first and the selected one.
fn build_panels(
    context: PageContext,
    board: Memo<HypothesisBoard>,
    featured: Featured,
    matrix: Matrix,
    reviews: Signal<HypothesisReviews>,
    others: Vec<OtherFinding>,
) -> Vec<TabPanel> {
    let page = Memo::new(move |_| board.read().page.clone());
    let count = |of: fn(&PageData) -> usize| Signal::derive(move || page.with(of));
    let [cards, hunches] = [false, true].map(|is_hunch| {
        Memo::new(move |_| {
            let mut cards = board.read().cards.clone();
            cards.retain(|card| (card.status == HypothesisStatus::Hunch) == is_hunch);
            cards
        })
    });
    let next = Memo::new(move |_| page.read().next.clone());
    let explanation = move || {
        let others = others.clone();
        view! { <Explanation page=context featured cards reviews next others/> }.into_any()
    };
    let columns = Signal::stored(matrix.columns.len());
    let matrix =
        move || view! { <EvidenceMatrix context cards reviews initial=matrix.clone()/> }.into_any();
    let predictions = move || view! { <Predictions page/> }.into_any();
    let contradictions = move || view! { <ContradictionList page/> }.into_any();
    let retractions = move || view! { <RetractionTable page/> }.into_any();
    vec![
        TabPanel::new("state", "Explanation", explanation),
        TabPanel::new("matrix", "Evidence matrix", matrix).count(columns),
        TabPanel::new("retractions", "Retractions", retractions)
            .count(count(|page| page.retractions.len())),
        TabPanel::new("predictions", "Predictions", predictions)
            .count(count(|page| page.predictions.rows.len())),
        TabPanel::new("contradictions", "Contradictions", contradictions)
            .count(count(|page| page.contradictions.len())),
        TabPanel::new("hunches", "Hunches", move || render_hunches(context, hunches))
            .count(count(|page| page.hunches.len())),
    ]
}

fn render_hunches(context: PageContext, cards: Memo<Vec<HypothesisCard>>) -> AnyView {
    let empty = || empty_state(Icon::Ring, "No hunches", "Save ideas that have no test yet.", None);
    view! {
        <Show when=move || !cards.read().is_empty() fallback=empty><HypothesisList cards/></Show>
        <Show when=move || context.can_write()>
            <div class="card-footer">{dialog_button("Add hunch", "button", "new-hunch", &[])}</div>
        </Show>
    }
    .into_any()
}
