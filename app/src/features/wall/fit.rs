//! Makes the cards fit the display, because nobody scrolls a wall.
//!
//! The type shrinks until the status, the axis, the first hypotheses and the newest entries of the note
//! have room.
//! Each list then leaves out the rows for which there is none.

use leptos::prelude::document;
use leptos::web_sys::{Element, HtmlElement};
use std::iter::successors;
use wasm_bindgen::JsCast;

/// What a person who walks in needs to catch up.
const MIN_NOTE_ENTRIES: usize = 4;
/// One hypothesis alone would look like the team's conclusion.
const MIN_HYPOTHESES: usize = 3;
const SCALE_STEP: f64 = 0.93;
/// Smaller type could not be read even from nearby.
const MIN_SCALE: f64 = 0.5;

/// The axis has the changes, so the wall leaves their group out.
const LEAD_ROWS: &str = ".order-part:not([data-group=changes]) .answer";

/// A card that can lose rows, and those rows, as selectors.
struct List {
    card: &'static str,
    rows: &'static str,
    /// How many must stay.
    least: usize,
}

const LISTS: [List; 3] = [
    List { card: ".overview-hypotheses", rows: "li", least: MIN_HYPOTHESES },
    List { card: ".overview-leads", rows: LEAD_ROWS, least: 2 },
    List { card: ".note", rows: ".note-entry", least: MIN_NOTE_ENTRIES },
];

pub(super) fn fit_wall(wall: &Element) {
    let Some(root) = document().document_element() else { return };
    let style = root.unchecked_ref::<HtmlElement>().style();
    let scales = successors(Some(1.0), |scale| Some(scale * SCALE_STEP));
    for scale in scales.take_while(|scale| *scale >= MIN_SCALE) {
        let _ = style.set_property("--wall-scale", &format!("{scale:.2}"));
        let overflowing = LISTS.iter().filter(|list| !fit_list(wall, list)).count();
        if overflowing == 0 && !find_all(wall, ".room-main").iter().any(overflows) {
            return;
        }
    }
}

/// Hides rows from the end, and counts them on the card. Returns whether the card then fits.
fn fit_list(wall: &Element, list: &List) -> bool {
    let Ok(Some(card)) = wall.query_selector(list.card) else { return true };
    let rows = find_all(&card, list.rows);
    let _ = card.remove_attribute("data-omitted");
    for row in &rows {
        let _ = row.remove_attribute("hidden");
    }
    let spare = rows.iter().skip(list.least).rev();
    for (row, omitted) in spare.zip(1..).take_while(|_| overflows(&card)) {
        let _ = row.set_attribute("hidden", "");
        let _ = card.set_attribute("data-omitted", &format!("{omitted} more"));
    }
    !overflows(&card)
}

/// Both heights are rounded, so they may differ by one pixel.
fn overflows(element: &Element) -> bool {
    element.scroll_height() > element.client_height() + 1
}

fn find_all(scope: &Element, selector: &str) -> Vec<Element> {
    let Ok(nodes) = scope.query_selector_all(selector) else { return Vec::new() };
    (0..nodes.length()).filter_map(|index| nodes.item(index)?.dyn_into().ok()).collect()
}
