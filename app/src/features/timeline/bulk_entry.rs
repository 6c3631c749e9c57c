//! Many moments at once, as lines.

use crate::api::timeline::AddMoments;
use crate::features::timeline::entries::kind_field;
use crate::layout::frame::PageContext;
use crate::ui::field::stream_options;
use crate::ui::form::CommandForm;
use crate::ui::submission::Sending;
use crate::ui::time::{BesideUtc, own_zone, use_wall_clock};
use evidence::time::{Micros, Window, Zone, read_zone};
use evidence::timeline::parse_entries;
use leptos::ev::Event;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::{Element, FormData, HtmlFormElement};

/// Adds many moments at once: lines as people have them in a chat or a notebook.
#[component]
pub fn Lines(
    /// The page.
    page: PageContext,
) -> impl IntoView {
    let add = Sending::to::<AddMoments>();
    let options = stream_options(page.streams);
    let (clock, own) = (use_wall_clock(), use_context::<BesideUtc>());
    let read = RwSignal::new(String::new());
    let typed = move |event: Event| {
        let zone = own.and_then(|BesideUtc(zone)| zone.get_value());
        let span = event
            .target()
            .and_then(|field| span_of(field.dyn_ref()?, zone.as_ref(), clock.get_untracked()));
        read.set(span.map_or_else(String::new, |span| format!("Reads as {}.", span.text())));
    };
    view! {
        <details class="edit" on:input=typed on:reset=move |_| read.set(String::new())>
            <summary>"Paste lines"</summary>
            <CommandForm action=add name="moments" answers_here=true>
                <label>
                    "Lines of HH:MM text, oldest first"
                    <textarea name="text" rows="8" required aria-describedby="lines-days" placeholder="23:50 Broker A blocks\n00:10-00:40 restart"></textarea>
                </label>
                <p class="meta" id="lines-days">"A line may begin with its day: 10 Sep 13:18. A day alone is that of the lines below it."</p>
                {clock_fields()}
                <label>"Day of the first line, if it names none" <input type="date" name="day"/></label>
                <p class="meta" role="status">{read}</p>
                <label>
                    "Stream" <select name="stream">
                        <option value="">"none"</option>
                        {options}
                    </select>
                </label>
                <label>"Evidence for all lines" <input type="text" name="evidence" placeholder="E-17, E-28:4"/></label>
                {kind_field()}
                <p class="meta">
                    "A line more than 3 hours earlier than the one above it counts as the next day. Either all lines are added or none."
                </p>
                <div class="tools">
                    <button type="submit" class="primary">"Add the lines"</button>
                </div>
            </CommandForm>
        </details>
    }
}

/// From the first to the last time of the lines in the form around a field; none while they can't be read, or by a zone that only the
/// server knows.
fn span_of(field: &Element, own: Option<&Zone>, now: Micros) -> Option<Window> {
    let fields =
        FormData::new_with_form(field.closest("form").ok()??.dyn_ref::<HtmlFormElement>()?).ok()?;
    let value = |name: &str| fields.get(name).as_string().unwrap_or_default();
    let zone = [value("clock"), value("zone")].into_iter().find(|zone| !zone.trim().is_empty());
    // Whoever has a zone of their own says first whether it is that.
    let zone = if own.is_some() { zone? } else { zone.unwrap_or_default() };
    let clock = read_zone(&zone, |name| own.filter(|own| own.name == name).cloned())?;
    let moments = parse_entries(&value("text"), value("day").parse().ok(), &clock, now).ok()?;
    let times = || moments.iter().map(|moment| moment.at);
    Window::new(times().min()?, times().max()?)
}

/// By which clock the lines go: UTC, the reader's own zone if one is chosen, which is never guessed then, or any other.
fn clock_fields() -> impl IntoView {
    let own = own_zone().map(|zone| {
        view! {
            <label>
                "Times are in" <select name="zone" required>
                    <option value="">"choose"</option>
                    <option value="UTC">"UTC"</option>
                    <option value=zone.clone()>{zone.clone()}</option>
                    <option value="another">"another zone"</option>
                </select>
            </label>
        }
    });
    let other = if own.is_some() { "Another time zone" } else { "Time zone, if not UTC" };
    view! {
        {own}
        <label>{other} <input type="text" name="clock" placeholder="+02:00, Europe/Berlin" autocomplete="off"/></label>
    }
}
