//! Shows the live readings of a Kafka cluster on its pages, and stores one as evidence.

use super::Kafka;
use crate::following::kafka::{Cluster, Content};
use core_services::requests::actors::signed_in;
use kafka_analysis::leadership;
use ledger::model::state::State;
use service_types::error::ApiError;
use service_types::kafka_readings::FollowedPage;
use services::caller::Session;
use std::sync::Arc;

impl Kafka {
    pub(crate) async fn read_kafka_page(
        &self,
        session: &Session,
        state: &Arc<State>,
        cluster: Cluster,
    ) -> Result<FollowedPage, ApiError> {
        let (ledger, is_present) = (cluster.ledger.clone(), cluster.at.is_none());
        let mut page =
            FollowedPage { stream: Some(cluster.stream.key.clone()), ..FollowedPage::default() };
        let reading =
            self.follower.read_briefly(cluster, signed_in(session)?.actor.id.clone()).await?;
        page.problem = reading.problem;
        page.reading = match reading.content {
            Some(Content::Leaders(mut leaders)) => {
                leaders.is_live = is_present && page.problem.is_none();
                let context = self.analyzer.open_context(&ledger, state);
                Some(leadership::draw_page_reading(&context, leaders).await?)
            }
            Some(Content::Groups(groups)) => Some(groups),
            None => None,
        };
        Ok(page)
    }
}
