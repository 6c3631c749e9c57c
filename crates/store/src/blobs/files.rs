//! Stores each blob as `<folder>/<ledger>/<id>.zst`, with its metadata in `<id>.json`.

mod write;

use super::digests::{Verifier, damaged};
use super::{
    BlobError, BlobIdentity, BlobMetadata, BlobStore, BlobWriter, DEFAULT_LIMIT_BYTES, check_id,
    io_error, new_id, run_blocking,
};
use crate::chunks::{CHUNK_BYTES, read_chunk, stream_blocking};
use async_trait::async_trait;
use futures::stream::BoxStream;
use ledger::id::{BlobId, LedgerId};
use std::collections::{HashMap, HashSet};
use std::fs::{self, DirEntry, File};
use std::io::{self, BufReader, Read, Take};
use std::path::{Path, PathBuf};
use std::time::{Duration, UNIX_EPOCH};
use uuid::Uuid;
use zstd::stream::read::Decoder;

#[derive(Clone, Debug)]
pub struct FileBlobStore {
    folder: PathBuf,
    /// A UUIDv7 that sorts before the ID of every blob this process creates later.
    pub(super) first: BlobId,
}

impl FileBlobStore {
    /// `folder` is created on the first write.
    pub fn new(folder: PathBuf) -> Self {
        Self { folder, first: new_id() }
    }

    fn ledger_path(&self, ledger: &LedgerId) -> Result<PathBuf, BlobError> {
        Ok(self.folder.join(check_id(&ledger.0)?))
    }

    /// Runs file I/O on a blocking thread.
    async fn work<T, W>(&self, ledger: &LedgerId, blob: &BlobId, work: W) -> Result<T, BlobError>
    where
        T: Send + 'static,
        W: FnOnce(&BlobLocation) -> Result<T, BlobError> + Send + 'static,
    {
        check_id(&blob.0)?;
        let stored = BlobLocation { folder: self.ledger_path(ledger)?, blob: blob.clone() };
        run_blocking(move || work(&stored)).await
    }
}

#[async_trait]
impl BlobStore for FileBlobStore {
    async fn begin(&self, ledger: &LedgerId, media_type: &str) -> Result<BlobWriter, BlobError> {
        self.begin_known(ledger, BlobIdentity::generate()?, media_type).await
    }

    async fn begin_known(
        &self,
        ledger: &LedgerId,
        known: BlobIdentity,
        media_type: &str,
    ) -> Result<BlobWriter, BlobError> {
        check_id(&known.body.0)?;
        let (folder, media_type) = (self.ledger_path(ledger)?, media_type.to_owned());
        Ok(BlobWriter::start(|messages| {
            tokio::task::spawn_blocking(move || {
                write::write_blob(&folder, known, media_type, messages)
            })
        }))
    }

    async fn read(&self, ledger: &LedgerId, blob: &BlobId) -> Result<Vec<u8>, BlobError> {
        self.work(ledger, blob, BlobLocation::read).await
    }

    async fn stream(
        &self,
        ledger: &LedgerId,
        blob: &BlobId,
    ) -> Result<BoxStream<'static, io::Result<Vec<u8>>>, BlobError> {
        let mut reader = self.work(ledger, blob, BlobLocation::open).await?;
        Ok(stream_blocking(move || reader.next_chunk().map_err(io::Error::other)))
    }

    async fn facts(&self, ledger: &LedgerId, blob: &BlobId) -> Result<BlobMetadata, BlobError> {
        self.work(ledger, blob, BlobLocation::read_metadata).await
    }

    async fn remove(&self, ledger: &LedgerId, blob: &BlobId) -> Result<(), BlobError> {
        self.work(ledger, blob, BlobLocation::remove).await
    }

    async fn remove_all(&self, ledger: &LedgerId) -> Result<(), BlobError> {
        let path = self.ledger_path(ledger)?;
        run_blocking(move || match fs::remove_dir_all(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            removed => removed.map_err(io_error("remove", &path)),
        })
        .await
    }

    async fn list_finished(&self, ledger: &LedgerId) -> Result<Vec<BlobId>, BlobError> {
        let folder = self.ledger_path(ledger)?;
        let entries = run_blocking(move || list_entries(&folder)).await?;
        let to_id = |entry: &DirEntry| {
            Some(BlobId(entry.file_name().to_str()?.strip_suffix(".zst")?.to_owned()))
        };
        Ok(entries.iter().filter_map(to_id).collect())
    }

    async fn measure(&self) -> Result<HashMap<LedgerId, u64>, BlobError> {
        let folder = self.folder.clone();
        run_blocking(move || measure_folder(&folder)).await
    }

    async fn sweep(&self, known: &HashSet<(LedgerId, BlobId)>) -> Result<u64, BlobError> {
        let (folder, first, known) = (self.folder.clone(), self.first.clone(), known.clone());
        run_blocking(move || sweep_folder(&folder, &first, &known)).await
    }
}

/// Unpacks a blob and verifies it before returning its last chunk.
struct BlobReader {
    blob: BlobId,
    size_bytes: u64,
    decoder: Take<Decoder<'static, BufReader<File>>>,
    verifier: Verifier,
}

impl BlobReader {
    /// Returns an empty chunk at the end.
    fn next_chunk(&mut self) -> Result<Vec<u8>, BlobError> {
        let chunk = read_chunk(&mut self.decoder)
            .map_err(|error| damaged(&self.blob, format!("it cannot be unpacked ({error})")))?;
        self.verifier.update(&chunk);
        if chunk.len() < CHUNK_BYTES || self.verifier.is_complete() {
            self.verifier.verify()?;
        }
        Ok(chunk)
    }
}

#[derive(Clone)]
struct BlobLocation {
    folder: PathBuf,
    blob: BlobId,
}

impl BlobLocation {
    fn read_metadata(&self) -> Result<BlobMetadata, BlobError> {
        let path = self.folder.join(format!("{}.json", self.blob));
        let bytes = fs::read(&path).map_err(|error| self.unreadable(&path, error))?;
        BlobMetadata::from_json(&self.blob, &bytes)
    }

    fn open(&self) -> Result<BlobReader, BlobError> {
        let metadata = self.read_metadata()?;
        let path = self.folder.join(format!("{}.zst", self.blob));
        let file = File::open(&path).map_err(|error| self.unreadable(&path, error))?;
        let decoder = Decoder::new(file).map_err(io_error("read", &path))?;
        // A corrupt or replaced file could decompress to any size.
        let decoder = decoder.take(metadata.size_bytes.saturating_add(1));
        let verifier = Verifier::against_metadata(&self.blob, &metadata);
        Ok(BlobReader {
            blob: self.blob.clone(),
            size_bytes: metadata.size_bytes,
            decoder,
            verifier,
        })
    }

    fn read(&self) -> Result<Vec<u8>, BlobError> {
        let mut reader = self.open()?;
        let mut bytes = Vec::with_capacity(
            usize::try_from(reader.size_bytes.min(DEFAULT_LIMIT_BYTES)).unwrap_or_default(),
        );
        loop {
            let chunk = reader.next_chunk()?;
            if chunk.is_empty() {
                return Ok(bytes);
            }
            bytes.extend_from_slice(&chunk);
        }
    }

    /// Deletes the content first, so that a crash leaves only metadata.
    fn remove(&self) -> Result<(), BlobError> {
        for extension in ["zst", "json"] {
            let path = self.folder.join(format!("{}.{extension}", self.blob));
            match fs::remove_file(&path) {
                Err(error) if error.kind() != io::ErrorKind::NotFound => {
                    return Err(io_error("remove", &path)(error));
                }
                _ => {}
            }
        }
        Ok(())
    }

    fn unreadable(&self, path: &Path, error: io::Error) -> BlobError {
        match error.kind() {
            io::ErrorKind::NotFound => BlobError::Missing { body: self.blob.clone() },
            _ => io_error("read", path)(error),
        }
    }
}

fn measure_folder(folder: &Path) -> Result<HashMap<LedgerId, u64>, BlobError> {
    let mut sizes = HashMap::new();
    for entry in list_entries(folder)?.iter().filter(|entry| entry.path().is_dir()) {
        let files = list_entries(&entry.path())?;
        // A file may have been removed since it was listed.
        let bytes = files.iter().filter_map(|file| Some(file.metadata().ok()?.len())).sum::<u64>();
        sizes.insert(LedgerId(entry.file_name().to_string_lossy().into_owned()), bytes);
    }
    Ok(sizes)
}

fn sweep_folder(
    folder: &Path,
    first: &BlobId,
    known: &HashSet<(LedgerId, BlobId)>,
) -> Result<u64, BlobError> {
    let mut removed = 0;
    for ledger_folder in list_entries(folder)? {
        let ledger = LedgerId(ledger_folder.file_name().to_string_lossy().into_owned());
        if !ledger_folder.path().is_dir() {
            continue;
        }
        for file in list_entries(&ledger_folder.path())? {
            let path = file.path();
            let name = file.file_name().to_string_lossy().into_owned();
            let blob = BlobId(name.split('.').next().unwrap_or_default().to_owned());
            if blob < *first
                && !known.contains(&(ledger.clone(), blob))
                && is_written_before(&file, first) == Some(true)
            {
                fs::remove_file(&path).map_err(io_error("remove", &path))?;
                removed += 1;
            }
        }
    }
    Ok(removed)
}

/// An import writes blobs under their old IDs, so only the file shows that they are recent.
fn is_written_before(file: &DirEntry, id: &BlobId) -> Option<bool> {
    let (seconds, nanos) = Uuid::parse_str(&id.0).ok()?.get_timestamp()?.to_unix();
    let written = file.metadata().ok()?.modified().ok()?.duration_since(UNIX_EPOCH).ok()?;
    Some(written.as_millis() <= Duration::new(seconds, nanos).as_millis())
}

/// A missing directory counts as empty.
fn list_entries(folder: &Path) -> Result<Vec<DirEntry>, BlobError> {
    match fs::read_dir(folder) {
        Ok(entries) => entries.collect::<Result<_, _>>().map_err(io_error("list", folder)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Vec::new()),
        Err(error) => Err(io_error("list", folder)(error)),
    }
}
