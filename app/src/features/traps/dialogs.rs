//! The dialog that saves a trap from a retraction.

use crate::api::traps::{SaveTrap, suggest_trap};
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::error::describe;
use crate::ui::field::{Checkbox, SelectField, TextAreaField, TextField, hidden, options};
use crate::ui::reactive::resource;
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use evidence::query::SourceKind;
use ledger::id::RetractionId;
use leptos::prelude::*;
use service_types::traps::TrapSuggestion;

pub(crate) fn build(request: &DialogRequest<'_>) -> Option<Dialog> {
    let id: RetractionId = request.parse("item").filter(|_| request.name == "save-trap")?;
    request.state.retractions.get(&id)?;
    let slug = request.page.slug();
    let suggestion = resource(|| (), move |()| suggest_trap(slug.clone(), id));
    let content = move || {
        suggestion.get().map(|loaded| match loaded {
            Ok(suggestion) => render_form(suggestion),
            Err(error) => notice(Tone::Danger, describe(&error)),
        })
    };
    let loading = || view! { <p class="card-body">"Loading…"</p> };
    Some(Dialog::new("Save as trap", view! { <Suspense fallback=loading>{content}</Suspense> }))
}

fn render_form(TrapSuggestion { trap, query }: TrapSuggestion) -> AnyView {
    let name = format!("save-trap-{}", trap.retraction);
    let kinds = options(&[("prometheus", "Metric queries"), ("search", "Log searches")]);
    let kind = if trap.kind == SourceKind::Search { "search" } else { "prometheus" };
    view! {
        <DialogForm action={Submission::to::<SaveTrap>()} name submit="Save trap">
            {hidden("retraction", trap.retraction)}
            {query.map(|text| view! { <pre class="code">{text}</pre> })}
            <TextField name="warning" label="Warning" value=trap.warning required=true/>
            <SelectField name="kind" label="Applies to" options=kinds value=kind/>
            <TextField
                name="pattern"
                label="Warn when a query uses"
                value=trap.pattern
                hint="For example: metric, avg(metric{job=\"api\"}), field or field:value"
                required=true
            />
            <Checkbox
                name="only_if_empty"
                label="Only if the result is zero or has no data"
                checked=trap.only_if_empty
            />
            <TextField
                name="replacement"
                label="Metric or field to use instead (optional)"
                value=trap.replacement
            />
            <TextAreaField name="explanation" label="Explanation (optional)" value=trap.explanation/>
        </DialogForm>
    }
    .into_any()
}
