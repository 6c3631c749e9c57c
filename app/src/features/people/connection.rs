//! Shows a new token in the configuration format of each MCP client.
//!
//! The templates are files, so that `cargo xtask matrix` can give the same text to real clients.

use crate::ui::field::CopyField;
use crate::ui::tabs::{TabPanel, Tabs};
use leptos::prelude::*;

const HTTP: &str = include_str!("connection/http.json");
const STDIO: &str = include_str!("connection/stdio.json");
const CODEX: &str = include_str!("connection/codex.toml");
const OPENCODE: &str = include_str!("connection/opencode.json");
const VS_CODE: &str = include_str!("connection/vscode.json");

/// What an agent's MCP client needs.
pub(crate) struct Connection<'a> {
    pub agent: &'a str,
    pub url: &'a str,
    pub secret: &'a str,
    /// Whether it is for every incident, and so for every folder that the agent starts in.
    pub is_lasting: bool,
}

/// The connection in the form of each kind of client.
pub(crate) fn show_connection(connection: &Connection<'_>) -> AnyView {
    let Connection { agent, url, secret, is_lasting } = *connection;
    let panel = |key, label, template: &str, file: Option<&'static str>| {
        let text = template.trim_end().replace("{secret}", secret).replace("{url}", url);
        TabPanel::new(key, label, move || show_configuration(text.clone(), file))
    };
    let scope = if is_lasting { " --scope user" } else { "" };
    let command = format!(
        "claude mcp add --transport http{scope} inquest {url}/mcp \
         --header 'Authorization: Bearer {secret}'"
    );
    let panels = vec![
        panel("http", "HTTP", HTTP, None),
        panel("stdio", "stdio", STDIO, None),
        panel("claude", "Claude Code", &command, None),
        panel("codex", "Codex", CODEX, Some("~/.codex/config.toml")),
        panel("gemini", "Gemini CLI", HTTP, Some("~/.gemini/settings.json")),
        panel("opencode", "opencode", OPENCODE, Some("~/.config/opencode/opencode.json")),
        panel("vscode", "VS Code", VS_CODE, None),
        panel("token", "Token", secret, None),
    ];
    let next_step = format!("Add this to the MCP client of {agent}.");
    view! { <p>{next_step}</p> <Tabs label="Client" param="client" panels/> }.into_any()
}

fn show_configuration(text: String, file: Option<&'static str>) -> AnyView {
    // The extra rows are for the lines that wrap.
    let rows = u32::try_from(text.lines().count()).unwrap_or_default() + 3;
    let place =
        file.map(|file| view! { <p class="meta">"It belongs in " <code>{file}</code> "."</p> });
    view! { <CopyField text what="configuration" rows/> {place} }.into_any()
}
