//! The wall's section with the headline and the chart of leadership.

use super::Screen;
use super::parts::{Priority, date_figure, draw_warning};
use crate::markup::changes::facts::draw_meta;
use crate::markup::html::{Html, html};
use crate::markup::leadership::Leadership;

pub(super) fn draw_leadership(screen: &Screen<'_>, leadership: &Leadership<'_>) -> Html {
    let leaders = leadership.leaders;
    let date = (!leaders.is_live).then(|| date_figure(screen.state, leaders.at, screen.now));
    let notes: Vec<String> = leadership.list_notes().into_iter().chain(date).collect();
    let is_overtaken = leadership.is_overtaken(screen.state);
    html! {
        section class="wall-leaders" data-overtaken[is_overtaken] aria-label="Partitions led" {
            header { h2 { "Partitions led" } " " (draw_meta(&notes.join(" · "))) }
            (leadership.draw_headline(Some(Priority::Normal as u8)))
            @for warning in leadership.list_warnings() { (draw_warning(warning)) }
            (leadership.draw_chart())
        }
    }
}
