//! The dialog in which a section of the post-mortem is written.

use crate::api::post_mortem::{WriteSection, read_own_sections};
use crate::features::hypotheses::conclusion::conclude;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::dom::find;
use crate::ui::error::FormError;
use crate::ui::field::{TextAreaField, hidden};
use crate::ui::numbers::number_hints;
use crate::ui::reactive::{effect, spawn_local};
use crate::ui::submission::Submission;
use ledger::id::Slug;
use ledger::model::event::Part;
use ledger::model::publication::section_text;
use ledger::post_mortem::{SectionTemplate, heading};
use ledger::rules::root_cause;
use leptos::prelude::*;
use leptos::web_sys::HtmlElement;
use wasm_bindgen::JsCast;

pub(super) fn edit_section(request: &DialogRequest<'_>) -> Option<Dialog> {
    let part =
        Part::ALL.into_iter().find(|part| request.param("section") == Some(part.anchor()))?;
    let value = section_text(request.state, part).unwrap_or_default().to_owned();
    if part == Part::Hypotheses
        && value.is_empty()
        && let Some(cause) = root_cause(request.state)
    {
        return Some(conclude(request, cause));
    }
    let content = match part {
        Part::WhatHappened if cfg!(feature = "ssr") => {
            render_form(part, use_context::<SectionTemplate>().unwrap_or_default().prefill(&value))
        }
        Part::WhatHappened => load_own_sections(request.page.slug()),
        _ => render_form(part, value),
    };
    Some(Dialog::new("Edit section", content).wide())
}

/// Names a part in the menu and in the form.
pub(super) fn label_part(part: Part) -> &'static str {
    match part {
        Part::WhatHappened => "What happened, and your own sections",
        _ => heading(part),
    }
}

/// Only the server has the template.
fn load_own_sections(slug: Slug) -> AnyView {
    let loaded = RwSignal::new(None);
    spawn_local(async move {
        loaded.try_set(Some(read_own_sections(slug).await));
    });
    let render = move || match loaded.get() {
        None => view! { <p class="card-body">"Loading…"</p> }.into_any(),
        Some(Err(error)) => view! { <div class="card-body"><FormError error/></div> }.into_any(),
        Some(Ok(text)) => {
            effect(|_| focus_text());
            untrack(|| render_form(Part::WhatHappened, text))
        }
    };
    render.into_any()
}

/// The dialog had no field to focus when it opened.
fn focus_text() {
    let field = find("dialog.dialog textarea");
    if let Some(field) = field.and_then(|field| field.dyn_into::<HtmlElement>().ok()) {
        // Without the focus, the field is still one Tab away.
        let _ = field.focus();
    }
}

fn render_form(part: Part, value: String) -> AnyView {
    let hint = describe_place(part);
    let (action, name) = (Submission::to::<WriteSection>(), format!("section-{}", part.anchor()));
    view! {
        <DialogForm action name submit="Save">
            {hidden("part", part.anchor().replace('-', "_"))}
            <TextAreaField name="text" label=label_part(part) value hint rows=12/>
            {number_hints()}
        </DialogForm>
    }
    .into_any()
}

/// Says where the text appears, and what stands there without it.
fn describe_place(part: Part) -> &'static str {
    match part {
        Part::Summary => "Markdown. Opens page one, above Impact.",
        Part::Impact => {
            "Markdown. The first row of page one. If empty, the impact statement is shown."
        }
        Part::Hypotheses => "Markdown. A row of page one. If empty, the hypothesis is shown.",
        Part::Actions => {
            "Markdown. A row of page one. If empty, it lists the actions that fixed it."
        }
        Part::FollowUps => "Markdown. On page one, above the table of follow-ups.",
        Part::WhatHappened => {
            "Markdown. Text above the first heading is printed before the steps. Each “## Heading” \
             starts a section near the end. Sections that you leave unanswered are not printed."
        }
        Part::NotKnown => "Markdown. A section after the causes that were ruled out.",
        Part::Findings => "Markdown. A section after the steps, in the internal version only.",
    }
}
