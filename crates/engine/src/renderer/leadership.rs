//! Draws the chart of partition leadership.

use super::{ChartRenderer, RenderError};
use charts::{DrawnLeadership, LeadershipChart, LeadershipLayout};

impl ChartRenderer {
    pub(crate) async fn draw_leadership(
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::exports::stored_markup::KNOWN_MARKUP;
    use charts::{LeadershipBroker, LedSpan};
    use evidence::time::{Micros, Window};

    /// In the first of two hours, one broker is overloaded and blocked, and another is absent.
    fn build_chart() -> LeadershipChart {
        let [start, middle, end] = [0, 3_600, 7_200].map(Micros::from_secs);
        let mut chart = LeadershipChart::default();
        for (name, led) in [("a", Some(200)), ("b", Some(100)), ("c", Some(100)), ("d", None)] {
            let mut broker =
                LeadershipBroker { name: name.to_owned(), led, ..LeadershipBroker::default() };
            broker.spans.extend(led.map(|led| LedSpan { start, end: middle, led }));
            broker.spans.push(LedSpan { start: middle, end, led: 100 });
            chart.brokers.push(broker);
        }
        chart.brokers[0].blocked = vec![Window { start, end: middle }];
        chart.window = Some(Window { start, end });
        chart
    }

    #[tokio::test]
    async fn a_figure_has_the_overloaded_lane_and_bar_and_can_be_published() {
        let renderer = ChartRenderer::default();
        let figure =
            renderer.draw_leadership(&build_chart(), LeadershipLayout::Figure).await.unwrap();
        let count = |element: &str, fill: &str| {
            figure
                .svg
                .as_str()
                .lines()
                .filter(|line| line.starts_with(element) && line.contains(fill))
                .count()
        };
        let over = "fill=\"var(--share-over)\"";
        let shapes = [count("<polygon", over), count("<path", over), count("<polygon", "url(#")];
        assert_eq!(shapes, [1, 1, 1], "{}", figure.svg.as_str());
        assert!(KNOWN_MARKUP.is_match(figure.svg.as_str()), "{}", figure.svg.as_str());
        assert!(KNOWN_MARKUP.is_match(figure.html.as_str()), "{}", figure.html.as_str());
    }
}
