//! The cursor that all charts share. Dragging on any of them selects a window.
//!
//! Positions are in percent of the axis. The style sheet draws them on each chart.

use super::form::Settings;
use super::page::Leads;
use crate::ui::dom::closest;
use crate::ui::reactive::effect;
use evidence::time::Window;
use leptos::ev::PointerEvent;
use leptos::prelude::*;

/// A shorter drag is a click.
const MIN_DRAG: f64 = 2.0;

#[derive(Clone, Copy)]
struct Selection {
    left: f64,
    right: f64,
}

#[derive(Clone, Copy)]
pub(super) struct Cursor {
    leads: Leads,
    settings: Settings,
    position: RwSignal<Option<f64>>,
    /// Where the current drag began.
    anchor: StoredValue<Option<f64>>,
    selection: RwSignal<Option<Selection>>,
}

impl Cursor {
    pub fn new(leads: Leads, settings: Settings) -> Self {
        let selection = RwSignal::new(None);
        effect(move |_| {
            leads.axis.with(|_| ());
            selection.set(None);
        });
        let anchor = StoredValue::new(None);
        Self { leads, settings, position: RwSignal::new(None), anchor, selection }
    }

    /// Custom properties for the element around the charts.
    pub fn write_style(self) -> String {
        let mut style = String::new();
        if let Some((x, axis)) = self.position.get().zip(self.leads.axis.get()) {
            let time = axis.format_time(axis.find_time(x));
            style += &format!("--cursor:{x:.2}%;--time:'{time}';");
        }
        if let Some(Selection { left, right }) = self.selection.get() {
            style += &format!("--from:{left:.2}%;--to:{right:.2}%");
        }
        style
    }

    pub fn follow(self, event: &PointerEvent) {
        let position = locate(event);
        self.position.set(position);
        if let Some((from, to)) = self.anchor.get_value().zip(position) {
            let selection = Selection { left: from.min(to), right: from.max(to) };
            self.selection.set(if (to - from).abs() < MIN_DRAG { None } else { Some(selection) });
        }
    }

    pub fn hide(self) {
        self.position.set(None);
    }

    pub fn press(self, event: &PointerEvent) {
        self.anchor.set_value(None);
        if event.button() == 0
            && self.leads.page.can_write()
            && let Some(chart) = closest(event, ".timed")
            && chart.set_pointer_capture(event.pointer_id()).is_ok()
        {
            self.anchor.set_value(locate(event));
        }
    }

    /// A selection that is mostly left of the incident window sets the baseline.
    pub fn release(self) {
        let was_dragging = self.anchor.write_value().take().is_some();
        if was_dragging
            && let Some(Selection { left, right }) = self.selection.get_untracked()
            && let Some(axis) = self.leads.axis.get_untracked()
        {
            let is_baseline = axis.find_time(left.midpoint(right)) < axis.windows.incident.start;
            let range = if is_baseline { self.settings.baseline } else { self.settings.incident };
            range.select(Window { start: axis.find_time(left), end: axis.find_time(right) });
        }
    }
}

/// `None` outside the charts, and for a finger, which scrolls the page.
fn locate(event: &PointerEvent) -> Option<f64> {
    if event.pointer_type() == "touch" {
        return None;
    }
    let area = closest(event, ".timed")?.get_bounding_client_rect();
    Some((100.0 * (f64::from(event.client_x()) - area.left()) / area.width()).clamp(0.0, 100.0))
}
