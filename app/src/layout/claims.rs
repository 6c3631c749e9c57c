//! What the frame knows about claims, such as who recorded a finding, so that every list can say so.

use super::navigation::Navigation;
use ledger::id::FindingId;
use leptos::prelude::*;
use views::claim_context::{Author, ClaimContext};

/// Reads the frame's data about claims, and follows live updates.
#[derive(Clone, Copy)]
pub(crate) struct PageClaims(Option<Memo<Navigation>>);

impl PageClaims {
    pub(crate) fn current() -> Self {
        Self(use_context())
    }

    /// `None` outside an incident.
    pub(crate) fn read<T>(self, read: impl FnOnce(&ClaimContext) -> T) -> Option<T> {
        Some(read(&self.0?.try_read()?.claims))
    }
}

/// The author's name, for a place that already shows the stream.
pub(crate) fn render_author(id: FindingId) -> AnyView {
    render(id, |author| author.name.clone())
}

/// The author's name and the stream.
pub(crate) fn render_origin(id: FindingId) -> AnyView {
    render(id, |author| format!("{} · {}", author.name, author.stream))
}

fn render(id: FindingId, describe: fn(&Author) -> String) -> AnyView {
    let claims = PageClaims::current();
    let text = move || claims.read(|claims| claims.find_author(id).map(describe)).flatten();
    view! { <span class="finding-author">{text}</span> }.into_any()
}
