//! The cards beside the timeline: milestones and feeds.

use crate::api::timeline::FeedTimeline;
use crate::live::live_view;
use crate::ui::chip::id_chip;
use crate::ui::dialog::{dialog_button, dialog_icon_button};
use crate::ui::field::hidden;
use crate::ui::form::CommandForm;
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::reactive::{For, Show};
use crate::ui::stream_context::StreamContext;
use crate::ui::submission::Submission;
use crate::ui::time::short_time;
use ledger::id::AnyId;
use ledger::model::event::Milestone;
use ledger::model::state::State;
use ledger::rules::{Impact, ImpactTime, MilestoneTime};
use leptos::prelude::*;
use views::timeline_feeds::Feed;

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
    let hedge = live_view("", move |live| Some(find_hedge(&live.state, time)));
    let entry = time.moment.map(|id| id.to_string());
    let (dialog, param) = match (&entry, time.milestone) {
        (Some(id), _) => ("edit-entry", Some(("item", id.as_str()))),
        (None, Milestone::Onset) => ("impact", None),
        (None, milestone) => ("milestone-time", Some(("milestone", milestone.as_str()))),
    };
    let control = match (can_write, time.at) {
        (true, Some(_)) => {
            dialog_icon_button(Icon::Edit, &format!("Change “{label}”"), dialog, param.as_slice())
        }
        (true, None) => dialog_button("Set time", "link", dialog, param.as_slice()),
        (false, Some(_)) => ().into_any(),
        (false, None) => view! { <span class="meta">"Not set"</span> }.into_any(),
    };
    view! {
        <li class="row milestone">
            <div class="grow">{label} " " <span class="meta">{move || offset.get()}</span></div>
            <span class="meta">{hedge}{time.at.map(short_time)}</span> {control}
        </li>
    }
    .into_any()
}

/// The word before the time of an onset that is only estimated.
fn find_hedge(state: &State, time: MilestoneTime) -> &'static str {
    let start = Impact::of(state).start.filter(|start| Some(start.at()) == time.at);
    start.filter(|_| time.milestone == Milestone::Onset).map_or("", ImpactTime::hedge)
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
            <div class="grow">
                <p>{query}</p>
                <p class="meta">"Up to " {short_time(feed.until)} " " {id_chip(feed.evidence)}</p>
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
