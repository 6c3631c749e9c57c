//! `inquest mcp`.

use super::EXIT_SUCCESS;
use super::error::CliError;
use clap::Args;
use reqwest::Url;

/// Connect an MCP client to a server over standard input and output.
///
/// For clients that cannot use the server's /mcp endpoint directly.
#[derive(Args)]
#[command(after_help = "\
Examples:
  INQUEST_TOKEN=... inquest mcp --server http://127.0.0.1:3000

Exit codes: 0 the client closed standard input, 1 failed.")]
pub(super) struct Arguments {
    /// Server URL
    #[arg(long, value_name = "URL", env = "INQUEST_SERVER")]
    server: Url,
    /// Agent token; prefer INQUEST_TOKEN, because other users of this machine can see arguments
    #[arg(long, value_name = "T", env = "INQUEST_TOKEN", hide_env_values = true)]
    token: String,
}

pub(super) async fn run(Arguments { server, token }: Arguments) -> Result<u8, CliError> {
    store::tls::install_provider();
    public_api::run_stdio_bridge(&server, &token).await.map(|()| EXIT_SUCCESS).map_err(|error| {
        let hint = "Give http://HOST:PORT with --server, and start this from an MCP client.";
        CliError::new(format!("could not forward MCP messages to {server}"), &error, hint)
    })
}
