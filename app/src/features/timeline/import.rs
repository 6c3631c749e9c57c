//! Entries of an answer or a file, put on the timeline: each becomes a moment that cites its line.

use crate::api::timeline::{TakeOver, timed};
use crate::features::timeline::entries::kind_field;
use crate::ui::chip::Chip;
use crate::ui::error::ErrorPanel;
use crate::ui::field::use_hydrated;
use crate::ui::form::{CommandForm, times_carried_out};
use crate::ui::stream_context::Desk;
use crate::ui::submission::Sending;
use api::error::ApiError;
use api::records::{TimestampedEntries, TimestampedRow};
use ledger::id::{EvidenceId, Slug};
use leptos::html;
use leptos::prelude::*;
use std::collections::BTreeSet;

/// The fold. What is in it is read when it is opened: most evidence is never taken over.
#[component]
pub fn TakeOverForm(
    /// Of which evidence.
    evidence: EvidenceId,
) -> impl IntoView {
    let slug = expect_context::<Slug>();
    let hydrated = use_hydrated();
    let words = RwSignal::new(String::new());
    // What was chosen stays when one looks for other words.
    let picked = Picked {
        lines: RwSignal::new(BTreeSet::new()),
        zone: RwSignal::new(String::new()),
        channel: RwSignal::new(String::new()),
    };
    let read = Action::new(move |words: &String| {
        let (slug, words) = (slug.clone(), words.clone());
        async move { timed(slug, evidence, words).await }
    });
    let opened = RwSignal::new(false);
    let open = move |_| {
        if !opened.get_untracked() {
            opened.set(true);
            read.dispatch(String::new());
        }
    };
    let fold = NodeRef::<html::Details>::new();
    // Whoever brought a file from the timeline comes here to choose.
    Effect::new(move |_| {
        if let Some(fold) =
            fold.get().filter(|_| window().location().hash().is_ok_and(|hash| hash == "#timeline"))
        {
            fold.set_open(true);
            fold.scroll_into_view();
        }
    });
    let find = move |_| {
        read.dispatch(words.get_untracked());
    };
    let list = move || match read.value().get() {
        None => view! { <p class="meta">"Reading the entries."</p> }.into_any(),
        Some(Err(ApiError::Refused { refusal })) => {
            view! { <p>{format!("Nothing to choose: {}. {}", refusal.why, refusal.todo)}</p> }
                .into_any()
        }
        Some(Err(error)) => {
            view! { <ErrorPanel error what=format!("read the times in {evidence}")/> }.into_any()
        }
        Some(Ok(found)) => {
            view! { <Choice evidence found picked turn=read.version().get_untracked()/> }.into_any()
        }
    };
    view! {
        <Show when=move || hydrated.get()>
            <details class="edit" node_ref=fold on:toggle=open>
                <summary>"Put entries on the timeline"</summary>
                <label>"Only entries with these words" <input type="search" prop:value=words on:input=move |event| words.set(event_target_value(&event)) on:change=find/></label>
                {list}
            </details>
        </Show>
    }
}

/// What is chosen, by which clock its times are, and the channel it is from.
#[derive(Clone, Copy)]
struct Picked {
    lines: RwSignal<BTreeSet<u32>>,
    zone: RwSignal<String>,
    channel: RwSignal<String>,
}

/// `turn` counts the lists that were read: each has commands of its own.
#[component]
fn Choice(
    evidence: EvidenceId,
    found: TimestampedEntries,
    picked: Picked,
    turn: usize,
) -> impl IntoView {
    let desk = expect_context::<Desk>();
    let take = Sending::to::<TakeOver>();
    let Picked { lines: chosen, zone, channel } = picked;
    let done = times_carried_out(take);
    Effect::new(move |_| {
        if done.get() > 0 {
            chosen.update(BTreeSet::clear);
        }
    });
    let free: StoredValue<Vec<u32>> = StoredValue::new(
        found.rows.iter().filter(|row| row.there.is_none()).map(|row| row.index).collect(),
    );
    let all = move |_| {
        chosen.update(|chosen| {
            if chosen.is_empty() { chosen.extend(free.get_value()) } else { chosen.clear() }
        })
    };
    let lines = move || {
        chosen.with(|chosen| chosen.iter().map(u32::to_string).collect::<Vec<_>>().join(","))
    };
    let count = move || chosen.with(BTreeSet::len);
    let more = found.total.saturating_sub(found.rows.len());
    let more = (more > 0).then(
        || view! { <p class="meta">{format!("{more} more. Search by words to find them.")}</p> },
    );
    let left_out =
        (found.left_out > 0).then(|| view! { <p class="meta">{format!("Left out for lack of a time or a text: {}.", found.left_out)}</p> });
    let clock = (!found.zoned).then(|| {
        let typed = move |event| zone.set(event_target_value(&event));
        view! {
            <label>
                "Time zone, where an entry names none"
                <input type="text" name="zone" placeholder="empty: UTC; +02:00, Europe/Berlin" autocomplete="off" prop:value=zone on:input=typed/>
            </label>
        }
    });
    let channel = found.by_channel.then(|| {
        let typed = move |event| channel.set(event_target_value(&event));
        view! {
            <label>
                "Link of the Slack channel, to link each message"
                <input type="url" name="channel" placeholder="https://example.slack.com/archives/C012AB3CD" autocomplete="off" prop:value=channel on:input=typed/>
            </label>
        }
    });
    let rows =
        found.rows.into_iter().map(|row| row_view(evidence, row, chosen, desk)).collect_view();
    view! {
        <CommandForm action=take name=format!("take-over-{evidence}-{turn}")>
            <input type="hidden" name="evidence" value=evidence.to_string()/>
            <input type="hidden" name="stream" value=desk.stream.with_value(|stream| stream.0.clone())/>
            <input type="hidden" name="lines" value=lines/>
            <div class="scroll tall" tabindex="0" role="group" aria-label="Entries, scroll for more">
                <table>
                    <caption class="vh">{format!("Entries of {evidence}: {}", found.form)}</caption>
                    <thead>
                        <tr>
                            <th scope="col"><button type="button" class="bare" on:click=all>{move || if count() == 0 { "all" } else { "none" }}</button></th>
                            <th scope="col">{if found.zoned { "When, UTC" } else { "When, as written" }}</th>
                            <th scope="col">"What"</th>
                        </tr>
                    </thead>
                    <tbody>{rows}</tbody>
                </table>
            </div>
            {more}
            {left_out}
            {kind_field()}
            {clock}
            {channel}
            <div class="tools">
                <button type="submit" class="primary" disabled=move || count() == 0>{move || format!("Put {} on the timeline", count())}</button>
            </div>
        </CommandForm>
    }
}

fn row_view(
    evidence: EvidenceId,
    row: TimestampedRow,
    chosen: RwSignal<BTreeSet<u32>>,
    desk: Desk,
) -> impl IntoView {
    let index = row.index;
    let tick = match row.there {
        Some(moment) => view! { <Chip id=moment chips=desk.chips/> }.into_any(),
        None => {
            let turn = move |_| {
                chosen.update(|chosen| {
                    if !chosen.remove(&index) {
                        chosen.insert(index);
                    }
                })
            };
            let label = format!("Put {evidence}:{index} on the timeline");
            view! { <input type="checkbox" aria-label=label prop:checked=move || chosen.with(|chosen| chosen.contains(&index)) on:change=turn/> }.into_any()
        }
    };
    let who = (!row.who.is_empty()).then(|| view! { <span class="quiet">{row.who} ": "</span> });
    view! {
        <tr>
            <td>{tick}</td>
            <th scope="row"><time datetime=row.occurred.at.rfc3339()>{row.occurred.short()}</time></th>
            <td>{who} {row.text}</td>
        </tr>
    }
}
