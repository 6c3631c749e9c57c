//! Computes and verifies the size and digests of a blob.

use super::{BlobError, BlobMetadata, BlobStore};
use futures::StreamExt;
use ledger::id::{BlobId, LedgerId};
use ledger::model::event::BlobRef;
use ring::digest::{Context, SHA256};

/// On processors without SHA instructions, `ring` is about twice as fast as `sha2`.
fn start_sha256(prefix: &[u8]) -> Context {
    let mut hash = Context::new(&SHA256);
    hash.update(prefix);
    hash
}

/// Measures a blob while it is written.
pub(super) struct Digests {
    salt: [u8; 32],
    plain: Context,
    salted: Context,
    size_bytes: u64,
}

impl Digests {
    pub fn new(salt: [u8; 32]) -> Self {
        Self { salt, plain: start_sha256(&[]), salted: start_sha256(&salt), size_bytes: 0 }
    }

    pub fn update(&mut self, bytes: &[u8]) {
        self.plain.update(bytes);
        self.salted.update(bytes);
        self.size_bytes += bytes.len() as u64;
    }

    pub fn finish(self, blob: BlobId, media_type: String, cut: bool) -> (BlobRef, BlobMetadata) {
        let (size_bytes, salt) = (self.size_bytes, hex::encode(self.salt));
        let [sha256, digest] = [self.plain, self.salted].map(|hash| hex::encode(hash.finish()));
        let raw = BlobRef { body: blob, digest, size_bytes, media_type: media_type.clone(), cut };
        (raw, BlobMetadata { sha256, size_bytes, media_type, cut, salt })
    }
}

/// Checks a blob while it is read.
pub(super) struct Verifier {
    blob: BlobId,
    hash: Context,
    bytes_read: u64,
    size_bytes: u64,
    digest: String,
}

impl Verifier {
    pub(crate) fn against_metadata(blob: &BlobId, metadata: &BlobMetadata) -> Self {
        let (size_bytes, digest) = (metadata.size_bytes, metadata.sha256.clone());
        Self { blob: blob.clone(), hash: start_sha256(&[]), bytes_read: 0, size_bytes, digest }
    }

    pub fn update(&mut self, chunk: &[u8]) {
        self.hash.update(chunk);
        self.bytes_read += chunk.len() as u64;
    }

    pub fn is_complete(&self) -> bool {
        self.bytes_read >= self.size_bytes
    }

    pub fn verify(&self) -> Result<(), BlobError> {
        let Self { size_bytes, bytes_read, .. } = self;
        if bytes_read != size_bytes {
            let what = format!("{size_bytes} bytes were written, {bytes_read} can be read");
            return Err(damaged(&self.blob, what));
        }
        if hex::encode(self.hash.clone().finish()) != self.digest {
            return Err(damaged(&self.blob, "its SHA-256 does not match"));
        }
        Ok(())
    }
}

/// Compares a stored blob with the size and salted digest in its event.
pub(super) async fn check(
    store: &(impl BlobStore + ?Sized),
    ledger: &LedgerId,
    raw: &BlobRef,
) -> Result<(), BlobError> {
    let BlobMetadata { salt, size_bytes, .. } = store.facts(ledger, &raw.body).await?;
    let salt = hex::decode(salt)
        .map_err(|error| damaged(&raw.body, format!("its salt cannot be read ({error})")))?;
    let mut hash = start_sha256(&salt);
    let mut chunks = store.stream(ledger, &raw.body).await?;
    while let Some(chunk) = chunks.next().await {
        hash.update(&chunk.map_err(|error| error.downcast().unwrap_or(BlobError::GivenUp))?);
    }
    if size_bytes != raw.size_bytes {
        let what =
            format!("the ledger records {} bytes, but {size_bytes} are stored", raw.size_bytes);
        return Err(damaged(&raw.body, what));
    }
    if hex::encode(hash.finish()) != raw.digest {
        return Err(damaged(&raw.body, "its digest does not match the ledger"));
    }
    Ok(())
}

pub(super) fn damaged(blob: &BlobId, what: impl Into<String>) -> BlobError {
    BlobError::Damaged { body: blob.clone(), what: what.into() }
}
