//! Builds each agent's command line, environment and MCP configuration.
//!
//! Invariant: no argument contains a token, and no agent is given the personal token.

use super::Run;
use super::client::Client;
use super::config_file::ConfigFile;
use super::seats::Seat;
use crate::cli::error::CliError;
use std::ffi::{OsStr, OsString};
use std::io;
use std::path::Path;
use tokio::process::Command;

/// The user's agent program.
pub(super) struct Program<'a> {
    name: &'a OsStr,
    arguments: &'a [OsString],
    run: &'a Run,
    client: &'a Client,
}

/// What starts one agent.
pub(super) struct Launch {
    pub command: Command,
    pub config: ConfigFile,
}

impl<'a> Program<'a> {
    /// Finds the common mistakes before any agent joins the incident.
    pub fn new(run: &'a Run, client: &'a Client) -> Result<Self, CliError> {
        let context = "could not start the agents";
        let hint = "Give the program after --, then each argument as a separate word.";
        let Some((name, arguments)) = run.command.split_first() else {
            return Err(CliError::with_cause(context, "no program is given", hint));
        };
        let program = Self { name, arguments, run, client };
        if run.command.iter().any(|word| program.has_personal_token(word)) {
            let cause = "the command contains your personal token";
            let hint = "Use {mcp_config}, or let the program read INQUEST_TOKEN, which is the \
                        agent's own token.";
            return Err(CliError::with_cause(context, cause, hint));
        }
        if is_missing(Path::new(name)) {
            let cause = format!("there is no program \"{}\"", name.display());
            return Err(CliError::with_cause(context, cause, hint));
        }
        Ok(program)
    }

    pub fn prepare(&self, seat: &Seat, token: &str) -> io::Result<Launch> {
        let mcp_url = self.client.mcp_url().to_string();
        let config = ConfigFile::create(&mcp_url, token)?;
        let config_path = config.path().to_str();
        let config_path =
            config_path.ok_or_else(|| io::Error::other("the temporary folder is not UTF-8"))?;
        let prompt = seat.write_prompt();

        let mut command = Command::new(self.name);
        for argument in self.arguments {
            match argument.to_str() {
                Some(text) => command.arg(
                    text.replace("{mcp_url}", &mcp_url)
                        .replace("{mcp_config}", config_path)
                        .replace("{prompt}", &prompt),
                ),
                None => command.arg(argument),
            };
        }
        for (name, value) in std::env::vars_os() {
            if self.has_personal_token(&value) {
                command.env_remove(name);
            }
        }
        command
            .env("INQUEST_SERVER", self.client.server_url())
            .env("INQUEST_TOKEN", token)
            .env("INQUEST_MCP_URL", &mcp_url)
            .env("INQUEST_MCP_CONFIG", config_path)
            .env("INQUEST_PROMPT", &prompt)
            .env("INQUEST_INCIDENT", &self.run.incident)
            .env("INQUEST_ROLE", seat.role());
        match seat.stream() {
            Some(stream) => command.env("INQUEST_STREAM", stream),
            None => command.env_remove("INQUEST_STREAM"),
        };
        Ok(Launch { command, config })
    }

    fn has_personal_token(&self, text: &OsStr) -> bool {
        text.to_string_lossy().contains(self.run.connection.token.trim())
    }
}

fn is_missing(program: &Path) -> bool {
    if program.components().count() > 1 {
        return !program.exists();
    }
    // Without `PATH` the system uses a default, so only starting the program shows whether it
    // exists.
    let Some((_, folders)) = std::env::vars_os().find(|(name, _)| name == "PATH") else {
        return false;
    };
    !std::env::split_paths(&folders).any(|folder| folder.join(program).is_file())
}
