//! Keeps the card "Leadership per broker" current. The server draws it.

use super::title::render_title;
use crate::api::kafka_readings::load_leaders_card;
use crate::features::charts::refresh::{PRESENT_INTERVAL, keep_current, poll, reload_with_status};
use crate::live::Live;
use crate::markup::fragments::{CURRENT_SECS, LeadersCard};
use crate::ui::page::PageContext;
use crate::ui::time::use_clock;
use ledger::rules::shows_kafka_views;
use leptos::prelude::*;

const TITLE: &str = "Leadership per broker";

/// `initial` shows the incident at `seq`.
pub(super) fn follow_leaders(
    page: PageContext,
    initial: LeadersCard,
    seq: u64,
) -> RwSignal<LeadersCard> {
    let card = RwSignal::new(initial);
    let live = use_context::<Live>().unwrap_or_default();
    let is_stale = keep_current(card, seq, move |at| {
        // Looking back reloads at every step, which is in vain for an incident without Kafka.
        let has_no_card = at.is_some()
            && live.with_displayed(|past| past.is_some_and(|past| !shows_kafka_views(&past.state)));
        let slug = page.slug();
        async move {
            if has_no_card { Ok(LeadersCard::default()) } else { load_leaders_card(slug, at).await }
        }
    });
    reload_with_status(page, is_stale);
    poll(is_stale, Memo::new(move |_| card.read().is_followed.then_some(PRESENT_INTERVAL)));
    card
}

/// The link is outside the drawn markup, so that it keeps the focus when a reading arrives.
pub(super) fn render_leaders(page: PageContext, card: RwSignal<LeadersCard>) -> AnyView {
    let clock = use_clock();
    let is_late =
        move || card.read().live_at.is_some_and(|at| at.plus_secs(CURRENT_SECS) < clock.get());
    view! {
        <section class="card overview-leaders" class:late=is_late aria-label=TITLE>
            {render_title(page, TITLE, "leadership")}
            <div inner_html=move || card.read().html.as_str().to_owned()></div>
        </section>
    }
    .into_any()
}
