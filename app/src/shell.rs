//! The HTML document around the app, and its content security policy.

use crate::App;
use crate::routes::Parts;
use leptos::config::LeptosOptions;
use leptos::nonce::use_nonce;
use leptos::prelude::*;
use leptos_meta::MetaTags;
use services::cookies::find_cookie;

/// The server renders the theme from this cookie, so no script has to run before the first paint.
const THEME_COOKIE: &str = "theme";

/// Renders the document. `build` identifies the web assets; a page from another build prompts for a
/// reload.
pub fn shell(options: LeptosOptions, build: &str) -> impl IntoView + use<> {
    let nonce = use_nonce();
    set_content_security_policy(nonce.as_deref());
    let package = format!("/{}", options.site_pkg_dir);
    let script = format!("{package}/{}.js", options.output_name);
    let module = format!("{package}/{}_bg.wasm", options.output_name);
    let files = [vec![module.clone()], lazy_modules()].concat();
    // Paint the server-rendered HTML before loading the wasm, which takes longer. A hidden tab
    // never paints, so it starts at once.
    let start = format!(
        r#"import * as page from {script:?};
const start = () => {{
  for (const href of {files:?}) document.head.append(Object.assign(document.createElement("link"), {{ rel: "preload", as: "fetch", type: "application/wasm", crossOrigin: "", href }}));
  page.default({{ module_or_path: {module:?} }}).then(() => {{
    page.hydrate();
    document.documentElement.dataset.live = "";
  }});
}};
document.hidden ? start() : requestAnimationFrame(() => setTimeout(start));"#
    );
    let build = build.to_owned();
    view! {
        <!DOCTYPE html>
        <html lang="en" data-theme=theme()>
            <head>
                <meta charset="utf-8"/>
                <meta name="viewport" content="width=device-width, initial-scale=1"/>
                <meta name="inquest-build" content=build/>
                <link rel="stylesheet" href=format!("{package}/inquest.css")/>
                <link rel="icon" href="data:,"/>
                <script type="module" nonce=nonce>
                    {start}
                </script>
                <MetaTags/>
            </head>
            <body>{render_body()}</body>
        </html>
    }
}

/// A plain `cargo build` makes no wasm, and its pages say so. In any other build the app must be
/// alone in the body, because even the placeholder of an empty `Option` would break hydration.
fn render_body() -> AnyView {
    let app = view! { <App/> };
    let lacks_wasm = use_context::<Parts>().is_some_and(|parts| parts.0.is_empty());
    if !lacks_wasm {
        return app.into_any();
    }
    // The style is inline because the style sheet may not have been built either.
    view! {
        <section aria-label="Build notice" style="padding: 1em; border: solid; font-size: large">
            "These pages need their browser code. Stop the server and run "
            <strong>"cargo xtask run"</strong>
            " for the demo, or run "
            <strong>"cargo xtask site"</strong>
            " and start the server again."
        </section>
        {app}
    }
    .into_any()
}

/// `None` means the system theme.
fn theme() -> Option<&'static str> {
    let request = use_context::<axum::http::request::Parts>()?;
    let chosen = find_cookie(&request.headers, THEME_COOKIE)?;
    ["light", "dark"].into_iter().find(|theme| *theme == chosen)
}

/// The lazily loaded wasm files that the requested page needs.
fn lazy_modules() -> Vec<String> {
    let (parts, request) = (use_context::<Parts>(), use_context::<axum::http::request::Parts>());
    parts
        .zip(request)
        .map(|(parts, request)| parts.of(request.uri.path()).to_vec())
        .unwrap_or_default()
}

/// Allows only scripts with this response's nonce and their imports, and same-origin styles. Charts
/// need inline style attributes. Without a nonce no script runs.
fn set_content_security_policy(nonce: Option<&str>) {
    let Some(response) = use_context::<leptos_axum::ResponseOptions>() else { return };
    let nonce = nonce.map_or_else(|| "'none'".to_owned(), |nonce| format!("'nonce-{nonce}'"));
    let policy = format!(
        "default-src 'none'; script-src {nonce} 'wasm-unsafe-eval'; style-src-elem 'self' {nonce}; style-src-attr 'unsafe-inline'; \
         img-src 'self' data: blob:; connect-src 'self'; font-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"
    );
    if let Ok(value) = axum::http::HeaderValue::from_str(&policy) {
        response.insert_header(axum::http::header::CONTENT_SECURITY_POLICY, value);
    }
}
