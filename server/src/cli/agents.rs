//! `inquest agents`.

mod client;
mod config_file;
mod output;
mod process;
mod program;
mod seats;
mod signals;
mod team;

use super::error::CliError;
use super::token::print_result;
use clap::{Args, Subcommand};
use client::Client;
use reqwest::Url;
use std::ffi::OsString;

/// Run a team of agents on this machine.
#[derive(Args)]
pub(super) struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    Run(Run),
    /// Revoke a token that `inquest agents run` could not revoke.
    #[command(after_help = "\
Example:
  INQUEST_TOKEN=... inquest agents revoke 3f9c01d2a47b --server http://127.0.0.1:3000

Exit codes: 0 revoked, 1 failed.")]
    Revoke {
        /// The token's ID
        id: String,
        #[command(flatten)]
        connection: Connection,
    },
}

/// Start your agent program once as the coordinator and once for each stream.
///
/// Each agent gets its own prompt and its own token, which is revoked when the agent ends or you
/// press Ctrl+C. The program runs without a shell, and with your permissions on this machine.
#[derive(Args)]
#[command(after_help = "\
Each agent gets:
  In COMMAND    In its environment
  {prompt}      INQUEST_PROMPT       its prompt
  {mcp_config}  INQUEST_MCP_CONFIG   a file with the MCP server `inquest` and the agent's token
  {mcp_url}     INQUEST_MCP_URL      the MCP endpoint
                INQUEST_TOKEN        the agent's token, instead of yours
                INQUEST_ROLE         coordinator or investigator
                INQUEST_SERVER, INQUEST_INCIDENT, and INQUEST_STREAM for an investigator

Example:
  INQUEST_TOKEN=... inquest agents run checkout-errors --server http://127.0.0.1:3000 -- \\
    claude -p {prompt} --mcp-config {mcp_config} --strict-mcp-config --tools '' --allowedTools mcp__inquest

Exit codes: 0 no agent failed, 1 an agent failed or a token is not revoked, 128+N stopped by signal N.")]
struct Run {
    /// Incident slug, as in its URL
    incident: String,
    /// Start an investigator for this stream; repeatable [default: every stream that has a source
    /// and is yours or free]
    #[arg(long = "stream", value_name = "KEY")]
    streams: Vec<String>,
    /// Take the chosen streams from their owners until the agents end
    #[arg(long, requires = "streams")]
    take_over: bool,
    /// Lifetime of the tokens, after which the agents are stopped [default: 2]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=24))]
    hours: Option<u32>,
    /// Time to finish, once the coordinator has ended or every investigator has failed
    #[arg(long, value_name = "SECONDS", default_value_t = 60)]
    grace: u32,
    #[command(flatten)]
    connection: Connection,
    /// The agent program and its arguments
    #[arg(last = true, required = true)]
    command: Vec<OsString>,
}

#[derive(Args)]
struct Connection {
    /// Server URL
    #[arg(long, value_name = "URL", env = "INQUEST_SERVER")]
    server: Url,
    /// Personal token; prefer INQUEST_TOKEN, because other programs on this machine can see arguments
    #[arg(long, value_name = "T", env = "INQUEST_TOKEN", hide_env_values = true)]
    token: String,
}

pub(super) async fn run(arguments: Arguments) -> Result<u8, CliError> {
    match arguments.command {
        Command::Run(arguments) => team::run(&arguments).await,
        Command::Revoke { id, connection } => {
            let revoked = Client::new(&connection)?.revoke(&id).await;
            revoked.map_err(|failure| failure.explain("could not revoke the token"))?;
            print_result(&format!("{id} is revoked"))
        }
    }
}
