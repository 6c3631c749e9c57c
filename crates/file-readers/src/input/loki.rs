//! Turns the JSON and CSV that hold Loki's lines into a log with one entry on each line.
//!
//! Citations decide the numbers. Those of Grafana's downloads count entries. Those of an API response
//! count its lines, so its entries follow the last of them.

use super::{Decoder, append_bounded, split_lines, strip_framing};
use evidence::logs::entries::LokiExport;
use std::io;

const CHUNK_BYTES: usize = 256 * 1024;

/// Returns the first chunk, and the number of lines that precede it because `is_verbatim` is not set.
pub(super) fn read_start(
    decoder: &mut Decoder<'_>,
    is_verbatim: bool,
) -> io::Result<(Option<String>, u32)> {
    let first = decoder.read_chunk()?;
    let format = first.as_deref().and_then(|chunk| LokiExport::detect(find_export(chunk)));
    let Some(format) = format else { return Ok((first, 0)) };
    let mut text = first.unwrap_or_default();
    let mut fits = true;
    while fits && let Some(chunk) = decoder.read_chunk()? {
        fits = append_bounded(&mut text, &chunk);
    }
    let mut entries = String::new();
    if !format.convert(find_export(&text), &mut entries) || !fits {
        let problem = match fits {
            true => "The export is cut off, invalid or too large, so entries may be missing.",
            false => "Only the first 64 MiB of this format are read. Export a shorter time range.",
        };
        decoder.problem = Some(problem.to_owned());
    }
    decoder.discard_rest();
    if entries.is_empty() {
        return Ok((Some(text), 0));
    }
    let mut rest = entries.as_str();
    while !rest.is_empty() {
        let later = rest.as_bytes().get(CHUNK_BYTES..).unwrap_or_default();
        let end = memchr::memchr(b'\n', later).map_or(rest.len(), |end| CHUNK_BYTES + end + 1);
        let (chunk, later) = rest.split_at(end);
        decoder.queued.push_back(chunk.to_owned());
        rest = later;
    }
    if format != LokiExport::ApiResponse {
        Ok((decoder.read_chunk()?, 0))
    } else if is_verbatim {
        text.extend((!text.ends_with('\n')).then_some('\n'));
        Ok((Some(text), 0))
    } else {
        let lines = u32::try_from(split_lines(&text).count()).unwrap_or(u32::MAX);
        Ok((decoder.read_chunk()?, lines))
    }
}

/// Skips the prompts, fences and comments above an export.
fn find_export(text: &str) -> &str {
    let mut rest = strip_framing(text);
    while rest.starts_with('#') || rest.starts_with("//") {
        rest = rest.split_once('\n').map_or("", |(_, later)| later.trim_start());
    }
    rest
}
