//! Recognizes the image formats that pages and exports show. SVG is not among them, because it can
//! contain scripts.

use file_readers::input::is_binary_byte;

const SHOWN_TYPES: [&str; 4] = ["image/png", "image/jpeg", "image/webp", "image/gif"];
/// The length of GIF's header. In each format, this many bytes include one that text lacks.
pub(crate) const SIGNATURE_BYTES: usize = 13;

/// Returns the media type of the image that starts with `head`, or `None` for any other file.
pub fn detect_image_type(head: &[u8]) -> Option<&'static str> {
    // `infer` would take any text that begins with "GIF" for an image.
    let is_binary = head.iter().copied().take(SIGNATURE_BYTES).any(is_binary_byte);
    SHOWN_TYPES.into_iter().find(|media_type| is_binary && infer::is_mime(head, media_type))
}
