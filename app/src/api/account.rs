//! Coming in and going: sessions by password, by join link, and in the demo by picking who one is.

use super::codec::Text;
#[cfg(feature = "ssr")]
use super::door::{clear_cookie, cookie, door, go_on, invalid, set_cookie, set_zone};
use api::error::ApiError;
use api::records::ActiveLink;
use ledger::id::Slug;
use leptos::prelude::*;
use server_fn::codec::GetUrl;

/// Signs in and goes on to the page that was asked for.
#[server(prefix = "/rpc", endpoint = "sign-in")]
pub async fn sign_in(name: String, password: String, #[server(default)] next: String) -> Result<(), ApiError> {
    let (backend, _) = door().await?;
    set_cookie(&backend.sign_in(&name, &password).await?)?;
    go_on(&next);
    Ok(())
}

/// Creates the first administrator and signs them in.
#[server(prefix = "/rpc", endpoint = "create-admin")]
pub async fn create_admin(secret: String, name: String, password: String) -> Result<(), ApiError> {
    let (backend, _) = door().await?;
    set_cookie(&backend.create_admin(&secret, &name, &password).await?)?;
    go_on("/");
    Ok(())
}

/// Ends the session.
#[server(prefix = "/rpc", endpoint = "sign-out")]
pub async fn sign_out() -> Result<(), ApiError> {
    let (backend, _) = door().await?;
    if let Some(cookie) = cookie() {
        backend.sign_out(&cookie).await;
    }
    clear_cookie()?;
    leptos_axum::redirect("/sign-in");
    Ok(())
}

/// The name of the signed-in account; `None` for guests and anonymous visitors.
#[server(prefix = "/rpc", endpoint = "account-name", input = GetUrl, output = Text)]
pub async fn account_name() -> Result<Option<String>, ApiError> {
    let (_, session) = door().await?;
    Ok(session.account().map(|me| me.name.name.clone()))
}

/// Follows a join link. An account stays signed in; anyone else becomes a guest called `name`.
#[server(prefix = "/rpc", endpoint = "join")]
pub async fn join(secret: String, #[server(default)] name: String) -> Result<(), ApiError> {
    let (backend, session) = door().await?;
    let slug = if session.account().is_some() {
        backend.join_with_account(&session, &secret).await?
    } else {
        let (cookie, slug) = backend.join(&secret, &name).await?;
        set_cookie(&cookie)?;
        slug
    };
    go_on(&format!("/i/{slug}"));
    Ok(())
}

/// Lists an incident's active join links, newest first.
#[server(prefix = "/rpc", endpoint = "list-join-links")]
pub async fn list_join_links(slug: Slug) -> Result<Vec<ActiveLink>, ApiError> {
    let (backend, session) = door().await?;
    backend.list_join_links(&session, &slug).await
}

/// Revokes a join link by its ID and signs out its guests.
#[server(prefix = "/rpc", endpoint = "revoke-join-link")]
pub async fn revoke_join_link(slug: Slug, link: String) -> Result<(), ApiError> {
    let (backend, session) = door().await?;
    backend.revoke_join_link(&session, &slug, &link).await
}

/// Only in the demo: becomes somebody.
#[server(prefix = "/rpc", endpoint = "become")]
pub async fn become_person(person: String, #[server(default)] next: String) -> Result<(), ApiError> {
    let (backend, _) = door().await?;
    set_cookie(&backend.become_person(&person).await?)?;
    go_on(&next);
    Ok(())
}

/// Chooses the zone that the reader sees beside UTC; an empty one: UTC alone.
#[server(prefix = "/rpc", endpoint = "choose-zone")]
pub async fn choose_zone(#[server(default)] zone: String, #[server(default)] next: String) -> Result<(), ApiError> {
    let (backend, _) = door().await?;
    let name = match zone.trim() {
        "" => String::new(),
        name => {
            let why = format!("there is no zone \"{name}\"; they read like Europe/Berlin");
            backend.zone(name, backend.now()).ok_or_else(|| invalid("choose a zone", &why))?.name
        }
    };
    set_zone(&name)?;
    go_on(&next);
    Ok(())
}
