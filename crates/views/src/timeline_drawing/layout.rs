//! Positions timeline items for a given time window and pixel width.

use super::{Axis, BANDS, Band, Item};
use evidence::display::{Tick, list_ticks};
use evidence::time::{Micros, Window};

/// Marks closer than this many pixels are clustered, so that each stays easy to click.
const MIN_MARK_SPACING: f64 = 36.0;
/// Above this count, clusters widen to keep the drawing readable and zooming fast.
const TARGET_MARK_COUNT: usize = 80;
/// Spans narrower than this many pixels are drawn as points.
const MIN_SPAN_WIDTH: f64 = 12.0;
/// Per lane; the longest spans take priority.
const MAX_SPANS: usize = 40;
const MAX_SPAN_ROWS: usize = 8;
/// Up to this many simultaneous entries are stacked rather than clustered.
const MAX_STACKED: usize = 3;
/// The window length in seconds that counts as fully zoomed in, and how many nearby entries are
/// then stacked rather than clustered.
const FULL_ZOOM: (i64, usize) = (120, 12);
const MAX_LANES: usize = 16;
/// Name of the last lane when it collects the overflow.
const OVERFLOW_LANE: &str = "others";
/// In pixels.
const MIN_TICK_SPACING: f64 = 96.0;

#[derive(Clone, Debug, PartialEq)]
pub struct Layout {
    pub window: Window,
    pub axis: Axis,
    /// In pixels.
    pub width: f64,
    /// Ordered by their first item.
    pub lanes: Vec<Lane>,
    pub ticks: Vec<Tick>,
    /// Number of items inside the window.
    pub shown: usize,
    /// Numbers of items before and after the window.
    pub outside: (usize, usize),
}

#[derive(Clone, Debug, PartialEq)]
pub struct Lane {
    pub name: String,
    pub rows: usize,
    /// Spans, then points, each from left to right.
    pub marks: Vec<Mark>,
}

/// A single item or a cluster.
#[derive(Clone, Debug, PartialEq)]
pub struct Mark {
    /// Offset from the start of the window in pixels.
    pub x: f64,
    /// In pixels; 0 for a point.
    pub width: f64,
    /// Row within the lane, counted from the top.
    pub row: usize,
    /// Indices into the item list.
    pub items: Vec<usize>,
    /// The time range that covers all items.
    pub window: Window,
}

impl Mark {
    fn point(x: f64, row: usize, item: usize, at: Micros) -> Self {
        Self { x, width: 0.0, row, items: vec![item], window: Window { start: at, end: at } }
    }
}

pub fn layout(items: &[Item], window: Window, axis: Axis, width: f64) -> Layout {
    let span = ((window.end.0 - window.start.0) as f64).max(1.0);
    let x_of =
        |at: Micros| (at.0.saturating_sub(window.start.0) as f64 / span * width).clamp(0.0, width);
    let mut outside = (0, 0);
    let mut lanes: Vec<LaneItems<'_>> = Vec::new();
    for (index, item) in items.iter().enumerate() {
        let lane = lanes.iter().position(|lane| lane.name == item.lane).unwrap_or_else(|| {
            if lanes.len() < MAX_LANES {
                lanes.push(LaneItems { name: &item.lane, inside: Vec::new(), rows: [0; BANDS] });
            } else if let Some(last) = lanes.last_mut() {
                last.name = OVERFLOW_LANE;
            }
            lanes.len() - 1
        });
        let Some(lane) = lanes.get_mut(lane) else { continue };
        let (start, end) = item.on(axis);
        // Items outside the window still reserve a row, so the lane's height is stable while
        // panning.
        let band = if end > start { Band::Spans } else { item.kind.band() };
        if let Some(rows) = lane.rows.get_mut(band as usize) {
            *rows = 1;
        }
        if end < window.start {
            outside.0 += 1;
        } else if start > window.end {
            outside.1 += 1;
        } else {
            lane.inside.push(index);
        }
    }
    let arrange_lanes = |spacing: f64, is_full_zoom: bool| -> Vec<Lane> {
        lanes.iter().map(|lane| lane.arrange(items, axis, (spacing, is_full_zoom), &x_of)).collect()
    };
    let mut arranged = arrange_lanes(MIN_MARK_SPACING, window.secs() <= FULL_ZOOM.0);
    let count: usize = arranged.iter().map(|lane| lane.marks.len()).sum();
    if count > TARGET_MARK_COUNT {
        let wider = MIN_MARK_SPACING * count as f64 / TARGET_MARK_COUNT as f64;
        arranged = arrange_lanes(wider, false);
    }
    let shown = items.len() - outside.0 - outside.1;
    Layout {
        window,
        axis,
        width,
        lanes: arranged,
        ticks: list_dated_ticks(window, width),
        shown,
        outside,
    }
}

struct LaneItems<'a> {
    name: &'a str,
    /// Indices of the items inside the window.
    inside: Vec<usize>,
    /// Minimum number of rows per band.
    rows: [usize; BANDS],
}

impl LaneItems<'_> {
    /// Stacks spans in non-overlapping rows and clusters the remaining items.
    fn arrange(
        &self,
        items: &[Item],
        axis: Axis,
        (spacing, is_full_zoom): (f64, bool),
        x_of: &impl Fn(Micros) -> f64,
    ) -> Lane {
        let mut spans = Vec::new();
        let mut points: Vec<(f64, usize, Micros)> = Vec::new();
        for index in &self.inside {
            let Some((start, end)) = items.get(*index).map(|item| item.on(axis)) else { continue };
            let (left, right) = (x_of(start), x_of(end));
            if right - left >= MIN_SPAN_WIDTH {
                spans.push(Mark {
                    x: left,
                    width: right - left,
                    row: 0,
                    items: vec![*index],
                    window: Window { start, end },
                });
            } else {
                points.push((left, *index, start));
            }
        }
        // Rows are relative to their band until all band heights are known.
        let mut marks: Vec<(Band, Mark)> = Vec::new();
        let (stacked, overflow) = stack(spans);
        marks.extend(stacked.into_iter().map(|span| (Band::Spans, span)));
        points.extend(
            overflow
                .iter()
                .filter_map(|span| Some((span.x, *span.items.first()?, span.window.start))),
        );
        points.sort_by(|one, other| one.0.total_cmp(&other.0));
        // Cluster per band, so that other entries never hide an action.
        let mut last: [Option<usize>; BANDS] = [None; BANDS];
        for (x, index, at) in points {
            let Some(band) = items.get(index).map(|item| item.kind.band()) else { continue };
            let Some(last) = last.get_mut(band as usize) else { continue };
            match last.and_then(|index| marks.get_mut(index)) {
                Some((_, cluster)) if x - cluster.x < spacing => {
                    cluster.items.push(index);
                    cluster.window.start = cluster.window.start.min(at);
                    cluster.window.end = cluster.window.end.max(at);
                }
                _ => {
                    *last = Some(marks.len());
                    marks.push((band, Mark::point(x, 0, index, at)));
                }
            }
        }
        let marks = expand_small_clusters(marks, is_full_zoom, |index| {
            items.get(index).map(|item| item.on(axis).0).map(|at| (x_of(at), at))
        });
        let mut rows = self.rows;
        for (band, mark) in &marks {
            if let Some(rows) = rows.get_mut(*band as usize) {
                *rows = (*rows).max(mark.row + 1);
            }
        }
        let above = |band: Band| rows.iter().take(band as usize).sum::<usize>();
        let marks = marks
            .into_iter()
            .map(|(band, mark)| Mark { row: above(band) + mark.row, ..mark })
            .collect();
        Lane { name: self.name.to_owned(), rows: rows.iter().sum(), marks }
    }
}

/// Assigns spans to non-overlapping rows, longest first. Returns the placed spans from left to
/// right, and those that did not fit.
fn stack(mut spans: Vec<Mark>) -> (Vec<Mark>, Vec<Mark>) {
    spans.sort_by(|one, other| other.width.total_cmp(&one.width));
    let mut overflow = spans.split_off(MAX_SPANS.min(spans.len()));
    let mut stacked: Vec<Mark> = Vec::new();
    for span in spans {
        let covers =
            |other: &&Mark| other.x < span.x + span.width && span.x < other.x + other.width;
        let free = (0..MAX_SPAN_ROWS).find(|row| {
            !stacked.iter().filter(|other| other.row == *row).any(|other| covers(&other))
        });
        match free {
            Some(row) => stacked.push(Mark { row, ..span }),
            None => overflow.push(span),
        }
    }
    stacked.sort_by(|one, other| one.x.total_cmp(&other.x));
    (stacked, overflow)
}

/// Stacks the entries of small clusters that zooming cannot separate. `locate` returns an item's x
/// position and time.
fn expand_small_clusters(
    marks: Vec<(Band, Mark)>,
    is_full_zoom: bool,
    locate: impl Fn(usize) -> Option<(f64, Micros)>,
) -> Vec<(Band, Mark)> {
    let limit = if is_full_zoom { FULL_ZOOM.1 } else { MAX_STACKED };
    let mut expanded = Vec::with_capacity(marks.len());
    // The x position of the last mark in each row of each band.
    let mut last: [Vec<f64>; BANDS] = Default::default();
    for (band, mark) in marks {
        let is_few = (2..=limit).contains(&mark.items.len())
            && (is_full_zoom || mark.window.start == mark.window.end);
        let Some(last) = last.get_mut(band as usize).filter(|_| is_few) else {
            expanded.push((band, mark));
            continue;
        };
        for index in mark.items {
            let Some((x, at)) = locate(index) else { continue };
            let row =
                last.iter().position(|last| x - last >= MIN_MARK_SPACING).unwrap_or(last.len());
            match last.get_mut(row) {
                Some(last) => *last = x,
                None => last.push(x),
            }
            expanded.push((band, Mark::point(x, row, index, at)));
        }
    }
    expanded
}

/// The first tick also has its date, and midnight its year.
fn list_dated_ticks(window: Window, width: f64) -> Vec<Tick> {
    let mut ticks = list_ticks(window, width, MIN_TICK_SPACING, |tick| tick.at > window.start);
    for (index, Tick { at, label, .. }) in ticks.iter_mut().enumerate() {
        if at.secs() % 86_400 == 0 {
            *label = at.day();
        } else if index == 0
            && let Some((day, _)) = at.short().rsplit_once(' ')
        {
            *label = format!("{day} {label}");
        }
    }
    ticks
}
