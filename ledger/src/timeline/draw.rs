//! Renders a timeline layout as SVG for pages and exports.

use super::{Item, Kind, Lane, Layout, Mark, Tick};
use crate::event::{Occurred, Precision};
use crate::text::{escape_html, one_line};
use evidence::time::{Micros, Window, Zone};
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

pub const LEGEND: &str = "Circles and bars: what happened. Arrow: still going on. Line between two ends: some time in between. Squares: changes. Triangles: alerts. Diamonds with a dotted line: what people did.";

const TEXT_STYLE: &str = "fill=\"var(--text)\" stroke=\"none\"";
/// The longest text of an item, in characters.
const MAX_TEXT_CHARS: usize = 120;
/// In pixels, like all sizes below. Keeps click targets far enough apart.
const ROW_HEIGHT: f64 = 24.0;
/// The height of a span.
const BAR_HEIGHT: f64 = 18.0;
const LANE_PADDING: f64 = 8.0;
const AXIS_HEIGHT: f64 = 26.0;
/// Leaves space for the lane names.
const LEFT_MARGIN: f64 = 130.0;
const RIGHT_MARGIN: f64 = 14.0;

/// The lane width for a drawing `width` pixels wide, with a minimum for legibility.
pub fn lane_width(width: f64) -> f64 {
    (width - LEFT_MARGIN - RIGHT_MARGIN).max(150.0)
}

/// Renders a layout. Each mark has an accessible name and links to its item; a cluster links to its
/// time window.
pub fn svg(layout: &Layout, items: &[Item], links: &Links<'_>) -> String {
    let mut out = String::new();
    let top = if links.zone.is_some() { AXIS_HEIGHT + 16.0 } else { AXIS_HEIGHT };
    #[expect(clippy::cast_precision_loss, reason = "there are few rows")]
    let rows = |rows: usize| ROW_HEIGHT * rows as f64;
    let height_of = |lane: &Lane| rows(lane.rows.max(1)) + LANE_PADDING;
    let height = top + layout.lanes.iter().map(height_of).sum::<f64>();
    let width = LEFT_MARGIN + layout.width + RIGHT_MARGIN;
    // Shared attributes go on the root, because every element and attribute delays the first paint.
    let _ = write!(
        out,
        "<svg class=\"tl\" data-axis=\"{} {} {LEFT_MARGIN} {}\" viewBox=\"0 0 {width:.0} {height:.0}\" width=\"{width:.0}\" height=\"{height:.0}\" role=\"group\" aria-label=\"{}\" \
         font-size=\"12\" fill=\"var(--surface)\" stroke=\"var(--text)\">",
        layout.window.start.millis(),
        layout.window.end.millis(),
        LEFT_MARGIN + layout.width,
        escape_html(&summary(layout))
    );
    let (mut rules, mut times, mut layers) = (String::new(), String::new(), Layers::default());
    for tick in &layout.ticks {
        let x = LEFT_MARGIN + tick.x;
        let _ = write!(rules, "M{x:.1} {top}V{height:.1}");
        let _ = write!(
            times,
            "<text x=\"{x:.1}\" y=\"16\"{}>{}</text>",
            anchor(layout, tick),
            escape_html(&tick.label)
        );
    }
    let mut y = top;
    for lane in &layout.lanes {
        let name: String = lane.name.chars().take(20).collect();
        let lane_height = height_of(lane);
        let _ = write!(rules, "M0 {y:.1}H{width:.1}");
        let _ = write!(
            layers.marks,
            "<text x=\"0\" y=\"{:.1}\" {TEXT_STYLE}>{}</text>",
            y + lane_height / 2.0 + 4.0,
            escape_html(&name)
        );
        for mark in &lane.marks {
            draw(
                &mut layers,
                mark,
                items,
                (y + LANE_PADDING / 2.0 + rows(mark.row), top, height),
                links,
            );
        }
        y += lane_height;
    }
    let _ = write!(
        out,
        "<path d=\"{rules}\" stroke=\"var(--border)\"/><g fill=\"var(--text-secondary)\" stroke=\"none\" text-anchor=\"middle\">{times}</g>"
    );
    if let Some(zone) = links.zone {
        write_local_ticks(&mut out, layout, zone);
    }
    let Layers { behind, marks, counts } = layers;
    let _ = write!(out, "{behind}{marks}");
    // One `<text>` holds all counts, because each is laid out separately. The link titles repeat
    // the counts for screen readers.
    if !counts.is_empty() {
        let _ = write!(
            out,
            "<text {TEXT_STYLE} text-anchor=\"middle\" pointer-events=\"none\" aria-hidden=\"true\">{counts}</text>"
        );
    }
    out.push_str("</svg>");
    out
}

/// Writes axis labels in `zone`. The date appears when it changes or initially differs from UTC;
/// the offset appears on the first label and when it changes.
fn write_local_ticks(out: &mut String, layout: &Layout, zone: &Zone) {
    let mut last_day = layout.ticks.first().map(|tick| tick.at.day()).unwrap_or_default();
    let mut last_offset = String::new();
    out.push_str("<g fill=\"var(--text-muted)\" stroke=\"none\" text-anchor=\"middle\">");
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
        let _ = write!(
            out,
            "<text x=\"{:.1}\" y=\"32\"{}>{label}</text>",
            LEFT_MARGIN + tick.x,
            anchor(layout, tick)
        );
    }
    out.push_str("</g>");
}

/// Right-aligns a label that would overflow the drawing.
fn anchor(layout: &Layout, tick: &Tick) -> &'static str {
    if tick.x > layout.width - 30.0 { " text-anchor=\"end\"" } else { "" }
}

/// SVG fragments, from back to front.
#[derive(Default)]
struct Layers {
    /// Vertical lines across all lanes.
    behind: String,
    /// Lane names and marks.
    marks: String,
    /// Item counts of clusters.
    counts: String,
}

fn draw(
    Layers { behind, marks: out, counts }: &mut Layers,
    mark: &Mark,
    items: &[Item],
    (y, head, height): (f64, f64, f64),
    links: &Links<'_>,
) {
    let x = LEFT_MARGIN + mark.x;
    let Some(first) = mark.items.first().and_then(|index| items.get(*index)) else { return };
    let middle = y + ROW_HEIGHT / 2.0;
    // Actions and changes get a line across all lanes for comparison with other entries.
    let guide_color = match first.kind {
        Kind::Action => Some("var(--accent)"),
        Kind::Change => Some("var(--text-secondary)"),
        Kind::Moment | Kind::Alert | Kind::Retraction => None,
    };
    if let Some(stroke) = guide_color {
        let _ = write!(
            behind,
            "<path d=\"M{x:.1} {head}V{height:.1}\" stroke=\"{stroke}\" stroke-dasharray=\"2 4\"/>"
        );
    }
    if mark.items.len() > 1 {
        let count = mark.items.len();
        let same_kind = mark
            .items
            .iter()
            .all(|index| items.get(*index).is_some_and(|item| item.kind == first.kind));
        let noun =
            if same_kind { format!("{}s", first.kind.label()) } else { "entries".to_owned() };
        let label = format!("{count} {noun}, {}: opens them", format_window(mark.window));
        let url = links.window.map(|before| {
            let (start, end) = zoom_window(mark.window);
            format!("{}from={}&amp;to={}", escape_html(before), start.rfc3339(), end.rfc3339())
        });
        open_link(out, url.as_deref(), mark.window, &label);
        #[expect(clippy::cast_precision_loss, reason = "a count of at most a few digits")]
        let half = 7.0 + 3.5 * count.to_string().len() as f64;
        let (left, width, top) = (x - half, 2.0 * half, middle - 8.0);
        let _ = write!(
            out,
            "<rect x=\"{left:.1}\" y=\"{top:.1}\" width=\"{width:.1}\" height=\"16\" rx=\"8\"/>"
        );
        let _ = write!(counts, "<tspan x=\"{x:.1}\" y=\"{:.1}\">{count}</tspan>", middle + 4.0);
        close_link(out, url.is_some());
        return;
    }
    let suffix = if first.fallen { ", retracted" } else { "" };
    let text = one_line(&first.text, MAX_TEXT_CHARS);
    let label = format!(
        "{}, {} {}{suffix}: {text}",
        format_occurrence(first, mark.window),
        first.kind.label(),
        first.id
    );
    let url = links.thing.map(|before| format!("{}{}", escape_html(before), first.id));
    open_link(out, url.as_deref(), mark.window, &label);
    let dashed = if first.fallen { " stroke-dasharray=\"3 2\"" } else { "" };
    if mark.width > 0.0 && first.precision == Precision::Between {
        // The exact time is unknown, so draw its range.
        let _ = write!(
            out,
            "<path d=\"M{x:.1} {:.1}v12m0 -6h{:.1}m0 -6v12\" fill=\"none\" stroke=\"var(--text)\" stroke-width=\"1.5\"{dashed}/>",
            middle - 6.0,
            mark.width
        );
    } else if mark.width > 0.0 {
        let (top, width) = (middle - BAR_HEIGHT / 2.0, mark.width);
        let _ = write!(
            out,
            "<rect x=\"{x:.1}\" y=\"{top:.1}\" width=\"{width:.1}\" height=\"{BAR_HEIGHT}\" fill=\"var(--surface-muted)\" stroke=\"var(--text-secondary)\"{dashed}/>"
        );
        if first.open {
            // An arrowhead marks an ongoing span.
            let _ = write!(
                out,
                "<path d=\"M{:.1} {top:.1}l9 9l-9 9\" fill=\"var(--surface-muted)\" stroke=\"var(--text-secondary)\"/>",
                x + width
            );
        }
        let max_chars = ((width - 8.0) / 7.0).max(0.0);
        #[expect(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "a number of letters"
        )]
        let bar_label = fit_label(&first.id.to_string(), &text, max_chars as usize);
        if !bar_label.is_empty() {
            let _ = write!(
                out,
                "<text x=\"{:.1}\" y=\"{:.1}\" {TEXT_STYLE}>{}</text>",
                x + 4.0,
                middle + 4.0,
                escape_html(&bar_label)
            );
        }
    } else {
        let (fill, stroke) = match (first.kind, first.fallen) {
            (_, true) => ("var(--surface)", "var(--danger)"),
            (Kind::Moment | Kind::Change, _) => ("var(--text)", "var(--text)"),
            (Kind::Alert, _) => ("var(--warning-fill)", "var(--text)"),
            (Kind::Action, _) => ("var(--accent)", "var(--accent)"),
            (Kind::Retraction, _) => ("var(--surface)", "var(--danger)"),
        };
        let shape = match first.kind {
            Kind::Moment => format!("<circle cx=\"{x:.1}\" cy=\"{middle:.1}\" r=\"5.5\""),
            Kind::Change => format!(
                "<rect x=\"{:.1}\" y=\"{:.1}\" width=\"10\" height=\"10\"",
                x - 5.0,
                middle - 5.0
            ),
            Kind::Alert => format!("<path d=\"M{x:.1} {:.1}l7 12h-14z\"", middle - 7.0),
            Kind::Action => format!("<path d=\"M{x:.1} {:.1}l7 7l-7 7l-7 -7z\"", middle - 7.0),
            Kind::Retraction => format!(
                "<path d=\"M{:.1} {:.1}l12 12m0 -12l-12 12\" stroke-width=\"2\"",
                x - 6.0,
                middle - 6.0
            ),
        };
        let _ = write!(out, "{shape} fill=\"{fill}\" stroke=\"{stroke}\"{dashed}/>");
        if first.precision == Precision::About {
            let _ = write!(
                out,
                "<path d=\"M{:.1} {:.1}h24\" stroke=\"var(--text-secondary)\" stroke-dasharray=\"2 2\"/>",
                x - 12.0,
                middle + 9.0
            );
        }
    }
    close_link(out, url.is_some());
}

/// Returns the ID and as many whole words as fit in `max_chars`; empty if the ID does not fit.
fn fit_label(id: &str, text: &str, max_chars: usize) -> String {
    let whole = format!("{id} {text}");
    let Some((end, _)) = whole.char_indices().nth(max_chars) else { return whole };
    // The ellipsis takes one character.
    let words = whole
        .get(..end)
        .and_then(|cut| cut.rfind(' '))
        .and_then(|last| whole.get(..last))
        .filter(|words| words.len() > id.len());
    match words {
        Some(words) => format!("{}…", words.trim_end_matches([',', ':', ';', '.'])),
        None if max_chars >= id.len() => id.to_owned(),
        None => String::new(),
    }
}

/// Opens a mark's element. `data-at` holds its midpoint, so that zooming centers on the focused
/// link.
fn open_link(out: &mut String, url: Option<&str>, window: Window, label: &str) {
    let label = escape_html(label);
    match url {
        Some(url) => {
            let at = window.start.millis().midpoint(window.end.millis());
            let _ = write!(out, "<a href=\"{url}\" data-at=\"{at}\"><title>{label}</title>");
        }
        None => {
            let _ = write!(out, "<g role=\"img\"><title>{label}</title>");
        }
    }
}

fn close_link(out: &mut String, is_link: bool) {
    out.push_str(if is_link { "</a>" } else { "</g>" });
}

/// Formats the item's time at its recorded precision.
fn format_occurrence(item: &Item, window: Window) -> String {
    let is_span = window.end > window.start;
    let until = (is_span && !item.open).then_some(window.end);
    Occurred { at: window.start, until, open: is_span && item.open, precision: item.precision }
        .short()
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
