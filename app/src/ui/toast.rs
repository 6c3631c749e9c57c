//! What came of the last form, said in a corner of the page: the form is gone by then, and what it made may stand out of sight.

use crate::live::Live;
use crate::ui::chip::Chip;
use ledger::id::AnyId;
use ledger::view::chip::Chips;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::{Element, SubmitEvent};

/// What is said. Context of every page of an incident.
#[derive(Clone, Copy)]
pub struct Said(RwSignal<Option<Saying>>);

#[derive(Clone, Debug, PartialEq, Eq)]
enum Saying {
    /// Something new is on record.
    Made(AnyId),
    /// What the button of the form says was done.
    Done(String),
}

impl Said {
    /// Makes the context.
    pub fn provide() {
        provide_context(Self(RwSignal::new(None)));
    }

    /// Takes back what was said last: the same words once more are then heard again.
    pub fn clear(self) {
        self.0.set(None);
    }

    /// Says what was made, else what was done.
    pub fn say(self, made: Option<AnyId>, done: String) {
        // Whoever left the page meanwhile is not told.
        let _ = self.0.try_set(Some(made.map_or(Saying::Done(done), Saying::Made)));
    }
}

/// The corner. A moment is named with its time: one that was read otherwise than it was meant is seen at once.
#[component]
pub fn SaidOver() -> impl IntoView {
    let live = use_context::<Live>().unwrap_or_default();
    let said = use_context::<Said>().map(|said| said.0);
    let said = Memo::new(move |_| {
        let saying = said?.get()?;
        let at = match saying {
            Saying::Made(AnyId::MomentId(id)) => {
                live.shown(|room| Some(room?.state.moments.get(&id)?.occurred.at))
            }
            _ => None,
        };
        Some((saying, at))
    });
    let words = move || {
        Some(match said.get()? {
            (Saying::Made(id), at) => {
                let at = at.map(|at| format!(", {} UTC", at.short()));
                view! { <p class="meta"><Chip id chips=Signal::stored(Chips::new())/> " is on record" {at} "."</p> }.into_any()
            }
            (Saying::Done(done), _) => {
                view! { <p class="meta">{format!("{done}: done.")}</p> }.into_any()
            }
        })
    };
    view! { <div class="said-over" role="status">{words}</div> }
}

/// What the button says that sends a form, without the key in it.
pub fn button_words(event: &SubmitEvent) -> String {
    // A key that sends the form presses no button.
    let of_form = || {
        event
            .target()?
            .dyn_into::<Element>()
            .ok()?
            .query_selector("button:not([type='button'])")
            .ok()
            .flatten()
    };
    let Some(button) = event.submitter().map(Element::from).or_else(of_form) else {
        return String::new();
    };
    let nodes = button.child_nodes();
    let nodes = (0..nodes.length())
        .filter_map(|place| nodes.item(place))
        .filter(|node| node.node_name() != "KBD");
    let text: String = nodes.filter_map(|node| node.text_content()).collect();
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}
