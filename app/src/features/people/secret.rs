//! The second step of a dialog that creates a secret.

use crate::ui::reactive::effect;
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use leptos::html;
use leptos::prelude::*;

/// Shows `form` until `action` succeeds, then the response.
pub(crate) fn reveal_once<T>(
    action: Submission<T>,
    form: AnyView,
    render: fn(T) -> AnyView,
) -> AnyView
where
    T: Clone + Send + Sync + 'static,
{
    let response = move || action.value.get()?.ok();
    // Without JavaScript the response would be lost in the redirect.
    view! {
        <noscript class="card-body" inner_html="This dialog needs JavaScript."></noscript>
        <div class="needs-script" hidden=move || response().is_some()>{form}</div>
        {move || response().map(|response| secret_panel(untrack(|| render(response))))}
    }
    .into_any()
}

fn secret_panel(content: AnyView) -> AnyView {
    let panel = NodeRef::<html::Div>::new();
    effect(move |_| panel.get().map(|panel| panel.focus().is_ok()));
    view! {
        <div class="card-body stack secret" tabindex="-1" node_ref=panel>
            {notice(Tone::Warning, "Copy this now. It cannot be shown again.")}
            {content}
        </div>
        <form class="card-footer" method="dialog">
            <button class="button primary push">"Done"</button>
        </form>
    }
    .into_any()
}
