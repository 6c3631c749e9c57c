//! What the overview's card and the wall both show of leadership. The engine draws the chart.

use crate::markup::html::{Html, html};
use crate::markup::wall::parts::find_later_state;
use ledger::model::state::State;
use service_types::leaders::{DrawnLeaders, Leaders, LeadersLayout};
use services::Services;

pub(crate) struct Leadership<'a> {
    pub leaders: &'a Leaders,
    pub drawn: DrawnLeaders,
    /// Why the chart could not be drawn.
    failure: Option<String>,
}

impl<'a> Leadership<'a> {
    /// If the chart cannot be drawn, the summary of the counts takes its place.
    pub async fn load(backend: &Services, leaders: &'a Leaders, layout: LeadersLayout) -> Self {
        match backend.kafka.draw_leaders(leaders, layout).await {
            Ok(drawn) => Self { leaders, drawn, failure: None },
            Err(error) => {
                let mut drawn = DrawnLeaders::default();
                drawn.lead.clone_from(&leaders.summary);
                Self { leaders, drawn, failure: Some(format!("Cannot draw the chart: {error}")) }
            }
        }
    }

    /// Whether the headline tells of trouble from before the incident was mitigated or resolved.
    pub fn is_overtaken(&self, state: &State) -> bool {
        self.drawn.is_alarming
            && !self.leaders.is_live
            && find_later_state(state, self.leaders.at).is_some()
    }

    /// With a `priority`, a wall that is too full leaves out all but the lead.
    pub fn draw_headline(&self, priority: Option<u8>) -> Html {
        let DrawnLeaders { lead, rest, is_alarming, .. } = &self.drawn;
        html! {
            p class="leaders-headline" data-alarming[*is_alarming] {
                b { (lead) } " " span data-priority=[priority] { (rest) }
            }
        }
    }

    pub fn list_warnings(&self) -> impl Iterator<Item = &str> {
        self.leaders.problem.iter().chain(&self.failure).map(String::as_str)
    }

    /// Which partitions are counted, and whether the lanes cannot show exactly when something changed.
    pub fn list_notes(&self) -> Vec<String> {
        let coarse = self.leaders.coarse_history.filter(|_| self.drawn.lanes_percent.is_some());
        let steps = coarse.map(|coarse| format!("History {}", coarse.describe()));
        self.leaders.population.iter().cloned().chain(steps).collect()
    }

    pub fn draw_chart(&self) -> Html {
        Html::trust(self.drawn.html.clone())
    }
}
