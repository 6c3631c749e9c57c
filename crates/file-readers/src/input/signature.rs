//! Recognizes files that hold their content in another form than text, and says what to add instead.
//!
//! Only signatures that contain a byte which text lacks are trusted. Many others, such as `BM` or
//! `MZ`, can also begin a log.

use infer::archive::{is_bz2, is_msi, is_pdf, is_rar, is_tar, is_xz, is_zip, is_zst};
use infer::doc::{is_docx, is_pptx, is_xlsx};
use infer::odf::{is_odp, is_ods, is_odt};

/// Precedes each file of a ZIP archive.
const ZIP_ENTRY: &[u8] = b"PK\x03\x04";
const ZIP_NAME_OFFSET: usize = 30;
/// The parts that Office files of every kind have.
const SHARED_OFFICE_PARTS: [&[u8]; 4] =
    [b"[Content_Types].xml", b"_rels/", b"docProps/", b"customXml/"];
/// The end of the link name, just before tar's signature. Without it, `mustard` could match.
const TAR_ZERO_OFFSET: usize = 256;
/// Fits the signatures of PDF, bzip2 and RAR, but not a `%PDF` that is quoted in a line.
const PACKED_SIGNATURE_BYTES: usize = 8;

/// Whether text lacks this byte. It does have white space, escapes, bells and backspaces.
pub fn is_binary_byte(byte: u8) -> bool {
    matches!(byte, 0..=6 | 14..=26 | 28..=31 | 0xff)
}

/// Returns the advice for a workbook, document or archive that begins with `head`.
pub(super) fn advise(head: &[u8]) -> Option<String> {
    let unpack = |name: &str| format!("This is {name} archive. Unpack it and add its files.");
    if is_zip(head) {
        Some(advise_on_document(head).map_or_else(|| unpack("a ZIP"), str::to_owned))
    } else if is_msi(head) {
        // Excel and Word share this container with installers, and its start does not tell them apart.
        let advice = "This looks like an Office file that is in an older format or has a password. \
            If it is a workbook, save it as CSV and add that file. Save a document as plain text.";
        Some(advice.to_owned())
    } else if is_tar(head) && head.get(TAR_ZERO_OFFSET) == Some(&0) {
        Some(unpack("a tar"))
    } else if is_zst(head) {
        Some(unpack("a Zstandard"))
    } else {
        is_xz(head).then(|| unpack("an xz"))
    }
}

fn advise_on_document(zip: &[u8]) -> Option<&'static str> {
    // `infer` misses a file with many shared parts at its start, so it gets the first other part.
    let mut entries = memchr::memmem::find_iter(zip, ZIP_ENTRY).filter_map(|at| zip.get(at..));
    let entry = entries.find(|entry| {
        let name = entry.get(ZIP_NAME_OFFSET..).unwrap_or_default();
        !SHARED_OFFICE_PARTS.iter().any(|part| name.starts_with(part))
    })?;
    if is_xlsx(entry) || is_ods(entry) {
        return Some("This is a workbook. Save it as CSV, one file for each sheet, and add those.");
    }
    (is_docx(entry) || is_pptx(entry) || is_odt(entry) || is_odp(entry))
        .then_some("This is a document or presentation. Save its text as plain text, and add that.")
}

/// Whether a file is in a format that can pass for text although its content is packed.
pub(super) fn is_packed(head: &[u8]) -> bool {
    let start = head.get(..PACKED_SIGNATURE_BYTES).unwrap_or(head);
    is_pdf(start) || is_bz2(start) || is_rar(start)
}
