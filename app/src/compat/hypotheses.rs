//! Released paths of the `hypotheses` module. Forms are now buttons that open a dialog.

use crate::features::hypotheses::details::{next_view, render_details, render_hypothesis_page};
use crate::features::hypotheses::matrix::EvidenceMatrix;
use crate::features::hypotheses::predictions::{Predictions, score_button};
use crate::ui::dialog::dialog_button;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::stream_context::StreamContext;
use ledger::id::{HypothesisId, PredictionId, QuestionId, StreamKey};
use ledger::view::chip::Chips;
use ledger::view::hypothesis::{HypothesesPage, HypothesisPage, HypothesisRow};
use ledger::view::hypothesis_board::HypothesisCard;
use ledger::view::hypothesis_review::HypothesisReview;
use ledger::view::matrix::Matrix;
use leptos::prelude::*;

pub mod pages {
    pub mod hypotheses {
        pub use crate::features::explanation::page::{HypothesesPage, HypothesesPageProps};
    }
}

pub mod panels {
    pub mod hypotheses {
        pub use crate::compat::hypotheses::{
            Hunches, HunchesProps, Next, NextProps, Rows, RowsProps, hypothesis_page,
            hypothesis_view,
        };
        pub use crate::features::hypotheses::details::{
            next_view, render_state_badge as state_view,
        };
    }
    pub mod hypothesis_forms {
        pub use crate::compat::hypotheses::{
            CauseForm, CauseFormProps, DemoteForm, DemoteFormProps, ExpectForm, ExpectFormProps,
            LookForm, LookFormProps, NewHypothesis, NewHypothesisProps, ProposeForm,
            ProposeFormProps, RefuterForm, RefuterFormProps, RelateForm, RelateFormProps,
        };
    }
    pub mod matrix {
        pub use crate::compat::hypotheses::{MatrixTable, MatrixTableProps};
    }
    pub mod predictions {
        pub use crate::compat::hypotheses::{
            PredictionList, PredictionListProps, ScoreForm, ScoreFormProps,
        };
        pub use crate::features::hypotheses::predictions::{
            Expected, ExpectedProps, prediction_page, prediction_view, score_badge as score_words,
        };
    }
}

fn to_cards(rows: &[HypothesisRow]) -> Vec<HypothesisCard> {
    let mut cards: Vec<_> = rows.iter().cloned().map(HypothesisCard::from).collect();
    cards.sort_by_key(|card| card.status);
    cards
}

pub fn hypothesis_view(row: HypothesisRow, chips: Signal<Chips>) -> AnyView {
    render_details(&row.into(), &Default::default(), chips, false)
}

fn render_list(
    page: Memo<HypothesesPage>,
    select: fn(&HypothesesPage) -> &Vec<HypothesisRow>,
) -> AnyView {
    let context = expect_context::<StreamContext>();
    let render = move |card: HypothesisCard| {
        let (id, review) = (card.row.id.to_string(), HypothesisReview::default());
        let details = render_details(&card, &review, context.chips, !context.reads_only.get());
        view! { <article class="card-body stack" id=id>{details}</article> }
    };
    let rows = move || to_cards(select(&page.read())).into_iter().map(render).collect_view();
    rows.into_any()
}

#[component]
pub fn Next(page: Memo<HypothesesPage>) -> impl IntoView {
    let chips = Signal::derive(move || page.get().chips);
    move || page.get().next.map(|next| next_view(next, chips))
}

#[component]
pub fn Rows(page: Memo<HypothesesPage>, streams: Memo<Vec<(StreamKey, String)>>) -> impl IntoView {
    let _ = streams;
    render_list(page, |page| &page.rows)
}

#[component]
pub fn Hunches(
    page: Memo<HypothesesPage>,
    streams: Memo<Vec<(StreamKey, String)>>,
) -> impl IntoView {
    let _ = streams;
    render_list(page, |page| &page.hunches)
}

#[component]
pub fn MatrixTable(
    context: PageContext,
    page: Memo<HypothesesPage>,
    first: Matrix,
) -> impl IntoView {
    let cards = Memo::new(move |_| to_cards(&page.read().rows));
    view! { <EvidenceMatrix context cards initial=first/> }
}

#[component]
pub fn PredictionList(
    page: Memo<HypothesesPage>,
    streams: Memo<Vec<(StreamKey, String)>>,
) -> impl IntoView {
    let _ = streams;
    view! { <Predictions page/> }
}

#[component]
pub fn ScoreForm(id: PredictionId, evidence: String) -> impl IntoView {
    score_button(id, &evidence)
}

#[component]
pub fn NewHypothesis(streams: Memo<Vec<(StreamKey, String)>>) -> impl IntoView {
    let _ = streams;
    dialog_button("New hypothesis", "button", "new-hypothesis", &[])
}

#[component]
pub fn ProposeForm(
    hunch: Option<HypothesisId>,
    text: String,
    streams: Memo<Vec<(StreamKey, String)>>,
) -> impl IntoView {
    let _ = streams;
    let item = hunch.map(|id| id.to_string()).unwrap_or_default();
    dialog_button("New hypothesis", "button", "new-hypothesis", &[("item", &item), ("text", &text)])
}

#[component]
pub fn RefuterForm(id: HypothesisId, streams: Memo<Vec<(StreamKey, String)>>) -> impl IntoView {
    let _ = streams;
    dialog_button("Add a test", "button", "add-test", &[("item", &id.to_string())])
}

#[component]
pub fn LookForm(question: QuestionId) -> impl IntoView {
    dialog_button("Record result", "button", "answer", &[("item", &question.to_string())])
}

#[component]
pub fn ExpectForm(question: QuestionId) -> impl IntoView {
    dialog_button(
        "Add expected answer",
        "button",
        "expect-answer",
        &[("item", &question.to_string())],
    )
}

#[component]
pub fn RelateForm(id: HypothesisId, others: Vec<HypothesisId>) -> impl IntoView {
    let _ = others;
    dialog_button("Link to another hypothesis", "button", "relate", &[("item", &id.to_string())])
}

#[component]
pub fn CauseForm(id: HypothesisId, others: Vec<HypothesisId>) -> impl IntoView {
    let _ = others;
    dialog_button("Mark as root cause", "button", "root-cause", &[("item", &id.to_string())])
}

#[component]
pub fn DemoteForm(id: HypothesisId) -> impl IntoView {
    dialog_button("Mark as trigger only", "button", "demote", &[("item", &id.to_string())])
}

/// Its findings and steps appear once the browser has loaded the incident.
pub fn hypothesis_page(page: HypothesisPage, context: StreamContext) -> AnyView {
    render_hypothesis_page(page, HypothesisReview::default(), context)
}
