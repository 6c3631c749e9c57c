//! The command line, with one module per subcommand.
//!
//! Results go to standard output and everything else to standard error, so results can be piped. An
//! error names the operation, the cause and the next step.

mod add;
mod agents;
mod backup;
mod completions;
mod demo;
mod error;
mod export;
mod import;
mod incident;
mod logs;
mod mcp;
mod migrate;
mod playbook;
mod read;
mod reindex;
mod restore;
mod serve;
mod source;
mod storage;
mod table;
mod token;
mod transfer;
mod trap;
mod user;
mod verify;

use clap::error::{ContextKind, ContextValue};
use clap::{Parser, Subcommand};
use error::CliError;
use std::io::{self, Write};
use std::process::ExitCode;
use tokio::runtime::Builder;

const EXIT_SUCCESS: u8 = 0;
const EXIT_FAILURE: u8 = 1;
/// The command ran and found a problem: unparsable input, damaged data or an unreachable source.
const EXIT_CHECK_FAILED: u8 = 2;
/// Invalid arguments (`EX_USAGE`).
const EXIT_USAGE: u8 = 64;

/// Investigate incidents together, with findings and evidence in a tamper-evident log.
#[derive(Parser)]
#[command(name = "inquest", version, arg_required_else_help = true, after_help = AFTER_HELP)]
struct Inquest {
    #[command(subcommand)]
    command: Command,
}

const AFTER_HELP: &str = "\
Examples:
  inquest demo --listen 127.0.0.1:3000
  inquest user add Ada --admin --data ./inquest-data
  inquest serve --listen 127.0.0.1:3000 --data ./inquest-data --config inquest.toml

Exit codes:
  0   success
  1   failed; the reason and the next step are on standard error
  2   a check found a problem (see the subcommand's help)
  64  invalid arguments";

#[derive(Subcommand)]
enum Command {
    Serve(serve::Arguments),
    Demo(demo::Arguments),
    Read(read::Arguments),
    Add(add::Arguments),
    Mcp(mcp::Arguments),
    Agents(agents::Arguments),
    User(user::Arguments),
    Token(token::Arguments),
    Incident(incident::Arguments),
    Source(source::Arguments),
    Playbook(playbook::Arguments),
    Trap(trap::Arguments),
    Export(export::Arguments),
    Import(import::Arguments),
    Verify(verify::Arguments),
    Backup(backup::Arguments),
    Restore(restore::Arguments),
    Migrate(migrate::Arguments),
    Reindex(reindex::Arguments),
    Completions(completions::Arguments),
}

/// Parses the arguments and runs the subcommand.
pub fn run() -> ExitCode {
    let inquest = match Inquest::try_parse() {
        Ok(inquest) => inquest,
        Err(mut error) => {
            // Clap also reports help and version as errors. A failure to print cannot be reported.
            hide_urls(&mut error);
            let _ = error.print();
            return ExitCode::from(if error.use_stderr() { EXIT_USAGE } else { EXIT_SUCCESS });
        }
    };
    let mut builder = match inquest.command {
        // The bridge only forwards messages, and each change of thread would delay them.
        Command::Mcp(_) => Builder::new_current_thread(),
        _ => Builder::new_multi_thread(),
    };
    match builder.enable_all().build() {
        Ok(runtime) => match runtime.block_on(dispatch(inquest.command)) {
            Ok(code) => ExitCode::from(code),
            Err(problem) => fail(&problem),
        },
        Err(error) => fail(&CliError::new(
            "could not start",
            &error,
            "Check this process's limits on threads and open files.",
        )),
    }
}

/// Clap quotes a misplaced argument, and a URL can contain a password.
fn hide_urls(error: &mut clap::Error) {
    for kind in [ContextKind::InvalidArg, ContextKind::InvalidValue, ContextKind::InvalidSubcommand]
    {
        let quoted = error.get(kind).map(ToString::to_string).unwrap_or_default();
        if let Some((scheme, _)) = quoted.split_once("://") {
            error.insert(kind, ContextValue::String(format!("{scheme}://…")));
        }
    }
}

async fn dispatch(command: Command) -> Result<u8, CliError> {
    match command {
        Command::Serve(arguments) => serve::run(arguments).await,
        Command::Demo(arguments) => demo::run(arguments).await,
        Command::Read(arguments) => read::run(&arguments),
        Command::Add(arguments) => add::run(arguments).await,
        Command::Mcp(arguments) => mcp::run(arguments).await,
        Command::Agents(arguments) => agents::run(arguments).await,
        Command::User(arguments) => user::run(arguments).await,
        Command::Token(arguments) => token::run(arguments).await,
        Command::Incident(arguments) => incident::run(arguments).await,
        Command::Source(arguments) => source::run(arguments).await,
        Command::Playbook(arguments) => playbook::run(&arguments),
        Command::Trap(arguments) => trap::run(&arguments),
        Command::Export(arguments) => export::run(arguments).await,
        Command::Import(arguments) => import::run(arguments).await,
        Command::Verify(arguments) => verify::run(arguments).await,
        Command::Backup(arguments) => backup::run(arguments).await,
        Command::Restore(arguments) => restore::run(arguments).await,
        Command::Migrate(arguments) => migrate::run(arguments).await,
        Command::Reindex(arguments) => reindex::run(arguments).await,
        Command::Completions(arguments) => completions::run(&arguments),
    }
}

fn fail(problem: &CliError) -> ExitCode {
    // Unlike `eprintln!`, this does not panic after the terminal has closed.
    let _ = writeln!(io::stderr(), "{problem}");
    ExitCode::from(EXIT_FAILURE)
}
