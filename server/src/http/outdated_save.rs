//! Refuses a form that was open during a redaction, and returns what was typed into a form that was
//! posted without JavaScript, if the form is outdated or has a further step.

use app::api::FORM_BYTES;
use app::api::paste::PasteOutcome;
use axum::Json;
use axum::body::{Body, to_bytes};
use axum::extract::{Request, State};
use axum::http::header::{ACCEPT, CONTENT_SECURITY_POLICY};
use axum::http::request::Parts;
use axum::http::{Method, StatusCode};
use axum::middleware::Next;
use axum::response::{Html, IntoResponse, Response};
use engine::Engine;
use evidence::display::capitalize;
use ledger::id::Slug;
use ledger::model::refusal::{Refusal, RefusalKind};
use openidconnect::url::form_urlencoded;
use service_types::error::ApiError;
use services::IncidentService;
use services::caller::Session;

/// The field in which a form says how many redactions its page has seen.
const REDACTIONS: &str = "redactions";
/// The page of a further step has a style sheet and a form, and no script.
const STEP_POLICY: &str = "default-src 'none'; style-src 'self'; img-src data:; font-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

/// Leptos redirects a refused form to its dialog, which would no longer show what was typed.
pub(super) async fn check_form(
    State(engine): State<Engine>,
    request: Request,
    next: Next,
) -> Response {
    if request.method() != Method::POST || !request.uri().path().starts_with("/rpc/") {
        return next.run(request).await;
    }
    let (parts, body) = request.into_parts();
    let Ok(input) = to_bytes(body, FORM_BYTES).await else {
        return StatusCode::PAYLOAD_TOO_LARGE.into_response();
    };
    if has_missed_redaction(&engine, &parts, &input).await == Some(true) {
        return refuse_after_redaction(&parts, &input);
    }
    let response = next.run(Request::from_parts(parts, Body::from(input.clone()))).await;
    if !response.status().is_redirection() {
        return response;
    }
    let (parts, body) = response.into_parts();
    // The server function has already built its whole answer in memory.
    let answer = to_bytes(body, usize::MAX).await.unwrap_or_default();
    if let Ok(PasteOutcome::ReviewPage(page)) = serde_json::from_slice(&answer) {
        return ([(CONTENT_SECURITY_POLICY, STEP_POLICY)], Html(page)).into_response();
    }
    match serde_json::from_slice::<ApiError>(&answer) {
        Ok(error) if error.is_outdated_save() => {
            (StatusCode::CONFLICT, describe(&error, &input)).into_response()
        }
        _ => Response::from_parts(parts, Body::from(answer)),
    }
}

/// `None` if the form does not say, or cannot be checked. Its server function then reports why.
async fn has_missed_redaction(engine: &Engine, parts: &Parts, input: &[u8]) -> Option<bool> {
    let find = |field: &str| {
        form_urlencoded::parse(input)
            .find(|(name, _)| name == field)
            .map(|(_, value)| value.into_owned())
    };
    let (seen, slug): (usize, _) = (find(REDACTIONS)?.parse().ok()?, Slug(find("slug")?));
    let snapshot =
        engine.reader.load_snapshot(parts.extensions.get::<Session>()?, &slug, None).await.ok()?;
    Some(snapshot.state.redactions.len() > seen)
}

fn refuse_after_redaction(parts: &Parts, input: &[u8]) -> Response {
    let why = "text was redacted while this form was open, and the form may still have it";
    let hint = "Reload the page; what you typed is kept.";
    let error = ApiError::from(Refusal::new(RefusalKind::Conflict, "could not save", why, hint));
    let accepted = parts.headers.get(ACCEPT).and_then(|value| value.to_str().ok());
    if accepted.is_some_and(|types| types.contains("text/html")) {
        (StatusCode::CONFLICT, describe(&error, input)).into_response()
    } else {
        (StatusCode::CONFLICT, Json(error)).into_response()
    }
}

fn describe(error: &ApiError, input: &[u8]) -> String {
    let mut paragraphs = vec![
        capitalize(&format!("{error}.")),
        "Your input is below. Copy it, go back, and reload the form.".to_owned(),
    ];
    for (name, value) in form_urlencoded::parse(input) {
        if !value.is_empty() && !["slug", "command_id", REDACTIONS].contains(&name.as_ref()) {
            paragraphs.push(format!("{name}:\n{value}"));
        }
    }
    paragraphs.join("\n\n")
}
