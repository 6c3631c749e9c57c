//! The watched query, shown under the header with its latest result.

use crate::api::document::{EndWatch, PinWatch};
use crate::format::age;
use crate::ui::absence::UNVERIFIED_ZERO;
use crate::ui::dialog::DialogForm;
use crate::ui::field::{TextField, hidden};
use crate::ui::icon::Icon;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::page::PageContext;
use crate::ui::status::{Tone, status};
use crate::ui::submission::Submission;
use crate::ui::time::use_clock;
use evidence::reading::Outcome;
use ledger::id::EvidenceId;
use ledger::model::state::WatchReading;
use leptos::prelude::*;
use server_fn::ServerFn;

/// A result is stale after this many missed intervals.
const STALE_INTERVALS: i64 = 3;

#[component]
pub fn WatchLine(page: PageContext) -> impl IntoView {
    move || {
        let watch = page.header.read().watch.clone()?;
        let stop = watch.may_end.then(|| MenuItem::command("Stop watching", EndWatch::url(), &[]));
        let href = page.path(&watch.evidence.to_string());
        Some(view! {
            <div class="notice neutral watch" role="group" aria-label="Watch">
                {status(Tone::Success, Icon::Dot, "Watching")}
                <a class="grow truncate" href=href>{watch.reads}</a>
                {watch.last.map(|reading| render_reading(&reading, watch.every_secs))}
                {menu("Watch actions", stop.into_iter().collect())}
            </div>
        })
    }
}

fn render_reading(reading: &WatchReading, every_secs: u32) -> AnyView {
    let result = match reading.outcome {
        Outcome::Value => {
            let headline = reading.headline.rounded();
            view! { <strong>{format!("{} {}", headline.text, headline.unit)}</strong> }.into_any()
        }
        Outcome::Zero => status(Tone::Unknown, Icon::Ask, UNVERIFIED_ZERO),
        Outcome::NoData => status(Tone::Neutral, Icon::None, "No data"),
        Outcome::CouldNotAsk => status(Tone::Danger, Icon::Stop, "Query failed"),
    };
    let reason = reading.reason.as_ref().map(|reason| reason.what.clone());
    let (at, clock) = (reading.executed_at, use_clock());
    let stale_at = at.plus_secs(i64::from(every_secs) * STALE_INTERVALS);
    let age = move || {
        let (tone, symbol) = if clock.get() > stale_at {
            (Tone::Warning, Icon::Warn)
        } else {
            (Tone::Neutral, Icon::Clock)
        };
        status(tone, symbol, &format!("{} ago", age(at, clock.get())))
    };
    view! { <span title=reason>{result}</span> " " {age} }.into_any()
}

#[component]
pub fn WatchForm(evidence: EvidenceId) -> impl IntoView {
    let action = Submission::to::<PinWatch>();
    view! {
        <DialogForm action name=format!("watch-{evidence}") submit="Watch">
            {hidden("evidence", evidence)}
            <TextField
                name="every_secs"
                label="Interval in seconds"
                kind="number"
                value="60"
                hint="From 15 to 3,600. Replaces the current watch. The query's chart on the overview follows it."
                required=true
            />
        </DialogForm>
    }
}
