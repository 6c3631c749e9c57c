//! Shrinks the text of a panel until all of it shows, because nobody scrolls a wall display.
//!
//! The sizes are tried from the largest, as the attribute `data-fit`, which the stylesheet maps to a
//! scale. For example, a status that overflows at sizes 0 and 1 is left at `data-fit="2"`. A panel
//! that overflows at every size gets `data-fit="overflow"`, which says that there is more.

use crate::ui::reactive::effect;
use leptos::ev::resize;
use leptos::html::Section;
use leptos::prelude::*;
use leptos::web_sys::Element;
use std::time::Duration;

const SIZES: [&str; 5] = ["0", "1", "2", "3", "4"];
/// A panel can also overflow without a signal, as when a font arrives or no frame was drawn.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// Fits the panels again whenever the window, or a signal that `track` reads, has changed.
pub(super) fn keep_fitted(panels: [NodeRef<Section>; 7], track: impl Fn() + 'static) {
    let fit_all = move || {
        for panel in panels {
            if let Some(element) = panel.try_get_untracked().flatten() {
                fit(&element);
            }
        }
    };
    effect(move |_| {
        track();
        // By then the new content is in the document.
        request_animation_frame(fit_all);
    });
    effect(move |_| {
        let listener = window_event_listener(resize, move |_| fit_all());
        on_cleanup(move || listener.remove());
    });
    let fit_overflowing = move || {
        for element in panels.iter().filter_map(|panel| panel.try_get_untracked().flatten()) {
            // A panel with a `tabindex` is already at its smallest size.
            if overflows(&element) && !element.has_attribute("tabindex") {
                fit(&element);
            }
        }
    };
    effect(move |_| {
        if let Ok(timer) = set_interval_with_handle(fit_overflowing, CHECK_INTERVAL) {
            on_cleanup(move || timer.clear());
        }
    });
}

/// Both heights are rounded, so they may differ by one pixel.
fn overflows(panel: &Element) -> bool {
    panel.scroll_height() > panel.client_height() + 1
}

fn fit(panel: &Element) {
    let _ = panel.remove_attribute("tabindex");
    for size in SIZES {
        let _ = panel.set_attribute("data-fit", size);
        if !overflows(panel) {
            return;
        }
    }
    let _ = panel.set_attribute("data-fit", "overflow");
    let _ = panel.set_attribute("tabindex", "0");
}
