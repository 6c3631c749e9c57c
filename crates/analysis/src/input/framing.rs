//! Recognizes what terminals, chats and log collectors add around a program's output.

use crate::text::{after, contains_any, starts_with_any, truncate};
use evidence::entries::BORDERS;
use serde::Deserialize;

const MAX_PREFIX_BYTES: usize = 160;

/// Whether a line is a code fence or a shell prompt.
pub(super) fn is_framing(line: &str) -> bool {
    if line.starts_with([' ', '\t', '"']) {
        return false;
    }
    if starts_with_any(
        line,
        &["```", "~~~", "{code", "{noformat}", "$ ", "% ", "\u{276f} ", "\u{279c} "],
    ) {
        return true;
    }
    let head = truncate(line, MAX_PREFIX_BYTES);
    let Some(end) = memchr::memchr3(b'$', b'#', b'>', head.as_bytes()) else { return false };
    let (prompt, rest) = head.split_at(end);
    let first = prompt.split(' ').next().unwrap_or_default();
    if rest.starts_with('>') {
        return first == "PS" || prompt.starts_with("C:\\");
    }
    matches!(rest.as_bytes().get(1), None | Some(b' '))
        && prompt.split(' ').count() <= 3
        && (line == "$" || first.contains('@') || starts_with_any(first, &["bash-", "sh-"]))
}

/// Returns a document without the prompts and fences around it.
pub(crate) fn strip_framing(text: &str) -> &str {
    let is_outside = |line: &&str| line.trim().is_empty() || is_framing(line.trim_end());
    let start: usize = text.split_inclusive('\n').take_while(is_outside).map(str::len).sum();
    let text = text.get(start..).unwrap_or_default();
    let excess: usize = text.split_inclusive('\n').rev().take_while(is_outside).map(str::len).sum();
    text.get(..text.len() - excess).unwrap_or_default().trim()
}

/// Returns a JSON document without the prompts and fences around it; `None` for other text.
pub fn find_json(text: &str) -> Option<&str> {
    let json = strip_framing(text);
    let object = json.strip_prefix('[').unwrap_or(json).trim_start().strip_prefix('{')?;
    object.trim_start().starts_with('"').then_some(json)
}

/// The prefix that a collector has put before the lines of a file.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Prefix {
    /// How many of namespace, pod and container stern has printed. Nothing delimits them, so they
    /// are recognized only by being on every line.
    stern_words: usize,
}

impl Prefix {
    pub fn detect(sample: &str) -> Self {
        let lines = sample.lines().filter(|line| {
            !line.trim().is_empty() && !is_framing(line) && !line.contains('\u{203a}')
        });
        let words = lines
            .map(|line| line.split(' ').take(3).take_while(|word| is_resource_name(word)).count());
        Self { stern_words: words.min().unwrap_or(0) }
    }

    pub fn strip(self, line: &str) -> &str {
        if line.starts_with([' ', '\t', '"']) {
            return line;
        }
        if let Some(inside) = line.strip_prefix(BORDERS) {
            return inside.trim_end().trim_end_matches(BORDERS).trim_end();
        }
        let line = strip_delimited(line)
            .or_else(|| line.splitn(self.stern_words + 1, ' ').nth(self.stern_words))
            .unwrap_or_default();
        strip_timestamp(line).unwrap_or(line)
    }
}

fn is_resource_name(word: &str) -> bool {
    word.starts_with(|ch: char| ch.is_ascii_lowercase())
        && word.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-'))
}

/// Strips the prefixes of kubectl, Compose, journald and quoted text.
fn strip_delimited(line: &str) -> Option<&str> {
    let after_name = line
        .trim_start_matches(|ch: char| ch.is_ascii_alphanumeric() || matches!(ch, '-' | '_' | '.'));
    let rest = if line.starts_with("[pod/") {
        after(line, "]")?
    } else if let Some(rest) = after_name.trim_start_matches(' ').strip_prefix('|') {
        rest
    } else if let Some(rest) = line.strip_prefix('>') {
        rest
    } else {
        let rest = after(line, "]:")?;
        let (origin, pid) = line.get(..line.len() - rest.len() - 2)?.rsplit_once('[')?;
        (pid.parse::<u32>().is_ok() && !contains_any(origin, &["\"", "["])).then_some(rest)?
    };
    Some(rest.strip_prefix(' ').unwrap_or(rest))
}

/// Strips the RFC 3339 time of `kubectl logs --timestamps` and of container runtime logs.
fn strip_timestamp(line: &str) -> Option<&str> {
    let is_time =
        matches!(line.as_bytes(), [b'1' | b'2', _, _, _, b'-', _, _, b'-', _, _, b'T', ..]);
    let rest = is_time.then(|| after(line, " "))??;
    let tagged = ["stdout F", "stderr F"].iter().find_map(|tag| rest.strip_prefix(tag));
    Some(tagged.map_or(rest, |text| text.strip_prefix(' ').unwrap_or(text)))
}

/// Converts a line of Docker's `json-file` log to its time and text.
pub(super) fn unwrap_docker(line: &str) -> Option<String> {
    #[derive(Deserialize)]
    struct Record {
        log: String,
        time: String,
    }
    let record: Record =
        line.starts_with("{\"log\":").then(|| serde_json::from_str(line).ok())??;
    Some(format!("{} {}", record.time, record.log.trim_end()))
}
