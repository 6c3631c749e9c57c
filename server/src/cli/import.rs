//! `inquest import`.

use super::EXIT_SUCCESS;
use super::error::CliError;
use super::storage::StorageOptions;
use super::verify::read_bundle;
use clap::Args;
use evidence::display::format_count;
use ledger::id::Slug;
use sources::clock::Clock;
use std::path::PathBuf;
use store::bundle::{self, BundleError};

const MAX_SLUG_LENGTH: usize = 200;

/// Import an incident from an exported bundle.
///
/// The bundle is verified first and rejected if it is damaged. The incident keeps its state and
/// hashes. A bundle has no account names, so the participants are numbered.
#[derive(Args)]
#[command(after_help = "\
Examples:
  inquest import lock-convoy.json --data ./inquest-data
  inquest import lock-convoy.json --data ./inquest-data --as lock-convoy-2026

Exit codes: 0 imported or already up to date; 1 not imported, the reason is on standard error.")]
pub(super) struct Arguments {
    /// Bundle to read
    bundle: PathBuf,
    #[command(flatten)]
    storage: StorageOptions,
    /// Slug of the imported incident [default: the slug in the bundle]
    #[arg(long = "as", value_name = "SLUG")]
    slug: Option<String>,
}

pub(super) async fn run(arguments: Arguments) -> Result<u8, CliError> {
    let context = format!("could not import {}", arguments.bundle.display());
    let bundle = read_bundle(&arguments.bundle, &context)?;
    let slug = arguments.slug.map_or_else(|| bundle.slug.clone(), Slug);
    if !is_valid_slug(&slug.0) {
        let hint = format!(
            "Give one with --as: up to {MAX_SLUG_LENGTH} ASCII letters, digits, '-', '_' or '.', starting with a letter or digit."
        );
        return Err(CliError::with_cause(
            context,
            format!("{:?} is not a valid slug", slug.0),
            hint,
        ));
    }
    let storage = arguments.storage.open_or_create(&context).await?;
    let (store, blobs) = (storage.ledgers(), storage.blobs());
    let imported = bundle::import(&*store, &*blobs, &bundle, &slug, Clock::system().now()).await;
    store.close().await;
    let events = imported.map_err(|error| {
        let hint = match &error {
            BundleError::NotWhole(_) => {
                "Fetch the bundle again; `inquest verify` names everything that is wrong with it."
            }
            BundleError::SlugTaken(_) => "Choose another slug with --as.",
            BundleError::AlreadyHere(_) => {
                "Keep the existing incident, or import into another installation."
            }
            BundleError::Store(_) | BundleError::Body(_) => {
                "Check the data folder or database and the space left on its disk, then import again."
            }
        };
        CliError::new(&context, &error, hint)
    })?;
    if events == 0 {
        println!("{slug}: already up to date");
    } else {
        println!(
            "{slug}: {}, {}; head {}",
            format_count(events, "event"),
            format_count(bundle.bodies.len(), "blob"),
            bundle.head.hash
        );
    }
    Ok(EXIT_SUCCESS)
}

/// Slugs appear unescaped in URLs and file names. A leading underscore is reserved for the system
/// ledger.
fn is_valid_slug(slug: &str) -> bool {
    slug.len() <= MAX_SLUG_LENGTH
        && slug.starts_with(|first: char| first.is_ascii_alphanumeric())
        && slug.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte))
}
