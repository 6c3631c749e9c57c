//! Reads the messages that were copied from a chat.
//!
//! A message is a [header](Header), its text, and a footer of reactions and replies. A day may stand
//! between two messages. For example, `Mira Voss  9:16 AM` and `I am on it` become the line
//! `9:16 AM: I am on it`.

mod header;

use super::code::Line;
use super::layout::{Block, Kind, is_heading, is_rule, is_timed};
use super::markup::{remove_marks, strip_markup};
use super::{LineParser, OUT_OF_ORDER_HOURS};
use crate::time::written::{self, Clock};
use chrono::{TimeDelta, Timelike};
use header::Header;

/// Whether the paste opens with an author and a time, or has more headers than other timed lines.
pub(super) fn is_chat(lines: &[Line<'_>], parser: &LineParser<'_>) -> bool {
    let parse_at = |index: usize| Header::parse(lines.get(index..)?, parser);
    let opening = lines.iter().position(|line| !parser.is_lone_day(line.text)).and_then(parse_at);
    let headers = (0..lines.len()).filter_map(parse_at).filter(|header| header.is_certain);
    let entries = lines.iter().enumerate().filter(|(index, line)| {
        !line.is_code
            && is_timed(line.text, parser)
            && parse_at(*index).is_none_or(|header| !header.text.is_empty())
    });
    opening.is_some_and(|header| !header.name.is_empty() && header.clock.is_some())
        || headers.count() > entries.count()
}

pub(super) fn split_messages(mut lines: &[Line<'_>], parser: &LineParser<'_>) -> Vec<Block> {
    let mut chat =
        Chat { parser, blocks: Vec::new(), part: Part::Outside, author: "", clock: None };
    while !lines.is_empty() {
        let height = chat.read(lines);
        lines = lines.get(height..).unwrap_or_default();
    }
    chat.blocks
}

/// What the previous line belongs to.
#[derive(Clone, Copy, PartialEq)]
enum Part {
    Outside,
    Header,
    Text,
    Footer,
}

struct Chat<'a> {
    parser: &'a LineParser<'a>,
    blocks: Vec<Block>,
    part: Part,
    /// The author of the latest message.
    author: &'a str,
    /// The time of the latest message, if it is readable.
    clock: Option<Clock>,
}

impl<'a> Chat<'a> {
    /// Reads the first line, or the header that starts there. Returns the number of lines.
    fn read(&mut self, lines: &[Line<'a>]) -> usize {
        let [line, below @ ..] = lines else { return 1 };
        let text = line.text.trim();
        let is_footer = !line.is_code && starts_footer(text, below.first());
        if self.is_divider(line, below) {
            self.part = Part::Outside;
            self.blocks.push(Block::new(line.number, text.to_owned(), Kind::Entry));
        } else if let Some(header) = self.find_header(lines).filter(|_| !is_footer) {
            self.start_message(line.number, &header);
            return header.height;
        } else if self.part == Part::Outside {
            let words = remove_marks(&strip_markup(text, self.parser));
            let kind = if is_heading(text) { Kind::Heading } else { Kind::Remark };
            self.blocks.extend((!is_rule(text)).then(|| Block::new(line.number, words, kind)));
        } else if is_footer || self.part == Part::Footer {
            self.part = Part::Footer;
            self.blocks.push(Block::new(line.number, text.to_owned(), Kind::Footer));
        } else if let Some(message) = self.blocks.last_mut() {
            self.part = Part::Text;
            match text.trim_end_matches("(edited)") {
                _ if line.is_code => message.append_code(text),
                "" => {}
                text => message.append(text),
            }
        }
        1
    }

    /// A day divides two messages, unless it is all that a message says. One word, such as `New`, may
    /// follow it.
    fn is_divider(&self, line: &Line<'_>, below: &[Line<'_>]) -> bool {
        let is_header = |lines: &[Line<'_>]| Header::parse(lines, self.parser).is_some();
        let is_above_message = || match below {
            [] => line.follows_gap,
            [next, rest @ ..] => {
                is_header(below) || !next.text.trim().contains(' ') && is_header(rest)
            }
        };
        !line.is_code
            && self.part != Part::Header
            && self.parser.is_lone_day(line.text)
            && is_above_message()
    }

    /// Text such as `Since 3:15` or `3:15` resembles a header. It is none if a message would be empty.
    fn find_header(&self, lines: &[Line<'a>]) -> Option<Header<'a>> {
        let header = Header::parse(lines, self.parser)?;
        let lacks_meridiem = self.clock.is_some_and(|above| above.has_meridiem)
            && header.clock.is_some_and(is_half_day_open);
        // Only a follow-up leaves out AM and PM, so the line above such a time is no name.
        if lacks_meridiem && header.height > 1 && !(header.is_certain && lines.first()?.follows_gap)
        {
            return None;
        }
        let below = lines.get(header.height..)?;
        let has_text = !header.text.is_empty()
            || !below.is_empty()
                && Header::parse(below, self.parser)
                    .is_none_or(|next| !next.is_certain && !next.name.is_empty());
        let fits = match self.part {
            Part::Outside => true,
            Part::Header => false,
            _ => !header.name.is_empty() || self.clock.is_some() && !header.has_day(),
        };
        (header.is_certain || has_text && fits).then_some(header)
    }

    fn start_message(&mut self, line: usize, header: &Header<'a>) {
        let mut stamp = header.stamp.to_owned();
        self.clock = match (self.clock, header.clock) {
            (Some(above), Some(clock)) if above.has_meridiem && is_half_day_open(clock) => {
                let clock = place_after(above, clock);
                stamp.push_str(if clock.time.hour() < 12 { " AM" } else { " PM" });
                Some(clock)
            }
            (_, clock) => clock,
        };
        if !header.name.is_empty() {
            self.author = header.name;
        }
        let author = self.author.to_owned();
        let mut message = Block { line, text: format!("{stamp}:"), author, kind: Kind::Entry };
        self.part = Part::Header;
        if !header.text.is_empty() {
            message.append(header.text.trim_end_matches("(edited)"));
            self.part = Part::Text;
        }
        self.blocks.push(message);
    }
}

/// Whether a time could be AM or PM.
fn is_half_day_open(clock: Clock) -> bool {
    !clock.has_meridiem && (1..=12).contains(&clock.time.hour())
}

/// Chooses the half of the day in which `clock` comes first after `above`, or is just out of order.
fn place_after(above: Clock, clock: Clock) -> Clock {
    let earliest = above.time - TimeDelta::hours(OUT_OF_ORDER_HOURS);
    let wait = (clock.time - earliest).num_seconds().rem_euclid(TimeDelta::days(1).num_seconds());
    let half_day = TimeDelta::hours(12);
    let time = if wait < half_day.num_seconds() { clock.time } else { clock.time + half_day };
    Clock { time, has_meridiem: true, ..clock }
}

/// Whether a line is a reaction with its count, or starts the summary of a thread. The count may be
/// on the next line, and `+2` stands for the faces of further people who replied.
fn starts_footer(text: &str, next: Option<&Line<'_>>) -> bool {
    let next = next.map_or("", |next| next.text.trim());
    let is_count = |text: &str| text.trim().parse::<u16>().is_ok();
    let emoji = text.trim_end_matches(|letter: char| letter.is_ascii_digit());
    let count = text.strip_prefix(emoji).filter(|count| !count.is_empty()).unwrap_or(next);
    is_emoji(emoji.trim_end()) && is_count(count)
        || counts_replies(text)
        || text.starts_with('+') && is_count(text) && counts_replies(next)
}

/// Whether a line is like `2 replies` or `2 replies 3 days ago View thread`. `2 replies were lost` is text.
fn counts_replies(text: &str) -> bool {
    written::number::<u16>(text, 1..=4)
        .and_then(|(_, rest)| rest.strip_prefix(" replies").or_else(|| rest.strip_prefix(" reply")))
        .is_some_and(|rest| rest.is_empty() || rest.ends_with("View thread"))
}

/// Whether a text is a pictogram, or the name of one, such as `:+1::skin-tone-3:`.
fn is_emoji(text: &str) -> bool {
    let is_name = text.len() > 2 && text.starts_with(':') && text.ends_with(':');
    let is_picture = !text.contains(|letter: char| letter.is_ascii() || letter.is_alphanumeric());
    is_name && !text.contains(' ') || is_picture && !text.is_empty()
}
