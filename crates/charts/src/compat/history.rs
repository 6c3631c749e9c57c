//! Partitions led by every broker over time, in one chart.

use crate::gaps::list_points;
use crate::lines::choose_dashes;
use crate::model::{Band, Chart, Dots, Extent, Fill, Line, Plot, TimePlot};
use evidence::kafka::{Judgement, Stall};
use evidence::time::{Micros, Window};

/// A stall is labelled if it lasts at least this share of the window.
const LABELLED_PERCENT: i64 = 15;

pub struct HistoryLine<'a> {
    pub name: &'a str,
    /// The leader count at each time, or `None` if the broker did not report.
    pub led: &'a [Option<u64>],
    pub stalls: &'a [Stall],
}

pub struct HistoryChart<'a> {
    pub window: Window,
    pub times: &'a [Micros],
    pub brokers: Vec<HistoryLine<'a>>,
    /// The even share at each time; NaN where the total is unknown.
    pub even_share: &'a [f64],
    /// Intervals in which no broker reported.
    pub gaps: &'a [Window],
    pub description: &'a str,
}

impl HistoryChart<'_> {
    pub fn to_chart(&self) -> Chart {
        let build = |(index, broker): (usize, &HistoryLine<'_>)| {
            let values = broker.led.iter().map(|led| led.map(|led| led as f64));
            Line {
                width: if broker.stalls.is_empty() { 1.5 } else { 2.5 },
                dashes: choose_dashes(index),
                ..Line::new(broker.name, index, list_points(self.times, values, self.gaps))
            }
        };
        let mut lines: Vec<Line> = self.brokers.iter().enumerate().map(build).collect();
        if self.even_share.iter().any(|share| share.is_finite()) {
            let points =
                list_points(self.times, self.even_share.iter().copied().map(Some), self.gaps);
            lines.push(Line { width: 1.0, ..Line::new_reference("Even share", points) });
        }
        for line in &mut lines {
            if !self.gaps.is_empty() || line.segments().any(|run| run.len() == 1) {
                line.dots = Dots::Solid;
            }
        }
        let gaps = self.gaps.iter().map(|gap| Band::new_gap("", *gap));
        let plot = TimePlot {
            bands: gaps.chain(self.stall_bands()).collect(),
            has_legend: true,
            ..TimePlot::new(self.window, self.window.text(), lines)
        };
        Chart::new(Plot::Time(plot), "", self.description)
    }

    /// Overlapping stalls are all shaded, but only the first is labelled.
    fn stall_bands(&self) -> Vec<Band> {
        let mut stalls: Vec<(&str, &Stall)> = self
            .brokers
            .iter()
            .flat_map(|broker| broker.stalls.iter().map(|stall| (broker.name, stall)))
            .filter(|(_, stall)| stall.window.overlaps(self.window))
            .collect();
        stalls.sort_by_key(|(_, stall)| stall.window.start);
        let mut free_from = self.window.start;
        let band = |(name, stall): (&str, &Stall)| {
            let (tone, state) = match stall.judgement {
                Judgement::Blocked => ("var(--danger)", "blocked"),
                Judgement::Elevated | Judgement::Clean => ("var(--warning)", "elevated"),
            };
            let start = stall.window.start.max(self.window.start);
            // Padded, so that a single sample is visible.
            let end = stall.window.end.plus_secs(self.window.secs() / 300).min(self.window.end);
            let is_long =
                100 * (end.secs() - start.secs()) >= LABELLED_PERCENT * self.window.secs();
            let is_labelled = is_long && start >= free_from;
            if is_labelled {
                free_from = stall.window.end;
            }
            let (extent, fill) =
                (Extent::Time(Window { start, end }), Fill::Tint(tone.to_owned(), 0.09));
            Band { name: format!("{name}\n{state}"), is_labelled, extent, fill }
        };
        stalls.into_iter().map(band).collect()
    }
}
