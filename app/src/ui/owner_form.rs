//! Forms that give streams an owner. They offer nobody whom the server would refuse, and only the
//! server knows the members' tokens and their access to sources.

use super::error::describe;
use super::page::PageContext;
use super::reactive::{effect, resource};
use super::status::{Tone, notice};
use crate::api::team::{Eligibility, load_eligibility};
use leptos::prelude::*;

/// The content of a dialog, which `render` builds once the server has said whom to leave out.
pub(crate) fn render_owner_form(
    page: PageContext,
    render: impl Fn(Eligibility) -> AnyView + Send + Sync + 'static,
) -> AnyView {
    let slug = page.slug();
    let eligibility = resource(|| (), move |()| load_eligibility(slug.clone()));
    let render: Box<dyn Fn(Eligibility) -> AnyView + Send + Sync> = Box::new(render);
    let render = StoredValue::new(render);
    let content = move || {
        eligibility.get().map(|loaded| match loaded {
            Ok(eligibility) => {
                effect(|_| super::dom::focus_loaded_dialog());
                render.with_value(|render| render(eligibility))
            }
            Err(error) => notice(Tone::Danger, describe(&error)),
        })
    };
    let loading = || view! { <p class="card-body">"Loading…"</p> };
    view! { <Suspense fallback=loading>{content}</Suspense> }.into_any()
}
