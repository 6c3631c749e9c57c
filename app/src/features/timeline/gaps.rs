//! The dialog that lists the longest periods without an entry.

use crate::format::span;
use crate::ui::chip::{named_item, worded_chip};
use crate::ui::dialog::{Dialog, DialogRequest, dialog_button, dialog_url};
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, menu};
use evidence::time::Window;
use ledger::id::{Slug, StreamKey};
use ledger::model::event::format_time_range;
use leptos::prelude::*;
use views::chip::Chips;
use views::timeline::{Gap, TimelinePage, TimelineParams, page_of};
use views::timeline_items::{Axis, is_from_stream};
use views::timeline_list::listed_items;

const THRESHOLDS_MINS: [u32; 5] = [5, 15, 30, 60, 240];

/// The address of the dialog, for the range and the stream that the timeline shows.
pub(super) fn link_gaps(params: TimelineParams, stream: Option<&StreamKey>) -> String {
    let mut fields = params.fields();
    fields.extend(stream.map(|key| ("stream", key.0.clone())));
    let fields: Vec<_> = fields.iter().map(|(name, value)| (*name, value.as_str())).collect();
    dialog_url("longest-gaps", &fields)
}

pub(super) fn build_dialog(request: &DialogRequest<'_>) -> Dialog {
    let shown = TimelineParams::read(|name| request.param(name).map(str::to_owned));
    // A gap is a period in which nothing is known to have occurred, whatever the order of the list.
    let params = match shown.axis {
        Axis::Occurred => shown,
        Axis::Recorded => TimelineParams { axis: Axis::Occurred, from: None, to: None, ..shown },
    };
    let stream = request.param("stream").map(|key| StreamKey(key.to_owned()));
    let mut items = listed_items(request.state, request.names, params.lanes, params.axis);
    if let Some(stream) = &stream {
        items.retain(|item| is_from_stream(request.state, item.id, stream));
    }
    let list = GapList {
        slug: request.page.slug(),
        page: page_of(request.state, &items, params),
        params,
        stream,
        can_write: request.page.can_write(),
    };
    Dialog::new("Longest gaps", list.render())
}

struct GapList {
    slug: Slug,
    page: TimelinePage,
    params: TimelineParams,
    stream: Option<StreamKey>,
    can_write: bool,
}

impl GapList {
    fn render(&self) -> AnyView {
        let thresholds = THRESHOLDS_MINS.map(|gap_mins| {
            let url = link_gaps(TimelineParams { gap_mins, ..self.params }, self.stream.as_ref());
            MenuItem::link(&format!("Longer than {gap_mins} minutes"), url)
        });
        let chips = Signal::stored(self.page.chips.clone());
        let rows = self.page.gaps.iter().map(|gap| self.render_gap(*gap, chips)).collect_view();
        let remark = match self.page.more_gaps {
            0 if self.page.gaps.is_empty() => "No long gaps".to_owned(),
            0 => String::new(),
            more => format!("Zoom in to see {more} more"),
        };
        view! {
            <ul>{rows}</ul>
            <div class="card-footer">
                <p class="meta grow">{remark}</p> {menu("Gap length", thresholds.into())}
            </div>
        }
        .into_any()
    }

    fn render_gap(&self, gap: Gap, chips: Signal<Chips>) -> AnyView {
        let Window { start, end } = gap.window;
        let range = format_time_range(&start.short(), &end.short());
        let url =
            TimelineParams { from: Some(start), to: Some(end), ..self.params }.url(&self.slug);
        let ask = (self.can_write && gap.asked.is_none()).then(|| {
            let text = format!("Which events occurred from {range} UTC?");
            dialog_button(
                "Ask a stream",
                "link",
                "ask",
                &[("text", &text), ("from", &start.rfc3339()), ("to", &end.rfc3339())],
            )
        });
        let asked = gap.asked.map(|id| worded_chip(id.into(), "Asked".to_owned()));
        let during = gap.during.map(|id| (", during: ", named_item(id, chips)));
        let length = span(gap.window.secs().saturating_mul(1_000_000));
        view! {
            <li class="row multiline">
                <div class="grow">
                    <a href=url>"No entries for " {length}</a>
                    <p class="meta">{range} {during}</p>
                </div>
                {ask} {asked}
            </li>
        }
        .into_any()
    }
}
