//! Recognizes what terminals, chats and log collectors add around a program's output.

use super::{clean_text, split_lines};
use crate::input::text::{after, starts_with_any, truncate};
use evidence::logs::entries::BORDERS;
use serde::Deserialize;

const MAX_PREFIX_BYTES: usize = 160;
/// A namespace, a pod and a container.
const MAX_STERN_WORDS: u8 = 3;
/// The share of a log's lines that must have a prefix. The others may be stern's own errors.
const MIN_PREFIX_PERCENT: usize = 95;
/// Enough lines to outnumber a prompt and a first line that is cut off.
const DOCKER_SAMPLE_LINES: usize = 10;
/// Markdown has this many levels of headings.
const MAX_HEADING_MARKS: usize = 6;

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
pub fn strip_framing(text: &str) -> &str {
    let is_outside = |line: &&str| line.trim().is_empty() || is_framing(line.trim_end());
    let start: usize = text.split_inclusive('\n').take_while(is_outside).map(str::len).sum();
    let text = text.get(start..).unwrap_or_default();
    let excess: usize = text.split_inclusive('\n').rev().take_while(is_outside).map(str::len).sum();
    text.get(..text.len() - excess).unwrap_or_default().trim()
}

/// The text of a line that is a Markdown heading, is bold as a whole, or both.
fn read_heading(line: &str) -> Option<&str> {
    let rest = line.trim_start_matches('#');
    let is_marked = (1..=MAX_HEADING_MARKS).contains(&(line.len() - rest.len()));
    let heading = rest.strip_prefix(' ').filter(|_| is_marked);
    let bold = heading.unwrap_or(line).strip_prefix("**");
    let text = bold.and_then(|bold| bold.trim_end().strip_suffix("**")).or(heading)?;
    // A row of stars is a rule, and the frames of a Go profile start with `#` and an address.
    (!starts_with_any(text, &[" ", "*", "0x"])).then_some(text)
}

/// Returns a JSON document without the headings, prompts and fences around it; `None` for other text.
pub fn find_json(text: &str) -> Option<&str> {
    let mut json = strip_framing(text);
    // Without a blank line or a fence below it, a line that starts with `#` is a comment.
    while let Some((first, rest)) = json.split_once('\n')
        && read_heading(first).is_some()
        && starts_with_any(rest, &["\n", "```", "~~~"])
    {
        json = strip_framing(rest);
    }
    let object = json.strip_prefix('[').unwrap_or(json).trim_start().strip_prefix('{')?;
    object.trim_start().starts_with('"').then_some(json)
}

/// The prefix that a collector has put before the lines of a file.
#[derive(Clone, Copy, Debug, Default)]
pub struct Prefix {
    /// How many of namespace, pod and container stern has printed. Nothing delimits them, so they
    /// are recognized only by being on the other lines too.
    stern_words: usize,
    /// Whether the marks of a heading count as a prefix. Output that was copied from a ticket has them.
    strips_headings: bool,
}

impl Prefix {
    /// Finds the names that are on every line.
    pub fn detect(sample: &str) -> Self {
        Self { strips_headings: true, ..Self::detect_with_share(sample, 100) }
    }

    /// For a format whose own lines start with `#`.
    pub(crate) fn keep_headings(self) -> Self {
        Self { strips_headings: false, ..self }
    }

    /// Like [`detect`](Self::detect), but allows for a few lines that stern itself has printed.
    pub(crate) fn detect_in_log(text: &str) -> Self {
        Self::detect_with_share(text, MIN_PREFIX_PERCENT)
    }

    fn detect_with_share(text: &str, percent: usize) -> Self {
        let lines = || text.lines().filter(|line| may_have_prefix(line));
        // In most files, so few lines start with a name that the first lines outnumber them.
        let named = split_lines(text).filter(|line| count_names(line.trim_ascii_end()) > 0).count();
        if lines().nth(100 * named / percent).is_some() {
            return Self::default();
        }
        let counts: Vec<u8> = lines().map(count_names).collect();
        let is_usual = |words: &u8| {
            100 * counts.iter().filter(|count| *count >= words).count() >= percent * counts.len()
        };
        let words = (1..=MAX_STERN_WORDS).rev().find(is_usual).unwrap_or(0);
        let prefix = Self { stern_words: words.into(), ..Self::default() };
        if words == 0 || counts.is_empty() || prefix.is_column(lines()) {
            Self::default()
        } else {
            prefix
        }
    }

    /// Whether the names are the first column of a table. Spaces then pad them, either all of them
    /// or to one width.
    fn is_column<'a>(self, lines: impl Iterator<Item = &'a str>) -> bool {
        let mut first_width = None;
        let mut is_aligned = true;
        let mut has_padded = false;
        let mut has_unpadded = false;
        // The header of a table has no such names.
        for line in lines.filter(|line| !self.is_missing_in(line)) {
            let rest = self.strip_names(line);
            let width = line.len() - rest.trim_start_matches(' ').len();
            is_aligned &= *first_width.get_or_insert(width) == width;
            has_padded |= rest.starts_with(' ');
            has_unpadded |= !rest.starts_with(' ');
        }
        has_padded && (is_aligned || !has_unpadded)
    }

    pub fn count_words(self) -> usize {
        self.stern_words
    }

    pub(crate) fn is_missing_in(self, line: &str) -> bool {
        self.stern_words > 0
            && may_have_prefix(line)
            && usize::from(count_names(line)) < self.stern_words
    }

    fn strip_names(self, line: &str) -> &str {
        if self.stern_words == 0 || usize::from(count_names(line)) < self.stern_words {
            return line;
        }
        let rest = line.splitn(self.stern_words + 1, ' ').nth(self.stern_words);
        rest.unwrap_or_else(|| line.split_at(line.len()).1)
    }

    /// Returns a part of `line`.
    pub fn strip(self, line: &str) -> &str {
        if line.starts_with([' ', '\t', '"']) {
            return line;
        }
        if let Some(inside) = line.strip_prefix(BORDERS) {
            let inside = inside.strip_prefix(' ').unwrap_or(inside);
            return inside.trim_end().trim_end_matches(BORDERS).trim_end();
        }
        let line = strip_delimited(line).unwrap_or_else(|| self.strip_names(line));
        let line = strip_time_and_bar(line).or_else(|| strip_timestamp(line)).unwrap_or(line);
        if self.strips_headings { read_heading(line).unwrap_or(line) } else { line }
    }
}

/// stern announces each container in a line such as `+ pod › container`.
fn may_have_prefix(line: &str) -> bool {
    !line.trim_ascii().is_empty()
        && !is_framing(line)
        && !truncate(line, MAX_PREFIX_BYTES).contains('\u{203a}')
}

/// How many of the first words may be stern's.
fn count_names(line: &str) -> u8 {
    let names =
        (1..=MAX_STERN_WORDS).zip(line.split(' ')).take_while(|(_, word)| is_resource_name(word));
    names.last().map_or(0, |(count, _)| count)
}

fn is_resource_name(word: &str) -> bool {
    word.starts_with(|ch: char| ch.is_ascii_lowercase())
        && word.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-'))
}

/// Strips the prefixes of kubectl, Compose, PM2, journald and quoted text.
fn strip_delimited(line: &str) -> Option<&str> {
    // PM2 puts a number before the name, as in `0|desk  | text`.
    let numbered = line.trim_start_matches(|ch: char| ch.is_ascii_digit()).strip_prefix('|');
    let is_named = |rest: &&str| {
        let (name, later) = rest.split_once(' ').unwrap_or_default();
        is_resource_name(name) && later.trim_start().starts_with('|')
    };
    let after_name = numbered
        .filter(|rest| !line.starts_with('|') && is_named(rest))
        .unwrap_or(line)
        .trim_start_matches(|ch: char| ch.is_ascii_alphanumeric() || matches!(ch, '-' | '_' | '.'));
    let rest = if line.starts_with("[pod/") {
        after(line, "]")?
    } else if let Some(rest) = after_name.trim_start_matches(' ').strip_prefix('|') {
        rest
    } else if let Some(rest) = line.strip_prefix('>') {
        rest
    } else {
        // The first bracket must be that of the process ID.
        let head = truncate(line, MAX_PREFIX_BYTES);
        let (origin, bracketed) = line.split_at_checked(memchr::memchr(b'[', head.as_bytes())?)?;
        let rest = bracketed.get(1..)?.trim_start_matches(|ch: char| ch.is_ascii_digit());
        let has_pid = rest.len() + "[".len() < bracketed.len();
        let rest = rest.strip_prefix("]:")?;
        (has_pid && !origin.contains('"')).then_some(rest)?
    };
    Some(rest.strip_prefix(' ').unwrap_or(rest))
}

/// Strips what Docker Desktop copies with a line: a time, perhaps a name such as `web-1`, and a bar.
fn strip_time_and_bar(line: &str) -> Option<&str> {
    let [b'2', _, _, _, b'-', _, _, b'-', _, _, b' ' | b'T', ..] = line.as_bytes() else {
        return None;
    };
    let is_in_clock = |ch: char| matches!(ch, '0'..='9' | ':' | '.' | ',' | '+' | '-' | 'Z');
    let mut rest =
        line.get("2026-04-07 ".len()..)?.trim_start_matches(is_in_clock).strip_prefix(' ')?;
    if rest.starts_with(|ch: char| ch.is_ascii_lowercase()) {
        let (name, later) = rest.split_once(' ')?;
        name.rsplit_once('-')?.1.parse::<u8>().ok()?;
        rest = later.trim_start_matches(' ');
    }
    let rest = rest.strip_prefix('|')?;
    if rest.is_empty() { Some(rest) } else { rest.strip_prefix(' ') }
}

/// Whether a line is the top or bottom of a terminal viewer's frame, or the settings that k9s shows.
pub(super) fn is_frame_edge(line: &str) -> bool {
    let is_drawing = |ch: char| ('\u{2500}'..='\u{257f}').contains(&ch);
    let line = line.trim();
    match line.strip_prefix(BORDERS) {
        Some(inside) => inside.trim_start().starts_with("Autoscroll:"),
        None => line.starts_with(is_drawing) && line.ends_with(is_drawing),
    }
}

/// Strips the RFC 3339 time of `kubectl logs --timestamps` and of container runtime logs.
fn strip_timestamp(line: &str) -> Option<&str> {
    let rest = skip_time(line)?;
    Some(strip_stream(rest).unwrap_or(rest))
}

/// Strips the time and the stream that a container runtime puts before a line.
pub(crate) fn strip_runtime_prefix(line: &str) -> Option<&str> {
    strip_stream(skip_time(line)?)
}

/// A time that any other character joins to the next field, such as a bar, is no prefix.
fn skip_time(line: &str) -> Option<&str> {
    let is_in_time = |ch: char| ch.is_ascii_alphanumeric() || "-+:.,".contains(ch);
    match line.as_bytes() {
        [b'1' | b'2', _, _, _, b'-', _, _, b'-', _, _, b'T', ..] => {
            line.trim_start_matches(is_in_time).strip_prefix([' ', '\t'])
        }
        _ => None,
    }
}

/// The letter after the stream marks a full or a partial line.
fn strip_stream(text: &str) -> Option<&str> {
    let tags = ["stdout F", "stderr F", "stdout P", "stderr P"];
    let rest = tags.iter().find_map(|tag| text.strip_prefix(tag))?;
    if rest.is_empty() { Some(rest) } else { rest.strip_prefix(' ') }
}

/// Whether most of the first lines are those of Docker's `json-file` log.
pub(crate) fn is_docker_log(text: &str) -> bool {
    let lines = || text.lines().take(DOCKER_SAMPLE_LINES);
    2 * lines().filter_map(unwrap_docker).count() > lines().count()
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
    Some(format!("{} {}", record.time, clean_text(record.log).trim_end()))
}
