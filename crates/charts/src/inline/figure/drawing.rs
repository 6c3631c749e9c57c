//! Wraps the shapes of a figure for a page and for a file.

use super::FigureOptions;
use crate::inline::axis::{LAYOUT_WIDTHS, shorten};
use crate::inline::draw_svg;
use crate::inline::shapes::escape_text;
use safe_html::{Html, format_html};
use views::proof::ChartProof;

/// In pixels.
const FILE_WIDTH: f64 = 720.0;
pub(super) const FILE_PADDING: f64 = 8.0;
const HEADING_HEIGHT: f64 = 16.0;
const NOTE_HEIGHT: f64 = 13.0;
/// The margin of charts that share their time axis. It fits a name such as `events-broker-2`.
pub(super) const SHARED_MARGIN: f64 = 110.0;
/// The file has the labels of this layout, which fits beside the widest margin.
const FILE_LAYOUT: u16 = 480;

/// Horizontal positions are in percent of the plot, and vertical ones in pixels.
#[derive(Default)]
pub(super) struct Drawing {
    pub height: f64,
    /// The room that labels need to the left of the plot, in pixels.
    pub margin: f64,
    pub shapes: Html,
    /// For each of [`LAYOUT_WIDTHS`].
    pub labels: [Html; LAYOUT_WIDTHS.len()],
}

impl Drawing {
    pub(crate) fn of_heading(text: &str) -> Self {
        let labels = LAYOUT_WIDTHS.map(|width| {
            let text = escape_text(&shorten(text, width.into()));
            format_html!("<text y=\"12\" font-weight=\"600\" fill=\"var(--text)\">{text}</text>")
        });
        Self { height: HEADING_HEIGHT, labels, ..Self::default() }
    }

    /// Stands above the value axis, where it can be read without turning the page.
    pub(crate) fn of_axis_name(text: &str) -> Self {
        Self::of_note(&format!("↑ {text}"))
    }

    pub(crate) fn of_note(text: &str) -> Self {
        let labels = LAYOUT_WIDTHS.map(|width| {
            format_html!("<text y=\"11\">{}</text>", escape_text(&shorten(text, width.into())))
        });
        Self { height: NOTE_HEIGHT, labels, ..Self::default() }
    }

    /// Starts the plot where those of the adjacent charts start.
    pub(crate) fn line_up(&mut self, options: &FigureOptions) {
        if options.find_shared_axis().is_some() {
            self.margin = SHARED_MARGIN;
        }
    }

    /// Adds another drawing below.
    pub fn append(&mut self, other: &Self) {
        let top = self.height;
        let lower =
            |markup: &Html| format_html!("<g transform=\"translate(0 {top})\">{markup}</g>");
        self.shapes += lower(&other.shapes);
        for (own, added) in self.labels.iter_mut().zip(&other.labels) {
            *own += lower(added);
        }
        self.height += other.height;
        self.margin = self.margin.max(other.margin);
    }

    pub(crate) fn into_chart(self, description: String, options: &FigureOptions) -> ChartProof {
        let (html, file) = (self.to_html(options.label_drawing(&description)), self.to_file());
        ChartProof::new(html.into_string(), file.into_string(), description)
    }

    pub fn to_html(&self, description: &str) -> Html {
        let layouts = LAYOUT_WIDTHS.iter().zip(&self.labels);
        let labels: Html = layouts
            .map(|(width, labels)| format_html!("<g class=\"from-{width}\">{labels}</g>"))
            .collect();
        wrap_plot(&draw_svg(&self.group(&labels), self.height, description), self.margin)
    }

    pub(crate) fn to_file(&self) -> Html {
        let mut layouts = LAYOUT_WIDTHS.iter().zip(&self.labels);
        let labels = layouts.find(|(width, _)| **width == FILE_LAYOUT).map(|(_, own)| own.clone());
        let left = self.margin + FILE_PADDING;
        format_html!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{FILE_WIDTH}\" height=\"{height}\" \
             viewBox=\"0 0 {FILE_WIDTH} {height}\" font-family=\"var(--font-sans)\">\
             <svg x=\"{left:.0}\" width=\"{:.0}\" height=\"{height}\" overflow=\"visible\">{}</svg></svg>",
            FILE_WIDTH - left - 3.0 * FILE_PADDING,
            self.group(&labels.unwrap_or_default()),
            height = self.height,
        )
    }

    fn group(&self, labels: &Html) -> Html {
        format_html!("<g font-size=\"11\" fill=\"var(--text-muted)\">{}{labels}</g>", self.shapes)
    }
}

/// Gives a plot that is drawn elsewhere the margins of the charts that share its time axis.
pub(crate) fn wrap_aligned_plot(plot: &Html) -> Html {
    wrap_plot(plot, SHARED_MARGIN)
}

fn wrap_plot(plot: &Html, margin: f64) -> Html {
    format_html!("<div class=\"figure-plot\" style=\"--axis:{margin:.0}px\">{plot}</div>")
}

/// Makes one file of several, each beneath the last. A file without a view box is left out.
pub(super) fn stack_files<'a>(files: impl Iterator<Item = &'a Html>) -> Html {
    let mut width: f64 = 0.0;
    let mut height = 0.0;
    let mut parts = Html::default();
    for file in files {
        let Some([own_width, own_height]) = read_size(file.as_str()) else { continue };
        parts += format_html!("<g transform=\"translate(0 {height})\">{file}</g>");
        width = width.max(own_width);
        height += own_height;
    }
    format_html!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" \
         viewBox=\"0 0 {width} {height}\" font-family=\"var(--font-sans)\">{parts}</svg>"
    )
}

fn read_size(file: &str) -> Option<[f64; 2]> {
    let (_, rest) = file.split_once("viewBox=\"0 0 ")?;
    let (width, height) = rest.split_once('"')?.0.split_once(' ')?;
    Some([width.parse().ok()?, height.parse().ok()?])
}

pub(super) fn draw_stroke(path: &str, colour: &str, width: f64, dashes: &str) -> Html {
    format_html!(
        "<path d=\"{path}\" fill=\"none\" stroke=\"{colour}\" stroke-width=\"{width}\" \
         stroke-dasharray=\"{dashes}\" stroke-linejoin=\"round\" stroke-linecap=\"round\" \
         vector-effect=\"non-scaling-stroke\"/>"
    )
}
