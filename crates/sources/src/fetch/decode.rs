//! Decompresses a response whose `Content-Encoding` header was lost on the way.

use flate2::read::{MultiGzDecoder, ZlibDecoder};
use std::io::Read;

const BROTLI_BUFFER_BYTES: usize = 8_192;

/// Returns at most `limit_bytes + 1` bytes, or `None` if the body is not validly compressed.
pub(super) fn decompress(body: &[u8], limit_bytes: u64) -> Option<Vec<u8>> {
    let decoder: Box<dyn Read + '_> = match body {
        [0x1f, 0x8b, ..] => Box::new(MultiGzDecoder::new(body)),
        [0x28, 0xb5, 0x2f, 0xfd, ..] => Box::new(zstd::Decoder::with_buffer(body).ok()?),
        [0x78, 0x01 | 0x5e | 0x9c | 0xda, ..] => Box::new(ZlibDecoder::new(body)),
        // Brotli has no signature.
        _ => Box::new(brotli_decompressor::Decompressor::new(body, BROTLI_BUFFER_BYTES)),
    };
    let mut decoded = Vec::new();
    decoder.take(limit_bytes.saturating_add(1)).read_to_end(&mut decoded).ok()?;
    (!decoded.is_empty()).then_some(decoded)
}

/// A quick test that lets ordinary responses skip the decoders.
pub(super) fn starts_as_text(body: &[u8]) -> bool {
    body.iter().take(16).all(|byte| byte.is_ascii_graphic() || byte.is_ascii_whitespace())
}
