//! Renders a timeline layout as SVG for pages and exports.

use super::{Category, Item, Kind, Lane, Layout, Mark, Tick, format_occurred};
use evidence::display::shorten;
use evidence::time::{Micros, Window, Zone};
use ledger::id::AnyId;
use ledger::model::event::{Occurred, Precision};
use ledger::model::state::State;
use ledger::text::one_line;
use safe_html::{Html, format_html};
use std::borrow::Cow;
use std::fmt::Write;

/// Link targets and the secondary time zone of a drawing.
pub struct Links<'a> {
    /// URL prefix for item links, such as `/i/<slug>/`. `None` in exports.
    pub thing: Option<&'a str>,
    /// Time zone for a second row of axis labels below UTC.
    pub zone: Option<&'a Zone>,
    /// URL prefix for cluster links, to which `from=...` is appended: `/i/<slug>/timeline?`. `None`
    /// in exports.
    pub window: Option<&'a str>,
}

pub const LEGEND: &str =
    "Circles: events. Bars: periods. Squares: changes. Triangles: alerts. Diamonds: actions.";

/// The longest text of an item, in characters.
const MAX_TEXT_CHARS: usize = 120;
/// In pixels, like all sizes below. Keeps click targets far enough apart.
const ROW_HEIGHT: f64 = 24.0;
/// The height of a span.
const BAR_HEIGHT: f64 = 18.0;
/// A generous estimate, because text cannot be measured here.
const CHAR_WIDTH: f64 = 6.5;
/// Keeps a label clear of the next mark, which may be a cluster.
const LABEL_CLEARANCE: f64 = 20.0;
const MAX_LABEL_WIDTH: f64 = 400.0;
const LANE_PADDING: f64 = 8.0;
const AXIS_HEIGHT: f64 = 26.0;
/// Leaves space for the lane names.
const LEFT_MARGIN: f64 = 130.0;
const MAX_LANE_NAME_CHARS: usize = 20;
const RIGHT_MARGIN: f64 = 14.0;

/// The lane width for a drawing `width` pixels wide, with a minimum for legibility.
pub fn lane_width(width: f64) -> f64 {
    (width - LEFT_MARGIN - RIGHT_MARGIN).max(150.0)
}

/// Renders a layout. Each mark has an accessible name and links to its item; a cluster links to its
/// time window.
pub fn svg(layout: &Layout, items: &[Item], links: &Links<'_>) -> String {
    svg_for(&State::default(), layout, items, links)
}

/// Like [`svg`], with the short titles and entry types of an incident.
pub fn svg_for(state: &State, layout: &Layout, items: &[Item], links: &Links<'_>) -> String {
    let mut out = Html::default();
    let top = if links.zone.is_some() { AXIS_HEIGHT + 16.0 } else { AXIS_HEIGHT };
    let rows = |rows: usize| ROW_HEIGHT * rows as f64;
    let height_of = |lane: &Lane| rows(lane.rows.max(1)) + LANE_PADDING;
    let height = top + layout.lanes.iter().map(height_of).sum::<f64>();
    let width = LEFT_MARGIN + layout.width + RIGHT_MARGIN;
    // Shared attributes go on the root, because every element and attribute delays the first paint.
    out += format_html!(
        "<svg class=\"tl\" data-axis=\"{} {} {LEFT_MARGIN} {}\" viewBox=\"0 0 {width:.0} {height:.0}\" width=\"{width:.0}\" height=\"{height:.0}\" role=\"group\" aria-label=\"{}\" \
         font-size=\"12\" fill=\"var(--surface-muted)\" stroke=\"var(--neutral-fill)\">",
        layout.window.start.millis(),
        layout.window.end.millis(),
        LEFT_MARGIN + layout.width,
        summary(layout)
    );
    let (mut rules, mut times, mut layers) = (String::new(), Html::default(), Layers::default());
    for tick in &layout.ticks {
        let x = LEFT_MARGIN + tick.x;
        let _ = write!(rules, "M{x:.1} {top}V{height:.1}");
        times += format_html!(
            "<text x=\"{x:.1}\" y=\"16\"{}>{}</text>",
            anchor(layout, tick),
            tick.label
        );
    }
    let painter = Painter { state, items, links };
    let mut y = top;
    for lane in &layout.lanes {
        let name = shorten(&lane.name, MAX_LANE_NAME_CHARS);
        let lane_height = height_of(lane);
        let _ = write!(rules, "M0 {y:.1}H{width:.1}");
        layers.marks += format_html!(
            "<text x=\"0\" y=\"{:.1}\" fill=\"var(--text)\" stroke=\"none\">{name}</text>",
            y + lane_height / 2.0 + 4.0
        );
        for mark in &lane.marks {
            let place = Place {
                x: LEFT_MARGIN + mark.x,
                y: y + LANE_PADDING / 2.0 + rows(mark.row) + ROW_HEIGHT / 2.0,
                space: space_after(mark, lane, layout.width),
                space_before: space_before(mark, lane),
            };
            painter.draw(&mut layers, mark, place);
        }
        y += lane_height;
    }
    out += format_html!(
        "<path d=\"{rules}\" stroke=\"var(--border)\"/><g fill=\"var(--text-secondary)\" stroke=\"none\" text-anchor=\"middle\">{times}</g>"
    );
    if let Some(zone) = links.zone {
        write_local_ticks(&mut out, layout, zone);
    }
    let Layers { marks, counts } = layers;
    out += marks;
    // One `<text>` holds all counts, because each is laid out separately. The link titles repeat
    // the counts for screen readers.
    if !counts.is_empty() {
        out += format_html!(
            "<text fill=\"var(--text)\" stroke=\"none\" text-anchor=\"middle\" pointer-events=\"none\" aria-hidden=\"true\">{counts}</text>"
        );
    }
    out += format_html!("</svg>");
    out.into_string()
}

/// Writes axis labels in `zone`. The date appears when it changes or initially differs from UTC;
/// the offset appears on the first label and when it changes.
fn write_local_ticks(out: &mut Html, layout: &Layout, zone: &Zone) {
    let mut last_day = layout.ticks.first().map(|tick| tick.at.day()).unwrap_or_default();
    let mut last_offset = String::new();
    *out += format_html!("<g fill=\"var(--text-muted)\" stroke=\"none\" text-anchor=\"middle\">");
    for tick in &layout.ticks {
        let local = zone.to_local(tick.at);
        let (day, offset) = (local.day(), zone.offset(tick.at));
        let clock = local.clock();
        let mut label = if day == last_day {
            clock.get(..5).unwrap_or(&clock).to_owned()
        } else {
            local.short()
        };
        if offset != last_offset {
            label = format!("{label} {offset}");
        }
        (last_day, last_offset) = (day, offset);
        *out += format_html!(
            "<text x=\"{:.1}\" y=\"32\"{}>{label}</text>",
            LEFT_MARGIN + tick.x,
            anchor(layout, tick)
        );
    }
    *out += format_html!("</g>");
}

/// Right-aligns a label that would overflow the drawing.
fn anchor(layout: &Layout, tick: &Tick) -> Html {
    if tick.x > layout.width - 30.0 {
        format_html!(" text-anchor=\"end\"")
    } else {
        Html::default()
    }
}

/// SVG fragments, from back to front.
#[derive(Default)]
struct Layers {
    /// Lane names and marks.
    marks: Html,
    /// Item counts of clusters.
    counts: Html,
}

/// The start and vertical centre of a mark.
#[derive(Clone, Copy)]
struct Place {
    x: f64,
    y: f64,
    /// The width from `x` that the mark and its label may use.
    space: f64,
    /// The free width to the left of `x`.
    space_before: f64,
}

fn space_after(mark: &Mark, lane: &Lane, lane_width: f64) -> f64 {
    let later = lane.marks.iter().filter(|other| other.row == mark.row && other.x > mark.x);
    later.map(|other| other.x - LABEL_CLEARANCE).fold(lane_width + RIGHT_MARGIN, f64::min) - mark.x
}

/// Leaves space for the longest possible label of each earlier mark.
fn space_before(mark: &Mark, lane: &Lane) -> f64 {
    let earlier = lane.marks.iter().filter(|other| other.row == mark.row && other.x < mark.x);
    let ends = earlier.map(|other| other.x + other.width + MAX_LABEL_WIDTH + LABEL_CLEARANCE);
    mark.x - ends.fold(0.0, f64::max)
}

struct Painter<'a> {
    state: &'a State,
    items: &'a [Item],
    links: &'a Links<'a>,
}

impl Painter<'_> {
    /// The title of a trigger's finding would not say that it is the trigger.
    fn find_title(&self, item: &Item) -> Option<Cow<'_, str>> {
        if item.is_trigger() { None } else { self.state.timeline_title(item.id) }
    }

    fn draw(&self, layers: &mut Layers, mark: &Mark, place: Place) {
        match mark.items.as_slice() {
            [only] => {
                if let Some(item) = self.items.get(*only) {
                    self.draw_item(&mut layers.marks, item, mark, place);
                }
            }
            _ => self.draw_cluster(layers, mark, place),
        }
    }

    fn draw_cluster(&self, layers: &mut Layers, mark: &Mark, place: Place) {
        let (count, Place { x, y, .. }) = (mark.items.len(), place);
        let name = format!("Zoom in on {count} entries, {}", format_window(mark.window));
        let url = self.links.window.map(|prefix| {
            let (start, end) = zoom_window(mark.window);
            format!("{prefix}from={}&to={}", start.rfc3339(), end.rfc3339())
        });
        let width = 21.0 + 7.0 * f64::from(count.checked_ilog10().unwrap_or(0));
        let (left, top) = (x - width / 2.0, y - 8.0);
        open_link(&mut layers.marks, url.as_deref(), None, mark.window, &name);
        layers.marks += format_html!(
            r#"<rect x="{left:.1}" y="{top:.1}" width="{width}" height="16" rx="8"/>"#
        );
        // The first entry names the cluster, if there is room after it.
        if let Some(first) = mark.items.first().and_then(|index| self.items.get(*index)) {
            let title = self.find_title(first);
            let text = one_line(title.as_deref().unwrap_or(&first.text), MAX_TEXT_CHARS);
            let offset = width / 2.0 - 6.0;
            let after = Place { x: x + offset, space: place.space - offset, space_before: 0.0, y };
            write_label(&mut layers.marks, &text, first, 0.0, after);
        }
        close_link(&mut layers.marks, url.is_some());
        layers.counts += format_html!(r#"<tspan x="{x:.1}" y="{:.1}">{count}</tspan>"#, y + 4.0);
    }

    fn draw_item(&self, out: &mut Html, item: &Item, mark: &Mark, place: Place) {
        let category = Category::of(self.state, item.id, item.kind);
        let text = one_line(&item.text, MAX_TEXT_CHARS);
        let time = format_occurrence(self.state, item, mark.window);
        let suffix = if item.fallen { ", retracted" } else { "" };
        let id = if item.id.is_shown() { format!(" {}", item.id) } else { String::new() };
        let name = format!("{time}, {}{id}{suffix}: {text}", category.label().to_lowercase());
        let url = self.links.thing.map(|prefix| format!("{prefix}{}", item.id));
        let (color, background) = category.colors();
        let (shape, fill) = if mark.width > 0.0 {
            (span_shape(item, mark.width, place), background)
        } else {
            let is_hollow = item.fallen || item.precision == Precision::About;
            (point_shape(item.kind, place), if is_hollow { background } else { color })
        };
        let dashed =
            if item.fallen { format_html!(r#" stroke-dasharray="3 2""#) } else { Html::default() };
        open_link(out, url.as_deref(), Some(item.id), mark.window, &name);
        *out += format_html!(r#"<{shape} fill="{fill}" stroke="{color}"{dashed}/>"#);
        let title = self.find_title(item);
        write_label(out, title.as_deref().unwrap_or(&text), item, mark.width, place);
        close_link(out, url.is_some());
    }
}

fn span_shape(item: &Item, width: f64, Place { x, y, .. }: Place) -> Html {
    let top = y - BAR_HEIGHT / 2.0;
    if item.precision == Precision::Between {
        format_html!(r#"path d="M{x:.1} {:.1}v12m0 -6h{width:.1}m0 -6v12""#, y - 6.0)
    } else if item.open {
        // An arrowhead marks an ongoing span.
        format_html!(r#"path d="M{x:.1} {top:.1}h{width:.1}l9 9l-9 9H{x:.1}z""#)
    } else {
        format_html!(
            r#"rect x="{x:.1}" y="{top:.1}" width="{width:.1}" height="{BAR_HEIGHT}" rx="4""#
        )
    }
}

fn point_shape(kind: Kind, Place { x, y, .. }: Place) -> Html {
    let outline = match kind {
        Kind::Moment => return format_html!(r#"circle cx="{x:.1}" cy="{y:.1}" r="5""#),
        Kind::Change => "m-4.5 -4.5h9v9h-9z",
        Kind::Alert => "m0 -6l6 11h-12z",
        Kind::Action => "m0 -6l6 6l-6 6l-6 -6z",
        Kind::Retraction => "m-4 -4l8 8m0 -8l-8 8",
    };
    format_html!(r#"path d="M{x:.1} {y:.1}{outline}" stroke-width="1.5""#)
}

/// Writes the label inside a span or beside the mark, wherever most of it fits.
fn write_label(out: &mut Html, text: &str, item: &Item, width: f64, place: Place) {
    let (padding, gap) = (6.0, 11.0);
    let bar_width = if item.precision == Precision::Between { 0.0 } else { width };
    let positions = [
        (fit_label(text, place.space_before - gap), -gap, format_html!(r#" text-anchor="end""#)),
        (fit_label(text, place.space - width - gap), width + gap, Html::default()),
        (fit_label(text, bar_width - 2.0 * padding), padding, Html::default()),
    ];
    // The last position wins a tie.
    let (label, offset, anchor) =
        positions.into_iter().max_by_key(|(label, ..)| label.chars().count()).unwrap_or_default();
    if !label.is_empty() {
        let (x, y) = (place.x + offset, place.y + 4.0);
        let struck = if item.fallen {
            format_html!(r#" text-decoration="line-through""#)
        } else {
            Html::default()
        };
        *out += format_html!(
            r#"<text x="{x:.1}" y="{y:.1}" fill="var(--text)" stroke="none"{anchor}{struck}>{label}</text>"#
        );
    }
}

/// Returns as many whole words as fit in `width`. East Asian characters and emoji count double.
fn fit_label(text: &str, width: f64) -> String {
    let mut used = 0.0;
    let overflow = text.find(|character: char| {
        used += if character >= '\u{2e80}' { 2.0 * CHAR_WIDTH } else { CHAR_WIDTH };
        used > width.min(MAX_LABEL_WIDTH)
    });
    let Some(end) = overflow else { return text.to_owned() };
    match text.get(..end).and_then(|start| start.rsplit_once(' ')) {
        Some((words, _)) => format!("{}…", words.trim_end_matches([',', ':', ';', '.'])),
        None => String::new(),
    }
}

/// Opens a mark's element. `data-at` holds its midpoint, so that zooming centers on the focused
/// link.
fn open_link(out: &mut Html, url: Option<&str>, item: Option<AnyId>, window: Window, label: &str) {
    match url {
        Some(url) => {
            let at = window.start.millis().midpoint(window.end.millis());
            let item = item.map(|id| format_html!(" data-item=\"{id}\"")).unwrap_or_default();
            *out += format_html!("<a href=\"{url}\" data-at=\"{at}\"{item}><title>{label}</title>");
        }
        None => {
            *out += format_html!("<g role=\"img\"><title>{label}</title>");
        }
    }
}

fn close_link(out: &mut Html, is_link: bool) {
    *out += if is_link { format_html!("</a>") } else { format_html!("</g>") };
}

/// Formats the item's time at its recorded precision.
fn format_occurrence(state: &State, item: &Item, window: Window) -> String {
    let is_span = window.end > window.start;
    let until = (is_span && !item.open).then_some(window.end);
    let open = is_span && item.open;
    format_occurred(state, Occurred { at: window.start, until, open, precision: item.precision })
}

fn format_window(window: Window) -> String {
    if window.start == window.end {
        window.start.day_time()
    } else {
        format!("{} to {}", window.start.short(), window.end.short())
    }
}

/// Pads a cluster's window by 10% on each side, to at least one minute in total.
pub(super) fn zoom_window(window: Window) -> (Micros, Micros) {
    let margin = ((window.end.0 - window.start.0) / 10).max(30_000_000);
    (Micros(window.start.0.saturating_sub(margin)), Micros(window.end.0.saturating_add(margin)))
}

/// The drawing's description for screen readers.
fn summary(layout: &Layout) -> String {
    let (before, after) = layout.outside;
    format!(
        "Timeline from {} to {} UTC: {} entries in {} lanes, {before} before and {after} after.",
        layout.window.start.day_time(),
        layout.window.end.day_time(),
        layout.shown,
        layout.lanes.len()
    )
}
