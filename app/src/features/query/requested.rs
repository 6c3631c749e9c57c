//! Lets a link run its query when the stream page opens.
//!
//! The click makes the request. If it were in the URL, a reload or a link from another site would
//! send a query.

use crate::live::Live;
use crate::ui::dom::closest;
use crate::ui::reactive::effect;
use crate::ui::submission::Submission;
use leptos::prelude::*;
use leptos::web_sys::Event;
use service_types::records::RunStarted;
use std::cell::Cell;

thread_local! {
    static REQUESTED: Cell<Option<String>> = const { Cell::new(None) };
}

/// Call this only in an event handler.
pub(crate) fn request_run(text: String) {
    REQUESTED.set(Some(text));
}

/// Like [`request_run`], for a click inside markup from the server. A link there has its query in
/// `data-run`.
pub(crate) fn request_linked_run(event: &Event) {
    REQUESTED.set(closest(event, "a").and_then(|link| link.get_attribute("data-run")));
}

/// Whether a click asked for the query `text` to be run. Call this only in an effect.
pub(crate) fn take_run_request(text: &str) -> bool {
    REQUESTED.take().is_some_and(|requested| requested == text)
}

/// The query that a link has sent, until it is refused or its record has reached this browser.
/// Meanwhile the stream page hides its earlier result, which could be taken for the new one.
#[derive(Clone, Copy)]
pub(crate) struct LinkedRun(RwSignal<Option<Submission<RunStarted>>>);

impl LinkedRun {
    /// Also provides it as context.
    pub(crate) fn provide() -> Self {
        let linked = Self(RwSignal::new(None));
        let live = use_context::<Live>().unwrap_or_default();
        effect(move |_| {
            if linked.0.get().is_some_and(|run| !is_on_its_way(run, live)) {
                linked.0.set(None);
            }
        });
        provide_context(linked);
        linked
    }

    /// Call this once `run` has been sent.
    pub(crate) fn wait_for(self, run: Submission<RunStarted>) {
        self.0.set(Some(run));
    }

    pub(crate) fn is_awaited(self) -> bool {
        self.0.read().is_some()
    }
}

/// The form that sent `run` may be gone by now.
fn is_on_its_way(run: Submission<RunStarted>, live: Live) -> bool {
    if run.pending.try_get() == Some(true) {
        return true;
    }
    let Some(Some(Ok(RunStarted::InLine { evidence, .. }))) = run.value.try_get() else {
        return false;
    };
    live.room.with(|incident| {
        incident.as_ref().is_none_or(|incident| !incident.state.has(evidence.into()))
    })
}
