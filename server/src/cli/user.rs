//! `inquest user`.

use super::EXIT_SUCCESS;
use super::error::CliError;
use super::read::read_input;
use super::storage::StorageOptions;
use super::table::start_table;
use super::token::{build_engine, explain};
use clap::{Args, Subcommand};
use core_services::audit::system_ledger::append;
use core_services::audit::{AuditAction, Entry, record};
use core_services::auth::{Auth, AuthError, NewPerson};
use evidence::time::Micros;
use ledger::id::ActorId;
use ledger::model::system_event::SystemEvent;
use sources::clock::Clock;
use std::io::{self, IsTerminal, Write};
use std::path::{Path, PathBuf};
use store::People;
use store::identities::Identity;

/// Manage accounts. Changes apply at once, also while a server is running.
#[derive(Args)]
pub(super) struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    Add(Add),
    /// List the accounts with their status and type.
    #[command(
        after_help = "Example:\n  inquest user list --data ./inquest-data\n\nExit codes: 0 listed, 1 failed."
    )]
    List {
        #[command(flatten)]
        storage: StorageOptions,
    },
    /// Change an account's password and sign it out everywhere.
    #[command(
        after_help = "Example:\n  inquest user passwd Ada --data ./inquest-data < password.txt\n\nExit codes: 0 changed, 1 failed."
    )]
    Passwd {
        #[command(flatten)]
        account: Account,
        /// File with the new password; - is standard input
        #[arg(long, default_value = "-", value_name = "FILE")]
        password_file: PathBuf,
    },
    /// Block an account, and revoke its sessions, tokens, agent credentials and invite links.
    ///
    /// Guests who joined through those links lose access too. Everything the account recorded keeps
    /// its name.
    #[command(
        after_help = "Example:\n  inquest user disable Ada --data ./inquest-data\n\nExit codes: 0 disabled, 1 failed."
    )]
    Disable(Account),
    /// Let a disabled account sign in again.
    #[command(
        after_help = "Example:\n  inquest user enable Ada --data ./inquest-data\n\nExit codes: 0 enabled, 1 failed."
    )]
    Enable(Account),
    /// Make an account an administrator.
    #[command(
        after_help = "Example:\n  inquest user promote Ada --data ./inquest-data\n\nExit codes: 0 changed, 1 failed."
    )]
    Promote(Account),
    /// Remove an account's administrator rights.
    #[command(
        after_help = "Example:\n  inquest user demote Ada --data ./inquest-data\n\nExit codes: 0 changed, 1 failed."
    )]
    Demote(Account),
    /// Let a user of the identity provider sign in to an existing account.
    #[command(
        after_help = "Example:\n  inquest user link Ada --issuer https://id.example --subject 00u1a2b3 --data ./inquest-data\n\nExit codes: 0 linked, 1 failed."
    )]
    Link {
        #[command(flatten)]
        account: Account,
        /// The provider's issuer, exactly as in the configuration
        #[arg(long, value_name = "URL")]
        issuer: String,
        /// The user's `sub` claim
        #[arg(long, value_name = "SUB")]
        subject: String,
    },
    /// Detach an account from the identity provider, and revoke its sessions, tokens and links.
    #[command(
        after_help = "Example:\n  inquest user unlink Ada --data ./inquest-data\n\nExit codes: 0 unlinked, 1 failed."
    )]
    Unlink(Account),
}

#[derive(Args)]
struct Account {
    /// Account name, in any letter case
    name: String,
    #[command(flatten)]
    storage: StorageOptions,
}

/// Create an account. Safe while a server is running.
///
/// The password needs at least 10 characters and is read from standard input or a file; a trailing
/// newline is ignored. It cannot be passed as an argument, which other users of this machine could
/// see.
#[derive(Args)]
#[command(after_help = "\
Examples:
  inquest user add Ada --admin --data ./inquest-data < password.txt
  inquest user add 'Log reader' --agent --data ./inquest-data --password-file password.txt

Exit codes: 0 created, 1 not created; the reason is on standard error.")]
struct Add {
    /// Account name, shown to other users
    name: String,
    /// Make the account an administrator
    #[arg(long)]
    admin: bool,
    /// Mark the account as a program rather than a person
    #[arg(long)]
    agent: bool,
    #[command(flatten)]
    storage: StorageOptions,
    /// File with the password; - is standard input
    #[arg(long, default_value = "-", value_name = "FILE")]
    password_file: PathBuf,
}

pub(super) async fn run(arguments: Arguments) -> Result<u8, CliError> {
    match arguments.command {
        Command::Add(add) => add_account(add).await?,
        Command::List { storage } => list_accounts(&storage).await?,
        Command::Passwd { account, password_file } => {
            let password = read_password(&password_file)?;
            account
                .update(AuditAction::PasswordChanged, async |people, actor| {
                    Auth::new(people).set_password(&actor, &password).await
                })
                .await?;
            println!("{} has a new password and is signed out everywhere", account.name);
        }
        Command::Disable(account) => {
            disable(&account).await?;
            println!(
                "{} is disabled; their sessions, tokens and join links are revoked",
                account.name
            );
        }
        Command::Enable(account) => {
            account
                .update(AuditAction::AccountEnabled, async |people, actor| {
                    Ok(people.enable(&actor).await?)
                })
                .await?;
            println!("{} can sign in now", account.name);
        }
        Command::Promote(account) => {
            account
                .update(AuditAction::AdminGranted, async |people, actor| {
                    Ok(people.set_admin(&actor, true).await?)
                })
                .await?;
            println!("{} is an administrator", account.name);
        }
        Command::Demote(account) => {
            account
                .update(AuditAction::AdminRevoked, async |people, actor| {
                    Ok(people.set_admin(&actor, false).await?)
                })
                .await?;
            println!("{} is not an administrator", account.name);
        }
        Command::Link { account, issuer, subject } => link(&account, issuer, subject).await?,
        Command::Unlink(account) => unlink(&account).await?,
    }
    Ok(EXIT_SUCCESS)
}

/// Unlike the other changes, this one also writes to incidents, so it needs the engine.
async fn disable(account: &Account) -> Result<(), CliError> {
    let context = account.describe_failure();
    let storage = account.storage.open(&context).await?;
    let disabled = async {
        let people = storage.people();
        let found = people.find_person_by_name(account.name.trim()).await;
        let found = found.map_err(|error| CliError::from_auth(&context, &error.into()))?;
        let actor = found.ok_or_else(|| account.describe_missing())?.actor;
        let engine = build_engine(&storage, &context).await?;
        engine.accounts.disable_account(&actor).await.map_err(|error| explain(&context, error))?;
        let entry = Entry::from_command_line(AuditAction::AccountDisabled).target(&actor);
        record(&people, Clock::system().now(), entry).await;
        Ok(())
    };
    let result = disabled.await;
    storage.close().await;
    result
}

async fn link(account: &Account, issuer: String, subject: String) -> Result<(), CliError> {
    let linked = account.try_update(AuditAction::AccountLinked, async |people, actor| {
        let identity =
            Identity { actor, issuer, subject, groups: Vec::new(), verified_at: Micros(0) };
        Ok(people.link_identity(&identity).await?)
    });
    if !linked.await? {
        return Err(CliError::with_cause(
            format!("could not link {}", account.name),
            "the account or the subject is already linked",
            "Run `inquest user unlink` first.",
        ));
    }
    println!("{} is linked; their tokens resume after their next sign-in", account.name);
    Ok(())
}

async fn unlink(account: &Account) -> Result<(), CliError> {
    let unlinked = account.try_update(AuditAction::AccountUnlinked, async |people, actor| {
        Ok(people.unlink_identity(&actor).await?)
    });
    let state = if unlinked.await? { "is unlinked" } else { "was not linked" };
    println!("{} {state}", account.name);
    Ok(())
}

impl Account {
    async fn update(
        &self,
        action: AuditAction,
        change: impl AsyncFnOnce(People, ActorId) -> Result<(), AuthError>,
    ) -> Result<(), CliError> {
        let change = async |people, actor| change(people, actor).await.map(|()| true);
        self.try_update(action, change).await.map(drop)
    }

    /// `change` returns whether it had an effect. If so, `action` goes into the audit log.
    async fn try_update(
        &self,
        action: AuditAction,
        change: impl AsyncFnOnce(People, ActorId) -> Result<bool, AuthError>,
    ) -> Result<bool, CliError> {
        let context = self.describe_failure();
        let changed = with_people(&self.storage, &context, async |people| {
            let Some(person) = people.find_person_by_name(self.name.trim()).await? else {
                return Ok(None);
            };
            let entry = Entry::from_command_line(action).target(&person.actor);
            let changed = change(people.clone(), person.actor).await?;
            if changed {
                record(&people, Clock::system().now(), entry).await;
            }
            Ok(Some(changed))
        });
        changed.await?.ok_or_else(|| self.describe_missing())
    }

    fn describe_failure(&self) -> String {
        format!("could not change the account {}", self.name)
    }

    fn describe_missing(&self) -> CliError {
        let hint = "`inquest user list` shows the accounts.";
        CliError::with_cause(self.describe_failure(), "no account has this name", hint)
    }
}

async fn list_accounts(options: &StorageOptions) -> Result<(), CliError> {
    let context = "could not list the accounts";
    let table = with_people(options, context, format_accounts).await?;
    writeln!(io::stdout(), "{table}")
        .map_err(|error| CliError::new(context, &error, "Check where standard output goes."))
}

async fn format_accounts(people: People) -> Result<String, AuthError> {
    let mut table = start_table(&["STATUS", "TYPE", "NAME"]);
    for person in people.list_people().await? {
        let status = if people.find_enabled_person(&person.actor).await?.is_some() {
            "active"
        } else {
            "disabled"
        };
        let kind = match (person.agent, person.admin) {
            (true, _) => "agent",
            (false, true) => "admin",
            (false, false) => "person",
        };
        table.add_row([status, kind, person.name.as_str()]);
    }
    Ok(table.trim_fmt())
}

/// Opens an existing installation for the duration of `work`.
async fn with_people<T>(
    options: &StorageOptions,
    context: &str,
    work: impl AsyncFnOnce(People) -> Result<T, AuthError>,
) -> Result<T, CliError> {
    let storage = options.open(context).await?;
    let result = work(storage.people()).await;
    storage.close().await;
    result.map_err(|error| CliError::from_auth(context, &error))
}

async fn add_account(add: Add) -> Result<(), CliError> {
    let context = format!("could not create an account for {}", add.name.trim());
    let password = read_password(&add.password_file)?;
    let storage = add.storage.open_or_create(&context).await?;
    let new = NewPerson { name: &add.name, admin: add.admin, agent: add.agent };
    let now = Clock::system().now();
    let added = Auth::new(storage.people()).add_person(new, &password, now).await;
    let logged = match &added {
        Ok(actor) => {
            let entry = Entry::account_created(
                &core_services::requests::ids::SYSTEM.into(),
                actor,
                add.admin,
            );
            record(&storage.people(), now, entry).await;
            append(&*storage.ledgers(), now, &SystemEvent::PersonAdded { actor: actor.clone() })
                .await
        }
        Err(_) => Ok(()),
    };
    storage.close().await;
    logged.map_err(|error| {
        CliError::new(
            &context,
            &error,
            "The account exists but is missing from the system ledger. Check the database.",
        )
    })?;
    added.map_err(|error| CliError::from_auth(&context, &error))?;
    println!("{} can sign in now", add.name.trim());
    Ok(())
}

fn read_password(file: &Path) -> Result<String, CliError> {
    if file.as_os_str() == "-" && io::stdin().is_terminal() {
        eprintln!(
            "Type the password, Enter and Ctrl-D. It is shown as you type; with --password-file it is not."
        );
    }
    let text = String::from_utf8(read_input(file)?).map_err(|error| {
        CliError::new("could not read the password", &error.utf8_error(), "Save it as UTF-8 text.")
    })?;
    Ok(text
        .strip_suffix('\n')
        .map_or(text.as_str(), |line| line.strip_suffix('\r').unwrap_or(line))
        .to_owned())
}
