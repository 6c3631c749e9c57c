//! Asks for the trigger of a root cause that has none.

use crate::api::root_cause::list_trigger_choices;
use crate::ui::dialog::DialogRequest;
use crate::ui::error::describe;
use crate::ui::field::SelectField;
use crate::ui::reactive::resource;
use crate::ui::status::{Tone, notice};
use ledger::id::HypothesisId;
use ledger::steps::StepRole;
use leptos::prelude::*;

/// `None` if the hypothesis has a Trigger step.
pub(super) fn render_field(request: &DialogRequest<'_>, id: HypothesisId) -> Option<AnyView> {
    if request.state.steps(id).iter().any(|step| step.role == StepRole::Trigger) {
        return None;
    }
    let slug = request.page.slug();
    let choices = resource(|| (), move |()| list_trigger_choices(slug.clone()));
    let content = move || {
        choices.get().map(|loaded| match loaded {
            Ok(mut options) if !options.is_empty() => {
                options.insert(0, (String::new(), "None of these, or not known yet".to_owned()));
                view! { <SelectField name="trigger" label="Trigger (optional)" options/> }
                    .into_any()
            }
            Ok(_) => {
                notice(Tone::Info, "No trigger is recorded. You can add one to the steps later.")
            }
            Err(error) => notice(Tone::Warning, describe(&error)),
        })
    };
    Some(view! { <Suspense fallback=|| "Loading…">{content}</Suspense> }.into_any())
}
