//! Streams large downloads in chunks. No thread is held while the client is slow.

use futures::StreamExt;
use futures::stream::{self, BoxStream};
use std::io::{self, Read};
use tokio::task::{JoinHandle, spawn_blocking};

/// A multiple of three, so that chunks can be encoded as base64 one by one.
pub const CHUNK_BYTES: usize = 3 * 64 * 1024;

/// Reads [`CHUNK_BYTES`], or fewer at the end of the input.
pub fn read_chunk(reader: &mut impl Read) -> io::Result<Vec<u8>> {
    let mut chunk = Vec::with_capacity(CHUNK_BYTES);
    reader.take(CHUNK_BYTES as u64).read_to_end(&mut chunk)?;
    Ok(chunk)
}

/// Calls `read` on a blocking thread for each chunk, until it fails or returns an empty one.
/// It stays one chunk ahead, so that unpacking and hashing overlap with the consumer's work.
pub fn stream_blocking(
    read: impl FnMut() -> io::Result<Vec<u8>> + Send + 'static,
) -> BoxStream<'static, io::Result<Vec<u8>>> {
    // Nothing starts before the stream is polled, because a caller may create it outside a runtime.
    let chunks = stream::iter([read]).flat_map(|read| {
        stream::try_unfold(start_reading(read), |reading| async move {
            let (chunk, read) = reading.await??;
            io::Result::Ok((!chunk.is_empty()).then(|| (chunk, start_reading(read))))
        })
    });
    chunks.fuse().boxed()
}

/// The task returns the next chunk, and `read` for the one after it.
fn start_reading<R>(mut read: R) -> JoinHandle<io::Result<(Vec<u8>, R)>>
where
    R: FnMut() -> io::Result<Vec<u8>> + Send + 'static,
{
    spawn_blocking(move || read().map(|chunk| (chunk, read)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_stream_reads_exactly_one_chunk_ahead() {
        let (sender, reads) = std::sync::mpsc::channel();
        let mut chunks = stream_blocking(move || {
            sender.send(()).unwrap();
            Ok(vec![7])
        });
        assert_eq!(chunks.next().await.unwrap().unwrap(), [7]);
        drop(chunks);
        assert_eq!(reads.iter().count(), 2);
    }
}
