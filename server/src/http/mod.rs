//! All routes on one screen, grouped by caller.

mod assets;
mod dialog;
mod drill;
mod evidence;
pub(crate) mod export;
mod guard;
mod help;
mod isolation;
mod live;
mod log;
mod metrics;
mod oauth;
mod outdated_save;
mod sso;
mod status;
mod timeline;
mod upload;

pub(crate) use assets::build_id;

use crate::demo::drill::Drills;
use app::App;
use app::api::FORM_BYTES;
use app::shell::shell;
use axum::extract::{FromRef, Request};
use axum::http::{Extensions, HeaderMap, HeaderName, HeaderValue, StatusCode, Version, header};
use axum::response::Response;
use axum::routing::{get, post, put};
use axum::{Extension, Router, middleware};
use engine::Engine;
use leptos::config::LeptosOptions;
use leptos::prelude::{IntoView, provide_context};
use leptos_axum::{
    AxumRouteListing, LeptosRoutes, generate_route_list_with_exclusions_and_ssg_and_context,
};
use report::SectionTemplate;
use sources::config::AutomationConfig;
use std::sync::{Arc, OnceLock};
use tokio::sync::watch;
use tower_http::CompressionLevel;
use tower_http::compression::{CompressionLayer, DefaultPredicate, Predicate};
use tower_http::limit::RequestBodyLimitLayer;
use tower_http::set_header::SetResponseHeaderLayer;

/// State shared by all handlers.
#[derive(Clone)]
pub struct AppState {
    pub engine: Engine,
    pub leptos: LeptosOptions,
    /// The registry behind `/metrics`.
    pub figures: metrics::Metrics,
    /// Becomes `true` at shutdown, which closes live connections.
    pub stopped: watch::Receiver<bool>,
}

impl FromRef<AppState> for LeptosOptions {
    fn from_ref(state: &AppState) -> Self {
        state.leptos.clone()
    }
}

impl FromRef<AppState> for Engine {
    fn from_ref(state: &AppState) -> Self {
        state.engine.clone()
    }
}

/// Builds the router without binding a socket.
pub fn router(engine: Engine, stopped: watch::Receiver<bool>) -> Router {
    build_router(engine, &AutomationConfig::default(), None, None, stopped)
}

/// Lists the pages only once in a process. While Leptos lists them, a resource that starts in any
/// thread never loads, so a request to another router would hang.
fn list_pages(context: impl Fn() + Clone + Send + 'static) -> Vec<AxumRouteListing> {
    static PAGES: OnceLock<Vec<AxumRouteListing>> = OnceLock::new();
    let list = || generate_route_list_with_exclusions_and_ssg_and_context(App, None, context).0;
    PAGES.get_or_init(list).clone()
}

pub(crate) fn build_router(
    engine: Engine,
    config: &AutomationConfig,
    provider: sso::SharedProvider,
    drills: Option<Arc<Drills>>,
    stopped: watch::Receiver<bool>,
) -> Router {
    let automation = public_api::router(&engine, config, stopped.clone());
    isolation::install_executor();
    let leptos = LeptosOptions::builder()
        .output_name("inquest")
        .site_root(".")
        .site_pkg_dir(format!("pkg/{}", engine.build))
        .build();
    let state = AppState {
        engine: engine.clone(),
        leptos: leptos.clone(),
        figures: metrics::Metrics::default(),
        stopped,
    };
    let engine_build = engine.build.clone();
    let parts = assets::parts(&leptos.site_pkg_dir);
    let tickets = app::api::post_mortem::TicketTemplate(config.ticket_url.clone());
    let sections =
        config.post_mortem_template.as_deref().map(SectionTemplate::new).unwrap_or_default();
    let context = move || {
        provide_context(sections.clone());
        provide_context(tickets.clone());
        provide_context(engine.services.clone());
        provide_context(parts.clone());
    };
    let pages = list_pages(context.clone());

    let document = {
        let (leptos, build) = (leptos.clone(), engine_build);
        move || shell(leptos.clone(), &build)
    };

    let routes = Router::new()
        // People: pages and their server functions (app/src/routes.rs, app/src/api)
        .leptos_routes_with_context(&state, pages, context.clone(), document.clone())
        .fallback(move |request: Request| not_found(request, context, document))
        .route("/sign-in/sso", get(sso::start).layer(Extension(provider.clone())))
        .route("/sign-in/sso/callback", get(sso::callback).layer(Extension(provider)))
        .route("/sign-in/drill", post(drill::enter).layer(Extension(drills)))
        // The browser's code, beside the pages
        .route("/i/{slug}/state", get(live::state))
        .route("/i/{slug}/live", get(live::follow))
        .route("/i/{slug}/post-mortem.md", get(export::as_markdown))
        .route("/i/{slug}/post-mortem.tar", get(export::as_archive))
        .route("/i/{slug}/post-mortem.html", get(export::as_html))
        .route("/i/{slug}/post-mortem.json", get(export::as_bundle))
        .route("/i/{slug}/s/{stream}/findings.md", get(export::findings))
        .route("/i/{slug}/playbooks/rules.yml", get(export::alerting_rules))
        .route("/i/{slug}/timeline.csv", get(timeline::as_csv))
        .route("/i/{slug}/timeline.svg", get(timeline::as_svg))
        .route("/i/{slug}/log", get(log::chunk))
        .route("/i/{slug}/leadership/chart.json", get(evidence::leadership_chart))
        .route("/i/{slug}/leadership/chart.svg", get(evidence::leadership_drawing))
        .route("/i/{slug}/leadership/table.csv", get(evidence::leadership_table))
        .route("/i/{slug}/leadership/partitions.csv", get(evidence::live_partitions))
        .route("/i/{slug}/{id}/raw", get(evidence::raw))
        .route("/i/{slug}/{id}/table.csv", get(evidence::table))
        .route("/i/{slug}/{id}/chart.json", get(evidence::chart))
        .route("/i/{slug}/{id}/chart.svg", get(evidence::drawing))
        .route("/i/{slug}/s/{stream}/help/{what}", get(help::help))
        .layer(middleware::from_fn_with_state(state.clone(), outdated_save::check_form))
        .layer(RequestBodyLimitLayer::new(FORM_BYTES))
        // Machines with a token, and pictures from the clipboard
        .route("/i/{slug}/s/{stream}/upload", put(upload::upload).post(upload::upload))
        .layer(middleware::from_fn(dialog::close_on_success))
        .layer(middleware::from_fn(status::set_error_status))
        .layer(middleware::from_fn_with_state(state.clone(), guard::guard))
        // Agents and scripts with a token
        .merge(automation.with_state(()))
        // Nobody in particular
        .route("/pkg/{build}/{*file}", get(assets::asset))
        .route("/.well-known/{*name}", get(oauth::not_supported))
        .route("/register", post(oauth::not_supported))
        .route("/healthz", get(metrics::healthy))
        .route("/readyz", get(metrics::ready))
        .route("/metrics", get(metrics::metrics));

    let mut routes = isolation::isolate(routes);
    if state.engine.demo {
        let deliver_alert = crate::demo::deliver_alert_on_visit;
        routes = routes.layer(middleware::from_fn_with_state(state.clone(), deliver_alert));
    }
    routes
        .layer(middleware::from_fn_with_state(state.clone(), metrics::count))
        // Responses are compressed per request. Brotli's level 1 is as fast as 0 and saves a quarter
        // of the bytes, while higher levels take several times as long.
        .layer(
            CompressionLayer::new()
                .quality(CompressionLevel::Precise(1))
                .compress_when(DefaultPredicate::new().and(allows_compression)),
        )
        .layer(header_layer(header::X_CONTENT_TYPE_OPTIONS, "nosniff"))
        .layer(header_layer(header::REFERRER_POLICY, "same-origin"))
        .layer(header_layer(header::X_FRAME_OPTIONS, "DENY"))
        .layer(header_layer(HeaderName::from_static("cross-origin-opener-policy"), "same-origin"))
        .layer(header_layer(HeaderName::from_static("cross-origin-resource-policy"), "same-origin"))
        .layer(header_layer(
            HeaderName::from_static("permissions-policy"),
            "camera=(), microphone=(), geolocation=()",
        ))
        .with_state(state)
}

/// Renders the app's 404 page.
async fn not_found<View: IntoView + 'static>(
    request: Request,
    context: impl Fn() + Clone + Send + Sync + 'static,
    document: impl Fn() -> View + Clone + Send + Sync + 'static,
) -> Response {
    let mut response = leptos_axum::render_app_async_with_context(context, document)(request).await;
    *response.status_mut() = StatusCode::NOT_FOUND;
    response
}

fn allows_compression(_: StatusCode, _: Version, _: &HeaderMap, extensions: &Extensions) -> bool {
    extensions.get::<public_api::Uncompressed>().is_none()
}

fn header_layer(name: HeaderName, value: &'static str) -> SetResponseHeaderLayer<HeaderValue> {
    SetResponseHeaderLayer::if_not_present(name, HeaderValue::from_static(value))
}
