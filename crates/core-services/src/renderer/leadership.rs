//! Draws the chart of partition leadership.

use super::{ChartRenderer, RenderError};
use charts::{DrawnLeadership, LeadershipChart, LeadershipLayout};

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
}
