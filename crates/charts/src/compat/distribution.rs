//! Partitions led per broker, compared with an even distribution.

use crate::model::{BarPlot, Chart, Panel, Plot, Row};
use evidence::kafka::{Distribution, Totals};

impl Chart {
    /// One bar per broker, with a dashed line at the even share if the total is known. `None`
    /// without brokers.
    pub fn of_distribution(distribution: &Distribution) -> Option<Self> {
        let leadership = Some(distribution.counts()).filter(|counts| !counts.brokers.is_empty())?;
        let brokers = leadership.brokers.iter();
        let rows = brokers.clone().map(|broker| Row { name: broker.name(), ..Row::default() });
        let even_share = distribution.totals().map(Totals::even_share);
        let mut panel = build_led_panel(brokers.map(|broker| broker.led), even_share);
        match leadership.no_leader {
            _ if even_share.is_none() => panel.caption += " (incomplete)",
            None | Some(0) => {}
            Some(count) => panel.caption += &format!("; partitions without a leader: {count}"),
        }
        let plot = BarPlot { rows: rows.collect(), panels: vec![panel], is_ranking: false };
        Some(Self::new(Plot::Bars(plot), "", &distribution.describe()))
    }
}

pub(super) fn build_led_panel(
    led: impl Iterator<Item = Option<u64>>,
    even_share: Option<f64>,
) -> Panel {
    Panel {
        reference: even_share.map(|share| (format!("Even share {share:.0}"), share)),
        ..Panel::new("partitions led", led.map(|led| led.map(|led| led as f64)))
    }
}
