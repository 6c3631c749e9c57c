//! Lanes for a file or a document.

use super::plot::{STRIP_HEIGHT, draw_thin_lanes, style_state};
use super::{LaneChart, Row, draw_hatch_pattern, list_keys};
use crate::inline::axis::{LABEL_LINE_HEIGHT, MarkerLabel, count_label_lines, measure, shorten};
use safe_html::{Html, format_html};

const WIDTH: u16 = 900;
/// The text stays legible when this is scaled to a column of a printed page.
const NARROW_WIDTH: u16 = 640;
const MARGIN: f64 = 8.0;
const MAX_NAME_WIDTH: f64 = 220.0;
/// What the longest names and the margins take from the width.
const MAX_GUTTER_WIDTH: u16 = 244;
pub(super) const LANE_HEIGHT: f64 = 20.0;
const LINE_HEIGHT: f64 = 18.0;
pub(super) const HATCH: &str = "url(#lane-hatch)";

impl LaneChart<'_> {
    /// Draws about `limit` lanes with their counts, and the rest as thin lines. Colours and the font
    /// are CSS variables.
    pub fn to_svg(&self, limit: usize) -> String {
        self.draw_sheet(limit, WIDTH).into_string()
    }

    /// Like [`Self::to_svg`], for a proof.
    pub fn to_narrow_svg(&self, limit: usize) -> String {
        self.draw_sheet(limit, NARROW_WIDTH).into_string()
    }

    fn draw_sheet(&self, limit: usize, width: u16) -> Html {
        let (axis, (rows, rest)) = (self.axis(), self.split_rows(limit));
        let others = format!("{} others", rest.len());
        let names = rows.iter().map(|row| measure(row.lane.name));
        let left = names.fold(measure(&others), f64::max).min(MAX_NAME_WIDTH) + 2.0 * MARGIN;
        let mut sheet = Sheet { width: width.into(), left, y: MARGIN, shapes: Html::default() };
        self.draw_markers(&mut sheet);
        for row in &rows {
            let counts = row.draw_counts(sheet.plot_width(), LANE_HEIGHT);
            sheet.add_lane(
                row.lane.name,
                &(row.draw_shapes(axis, LANE_HEIGHT) + counts),
                LANE_HEIGHT,
            );
        }
        if !rest.is_empty() {
            let (shapes, height) = draw_thin_lanes(&rest);
            sheet.add_lane(&others, &shapes, height);
        }
        let ticks = axis.draw_ticks_for(width - MAX_GUTTER_WIDTH, -5.0);
        sheet.add_plot(
            &format_html!("<g font-size=\"11\" fill=\"var(--text-muted)\">{ticks}</g>"),
            24.0,
        );
        sheet.add_legend(rows.iter().chain(&rest));
        sheet.add_lines(self.list_markers().iter().map(|marker| marker.describe(axis)).collect());
        sheet.add_lines(vec![format!("Partitions led, {}", self.window.text())]);
        format_html!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" \
             viewBox=\"0 0 {width} {height}\" font-family=\"var(--font-sans)\" font-size=\"12\" \
             fill=\"var(--text)\">{}{}</svg>",
            draw_hatch_pattern(),
            sheet.shapes,
            height = sheet.y + MARGIN,
        )
    }

    fn draw_markers(&self, sheet: &mut Sheet) {
        let (axis, markers) = (self.axis(), self.list_markers());
        if markers.is_empty() {
            return;
        }
        let baseline = 12.0 + LABEL_LINE_HEIGHT * f64::from(count_label_lines(&markers) - 1);
        let draw_label = |MarkerLabel { x, right, lines, .. }| {
            let overflows = lines.iter().any(|line| x + measure(line) > right);
            let (x, anchor) = if overflows { (right, "end") } else { (x, "start") };
            let draw_line = |(line, row): (&String, u8)| {
                let y = baseline - LABEL_LINE_HEIGHT * f64::from(row);
                format_html!("<text x=\"{x:.1}\" y=\"{y}\" text-anchor=\"{anchor}\">{line}</text>")
            };
            lines.iter().rev().zip(0..).map(draw_line).collect::<Html>()
        };
        let labels = axis.lay_out(&markers, sheet.plot_width()).into_iter().map(draw_label);
        let ticks = markers.iter().map(|marker| {
            let (x, top, bottom) = (axis.x(marker.at), baseline + 4.0, baseline + 12.0);
            format_html!("<line x1=\"{x:.2}%\" x2=\"{x:.2}%\" y1=\"{top}\" y2=\"{bottom}\" stroke=\"var(--text-muted)\"/>")
        });
        sheet.add_plot(&labels.chain(ticks).collect::<Html>(), baseline + 13.0);
    }
}

/// A drawing that grows downwards.
struct Sheet {
    width: f64,
    /// Where the plots start.
    left: f64,
    y: f64,
    shapes: Html,
}

impl Sheet {
    fn plot_width(&self) -> f64 {
        self.width - self.left - MARGIN
    }

    fn add_plot(&mut self, shapes: &Html, height: f64) {
        self.shapes += format_html!(
            "<svg x=\"{:.1}\" y=\"{}\" width=\"{:.1}\" height=\"{height}\" overflow=\"visible\">{shapes}</svg>",
            self.left,
            self.y,
            self.plot_width()
        );
        self.y += height;
    }

    fn add_lane(&mut self, name: &str, shapes: &Html, height: f64) {
        self.add_text(MARGIN, &shorten(name, MAX_NAME_WIDTH), "text");
        let background =
            format_html!("<rect width=\"100%\" height=\"{height}\" fill=\"{HATCH}\"/>");
        self.add_plot(&(background + shapes), height.max(LANE_HEIGHT) + STRIP_HEIGHT + 3.0);
    }

    fn add_text(&mut self, x: f64, text: &str, ink: &str) {
        let y = self.y + 14.0;
        self.shapes +=
            format_html!("<text x=\"{x:.1}\" y=\"{y}\" fill=\"var(--{ink})\">{text}</text>");
    }

    /// Fills each line with as many texts as fit.
    fn add_lines(&mut self, texts: Vec<String>) {
        let mut x = MARGIN;
        let room = self.width - 2.0 * MARGIN;
        for text in texts.iter().map(|text| shorten(text, room)) {
            if x > MARGIN && x + measure(&text) > self.width - MARGIN {
                (x, self.y) = (MARGIN, self.y + LINE_HEIGHT);
            }
            self.add_text(x, &text, "text-secondary");
            x += measure(&text) + 2.0 * MARGIN;
        }
        if !texts.is_empty() {
            self.y += LINE_HEIGHT;
        }
    }

    fn add_legend<'a>(&mut self, rows: impl Iterator<Item = &'a Row<'a>>) {
        let (shares, states) = list_keys(rows);
        let shares = shares.into_iter().map(|share| (share.fill(), share.label()));
        let shares = shares.chain([(HATCH, "No data")]).map(|(fill, label)| ((fill, 12.0), label));
        self.add_keys("Ratio to even share", shares.collect());
        let states = states.iter().map(|(tone, label)| (style_state(*tone), label.as_str()));
        self.add_keys("Stall strip", states.collect());
    }

    /// Each key has a fill, a height and a label.
    fn add_keys(&mut self, title: &str, keys: Vec<((&str, f64), &str)>) {
        if keys.is_empty() {
            return;
        }
        self.add_text(MARGIN, title, "text-muted");
        let mut x = 140.0;
        for ((fill, height), label) in keys {
            self.shapes += format_html!(
                "<rect x=\"{x:.1}\" y=\"{}\" width=\"16\" height=\"{height}\" fill=\"{fill}\" \
                 stroke=\"var(--border-strong)\" stroke-width=\"0.5\"/>",
                self.y + 10.0 - height / 2.0
            );
            self.add_text(x + 21.0, label, "text-secondary");
            x += measure(label) + 36.0;
        }
        self.y += LINE_HEIGHT;
    }
}
