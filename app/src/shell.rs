//! The document around the interface, and its content security policy.

use crate::App;
use crate::pages::late::Parts;
use api::backend::find_cookie;
use leptos::config::LeptosOptions;
use leptos::nonce::use_nonce;
use leptos::prelude::*;
use leptos_meta::MetaTags;

/// The cookie with the theme that was chosen in this browser. The server writes the theme into the page, so that nothing has to run before
/// the first paint.
const THEME: &str = "theme";

/// Switches the theme. It runs without the rest of the browser's code.
const SWITCH: &str = r#"document.addEventListener("click", (event) => {
  const button = event.target.closest?.("[data-theme-switch]");
  if (!button) return;
  const root = document.documentElement, order = ["system", "light", "dark"];
  const next = order[(order.indexOf(root.dataset.theme ?? "system") + 1) % 3];
  next === "system" ? delete root.dataset.theme : root.dataset.theme = next;
  button.setAttribute("aria-label", `Theme: ${next}. Switch theme`);
  button.title = `Theme: ${next}`;
  document.cookie = `theme=${next}; path=/; max-age=31536000; samesite=lax`;
});"#;

/// The document. `build` names the build of the browser's code; a page of another build asks to be loaded again.
pub fn shell(options: LeptosOptions, build: &str) -> impl IntoView + use<> {
    let nonce = use_nonce();
    set_policy(nonce.as_deref());
    let package = format!("/{}", options.site_pkg_dir);
    let script = format!("{package}/{}.js", options.output_name);
    let module = format!("{package}/{}_bg.wasm", options.output_name);
    let files = [vec![module.clone()], parts()].concat();
    // What the server made is painted first: to fetch, compile and run the code takes the browser longer than the page. A page in a hidden tab
    // is never painted.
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
                <script type="module" nonce=nonce.clone()>
                    {SWITCH}
                </script>
                <script type="module" nonce=nonce>
                    {start}
                </script>
                <MetaTags/>
            </head>
            <body>
                <App/>
            </body>
        </html>
    }
}

/// The theme that was chosen in this browser; none: as the system has it.
fn theme() -> Option<&'static str> {
    let request = use_context::<axum::http::request::Parts>()?;
    let chosen = find_cookie(&request.headers, THEME)?;
    ["light", "dark"].into_iter().find(|theme| *theme == chosen)
}

/// The files of the part that the page needs.
fn parts() -> Vec<String> {
    let (parts, request) = (use_context::<Parts>(), use_context::<axum::http::request::Parts>());
    parts.zip(request).map(|(parts, request)| parts.of(request.uri.path()).to_vec()).unwrap_or_default()
}

/// Scripts only with this answer's nonce, and what those import; styles only of this server. Charts carry style attributes, which need
/// their own leave. Without a nonce no script runs at all.
fn set_policy(nonce: Option<&str>) {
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
