//! Keeps the lines about the scope current, without loading the leads again.

use crate::api::scope::load_scope_lines;
use crate::features::charts::refresh::{keep_current, poll};
use crate::features::scope::lines::render_scope_lines;
use crate::live::Live;
use crate::markup::fragments::ScopeLines;
use crate::ui::page::PageContext;
use crate::ui::reactive::effect;
use leptos::prelude::*;
use std::time::Duration;

/// No event says that the counts have arrived. A poll sends nothing to a source.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// An incident without a live source has no lines.
pub(super) fn render_scope(page: PageContext, initial: ScopeLines) -> Option<AnyView> {
    if initial.sentence.is_empty() {
        return None;
    }
    let seq = page.frame.read_value().seq;
    let lines = RwSignal::new(initial);
    let is_stale = keep_current(lines, seq, move |at| load_scope_lines(page.slug(), at));
    let live = use_context::<Live>().unwrap_or_default();
    // The scope and the status of the first look are fields of the incident.
    effect(move |previous: Option<_>| {
        let latest = live.with_displayed(|incident| {
            incident?.state.field_writes.of_incident().map(|write| write.stamp.seq).max()
        });
        let inputs = (latest.filter(|latest| *latest > seq), live.past.at.get(), page.can_write());
        if previous.is_some_and(|previous| previous != inputs) {
            is_stale.set(true);
        }
        inputs
    });
    poll(is_stale, Memo::new(move |_| lines.read().is_pending.then_some(POLL_INTERVAL)));
    let select = |part: fn(&ScopeLines) -> &str| Memo::new(move |_| part(&lines.read()).to_owned());
    Some(render_scope_lines(
        select(|lines| lines.sentence.as_str()),
        select(|lines| lines.controls.as_str()),
        select(|lines| lines.elsewhere.as_str()),
    ))
}
