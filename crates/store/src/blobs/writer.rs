//! Hands the content of a blob to the task that stores it.

use super::digests::Digests;
use super::{BlobError, BlobIdentity, BlobMetadata};
use crate::chunks::CHUNK_BYTES;
use ledger::model::event::BlobRef;
use tokio::sync::mpsc;
use tokio::task::JoinHandle;

const CHANNEL_CAPACITY: usize = 4;
pub(super) const ZSTD_LEVEL: i32 = 3;

/// A stored blob's reference and hex SHA-256.
pub(super) type Outcome = Result<(BlobRef, String), BlobError>;

/// Dropping the writer before [`finish`](Self::finish) discards the blob.
pub struct BlobWriter {
    sender: mpsc::Sender<Message>,
    /// The task's result, until it is awaited.
    outcome: Option<JoinHandle<Outcome>>,
}

pub(super) enum Message {
    Bytes(Vec<u8>),
    Finish { cut: bool },
}

impl BlobWriter {
    pub(super) fn start(
        spawn: impl FnOnce(mpsc::Receiver<Message>) -> JoinHandle<Outcome>,
    ) -> Self {
        let (sender, receiver) = mpsc::channel(CHANNEL_CAPACITY);
        Self { sender, outcome: Some(spawn(receiver)) }
    }

    /// Appends uncompressed bytes, waiting if the storage falls behind.
    pub async fn write(&mut self, bytes: &[u8]) -> Result<(), BlobError> {
        for piece in bytes.chunks(CHUNK_BYTES) {
            if self.sender.send(Message::Bytes(piece.to_vec())).await.is_err() {
                return Err(self.failure().await);
            }
        }
        Ok(())
    }

    /// Stores the blob and returns its reference and hex SHA-256. `cut` marks it as truncated.
    pub async fn finish(mut self, cut: bool) -> Result<(BlobRef, String), BlobError> {
        if self.sender.send(Message::Finish { cut }).await.is_err() {
            return Err(self.failure().await);
        }
        match self.outcome.take() {
            Some(outcome) => outcome.await.unwrap_or(Err(BlobError::GivenUp)),
            None => Err(BlobError::GivenUp),
        }
    }

    /// Returns the error that ended the task.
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

pub(super) struct WholeBlob {
    pub raw: BlobRef,
    pub metadata: BlobMetadata,
    pub content: Vec<u8>,
}

/// Collects a small blob in memory.
pub(super) async fn receive_whole(
    mut messages: mpsc::Receiver<Message>,
    media_type: String,
    max_bytes: usize,
) -> Result<WholeBlob, BlobError> {
    let mut content = Vec::new();
    let cut = loop {
        match messages.recv().await {
            Some(Message::Bytes(bytes)) if content.len() + bytes.len() <= max_bytes => {
                content.extend(bytes);
            }
            Some(Message::Finish { cut }) => break cut,
            // The writer was dropped, or has exceeded the size that it announced.
            _ => return Err(BlobError::GivenUp),
        }
    };
    let BlobIdentity { body: blob, salt } = BlobIdentity::generate()?;
    let mut digests = Digests::new(salt);
    digests.update(&content);
    let (raw, metadata) = digests.finish(blob, media_type, cut);
    Ok(WholeBlob { raw, metadata, content })
}
