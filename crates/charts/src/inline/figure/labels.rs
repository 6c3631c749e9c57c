//! Places labels inside a plot of a given width, clear of each other.
//!
//! A label has several possible spots, each with a cost. Crossing a line or a mark adds to it. The
//! cheapest spot that is inside the plot and touches no earlier label wins.
//!
//! For example, a value is best above its dot. If the line of the fix passes there, that spot costs 4
//! more, and the one to the upper left wins at 0.5.

use crate::inline::axis::{CHAR_WIDTH, measure};
use crate::inline::shapes::escape_text;
use evidence::display::geometry::Position;
use safe_html::{Html, format_html};

/// In pixels.
const LINE_HEIGHT: f64 = 12.0;
const ASCENT: f64 = 9.0;
/// The distance of a label from what it names.
const DISTANCE: f64 = 4.0;
/// How far a label may reach beyond the right of the plot.
const OVERHANG: f64 = 12.0;
/// A name this close to another line could be taken for that line's.
const AMBIGUOUS_DISTANCE: f64 = 8.0;
const LINE_COST: f64 = 10.0;
const MARK_COST: f64 = 4.0;
const AMBIGUITY_COST: f64 = 2.0;
/// A name is tried at this many places along its line.
const PLACES: u8 = 24;

/// The path of a line, as straight pieces from left to right.
#[derive(Default)]
pub(super) struct Outline {
    pieces: Vec<[Position; 2]>,
}

impl Outline {
    /// Adds a run of points to the right of all earlier ones.
    pub fn extend(&mut self, run: &[Position]) {
        let next_points = run.iter().skip(1).chain(run.last());
        self.pieces.extend(run.iter().zip(next_points).map(|(from, to)| [*from, *to]));
    }

    /// Its top and bottom between two horizontal positions. `None` if it is absent there.
    fn measure_between(&self, left: f64, right: f64) -> Option<(f64, f64)> {
        let first = self.pieces.partition_point(|[_, to]| to.x < left);
        let pieces = self.pieces.iter().skip(first).take_while(|[from, _]| from.x <= right);
        let heights = pieces.flat_map(|[from, to]| {
            let slope = if to.x > from.x { (to.y - from.y) / (to.x - from.x) } else { 0.0 };
            [from.x.max(left), to.x.min(right)].map(|x| from.y + slope * (x - from.x))
        });
        heights.map(|y| (y, y)).reduce(|(top, bottom), (y, _)| (top.min(y), bottom.max(y)))
    }
}

#[derive(Clone, Copy)]
enum Anchor {
    Start,
    Middle,
    End,
}

/// A place for a label. Its position is on the baseline of the first line.
#[derive(Clone, Copy)]
struct Spot {
    position: Position,
    anchor: Anchor,
    cost: f64,
}

pub(super) struct Label<'a> {
    /// May have several lines.
    pub text: &'a str,
    pub ink: &'a str,
    pub is_bold: bool,
}

/// In pixels.
#[derive(Clone, Copy)]
struct Area {
    left: f64,
    right: f64,
    top: f64,
    bottom: f64,
}

impl Area {
    fn overlaps(self, other: Self) -> bool {
        self.left < other.right
            && other.left < self.right
            && self.top < other.bottom
            && other.top < self.bottom
    }
}

pub(super) struct Layout<'a> {
    plot: Area,
    outlines: &'a [Outline],
    /// The positions of vertical lines, in percent.
    rules: &'a [f64],
    taken: Vec<Area>,
    pub markup: Html,
}

impl<'a> Layout<'a> {
    pub fn new(
        width: f64,
        top: f64,
        bottom: f64,
        outlines: &'a [Outline],
        rules: &'a [f64],
    ) -> Self {
        let plot = Area { left: 0.0, right: width, top, bottom };
        Self { plot, outlines, rules, taken: Vec::new(), markup: Html::default() }
    }

    /// Above its dot, or else at a corner or below.
    pub(crate) fn place_at_dot(&mut self, label: &Label<'_>, dot: Position) {
        let above = dot.y - 2.0 * DISTANCE;
        let below = dot.y + DISTANCE + LINE_HEIGHT;
        let spots = [
            (above, Anchor::Middle, 0.0),
            (above, Anchor::End, 0.5),
            (above, Anchor::Start, 0.5),
            (below, Anchor::Start, 1.0),
            (below, Anchor::End, 1.0),
            (below, Anchor::Middle, 1.0),
            (dot.y + DISTANCE, Anchor::End, 1.5),
            (dot.y + DISTANCE, Anchor::Start, 1.5),
        ];
        let to_spot = |(y, anchor, cost)| Spot { position: Position { x: dot.x, y }, anchor, cost };
        let mut spots = Vec::from(spots.map(to_spot));
        // Beside a steep line or between marks, only a spot further away is free.
        let step = self.to_percent(LINE_HEIGHT);
        for distance in [1.0, 2.0, 3.0] {
            let cost = 1.5 + distance / 2.0;
            for y in [above, dot.y + DISTANCE, below] {
                let sides = [(-step, Anchor::End), (step, Anchor::Start)];
                spots.extend(sides.map(|(step, anchor)| Spot {
                    position: Position { x: dot.x + distance * step, y },
                    anchor,
                    cost,
                }));
            }
        }
        self.place(label, &spots);
    }

    /// Above or below a line, where that is flat and apart from the others.
    pub(crate) fn place_along(&mut self, label: &Label<'_>, outline: &Outline) {
        let half = self.to_percent(measure(label.text) / 2.0);
        let mut spots = Vec::new();
        for place in 0..=PLACES {
            let x = half + (100.0 - 2.0 * half) * f64::from(place) / f64::from(PLACES);
            let Some((top, bottom)) = outline.measure_between(x - half, x + half) else { continue };
            for y in [top - DISTANCE - 1.0, bottom + DISTANCE + ASCENT] {
                let is_near = |other: &&Outline| {
                    other.measure_between(x - half, x + half).is_some_and(|(high, low)| {
                        high - AMBIGUOUS_DISTANCE < y + DISTANCE
                            && y - LINE_HEIGHT < low + AMBIGUOUS_DISTANCE
                    })
                };
                let others = self.outlines.iter().filter(|other| !std::ptr::eq(*other, outline));
                // Of equal spots, the one nearest to the middle wins.
                let cost = AMBIGUITY_COST * others.filter(is_near).count() as f64
                    + (bottom - top) / (2.0 * LINE_HEIGHT)
                    + (x - 50.0).abs() / 100.0;
                spots.push(Spot { position: Position { x, y }, anchor: Anchor::Middle, cost });
            }
        }
        self.place(label, &spots);
    }

    /// Inside a band between two horizontal positions, as high up as possible.
    pub(crate) fn place_in_band(&mut self, label: &Label<'_>, left: f64, right: f64) {
        let is_narrow = self.to_percent(measure_lines(label.text) + 2.0 * DISTANCE) > right - left;
        let mut columns = vec![(left.midpoint(right), Anchor::Middle, 0.2)];
        if !is_narrow {
            columns.extend([(left, Anchor::Start, 0.0), (right, Anchor::End, 0.4)]);
        }
        let mut spots = Vec::new();
        for row in 1..=PLACES {
            let y = self.plot.top + LINE_HEIGHT * f64::from(row) + 1.0;
            spots.extend(columns.iter().map(|(x, anchor, cost)| Spot {
                position: Position { x: *x, y },
                anchor: *anchor,
                cost: cost + f64::from(row) / 2.0,
            }));
        }
        self.place(label, &spots);
    }

    /// A label without a free spot is left out. The figure's description has what it says.
    fn place(&mut self, label: &Label<'_>, spots: &[Spot]) {
        let rate = |spot: &Spot| {
            let area = self.measure_area(label.text, spot);
            Some((spot.cost + self.rate_area(area)?, *spot, area))
        };
        let best = spots.iter().filter_map(rate).min_by(|one, other| one.0.total_cmp(&other.0));
        if let Some((_, spot, area)) = best {
            self.taken.push(area);
            let is_crossed = self.rate_crossings(area) > 0.0;
            self.markup += draw_label(label, &spot, is_crossed);
        }
    }

    fn measure_area(&self, text: &str, spot: &Spot) -> Area {
        let width = measure_lines(text);
        let x = spot.position.x / 100.0 * self.plot.right;
        let left = match spot.anchor {
            Anchor::Start => x + DISTANCE,
            Anchor::Middle => x - width / 2.0,
            Anchor::End => x - DISTANCE - width,
        };
        let top = spot.position.y - ASCENT;
        Area {
            left,
            right: left + width,
            top,
            bottom: top + LINE_HEIGHT * text.lines().count() as f64,
        }
    }

    /// `None` if the area is not free.
    fn rate_area(&self, area: Area) -> Option<f64> {
        // Rounding may put a label that starts at the edge just outside it.
        let is_inside = area.left >= -1.0
            && area.right <= self.plot.right + OVERHANG
            && area.top >= self.plot.top - DISTANCE
            && area.bottom <= self.plot.bottom + 1.0;
        if !is_inside || self.taken.iter().any(|taken| taken.overlaps(area)) {
            return None;
        }
        Some(self.rate_crossings(area))
    }

    fn rate_crossings(&self, area: Area) -> f64 {
        let [left, right] = [area.left, area.right].map(|x| self.to_percent(x));
        let extents =
            self.outlines.iter().filter_map(|outline| outline.measure_between(left, right));
        let lines =
            extents.filter(|(top, bottom)| *top < area.bottom && area.top < *bottom).count();
        let marks = self.rules.iter().filter(|x| (left..right).contains(*x)).count();
        LINE_COST * lines as f64 + MARK_COST * marks as f64
    }

    fn to_percent(&self, pixels: f64) -> f64 {
        pixels / self.plot.right * 100.0
    }
}

fn measure_lines(text: &str) -> f64 {
    // Values consist largely of characters that are half as wide as the average.
    let count_narrow = |line: &str| line.matches([' ', '.', ',', ':', '/']).count() as f64;
    let widths = text.lines().map(|line| measure(line) - count_narrow(line) * CHAR_WIDTH / 2.0);
    widths.fold(0.0, f64::max)
}

/// One that crosses a line gets a halo, so that it stays legible.
fn draw_label(label: &Label<'_>, spot: &Spot, is_crossed: bool) -> Html {
    let halo = if is_crossed {
        format_html!(" stroke=\"var(--surface)\" stroke-width=\"3\" paint-order=\"stroke\"")
    } else {
        Html::default()
    };
    let (anchor, dx) = match spot.anchor {
        Anchor::Start => ("start", DISTANCE),
        Anchor::Middle => ("middle", 0.0),
        Anchor::End => ("end", -DISTANCE),
    };
    let draw_line = |(row, line): (usize, &str)| {
        format_html!(
            "<text x=\"{:.2}%\" y=\"{:.1}\" dx=\"{dx}\" text-anchor=\"{anchor}\" fill=\"{}\" \
             font-weight=\"{}\"{halo}>{}</text>",
            spot.position.x,
            spot.position.y + LINE_HEIGHT * row as f64,
            label.ink,
            if label.is_bold { 600 } else { 400 },
            escape_text(line)
        )
    };
    label.text.lines().enumerate().map(draw_line).collect()
}
