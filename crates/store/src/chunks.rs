//! Streams large downloads in chunks. No thread is held while the client is slow.

use futures::StreamExt;
use futures::stream::{self, BoxStream};
use std::io::{self, Read};

/// A multiple of three, so that chunks can be encoded as base64 one by one.
pub const CHUNK_BYTES: usize = 3 * 64 * 1024;

/// Reads [`CHUNK_BYTES`], or fewer at the end of the input.
pub fn read_chunk(reader: &mut impl Read) -> io::Result<Vec<u8>> {
    let mut chunk = Vec::with_capacity(CHUNK_BYTES);
    reader.take(CHUNK_BYTES as u64).read_to_end(&mut chunk)?;
    Ok(chunk)
}

/// Calls `read` on a blocking thread for each chunk, until it fails or returns an empty one.
pub fn stream_blocking(
    read: impl FnMut() -> io::Result<Vec<u8>> + Send + 'static,
) -> BoxStream<'static, io::Result<Vec<u8>>> {
    let chunks = stream::try_unfold(read, |mut read| async move {
        let (chunk, read) =
            tokio::task::spawn_blocking(move || read().map(|chunk| (chunk, read))).await??;
        Ok((!chunk.is_empty()).then_some((chunk, read)))
    });
    chunks.fuse().boxed()
}
