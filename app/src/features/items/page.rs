//! The permanent page of any id: `/i/<slug>/E-17`.

use crate::api::read;
use crate::features::actions::item::action_page;
use crate::features::evidence::page::EvidenceRecord;
use crate::features::evidence::result::{AnswerMap, Answers, read_answers};
use crate::features::findings::contradictions::contradiction_page;
use crate::features::hypotheses::list::hypothesis_page;
use crate::features::hypotheses::predictions::prediction_page;
use crate::features::items::details::{
    finding_page, moment_page, paragraph_page, question_page, retraction_page,
};
use crate::features::post_mortem::editor::follow_up_page;
use crate::features::questions::forms::QuestionForms;
use crate::layout::frame::{PageContext, Tab, in_frame, use_slug};
use crate::live::{Live, live_view};
use crate::panels::effect::{MoveMap, Moves, read_moves};
use crate::ui::asof::{NotYet, fetched_time};
use crate::ui::stream_context::Desk;
use api::error::ApiError;
use api::records::Page;
use evidence::time::Micros;
use ledger::id::{AnyId, Slug, StreamKey};
use ledger::view::chip::Chips;
use ledger::view::item::ItemPage;
use ledger::view::parts::ResultKind;
use leptos::prelude::*;
use leptos_router::hooks::{use_params_map, use_query_map};

/// The permanent page of any id. A text that is no id answers as a thing that is not there.
#[component]
pub fn ThingPageView() -> impl IntoView {
    let slug = use_slug();
    let params = use_params_map();
    let id = Memo::new(move |_| params.read().get("id").unwrap_or_default());
    let query = use_query_map();
    let page = Resource::new_serde_wb(
        move || (slug.get(), id.get()),
        move |(slug, id)| load(slug, id, fetched_time(query)),
    );
    in_frame(page, move || Tab::Other(id.get()), thing)
}

async fn load(
    slug: Slug,
    id: String,
    at: Option<Micros>,
) -> Result<Page<(ItemPage, AnswerMap, MoveMap)>, ApiError> {
    let id: AnyId = id.parse().map_err(|_| ApiError::Missing)?;
    let Page { frame, view } = read::thing(slug.clone(), id, at).await?;
    let answered = match &view {
        ItemPage::Evidence(page)
            if !matches!(page.shown.sign, ResultKind::Pending | ResultKind::Ended { .. }) =>
        {
            vec![page.id]
        }
        _ => Vec::new(),
    };
    let answers = read_answers(&slug, answered).await;
    let moves = if let ItemPage::Action(page) = &view {
        read_moves(&slug, page).await
    } else {
        MoveMap::new()
    };
    Ok(Page { frame, view: (view, answers, moves) })
}

fn thing(context: PageContext, (first, answers, moves): (ItemPage, AnswerMap, MoveMap)) -> AnyView {
    let id = id_of(&first);
    let stream = stream_of(&first);
    let recorded = recorded_at(&first);
    let past = use_context::<Live>().unwrap_or_default().past;
    let absent = Signal::derive(move || past.at.get().is_some_and(|at| at < recorded));
    let not_yet = view! { <NotYet what=id.to_string() absent/> };
    let me = context.me();
    let page = live_view(first.clone(), move |room| {
        ledger::view::item::item_page(&room.state, &room.names, &me, id)
    });
    let chips = Signal::from(Memo::new(move |_| page.with(|page| chips_of(page).clone())));
    let desk = Desk::new(context, stream, chips);
    provide_context(desk);
    provide_context(Answers(StoredValue::new(answers)));
    provide_context(Moves(StoredValue::new(moves)));
    if let ItemPage::Evidence(first) = first {
        // The kind of a thing never changes: only the part that is computed anew has to be looked at.
        let record = Memo::new(move |_| {
            page.with(|page| match page {
                ItemPage::Evidence(record) => (**record).clone(),
                _ => (*first).clone(),
            })
        });
        return view! { {not_yet} <EvidenceRecord record/> }.into_any();
    }
    // Noting a time on a chart beside an action changes who cites that reading: no reason to make the page, and its form, anew.
    let shown = Memo::new(move |_| {
        let mut page = page.get();
        if let ItemPage::Action(page) = &mut page {
            page.chips = Chips::default();
        }
        page
    });
    // Beside what is made anew with every answer: what is chosen in them stays.
    let forms = if let AnyId::QuestionId(id) = id {
        let row = Memo::new(move |_| {
            page.with(|page| match page {
                ItemPage::Question(page) => Some(page.row.clone()),
                _ => None,
            })
        });
        Some(view! { <QuestionForms id row/> })
    } else {
        None
    };
    view! {
        {not_yet}
        <main id="main" class="page thing" tabindex="-1">
            {move || match shown.get() {
                ItemPage::Evidence(_) => ().into_any(),
                ItemPage::Question(page) => question_page(*page, desk),
                ItemPage::Finding(page) => finding_page(*page, desk),
                ItemPage::Hypothesis(page) => hypothesis_page(*page, desk),
                ItemPage::Retraction(page) => retraction_page(*page, desk),
                ItemPage::Paragraph(page) => paragraph_page(*page, desk),
                ItemPage::Moment(page) => moment_page(*page, desk),
                ItemPage::Action(page) => action_page(*page, desk),
                ItemPage::Prediction(page) => prediction_page(*page, desk),
                ItemPage::Contradiction(page) => contradiction_page(*page, desk),
                ItemPage::FollowUp(page) => follow_up_page(*page, chips, !desk.reads_only.get()),
            }}
            {forms}
        </main>
    }
    .into_any()
}

fn id_of(page: &ItemPage) -> AnyId {
    match page {
        ItemPage::Evidence(page) => page.id.into(),
        ItemPage::Question(page) => page.row.id.into(),
        ItemPage::Finding(page) => page.finding.id.into(),
        ItemPage::Hypothesis(page) => page.row.id.into(),
        ItemPage::Retraction(page) => page.row.id.into(),
        ItemPage::Paragraph(page) => page.entry.id,
        ItemPage::Moment(page) => page.moment.id.into(),
        ItemPage::Action(page) => page.row.id.into(),
        ItemPage::Prediction(page) => page.row.id.into(),
        ItemPage::Contradiction(page) => page.row.id.into(),
        ItemPage::FollowUp(page) => page.row.id.into(),
    }
}

fn recorded_at(page: &ItemPage) -> Micros {
    match page {
        ItemPage::Evidence(page) => page.recorded.at,
        ItemPage::Question(page) => page.row.asked.at,
        ItemPage::Finding(page) => page.finding.at,
        ItemPage::Hypothesis(page) => page.row.noted,
        ItemPage::Retraction(page) => page.row.at,
        ItemPage::Paragraph(page) => page.entry.at,
        ItemPage::Moment(page) => page.moment.recorded.at,
        ItemPage::Action(page) => page.row.proposed.at,
        ItemPage::Prediction(page) => page.row.sealed,
        ItemPage::Contradiction(page) => page.row.noted,
        ItemPage::FollowUp(page) => page.row.recorded.at,
    }
}

/// The stream a thing belongs to; empty for what belongs to none.
fn stream_of(page: &ItemPage) -> StreamKey {
    let none = || StreamKey(String::new());
    match page {
        ItemPage::Evidence(page) => page.stream.key.clone(),
        ItemPage::Question(page) => page.row.stream.key.clone(),
        ItemPage::Finding(page) => page.finding.stream.key.clone(),
        ItemPage::Moment(page) => {
            page.moment.stream.as_ref().map_or_else(none, |stream| stream.key.clone())
        }
        ItemPage::Retraction(page) => {
            page.row.stream.as_ref().map_or_else(none, |stream| stream.key.clone())
        }
        ItemPage::Prediction(page) => page.row.stream.key.clone(),
        ItemPage::Paragraph(_)
        | ItemPage::Hypothesis(_)
        | ItemPage::Contradiction(_)
        | ItemPage::Action(_)
        | ItemPage::FollowUp(_) => none(),
    }
}

fn chips_of(page: &ItemPage) -> &Chips {
    match page {
        ItemPage::Evidence(page) => &page.chips,
        ItemPage::Question(page) => &page.chips,
        ItemPage::Finding(page) => &page.chips,
        ItemPage::Hypothesis(page) => &page.chips,
        ItemPage::Retraction(page) => &page.chips,
        ItemPage::Paragraph(page) => &page.chips,
        ItemPage::Moment(page) => &page.chips,
        ItemPage::Action(page) => &page.chips,
        ItemPage::Prediction(page) => &page.chips,
        ItemPage::Contradiction(page) => &page.chips,
        ItemPage::FollowUp(page) => &page.chips,
    }
}
