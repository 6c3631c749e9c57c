//! Shows the lines about the scope that the server has drawn, and keeps them current.

use crate::api::scope::{ChangeScope, load_scope_lines};
use crate::features::charts::refresh::{keep_current, poll};
use crate::live::Live;
use crate::markup::fragments::ScopeLines;
use crate::ui::page::PageContext;
use crate::ui::reactive::effect;
use crate::ui::submission::submit_with_toast;
use crate::ui::toast::Toasts;
use leptos::prelude::*;
use server_fn::ServerFn;
use std::time::Duration;

/// No event says that the counts have arrived. A poll sends nothing to a source.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// `initial` shows the incident at `seq`. An incident without a live source has no lines to follow.
pub(crate) fn follow_scope(
    page: PageContext,
    initial: ScopeLines,
    seq: u64,
) -> Option<RwSignal<ScopeLines>> {
    if initial.sentence.is_empty() {
        return None;
    }
    let lines = RwSignal::new(initial);
    let is_stale = keep_current(lines, seq, move |at| load_scope_lines(page.slug(), at));
    let live = use_context::<Live>().unwrap_or_default();
    // The scope and the status of the first look are attributes of the incident.
    effect(move |previous: Option<_>| {
        let latest = live.with_displayed(|incident| {
            incident?.state.attributes.iter().map(|(_, value)| value.stamp.seq).max()
        });
        let inputs = (latest.filter(|latest| *latest > seq), live.past.at.get(), page.can_write());
        if previous.is_some_and(|previous| previous != inputs) {
            is_stale.set(true);
        }
        inputs
    });
    let interval =
        move |lines: &ScopeLines| (lines.is_counting || lines.is_scanning).then_some(POLL_INTERVAL);
    poll(is_stale, Memo::new(move |_| lines.with(interval)));
    Some(lines)
}

/// Each part is drawn again only if it has changed, so that a reload leaves the focus where it is.
pub(crate) fn render_scope(lines: RwSignal<ScopeLines>) -> AnyView {
    let select = |part: fn(&ScopeLines) -> Option<&String>| {
        Memo::new(move |shown: Option<&String>| {
            part(&lines.read()).or(shown).cloned().unwrap_or_default()
        })
    };
    let sentence = select(|lines| Some(&lines.sentence));
    let controls = select(|lines| Some(&lines.controls));
    let elsewhere = select(|lines| (!lines.is_counting).then_some(&lines.elsewhere));
    let toasts = Toasts::current();
    let submit = move |event| submit_with_toast(ChangeScope::url(), &event, toasts);
    view! {
        <section class="scope-lines" aria-label="Scope" on:submit=submit>
            <div class="scope-sentence" aria-live="polite" inner_html=sentence></div>
            <div class="scope-controls" inner_html=controls></div>
            <div class="scope-elsewhere" inner_html=elsewhere></div>
        </section>
    }
    .into_any()
}
