//! Draws the wall beneath its header, as markup without links.

mod alerts;
mod axis;
mod curve;
mod graphs;
mod leadership;
mod leads;
mod metric;
pub(crate) mod parts;
mod rail;
mod summary;

use crate::markup::html::{Html, html};
use crate::markup::overview::first_screen::Scene;
use crate::markup::overview::lanes::ShownLanes;
use evidence::time::Micros;
use ledger::id::ActorId;
use ledger::model::actor::Names;
use ledger::model::state::State;
use service_types::alerts::Present;
use service_types::charts::ChartCards;
use service_types::leaders::Leaders;
use services::Services;
use views::cautions::Cautions;
use views::wall::build_wall;

/// All that the wall is drawn from.
pub(crate) struct Screen<'a> {
    pub state: &'a State,
    pub names: &'a Names,
    pub viewer: &'a ActorId,
    /// The time that the wall shows.
    pub now: Micros,
    pub alert: Option<Scene<'a>>,
    pub leaders: Option<Leaders>,
    pub charts: ChartCards,
    /// A sentence for each part that could not be loaded.
    pub failures: Vec<String>,
}

impl Screen<'_> {
    pub async fn draw(&self, backend: &Services) -> Html {
        let lanes = ShownLanes::new(self.state, self.find_present());
        let mut graphs = graphs::draw_graphs(backend, self, &lanes).await;
        let wall = build_wall(self.state, self.names);
        let cautions = Cautions::new(self.state, self.names);
        graphs.extend(summary::draw_last_action(self, &lanes, &cautions));
        html! {
            div class="wall-column wall-facts" {
                (summary::draw_status(&wall, self.now))
                div class="card wall-graphs" { (graphs) }
            }
            div class="wall-column wall-rail" {
                (rail::draw_rail(self, &lanes, &cautions, &wall.conflicts))
            }
        }
    }

    fn find_present(&self) -> Option<&Present> {
        self.alert.as_ref()?.present.as_ref()
    }
}
