//! The watch in the head of every page: one query, its last headline, and how old that is.

use crate::api::document::{EndWatch, PinWatch};
use crate::format::span;
use crate::layout::frame::PageContext;
use crate::ui::form::CommandForm;
use crate::ui::submission::Sending;
use crate::ui::time::use_clock;
use evidence::reading::Outcome;
use ledger::id::EvidenceId;
use ledger::state::WatchReading;
use ledger::view::header::WatchView;
use leptos::prelude::*;

/// The watch, while there is one.
#[component]
pub fn WatchLine(
    /// The page.
    page: PageContext,
) -> impl IntoView {
    let watch = Memo::new(move |_| page.header.with(|header| header.watch.clone()));
    let there = Memo::new(move |_| watch.with(Option::is_some));
    let clock = use_clock();
    let slug = page.slug();
    let line = move || {
        watch.get().map(|watch| {
            let address = format!("/i/{slug}/{}", watch.evidence);
            let age = watch.last.as_ref().map(|last| {
                let at = last.executed_at;
                let every = i64::from(watch.every_secs) * 1_000_000;
                let late = move || clock.get().0.saturating_sub(at.0) > every.saturating_mul(3);
                view! { <span class="meta" class:late=late>{move || format!(" {} ago", span(clock.get().0.saturating_sub(at.0)))}</span> }
            });
            let title = format!("{}, every {} s", watch.reads, watch.every_secs);
            view! {
                <a href=address title=title.clone()>
                    "Watch " <span class="mono-s">{short(&watch.reads)}</span>
                </a>
                " "
                {reading_view(watch.last.as_ref())}
                {age}
            }
        })
    };
    view! {
        <Show when=move || there.get()>
            <div class="watch" role="group" aria-label="Watch">
                <p>{line.clone()}</p>
                {move || watch.get().filter(|watch| watch.may_end).map(|watch| view! { <EndForm watch/> })}
            </div>
        </Show>
    }
}

/// What could not be asked never looks like a number.
fn reading_view(reading: Option<&WatchReading>) -> AnyView {
    match reading {
        None => view! { <span class="meta">"not read yet"</span> }.into_any(),
        Some(reading) => match reading.outcome {
            Outcome::Value => {
                view! { <b>{format!("{} {}", reading.headline.text, reading.headline.unit)}</b> }
                    .into_any()
            }
            Outcome::Zero => view! { <b>"0?"</b> }.into_any(),
            Outcome::NoData => view! { <span class="st st-unk">"no data"</span> }.into_any(),
            Outcome::CouldNotAsk => {
                let why =
                    reading.reason.as_ref().map(|reason| reason.what.clone()).unwrap_or_default();
                view! { <span class="st st-stop" title=why>"could not ask"</span> }.into_any()
            }
        },
    }
}

fn short(query: &str) -> String {
    const CHARACTERS: usize = 40;
    let cut: String = query.chars().take(CHARACTERS).collect();
    if cut.len() < query.len() { format!("{cut}…") } else { cut }
}

#[component]
fn EndForm(watch: WatchView) -> impl IntoView {
    let end = Sending::to::<EndWatch>();
    view! {
        <CommandForm action=end name=format!("end-watch-{}", watch.evidence)>
            <button type="submit" class="bare">"End the watch"</button>
        </CommandForm>
    }
}

/// Lets a run be repeated for everybody to see.
#[component]
pub fn WatchForm(
    /// Which run.
    evidence: EvidenceId,
) -> impl IntoView {
    let pin = Sending::to::<PinWatch>();
    view! {
        <details class="edit">
            <summary>"Watch it"</summary>
            <CommandForm action=pin name=format!("watch-{evidence}")>
                <input type="hidden" name="evidence" value=evidence.to_string()/>
                <label>"Every so many seconds" <input type="number" name="every_secs" min="15" max="3600" value="60" required/></label>
                <p class="meta">
                    "The same query over a window of the same length that ends now, in the head of every page. It takes the place of another watch."
                </p>
                <button type="submit">"Watch"</button>
            </CommandForm>
        </details>
    }
}
