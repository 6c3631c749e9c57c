//! Compresses and writes a blob on a blocking thread.

use super::BlobError;
use super::files::Sidecar;
use ledger::event::BodyRef;
use ledger::id::BodyId;
use sha2::{Digest, Sha256};
use std::fs::File;
use std::io::{self, Write};
use std::panic::resume_unwind;
use std::path::{Path, PathBuf};
use std::thread;
use tempfile::NamedTempFile;
use tokio::sync::mpsc;
use tokio::task::JoinHandle;
use zstd::stream::write::Encoder;

const CHANNEL_CAPACITY: usize = 4;
const ZSTD_LEVEL: i32 = 3;
/// Blobs up to this size are compressed in one step.
const BUFFER_BYTES: usize = 256 * 1024;

/// Dropping the writer before [`finish`](Self::finish) discards the blob.
pub struct BlobWriter {
    sender: mpsc::Sender<Message>,
    /// The thread's result, until it is awaited.
    outcome: Option<JoinHandle<Result<(BodyRef, String), BlobError>>>,
}

enum Message {
    Bytes(Vec<u8>),
    Finish { cut: bool },
}

impl BlobWriter {
    pub(super) fn start(folder: PathBuf, body: BodyId, media_type: String, salt: [u8; 32]) -> Self {
        let (sender, receiver) = mpsc::channel(CHANNEL_CAPACITY);
        let outcome = tokio::task::spawn_blocking(move || {
            write_blob(&folder, body, media_type, salt, receiver)
        });
        Self { sender, outcome: Some(outcome) }
    }

    /// Appends uncompressed bytes, waiting if the disk falls behind.
    pub async fn write(&mut self, bytes: &[u8]) -> Result<(), BlobError> {
        match self.sender.send(Message::Bytes(bytes.to_vec())).await {
            Ok(()) => Ok(()),
            Err(_) => Err(self.failure().await),
        }
    }

    /// Makes the blob durable and returns its reference and hex SHA-256. `cut` marks it as
    /// truncated.
    pub async fn finish(mut self, cut: bool) -> Result<(BodyRef, String), BlobError> {
        if self.sender.send(Message::Finish { cut }).await.is_err() {
            return Err(self.failure().await);
        }
        match self.outcome.take() {
            Some(outcome) => outcome.await.unwrap_or(Err(BlobError::GivenUp)),
            None => Err(BlobError::GivenUp),
        }
    }

    /// Returns the error that ended the thread.
    async fn failure(&mut self) -> BlobError {
        match self.outcome.take() {
            Some(outcome) => match outcome.await {
                Ok(Err(error)) => error,
                Ok(Ok(_)) | Err(_) => BlobError::GivenUp,
            },
            None => BlobError::GivenUp,
        }
    }
}

fn write_blob(
    folder: &Path,
    body: BodyId,
    media_type: String,
    salt: [u8; 32],
    mut receiver: mpsc::Receiver<Message>,
) -> Result<(BodyRef, String), BlobError> {
    create_durably(folder)?;
    let mut encoder = Compressor::new(create_temp_file(&body, folder)?)
        .map_err(io_error("compress into", folder))?;
    let mut plain = Sha256::new();
    let mut salted = Sha256::new_with_prefix(salt);
    let mut size_bytes: u64 = 0;
    let cut = loop {
        match receiver.blocking_recv() {
            Some(Message::Bytes(bytes)) => {
                plain.update(&bytes);
                salted.update(&bytes);
                size_bytes += bytes.len() as u64;
                encoder.write(&bytes).map_err(io_error("write a body into", folder))?;
            }
            Some(Message::Finish { cut }) => break cut,
            // The writer was dropped. Returning deletes the temporary file.
            None => return Err(BlobError::GivenUp),
        }
    };
    let finished = encoder.finish().map_err(io_error("write a body into", folder))?;
    let sha256 = hex::encode(plain.finalize());
    let sidecar = Sidecar {
        salt: hex::encode(salt),
        sha256: sha256.clone(),
        size_bytes,
        media_type: media_type.clone(),
        cut,
    };
    let mut sidecar_file = create_temp_file(&body, folder)?;
    sidecar_file.write_all(&sidecar.to_bytes()).map_err(io_error("write metadata in", folder))?;
    // Rename the sidecar first, so that a visible blob is always readable.
    let path = |extension| folder.join(format!("{body}.{extension}"));
    publish([(sidecar_file, path("json")), (finished, path("zst"))], folder)?;
    let raw = BodyRef { body, digest: hex::encode(salted.finalize()), size_bytes, media_type, cut };
    Ok((raw, sha256))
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
fn create_temp_file(body: &BodyId, folder: &Path) -> Result<NamedTempFile, BlobError> {
    tempfile::Builder::new()
        .prefix(&format!("{body}."))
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
    sync_concurrently(&renamed, folder).map_err(io_error("sync a body in", folder))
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

pub(super) fn io_error(
    attempted: &'static str,
    path: &Path,
) -> impl FnOnce(io::Error) -> BlobError {
    move |source| BlobError::Io { attempted, path: path.to_owned(), source }
}
