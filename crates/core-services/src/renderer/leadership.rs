//! Draws the chart of partition leadership.

use super::{ChartRenderer, RenderError};
use charts::{AxisLanes, DrawnLeadership, LeadershipChart, LeadershipLayout};
use std::sync::Arc;

impl ChartRenderer {
    pub async fn draw_leadership(
        &self,
        chart: &LeadershipChart,
        layout: LeadershipLayout,
    ) -> Result<DrawnLeadership, RenderError> {
        let plan = chart.lay_out(layout);
        let mut drawings = Vec::new();
        for option in plan.list_options() {
            drawings.push(self.draw_laid_out(option).await?);
        }
        Ok(plan.assemble(&drawings))
    }

    /// Empty if no lane has a period on the axis.
    pub async fn draw_lanes(&self, lanes: &AxisLanes) -> Result<Arc<str>, RenderError> {
        match lanes.option.clone() {
            Some(option) => self.draw_laid_out(option).await,
            None => Ok(Arc::default()),
        }
    }
}
