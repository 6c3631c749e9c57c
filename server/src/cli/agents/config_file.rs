//! The file that gives one agent its MCP server and its token.

use serde_json::json;
use std::io::{self, Write};
use std::path::Path;
use std::process::Stdio;
use tempfile::NamedTempFile;
use tokio::process::{Child, Command};

/// Waits for the end of its standard input, and then removes the file `$1`.
const REMOVER_SCRIPT: &str = r#"read -r line; rm -f -- "$1""#;

/// Only the user can read the file. It is removed when this is dropped, or when the process is killed.
pub(super) struct ConfigFile {
    file: NamedTempFile,
    /// A shell whose input is a pipe from this process. The system closes that pipe even after
    /// `kill -9`, when no destructor runs.
    _remover: Child,
}

impl ConfigFile {
    pub fn create(mcp_url: &str, token: &str) -> io::Result<Self> {
        let mut file =
            tempfile::Builder::new().prefix("inquest-mcp-").suffix(".json").tempfile()?;
        let remover = start_remover(file.path())?;
        let headers = json!({ "Authorization": format!("Bearer {token}") });
        let server = json!({ "type": "http", "url": mcp_url, "headers": headers });
        writeln!(file, "{}", json!({ "mcpServers": { "inquest": server } }))?;
        Ok(Self { file, _remover: remover })
    }

    pub fn path(&self) -> &Path {
        self.file.path()
    }
}

/// The shell gets a process group of its own, so that a signal to this one's does not end it first.
fn start_remover(file: &Path) -> io::Result<Child> {
    let mut shell = Command::new("/bin/sh");
    shell.args(["-c", REMOVER_SCRIPT, "sh"]).arg(file).env_remove("INQUEST_TOKEN");
    shell.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
    shell.process_group(0).spawn()
}
