//! Generates IDs and nonces.

use ledger::id::{ActorId, CommandId, LedgerId};
use sha2::{Digest, Sha256};
use uuid::Uuid;

/// Derives a new ledger's ID from its opening command, so that a retry does not open a second
/// incident.
pub fn ledger_of(actor: &ActorId, command: &CommandId) -> LedgerId {
    let digest =
        Sha256::new().chain_update(&actor.0).chain_update([0]).chain_update(&command.0).finalize();
    let mut bytes = [0; 16];
    bytes.iter_mut().zip(digest.iter()).for_each(|(byte, from)| *byte = *from);
    LedgerId(uuid::Builder::from_custom_bytes(bytes).into_uuid().to_string())
}

/// The actor id of Inquest itself: start-up, the runner of queries, the command line.
pub const SYSTEM: &str = ledger::model::actor::SYSTEM_ACTOR;

const WEBHOOK_PREFIX: &str = "webhook-";

/// Generates a unique command ID.
pub fn command() -> CommandId {
    CommandId(Uuid::now_v7().to_string())
}

/// Generates the ID of a write that a notification causes. The webhook writes under a person's account,
/// so only this ID tells its writes from that person's work.
pub fn webhook_command() -> CommandId {
    CommandId(format!("{WEBHOOK_PREFIX}{}", Uuid::now_v7()))
}

/// Whether the ID is a [`webhook_command`], or was derived from one.
pub fn is_webhook_command(command: &CommandId) -> bool {
    command.0.starts_with(WEBHOOK_PREFIX)
}

/// Generates a reference that links an error message to the log. Short enough to read aloud.
pub fn reference() -> String {
    let id = Uuid::new_v4().simple().to_string();
    id.chars().take(8).collect()
}

/// Generates an event's nonce.
///
/// # Errors
/// Fails if the operating system provides no randomness. The event must not be written then.
pub fn nonce() -> Result<[u8; 32], getrandom::Error> {
    let mut nonce = [0; 32];
    getrandom::fill(&mut nonce)?;
    Ok(nonce)
}

/// Derives the ID of a follow-up command, so that retries stay idempotent. The parent ID is
/// truncated to leave room for `step`.
pub fn derive_command(command: &CommandId, step: &str) -> CommandId {
    CommandId(format!("{:.70}-{step}", command.0))
}
