//! The content that an item's page and drawer share.

use super::comments::CommentThread;
use super::note::render_note;
use super::question::render_question_page;
use crate::api::streams::ItemData;
use crate::features::actions::item::action_page;
use crate::features::evidence::page::EvidenceDetails;
use crate::features::findings::contradictions::render_contradiction_page;
use crate::features::findings::details::render_finding_page;
use crate::features::findings::retractions::render_retraction_page;
use crate::features::hypotheses::details::render_hypothesis_page;
use crate::features::hypotheses::predictions::prediction_page;
use crate::features::post_mortem::follow_ups::follow_up_page;
use crate::features::timeline::item::entry_page;
use crate::live::live_view;
use crate::ui::page::PageContext;
use crate::ui::stream_context::StreamContext;
use ledger::id::{AnyId, StreamKey};
use leptos::prelude::*;
use views::chip::Chips;
use views::item::ItemPage;

#[component]
pub(super) fn ItemBody(page: PageContext, initial: ItemData) -> impl IntoView {
    let (id, viewer, first) = (initial.id, page.me(), initial.page.clone());
    let item = live_view(initial, move |incident| {
        ItemData::build(&incident.state, &incident.names, &viewer, id)
    });
    let content = Memo::new(move |_| item.read().page.clone());
    let chips = Memo::new(move |_| chips_of(&content.read()).clone());
    let context = StreamContext::new(page, stream_of(&first), chips.into());
    provide_context(context);
    let comments = view! {
        <CommentThread
            id
            comments=Memo::new(move |_| item.read().discussion.comments.clone())
            chips=Memo::new(move |_| item.read().discussion.chips.clone())
            can_write=Memo::new(move |_| page.can_write())
        />
    };
    let title = Memo::new(move |_| item.read().title.clone());
    if let ItemPage::Evidence(first) = first {
        let record = Memo::new(move |_| match content.get() {
            ItemPage::Evidence(record) => *record,
            _ => (*first).clone(),
        });
        let (links, comments) =
            (Signal::derive(move || item.read().links.clone()), comments.into_any());
        let is_simulated = item.read_untracked().is_simulated;
        return view! { <EvidenceDetails record title links is_simulated comments/> }.into_any();
    }
    let body = move || match content.get() {
        ItemPage::Evidence(_) => ().into_any(),
        ItemPage::Question(item) => render_question_page(*item, context),
        ItemPage::Finding(item) => render_finding_page(*item, context),
        ItemPage::Retraction(item) => render_retraction_page(*item, context),
        ItemPage::Contradiction(item) => render_contradiction_page(*item, context),
        ItemPage::Paragraph(item) => render_note(*item, context.chips),
        ItemPage::FollowUp(item) => follow_up_page(*item, context.chips, page.can_write()),
        ItemPage::Hypothesis(hypothesis) => {
            let review = item.read_untracked().review.clone().unwrap_or_default();
            render_hypothesis_page(*hypothesis, review, context)
        }
        ItemPage::Action(item) => action_page(*item, context),
        ItemPage::Prediction(item) => prediction_page(*item, context),
        ItemPage::Moment(item) => entry_page(*item, context),
    };
    // Hypotheses and actions show their own titles.
    let has_heading = matches!(id, AnyId::FindingId(_) | AnyId::MomentId(_));
    let heading = move || {
        let title = title.get();
        (has_heading && !title.is_empty()).then(|| view! { <h2>{title}</h2> })
    };
    view! {
        <div class="card item-card">
            <div class="card-body stack loose">{heading} {body} {comments}</div>
        </div>
    }
    .into_any()
}

/// An empty key if the item belongs to no stream.
fn stream_of(page: &ItemPage) -> StreamKey {
    let stream = match page {
        ItemPage::Evidence(page) => Some(&page.stream),
        ItemPage::Question(page) => Some(&page.row.stream),
        ItemPage::Finding(page) => Some(&page.finding.stream),
        ItemPage::Prediction(page) => Some(&page.row.stream),
        ItemPage::Moment(page) => page.moment.stream.as_ref(),
        ItemPage::Retraction(page) => page.row.stream.as_ref(),
        _ => None,
    };
    stream.map_or_else(|| StreamKey(String::new()), |stream| stream.key.clone())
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
