//! Lays a chart out in each width of a layout, and makes markup of the drawings.

use super::frame::{Frame, Size, list_aligned_sizes};
use super::labels::draw_labels;
use super::option::build_option;
use super::paint::Paint;
use super::scene::Scene;
use super::table::draw_table;
use super::text::Pen;
use super::{DrawnLeadership, LeadershipChart, LeadershipLayout};
use crate::inline::wrap_aligned_plot;
use safe_html::{Html, format_html};
use std::collections::BTreeSet;
use std::sync::Arc;

const SHARE_DEFINITION: &str = "The even share is the mean of the brokers that report.";
/// The height of a line of the key in a file, in pixels.
const KEY_LINE_HEIGHT: f64 = 20.0;

/// A chart whose options are still to be drawn.
#[derive(Clone, Debug)]
pub struct LeadershipPlan {
    layout: LeadershipLayout,
    is_aligned: bool,
    description: String,
    /// The widest comes last.
    variants: Vec<Variant>,
    paints: BTreeSet<Paint>,
    table: Html,
}

/// An ECharts option that is laid out for one size in pixels. It has no text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SizedOption {
    pub json: String,
    pub width: u16,
    pub height: u16,
}

impl SizedOption {
    pub(crate) fn new(chart: &charming::Chart, width: u16, height: u16) -> Self {
        // Serializing fails only for a map whose keys are not strings.
        Self { json: serde_json::to_string(chart).unwrap_or_default(), width, height }
    }
}

/// The chart in one width.
#[derive(Clone, Debug)]
struct Variant {
    class: &'static str,
    frame: Frame,
    option: SizedOption,
    /// SVG shapes that go on top of the drawing.
    labels: Html,
}

impl LeadershipChart {
    pub fn lay_out(&self, layout: LeadershipLayout) -> LeadershipPlan {
        let intervals = self.list_intervals();
        let scene = Scene::new(self, &intervals, layout);
        let description = self.find_shown_headline().map_or_else(
            || format!("Partitions{} led by each broker.", self.qualify_partitions()),
            |headline| format!("{} {}", headline.lead, headline.rest).trim_end().to_owned(),
        );
        let sizes = if scene.rows.is_empty() {
            Vec::new()
        } else if scene.is_aligned() {
            list_aligned_sizes()
        } else {
            layout.list_sizes()
        };
        LeadershipPlan {
            layout,
            is_aligned: scene.is_aligned(),
            description,
            variants: sizes.into_iter().map(|size| Variant::new(&scene, size)).collect(),
            paints: scene.list_paints(),
            table: draw_table(self, &intervals),
        }
    }
}

impl Variant {
    fn new(scene: &Scene<'_>, size: Size) -> Self {
        let frame = Frame::new(scene, size);
        #[expect(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "a layout has few rows, and is about a thousand pixels wide"
        )]
        let (width, height) = (frame.width as u16, frame.height as u16);
        let option = SizedOption::new(&build_option(scene, &frame), width, height);
        let mut labels = draw_labels(scene, &frame);
        if let Some((lanes, axis)) = frame.lanes.zip(scene.axis)
            && scene.layout == LeadershipLayout::Page
        {
            labels += format_html!(
                "<rect class=\"leadership-lanes\" data-range=\"{} {}\" x=\"{}\" y=\"{}\" width=\"{}\" \
                 height=\"{}\" fill=\"transparent\"/>",
                axis.start.millis(),
                axis.end.millis(),
                lanes.left,
                lanes.top,
                lanes.width(),
                lanes.height()
            );
        }
        Self { class: size.class, frame, option, labels }
    }
}

impl LeadershipPlan {
    pub fn list_options(&self) -> Vec<SizedOption> {
        self.variants.iter().map(|variant| variant.option.clone()).collect()
    }

    /// `drawings` has the SVG element of each option, in their order.
    pub fn assemble(&self, drawings: &[Arc<str>]) -> DrawnLeadership {
        let mut drawn = DrawnLeadership::default();
        let mut pictures = Html::default();
        for (variant, drawing) in self.variants.iter().zip(drawings) {
            let Frame { width, height, .. } = variant.frame;
            let shapes = unwrap_svg(drawing) + &variant.labels;
            pictures += self.wrap_picture(variant, &shapes);
            if self.layout == LeadershipLayout::Figure {
                drawn.svg = self.draw_file(shapes, width, height);
            }
        }
        if self.is_aligned {
            pictures = wrap_aligned_plot(&pictures);
        }
        let (key, table) = (self.draw_key(), &self.table);
        let hidden_table = || format_html!("<div class=\"sr-only\">{table}</div>");
        let (class, below) = match self.layout {
            LeadershipLayout::Page => (
                "in-page",
                format_html!("{key}<details><summary>Table of values</summary>{table}</details>"),
            ),
            LeadershipLayout::Card => ("in-card", key + hidden_table()),
            // A document describes its figures itself.
            LeadershipLayout::Figure => ("in-figure", key),
        };
        drawn.html =
            format_html!("<div class=\"leadership-chart {class}\">{pictures}{below}</div>");
        drawn
    }

    /// Aligned lanes fill their box at any scale, and their names stand out into the figure's margin.
    fn wrap_picture(&self, variant: &Variant, shapes: &Html) -> Html {
        let Variant { class, frame, .. } = variant;
        let Some(lanes) = frame.lanes.filter(|_| self.is_aligned) else {
            let svg = self.wrap_svg(shapes, frame.width, frame.height);
            return format_html!("<div class=\"leadership-drawing {class}\">{svg}</div>");
        };
        format_html!(
            "<div class=\"{class}\"><svg width=\"100%\" viewBox=\"{} 0 {} {}\" role=\"img\" \
             aria-label=\"{}\">{shapes}</svg></div>",
            lanes.left,
            lanes.width(),
            frame.height,
            self.description
        )
    }

    fn wrap_svg(&self, shapes: &Html, width: f64, height: f64) -> Html {
        format_html!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" \
             viewBox=\"0 0 {width} {height}\" font-family=\"var(--font-sans)\" role=\"img\" \
             aria-label=\"{}\">{shapes}</svg>",
            self.description
        )
    }

    /// The card has room only for the exceptions.
    fn draw_key(&self) -> Html {
        let is_card = self.layout == LeadershipLayout::Card;
        let draw_entry = |paint: &Paint| {
            format_html!(
                "<span><svg width=\"14\" height=\"10\" aria-hidden=\"true\">{}</svg>{}</span> ",
                paint.draw_swatch(),
                paint.explain()
            )
        };
        let paints = self.paints.iter().filter(|paint| !is_card || **paint != Paint::Even);
        let mut entries: Html = paints.map(draw_entry).collect();
        if !is_card {
            entries += format_html!("<span>{SHARE_DEFINITION}</span>");
        }
        if entries.is_empty() {
            entries
        } else {
            format_html!("<p class=\"leadership-key\">{entries}</p>")
        }
    }

    /// One SVG element with the key below the drawing.
    fn draw_file(&self, mut shapes: Html, width: f64, height: f64) -> Html {
        let pen = Pen::new(11.0, "var(--text-secondary)");
        let (mut left, mut middle) = (0.0, height + KEY_LINE_HEIGHT / 2.0);
        let entries = self.paints.iter().map(|paint| (paint.draw_swatch(), paint.explain()));
        for (swatch, text) in entries.chain([(Html::default(), SHARE_DEFINITION.to_owned())]) {
            let indent = if swatch.is_empty() { 0.0 } else { 20.0 };
            if left + indent + pen.measure(&text) > width {
                (left, middle) = (0.0, middle + KEY_LINE_HEIGHT);
            }
            shapes += &format_html!(
                "<g transform=\"translate({left:.0} {})\">{swatch}</g>",
                middle - 5.0
            );
            shapes += pen.write(&text, left + indent, middle);
            left += indent + pen.measure(&text) + 12.0;
        }
        self.wrap_svg(&shapes, width, middle + KEY_LINE_HEIGHT / 2.0)
    }
}

/// The content of an SVG element.
fn unwrap_svg(drawing: &str) -> Html {
    let content = drawing.split_once('>').and_then(|(_, rest)| rest.strip_suffix("</svg>"));
    Html::trust(content.unwrap_or_default().to_owned())
}

/// Makes the drawing of `option` fill a box of any size.
pub(crate) fn stretch_drawing(option: &SizedOption, drawing: &str) -> Html {
    format_html!(
        "<svg class=\"axis-series\" width=\"100%\" height=\"100%\" viewBox=\"0 0 {} {}\" \
         preserveAspectRatio=\"none\" aria-hidden=\"true\">{}</svg>",
        option.width,
        option.height,
        unwrap_svg(drawing)
    )
}
