//! Leaves out whole rows until a column of the wall fits, because nobody scrolls a wall display.
//!
//! A row that may go has a `data-priority`. The lowest priority goes first, from the bottom up, and
//! each section counts the rows that it has lost.

use crate::format::describe_omitted;
use leptos::web_sys::Element;
use std::iter::successors;
use wasm_bindgen::JsCast;

/// In pixels. A chart card is laid out for about this width, so its labels collide in less.
const CARD_WIDTH: f64 = 480.0;
const ZOOM_STEP: f64 = 0.92;
/// Smaller labels could not be read even from nearby.
const MIN_ZOOM: f64 = 0.5;

pub(super) fn fit_wall(wall: &Element) {
    find_all(wall, ".wall-column").iter().for_each(fit_column);
    find_all(wall, ".wall-plot").iter().for_each(fit_plot);
}

fn fit_column(column: &Element) {
    for row in find_all(column, "[data-priority][hidden]") {
        let _ = row.remove_attribute("hidden");
    }
    count_omitted(column);
    let mut rows = find_all(column, "[data-priority]");
    rows.reverse();
    rows.sort_by_key(|row| read_number(row, "data-priority"));
    for row in rows.iter().take_while(|_| overflows(column)) {
        let _ = row.set_attribute("hidden", "");
        count_omitted(column);
    }
}

/// Adds the hidden rows of each section to those that the server has left out.
fn count_omitted(column: &Element) {
    for counter in find_all(column, "[data-omitted]") {
        let Ok(Some(section)) = counter.closest("section") else { continue };
        let hidden = find_all(&section, "[data-priority][hidden]").len();
        let text = describe_omitted(read_number(&counter, "data-omitted") + hidden);
        counter.set_text_content(Some(&text));
    }
}

/// A chart card is laid out in pixels, so it is enlarged as a whole.
fn fit_plot(plot: &Element) {
    let widest = f64::from(plot.client_width()) / CARD_WIDTH;
    let zooms = successors(Some(widest.max(1.0)), |zoom| Some(zoom * ZOOM_STEP));
    for zoom in zooms.take_while(|zoom| *zoom >= MIN_ZOOM) {
        let _ = plot.set_attribute("style", &format!("--zoom:{zoom:.2}"));
        if !overflows(plot) {
            return;
        }
    }
}

/// Both heights are rounded, so they may differ by one pixel.
fn overflows(element: &Element) -> bool {
    element.scroll_height() > element.client_height() + 1
}

fn read_number(element: &Element, attribute: &str) -> usize {
    element.get_attribute(attribute).and_then(|text| text.parse().ok()).unwrap_or_default()
}

fn find_all(scope: &Element, selector: &str) -> Vec<Element> {
    let Ok(nodes) = scope.query_selector_all(selector) else { return Vec::new() };
    (0..nodes.length()).filter_map(|index| nodes.item(index)?.dyn_into().ok()).collect()
}
