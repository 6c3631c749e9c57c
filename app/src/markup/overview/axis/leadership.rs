//! The headline and the lanes of leadership.

use super::{DrawnSeries, Series};
use crate::format::state_word;
use crate::markup::html::html;
use crate::markup::overview::present::draw_warning;
use evidence::time::{Micros, Window};
use ledger::model::event::IncidentState;
use ledger::model::state::State;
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
        let later_state = find_later_state(self.state, leaders.at).filter(|_| !leaders.is_live);
        let date = (!leaders.is_live).then(|| {
            let remark = later_state.map(|later| format!(", before it was {}", state_word(later)));
            format!("As of {}{}", leaders.at.short(), remark.unwrap_or_default())
        });
        let coarse = leaders.coarse_history.filter(|coarse| coarse.until > window.start);
        let steps = coarse.map(|coarse| format!("History {}", coarse.describe()));
        let notes: Vec<String> =
            leaders.population.iter().cloned().chain(steps).chain(date).collect();
        let rows = html! {
            section class="axis-leadership" aria-label=(TITLE) {
                p class="axis-heading leaders-headline" data-alarming[is_alarming && later_state.is_none()] {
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

/// The state that the incident has reached since `at`, unless it is still being investigated.
fn find_later_state(state: &State, at: Micros) -> Option<IncidentState> {
    let incident = state.incident.as_ref().filter(|incident| at < incident.state_since)?;
    Some(incident.state).filter(|reached| *reached != IncidentState::Investigating)
}
