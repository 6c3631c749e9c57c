//! Errors, each with its cause and a next step.

use super::status::{Tone, notice};
use api::error::ApiError;
use leptos::prelude::*;
use leptos_router::hooks::use_location;

#[doc(hidden)]
pub use crate::compat::widgets::error::*;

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

/// The error of a form's last submission.
#[component]
pub fn FormError(#[prop(into)] error: Signal<Option<ApiError>>) -> impl IntoView {
    move || {
        let error = error.get()?;
        Some(view! {
            <p class="form-error" role="alert"><b>{describe(&error)}</b> " " {next_step(&error)}</p>
        })
    }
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
