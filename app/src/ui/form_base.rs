//! The revision of the incident that a form shows. The server refuses a save that would replace a
//! later change.

use super::page::PageContext;
use leptos::prelude::*;
use leptos::tachys::reactive_graph::OwnedView;
use service_types::error::ApiError;

/// Provided as context to the forms that can replace a value. Every dialog of an incident has one.
#[derive(Clone)]
pub(crate) struct FormBase {
    /// The sequence number of the last event that the form reflects.
    pub(crate) seq: Signal<u64>,
    /// The query string of the form's dialog. A draft is merged only into the dialog that it came from.
    pub(crate) dialog: Option<String>,
    /// The form reports here that its save was outdated, and its dialog is then built again.
    pub(crate) conflict: RwSignal<Option<ApiError>>,
}

impl FormBase {
    pub(crate) fn at(seq: Signal<u64>) -> Self {
        Self { seq, dialog: None, conflict: RwSignal::new(None) }
    }

    /// For a form whose content follows live updates.
    pub(crate) fn following(page: PageContext) -> Self {
        Self::at(Signal::derive(move || page.header.read().seq))
    }

    /// For a form that is never built again. Its base moves on once a refusal has named the change.
    pub(crate) fn until_conflict(page: PageContext) -> Self {
        let conflict = RwSignal::new(None);
        let seq = Memo::new(move |_| conflict.with(|_| page.header.read_untracked().seq));
        Self { seq: seq.into(), dialog: None, conflict }
    }

    /// Applies to the forms that `render` builds, and to no others.
    pub(crate) fn provide(self, render: impl FnOnce() -> AnyView) -> AnyView {
        let owner = Owner::new();
        let view = owner.with(|| {
            provide_context(self);
            render()
        });
        OwnedView::new_with_owner(view, owner).into_any()
    }
}

/// Says how many redactions the form's page has seen. The server refuses the form after another one,
/// and the form's draft keeps the number. Nothing outside an incident.
pub(crate) fn render_redaction_count() -> Option<AnyView> {
    let page = use_context::<PageContext>()?;
    // A redaction reloads the page, so only the page of an earlier time can learn of one otherwise.
    let loaded = page
        .frame
        .with_value(|frame| frame.as_of.is_none().then_some(frame.header.redactions.len()));
    let count = move || loaded.unwrap_or_else(|| page.header.read().redactions.len()).to_string();
    Some(view! { <input type="hidden" name="redactions" value=count/> }.into_any())
}
