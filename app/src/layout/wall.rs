//! A full-screen mode without navigation or controls.

use crate::ui::dom::{listen, set_fullscreen};
use crate::ui::reactive::effect;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;

#[derive(Clone, Copy, Default)]
pub(crate) struct WallDisplay(RwSignal<bool>);

impl WallDisplay {
    pub(super) fn current() -> Self {
        use_context().unwrap_or_default()
    }

    pub(super) fn is_on(self) -> bool {
        self.0.get()
    }

    pub(super) fn switch(self, is_on: bool) {
        if self.0.get_untracked() != is_on {
            self.0.set(is_on);
            set_fullscreen(is_on);
        }
    }

    /// Starts with `?wall` in the URL, and ends when the browser leaves full screen.
    pub(super) fn follow_browser(self) {
        let query = use_query_map();
        effect(move |_| {
            self.0.set(query.read_untracked().get_str("wall").is_some());
            listen(
                "fullscreenchange",
                Box::new(move |_| {
                    if document().fullscreen_element().is_none() {
                        self.0.set(false);
                    }
                }),
            );
        });
    }
}
