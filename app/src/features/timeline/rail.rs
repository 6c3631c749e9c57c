//! The cards beside the timeline: milestones, gaps and feeds.

use crate::api::timeline::FeedTimeline;
use crate::format::span;
use crate::live::live_view;
use crate::ui::chip::id_chip;
use crate::ui::dialog::{dialog_button, dialog_icon_button};
use crate::ui::field::hidden;
use crate::ui::form::CommandForm;
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::page::PageContext;
use crate::ui::reactive::{For, Show};
use crate::ui::stream_context::StreamContext;
use crate::ui::submission::Submission;
use crate::ui::time::short_time;
use evidence::time::Window;
use ledger::id::{AnyId, Slug};
use ledger::model::event::format_time_range;
use ledger::rules::{Feed, MilestoneTime};
use ledger::timeline::Axis;
use ledger::view::timeline::{Gap, TimelinePage, TimelineParams};
use leptos::prelude::*;

const GAP_THRESHOLDS_MINS: [u32; 5] = [5, 15, 30, 60, 240];

pub(crate) fn render_milestone_times(times: &[MilestoneTime], can_write: bool) -> AnyView {
    let rows = times.iter().map(|time| render_milestone(*time, can_write));
    view! {
        <section class="card" aria-label="Milestones">
            <header class="card-header"><h2>"Milestones"</h2></header>
            <ul>{rows.collect_view()}</ul>
        </section>
    }
    .into_any()
}

fn render_milestone(time: MilestoneTime, can_write: bool) -> AnyView {
    let label = time.milestone.label();
    let offset = live_view(time.describe_offset(None), move |live| {
        Some(time.describe_offset(Some(&live.state)))
    });
    let (dialog, key, value) = match time.moment {
        Some(id) => ("edit-entry", "item", id.to_string()),
        None => ("milestone-time", "milestone", time.milestone.as_str().to_owned()),
    };
    let control = match (can_write, time.at) {
        (true, Some(_)) => {
            dialog_icon_button(Icon::Edit, &format!("Change “{label}”"), dialog, &[(key, &value)])
        }
        (true, None) => dialog_button("Set time", "link", dialog, &[(key, &value)]),
        (false, Some(_)) => ().into_any(),
        (false, None) => view! { <span class="meta">"Not set"</span> }.into_any(),
    };
    view! {
        <li class="row milestone">
            <div class="grow">{label} " " <span class="meta">{move || offset.get()}</span></div>
            {time.at.map(short_time)} {control}
        </li>
    }
    .into_any()
}

fn format_secs(secs: i64) -> String {
    span(secs.saturating_mul(1_000_000))
}

/// The longest periods without an entry.
#[component]
pub fn Gaps(
    slug: StoredValue<Slug>,
    page: Memo<TimelinePage>,
    ask: RwSignal<TimelineParams>,
    desk: StreamContext,
) -> impl IntoView {
    let thresholds = move || {
        let items = GAP_THRESHOLDS_MINS.map(|gap_mins| {
            MenuItem::link(
                &format!("Longer than {gap_mins} minutes"),
                TimelineParams { gap_mins, ..ask.get() }.url(&slug.get_value()),
            )
        });
        menu("Gap length", items.into())
    };
    let rows = move || {
        let render =
            |gap: &Gap| render_gap(*gap, &slug.get_value(), ask.get(), !desk.reads_only.get());
        page.read().gaps.iter().map(render).collect_view()
    };
    let footer = move || {
        let text = page.with(|page| match page.more_gaps {
            0 => page.gaps.is_empty().then(|| "No long gaps".to_owned()),
            more => Some(format!("Zoom in to see {more} more")),
        });
        text.map(|text| view! { <p class="row meta">{text}</p> })
    };
    let context = use_context::<PageContext>();
    let is_useful = move || {
        ask.get().axis == Axis::Occurred
            && page.read().window.is_some()
            && !context.is_some_and(PageContext::is_alone)
    };
    view! {
        <Show when=is_useful>
            <section class="card" aria-label="Longest gaps">
                <header class="card-header">
                    <h2 class="grow">"Longest gaps"</h2> {thresholds}
                </header>
                <ul>{rows}</ul>
                {footer}
            </section>
        </Show>
    }
}

fn render_gap(gap: Gap, slug: &Slug, params: TimelineParams, can_write: bool) -> AnyView {
    let Window { start, end } = gap.window;
    let range = format_time_range(&start.short(), &end.short());
    let url = TimelineParams { from: Some(start), to: Some(end), ..params }.url(slug);
    let ask = (can_write && gap.asked.is_none()).then(|| {
        let text = format!("Which events occurred from {range} UTC?");
        dialog_button(
            "Ask a stream",
            "link",
            "ask",
            &[("text", &text), ("from", &start.rfc3339()), ("to", &end.rfc3339())],
        )
    });
    view! {
        <li class="row multiline">
            <div class="grow">
                <a href=url>"No entries for " {format_secs(gap.window.secs())}</a>
                <p class="meta">{range} {gap.during.map(|id| format!(", during {id}"))}</p>
            </div>
            {ask} {gap.asked.map(id_chip)}
        </li>
    }
    .into_any()
}

/// Queries whose results were imported, and can be refreshed up to now.
#[component]
pub fn Feeds(feeds: Memo<Vec<Feed>>, desk: StreamContext) -> impl IntoView {
    view! {
        <Show when=move || !feeds.read().is_empty()>
            <section class="card" aria-label="Feeds">
                <header class="card-header"><h2>"Feeds"</h2></header>
                <ul>
                    <For each=move || feeds.get() key=|feed| feed.first let:feed>
                        <FeedRow feed feeds context=desk/>
                    </For>
                </ul>
            </section>
        </Show>
    }
}

#[component]
fn FeedRow(feed: Feed, feeds: Memo<Vec<Feed>>, context: StreamContext) -> impl IntoView {
    let Feed { first, stream, .. } = feed;
    let latest = move || {
        let feed = feeds.get().into_iter().find(|feed| feed.first == first)?;
        let query =
            context.chips.read().get(&AnyId::from(feed.evidence)).map(|chip| chip.text.clone());
        Some(view! {
            {id_chip(feed.evidence)}
            <div class="grow">
                <p class="truncate">{query}</p> <p class="meta">"Up to " {short_time(feed.until)}</p>
            </div>
        })
    };
    let action = Submission::to::<FeedTimeline>();
    view! {
        <li class="row multiline feed">
            {latest}
            <Show when=move || !context.reads_only.get() && context.can_query_stream(&stream)>
                <CommandForm action name=format!("feed-{first}")>
                    {hidden("evidence", first)}
                    <button type="submit" class="button" aria-label=format!("Refresh {first}")>
                        {move || if action.pending.get() { "Refreshing…" } else { "Refresh" }}
                    </button>
                </CommandForm>
            </Show>
        </li>
    }
}
