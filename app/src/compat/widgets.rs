//! Released names in the `ui` module.

use crate::ui::toast::Toasts;
use ledger::id::AnyId;

pub mod asof {
    pub use crate::ui::as_of::{
        parse_time_param as asked_time, sync_time_with_url as follow_address,
    };
}

pub mod chip {
    use leptos::prelude::RwSignal;

    #[derive(Clone, Copy)]
    pub struct OpenPreview(pub RwSignal<Option<PreviewPlace>>);

    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub struct PreviewPlace(());
}

pub mod error {
    pub use crate::layout::site::{
        NotFoundPage as NoSuchPage, NotFoundPageProps as NoSuchPageProps,
    };
}

pub mod form {
    pub use crate::ui::form::{
        FormOutcome as Told, FormResponse as Telling, count_successes as times_carried_out,
    };
}

pub mod format {
    pub use crate::format::query_end_label as query_end_words;
}

pub mod time {
    use crate::ui::time::use_clock;
    use evidence::time::Micros;
    use leptos::prelude::*;

    pub use crate::ui::time::{
        LocalZone as BesideUtc, TimeFormat as Form, Timestamp as TimeOf,
        TimestampProps as TimeOfProps, format_local as by_own_clock, local_zone_name as own_zone,
    };

    /// The time elapsed since `at`.
    #[component]
    pub fn Age(at: Micros) -> impl IntoView {
        let clock = use_clock();
        // The memo keeps clock ticks from touching the DOM.
        let text = Memo::new(move |_| crate::format::age(at, clock.get()));
        view! { <time datetime=at.rfc3339()>{text}</time> }
    }
}

pub mod toast {
    use leptos::web_sys::{Element, SubmitEvent};

    /// The text of the button that submitted a form, without its keyboard hint.
    pub fn submit_label(event: &SubmitEvent) -> String {
        // Ctrl-Enter submits without a button.
        let default_button = || {
            crate::ui::dom::closest(event, "form")?
                .query_selector("button:not([type='button'])")
                .ok()?
        };
        let Some(button) = event.submitter().map(Element::from).or_else(default_button) else {
            return String::new();
        };
        let nodes = button.child_nodes();
        let text: String = (0..nodes.length())
            .filter_map(|index| nodes.item(index))
            .filter(|node| node.node_name() != "KBD")
            .filter_map(|node| node.text_content())
            .collect();
        text.trim().to_owned()
    }
}

impl Toasts {
    #[doc(hidden)]
    pub fn say(self, made: Option<AnyId>, done: String) {
        if made.is_some() { self.confirm(made) } else { self.show(done) }
    }
}
