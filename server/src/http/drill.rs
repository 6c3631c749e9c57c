//! The demo's way into its drill.

use super::evidence::error_response;
use super::sso::set_session_cookie;
use crate::demo::drill::Drills;
use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::{IntoResponse, Redirect, Response};
use axum::{Extension, Form};
use engine::Engine;
use serde::Deserialize;
use service_types::error::ApiError;
use services::AccountService;
use services::backend::find_user_agent;
use std::sync::Arc;

#[derive(Deserialize)]
pub(super) struct Visitor {
    /// The ID of a demo user.
    person: String,
}

/// Signs in as a demo user, and leads to the open drill or to a new one.
pub(super) async fn enter(
    State(engine): State<Engine>,
    Extension(drills): Extension<Option<Arc<Drills>>>,
    headers: HeaderMap,
    Form(Visitor { person }): Form<Visitor>,
) -> Response {
    let enter = async {
        let drills = drills.ok_or(ApiError::Missing)?;
        let token = engine.accounts.sign_in_as_demo_user(&person).await?;
        engine.accounts.label_session(&token, find_user_agent(&headers)).await;
        let slug = drills.enter().await?;
        let cookie = set_session_cookie(&engine, &token);
        Ok::<_, ApiError>((cookie, Redirect::to(&format!("/i/{slug}"))).into_response())
    };
    enter.await.unwrap_or_else(|error| error_response(&error))
}
