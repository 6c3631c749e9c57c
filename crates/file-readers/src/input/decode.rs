//! Turns bytes into chunks of UTF-8 with plain line ends and spaces, and without colour codes.
//!
//! Stored citations depend on how lines are counted: from the first that is not blank, and by line
//! feeds if the file has any.

use super::signature::{self, is_binary_byte};
use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};
use encoding_rs_io::DecodeReaderBytesBuilder;
use flate2::read::MultiGzDecoder;
use infer::archive::is_gz;
use std::collections::VecDeque;
use std::io::{self, Cursor, ErrorKind, Read};

const BLOCK_BYTES: u64 = 256 * 1024;
/// A longer line spans several chunks.
const MAX_LINE_BYTES: usize = 4 * 1024 * 1024;
/// Bounds the work that a small gzip file can cause.
const MAX_UNPACKED_BYTES: u64 = 1024 * 1024 * 1024;
const SNIFF_BYTES: usize = 4096;
const GZIP_SIGNATURE_BYTES: u64 = 3;
const ESCAPE: u8 = 0x1b;

pub struct Decoder<'a> {
    source: io::Take<Box<dyn Read + 'a>>,
    /// Bytes that have been read but not returned. UTF-16 is already converted.
    pending: Vec<u8>,
    /// Chunks that are returned before any other.
    pub(super) queued: VecDeque<String>,
    is_exhausted: bool,
    has_returned_text: bool,
    /// Whether a carriage return alone ends a line.
    has_cr_line_ends: bool,
    pub(super) is_gzip: bool,
    /// `None` for a binary file, which yields no text.
    pub(super) encoding: Option<&'static Encoding>,
    /// Why the text ends before the file does.
    pub(super) problem: Option<String>,
}

impl<'a> Decoder<'a> {
    pub fn open(source: &'a mut dyn Read) -> io::Result<Self> {
        Self::open_bounded(source, MAX_UNPACKED_BYTES)
    }

    fn open_bounded(source: &'a mut dyn Read, max_unpacked_bytes: u64) -> io::Result<Self> {
        let mut magic = Vec::new();
        (&mut *source).take(GZIP_SIGNATURE_BYTES).read_to_end(&mut magic)?;
        let is_gzip = is_gz(&magic);
        let source = Cursor::new(magic).chain(source);
        let source: Box<dyn Read + 'a> =
            if is_gzip { Box::new(MultiGzDecoder::new(source)) } else { Box::new(source) };
        let limit = if is_gzip { max_unpacked_bytes } else { u64::MAX };
        let mut decoder = Self {
            source: source.take(limit),
            pending: Vec::new(),
            queued: VecDeque::new(),
            is_exhausted: false,
            has_returned_text: false,
            has_cr_line_ends: false,
            is_gzip,
            encoding: None,
            problem: None,
        };
        decoder.read_block()?;
        match signature::advise(&decoder.pending) {
            Some(advice) => decoder.problem = Some(advice),
            None => decoder.encoding = detect_encoding(&decoder.pending),
        }
        if decoder.encoding.is_none() {
            decoder.discard_rest();
        } else if decoder.encoding != Some(UTF_8) {
            let start = Cursor::new(std::mem::take(&mut decoder.pending));
            let utf16 = start.chain(decoder.source.into_inner());
            let utf8: Box<dyn Read + 'a> =
                Box::new(DecodeReaderBytesBuilder::new().encoding(decoder.encoding).build(utf16));
            decoder.source = utf8.take(limit);
            decoder.read_block()?;
        }
        let head = decoder.pending.trim_ascii();
        decoder.has_cr_line_ends = head.contains(&b'\r') && !head.contains(&b'\n');
        Ok(decoder)
    }

    /// Whether decoding a file yields all its content, so that a search of the text is complete.
    pub fn can_read_whole(source: &'a mut dyn Read) -> io::Result<bool> {
        let mut decoder = Self::open(source)?;
        if signature::is_packed(&decoder.pending) {
            return Ok(false);
        }
        // Only the end of gzip data shows whether it is damaged or too large.
        while decoder.is_gzip && !decoder.is_exhausted {
            decoder.pending.clear();
            decoder.read_block()?;
        }
        Ok(decoder.encoding.is_some() && decoder.problem.is_none())
    }

    pub(super) fn discard_rest(&mut self) {
        (self.pending, self.is_exhausted) = (Vec::new(), true);
    }

    /// Returns the next lines. A chunk ends inside a line only if that line exceeds 4 MiB.
    pub fn read_chunk(&mut self) -> io::Result<Option<String>> {
        if let Some(chunk) = self.queued.pop_front() {
            return Ok(Some(chunk));
        }
        while let Some(mut chunk) = self.decode_chunk()? {
            if !self.has_returned_text {
                let blank = chunk.split_inclusive('\n').take_while(|line| line.trim().is_empty());
                let start: usize = blank.map(str::len).sum();
                chunk.replace_range(..start, "");
            }
            if !chunk.is_empty() {
                self.has_returned_text = true;
                return Ok(Some(chunk));
            }
        }
        Ok(None)
    }

    fn decode_chunk(&mut self) -> io::Result<Option<String>> {
        let end = loop {
            match self.find_chunk_end() {
                Some(end) => break end,
                None => self.read_block()?,
            }
        };
        let rest = self.pending.split_off(end);
        let bytes = std::mem::replace(&mut self.pending, rest);
        let text = String::from_utf8(bytes).unwrap_or_else(|error| {
            self.encoding = Some(WINDOWS_1252);
            decode_mixed(error.as_bytes())
        });
        Ok((end > 0).then(|| normalize(text, self.has_cr_line_ends)))
    }

    fn find_chunk_end(&self) -> Option<usize> {
        if self.is_exhausted {
            return Some(self.pending.len());
        }
        // A final carriage return may be the first half of a line end.
        let bytes = self.pending.strip_suffix(b"\r").unwrap_or(&self.pending);
        let line_end = memchr::memrchr(b'\n', bytes)
            .or_else(|| memchr::memrchr(b'\r', bytes).filter(|_| self.has_cr_line_ends));
        line_end.map(|offset| offset + 1).or_else(|| {
            let excess = bytes.get(MAX_LINE_BYTES..)?;
            let char_start = excess.iter().position(|byte| byte & 0xc0 != 0x80);
            Some(MAX_LINE_BYTES + char_start.unwrap_or(0))
        })
    }

    fn read_block(&mut self) -> io::Result<()> {
        self.pending.reserve(usize::try_from(BLOCK_BYTES).unwrap_or_default());
        match (&mut self.source).take(BLOCK_BYTES).read_to_end(&mut self.pending) {
            Ok(count) => self.is_exhausted = (count as u64) < BLOCK_BYTES,
            Err(error)
                if self.is_gzip
                    && matches!(
                        error.kind(),
                        ErrorKind::InvalidInput | ErrorKind::UnexpectedEof
                    ) =>
            {
                self.is_exhausted = true;
                self.problem = Some(
                    "The gzip data is truncated or damaged; only its start was read.".to_owned(),
                );
            }
            Err(error) => return Err(error),
        }
        if self.source.limit() == 0 {
            self.problem = Some("Only the first 1 GiB of the unpacked file was read.".to_owned());
        }
        Ok(())
    }
}

/// Unpacks up to 1 GiB of gzip data without decoding it. Other data is returned unchanged, and
/// truncated data yields its start.
///
/// # Errors
/// Fails if the gzip data is damaged.
pub fn gunzip(bytes: Vec<u8>) -> io::Result<Vec<u8>> {
    if !is_gz(&bytes) {
        return Ok(bytes);
    }
    let mut unpacked = Vec::new();
    let mut decoder = MultiGzDecoder::new(bytes.as_slice()).take(MAX_UNPACKED_BYTES);
    match decoder.read_to_end(&mut unpacked) {
        Err(error) if error.kind() != ErrorKind::UnexpectedEof => Err(error),
        _ => Ok(unpacked),
    }
}

/// Returns `None` for binary data. Detectors such as `chardetng` recognize neither that nor UTF-16
/// without a byte order mark.
fn detect_encoding(bytes: &[u8]) -> Option<&'static Encoding> {
    let head = bytes.get(..SNIFF_BYTES).unwrap_or(bytes);
    if let Some((encoding, _)) = Encoding::for_bom(head) {
        return Some(encoding);
    }
    // In UTF-16, every other byte of ASCII text is zero.
    let is_mostly_zero = |offset| {
        head.iter().skip(offset).step_by(2).filter(|byte| **byte == 0).count() > head.len() / 4
    };
    let controls = head.iter().filter(|byte| is_binary_byte(**byte)).count();
    match (is_mostly_zero(0), is_mostly_zero(1)) {
        (false, true) => Some(UTF_16LE),
        (true, false) => Some(UTF_16BE),
        _ => (controls <= 1 + head.len() / 20).then_some(UTF_8),
    }
}

/// Keeps what is valid UTF-8, because one log may have writers with different encodings.
fn decode_mixed(bytes: &[u8]) -> String {
    let mut text = String::with_capacity(bytes.len());
    for chunk in bytes.utf8_chunks() {
        text.push_str(chunk.valid());
        text.push_str(&WINDOWS_1252.decode_without_bom_handling(chunk.invalid()).0);
    }
    text
}

/// Normalizes text that was escaped in the file, and so has kept its colour codes.
pub fn clean_text(text: String) -> String {
    normalize(text, false)
}

fn normalize(text: String, has_cr_line_ends: bool) -> String {
    if text.is_ascii() && memchr::memchr3(b'\r', ESCAPE, 0, text.as_bytes()).is_none() {
        return text;
    }
    let mut plain = String::with_capacity(text.len());
    let mut rest = text.as_str();
    // These are the first bytes of the characters that are matched below.
    while let Some(offset) =
        rest.bytes().position(|byte| matches!(byte, 0 | b'\r' | ESCAPE | 0xc2 | 0xe2 | 0xef))
    {
        let (unchanged, special) = rest.split_at(offset);
        plain.push_str(unchanged);
        let mut chars = special.chars();
        let first = chars.next();
        rest = chars.as_str();
        match first {
            Some('\r') if rest.starts_with('\n') || rest.starts_with("\r\n") => {}
            Some('\r') if has_cr_line_ends => plain.push('\n'),
            Some('\r') if rest.is_empty() || plain.is_empty() || plain.ends_with('\n') => {}
            Some('\u{1b}') => rest = skip_escape_sequence(rest),
            Some('\u{a0}' | '\u{2007}' | '\u{202f}') => plain.push(' '),
            Some('\0' | '\u{feff}' | '\u{200b}') => {}
            other => plain.extend(other),
        }
    }
    plain + rest
}

/// Skips the part of an ANSI sequence that follows the escape character. A terminal's parser, such as
/// `anstream`, would drop text and whole lines after a sequence that was cut off.
fn skip_escape_sequence(text: &str) -> &str {
    if let Some(title) = text.strip_prefix(']') {
        let rest = title.trim_start_matches(|ch: char| !ch.is_control());
        return rest.strip_prefix('\u{7}').unwrap_or(rest);
    }
    let Some(parameters) = text.strip_prefix(['[', '(']) else { return text };
    let rest = parameters.trim_start_matches(|ch| matches!(ch, '0'..='?'));
    rest.strip_prefix(|ch| matches!(ch, '@'..='~')).unwrap_or(rest)
}

#[cfg(test)]
mod tests {
    use super::Decoder;
    use flate2::Compression;
    use flate2::read::GzEncoder;

    #[test]
    fn unpacking_stops_at_the_limit_and_says_so() {
        let text = "one\ntwo\nthree\n";
        for (limit, expected) in [(8, "one\ntwo\n"), (99, text)] {
            let mut packed = GzEncoder::new(text.as_bytes(), Compression::fast());
            let mut decoder = Decoder::open_bounded(&mut packed, limit).unwrap();
            let unpacked: String = std::iter::from_fn(|| decoder.read_chunk().unwrap()).collect();
            assert_eq!(unpacked, expected);
            assert_eq!(decoder.problem.is_some(), expected != text);
        }
    }
}
