//! The part of `inquest token` that lists alert tokens.

use super::{ListedToken, explain, format_expiry};
use crate::cli::error::CliError;
use core_services::access::command_line_session;
use engine::Engine;
use ledger::model::actor::Names;
use service_types::records::AlertTokenInfo;
use services::MemberService;

/// The alert tokens of all accounts.
pub(super) async fn load(engine: &Engine, context: &str) -> Result<Vec<AlertTokenInfo>, CliError> {
    let tokens = engine.members.list_alert_tokens(&command_line_session()).await;
    tokens.map_err(|error| explain(context, error))
}

pub(super) fn describe(token: AlertTokenInfo, names: &Names) -> ListedToken {
    let owner = names.0.get(&token.owner).map_or(&token.owner.0, |name| &name.name);
    let last_use = match token.last_used {
        Some(at) => format!("last used {}", format_expiry(at)),
        None => "not used yet".to_owned(),
    };
    ListedToken {
        expires: "never".to_owned(),
        usage: "-".to_owned(),
        scope: format!("alerts-of:{owner}"),
        id: token.id,
        name: format!("{} ({last_use})", token.name),
    }
}
