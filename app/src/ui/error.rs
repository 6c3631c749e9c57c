//! Errors, each with its cause and a next step.

use super::dom::{put_error_back, show_error};
use super::reactive::effect;
use super::status::{Tone, notice};
use ledger::model::refusal::RefusalKind;
use leptos::html;
use leptos::prelude::*;
use leptos_router::hooks::use_location;
use service_types::error::ApiError;

/// Replaces a panel that failed to load.
#[component]
pub fn ErrorPanel(
    error: ApiError,
    /// Completes "Could not": `load the chart`.
    #[prop(into)]
    what: String,
) -> impl IntoView {
    let heading = format!("Could not {what}. ");
    let message = view! { <b>{heading}</b> {describe(&error)} " " {next_step(&error)} };
    view! { <div role="alert">{notice(Tone::Danger, message)}</div> }
}

/// The error of a form's last submission. It is brought into view, beneath the field that it concerns.
#[component]
pub fn FormError(#[prop(into)] error: Signal<Option<ApiError>>) -> impl IntoView {
    let message = NodeRef::<html::P>::new();
    effect(move |_| {
        if let (Some(error), Some(message)) = (error.get(), message.get()) {
            show_error(&message, is_about_input(&error));
        }
    });
    move || {
        // Leptos renders the next state wherever it finds the message.
        if let Some(message) = message.get_untracked() {
            put_error_back(&message);
        }
        let error = error.get()?;
        Some(view! {
            <p class="form-error" role="alert" node_ref=message>
                <b>{describe(&error)}</b> " " {next_step(&error)}
            </p>
        })
    }
}

fn is_about_input(error: &ApiError) -> bool {
    matches!(error, ApiError::Refused { refusal } if matches!(refusal.kind, RefusalKind::Invalid | RefusalKind::Missing))
}

/// Formats the error as a sentence.
pub(crate) fn describe(error: &ApiError) -> String {
    crate::format::capitalize(&format!("{error}."))
}

fn next_step(error: &ApiError) -> AnyView {
    let sign_in = matches!(error, ApiError::SignIn).then(|| {
        let href = format!("/sign-in?next={}", use_location().pathname.get_untracked());
        view! { " " <a href=href>"Sign in"</a> }
    });
    (error.hint(), sign_in).into_any()
}
