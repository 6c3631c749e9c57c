//! Brief confirmations at the bottom of the page, or just above the form fields there.

use super::dialog::Overlays;
use super::icon::{Icon, icon};
use super::reactive::effect;
use crate::live::Live;
use ledger::id::{AnyId, Slug};
use leptos::html;
use leptos::prelude::*;
use std::time::Duration;

const DISPLAY_TIME: Duration = Duration::from_secs(8);

/// The current toast. Provided as context.
#[derive(Clone, Copy, Default)]
pub struct Toasts(RwSignal<Option<Toast>>);

#[derive(Clone, Debug, PartialEq, Eq)]
enum Toast {
    Saved(AnyId),
    Confirmation(String),
    /// Stays until dismissed.
    Report(String),
    /// Stays until dismissed.
    Warning(String),
}

impl Toasts {
    pub fn provide() {
        provide_context(Self::default());
    }

    pub(crate) fn current() -> Self {
        use_context().unwrap_or_default()
    }

    pub fn clear(self) {
        self.0.try_set(None);
    }

    pub(crate) fn show(self, text: impl Into<String>) {
        self.0.try_set(Some(Toast::Confirmation(text.into())));
    }

    pub(crate) fn warn(self, text: String) {
        self.0.try_set(Some(Toast::Warning(text)));
    }

    /// Shows what a successful command has to report.
    pub(crate) fn inform(self, text: String) {
        self.0.try_set(Some(Toast::Report(text)));
    }

    /// Confirms a command, and names the item that it created.
    pub(crate) fn confirm(self, created: Option<AnyId>) {
        let done = || Toast::Confirmation("Done".to_owned());
        self.0.try_set(Some(created.map_or_else(done, Toast::Saved)));
    }
}

#[component]
pub fn ToastRegion() -> impl IntoView {
    let toasts = Toasts::current();
    effect(move |_| {
        if matches!(toasts.0.get(), Some(Toast::Saved(_) | Toast::Confirmation(_)))
            && let Ok(timer) = set_timeout_with_handle(move || toasts.clear(), DISPLAY_TIME)
        {
            on_cleanup(move || timer.clear());
        }
    });
    render_toasts(false)
}

/// An open drawer covers the page and makes it inert, so it shows the toast itself.
pub(crate) fn render_toasts(is_in_drawer: bool) -> AnyView {
    let (toasts, drawer) = (Toasts::current(), Overlays::current().drawer);
    let toast = move || {
        let current = toasts.0.get().filter(|_| drawer.read().is_some() == is_in_drawer)?;
        let (symbol, content) = match current {
            Toast::Saved(id) => (Icon::Ok, describe_saved(id)),
            Toast::Confirmation(text) => (Icon::Ok, text.into_any()),
            Toast::Report(text) => (Icon::Flag, text.into_any()),
            Toast::Warning(text) => (Icon::Warn, text.into_any()),
        };
        Some(view! {
            <div class="toast">
                {icon(symbol)} <span>{content}</span>
                <button class="icon-button" aria-label="Dismiss" on:click=move |_| toasts.clear()>
                    {icon(Icon::Close)}
                </button>
            </div>
        })
    };
    let region = NodeRef::<html::Div>::new();
    effect(move |_| {
        drawer.track();
        if let Some(region) = region.get()
            && toasts.0.read().is_some()
        {
            super::dom::keep_off_fields(&region);
        }
    });
    view! { <div class="toast-region" role="status" node_ref=region>{toast}</div> }.into_any()
}

/// Includes the time of a timeline entry and the hypothesis of a finding, so that a misread time or
/// an unwanted default is noticed at once.
fn describe_saved(id: AnyId) -> AnyView {
    let live = use_context::<Live>();
    let uses = move || {
        let AnyId::FindingId(id) = id else { return None };
        let incident = live?.room.get()?;
        let uses = (incident.views.finding_uses)(&incident.state, id);
        if uses.is_empty() { None } else { Some(format!(": {}", uses.join(", "))) }
    };
    let time = live.and_then(|live| {
        let AnyId::MomentId(id) = id else { return None };
        let at = live.room.read().as_ref()?.state.moments.get(&id)?.occurred.at;
        Some(format!(" at {} UTC", at.short()))
    });
    let href = use_context::<Slug>().map(|slug| format!("/i/{slug}/{id}"));
    let text = move || match id {
        AnyId::RetractionId(id) => {
            let find_kind =
                || Some(live?.room.read().as_ref()?.state.retractions.get(&id)?.claim.name_kind());
            format!("{} retracted", find_kind().unwrap_or("Claim"))
        }
        _ if id.is_shown() => format!("{id} saved"),
        _ => format!("{} saved", id.name_kind()),
    };
    view! { <a href=href data-item=id.to_string()>{text}</a> {time} {uses} }.into_any()
}
