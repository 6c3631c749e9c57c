//! What stands beside the timeline: queries that feed it, and times of which nothing is on record.

use crate::api::timeline::FeedTimeline;
use crate::features::kafka::snapshots::{AskStream, text_field};
use crate::format::{count, span};
use crate::ui::chip::Chip;
use crate::ui::form::CommandForm;
use crate::ui::stream_context::Desk;
use crate::ui::submission::Sending;
use ledger::id::{EvidenceId, Slug};
use ledger::rules::Feed;
use ledger::timeline::Axis;
use ledger::view::timeline::{Gap, TimelinePage, TimelineParams};
use leptos::prelude::*;

/// Queries that feed the timeline; whoever may ask their source asks them again up to now.
#[component]
pub fn Feeds(
    /// The queries.
    feeds: Memo<Vec<Feed>>,
    /// Who looks.
    desk: Desk,
) -> impl IntoView {
    let line = move |feed: Feed| {
        let first = feed.first;
        let asks = Memo::new(move |_| !desk.reads_only.get() && desk.asks_stream(&feed.stream));
        // The line stays when its query is answered: it says what came of that.
        let newest = Memo::new(move |_| {
            let now = feeds.with(|feeds| {
                feeds.iter().find(|now| now.first == first).map(|now| (now.evidence, now.until))
            });
            now.unwrap_or((feed.evidence, feed.until))
        });
        let asked = move || {
            let (evidence, until) = newest.get();
            view! { <Chip id=evidence chips=desk.chips/> {format!(" was asked up to {} UTC. ", until.short())} }
        };
        view! { <li>{asked} {move || asks.get().then(|| view! { <FeedButton first/> })}</li> }
    };
    view! {
        <Show when=move || feeds.with(|feeds| !feeds.is_empty())>
            <section aria-labelledby="h-feeds">
                <h3 id="h-feeds">"Fed by queries"</h3>
                <ul class="remarks">
                    <For each=move || feeds.get() key=|feed| feed.first children=line/>
                </ul>
            </section>
        </Show>
    }
}

#[component]
fn FeedButton(first: EvidenceId) -> impl IntoView {
    let ask = Sending::to::<FeedTimeline>();
    view! {
        <CommandForm action=ask name=format!("feed-{first}")>
            <input type="hidden" name="evidence" value=first.to_string()/>
            <button type="submit" aria-label=format!("Ask again, up to now: {first}")>"Ask again, up to now"</button>
            <span class="meta" role="status">{move || ask.pending.get().then_some("Waiting for the answer.")}</span>
        </CommandForm>
    }
}

/// Where nothing is on record, as questions that can be filed.
#[component]
pub fn Gaps(
    /// The incident.
    slug: StoredValue<Slug>,
    /// What the timeline shows.
    page: Memo<TimelinePage>,
    /// What that was asked for.
    ask: RwSignal<TimelineParams>,
    /// Who looks.
    desk: Desk,
) -> impl IntoView {
    // When things were recorded says nothing of when nothing happened.
    let applies = Memo::new(move |_| {
        ask.with(|ask| ask.axis != Axis::Recorded) && page.with(|page| page.window.is_some())
    });
    let more = Memo::new(move |_| page.with(|page| page.more_gaps));
    let is_none = Memo::new(move |_| page.with(|page| page.gaps.is_empty()));
    let line = move |Gap { window: gap, during, asked }: Gap| {
        let long = span(gap.secs().saturating_mul(1_000_000));
        let to = move || {
            slug.with_value(|slug| {
                TimelineParams { from: Some(gap.start), to: Some(gap.end), ..ask.get() }
                    .address(slug)
            })
        };
        let question = format!("What happened from {}?", gap.text());
        let name = format!("ask-gap-{}", gap.start.secs());
        let file = match asked {
            Some(id) => view! { " " <span>"Asked as " <Chip id chips=desk.chips/> "."</span> }.into_any(),
            None => view! {
                <Show when=move || !desk.reads_only.get()>
                    <details class="edit">
                        <summary>"Ask a stream"</summary>
                        <AskStream desk question=question.clone() name=name.clone() window=Some(gap)/>
                    </details>
                </Show>
            }
            .into_any(),
        };
        view! {
            <li>
                "What happened from " <a href=to>{gap.text()}</a> {format!("? No entries for {long}.")}
                {during.map(|id| view! { " " <Chip id chips=desk.chips/> " went on all the time." })} {file}
            </li>
        }
    };
    let form = move || {
        let ask = ask.get();
        let others = ask.fields().into_iter().filter(|(name, _)| *name != "gap");
        let others = others
            .map(|(name, value)| view! { <input type="hidden" name=name value=value/> })
            .collect_view();
        let mins = if ask.gap_mins == 0 { String::new() } else { ask.gap_mins.to_string() };
        view! { {others} {text_field("gap", "Longer than, minutes", mins, "60")} }
    };
    view! {
        <Show when=move || applies.get()>
            <section aria-labelledby="h-gaps">
                <h3 id="h-gaps">"Gaps"</h3>
                <ul class="remarks">
                    // By their time: a new entry leaves the other lines, and what is typed there, as they are.
                    <For each=move || page.with(|page| page.gaps.clone()) key=|gap| (gap.window.start, gap.window.end, gap.during, gap.asked) children=line/>
                </ul>
                <Show when=move || is_none.get()>
                    <p class="meta">"No gaps that long."</p>
                </Show>
                <Show when=move || { more.get() > 0 }>
                    <p class="meta">{move || format!("Zoom in to see {}.", count(more.get(), "shorter gap", "shorter gaps"))}</p>
                </Show>
                <form method="get" class="choose">
                    {form}
                    <button type="submit">"Show"</button>
                </form>
            </section>
        </Show>
    }
}
