//! A row of marks as the markup of a page, which `style/features/time-axis.css` lays out.

use super::layout::{Extent, MarkRow, PlacedMark};
use super::locate;
use super::marks::Target;
use crate::timeline::TimelineParams;
use evidence::display::format_count;
use evidence::time::{Micros, Window};
use ledger::id::Slug;
use safe_html::{Html, format_html};
use std::collections::BTreeSet;

/// The ID of the form to which the mark of a found change sends its key. Each page adds that form,
/// because it depends on the viewer.
pub const RECORD_FORM: &str = "record-change";
/// A zoom shows at least this much on each side of a count's marks.
const MIN_ZOOM_MARGIN_SECS: i64 = 30;

/// Where the marks lead.
#[derive(Clone, Copy)]
pub struct Links<'a> {
    pub slug: &'a Slug,
    /// A count opens the Timeline page with these parameters, and its own range.
    pub params: TimelineParams,
}

impl MarkRow {
    pub fn to_html(&self, window: Window, links: Links<'_>) -> Html {
        let Self { name, state, .. } = self;
        let marks: Html = self.marks.iter().map(|placed| placed.to_html(links)).collect();
        format_html!(
            "<div class=\"axis-row axis-events\" role=\"group\" aria-label=\"{name}\">\
             <p class=\"axis-name\"><b>{name}</b> <span class=\"meta\">{}</span></p>\
             <div class=\"axis-plot\" style=\"--lines:{}\"><ul>{marks}</ul>{}</div>\
             <p class=\"axis-now\" title=\"{state}\">{state}</p></div>",
            self.describe_outside(),
            self.count_lines(),
            self.draw_folded(window)
        )
    }

    /// A short stroke at the time of each folded mark.
    fn draw_folded(&self, window: Window) -> Html {
        let times = self.marks.iter().flat_map(|placed| &placed.folded);
        // A thousand strokes are as many as a screen can tell apart.
        let strokes: BTreeSet<String> =
            times.map(|at| format!("M{:.0} 0v1", 10.0 * locate(window, *at).max(0.0))).collect();
        if strokes.is_empty() {
            return Html::default();
        }
        format_html!(
            "<svg class=\"axis-folded\" viewBox=\"0 0 1000 1\" preserveAspectRatio=\"none\" \
             aria-hidden=\"true\"><path d=\"{}\"/></svg>",
            strokes.into_iter().collect::<String>()
        )
    }
}

impl PlacedMark {
    fn to_html(&self, links: Links<'_>) -> Html {
        let Self { mark, line, room, extent: Extent { from, to }, .. } = self;
        let classes = [
            (self.is_flipped, " is-flipped"),
            (*from > 50.0, " is-late"),
            (mark.is_struck, " is-struck"),
            (matches!(mark.target, Target::Found(_)), " is-found"),
        ];
        let classes: String =
            classes.iter().filter_map(|(has, class)| has.then_some(*class)).collect();
        let bar = (to > from).then(|| format_html!("<i style=\"width:{:.2}%\"></i>", to - from));
        format_html!(
            "<li style=\"--at:{from:.2}%;--room:{room:.2}%;--line:{line};--fill:{}\">{}\
             <span class=\"axis-mark{classes}\">{}{}</span></li>",
            mark.colour,
            bar.unwrap_or_default(),
            self.draw_control(links.slug),
            self.draw_count(links).unwrap_or_default()
        )
    }

    /// Its ID lets the page return the focus to it after a new drawing. `data-at` is where a zoom by
    /// keyboard centres.
    fn draw_control(&self, slug: &Slug) -> Html {
        let mark = &self.mark;
        let (origin, label, remark) = (&mark.origin, &mark.label, &mark.remark);
        let at = mark.period.start.millis().midpoint(mark.period.end.millis());
        let remark = (!remark.is_empty()).then(|| format_html!(" <b>{remark}</b>"));
        let content = format_html!(
            "<span class=\"sr-only\">{origin}: </span><span class=\"axis-label\">{label}</span>{}",
            remark.unwrap_or_default()
        );
        match &mark.target {
            Target::Item(id) => format_html!(
                "<a id=\"mark-{id}-{at}\" href=\"/i/{slug}/{id}\" data-item=\"{id}\" data-at=\"{at}\" \
                 title=\"{origin}: {label}\">{content}</a>"
            ),
            Target::Found(key) => format_html!(
                "<button id=\"found-{at}-{}\" form=\"{RECORD_FORM}\" name=\"change\" value=\"{key}\" \
                 aria-describedby=\"{RECORD_FORM}-effect\" data-at=\"{at}\" \
                 title=\"{origin}: {label}\">{content}</button>",
                self.line
            ),
        }
    }

    fn draw_count(&self, links: Links<'_>) -> Option<Html> {
        let own = self.mark.period.start;
        let first = own.min(*self.folded.iter().min()?);
        let last = own.max(*self.folded.iter().max()?);
        let margin = ((last.secs() - first.secs()) / 10).max(MIN_ZOOM_MARGIN_SECS);
        let [from, to] = [first.secs() - margin, last.secs() + margin].map(Micros::from_secs);
        let url = TimelineParams { from: Some(from), to: Some(to), ..links.params }.url(links.slug);
        let count = self.folded.len();
        Some(format_html!(
            "<a id=\"more-{}-{}\" class=\"axis-count\" href=\"{url}\">+{count}\
             <span class=\"sr-only\">: zoom in on {} from {} to {}</span></a>",
            own.millis(),
            self.line,
            format_count(count + 1, "mark"),
            first.short(),
            last.short()
        ))
    }
}
