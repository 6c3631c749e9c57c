//! Sessions, join links and user preferences.

use super::codec::Text;
#[cfg(feature = "ssr")]
use super::request::{
    clear_cookies, invalid, redirect_locally, request_context, session_cookie, set_zone,
    start_session,
};
use ledger::id::Slug;
use leptos::prelude::*;
use server_fn::codec::GetUrl;
use service_types::error::ApiError;
use service_types::records::InvitationPreview;
use service_types::sign_in::{AccountAccess, SignInMethods};

/// Signs in and redirects to `next`.
#[server(prefix = "/rpc", endpoint = "sign-in")]
pub async fn sign_in(
    name: String,
    password: String,
    #[server(default)] next: String,
) -> Result<(), ApiError> {
    let (backend, _) = request_context().await?;
    start_session(&backend.accounts.sign_in(&name, &password).await?).await?;
    redirect_locally(&next);
    Ok(())
}

/// Creates the first administrator and signs them in.
#[server(prefix = "/rpc", endpoint = "create-admin")]
pub async fn create_admin(secret: String, name: String, password: String) -> Result<(), ApiError> {
    let (backend, _) = request_context().await?;
    start_session(&backend.accounts.create_admin(&secret, &name, &password).await?).await?;
    redirect_locally("/");
    Ok(())
}

/// Ends the session.
#[server(prefix = "/rpc", endpoint = "sign-out")]
pub async fn sign_out() -> Result<(), ApiError> {
    let (backend, _) = request_context().await?;
    if let Some(cookie) = session_cookie() {
        backend.accounts.sign_out(&cookie).await;
    }
    clear_cookies()?;
    leptos_axum::redirect("/sign-in");
    Ok(())
}

#[server(prefix = "/rpc", endpoint = "sign-in-methods", input = GetUrl, output = Text)]
pub async fn list_sign_in_methods() -> Result<SignInMethods, ApiError> {
    let (backend, _) = request_context().await?;
    Ok(backend.accounts.sign_in_methods())
}

#[server(prefix = "/rpc", endpoint = "account-access", input = GetUrl, output = Text)]
pub async fn load_account_access() -> Result<AccountAccess, ApiError> {
    let (backend, session) = request_context().await?;
    let cookie = session_cookie().unwrap_or_default();
    backend.accounts.load_account_access(&session, &cookie).await
}

/// Ends one of the caller's other sessions, or all of them without an `id`.
#[server(prefix = "/rpc", endpoint = "end-sessions")]
pub async fn end_sessions(id: Option<String>) -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    let cookie = session_cookie().unwrap_or_default();
    backend.accounts.end_other_sessions(&session, &cookie, id.as_deref()).await
}

/// Signs the account out everywhere else.
#[server(prefix = "/rpc", endpoint = "change-password")]
pub async fn change_password(
    current: String,
    password: String,
    confirmation: String,
) -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    if password != confirmation {
        return Err(invalid("change the password", "the two new passwords differ"));
    }
    let cookie = backend.accounts.change_password(&session, &current, &password).await?;
    start_session(&cookie).await
}

/// A POST request, to keep the secret out of access logs.
#[server(prefix = "/rpc", endpoint = "preview-invitation", output = Text)]
pub async fn preview_invitation(secret: String) -> Result<InvitationPreview, ApiError> {
    let (backend, session) = request_context().await?;
    backend.members.preview_invitation(&session, &secret).await
}

/// The name under which the caller would follow a link; `None` if they would become a new guest.
/// A POST request, to keep the secret out of access logs.
#[server(prefix = "/rpc", endpoint = "joining-name", output = Text)]
pub async fn find_joining_name(secret: String) -> Result<Option<String>, ApiError> {
    let (backend, session) = request_context().await?;
    if session.account().is_some() || backend.members.is_returning_guest(&session, &secret).await? {
        Ok(session.me.map(|me| me.name.name))
    } else {
        Ok(None)
    }
}

/// Follows a join link. An account or a guest of the link's incident stays signed in; anyone else
/// becomes a guest called `name`.
#[server(prefix = "/rpc", endpoint = "join")]
pub async fn join(secret: String, #[server(default)] name: String) -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    let slug = if session.account().is_some() {
        backend.members.join_with_account(&session, &secret).await?
    } else if backend.members.is_returning_guest(&session, &secret).await? {
        backend.members.join_as_returning_guest(&session, &secret).await?
    } else {
        let (cookie, slug) = backend.members.join_as_guest(&secret, &name).await?;
        start_session(&cookie).await?;
        slug
    };
    redirect_locally(&format!("/i/{slug}/brief?welcome=1"));
    Ok(())
}

/// Revokes a join link by its ID and signs out its guests.
#[server(prefix = "/rpc", endpoint = "revoke-join-link")]
pub async fn revoke_join_link(slug: Slug, link: String) -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    backend.members.revoke_join_link(&session, &slug, &link).await
}

/// Signs in as a demo user. Available only in the demo.
#[server(prefix = "/rpc", endpoint = "become")]
pub async fn become_person(
    person: String,
    #[server(default)] next: String,
) -> Result<(), ApiError> {
    let (backend, _) = request_context().await?;
    start_session(&backend.accounts.sign_in_as_demo_user(&person).await?).await?;
    redirect_locally(&next);
    Ok(())
}

/// Sets the time zone shown next to UTC; an empty name clears it.
#[server(prefix = "/rpc", endpoint = "choose-zone")]
pub async fn choose_zone(
    #[server(default)] zone: String,
    #[server(default)] next: String,
) -> Result<(), ApiError> {
    let (backend, _) = request_context().await?;
    let name = match zone.trim() {
        "" => String::new(),
        name => {
            let why = format!("there is no zone \"{name}\"; use a name such as Europe/Berlin");
            backend
                .incidents
                .find_zone(name, backend.incidents.now())
                .ok_or_else(|| invalid("choose a zone", &why))?
                .name
        }
    };
    set_zone(&name)?;
    redirect_locally(&next);
    Ok(())
}
