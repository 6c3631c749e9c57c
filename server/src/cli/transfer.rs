//! The output that `backup`, `restore` and `migrate` share.

use super::EXIT_SUCCESS;
use super::error::CliError;
use super::storage::StorageOptions;
use std::io::{self, Write};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};
use store::transfer::{TransferError, VerifiedLedger};
use store::{LedgerKind, StoreError};

const PROGRESS_INTERVAL: Duration = Duration::from_secs(2);

/// Prints a line when a step begins and ends, and at intervals in between.
pub(super) fn create_progress_printer() -> impl Fn(&str, usize, usize) + Sync {
    let last_line = Mutex::new((String::new(), Instant::now()));
    move |step, done, total| {
        let mut last_line = last_line.lock().unwrap_or_else(PoisonError::into_inner);
        let (last_step, printed) = &*last_line;
        if last_step != step || done == total || printed.elapsed() >= PROGRESS_INTERVAL {
            *last_line = (step.to_owned(), Instant::now());
            // A closed terminal must not abort the copy.
            let _ = writeln!(io::stderr(), "{step}: {done} of {total}");
        }
    }
}

/// Prints each incident's head hash, for comparison with that of `inquest verify`.
pub(super) fn print_result(ledgers: &[VerifiedLedger], conclusion: &str) -> Result<u8, CliError> {
    let incidents = ledgers.iter().filter(|ledger| ledger.row.kind == LedgerKind::Incident);
    let lines = incidents.map(|VerifiedLedger { row, report, .. }| {
        let head = &report.chain.head;
        format!("{}: {} events; head {}\n", row.slug, head.seq, hex::encode(head.hash))
    });
    writeln!(io::stdout(), "{}{conclusion}", lines.collect::<String>()).map_err(|error| {
        CliError::new("could not print the result", &error, "The copy itself is complete.")
    })?;
    Ok(EXIT_SUCCESS)
}

pub(super) fn explain(options: &StorageOptions, context: &str, error: &TransferError) -> CliError {
    let hint = match error {
        TransferError::Store(StoreError::InUse { data }) => {
            let cause = format!("a server or another command is using {data}");
            return CliError::with_cause(context, cause, "Stop it and try again.");
        }
        TransferError::Store(error) => return options.explain(context, error),
        TransferError::Occupied(_) => {
            "Nothing was overwritten. Name a new folder, or a new database that no server has used."
        }
        TransferError::InvalidArchive(_) => {
            "Nothing was restored. Fetch the file again, or use another backup."
        }
        TransferError::NewerFormat { .. } => {
            "Nothing was restored. Use the version of Inquest that made the backup, or a later one."
        }
        TransferError::Damaged { .. } => {
            "`inquest verify` lists all problems. To inspect a backup, unpack it with tar first."
        }
        TransferError::Interrupted(_) => "Try again when the redactions are done.",
        _ => "Check the paths, their permissions and the free space, then run the command again.",
    };
    CliError::new(context, error, hint)
}
