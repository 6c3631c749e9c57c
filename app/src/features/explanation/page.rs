//! The hypotheses page and its tabs.

use super::cards::{Explanation, Featured};
use super::ruled_out::RuledOut;
use super::views::{View, list_menu_views, render_views};
use crate::api::hypotheses::{load_other_findings, read_reviewed_board};
use crate::api::steps::load_steps;
use crate::features::findings::conflicts::render_conflicts;
use crate::features::findings::contradictions::ContradictionList;
use crate::features::hypotheses::matrix::EvidenceMatrix;
use crate::features::hypotheses::predictions::Predictions;
use crate::features::hypotheses::related::Related;
use crate::features::hypotheses::state_cause;
use crate::layout::frame::{Tab, in_frame};
use crate::live::live_view;
use crate::ui::as_of::fetched_time;
use crate::ui::dialog::dialog_button;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::page::{PageContext, use_slug};
use crate::ui::reactive::{Show, resource};
use crate::ui::stream_context::StreamContext;
use api::error::ApiError;
use api::records::Page;
use ledger::id::StreamKey;
use ledger::view::finding_uses::OtherFinding;
use ledger::view::hypothesis_board::{HypothesisBoard, hypothesis_board};
use ledger::view::hypothesis_review::{HypothesisReviews, review_hypotheses};
use ledger::view::matrix::Matrix;
use ledger::view::steps::StepsView;
use leptos::prelude::*;
use leptos_router::hooks::{use_location, use_params_map, use_query_map};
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

/// Someone who has findings but no hypothesis often knows the cause already.
fn render_main_actions(offers_conclusion: bool) -> AnyView {
    let class = if offers_conclusion { "button" } else { "button primary" };
    let conclusion = offers_conclusion
        .then(|| dialog_button(state_cause::TITLE, "button primary", state_cause::DIALOG, &[]));
    view! { {dialog_button("New hypothesis", class, "new-hypothesis", &[])} {conclusion} }
        .into_any()
}

fn render(context: PageContext, loaded: Loaded) -> AnyView {
    let Loaded { board, matrix, reviews, requested, steps, others } = loaded;
    let me = context.me();
    let has_findings = live_view(others.iter().any(state_cause::is_unused), |live| {
        Some(!state_cause::list_unused_findings(&live.state).is_empty())
    });
    let board = live_view(board, move |live| Some(hypothesis_board(&live.state, &live.names, &me)));
    let chips = Signal::from(Memo::new(move |_| board.read().page.chips.clone()));
    provide_context(StreamContext::new(context, StreamKey(String::new()), chips));
    let reviews = live_view(reviews, |live| Some(review_hypotheses(&live.state)));
    let featured = Featured::new(context, requested, steps);
    let reviews = Signal::from(reviews);
    let page = Memo::new(move |_| board.read().page.clone());
    let cards = Memo::new(move |_| board.read().cards.clone());
    let next = Memo::new(move |_| page.read().next.clone());
    Related::provide(page, chips);
    let ruled_out = RuledOut::new(cards, reviews, page);
    let render_view = Callback::new(move |shown: View| match shown {
        View::Explanation => {
            let others = others.clone();
            view! { <Explanation page=context featured cards reviews next others/> }.into_any()
        }
        View::RuledOut => ruled_out.render(),
        View::Matrix => {
            view! { <EvidenceMatrix context cards reviews initial=matrix.clone()/> }.into_any()
        }
        View::Predictions => view! { <Predictions page/> }.into_any(),
        View::Contradictions => view! { <ContradictionList page/> }.into_any(),
    });
    let search = use_location().search;
    let more = move || {
        let mut items = list_menu_views(&search.read());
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
                    <a class="button" href=context.path("playbooks")>"Playbook checks"</a>
                    <Show when=move || context.can_write()>
                        {move || render_main_actions(has_findings.get() && cards.read().is_empty())}
                    </Show>
                    {more}
                </div>
            </header>
            {render_conflicts()}
            {render_views(ruled_out.count, render_view)}
        </main>
    }
    .into_any()
}
