//! The time axis, and the labels of the markers above it.

use crate::model::{MarkerKind, TimeMarker};
use crate::shading::{EpisodeShade, list_shades};
use evidence::display::{Tick, list_ticks};
use evidence::time::{Micros, Window};
use ledger::rules::episodes::Episode;
use safe_html::{Html, format_html};
use std::collections::BTreeSet;

/// The least distance between ticks, in pixels.
const TICK_SPACING: f64 = 60.0;
/// How far a time may reach beyond the plot, in pixels.
const OVERHANG: f64 = 8.0;
/// The height of an episode's strip in pixels, as in the interactive chart.
const STRIP_HEIGHT: f64 = 4.0;

/// Labels are laid out for each of these plot widths, in pixels. The style sheet shows the widest
/// layout that fits.
pub(super) const LAYOUT_WIDTHS: [u16; 4] = [200, 310, 480, 760];
/// A generous average, in pixels.
pub(super) const CHAR_WIDTH: f64 = 6.8;
/// What the narrowest card leaves for the name of a row, in pixels.
pub(super) const NAME_WIDTH: f64 = 85.0;
/// A longer name would lose its number at the edge of a card. The estimate of a text's width is
/// generous, so one more character fits, as in `partition 100`.
const MAX_NUMBERED_WIDTH: f64 = NAME_WIDTH + CHAR_WIDTH;
/// The plot is divided into columns at least this wide, and the markers in one share a label.
const MIN_LABEL_WIDTH: f64 = 140.0;
const LABEL_GAP: f64 = 10.0;
/// A shortened label does not end with one of these.
const LINKING_WORDS: [&str; 12] =
    ["a", "the", "and", "is", "at", "by", "for", "in", "of", "on", "to", "with"];
/// The height that a second line of labels adds, in pixels.
pub(crate) const LABEL_LINE_HEIGHT: f64 = 14.0;

impl TimeMarker {
    pub(super) fn describe(&self, axis: TimeAxis) -> String {
        format!(
            "{} {}",
            axis.to_window().format_time(Micros::from_secs(self.at / 1_000)),
            self.label
        )
    }

    /// Its vertical line. `top` and `bottom` are in pixels.
    pub(super) fn draw_rule(&self, axis: TimeAxis, top: f64, bottom: f64) -> Html {
        let class = if self.kind == MarkerKind::Trigger { "trigger" } else { "reference" };
        format_html!(
            "<line class=\"{class}\" x1=\"{x:.2}%\" x2=\"{x:.2}%\" y1=\"{top}\" y2=\"{bottom}\" \
             data-marker=\"{}\"/>",
            self.describe(axis),
            x = axis.x(self.at),
        )
    }
}

/// The label of one marker or of a cluster. Positions are in pixels.
pub(crate) struct MarkerLabel {
    /// Where the marker that names it is.
    pub x: f64,
    /// The space that it may use.
    pub left: f64,
    pub right: f64,
    pub lines: Vec<String>,
    /// Lists all its markers.
    pub title: String,
}

/// In Unix milliseconds.
#[derive(Clone, Copy)]
pub(crate) struct TimeAxis {
    pub start: i64,
    pub end: i64,
}

impl TimeAxis {
    pub fn of_window(window: Window) -> Self {
        Self { start: window.start.millis(), end: window.end.millis() }
    }

    pub fn intersect(self, other: Self) -> Option<Self> {
        let common = Self { start: self.start.max(other.start), end: self.end.min(other.end) };
        (common.start < common.end).then_some(common)
    }

    pub fn to_window(self) -> Window {
        let [start, end] = [self.start, self.end].map(|at| Micros(at.saturating_mul(1_000)));
        Window { start, end }
    }

    /// In percent of the width.
    pub fn x(self, at: i64) -> f64 {
        (at - self.start) as f64 / (self.end - self.start).max(1) as f64 * 100.0
    }

    /// Draws the times below `y`, for each layout width.
    pub fn draw_ticks(self, y: f64) -> Html {
        for_each_width(|width| self.draw_ticks_for(width, y))
    }

    pub(crate) fn draw_ticks_for(self, width: u16, y: f64) -> Html {
        let width = f64::from(width);
        // A label that would not be centred on its time is left out.
        let fits = |tick: &Tick| {
            let margin = measure(&tick.label) / 2.0 - OVERHANG;
            (margin..=width - margin).contains(&tick.x)
        };
        let draw = |Tick { x, label, .. }| {
            let x = x / width * 100.0;
            format_html!(
                "<text x=\"{x:.2}%\" y=\"{y}\" dy=\"17\" text-anchor=\"middle\">{label}</text>"
            )
        };
        list_ticks(self.to_window(), width, TICK_SPACING, fits).into_iter().map(draw).collect()
    }

    /// Draws a strip for each episode within the axis. `bottom` is its lower edge, in pixels.
    pub(crate) fn draw_episodes(self, episodes: &[Episode], bottom: f64) -> Html {
        /// In percent. Some viewers draw no ends for a line without a length.
        const MIN_WIDTH: f64 = 0.01;
        let y = bottom - STRIP_HEIGHT / 2.0;
        // The square ends keep ten minutes visible among two weeks.
        let draw = |EpisodeShade { window, .. }| {
            let left = self.x(window.start.millis());
            let right = self.x(window.end.millis()).max(left + MIN_WIDTH);
            format_html!(
                "<line x1=\"{left:.2}%\" x2=\"{right:.2}%\" y1=\"{y}\" y2=\"{y}\" \
                 stroke=\"var(--danger)\" stroke-width=\"{STRIP_HEIGHT}\" stroke-linecap=\"square\"/>"
            )
        };
        list_shades(episodes, self.to_window()).into_iter().map(draw).collect()
    }

    /// The markers within the axis, in time order.
    pub fn select(self, markers: impl Iterator<Item = TimeMarker>) -> Vec<TimeMarker> {
        let mut markers: Vec<TimeMarker> =
            markers.filter(|marker| (self.start..=self.end).contains(&marker.at)).collect();
        markers.sort_by_key(|marker| marker.at);
        markers
    }

    /// A row of labels for each layout width; empty without markers.
    pub(crate) fn draw_marker_labels(self, markers: &[TimeMarker]) -> Html {
        if markers.is_empty() {
            return Html::default();
        }
        let draw_row = |width: u16| {
            let percent = |x: f64| x / f64::from(width) * 100.0;
            let draw = |MarkerLabel { x, left, right, lines, title }| {
                format_html!(
                    "<span style=\"--left:{:.2}%;--right:{:.2}%;--x:{:.2}cqw\">\
                     <span title=\"{}\">{}</span></span>",
                    percent(left),
                    percent(right),
                    percent(x - left),
                    join_lines(title.lines()),
                    join_lines(lines.iter().map(String::as_str))
                )
            };
            let labels: Html =
                self.lay_out(markers, f64::from(width)).into_iter().map(draw).collect();
            format_html!("<div class=\"from-{width}\">{labels}</div>")
        };
        let class = if count_label_lines(markers) > 1 { "markers two-lines" } else { "markers" };
        format_html!(
            "<div class=\"{class}\">{}</div>",
            LAYOUT_WIDTHS.into_iter().map(draw_row).collect::<Html>()
        )
    }

    /// Clusters markers, which must be in time order. Neighbouring labels share the empty columns
    /// between them.
    pub fn lay_out(self, markers: &[TimeMarker], width: f64) -> Vec<MarkerLabel> {
        let x = |marker: &TimeMarker| self.x(marker.at) / 100.0 * width;
        let columns = (width / MIN_LABEL_WIDTH).floor().max(1.0);
        let column = |marker: &TimeMarker| (x(marker) / width * columns).floor().min(columns - 1.0);
        let mut clusters = markers.chunk_by(|one, next| column(next) <= column(one)).peekable();
        let (mut labels, mut left) = (Vec::new(), 0.0);
        while let Some(members) = clusters.next() {
            let Some(first) = members.first() else { continue };
            let right = clusters.peek().and_then(|next| next.first()).map_or(width, |next| {
                ((column(first) + 1.0 + column(next)) * width / columns - LABEL_GAP) / 2.0
            });
            // A label never covers the line of an earlier marker, which it would seem to name.
            let fits = |marker: &&TimeMarker| x(marker) + MIN_LABEL_WIDTH / 2.0 <= right;
            let main = members.iter().find(|marker| marker.is_change).filter(fits).unwrap_or(first);
            if main.at > first.at {
                left = x(main);
            }
            let more = match members.len() - 1 {
                0 => String::new(),
                others => format!("\u{a0}+{others}"),
            };
            let lines = wrap(&main.label, &more, right - left, count_label_lines(markers));
            let title =
                members.iter().map(|marker| marker.describe(self)).collect::<Vec<_>>().join("\n");
            labels.push(MarkerLabel { x: x(main), left, right, lines, title });
            left = right + LABEL_GAP;
        }
        labels
    }
}

/// A single marker has the whole width, so one line is enough.
pub(crate) fn count_label_lines(markers: &[TimeMarker]) -> u8 {
    if markers.len() > 1 { 2 } else { 1 }
}

/// Breaks `text` and `suffix` into lines. Words that do not fit are dropped from the end of `text`.
fn wrap(text: &str, suffix: &str, width: f64, max_lines: u8) -> Vec<String> {
    let (mut kept, mut ellipsis) = (text, "");
    loop {
        let mut lines: Vec<String> = Vec::new();
        for word in format!("{kept}{ellipsis}{suffix}").split(' ') {
            match lines.last_mut() {
                Some(line) if measure(line) + CHAR_WIDTH + measure(word) <= width => {
                    line.extend([" ", word]);
                }
                _ => lines.push(word.to_owned()),
            }
        }
        let fits =
            lines.len() <= max_lines.into() && lines.iter().all(|line| measure(line) <= width);
        let last = kept.rsplit_once(' ');
        let dangles = kept != text && last.is_some_and(|(_, word)| LINKING_WORDS.contains(&word));
        if fits && !dangles {
            return lines;
        }
        let Some((start, _)) = last else {
            return vec![shorten(text, width - measure(suffix)) + suffix];
        };
        (kept, ellipsis) = (start.trim_end_matches([',', ':', ';']), "…");
    }
}

/// Draws one SVG group per layout width.
pub(super) fn for_each_width(draw: impl Fn(u16) -> Html) -> Html {
    let wrap = |width| format_html!("<g class=\"from-{width}\">{}</g>", draw(width));
    LAYOUT_WIDTHS.into_iter().map(wrap).collect()
}

fn join_lines<'a>(lines: impl Iterator<Item = &'a str>) -> Html {
    Html::join(lines.map(Html::from), format_html!("&#10;"))
}

/// Estimates the width of a text in pixels. Characters from East Asian scripts count double.
pub(crate) fn measure(text: &str) -> f64 {
    text.chars().map(measure_char).sum()
}

fn measure_char(character: char) -> f64 {
    if character >= '\u{2e80}' { 2.0 * CHAR_WIDTH } else { CHAR_WIDTH }
}

/// Cuts a text to a width in pixels, and marks the cut.
pub(crate) fn shorten(text: &str, width: f64) -> String {
    if measure(text) <= width {
        return text.to_owned();
    }
    let mut used = CHAR_WIDTH;
    let fits = |character: &char| {
        used += measure_char(*character);
        used <= width
    };
    format!("{}…", text.chars().take_while(fits).collect::<String>().trim_end())
}

/// Drops the trailing and leading words that all names share, until they fit a width in pixels.
pub(super) fn strip_shared_words(mut names: Vec<&str>, width: f64) -> Vec<&str> {
    const SEPARATORS: [char; 5] = ['-', '.', ':', '_', ' '];
    fn strip<'a>(parts: impl Iterator<Item = Option<(&'a str, &'a str)>>) -> Option<Vec<&'a str>> {
        let (shared, rest): (BTreeSet<&str>, Vec<&str>) = parts.collect::<Option<_>>()?;
        (shared.len() == 1 && rest.len() > 1).then_some(rest)
    }
    while names.iter().any(|name| measure(name) > width) {
        let ends =
            names.iter().map(|name| name.rsplit_once(SEPARATORS).map(|(rest, end)| (end, rest)));
        let starts = names.iter().map(|name| name.split_once(SEPARATORS));
        let numbers = names.iter().map(|name| {
            name.split_at_checked(name.find(|it: char| it.is_ascii_digit()).filter(|at| *at > 0)?)
        });
        let shorter = strip(ends).or_else(|| strip(starts)).or_else(|| strip(numbers));
        let Some(shorter) = shorter else { break };
        names = shorter;
    }
    names
}

/// Shortens names to a width in pixels, like [`strip_shared_words`].
pub(super) type NameFitter = for<'a> fn(Vec<&'a str>, f64) -> Vec<&'a str>;

/// Like [`strip_shared_words`], but `partition 3` never becomes `3`.
pub(super) fn strip_series_names(names: Vec<&str>, width: f64) -> Vec<&str> {
    let are_numbered = |names: &[&str]| names.iter().all(|name| split_numbered(name).is_some());
    let shortest_numbered = strip_shared_words(names.clone(), MAX_NUMBERED_WIDTH.max(width));
    if are_numbered(&shortest_numbered) {
        shortest_numbered
    } else {
        strip_shared_words(names, width)
    }
}

/// Like [`shorten`], but `partition 3` keeps its number.
pub(super) fn shorten_series_name(name: &str, width: f64) -> String {
    match split_numbered(name) {
        Some((word, number)) => {
            format!("{} {number}", shorten(word, width - CHAR_WIDTH - measure(number)))
        }
        None => shorten(name, width),
    }
}

/// The two parts of a name such as `partition 3`.
fn split_numbered(name: &str) -> Option<(&str, &str)> {
    name.split_once(' ').filter(|(_, number)| number.parse::<u64>().is_ok())
}
