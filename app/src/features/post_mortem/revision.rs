//! Tells a page that the server draws when to ask for a new drawing.

use crate::live::Live;
use crate::ui::reactive::effect;
use ledger::id::Slug;
use leptos::prelude::*;

/// A value that changes whenever the drawing may have changed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Revision {
    pub seq: u64,
    /// Counted only at an earlier time, where a redaction leaves `seq` as it is.
    redactions: usize,
}

impl Revision {
    /// `seq` is the last event of the first drawing.
    pub(super) fn new(seq: u64) -> Self {
        Self { seq, redactions: 0 }
    }
}

/// Keeps `revision` current. Call it after `reloading`, which misses a change that precedes its start.
pub(super) fn follow_revision(live: Live, slug: Slug, revision: RwSignal<Revision>) {
    // Unlike a memo, this also notices an event that arrived while the page was loading.
    effect(move |_| {
        let shown = find_revision(live, &slug);
        if let Some(shown) = shown.filter(|shown| *shown != revision.get_untracked()) {
            revision.set(shown);
        }
    });
}

/// `None` until the state at the displayed time has loaded.
fn find_revision(live: Live, slug: &Slug) -> Option<Revision> {
    let seq = live.with_displayed(|incident| {
        Some(incident.filter(|incident| incident.slug == *slug)?.state.seq)
    })?;
    let redactions = match live.room.read().as_ref() {
        Some(current) if live.past.is_on() => current.state.redactions.len(),
        _ => 0,
    };
    Some(Revision { seq, redactions })
}
