//! `inquest verify`.

use super::error::CliError;
use super::storage::{StorageOptions, make_optional};
use super::{EXIT_CHECK_FAILED, EXIT_SUCCESS};
use clap::Args;
use evidence::display::format_count;
use ledger::id::Slug;
use std::path::Path;
use store::bundle::{Bundle, find_problems};
use store::integrity::check_ledger;

/// Check the integrity of an incident or a bundle. Safe while a server is running.
///
/// Verifies the hash chain and compares all evidence with its digests. Store the printed head hash
/// elsewhere to detect later truncation or rewriting.
#[derive(Args)]
#[command(mut_arg("data", make_optional))]
#[command(after_help = "\
Examples:
  inquest verify lock-convoy --data ./inquest-data
  inquest verify lock-convoy.json

Exit codes: 0 intact (prints `whole`), 1 could not be checked, 2 damaged (prints each problem).")]
pub(super) struct Arguments {
    /// Incident slug with --data or --database, otherwise a bundle file
    #[arg(value_name = "SLUG|BUNDLE")]
    slug: String,
    #[command(flatten)]
    storage: StorageOptions,
}

pub(super) async fn run(arguments: Arguments) -> Result<u8, CliError> {
    let (options, file) = (&arguments.storage, Path::new(&arguments.slug));
    // The database may come from the environment, so it does not rule out a bundle.
    if options.data.is_none() && (!options.uses_postgres() || file.is_file()) {
        return verify_bundle(file);
    }
    let slug = Slug(arguments.slug);
    let context = format!("could not check {slug}");
    let failed = |error| options.explain(&context, &error);
    let storage = options.open(&context).await?;
    let store = storage.ledgers();
    let Some(ledger) = store.find_ledger(&slug).await.map_err(failed)? else {
        let known: Vec<String> =
            store.list_ledgers().await.map_err(failed)?.into_iter().map(|row| row.slug.0).collect();
        let hint = if known.is_empty() {
            "There are no incidents.".to_owned()
        } else {
            format!("Available incidents: {}.", known.join(", "))
        };
        return Err(CliError::with_cause(
            context,
            format!("{} contains no such incident", options.locate_quietly()?),
            hint,
        ));
    };
    let report = check_ledger(&storage, &ledger).await.map_err(failed)?;
    store.close().await;
    let head = &report.chain.head;
    println!(
        "{slug}: {} ({} redacted, {} partly redacted), {} ({} redacted)",
        format_count(head.seq, "event"),
        report.redacted,
        report.chain.rewritten(),
        format_count(report.blobs.len(), "blob"),
        report.redacted_blobs.len()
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
    println!("Keep this data as it is, and restore a backup elsewhere to compare.");
    Ok(EXIT_CHECK_FAILED)
}

pub(super) fn read_bundle(file: &Path, context: &str) -> Result<Bundle, CliError> {
    let unreadable = |error: &dyn std::error::Error| {
        CliError::new(
            context,
            error,
            "Give the file of a bundle; to check an incident, give --data or --database.",
        )
    };
    let bytes = std::fs::read(file).map_err(|error| unreadable(&error))?;
    serde_json::from_slice(&bytes).map_err(|error| unreadable(&error))
}

fn verify_bundle(file: &Path) -> Result<u8, CliError> {
    let bundle = read_bundle(file, &format!("could not check {}", file.display()))?;
    let redacted = bundle.records.iter().filter(|record| record.body.is_none()).count();
    println!(
        "{}: {} ({redacted} redacted), {}",
        bundle.slug,
        format_count(bundle.records.len(), "event"),
        format_count(bundle.bodies.len(), "blob")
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
