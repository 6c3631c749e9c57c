//! Stores each blob as `<folder>/<ledger>/<id>.zst`, with its metadata in `<id>.json`.

use super::writer::io_error;
use super::{BlobError, BlobIdentity, BlobMetadata, BlobStore, BlobWriter, DEFAULT_LIMIT_BYTES};
use crate::chunks::{CHUNK_BYTES, read_chunk, stream_blocking};
use async_trait::async_trait;
use futures::stream::BoxStream;
use ledger::event::BodyRef;
use ledger::id::{BodyId, LedgerId};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use std::collections::HashSet;
use std::fs::{self, DirEntry, File};
use std::io::{self, BufReader, Read, Take};
use std::path::{Path, PathBuf};
use uuid::Uuid;
use zstd::stream::read::Decoder;

#[derive(Clone, Debug)]
pub struct FileBlobStore {
    folder: PathBuf,
    /// A UUIDv7 that sorts before the ID of every blob this process creates later.
    first: BodyId,
}

/// A blob's metadata file. Redaction deletes it too, because without the salt nobody can test
/// guesses against the ledger's digest.
#[derive(Serialize, Deserialize)]
pub(super) struct Sidecar {
    /// 32 random bytes, in hex.
    pub(super) salt: String,
    /// The hex SHA-256 of the uncompressed content.
    pub(super) sha256: String,
    /// The uncompressed size.
    pub(super) size_bytes: u64,
    pub(super) media_type: String,
    /// Whether the content was truncated.
    pub(super) cut: bool,
}

impl Sidecar {
    pub(super) fn to_bytes(&self) -> Vec<u8> {
        serde_json::json!(self).to_string().into_bytes()
    }
}

impl FileBlobStore {
    /// `folder` is created on the first write.
    pub fn new(folder: PathBuf) -> Self {
        Self { folder, first: new_id() }
    }

    fn ledger_path(&self, ledger: &LedgerId) -> Result<PathBuf, BlobError> {
        Ok(self.folder.join(path_part(&ledger.0)?))
    }

    /// Runs file I/O on a blocking thread.
    async fn work<T, W>(&self, ledger: &LedgerId, body: &BodyId, work: W) -> Result<T, BlobError>
    where
        T: Send + 'static,
        W: FnOnce(&BlobLocation) -> Result<T, BlobError> + Send + 'static,
    {
        path_part(&body.0)?;
        let stored = BlobLocation { folder: self.ledger_path(ledger)?, body: body.clone() };
        tokio::task::spawn_blocking(move || work(&stored)).await.unwrap_or(Err(BlobError::GivenUp))
    }
}

#[async_trait]
impl BlobStore for FileBlobStore {
    async fn begin(&self, ledger: &LedgerId, media_type: &str) -> Result<BlobWriter, BlobError> {
        let mut salt = [0; 32];
        getrandom::fill(&mut salt).map_err(BlobError::Random)?;
        Ok(BlobWriter::start(self.ledger_path(ledger)?, new_id(), media_type.to_owned(), salt))
    }

    async fn begin_known(
        &self,
        ledger: &LedgerId,
        known: BlobIdentity,
        media_type: &str,
    ) -> Result<BlobWriter, BlobError> {
        path_part(&known.body.0)?;
        Ok(BlobWriter::start(
            self.ledger_path(ledger)?,
            known.body,
            media_type.to_owned(),
            known.salt,
        ))
    }

    async fn read(&self, ledger: &LedgerId, body: &BodyId) -> Result<Vec<u8>, BlobError> {
        self.work(ledger, body, |stored| Ok(stored.read()?.1)).await
    }

    async fn stream(
        &self,
        ledger: &LedgerId,
        body: &BodyId,
    ) -> Result<BoxStream<'static, io::Result<Vec<u8>>>, BlobError> {
        let mut reader = self.work(ledger, body, BlobLocation::open).await?;
        Ok(stream_blocking(move || reader.next_chunk().map_err(io::Error::other)))
    }

    async fn facts(&self, ledger: &LedgerId, body: &BodyId) -> Result<BlobMetadata, BlobError> {
        let sidecar = self.work(ledger, body, BlobLocation::sidecar).await?;
        let Sidecar { salt, sha256, size_bytes, media_type, cut } = sidecar;
        Ok(BlobMetadata { sha256, size_bytes, media_type, cut, salt })
    }

    async fn check(&self, ledger: &LedgerId, raw: &BodyRef) -> Result<(), BlobError> {
        let (digest, size_bytes) = (raw.digest.clone(), raw.size_bytes);
        self.work(ledger, &raw.body, move |stored| stored.check(&digest, size_bytes)).await
    }

    async fn remove(&self, ledger: &LedgerId, body: &BodyId) -> Result<(), BlobError> {
        self.work(ledger, body, BlobLocation::remove).await
    }

    async fn sweep(&self, known: &HashSet<(LedgerId, BodyId)>) -> Result<u64, BlobError> {
        let (folder, first, known) = (self.folder.clone(), self.first.clone(), known.clone());
        tokio::task::spawn_blocking(move || sweep_folder(&folder, &first, &known))
            .await
            .unwrap_or(Err(BlobError::GivenUp))
    }
}

/// Unpacks a body and verifies it before returning its last chunk.
struct BlobReader {
    stored: BlobLocation,
    sidecar: Sidecar,
    decoder: Take<Decoder<'static, BufReader<File>>>,
    digest: Sha256,
    bytes_read: u64,
}

impl BlobReader {
    /// Returns an empty chunk at the end.
    fn next_chunk(&mut self) -> Result<Vec<u8>, BlobError> {
        let chunk = read_chunk(&mut self.decoder)
            .map_err(|error| self.stored.damaged(format!("it cannot be unpacked ({error})")))?;
        self.digest.update(&chunk);
        self.bytes_read += chunk.len() as u64;
        if chunk.len() < CHUNK_BYTES || self.bytes_read >= self.sidecar.size_bytes {
            self.verify()?;
        }
        Ok(chunk)
    }

    fn verify(&self) -> Result<(), BlobError> {
        if self.bytes_read != self.sidecar.size_bytes {
            return Err(self.stored.damaged(format!(
                "{} bytes were written, {} can be read",
                self.sidecar.size_bytes, self.bytes_read
            )));
        }
        if hex::encode(self.digest.clone().finalize()) != self.sidecar.sha256 {
            return Err(self.stored.damaged("its SHA-256 does not match".to_owned()));
        }
        Ok(())
    }
}

#[derive(Clone)]
struct BlobLocation {
    folder: PathBuf,
    body: BodyId,
}

impl BlobLocation {
    fn sidecar(&self) -> Result<Sidecar, BlobError> {
        let path = self.folder.join(format!("{}.json", self.body));
        let bytes = fs::read(&path).map_err(|error| self.unreadable(&path, error))?;
        serde_json::from_slice(&bytes)
            .map_err(|error| self.damaged(format!("its metadata cannot be read ({error})")))
    }

    fn open(&self) -> Result<BlobReader, BlobError> {
        let sidecar = self.sidecar()?;
        let path = self.folder.join(format!("{}.zst", self.body));
        let file = File::open(&path).map_err(|error| self.unreadable(&path, error))?;
        let decoder = Decoder::new(file).map_err(io_error("read", &path))?;
        // A corrupt or replaced file could decompress to any size.
        let decoder = decoder.take(sidecar.size_bytes.saturating_add(1));
        Ok(BlobReader {
            stored: self.clone(),
            sidecar,
            decoder,
            digest: Sha256::new(),
            bytes_read: 0,
        })
    }

    fn read(&self) -> Result<(Sidecar, Vec<u8>), BlobError> {
        let mut reader = self.open()?;
        let mut bytes = Vec::with_capacity(
            usize::try_from(reader.sidecar.size_bytes.min(DEFAULT_LIMIT_BYTES)).unwrap_or_default(),
        );
        loop {
            let chunk = reader.next_chunk()?;
            if chunk.is_empty() {
                return Ok((reader.sidecar, bytes));
            }
            bytes.extend_from_slice(&chunk);
        }
    }

    /// Deletes the content first, so that a crash leaves only metadata.
    fn remove(&self) -> Result<(), BlobError> {
        for extension in ["zst", "json"] {
            let path = self.folder.join(format!("{}.{extension}", self.body));
            match fs::remove_file(&path) {
                Err(error) if error.kind() != io::ErrorKind::NotFound => {
                    return Err(io_error("remove", &path)(error));
                }
                _ => {}
            }
        }
        Ok(())
    }

    fn check(&self, digest: &str, size_bytes: u64) -> Result<(), BlobError> {
        let (sidecar, bytes) = self.read()?;
        let salt = hex::decode(&sidecar.salt)
            .map_err(|error| self.damaged(format!("its salt cannot be read ({error})")))?;
        if bytes.len() as u64 != size_bytes {
            return Err(self.damaged(format!(
                "the ledger records {size_bytes} bytes, but {} are stored",
                bytes.len()
            )));
        }
        if hex::encode(Sha256::new_with_prefix(salt).chain_update(&bytes).finalize()) != digest {
            return Err(self.damaged("its digest does not match the ledger".to_owned()));
        }
        Ok(())
    }

    fn unreadable(&self, path: &Path, error: io::Error) -> BlobError {
        match error.kind() {
            io::ErrorKind::NotFound => BlobError::Missing { body: self.body.clone() },
            _ => io_error("read", path)(error),
        }
    }

    fn damaged(&self, what: String) -> BlobError {
        BlobError::Damaged { body: self.body.clone(), what }
    }
}

/// Validates an ID for use in a path. IDs can come from untrusted URLs.
fn path_part(id: &str) -> Result<&str, BlobError> {
    let is_valid = (1..=64).contains(&id.len())
        && id
            .bytes()
            .all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-');
    if is_valid { Ok(id) } else { Err(BlobError::NotAnId(id.chars().take(64).collect())) }
}

fn new_id() -> BodyId {
    BodyId(Uuid::now_v7().to_string())
}

fn sweep_folder(
    folder: &Path,
    first: &BodyId,
    known: &HashSet<(LedgerId, BodyId)>,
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
            let body = BodyId(name.split('.').next().unwrap_or_default().to_owned());
            if body < *first && !known.contains(&(ledger.clone(), body)) {
                fs::remove_file(&path).map_err(io_error("remove", &path))?;
                removed += 1;
            }
        }
    }
    Ok(removed)
}

/// A missing directory counts as empty.
fn list_entries(folder: &Path) -> Result<Vec<DirEntry>, BlobError> {
    match fs::read_dir(folder) {
        Ok(entries) => entries.collect::<Result<_, _>>().map_err(io_error("list", folder)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Vec::new()),
        Err(error) => Err(io_error("list", folder)(error)),
    }
}
