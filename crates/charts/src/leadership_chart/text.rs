//! Measures and sets one line of text in SVG.

use crate::inline::axis;
use safe_html::{Html, format_html};

/// The size for which [`axis::measure`] estimates, in pixels.
const MEASURED_FONT: f64 = 12.0;

pub(super) fn measure(text: &str, font: f64) -> f64 {
    axis::measure(text) * font / MEASURED_FONT
}

/// Drops the middle of a name that is too wide, because brokers' names mostly differ at their end.
pub(super) fn shorten_name(name: &str, font: f64, width: f64) -> String {
    if measure(name, font) <= width {
        return name.to_owned();
    }
    let start = axis::shorten(name, width / 3.0 * MEASURED_FONT / font);
    let room = width - measure(&start, font);
    let ends = name.char_indices().rev().filter_map(|(position, _)| name.get(position..));
    let end = ends.take_while(|end| measure(end, font) <= room).last().unwrap_or_default();
    format!("{start}{end}")
}

#[derive(Clone, Copy)]
pub(super) struct Pen {
    pub font: f64,
    pub colour: &'static str,
    pub is_bold: bool,
}

impl Pen {
    pub fn new(font: f64, colour: &'static str) -> Self {
        Self { font, colour, is_bold: false }
    }

    pub fn bold(self, is_bold: bool) -> Self {
        Self { is_bold, ..self }
    }

    /// Makes the type smaller, if the text would be wider than `width`.
    pub fn fit(self, text: &str, width: f64) -> Self {
        Self { font: self.font.min(self.font * width / measure(text, self.font)), ..self }
    }

    pub fn measure(self, text: &str) -> f64 {
        measure(text, self.font)
    }

    /// `middle` is the height of the middle of its digits.
    pub fn write(self, text: &str, left: f64, middle: f64) -> Html {
        self.write_anchored(text, "start", left, middle)
    }

    pub(crate) fn write_centred(self, text: &str, centre: f64, middle: f64) -> Html {
        self.write_anchored(text, "middle", centre, middle)
    }

    pub(crate) fn write_up_to(self, text: &str, right: f64, middle: f64) -> Html {
        self.write_anchored(text, "end", right, middle)
    }

    fn write_anchored(self, text: &str, anchor: &str, x: f64, middle: f64) -> Html {
        if text.is_empty() {
            return Html::default();
        }
        let Self { font, colour, is_bold } = self;
        let weight = if is_bold { format_html!(" font-weight=\"600\"") } else { Html::default() };
        format_html!(
            "<text x=\"{x:.1}\" y=\"{:.1}\" font-size=\"{font:.1}\" text-anchor=\"{anchor}\" \
             fill=\"{colour}\"{weight}>{text}</text>",
            middle + 0.36 * font
        )
    }
}

/// Gives shapes a tooltip.
pub(super) fn add_title(shapes: &Html, title: &str) -> Html {
    format_html!("<g><title>{title}</title>{shapes}</g>")
}
