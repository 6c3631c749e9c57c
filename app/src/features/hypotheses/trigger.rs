//! Asks for the trigger of a root cause that has none, or for its time.

use crate::api::root_cause::list_trigger_choices;
use crate::ui::dialog::DialogRequest;
use crate::ui::error::describe;
use crate::ui::field::{SelectField, TextField};
use crate::ui::reactive::resource;
use crate::ui::status::{Tone, notice};
use ledger::id::HypothesisId;
use ledger::rules::steps::StepRole;
use leptos::prelude::*;

/// `None` if the hypothesis has a Trigger step with a time.
pub(super) fn render_field(request: &DialogRequest<'_>, id: HypothesisId) -> Option<AnyView> {
    let (state, steps) = (request.state, request.state.steps(id));
    if steps.iter().any(|step| step.is_undated_trigger(state)) {
        let hint = "Optional. It places the trigger on the timeline and the charts.";
        let fields = view! {
            {render_choices(request, id, || None)}
            <TextField name="trigger_at" label="Time of the trigger (UTC)" hint/>
        };
        return Some(fields.into_any());
    }
    render_choices(request, id, || {
        Some(notice(Tone::Info, "No trigger is recorded. You can add one to the steps later."))
    })
}

/// The known changes, or the `fallback` if there are none. A trigger without a time takes that of
/// the chosen change. `None` if the hypothesis has a trigger with a time.
pub(super) fn render_choices(
    request: &DialogRequest<'_>,
    id: HypothesisId,
    fallback: fn() -> Option<AnyView>,
) -> Option<AnyView> {
    let (state, steps) = (request.state, request.state.steps(id));
    let undated = steps.iter().any(|step| step.is_undated_trigger(state)).then_some(id);
    let has_trigger =
        steps.iter().any(|step| step.role == StepRole::Trigger && !step.is_retracted(state));
    let label = match undated {
        Some(_) => "When did the trigger take effect? (optional)",
        None if has_trigger => return None,
        None => "Trigger (optional)",
    };
    let slug = request.page.slug();
    let choices = resource(|| (), move |()| list_trigger_choices(slug.clone(), undated));
    let content = move || {
        choices.get().map(|loaded| match loaded {
            Ok(mut options) if !options.is_empty() => {
                options.insert(0, (String::new(), "None of these, or not known yet".to_owned()));
                view! { <SelectField name="trigger" label options/> }.into_any()
            }
            Ok(_) => fallback().into_any(),
            Err(error) => notice(Tone::Warning, describe(&error)),
        })
    };
    Some(view! { <Suspense fallback=|| "Loading…">{content}</Suspense> }.into_any())
}
