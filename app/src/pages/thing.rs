//! The permanent page of any id: `/i/<slug>/E-17`.

use crate::api::read;
use crate::live::{Live, live_view};
use crate::panels::actions::action_page;
use crate::panels::contradictions::contradiction_page;
use crate::panels::desk::Desk;
use crate::panels::effect::{MoveMap, Moves, read_moves};
use crate::panels::evidence::EvidenceRecord;
use crate::panels::hypotheses::hypothesis_page;
use crate::panels::papers::follow_up_page;
use crate::panels::predictions::prediction_page;
use crate::panels::question_forms::QuestionForms;
use crate::panels::result::{AnswerMap, Answers, read_answers};
use crate::panels::things::{finding_page, moment_page, paragraph_page, question_page, retraction_page};
use crate::ui::asof::{NotYet, fetched_time};
use crate::ui::frame::{PageContext, Tab, in_frame, use_slug};
use api::error::ApiError;
use api::records::Page;
use evidence::time::Micros;
use ledger::id::{AnyId, Slug, StreamKey};
use ledger::view::chip::Chips;
use ledger::view::parts::Sign;
use ledger::view::thing::ThingPage;
use leptos::prelude::*;
use leptos_router::hooks::{use_params_map, use_query_map};

/// The permanent page of any id. A text that is no id answers as a thing that is not there.
#[component]
pub fn ThingPageView() -> impl IntoView {
    let slug = use_slug();
    let params = use_params_map();
    let id = Memo::new(move |_| params.read().get("id").unwrap_or_default());
    let query = use_query_map();
    let page = Resource::new_serde_wb(move || (slug.get(), id.get()), move |(slug, id)| load(slug, id, fetched_time(query)));
    in_frame(page, move || Tab::Other(id.get()), thing)
}

async fn load(slug: Slug, id: String, at: Option<Micros>) -> Result<Page<(ThingPage, AnswerMap, MoveMap)>, ApiError> {
    let id: AnyId = id.parse().map_err(|_| ApiError::Missing)?;
    let Page { frame, view } = read::thing(slug.clone(), id, at).await?;
    let answered = match &view {
        ThingPage::Evidence(page) if !matches!(page.shown.sign, Sign::Pending | Sign::Ended { .. }) => vec![page.id],
        _ => Vec::new(),
    };
    let answers = read_answers(&slug, answered).await;
    let moves = if let ThingPage::Action(page) = &view { read_moves(&slug, page).await } else { MoveMap::new() };
    Ok(Page { frame, view: (view, answers, moves) })
}

fn thing(context: PageContext, (first, answers, moves): (ThingPage, AnswerMap, MoveMap)) -> AnyView {
    let id = id_of(&first);
    let stream = stream_of(&first);
    let recorded = recorded_at(&first);
    let past = use_context::<Live>().unwrap_or_default().past;
    let absent = Signal::derive(move || past.at.get().is_some_and(|at| at < recorded));
    let not_yet = view! { <NotYet what=id.to_string() absent/> };
    let me = context.me();
    let page = live_view(first.clone(), move |room| ledger::view::thing::thing_page(&room.state, &room.names, &me, id));
    let chips = Signal::from(Memo::new(move |_| page.with(|page| chips_of(page).clone())));
    let desk = Desk::new(context, stream, chips);
    provide_context(desk);
    provide_context(Answers(StoredValue::new(answers)));
    provide_context(Moves(StoredValue::new(moves)));
    if let ThingPage::Evidence(first) = first {
        // The kind of a thing never changes: only the part that is computed anew has to be looked at.
        let record = Memo::new(move |_| {
            page.with(|page| match page {
                ThingPage::Evidence(record) => (**record).clone(),
                _ => (*first).clone(),
            })
        });
        return view! { {not_yet} <EvidenceRecord record/> }.into_any();
    }
    // Noting a time on a chart beside an action changes who cites that reading: no reason to make the page, and its form, anew.
    let shown = Memo::new(move |_| {
        let mut page = page.get();
        if let ThingPage::Action(page) = &mut page {
            page.chips = Chips::default();
        }
        page
    });
    // Beside what is made anew with every answer: what is chosen in them stays.
    let forms = if let AnyId::QuestionId(id) = id {
        let row = Memo::new(move |_| {
            page.with(|page| match page {
                ThingPage::Question(page) => Some(page.row.clone()),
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
                ThingPage::Evidence(_) => ().into_any(),
                ThingPage::Question(page) => question_page(*page, desk),
                ThingPage::Finding(page) => finding_page(*page, desk),
                ThingPage::Hypothesis(page) => hypothesis_page(*page, desk),
                ThingPage::Retraction(page) => retraction_page(*page, desk),
                ThingPage::Paragraph(page) => paragraph_page(*page, desk),
                ThingPage::Moment(page) => moment_page(*page, desk),
                ThingPage::Action(page) => action_page(*page, desk),
                ThingPage::Prediction(page) => prediction_page(*page, desk),
                ThingPage::Contradiction(page) => contradiction_page(*page, desk),
                ThingPage::FollowUp(page) => follow_up_page(*page, chips, !desk.reads_only.get()),
            }}
            {forms}
        </main>
    }
    .into_any()
}

fn id_of(page: &ThingPage) -> AnyId {
    match page {
        ThingPage::Evidence(page) => page.id.into(),
        ThingPage::Question(page) => page.row.id.into(),
        ThingPage::Finding(page) => page.finding.id.into(),
        ThingPage::Hypothesis(page) => page.row.id.into(),
        ThingPage::Retraction(page) => page.row.id.into(),
        ThingPage::Paragraph(page) => page.entry.id,
        ThingPage::Moment(page) => page.moment.id.into(),
        ThingPage::Action(page) => page.row.id.into(),
        ThingPage::Prediction(page) => page.row.id.into(),
        ThingPage::Contradiction(page) => page.row.id.into(),
        ThingPage::FollowUp(page) => page.row.id.into(),
    }
}

fn recorded_at(page: &ThingPage) -> Micros {
    match page {
        ThingPage::Evidence(page) => page.recorded.at,
        ThingPage::Question(page) => page.row.asked.at,
        ThingPage::Finding(page) => page.finding.at,
        ThingPage::Hypothesis(page) => page.row.noted,
        ThingPage::Retraction(page) => page.row.at,
        ThingPage::Paragraph(page) => page.entry.at,
        ThingPage::Moment(page) => page.moment.recorded.at,
        ThingPage::Action(page) => page.row.proposed.at,
        ThingPage::Prediction(page) => page.row.sealed,
        ThingPage::Contradiction(page) => page.row.noted,
        ThingPage::FollowUp(page) => page.row.recorded.at,
    }
}

/// The stream a thing belongs to; empty for what belongs to none.
fn stream_of(page: &ThingPage) -> StreamKey {
    let none = || StreamKey(String::new());
    match page {
        ThingPage::Evidence(page) => page.stream.key.clone(),
        ThingPage::Question(page) => page.row.stream.key.clone(),
        ThingPage::Finding(page) => page.finding.stream.key.clone(),
        ThingPage::Moment(page) => page.moment.stream.as_ref().map_or_else(none, |stream| stream.key.clone()),
        ThingPage::Retraction(page) => page.row.stream.as_ref().map_or_else(none, |stream| stream.key.clone()),
        ThingPage::Prediction(page) => page.row.stream.key.clone(),
        ThingPage::Paragraph(_)
        | ThingPage::Hypothesis(_)
        | ThingPage::Contradiction(_)
        | ThingPage::Action(_)
        | ThingPage::FollowUp(_) => none(),
    }
}

fn chips_of(page: &ThingPage) -> &Chips {
    match page {
        ThingPage::Evidence(page) => &page.chips,
        ThingPage::Question(page) => &page.chips,
        ThingPage::Finding(page) => &page.chips,
        ThingPage::Hypothesis(page) => &page.chips,
        ThingPage::Retraction(page) => &page.chips,
        ThingPage::Paragraph(page) => &page.chips,
        ThingPage::Moment(page) => &page.chips,
        ThingPage::Action(page) => &page.chips,
        ThingPage::Prediction(page) => &page.chips,
        ThingPage::Contradiction(page) => &page.chips,
        ThingPage::FollowUp(page) => &page.chips,
    }
}
