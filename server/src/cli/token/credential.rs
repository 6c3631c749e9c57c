//! The part of `inquest token` that manages agent credentials.

use super::{Create, ListedToken, explain, format_expiry};
use crate::cli::error::CliError;
use core_services::access::command_line_session;
use engine::Engine;
use ledger::model::actor::Names;
use service_types::credentials::{CredentialInfo, NewCredential};
use services::MemberService;
use services::caller::Session;

/// Returns the secret.
pub(super) async fn create(
    engine: &Engine,
    owner: &Session,
    arguments: Create,
) -> Result<String, CliError> {
    let mut new = NewCredential::default();
    new.name = arguments.name;
    new.hours = arguments.hours.unwrap_or(new.hours);
    new.daily_queries = arguments.budget;
    let issued = engine.members.create_credential(owner, new).await;
    let issued = issued.map_err(|error| explain("could not create the credential", error))?;
    let CredentialInfo { id, name, expires, .. } = issued.info;
    eprintln!("Created credential {id} for {name}, valid until {}.", format_expiry(expires));
    Ok(issued.secret)
}

/// The active credentials of all accounts.
pub(super) async fn load(engine: &Engine, context: &str) -> Result<Vec<CredentialInfo>, CliError> {
    let credentials = engine.members.list_credentials(&command_line_session()).await;
    credentials.map_err(|error| explain(context, error))
}

pub(super) fn describe(credential: CredentialInfo, names: &Names) -> ListedToken {
    let owner = names.0.get(&credential.owner).map_or(&credential.owner.0, |name| &name.name);
    ListedToken {
        expires: format_expiry(credential.expires),
        usage: format!("{}/{}", credential.queries_today, credential.daily_queries),
        scope: format!("agent-of:{owner}"),
        id: credential.id,
        name: credential.name,
    }
}
