//! `inquest token`.

mod alerts;
mod credential;

use super::EXIT_SUCCESS;
use super::error::CliError;
use super::storage::StorageOptions;
use super::table::start_table;
use crate::demo::{self, DemoError};
use clap::{ArgGroup, Args, Subcommand, ValueEnum};
use core_services::access::command_line_session;
use core_services::auth::Auth;
use engine::{Engine, Parts};
use evidence::time::Micros;
use ledger::id::{Slug, StreamKey};
use ledger::model::actor::Names;
use service_types::error::ApiError;
use service_types::records::{AgentRole, NewToken, TokenInfo, TokenScope};
use services::MemberService;
use sources::Sources;
use sources::clock::Clock;
use std::io::{self, Write};
use store::Storage;

/// Manage API tokens for agents and scripts. Changes apply at once, also while a server is running.
#[derive(Args)]
pub(super) struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    Create(Create),
    /// List the active tokens, without their secrets.
    #[command(after_help = "\
Example:
  inquest token list --data ./inquest-data --incident checkout-errors

Exit codes: 0 listed, 1 failed.")]
    List {
        #[command(flatten)]
        storage: StorageOptions,
        /// List only this incident's agents
        #[arg(long, value_name = "SLUG")]
        incident: Option<String>,
    },
    /// Revoke a token. Everything its agent recorded keeps the agent's name.
    #[command(after_help = "\
Example:
  inquest token revoke 3f9c01d2a47b --data ./inquest-data

Exit codes: 0 revoked, 1 failed.")]
    Revoke {
        /// The token's ID, or its name if that is unique
        token: String,
        #[command(flatten)]
        storage: StorageOptions,
    },
}

/// Create a token and print it. It cannot be shown again.
#[derive(Args)]
#[command(group(ArgGroup::new("scope").required(true).args(["stream", "role", "user"])))]
#[command(after_help = "\
Examples:
  inquest token create --data ./inquest-data --user Ada --agent
  inquest token create --data ./inquest-data --incident checkout-errors --name 'Log agent' --stream logs
  inquest token create --data ./inquest-data --incident checkout-errors --name Planner --role coordinator
  inquest token create --data ./inquest-data --user Ada --name 'Deploy script'

Exit codes: 0 created, 1 failed.")]
struct Create {
    #[command(flatten)]
    storage: StorageOptions,
    /// The agent's name, shown on everything it writes, or a label for a personal token
    #[arg(long, required_unless_present = "agent")]
    name: Option<String>,
    /// The only incident the agent can access
    #[arg(long, value_name = "SLUG", required_unless_present = "user")]
    incident: Option<String>,
    /// Make the agent the owner of this stream
    #[arg(long, value_name = "KEY")]
    stream: Option<String>,
    /// Give the agent a role that cannot run queries
    #[arg(long, value_enum)]
    role: Option<RoleArgument>,
    /// Create a personal token that acts as this account
    #[arg(long, value_name = "ACCOUNT", conflicts_with = "incident")]
    user: Option<String>,
    /// Instead, create a credential for that account's own agent, valid in all its incidents
    #[arg(long, requires = "user", conflicts_with_all = ["incident", "stream", "role"])]
    agent: bool,
    /// Lifetime; 24 by default, 720 for a personal token, or 2160 with --agent
    #[arg(long, value_name = "N")]
    hours: Option<u32>,
    /// Number of queries the token may run; with --agent, on each UTC day
    #[arg(long, value_name = "N", default_value_t = NewToken::DEFAULT_QUERY_BUDGET)]
    budget: u32,
}

#[derive(Clone, Copy, ValueEnum)]
enum RoleArgument {
    Coordinator,
    Reader,
}

/// A row of `inquest token list`.
struct ListedToken {
    id: String,
    expires: String,
    usage: String,
    scope: String,
    name: String,
}

/// A token of any kind that [`Members::revoke_token`] ends.
struct NamedToken {
    id: String,
    name: String,
}

pub(super) async fn run(arguments: Arguments) -> Result<u8, CliError> {
    let (Command::Create(Create { storage, .. })
    | Command::List { storage, .. }
    | Command::Revoke { storage, .. }) = &arguments.command;
    let engine = open_engine(storage).await?;
    let output = match arguments.command {
        Command::Create(arguments) => create(&engine, arguments).await,
        Command::List { incident, .. } => list(&engine, incident.map(Slug)).await,
        Command::Revoke { token, .. } => revoke(&engine, &token).await,
    };
    engine.store.close().await;
    print_result(&output?)
}

pub(super) fn print_result(output: &str) -> Result<u8, CliError> {
    writeln!(io::stdout(), "{output}").map_err(|error| {
        CliError::new("could not print the result", &error, "Check where standard output goes.")
    })?;
    Ok(EXIT_SUCCESS)
}

pub(super) async fn open_engine(options: &StorageOptions) -> Result<Engine, CliError> {
    let context = "could not open the data";
    build_engine(&options.open(context).await?, context).await
}

pub(super) async fn build_engine(storage: &Storage, context: &str) -> Result<Engine, CliError> {
    let clock = choose_clock(storage)
        .await
        .map_err(|error| CliError::new(context, &error, "Check --data or --database."))?;
    let sources = Sources::new(&[], clock.clone())
        .map_err(|error| CliError::new(context, &error, "Try again."))?;
    Ok(Engine::for_command_line(Parts {
        auth: Auth::new(storage.people()),
        store: storage.ledgers(),
        bodies: storage.blobs(),
        sources,
        clock,
        build: String::new(),
        public_url: String::new(),
        demo: false,
    }))
}

/// The demo runs at the time of its story. One event at the real time would end that, because
/// event times never decrease.
async fn choose_clock(storage: &Storage) -> Result<Clock, DemoError> {
    let names = storage.people().list_names().await?;
    if demo::people().iter().any(|person| names.0.contains_key(&person.actor)) {
        demo::clock(&*storage.ledgers()).await
    } else {
        Ok(Clock::system())
    }
}

async fn create(engine: &Engine, arguments: Create) -> Result<String, CliError> {
    let explain = |error| explain("could not create the token", error);
    let session = match &arguments.user {
        Some(name) => engine.access.impersonate(name).await.map_err(explain)?,
        None => command_line_session(),
    };
    if arguments.agent {
        return credential::create(engine, &session, arguments).await;
    }
    let role = match (arguments.stream, arguments.role) {
        (Some(key), _) => AgentRole::Investigator { stream: StreamKey(key) },
        (None, Some(RoleArgument::Coordinator)) => AgentRole::Coordinator,
        (None, Some(RoleArgument::Reader) | None) => AgentRole::Reader,
    };
    let scope = match arguments.incident {
        Some(slug) => TokenScope::Agent { incident: Slug(slug), role },
        None => TokenScope::Personal,
    };
    let defaults = NewToken::new(&arguments.name.unwrap_or_default(), scope);
    let hours = arguments.hours.unwrap_or(defaults.hours);
    let new = NewToken { hours, query_budget: arguments.budget, ..defaults };
    let issued = engine.members.create_token(&session, new).await.map_err(explain)?;
    eprintln!(
        "Created token {}, valid until {}.",
        issued.info.id,
        format_expiry(issued.info.expires)
    );
    Ok(issued.secret)
}

async fn list(engine: &Engine, incident: Option<Slug>) -> Result<String, CliError> {
    let context = "could not list the tokens";
    let mut tokens = load_tokens(engine, context).await?;
    if let Some(slug) = &incident {
        engine.incidents.ledger_at(slug).await.map_err(|error| explain(context, error))?;
        tokens.retain(|token| token.scope.incident() == Some(slug));
    }
    let names = engine.auth.names().await.map_err(|error| CliError::from_auth(context, &error))?;
    let mut rows = Vec::from_iter(tokens.into_iter().map(|token| ListedToken {
        expires: format_expiry(token.expires),
        usage: format!("{}/{}", token.queries_used, token.query_budget),
        scope: format_scope(&token, &names),
        id: token.id,
        name: token.name,
    }));
    if incident.is_none() {
        let credentials = credential::load(engine, context).await?;
        rows.extend(credentials.into_iter().map(|info| credential::describe(info, &names)));
        let alert_tokens = alerts::load(engine, context).await?;
        rows.extend(alert_tokens.into_iter().map(|info| alerts::describe(info, &names)));
    }
    let mut table = start_table(&["ID", "EXPIRES", "QUERIES", "SCOPE", "NAME"]);
    for ListedToken { id, expires, usage, scope, name } in rows {
        table.add_row([id, expires, usage, scope, name]);
    }
    Ok(table.trim_fmt())
}

async fn revoke(engine: &Engine, id_or_name: &str) -> Result<String, CliError> {
    let context = "could not revoke the token";
    let api_tokens = load_tokens(engine, context).await?.into_iter();
    let alert_tokens = alerts::load(engine, context).await?.into_iter();
    let mut tokens: Vec<_> = (api_tokens
        .map(|token| NamedToken { id: token.id, name: token.name }))
    .chain(alert_tokens.map(|token| NamedToken { id: token.id, name: token.name }))
    .collect();
    tokens.retain(|token| token.id == id_or_name || token.name == id_or_name);
    let mut credentials = credential::load(engine, context).await?;
    credentials.retain(|credential| credential.id == id_or_name || credential.name == id_or_name);
    let session = command_line_session();
    let explain = |error| explain(context, error);
    match (tokens.as_slice(), credentials.as_slice()) {
        ([token], []) => {
            engine.members.revoke_token(&session, &token.id).await.map_err(explain)?;
            Ok(format!("{} ({}) is revoked", token.id, token.name))
        }
        ([], [credential]) => {
            engine.members.revoke_credential(&session, &credential.id).await.map_err(explain)?;
            Ok(format!("{} ({}) is revoked", credential.id, credential.name))
        }
        _ => {
            let cause = match tokens.len() + credentials.len() {
                0 => "no active token has this ID or name".to_owned(),
                count => format!("{count} tokens have this name"),
            };
            Err(CliError::with_cause(context, cause, "`inquest token list` shows the IDs."))
        }
    }
}

async fn load_tokens(engine: &Engine, context: &str) -> Result<Vec<TokenInfo>, CliError> {
    let tokens = engine.auth.list_tokens(engine.clock.now()).await;
    tokens.map_err(|error| CliError::from_auth(context, &error))
}

fn format_expiry(expires: Micros) -> String {
    Micros::from_secs(expires.secs()).rfc3339()
}

fn format_scope(token: &TokenInfo, names: &Names) -> String {
    let TokenScope::Agent { incident, role } = &token.scope else {
        let account = names.0.get(&token.actor).map_or(&token.actor.0, |name| &name.name);
        return format!("user:{account}");
    };
    match role {
        AgentRole::Investigator { stream } => format!("{incident}/{stream}"),
        AgentRole::Coordinator => format!("{incident}:coordinator"),
        AgentRole::Reader => format!("{incident}:reader"),
    }
}

pub(super) fn explain(context: &str, error: ApiError) -> CliError {
    match error {
        ApiError::Refused { refusal } => CliError::with_cause(context, refusal.why, refusal.todo),
        ApiError::Missing => CliError::with_cause(
            context,
            "there is no such incident",
            "Check the slug: it follows /i/ in the incident's URL.",
        ),
        _ => CliError::new(context, &error, "Check the incident with `inquest verify`."),
    }
}
