//! One line under the head: what needs the reader. It counts in the tab title, and is a notification where the browser may show one.

use crate::format::count;
use crate::glue::{self, storage};
use crate::layout::frame::PageContext;
use crate::layout::header::others_of;
use crate::layout::shortcuts::open_fold;
use crate::live::Live;
use crate::ui::chip::chip_list;
use ledger::id::{AnyId, QuestionId};
use ledger::view::chip::Chips;
use leptos::prelude::*;
use std::collections::BTreeSet;

/// What needs the one who looks.
#[component]
pub fn Needs(
    /// The page.
    page: PageContext,
) -> impl IntoView {
    let needs = Memo::new(move |_| page.header.with(|header| header.needs_you.clone()));
    let chips = Signal::stored(Chips::new());
    let may_notify = RwSignal::new(Some(false));

    Effect::new(move |_| may_notify.set(glue::may_notify()));
    // Only what came while the page was open is new.
    let past = use_context::<Live>().unwrap_or_default().past;
    Effect::new(move |known: Option<Option<(BTreeSet<QuestionId>, usize)>>| {
        let needs = needs.get();
        let known = known.flatten();
        if past.is_on() {
            // What waited then is no news.
            return known;
        }
        let questions: BTreeSet<QuestionId> = needs.questions.iter().copied().collect();
        let (seq, title) = page.header.with_untracked(|header| (header.seq, header.title.clone()));
        // A tab that catches up meets what another one has told.
        let told = format!("inquest:told:{}", page.slug());
        let is_news = storage::read(&told)
            .and_then(|told| told.parse().ok())
            .is_none_or(|told: u64| told < seq);
        if let Some((before, fallen)) = known.filter(|_| is_news) {
            storage::write(&told, &seq.to_string());
            for question in questions.difference(&before) {
                glue::notify(&format!("New question {question}: {title}"));
            }
            if fallen < needs.fallen.len() {
                glue::notify(&format!("A claim you rely on fell: {title}"));
            }
        }
        Some((questions, needs.fallen.len()))
    });
    let ask = move |_| glue::ask_to_notify(move |answer| may_notify.set(answer));
    let part = move |ids: Vec<AnyId>, one: &str, many: &str| {
        (!ids.is_empty()).then(|| {
            let words = count(ids.len(), one, many);
            view! { <span>{words} " " {chip_list(ids, chips)}</span> }
        })
    };
    // Whoever weighs the answers should not pick the readings once there is somebody else to pick them.
    let crowded = Memo::new(move |_| {
        page.header
            .with(|header| header.solo && header.me.coordinates && !others_of(header).is_empty())
    });
    let line = move || {
        let needs = needs.get();
        let nothing = needs.questions.is_empty()
            && needs.fallen.is_empty()
            && needs.conflicts.is_empty()
            && !crowded.get();
        (!nothing).then(|| {
            view! {
                <p class="needs">
                    <b>"Needs you"</b>
                    {part(needs.questions.iter().copied().map(AnyId::from).collect(), "new question", "new questions")}
                    {part(needs.fallen, "of your texts rests on a fallen claim", "of your texts rest on fallen claims")}
                    {crowded
                        .get()
                        .then(|| {
                            view! {
                                <span>
                                    "You are no longer alone "
                                    <button type="button" class="bare" on:click=|_| open_fold("details.course", "select[name=streams_to]")>
                                        "Split the work"
                                    </button>
                                </span>
                            }
                        })}
                    {part(needs.conflicts.iter().copied().map(AnyId::from).collect(), "paragraph in conflict", "paragraphs in conflict")}
                    {move || {
                        may_notify
                            .get()
                            .is_none()
                            .then(|| {
                                view! {
                                    <button type="button" class="bare" on:click=ask>
                                        "Notify me when this tab is hidden"
                                    </button>
                                }
                            })
                    }}
                </p>
            }
        })
    };
    view! { <div role="status">{line}</div> }
}
