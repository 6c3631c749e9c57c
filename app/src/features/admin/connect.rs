//! How to connect a source, for a server that has none.

use leptos::prelude::*;

const FLAG_EXAMPLE: &str = "inquest serve --prometheus http://127.0.0.1:9090";
const CONFIG_EXAMPLE: &str = r#"[[source]]
name = "prometheus"
kind = "prometheus"
url = "https://prometheus.example"
auth.bearer_env = "PROMETHEUS_TOKEN"

[[source]]
name = "elasticsearch"
kind = "search"
url = "https://search.example:9200"
index = "logs-*""#;

pub(crate) fn render_source_setup() -> AnyView {
    view! {
        <section class="card source-setup" aria-labelledby="source-setup">
            <header class="card-header"><h2 id="source-setup">"Connect a source"</h2></header>
            <div class="card-body stack">
                <p>"To query metrics and list past alerts, restart Inquest with the URL of your Prometheus:"</p>
                <pre class="code">{FLAG_EXAMPLE}</pre>
                <p>
                    "For credentials or a choice of indices, write a configuration file instead, and restart with "
                    <code>"--config inquest.toml"</code> ":"
                </p>
                <pre class="code">{CONFIG_EXAMPLE}</pre>
                <p class="meta">
                    "To test the connections first, run "
                    <code>"inquest source check --config inquest.toml"</code> "."
                </p>
            </div>
        </section>
    }
    .into_any()
}
