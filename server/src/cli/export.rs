//! `inquest export`.

use super::EXIT_SUCCESS;
use super::error::CliError;
use super::storage::StorageOptions;
use super::token::{build_engine, explain};
use crate::http::export::Format;
use clap::Args;
use core_services::audit::{AuditAction, Entry, record};
use futures::{StreamExt, TryStreamExt, stream};
use ledger::id::Slug;
use ledger::model::event::Profile;
use ledger::model::publication::Appendix;
use ledger::replay::apply::fold;
use ledger_format::decode;
use sources::clock::Clock;
use std::fs::File;
use std::io::Write;
use std::path::PathBuf;
use store::bundle::{load_outline, read_all, stream_bundle};
use workflows::exports::require_internal;

const VERIFY_HINT: &str = "Run `inquest verify` to see what is missing.";

/// Export the post-mortem of an incident, or the whole incident as a bundle.
///
/// The formats md, html and tar contain the current post-mortem; the internal version lists open
/// points in an appendix. HTML embeds its charts, and tar contains Markdown with SVG files. The
/// json format is a bundle of all events, hashes and evidence, for `inquest import` and `inquest
/// verify`. It drops the names of accounts, but not those typed in texts. Safe while a server is
/// running.
///
/// The customer version has only the text that a person has accepted on the Post-mortem page. Until
/// then it is nearly empty, and a warning on standard error says so.
#[derive(Args)]
#[command(after_help = "\
Examples:
  inquest export lock-convoy --data ./inquest-data --format html > lock-convoy.html
  inquest export lock-convoy --data ./inquest-data --format json --out lock-convoy.json

Exit codes: 0 exported, 1 not exported; the reason is on standard error.")]
pub(super) struct Arguments {
    /// Incident slug, as in its URL
    slug: String,
    #[command(flatten)]
    storage: StorageOptions,
    /// Output format
    #[arg(long, value_enum, default_value = "md")]
    format: Format,
    /// File to write [default: standard output]
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Audience of the post-mortem; a bundle is only for the internal one
    #[arg(long, value_enum, default_value = "internal")]
    profile: Audience,
    /// Appendices of the internal version, separated by commas: timeline, hypotheses, findings,
    /// actions, note, evidence, uncited-evidence, open-points [default: findings, evidence,
    /// open-points]
    #[arg(long, value_name = "LIST", value_delimiter = ',', num_args = 0..=1)]
    appendices: Option<Vec<Appendix>>,
    /// Name shown as the exporter below the open points
    #[arg(long, value_name = "NAME")]
    by: Option<String>,
}

/// Mirrors [`Profile`], because `ledger` does not depend on clap.
#[derive(Clone, Copy, clap::ValueEnum)]
enum Audience {
    Internal,
    Management,
    Customer,
}

impl From<Audience> for Profile {
    fn from(profile: Audience) -> Self {
        match profile {
            Audience::Internal => Self::Internal,
            Audience::Management => Self::Management,
            Audience::Customer => Self::Customer,
        }
    }
}

pub(super) async fn run(arguments: Arguments) -> Result<u8, CliError> {
    let slug = Slug(arguments.slug);
    let context = format!("could not export {slug}");
    if arguments.format == Format::Json {
        require_internal(arguments.profile.into(), "the bundle")
            .map_err(|error| explain(&context, error))?;
    }
    let storage = arguments.storage.open(&context).await?;
    let (store, blobs) = (storage.ledgers(), storage.blobs());
    let Some(ledger) =
        store.find_ledger(&slug).await.map_err(|error| CliError::from_store(&context, &error))?
    else {
        let cause = format!("{} contains no such incident", arguments.storage.locate_quietly()?);
        return Err(CliError::with_cause(
            context,
            cause,
            "Check the slug: it follows /i/ in the incident's URL.",
        ));
    };
    let records =
        read_all(&*store, &ledger).await.map_err(|error| CliError::from_store(&context, &error))?;
    let state = fold(records.iter().map(decode));
    let engine = build_engine(&storage, &context).await?;
    let mut chunks = match arguments.format.for_document() {
        None => {
            let outline = load_outline(&*store, blobs.as_ref(), &ledger, &slug).await;
            let mut outline =
                outline.map_err(|error| CliError::new(&context, &error, VERIFY_HINT))?;
            let participants = engine.access.describe_participants(&ledger, &state).await;
            outline.participants = participants.map_err(|error| explain(&context, error))?;
            // Find a damaged body before an earlier export is overwritten.
            for body in &outline.bodies {
                blobs
                    .read(&ledger, &body.body)
                    .await
                    .map_err(|error| CliError::new(&context, &error, VERIFY_HINT))?;
            }
            stream_bundle(outline, blobs).map_ok(String::into_bytes).boxed()
        }
        Some(format) => {
            let profile = Profile::from(arguments.profile);
            let last = records.last().filter(|_| profile == Profile::Internal);
            let head = last.map_or_else(String::new, |last| hex::encode(last.hash));
            let unreadable = || {
                CliError::with_cause(
                    &context,
                    "its first event cannot be read",
                    "Run `inquest verify`.",
                )
            };
            let appendices = arguments.appendices.unwrap_or_else(Appendix::defaults);
            let report = engine.reports.build_report(&ledger, &state, profile, &appendices).await;
            let report = report.map_err(|_| unreadable())?;
            let exporter = arguments.by.as_deref().unwrap_or_default();
            let content = engine
                .reports
                .render_report(&ledger, &state, &report, format, exporter, &head)
                .await;
            let hint = "Check the evidence store, then run the command again.";
            let content = content.map_err(|error| CliError::new(&context, &error, hint))?;
            if let Some(warning) = report.find_export_warning(&state) {
                eprintln!("warning: {warning}");
            }
            stream::iter([Ok(content)]).boxed()
        }
    };
    let unwritable = |error: std::io::Error| {
        CliError::new(
            &context,
            &error,
            "Check the permissions of that file and the space left on its disk.",
        )
    };
    let mut out: Box<dyn Write + Send> = match &arguments.out {
        Some(file) => Box::new(File::create(file).map_err(unwritable)?),
        None => Box::new(std::io::stdout()),
    };
    let detail = match arguments.format.for_document() {
        Some(_) => format!("Post-mortem ({:?})", Profile::from(arguments.profile)),
        None => "Bundle".to_owned(),
    };
    let entry = Entry::from_command_line(AuditAction::Exported).incident(&ledger).detail(detail);
    record(&storage.people(), Clock::system().now(), entry).await;
    while let Some(chunk) =
        chunks.try_next().await.map_err(|error| CliError::new(&context, &error, VERIFY_HINT))?
    {
        out.write_all(&chunk).map_err(unwritable)?;
    }
    out.flush().map_err(unwritable)?;
    if arguments.format == Format::Json {
        eprintln!("note: a bundle has no account names, so an import numbers the participants");
    }
    storage.close().await;
    Ok(EXIT_SUCCESS)
}
