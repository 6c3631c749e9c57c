//! Adds entries from pasted lines.

use super::dialogs::{kind_choice, or_none};
use crate::api::timeline::AddMoments;
use crate::format::count;
use crate::ui::dialog::DialogForm;
use crate::ui::field::{
    RadioGroup, SelectField, TextAreaField, TextField, options, stream_choices,
};
use crate::ui::page::PageContext;
use crate::ui::picker::ItemPicker;
use crate::ui::submission::Submission;
use crate::ui::time::{local_zone_name, use_wall_clock};
use evidence::import::timeline::parse_paste;
use evidence::time::{Micros, Window, Zone, read_zone};
use ledger::model::event::TimelineEntryKind;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::{Element, Event, FormData};

#[component]
pub(super) fn PasteForm(page: PageContext) -> impl IntoView {
    let (clock, zone) = (use_wall_clock(), page.frame.with_value(|frame| frame.zone.clone()));
    let preview = RwSignal::new(None);
    let update_preview = move |event: Event| {
        preview.set(describe_lines(&event, zone.as_ref(), clock.get_untracked()))
    };
    // A user with a local zone has to choose, because either guess could be hours off.
    let zone_choice = local_zone_name().map(|zone| {
        let options = options(&[("UTC", "UTC"), (&zone, &zone), ("another", "Another zone")]);
        view! { <RadioGroup name="zone" label="Times are in" options/> }
    });
    view! {
        <DialogForm action={Submission::to::<AddMoments>()} name="paste" submit="Add entries">
            <div class="stack" on:input=update_preview>
                <TextAreaField
                    name="text"
                    label="One entry per line, oldest first"
                    placeholder="10 Sep 23:50 Error rate rose\n00:10-00:40 Rolling restart"
                    rows=7
                    required=true
                />
                {zone_choice}
                <div class="columns">
                    <TextField name="day" label="Date of the first line" kind="date"/>
                    <TextField name="clock" label="Time zone, if not UTC" placeholder="Europe/Berlin"/>
                </div>
                <p class="meta" role="status">{move || preview.get()}</p>
            </div>
            <details>
                <summary>"More options"</summary>
                <div class="stack">
                    {kind_choice(TimelineEntryKind::default())}
                    <SelectField name="stream" label="Stream" options=or_none(stream_choices(page))/>
                    <ItemPicker name="evidence" label="Evidence for all entries" kinds="E"/>
                </div>
            </details>
        </DialogForm>
    }
}

/// `None` while the lines are invalid, or use a zone that only the server knows.
fn describe_lines(event: &Event, local: Option<&Zone>, now: Micros) -> Option<String> {
    let form = event.target()?.dyn_ref::<Element>()?.closest("form").ok()??;
    let fields = FormData::new_with_form(form.dyn_ref()?).ok()?;
    let value = |name: &str| fields.get(name).as_string().unwrap_or_default();
    let zone = [value("clock"), value("zone")].into_iter().find(|zone| !zone.trim().is_empty());
    let zone = if local.is_some() { zone? } else { zone.unwrap_or_default() };
    let zone = read_zone(&zone, |name| local.filter(|local| local.name == name).cloned())?;
    let paste = parse_paste(&value("text"), value("day").parse().ok(), &zone, now).ok()?;
    let times = || paste.entries.iter().map(|(entry, _)| entry.at);
    let window = Window::new(times().min()?, times().max()?)?;
    let found = format!("{}, {}.", count(paste.entries.len(), "entry", "entries"), window.text());
    Some([vec![found], paste.skipped.describe("line")].concat().join(" "))
}
