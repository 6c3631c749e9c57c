//! Adds entries from pasted lines. One form takes the text, and a second has the rows to check.

use super::dialogs::{kind_choice, or_none};
use crate::api::paste::{PasteEntries, PasteOutcome};
use crate::ui::dialog::DialogForm;
use crate::ui::dom::{closest, discard_typed, find};
use crate::ui::field::{
    RadioGroup, SelectField, TextAreaField, TextField, options, stream_choices,
};
use crate::ui::form::{CommandForm, FormOutcome, FormResponse};
use crate::ui::form_base::FormBase;
use crate::ui::page::PageContext;
use crate::ui::picker::ItemPicker;
use crate::ui::reactive::effect;
use crate::ui::submission::Submission;
use crate::ui::time::local_zone_name;
use ledger::model::event::TimelineEntryKind;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::{Event, HtmlElement, HtmlInputElement, MouseEvent};

impl FormResponse for PasteOutcome {
    fn told(&self) -> FormOutcome {
        match self {
            Self::Review(_) | Self::ReviewPage(_) => FormOutcome::Unfinished,
            Self::Added(saved) => saved.told(),
        }
    }
}

#[component]
pub(super) fn PasteForm(page: PageContext) -> impl IntoView {
    let preview = Submission::to::<PasteEntries>();
    let is_reviewing = move || matches!(*preview.value.read(), Some(Ok(_)));
    let review = move || {
        let Some(Ok(PasteOutcome::Review(rows))) = preview.value.get() else { return None };
        // Without the dialog's base, a draft returns only to the same rows, and is never merged into
        // those of another paste.
        let render = || render_review(rows.into_string(), preview);
        Some(untrack(|| FormBase::following(page).provide(render)))
    };
    // A user with a local zone has to choose, because either guess could be hours off.
    let zone_choice = local_zone_name().map(|zone| {
        let options = options(&[("UTC", "UTC"), (&zone, &zone), ("another", "Another zone")]);
        view! { <RadioGroup name="zone" label="Times are in" options/> }
    });
    view! {
        <div id="paste-source" hidden=is_reviewing>
            <DialogForm action=preview name="paste" submit="Preview">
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
                <details>
                    <summary>"More options"</summary>
                    <div class="stack">
                        {kind_choice(TimelineEntryKind::default())}
                        <SelectField name="stream" label="Stream" options=or_none(stream_choices(page))/>
                        <ItemPicker name="evidence" label="Evidence for all entries" kinds="E"/>
                    </div>
                </details>
            </DialogForm>
        </div>
        {review}
    }
}

fn render_review(rows: String, preview: Submission<PasteOutcome>) -> AnyView {
    let action = Submission::to::<PasteEntries>();
    effect(move |_| {
        match (&*action.value.read(), find(".paste-review"), find("#paste-source form")) {
            (Some(Ok(PasteOutcome::Review(rows))), Some(review), _) => {
                review.set_inner_html(rows.as_str());
            }
            (Some(Ok(PasteOutcome::Added(_))), _, Some(source)) => return discard_typed(&source),
            (None, ..) => {}
            _ => return,
        }
        focus_soon(".paste-review [autofocus]");
    });
    let go_back = move |event: MouseEvent| {
        if closest(&event, "[data-back]").is_some() {
            preview.value.set(None);
            focus_soon("#paste-source textarea");
        }
    };
    let tick = |event: Event| {
        if let Some(checkbox) = find_checkbox_of_time(&event) {
            checkbox.set_checked(true);
        }
    };
    view! {
        <CommandForm action name="paste-rows" class="dialog-form">
            <div class="paste-review" inner_html=rows on:click=go_back on:input=tick></div>
        </CommandForm>
    }
    .into_any()
}

/// Whoever gives a skipped line a time wants it to be added.
fn find_checkbox_of_time(event: &Event) -> Option<HtmlInputElement> {
    let row = closest(event, ".paste-time")?.parent_element()?;
    row.query_selector("[type=checkbox]").ok()??.dyn_into().ok()
}

/// Waits for the next frame, by which the element is shown.
fn focus_soon(selector: &'static str) {
    request_animation_frame(move || {
        if let Some(element) = find(selector).and_then(|found| found.dyn_into::<HtmlElement>().ok())
        {
            let _ = element.focus();
        }
    });
}
