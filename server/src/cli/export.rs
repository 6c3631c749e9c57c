//! `inquest export`.

use super::DONE;
use super::problem::Problem;
use crate::http::export::{Format, document, written};
use clap::Args;
use engine::draw_all;
use engine::drawing::ChartRenderer;
use futures::{StreamExt, TryStreamExt, stream};
use ledger::apply::fold;
use ledger::event::Profile;
use ledger::id::Slug;
use ledger::post_mortem::Charts;
use ledger::record::decode;
use std::fs::File;
use std::io::Write;
use std::path::PathBuf;
use std::sync::Arc;
use store::blobs::{BlobStore, FileBlobStore};
use store::bundle::{load_outline, read_all, stream_bundle};
use store::{DataFolder, Ledgers, SqliteStore};

const VERIFY_HINT: &str = "Run `inquest verify` to see what is missing.";

/// Export the post-mortem of an incident, or the whole incident as a bundle.
///
/// Markdown (md) and HTML are the post-mortem as it reads now; the internal version lists open points in an appendix. HTML holds its charts; tar is the
/// Markdown with its charts as SVG files. JSON is the bundle: the ledger with
/// its hashes and every body of evidence, for `inquest import` and `inquest verify` elsewhere. Works beside a running server.
#[derive(Args)]
#[command(after_help = "\
Examples:
  inquest export lock-convoy --data ./inquest-data --format html > lock-convoy.html
  inquest export lock-convoy --data ./inquest-data --format json --out lock-convoy.json

Exit codes: 0 exported, 1 not exported; the reason is on standard error.")]
pub(super) struct Arguments {
    /// Incident, as in its address
    slug: String,
    /// Data folder
    #[arg(long, value_name = "DIR")]
    data: PathBuf,
    /// What to write
    #[arg(long, value_enum, default_value = "md")]
    format: Format,
    /// File to write; standard output unless given
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// For whom: everything, two pages for those who decide, or what those need who were hurt
    #[arg(long, value_enum, default_value = "internal")]
    profile: For,
    /// Whose name stands over the open points
    #[arg(long, value_name = "NAME", default_value = "the command line")]
    by: String,
}

/// The profiles, as the command line calls them.
#[derive(Clone, Copy, clap::ValueEnum)]
enum For {
    Internal,
    Management,
    Customer,
}

impl From<For> for Profile {
    fn from(profile: For) -> Self {
        match profile {
            For::Internal => Self::Internal,
            For::Management => Self::Management,
            For::Customer => Self::Customer,
        }
    }
}

pub(super) async fn run(arguments: Arguments) -> Result<u8, Problem> {
    let slug = Slug(arguments.slug);
    let what = format!("could not export {slug}");
    let folder = DataFolder::existing(&arguments.data).map_err(|error| Problem::of_data(&what, &error))?;
    let store = SqliteStore::open(&folder).await.map_err(|error| Problem::of_data(&what, &error))?;
    let Some(ledger) = store.find_ledger(&slug).await.map_err(|error| Problem::of_data(&what, &error))? else {
        let why = format!("{} holds no such incident", arguments.data.display());
        return Err(Problem::because(what, why, "Look at its address: it is the last part of the incident's own."));
    };
    let mut chunks = match arguments.format {
        Format::Json => {
            let bodies = Arc::new(FileBlobStore::new(folder.bodies()));
            let records = read_all(&store, &ledger).await.map_err(|error| Problem::of_data(&what, &error))?;
            let open = fold(records.iter().map(decode)).incident.is_none_or(|incident| incident.closed.is_none());
            let outline = load_outline(&store, bodies.as_ref(), &ledger, &slug, open).await;
            let outline = outline.map_err(|error| Problem::new(&what, &error, VERIFY_HINT))?;
            // Find a damaged body before an earlier export is overwritten.
            for body in &outline.bodies {
                bodies.read(&ledger, &body.body).await.map_err(|error| Problem::new(&what, &error, VERIFY_HINT))?;
            }
            stream_bundle(outline, bodies).map_ok(String::into_bytes).boxed()
        }
        format => {
            let records = read_all(&store, &ledger).await.map_err(|error| Problem::of_data(&what, &error))?;
            let head = records.last().map_or_else(String::new, |last| hex::encode(last.hash));
            let state = fold(records.iter().map(decode));
            let unread = || Problem::because(&what, "its opening cannot be read", "Run `inquest verify`.");
            let document = document(&state, arguments.profile.into()).ok_or_else(unread)?;
            let charts = if format.has_charts() {
                draw_all(&ChartRenderer::default(), &FileBlobStore::new(folder.bodies()), &ledger, &state, &document).await
            } else {
                Charts::new()
            };
            stream::iter([Ok(written(format, &document, &arguments.by, &head, &charts).ok_or_else(unread)?)]).boxed()
        }
    };
    store.close().await;
    let unwritable = |error: std::io::Error| Problem::new(&what, &error, "Check the rights on that file and the space left on its disk.");
    let mut out: Box<dyn Write + Send> = match &arguments.out {
        Some(file) => Box::new(File::create(file).map_err(unwritable)?),
        None => Box::new(std::io::stdout()),
    };
    while let Some(chunk) = chunks.try_next().await.map_err(|error| Problem::new(&what, &error, VERIFY_HINT))? {
        out.write_all(&chunk).map_err(unwritable)?;
    }
    out.flush().map_err(unwritable)?;
    Ok(DONE)
}
