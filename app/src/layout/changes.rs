//! What changed between two times, as a list.

use crate::features::hypotheses::list::state_view;
use crate::glue;
use crate::live::{Live, Log};
use crate::ui::chip::Chip;
use crate::ui::prose::InlineProse;
use crate::ui::time::{Form, TimeOf};
use evidence::time::{Micros, TimeError, parse_timestamp};
use ledger::id::ActorId;
use ledger::view::changes::{ChangeRow, Changes, StateChange};
use ledger::view::chip::Chips;
use leptos::ev::Event;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::HtmlDetailsElement;

/// What changed from the time the screen is at until now, or between any two times.
#[component]
pub fn ChangeList(
    /// The incident.
    live: Live,
    /// Who looks.
    me: ActorId,
) -> impl IntoView {
    let open = RwSignal::new(false);
    let (from, to) = (RwSignal::new(String::new()), RwSignal::new(String::new()));
    let listed = Memo::new(move |_| {
        if !open.get() || live.past.log.with(|log| *log != Log::Here) {
            return Ok(None);
        }
        let begin = from.with(|text| typed(text))?.or_else(|| live.past.at.get());
        let end = to.with(|text| typed(text))?;
        Ok::<_, TimeError>(begin.and_then(|begin| live.changes(begin, end, &me)))
    });
    let chips = Signal::from(Memo::new(move |_| {
        listed.with(|listed| {
            listed
                .as_ref()
                .ok()
                .and_then(Option::as_ref)
                .map(|one| one.chips.clone())
                .unwrap_or_default()
        })
    }));
    let list = move || match listed.get() {
        Err(error) => {
            view! { <p class="st st-stop" role="alert">{error.to_string()}</p> }.into_any()
        }
        Ok(Some(changes)) => list_view(changes, chips),
        Ok(None) => {
            view! { <p class="meta">"Move back in time, or name a time from which to compare."</p> }
                .into_any()
        }
    };
    let toggled = move |event: Event| {
        let fold = event.target().and_then(|target| target.dyn_into::<HtmlDetailsElement>().ok());
        open.set(fold.is_some_and(|fold| fold.open()));
    };
    let field = |text: RwSignal<String>| move |event: Event| text.set(event_target_value(&event));
    view! {
        <details class="changes" data-now="" on:toggle=toggled>
            <summary>"What changed"</summary>
            <div class="between">
                <label>"From, UTC" <input type="text" placeholder="the time above" autocomplete="off" on:change=field(from)/></label>
                <label>"To, UTC" <input type="text" placeholder="now" autocomplete="off" on:change=field(to)/></label>
            </div>
            <Show when=move || open.get()>{list}</Show>
        </details>
    }
}

fn typed(text: &str) -> Result<Option<Micros>, TimeError> {
    if text.trim().is_empty() {
        Ok(None)
    } else {
        parse_timestamp(text, Micros(glue::now_us())).map(Some)
    }
}

fn list_view(changes: Changes, chips: Signal<Chips>) -> AnyView {
    let Changes { moved, rows, left_out, quiet, .. } = changes;
    let nothing = moved.is_empty() && rows.is_empty();
    let rest = match (left_out, quiet) {
        (0, 0) => None,
        (0, quiet) => Some(format!("{quiet} more changed no text: seen, rated, put in line.")),
        (left_out, quiet) => {
            Some(format!("{left_out} older ones are not listed; {quiet} more changed no text."))
        }
    };
    view! {
        {nothing.then(|| view! { <p class="meta">"Nothing was said between the two."</p> })}
        <ol class="changed" tabindex="0" aria-label="What changed">
            {moved.into_iter().map(|one| moved_view(one, chips)).collect_view()}
            {rows.into_iter().map(|row| row_view(row, chips)).collect_view()}
        </ol>
        {rest.map(|rest| view! { <p class="meta">{rest}</p> })}
    }
    .into_any()
}

fn moved_view(moved: StateChange, chips: Signal<Chips>) -> impl IntoView {
    let before = moved.before.map(|before| view! { {state_view(before)} " then " });
    view! {
        <li>
            <Chip id=moved.id chips/>
            " "
            {before}
            {state_view(moved.after)}
        </li>
    }
}

fn row_view(row: ChangeRow, chips: Signal<Chips>) -> impl IntoView {
    view! {
        <li>
            <TimeOf at=row.at form=Form::Short/>
            " "
            {row.id.map(|id| view! { <Chip id chips/> " " })}
            <b>{row.did}</b>
            " "
            <span class="said"><InlineProse text=row.text chips/></span>
            " "
            <span class="meta">{row.by.name}</span>
        </li>
    }
}
