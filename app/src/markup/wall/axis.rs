//! The time axis that all lanes share, and the markers that cross them. Places and widths are in
//! percent of the axis.

use super::parts::quote;
use crate::markup::changes::facts::draw_icon;
use crate::markup::html::{Html, html};
use crate::ui::icon::Icon;
use evidence::display::list_ticks;
use evidence::time::{Micros, Window};
use ledger::model::state::State;
use std::cmp::Reverse;

/// An average letter of a label, on the narrowest wall.
const LETTER_WIDTH: f64 = 2.15;
/// The padding and the icon of a marker's label.
const LABEL_MARGIN: f64 = 10.0;
/// A label may reach into the column of current values.
const LABELS_END: f64 = 122.0;
/// Two such labels fit beside each other.
const MAX_LABEL_CHARS: usize = 24;
/// A slightly longer label is worth the room, since it needs no ellipsis.
const MAX_WHOLE_LABEL_CHARS: usize = 32;
/// Enough for a label with seconds or a date.
const TICK_SPACING: f64 = 19.0;
/// A later tick would run into the word "Now".
const LAST_TICK: f64 = 95.0;

#[derive(Clone, Copy)]
pub(super) struct TimeAxis {
    pub window: Window,
    /// Whether it ends at the present.
    pub is_live: bool,
}

struct Marker {
    at: Micros,
    label: String,
    is_action: bool,
}

pub(super) fn measure_text(text: &str) -> f64 {
    text.chars().count() as f64 * LETTER_WIDTH
}

impl TimeAxis {
    /// A time beyond the axis is placed at its end.
    pub fn locate(self, at: Micros) -> f64 {
        let Window { start, end } = self.window;
        (100.0 * (at.0 - start.0) as f64 / (end.0 - start.0).max(1) as f64).clamp(0.0, 100.0)
    }

    pub fn shows(self, at: Micros) -> bool {
        (self.window.start..=self.window.end).contains(&at)
    }

    pub fn measure(self, period: Window) -> f64 {
        self.locate(period.end) - self.locate(period.start)
    }

    /// An element that covers `period`.
    pub fn draw_period(self, period: Window, class: &str, content: &Html) -> Html {
        let [from, to] = [period.start, period.end].map(|at| self.locate(at));
        let style = format!("--from:{from:.2}%;--to:{to:.2}%");
        html! { span class=(class) style=(style) { (content) } }
    }

    pub fn draw_ticks(self) -> Html {
        let ticks = list_ticks(self.window, 100.0, TICK_SPACING, |tick| tick.x <= LAST_TICK);
        html! {
            div class="wall-lane wall-axis" aria-hidden="true" {
                p {
                    @for tick in ticks {
                        span style=(format!("--at:{:.2}%", tick.x)) { (tick.label) } " "
                    }
                }
                @if self.is_live {
                    b { "Now" }
                } @else {
                    span class="meta" { (self.window.end.day()) }
                }
            }
        }
    }

    /// A line for the start of impact and for each action. Of colliding labels, the newest stays.
    pub fn draw_markers(self, state: &State) -> Html {
        let mut items = Html::default();
        let mut free_until = LABELS_END;
        for marker in list_markers(state).into_iter().filter(|marker| self.shows(marker.at)) {
            let (place, width) =
                (self.locate(marker.at), measure_text(&marker.label) + LABEL_MARGIN);
            let left = (place - width / 2.0).max(0.0).min(free_until - width);
            let fits = left >= 0.0 && place < free_until;
            if fits {
                free_until = left;
            }
            let style = format!("--at:{place:.2}%;--shift:{:.0}%", 100.0 * (left - place) / width);
            items += html! {
                li class=(if marker.is_action { "wall-acted" } else { "" }) style=(style) {
                    span class=(if fits { "wall-marker" } else { "sr-only" }) {
                        @if marker.is_action { (draw_icon(Icon::Bolt)) }
                        (marker.label)
                    }
                }
            };
        }
        html! { ul class="wall-markers" aria-label="Impact and actions" { (items) } }
    }
}

/// Newest first.
fn list_markers(state: &State) -> Vec<Marker> {
    let active = state.actions.values().rev().filter(|action| !state.is_retracted(action.id));
    let actions = active.filter_map(|action| {
        let at = action.done.as_ref()?.at;
        let title = state.title(action.id).unwrap_or(&action.text);
        let mut label = quote(title, MAX_WHOLE_LABEL_CHARS);
        if label.ends_with('…') {
            label = quote(title, MAX_LABEL_CHARS);
        }
        Some(Marker { at, label, is_action: true })
    });
    let impact = ledger::rules::onset(state).map(|at| Marker {
        at,
        label: "Impact".to_owned(),
        is_action: false,
    });
    let mut markers: Vec<_> = actions.chain(impact).collect();
    markers.sort_by_key(|marker| Reverse(marker.at));
    markers
}
