//! The system ledger holds events that belong to no incident. Both the server and the CLI write to
//! it.

use evidence::time::Micros;
use ledger::id::{ActorId, LedgerId, Slug};
use ledger::model::system_event::SystemEvent;
use ledger_format::{Envelope, TooLarge, seal};
use store::{Appended, LedgerKind, Ledgers, StoreError};

/// Cannot collide with incident slugs, which have no underscores.
const SLUG: &str = "_house";
/// The same in every data folder.
const ID: &str = "00000000-0000-7000-8000-000000000000";

#[derive(Debug, thiserror::Error)]
pub enum SystemLedgerError {
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error("could not get random bytes for an event")]
    Random(#[from] getrandom::Error),
    #[error(transparent)]
    TooLarge(#[from] TooLarge),
}

/// Appends an event, creating the ledger on first use. Nothing is appended on error.
pub async fn append(
    store: &dyn Ledgers,
    now: Micros,
    event: &SystemEvent,
) -> Result<(), SystemLedgerError> {
    let ledger = LedgerId::from(ID);
    // Does nothing if the ledger exists.
    store.create_ledger(&ledger, LedgerKind::House, &Slug::from(SLUG), now).await?;
    loop {
        let head = store.head(&ledger).await?;
        let command = crate::requests::ids::command();
        let envelope = Envelope {
            prev_hash: head.hash,
            ledger: ledger.clone(),
            seq: head.seq + 1,
            at: head.at.max(now),
            wall: now,
            actor: ActorId::from(crate::requests::ids::SYSTEM),
            command: command.clone(),
        };
        let record = seal(envelope, event, crate::requests::ids::nonce()?)?;
        if store.append(&ledger, head.seq, &command, &[record]).await? == Appended::Written {
            return Ok(());
        }
    }
}
