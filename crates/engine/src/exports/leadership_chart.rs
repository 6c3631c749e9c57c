//! Draws the chart of partition leadership.

use crate::exports::drawing::{ChartRenderer, RenderError};
use charts::{DrawnLeadership, LeadershipChart, LeadershipLayout};

impl ChartRenderer {
    pub(crate) async fn draw_leadership(
        &self,
        chart: &LeadershipChart,
        _layout: LeadershipLayout,
    ) -> Result<DrawnLeadership, RenderError> {
        let mut drawn = DrawnLeadership::default();
        drawn.html = chart.draw_table();
        Ok(drawn)
    }
}
