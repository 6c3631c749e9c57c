//! Selects bars of the histogram by pointer or keyboard, and zooms to them.
//!
//! Hovering or an arrow key selects one bar. Dragging or Shift extends the selection, and releasing the
//! pointer or Enter searches its time. Where a drag may not send a query, it only sets the bar's range.

use super::chart::{BarRange, Chart};
use crate::features::logs::context::LogContext;
use crate::features::query::rerun::Reruns;
use crate::ui::query_fields::format_field_time;
use evidence::time::Window;
use leptos::ev::{KeyboardEvent, PointerEvent};
use leptos::html;
use leptos::prelude::*;

/// The number of the main button in a pointer event.
const MAIN_BUTTON: i16 = 0;

#[derive(Clone, Copy)]
pub(super) struct Brush {
    context: LogContext,
    chart: StoredValue<Chart>,
    /// The element that the bars fill.
    pub(super) plot: NodeRef<html::Div>,
    pub(super) selection: RwSignal<Option<BarRange>>,
    is_dragging: StoredValue<bool>,
}

impl Brush {
    pub(super) fn new(context: LogContext, chart: StoredValue<Chart>) -> Self {
        Self {
            context,
            chart,
            plot: NodeRef::new(),
            selection: RwSignal::new(None),
            is_dragging: StoredValue::new(false),
        }
    }

    /// The time that the selected bars cover.
    pub(super) fn find_window(self) -> Option<Window> {
        let (window, _) = self.chart.read_value().measure(self.selection.get()?)?;
        Some(window)
    }

    /// Whether releasing the pointer searches. Searching an uploaded log sends no query.
    pub(super) fn zooms_on_drag(self) -> bool {
        self.context.search.is_file() || self.context.search.reruns.is_some_and(Reruns::is_allowed)
    }

    /// Repeats the search over another window.
    pub(super) fn zoom(self, window: Window) {
        self.context.refine(&|query| {
            query.from = format_field_time(window.start);
            query.to = format_field_time(window.end);
        });
    }

    fn zoom_to_selection(self) {
        if self.context.can_query.get_untracked()
            && let Some(window) = untrack(|| self.find_window())
        {
            self.zoom(window);
        }
    }

    /// Selects the bar under the pointer, or while dragging, all bars up to it.
    pub(super) fn follow_pointer(self, event: &PointerEvent) {
        let Some(plot) = self.plot.get_untracked() else { return };
        let area = plot.get_bounding_client_rect();
        let fraction = (f64::from(event.client_x()) - area.left()) / area.width();
        let focus = self.chart.read_value().find_bar(fraction);
        let range = match self.selection.get_untracked() {
            Some(range) if self.is_dragging.get_value() => BarRange { focus, ..range },
            _ => BarRange::single(focus),
        };
        self.selection.set(Some(range));
    }

    pub(super) fn press(self, event: &PointerEvent) {
        self.follow_pointer(event);
        if event.button() == MAIN_BUTTON
            && let Some(plot) = self.plot.get_untracked()
        {
            // Capturing the pointer lets the drag go on outside the plot.
            self.is_dragging.set_value(plot.set_pointer_capture(event.pointer_id()).is_ok());
        }
    }

    pub(super) fn release(self) {
        if self.is_dragging.get_value() {
            self.is_dragging.set_value(false);
            if untrack(|| self.zooms_on_drag()) {
                self.zoom_to_selection();
            } else if let Some(Window { start, end }) = untrack(|| self.find_window()) {
                self.context
                    .search
                    .draft
                    .put_window(format_field_time(start), format_field_time(end));
            }
        }
    }

    pub(super) fn cancel(self) {
        self.is_dragging.set_value(false);
        self.selection.set(None);
    }

    pub(super) fn handle_key(self, event: &KeyboardEvent) {
        let range = self.selection.get_untracked().unwrap_or_default();
        let last = self.chart.read_value().last_bar();
        let focus = match event.key().as_str() {
            "ArrowLeft" | "ArrowDown" => range.focus.saturating_sub(1),
            "ArrowRight" | "ArrowUp" => last.min(range.focus + 1),
            "Home" => 0,
            "End" => last,
            "Enter" => return self.zoom_to_selection(),
            "Escape" => return self.cancel(),
            _ => return,
        };
        event.prevent_default();
        let anchor = if event.shift_key() { range.anchor } else { focus };
        self.selection.set(Some(BarRange { anchor, focus }));
    }
}
