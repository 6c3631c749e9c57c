//! The headline and the lanes of leadership.

use super::{DrawnSeries, Series};
use crate::markup::html::html;
use crate::markup::overview::present::draw_warning;
use evidence::time::Window;
use service_types::leaders::DrawnLeaders;
use services::Services;

const TITLE: &str = "Leadership per broker";

impl Series<'_> {
    pub(super) async fn draw_leadership(
        &self,
        backend: &Services,
        window: Window,
        max_rows: usize,
    ) -> Option<DrawnSeries> {
        let leaders = self.leaders?;
        let DrawnLeaders { lead, rest, is_alarming, lanes, table, failure } =
            backend.kafka.draw_leaders(leaders, window, max_rows).await;
        let is_overtaken = !leaders.is_live && self.find_later_state(leaders.at).is_some();
        let date = (!leaders.is_live).then(|| self.date_figure(leaders.at));
        let coarse = leaders.coarse_history.filter(|coarse| coarse.until > window.start);
        let steps = coarse.map(|coarse| format!("History {}", coarse.describe()));
        let notes: Vec<String> =
            leaders.population.iter().cloned().chain(steps).chain(date).collect();
        let rows = html! {
            section class="axis-leadership" aria-label=(TITLE) {
                p class="axis-heading leaders-headline" data-alarming[is_alarming && !is_overtaken] {
                    a id="axis-leadership" href={ "/i/" (self.slug) "/leadership" } { (TITLE) } " "
                    b { (lead) } " " (rest) " " span class="meta" { (notes.join(" · ")) }
                }
                @for warning in leaders.problem.iter().chain(&failure) { (draw_warning(warning)) }
                (lanes)
            }
        };
        Some(DrawnSeries { rows, table, has_failed: failure.is_some() })
    }
}
