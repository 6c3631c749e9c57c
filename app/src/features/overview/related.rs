//! The other incidents that may be the same outage, and those that alerts have moved to or from.

use crate::api::related::load_related;
use crate::features::charts::refresh::{keep_current, poll};
use crate::live::Live;
use crate::markup::fragments::RelatedScreen;
use crate::ui::page::PageContext;
use crate::ui::reactive::effect;
use crate::ui::status::{Tone, notice};
use leptos::prelude::*;
use std::time::Duration;

/// Another incident opens or ends without an event in this one.
const POLL_INTERVAL: Duration = Duration::from_secs(10);

/// `initial` shows the incident at `seq`.
pub(super) fn follow_related(
    page: PageContext,
    initial: RelatedScreen,
    seq: u64,
) -> Memo<RelatedScreen> {
    let loaded = RwSignal::new(initial);
    let is_stale = keep_current(loaded, seq, move |at| {
        let slug = page.slug();
        async move {
            // Other incidents are known only as they are now, so an earlier time needs no request.
            if at.is_some() { Ok(RelatedScreen::default()) } else { load_related(slug, None).await }
        }
    });
    let live = use_context::<Live>().unwrap_or_default();
    let inputs = Memo::new(move |_| {
        let moved_seq = live
            .with_displayed(|incident| Some(incident?.state.alerts.transfers.as_ref()?.stamp.seq));
        let header = page.header.read();
        let status = (header.state, header.closed.is_some(), live.past.at.get());
        (header.onset, status, moved_seq.filter(|latest| *latest > seq))
    });
    effect(move |previous: Option<()>| {
        inputs.with(|_| ());
        if previous.is_some() {
            is_stale.set(true);
        }
    });
    poll(is_stale, Memo::new(move |_| loaded.read().may_change.then_some(POLL_INTERVAL)));
    Memo::new(move |_| loaded.get())
}

pub(super) fn render_merge_notice(related: &RelatedScreen) -> Option<AnyView> {
    let text = related.notice.as_str().to_owned();
    (!text.is_empty()).then(|| notice(Tone::Info, view! { <span inner_html=text></span> }))
}

pub(super) fn render_related(related: &RelatedScreen) -> Option<AnyView> {
    let list = Some(related.list.as_str().to_owned()).filter(|list| !list.is_empty())?;
    let card = view! {
        <section class="card overview-related" aria-label="Related">
            <header class="card-header"><h2>"Related"</h2></header>
            <ul inner_html=list></ul>
        </section>
    };
    Some(card.into_any())
}
