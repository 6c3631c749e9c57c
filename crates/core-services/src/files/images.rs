//! Recognizes the image formats that pages and exports show. SVG is not among them, because it can
//! contain scripts.

/// The length of the longest signature, which is WebP's.
pub(crate) const SIGNATURE_BYTES: usize = 12;

/// Returns the media type of the image that starts with `head`, or `None` for any other file.
pub fn detect_image_type(head: &[u8]) -> Option<&'static str> {
    if head.starts_with(b"\x89PNG\r\n\x1a\n") {
        Some("image/png")
    } else if head.starts_with(b"\xff\xd8\xff") {
        Some("image/jpeg")
    } else if head.starts_with(b"RIFF") && head.get(8..SIGNATURE_BYTES) == Some(b"WEBP") {
        Some("image/webp")
    } else if head.starts_with(b"GIF87a") || head.starts_with(b"GIF89a") {
        Some("image/gif")
    } else {
        None
    }
}
