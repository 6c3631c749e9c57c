//! `inquest verify`.

use super::error::CliError;
use super::{EXIT_CHECK_FAILED, EXIT_SUCCESS};
use clap::Args;
use ledger::apply::Content;
use ledger::event::{BodyRef, Event};
use ledger::id::{BodyId, LedgerId, Slug};
use ledger::record::{Chain, Record, decode};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use store::blobs::{BlobError, BlobStore, FileBlobStore, redacted_blobs, referenced_blob};
use store::bundle::{Bundle, find_problems};
use store::{DataFolder, Ledgers, SqliteStore, StoreError};

/// Records read per batch, to bound memory use.
const BATCH_SIZE: u32 = 500;

/// Check the integrity of an incident or a bundle. Safe while a server is running.
///
/// Verifies the hash chain and compares all evidence with its digests. Store the printed head hash
/// elsewhere to detect later truncation or rewriting.
#[derive(Args)]
#[command(after_help = "\
Examples:
  inquest verify lock-convoy --data ./inquest-data
  inquest verify lock-convoy.json

Exit codes: 0 intact (prints `whole`), 1 could not be checked, 2 damaged (prints each problem).")]
pub(super) struct Arguments {
    /// Incident slug with --data, otherwise a bundle file
    #[arg(value_name = "SLUG|BUNDLE")]
    slug: String,
    /// Data folder
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
}

#[derive(Default)]
struct Report {
    chain: Chain,
    redacted: u64,
    unreadable: u64,
    bodies: u64,
    /// Missing blobs, each with the message to report unless it turns out to be redacted.
    missing: Vec<(BodyId, String)>,
    redacted_bodies: BTreeSet<BodyId>,
    problems: Vec<String>,
}

pub(super) async fn run(arguments: Arguments) -> Result<u8, CliError> {
    let Some(data) = arguments.data else { return verify_bundle(Path::new(&arguments.slug)) };
    let slug = Slug(arguments.slug);
    let context = format!("could not check {slug}");
    let failed = |error: StoreError| CliError::from_store(&context, &error);
    let folder = DataFolder::existing(&data).map_err(failed)?;
    let store = SqliteStore::open(&folder).await.map_err(failed)?;
    let Some(ledger) = store.find_ledger(&slug).await.map_err(failed)? else {
        let known: Vec<String> =
            store.list_ledgers().await.map_err(failed)?.into_iter().map(|row| row.slug.0).collect();
        let hint = if known.is_empty() {
            "The folder contains no incidents.".to_owned()
        } else {
            format!("Available incidents: {}.", known.join(", "))
        };
        return Err(CliError::with_cause(
            context,
            format!("{} contains no such incident", data.display()),
            hint,
        ));
    };
    let report = check_ledger(&store, &FileBlobStore::new(folder.bodies()), &ledger)
        .await
        .map_err(failed)?;
    store.close().await;
    let head = &report.chain.head;
    println!(
        "{slug}: {} events, {} of them redacted, {} in parts, {} bodies, {} of them taken out",
        head.seq,
        report.redacted,
        report.chain.rewritten(),
        report.bodies,
        report.redacted_bodies.len()
    );
    println!("head: event {}, hash {}", head.seq, hex::encode(head.hash));
    if report.unreadable > 0 {
        println!(
            "{} events are of kinds or versions that this program does not read; their hashes were checked",
            report.unreadable
        );
    }
    for problem in &report.problems {
        println!("not whole: {problem}");
    }
    if report.problems.is_empty() {
        println!("whole");
        return Ok(EXIT_SUCCESS);
    }
    println!("Keep this folder as it is, and restore a backup into another one to compare.");
    Ok(EXIT_CHECK_FAILED)
}

pub(super) fn read_bundle(file: &Path, context: &str) -> Result<Bundle, CliError> {
    let unreadable = |error: &dyn std::error::Error| {
        CliError::new(
            context,
            error,
            "Give the file of a bundle; to check an incident, give --data.",
        )
    };
    let bytes = std::fs::read(file).map_err(|error| unreadable(&error))?;
    serde_json::from_slice(&bytes).map_err(|error| unreadable(&error))
}

fn verify_bundle(file: &Path) -> Result<u8, CliError> {
    let bundle = read_bundle(file, &format!("could not check {}", file.display()))?;
    let redacted = bundle.records.iter().filter(|record| record.body.is_none()).count();
    println!(
        "{}: {} events, {redacted} of them without their content, {} bodies",
        bundle.slug,
        bundle.records.len(),
        bundle.bodies.len()
    );
    println!("head: event {}, hash {}", bundle.head.seq, bundle.head.hash);
    let problems = find_problems(&bundle);
    for line in &problems {
        println!("not whole: {line}");
    }
    if problems.is_empty() {
        println!("whole");
        return Ok(EXIT_SUCCESS);
    }
    println!("Do not import it; ask for the bundle again.");
    Ok(EXIT_CHECK_FAILED)
}

/// Stops at the first break in the hash chain.
async fn check_ledger(
    store: &dyn Ledgers,
    bodies: &dyn BlobStore,
    ledger: &LedgerId,
) -> Result<Report, StoreError> {
    let mut report = Report::default();
    loop {
        let records = store.read_after(ledger, report.chain.head.seq, BATCH_SIZE).await?;
        if records.is_empty() {
            report.problems.extend(report.chain.finish().err().map(|broken| broken.to_string()));
            let missing = std::mem::take(&mut report.missing);
            report.problems.extend(
                missing
                    .into_iter()
                    .filter(|(body, _)| !report.redacted_bodies.contains(body))
                    .map(|(_, cause)| cause),
            );
            return Ok(report);
        }
        for record in &records {
            if let Err(broken) = report.chain.follow(record) {
                report.problems.push(broken.to_string());
                return Ok(report);
            }
            if let Some(raw) = report.tally(record) {
                report.bodies += 1;
                match bodies.check(ledger, &raw).await {
                    Ok(()) => {}
                    // A later event may record its redaction.
                    Err(error @ BlobError::Missing { .. }) => {
                        report.missing.push((raw.body, format!("event {}: {error}", record.seq)))
                    }
                    Err(error) => report.problems.push(format!("event {}: {error}", record.seq)),
                }
            }
        }
    }
}

impl Report {
    /// Updates the counts and returns the blob that the record references.
    fn tally(&mut self, record: &Record) -> Option<BodyRef> {
        match decode::<Event>(record).event {
            Content::Event(event) => {
                self.redacted_bodies.extend(redacted_blobs(&event).iter().cloned());
                referenced_blob(&event).cloned()
            }
            Content::Redacted => {
                self.redacted += 1;
                None
            }
            Content::Unreadable { .. } => {
                self.unreadable += 1;
                None
            }
        }
    }
}
