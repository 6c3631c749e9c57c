//! Broker rankings, and one broker's leader count over time.

use super::distribution::build_led_panel;
use crate::gaps::list_points;
use crate::model::{
    Band, BarPlot, Chart, Extent, Fill, Line, MarkerKind, Panel, Plot, Row, Scale, Size,
    TimeMarker, TimePlot,
};
use evidence::kafka::{Judgement, Stall};
use evidence::time::{Micros, Window};
use ledger::id::AnyId;

#[derive(Clone, Debug, PartialEq)]
pub struct RankingRow {
    /// The broker's name, followed by its state if unhealthy.
    pub name: String,
    /// The number of partitions led, if known.
    pub led: Option<u64>,
    /// The stall signal, if known.
    pub value: Option<f64>,
    /// A CSS colour for an unhealthy state.
    pub paint: Option<&'static str>,
}

/// An event drawn as a vertical line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mark {
    pub id: AnyId,
    pub at: Micros,
}

impl Chart {
    /// Plots leader counts and a stall signal side by side. `None` without brokers.
    pub fn of_ranking(
        brokers: &[RankingRow],
        even_share: Option<f64>,
        signal: &str,
        description: &str,
    ) -> Option<Self> {
        let rows = brokers.iter().map(|row| Row {
            name: row.name.clone(),
            is_missing: row.led.is_none(),
            colour: row.paint,
            ..Row::default()
        });
        let led = build_led_panel(brokers.iter().map(|row| row.led), even_share);
        // Rounded for legibility. The evidence keeps the exact values.
        let values = brokers.iter().map(|row| row.value.map(|it| (it * 100.0).round() / 100.0));
        let panels = vec![led, Panel::new(signal, values)];
        let plot = BarPlot { rows: rows.collect(), panels, is_ranking: true };
        (!brokers.is_empty()).then(|| Self::new(Plot::Bars(plot), "", description))
    }
}

pub struct BrokerChart<'a> {
    pub times: &'a [Micros],
    /// The leader count at each time, or `None` if the broker did not report.
    pub led: &'a [Option<u64>],
    /// The even share at each; NaN where the total is unknown.
    pub balanced: &'a [f64],
    /// The axis maximum, shared by all brokers.
    pub most: u64,
    /// Intervals in which no broker reported, bounded by samples or by the ends of the window.
    pub silent: &'a [Window],
    pub stalls: &'a [Stall],
    pub marks: &'a [Mark],
    /// The text alternative for screen readers.
    pub description: &'a str,
}

impl BrokerChart<'_> {
    /// Plots a broker's leader count against the even share. Stalls are shaded, and intervals in
    /// which no broker reported are hatched. `None` without samples.
    pub fn to_chart(&self) -> Option<Chart> {
        let (first, last) = (*self.times.first()?, *self.times.last()?);
        let range = Window {
            start: self.silent.iter().map(|gap| gap.start).fold(first, Micros::min),
            end: self.silent.iter().map(|gap| gap.end).fold(last, Micros::max),
        };
        let led = self.led.iter().map(|led| led.map(|led| led as f64));
        let balanced = self.balanced.iter().copied().map(Some);
        let lines = vec![
            Line::new("led", 0, list_points(self.times, led, self.silent)),
            Line::new_reference("balanced", list_points(self.times, balanced, self.silent)),
        ];
        let markers = self.marks.iter().map(|mark| TimeMarker {
            name: mark.id.to_string(),
            at: mark.at.millis(),
            kind: MarkerKind::Unlabelled,
            ..TimeMarker::default()
        });
        let stalls = self.stalls.iter().filter(|stall| stall.window.overlaps(range));
        let gaps = self.silent.iter().map(|gap| Band::new_gap("", *gap));
        let plot = TimePlot {
            scale: Scale::UpTo(scale_end(self.most) as f64),
            markers: markers.collect(),
            bands: stalls.map(|stall| stall_band(stall, range)).chain(gaps).collect(),
            ..TimePlot::new(range, String::new(), lines)
        };
        Some(Chart { size: Size::Bare, ..Chart::new(Plot::Time(plot), "", self.description) })
    }
}

/// Blocked is darker than elevated, so that they differ in greyscale. The area is padded to keep a
/// single sample visible.
fn stall_band(stall: &Stall, time_range: Window) -> Band {
    let (colour, opacity) = match stall.judgement {
        Judgement::Blocked => ("var(--danger-fill)", 0.45),
        Judgement::Elevated | Judgement::Clean => ("var(--warning-fill)", 0.2),
    };
    let padding = (time_range.end.0 - time_range.start.0) / 200;
    let at = |time: Micros| time.clamp(time_range.start, time_range.end);
    let (start, end) =
        (at(Micros(stall.window.start.0 - padding)), at(Micros(stall.window.end.0 + padding)));
    Band::new("", Extent::Time(Window { start, end }), Fill::Tint(colour.to_owned(), opacity))
}

/// Rounds up to two significant digits.
fn scale_end(most: u64) -> u64 {
    let unit = 10_u64.pow(most.max(1).ilog10().saturating_sub(1));
    most.max(1).div_ceil(unit).saturating_mul(unit)
}
