//! The headline and the lanes of leadership.

use super::{DrawnSeries, Series};
use crate::markup::html::html;
use crate::markup::overview::present::draw_warning;
use evidence::time::Window;
use kafka::PartitionChoice;
use leptos_router::location::Url;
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
        let mut link = format!("/i/{}/leadership", self.slug);
        if leaders.choice != PartitionChoice::Cluster {
            link += &format!("?topics={}", Url::escape(&leaders.choice.to_string()));
        }
        let rows = html! {
            section class="axis-leadership" aria-label=(TITLE) {
                p class="axis-heading leaders-headline" data-alarming[is_alarming && !is_overtaken] {
                    a id="axis-leadership" href=(link) { (TITLE) } " "
                    b { (lead) } " " (rest) " " span class="meta" { (notes.join(" · ")) }
                }
                @for warning in leaders.problem.iter().chain(&failure) { (draw_warning(warning)) }
                (lanes)
            }
        };
        Some(DrawnSeries { rows, table, has_failed: failure.is_some() })
    }
}
