//! The rows of the Timeline page that come from the record. The browser draws them again at each step of
//! a zoom.

use super::html::Links;
use super::hypotheses::list_hypothesis_rows;
use super::layout::Space;
use super::marks::{FoundChange, Marks};
use super::ticks::draw_ticks;
use crate::timeline_items::Item;
use evidence::time::{Micros, Window, Zone};
use ledger::model::state::State;
use safe_html::{Html, format_html};

/// The axis at full size on a laptop. A lane may take more lines than on the overview.
const SPACE: Space = Space { width: 840.0, overhang: 160.0, max_lines: 6 };

pub struct RecordedRows<'a> {
    pub state: &'a State,
    pub items: &'a [Item],
    pub found: &'a [FoundChange],
    pub links: Links<'a>,
    /// It is shown beneath UTC.
    pub zone: Option<&'a Zone>,
    /// The time of the newest live reading.
    pub present: Option<Micros>,
}

impl RecordedRows<'_> {
    /// A row for each lane and each hypothesis, and the times beneath them.
    pub fn draw(&self, window: Window) -> Html {
        let Self { state, links, .. } = *self;
        let now = self.present.map_or(state.at, |present| present.max(state.at));
        let mut beliefs: Html = list_hypothesis_rows(state, window, now, SPACE)
            .iter()
            .map(|row| row.to_html(window, links))
            .collect();
        if !beliefs.is_empty() {
            beliefs = format_html!(
                "<section class=\"axis-beliefs\" aria-label=\"What we believed\">\
                 <p class=\"axis-heading\"><a href=\"/i/{}/hypotheses\">What we believed</a></p>\
                 {beliefs}</section>",
                links.slug
            );
        }
        self.draw_lanes(window) + beliefs + self.draw_ticks(window)
    }

    pub fn draw_lanes(&self, window: Window) -> Html {
        let mut marks = Marks::new(self.state, window, SPACE);
        marks.order = self.links.params.axis;
        let rows = marks.lay_out_lanes(self.items, self.found);
        rows.iter().map(|row| row.to_html(window, self.links)).collect()
    }

    pub fn draw_ticks(&self, window: Window) -> Html {
        // An entry may be a few seconds newer than the reading.
        let is_live =
            self.present.is_some_and(|at| (at..=at.max(self.state.at)).contains(&window.end));
        draw_ticks(self.state, window, is_live, self.zone)
    }
}
