//! The document around the app.

use app::App;
use app::routes::Parts;
use app::shell::shell;
use axum::Router;
use axum::body::{Body, to_bytes};
use axum::http::Request;
use leptos::config::LeptosOptions;
use leptos::prelude::provide_context;
use leptos_axum::{AxumRouteListing, LeptosRoutes, generate_route_list};
use std::sync::{Arc, LazyLock};
use tower::ServiceExt;

/// Listed once, because a resource that starts while Leptos lists the pages never loads.
static PAGES: LazyLock<Vec<AxumRouteListing>> = LazyLock::new(|| generate_route_list(App));

/// Renders the sign-in page, which needs no services, in a build with the given wasm modules.
async fn render_sign_in(parts: Parts) -> String {
    let options = LeptosOptions::builder().output_name("inquest").site_pkg_dir("pkg/test").build();
    let context = move || provide_context(parts.clone());
    let document = {
        let options = options.clone();
        move || shell(options.clone(), "test")
    };
    let router = Router::<LeptosOptions>::new()
        .leptos_routes_with_context(&options, PAGES.clone(), context, document)
        .with_state(options);
    let response = router.oneshot(Request::get("/sign-in").body(Body::empty()).unwrap()).await;
    let html = to_bytes(response.unwrap().into_body(), usize::MAX).await.unwrap();
    String::from_utf8(html.to_vec()).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_build_without_wasm_names_the_command_that_serves_working_pages() {
    let html = render_sign_in(Parts::default()).await;
    let (_, rest) = html.split_once(r#"aria-label="Build notice""#).unwrap();
    let (notice, _) = rest.split_once("</section>").unwrap();
    assert!(notice.contains("cargo xtask run"), "{notice}");
    assert!(html.contains("<main"), "{html}");
}

#[tokio::test(flavor = "multi_thread")]
async fn with_wasm_nothing_precedes_the_app_that_it_hydrates() {
    let modules = [("site".to_owned(), vec!["/pkg/test/split_site.wasm".to_owned()])];
    let html = render_sign_in(Parts(Arc::new(modules.into()))).await;
    assert!(html.contains("<body><a "), "{html}");
}
