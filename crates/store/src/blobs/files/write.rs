//! Writes a blob to a temporary file, renames it, and syncs it along with its directory.

use crate::blobs::digests::Digests;
use crate::blobs::writer::{Message, Outcome, ZSTD_LEVEL};
use crate::blobs::{BlobError, BlobIdentity, io_error};
use ledger::id::BlobId;
use std::fs::File;
use std::io::{self, Write};
use std::panic::resume_unwind;
use std::path::{Path, PathBuf};
use std::thread;
use tempfile::NamedTempFile;
use tokio::sync::mpsc;
use zstd::stream::write::Encoder;

/// Blobs up to this size are compressed in one step.
const BUFFER_BYTES: usize = 256 * 1024;

pub(super) fn write_blob(
    folder: &Path,
    BlobIdentity { body: blob, salt }: BlobIdentity,
    media_type: String,
    mut receiver: mpsc::Receiver<Message>,
) -> Outcome {
    create_durably(folder)?;
    let mut encoder = Compressor::new(create_temp_file(&blob, folder)?)
        .map_err(io_error("compress into", folder))?;
    let mut digests = Digests::new(salt);
    let cut = loop {
        match receiver.blocking_recv() {
            Some(Message::Bytes(bytes)) => {
                digests.update(&bytes);
                encoder.write(&bytes).map_err(io_error("write a blob into", folder))?;
            }
            Some(Message::Finish { cut }) => break cut,
            // The writer was dropped. Returning deletes the temporary file.
            None => return Err(BlobError::GivenUp),
        }
    };
    let finished = encoder.finish().map_err(io_error("write a blob into", folder))?;
    let (raw, metadata) = digests.finish(blob.clone(), media_type, cut);
    let mut sidecar_file = create_temp_file(&blob, folder)?;
    sidecar_file
        .write_all(metadata.to_json().as_bytes())
        .map_err(io_error("write metadata in", folder))?;
    // Rename the sidecar first, so that a visible blob is always readable.
    let path = |extension| folder.join(format!("{blob}.{extension}"));
    publish([(sidecar_file, path("json")), (finished, path("zst"))], folder)?;
    Ok((raw, metadata.sha256))
}

/// Holds input back, because Zstandard sets up megabytes of tables unless it knows that the input
/// is small.
struct Compressor {
    encoder: Encoder<'static, NamedTempFile>,
    /// `None` once the input has outgrown it.
    buffer: Option<Vec<u8>>,
}

impl Compressor {
    fn new(file: NamedTempFile) -> io::Result<Self> {
        Ok(Self { encoder: Encoder::new(file, ZSTD_LEVEL)?, buffer: Some(Vec::new()) })
    }

    fn write(&mut self, bytes: &[u8]) -> io::Result<()> {
        if let Some(full) = self.buffer.take_if(|held| held.len() + bytes.len() > BUFFER_BYTES) {
            self.encoder.write_all(&full)?;
        }
        match &mut self.buffer {
            Some(buffer) => buffer.write_all(bytes),
            None => self.encoder.write_all(bytes),
        }
    }

    fn finish(mut self) -> io::Result<NamedTempFile> {
        if let Some(whole) = self.buffer {
            self.encoder.set_pledged_src_size(Some(whole.len() as u64))?;
            self.encoder.write_all(&whole)?;
        }
        self.encoder.finish()
    }
}

/// The name starts with the blob's ID, which the sweep relies on.
fn create_temp_file(blob: &BlobId, folder: &Path) -> Result<NamedTempFile, BlobError> {
    tempfile::Builder::new()
        .prefix(&format!("{blob}."))
        .suffix(".tmp")
        .tempfile_in(folder)
        .map_err(io_error("create a file in", folder))
}

/// Renames the files, then syncs them together with their folder.
///
/// A crash in between can leave an incomplete blob, but no event refers to it yet.
fn publish(files: [(NamedTempFile, PathBuf); 2], folder: &Path) -> Result<(), BlobError> {
    let mut renamed = Vec::new();
    for (file, path) in files {
        // An event may refer to the file that this one replaces.
        if path.exists() {
            file.as_file().sync_all().map_err(io_error("sync", &path))?;
        }
        let persisted = file.persist(&path).map_err(|error| error.error);
        renamed.push(persisted.map_err(io_error("rename a file to", &path))?);
    }
    sync_concurrently(&renamed, folder).map_err(io_error("sync a blob in", folder))
}

/// Concurrent syncs can share one journal commit and one flush of the disk's cache.
fn sync_concurrently(files: &[File], folder: &Path) -> io::Result<()> {
    thread::scope(|scope| {
        let mut syncs = Vec::new();
        for file in files {
            syncs.push(thread::Builder::new().spawn_scoped(scope, move || file.sync_all())?);
        }
        File::open(folder)?.sync_all()?;
        syncs
            .into_iter()
            .try_for_each(|sync| sync.join().unwrap_or_else(|panic| resume_unwind(panic)))
    })
}

/// Also syncs the parent, or a crash could lose the directory with its blobs.
fn create_durably(folder: &Path) -> Result<(), BlobError> {
    if folder.is_dir() {
        return Ok(());
    }
    std::fs::create_dir_all(folder).map_err(io_error("create the folder", folder))?;
    folder.parent().map_or(Ok(()), sync_directory)
}

fn sync_directory(folder: &Path) -> Result<(), BlobError> {
    File::open(folder).and_then(|opened| opened.sync_all()).map_err(io_error("sync", folder))
}
