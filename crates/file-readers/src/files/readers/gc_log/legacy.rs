//! The format of JDK 8 and earlier, such as `12.3: [GC pause (young), 0.0123 secs]`.
//!
//! A pause is a bracket that may span lines. The phases inside it print durations of their own, so
//! only the one before its closing bracket counts.

use super::{Pause, is_heap_summary, parse_decimal, round_ms};
use crate::input::Line;
use crate::input::text::{after, contains_any, starts_with_any};

/// Bounds the memory for brackets that are never closed.
const MAX_DEPTH: usize = 32;

#[derive(Default)]
pub(super) struct Reader {
    /// The first line of each pause that did not end.
    pub broken_lines: Vec<u32>,
    open: Option<OpenPause>,
}

struct OpenPause {
    pause: Pause,
    /// For each open bracket inside, whether a `[Times: ...]` of its own follows it.
    inner: Vec<bool>,
    /// A CMS remark may contain one young collection.
    may_contain_collection: bool,
}

impl Reader {
    /// Returns the pauses that end on this line.
    pub fn read_line(&mut self, line: &Line<'_>) -> Vec<Pause> {
        let mut ended = Vec::new();
        if is_class_histogram_row(line.content()) {
            return ended;
        }
        for (index, bracket) in line.text.match_indices(['[', ']']) {
            let head = line.text.get(..index).unwrap_or_default();
            let rest = line.text.get(index + 1..).unwrap_or_default();
            if bracket == "[" {
                self.open_bracket(line, rest);
            } else {
                ended.extend(self.close_bracket(head, rest));
            }
        }
        ended
    }

    pub fn finish(&mut self) {
        self.broken_lines.extend(self.open.take().map(|open| open.pause.line));
    }

    fn open_bracket(&mut self, line: &Line<'_>, rest: &str) {
        let is_pause = starts_pause(rest);
        match &mut self.open {
            // Heap listings print address ranges as `[0x1, 0x2)`.
            _ if rest.starts_with("0x") => {}
            Some(open)
                if !is_pause || open.may_contain_collection || open.pause.line == line.number =>
            {
                open.may_contain_collection =
                    rest.starts_with("YG occupancy") || open.may_contain_collection && !is_pause;
                if open.inner.len() < MAX_DEPTH {
                    open.inner.push(is_pause || rest.starts_with("CMS-concurrent"));
                }
            }
            _ if is_pause => {
                self.finish();
                let pause = Pause::start(line, read_name(rest));
                self.open =
                    Some(OpenPause { pause, inner: Vec::new(), may_contain_collection: false });
            }
            _ => {}
        }
    }

    fn close_bracket(&mut self, head: &str, rest: &str) -> Option<Pause> {
        let open = self.open.as_mut()?;
        let is_end = match open.inner.pop() {
            None => true,
            // Other output may have left a bracket open, but the CPU times still mark the end.
            Some(has_own_times) => {
                !has_own_times && !open.inner.contains(&true) && rest.starts_with(" [Times:")
            }
        };
        let number = head.strip_suffix(" secs").filter(|_| is_end)?.rsplit(' ').next()?;
        let duration_ms = round_ms(parse_decimal(number)? * 1e3);
        self.open.take().map(|open| Pause { duration_ms, ..open.pause })
    }
}

/// Whether a line has one of the forms that the JVM prints in and around a pause. They have no tag.
pub(super) fn is_detail(content: &str) -> bool {
    /// What the options for tenuring, the heap and the application's time print.
    const STARTS: &[&str] = &[
        "Desired survivor size ",
        "age ",
        "{Heap before GC ",
        "Heap after GC ",
        "Application time: ",
    ];
    let is_in_stamp = |ch: char| ch.is_ascii_digit() || "-+:.,T# \t".contains(ch);
    let text = content.trim_start_matches(is_in_stamp).trim_end();
    let is_one_phase = text.strip_prefix('[').is_some_and(|inside| {
        inside.starts_with(char::is_uppercase) && after(inside, "]").is_none_or(str::is_empty)
    });
    is_one_phase
        || text == "}"
        || contains_any(content, &[" secs]", "K->"])
        || starts_with_any(text, STARTS)
        || is_heap_summary(content)
        || is_class_histogram_row(content)
}

/// `text` follows an opening bracket.
fn starts_pause(text: &str) -> bool {
    text.starts_with("Full GC")
        || text.strip_prefix("GC").map(str::trim_ascii_start).is_some_and(|rest| {
            starts_with_any(rest, &["(", "[", "--", "pause", "remark", "cleanup"])
                || rest.starts_with(|ch: char| ch.is_ascii_digit())
        })
}

/// The phase and its causes, which end where a size, a time or an inner phase begins.
fn read_name(text: &str) -> &str {
    let mut depth = 0_usize;
    let end = text.find(|ch: char| {
        depth = match ch {
            '(' => depth + 1,
            ')' => depth.saturating_sub(1),
            _ => depth,
        };
        matches!(ch, '[' | ']' | ',') || depth == 0 && ch.is_ascii_digit()
    });
    end.and_then(|end| text.get(..end)).unwrap_or(text).trim_end_matches([' ', '-'])
}

/// A row such as `1: 2048 65536 [C`, whose bracket is part of a class name.
fn is_class_histogram_row(text: &str) -> bool {
    let mut words = text.split_ascii_whitespace();
    let rank = words.next().and_then(|word| word.strip_suffix(':'));
    [rank, words.next()].iter().all(|word| word.is_some_and(|it| it.parse::<u64>().is_ok()))
}
