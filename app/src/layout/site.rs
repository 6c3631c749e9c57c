//! Frames for the pages outside an incident.

use super::account_menu::AccountMenu;
use super::sidebar::{menu_links, sidebar_toggle};
use crate::live::Live;
use crate::routes::Menu;
use crate::ui::error::ErrorPanel;
use crate::ui::focus::focus_after_navigation;
use crate::ui::raw_text::PageTitle;
use crate::ui::reactive::effect;
use crate::ui::toast::ToastRegion;
use ledger::model::actor::AuthMethod;
use leptos::prelude::*;
use service_types::error::ApiError;
use service_types::records::{DemoPerson, Me};

/// For signed-in users.
#[component]
pub(crate) fn SiteFrame(
    me: Me,
    demo: Vec<DemoPerson>,
    #[prop(into)] title: String,
    children: Children,
) -> impl IntoView {
    focus_after_navigation();
    let live = use_context::<Live>().unwrap_or_default();
    effect(move |_| live.leave());
    let admin = matches!(me.actor.via, AuthMethod::Account { admin: true }).then(|| {
        view! {
            <div class="nav-heading">"Administration"</div>
            {menu_links(Menu::Admin, "")}
        }
    });
    view! {
        <PageTitle text=move || format!("{title} · Inquest")/>
        <div class="shell">
            <nav class="sidebar" id="sidebar" aria-label="Site" popover="auto">
                <div class="brand"><b>"Inquest"</b></div>
                {menu_links(Menu::Site, "")}
                {admin}
                <div class="nav-footer"><AccountMenu me demo/></div>
            </nav>
            <div class="workspace">
                <header class="topbar site-topbar">{sidebar_toggle()} <b>"Inquest"</b></header>
                <main id="main" class="page site-page stack" tabindex="-1">{children()}</main>
            </div>
            <ToastRegion/>
        </div>
    }
}

/// For signed-out users and errors.
#[component]
pub(crate) fn PlainFrame(#[prop(into)] title: String, children: Children) -> impl IntoView {
    view! {
        <PageTitle text=move || format!("{title} · Inquest")/>
        <main id="main" class="page plain-page stack" tabindex="-1">
            <p class="figure">"Inquest"</p>
            {children()}
        </main>
    }
}

#[component]
pub fn NotFoundPage() -> impl IntoView {
    page_error(ApiError::Missing)
}

/// Replaces a page that failed to load. The server redirects a signed-out user to sign-in.
pub fn page_error(error: ApiError) -> impl IntoView {
    #[cfg(feature = "ssr")]
    set_response_status(&error);
    let title = if matches!(error, ApiError::Missing) { "Page not found" } else { "Error" };
    view! {
        <PlainFrame title>
            <header class="page-header"><h1>{title}</h1></header>
            <ErrorPanel error what="show this page"/>
            <p><a class="button" href="/">"All incidents"</a></p>
        </PlainFrame>
    }
}

#[cfg(feature = "ssr")]
fn set_response_status(error: &ApiError) {
    use axum::http::StatusCode;
    let Some(response) = use_context::<leptos_axum::ResponseOptions>() else { return };
    match error {
        ApiError::SignIn => {
            let path = use_context::<axum::http::request::Parts>()
                .map_or_else(|| "/".to_owned(), |parts| parts.uri.path().to_owned());
            leptos_axum::redirect(&format!("/sign-in?next={path}"));
        }
        _ if *error == ApiError::unavailable() => {
            response.set_status(StatusCode::SERVICE_UNAVAILABLE)
        }
        ApiError::Missing => response.set_status(StatusCode::NOT_FOUND),
        ApiError::Refused { .. } => response.set_status(StatusCode::FORBIDDEN),
        ApiError::Failed { .. } | ApiError::Unreached { .. } => {
            response.set_status(StatusCode::INTERNAL_SERVER_ERROR)
        }
    }
}
