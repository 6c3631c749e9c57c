//! Splits a message into constant words and the values between them.

use super::codes::{KeptCodes, is_code, names_code};
use crate::logs::bytes::{self, DELIMITER, DIGIT, DOT, LETTER, LOCATOR, NON_ASCII, SEPARATOR};
use crate::logs::http::{is_method, is_status};

/// The rest of a longer message counts as a value.
const MAX_WORDS: usize = 32;
/// A request further into a message is a detail, not its subject.
const MAX_WORDS_BEFORE_ROUTE: usize = 4;
const MIN_HEX_LETTERS: usize = 8;

#[derive(Clone, Copy, Debug)]
pub(super) struct Word {
    pub hash: u64,
    pub start: usize,
    pub end: usize,
    pub kind: Kind,
    pub follows_value: bool,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Kind {
    Text,
    /// A segment of a request's path.
    Route,
    /// An HTTP status code.
    Status,
    /// A number that is a code, unless other entries show that it is a value.
    Code,
    /// The name of an error, or a part of a statement.
    Name,
}

impl Word {
    pub fn text<'a>(&self, message: &'a str) -> &'a str {
        message.get(self.start..self.end).unwrap_or_default()
    }
}

/// The constant words of a message.
#[derive(Clone, Debug, Default)]
pub(super) struct Words {
    pub list: Vec<Word>,
    pub ends_with_value: bool,
}

/// What the previous token says about the next.
#[derive(Clone, Copy, PartialEq)]
enum Previous {
    Other,
    Number,
    Method,
    /// A request's path, or a word such as `status`.
    BeforeStatus,
    /// `HTTP/1.1`.
    Protocol,
}

/// What a message has shown of an access log whose status may be anywhere.
#[derive(Clone, Copy, Default)]
struct Access {
    /// The first number that can be a status, and its position among the words.
    status: Option<(usize, Word)>,
    has_route: bool,
}

impl Access {
    /// Whether only the method is between the status and the route that starts at `route`.
    fn precedes_method(self, message: &[u8], route: usize) -> bool {
        let between = self.status.and_then(|(_, status)| message.get(status.end..route));
        between.is_some_and(|between| is_method(between.trim_ascii()))
    }
}

impl Words {
    /// Replaces the words with those of `message`, reusing their memory.
    pub fn read(&mut self, message: &str, codes: KeptCodes) {
        self.list.clear();
        self.ends_with_value = false;
        let Some(Access { status: Some((position, mut word)), has_route: true }) =
            self.read_tokens(message.as_bytes(), codes)
        else {
            return;
        };
        // The status was first read as a value, and other values may follow it.
        let next = self.list.get(position).map_or(message.len(), |next| next.start);
        let follows_value =
            message.get(word.end..next).is_some_and(|it| it.contains(char::is_alphanumeric));
        word.hash = bytes::hash(word.text(message).as_bytes());
        match self.list.get_mut(position) {
            Some(next) => next.follows_value = follows_value,
            None => self.ends_with_value = follows_value,
        }
        self.list.insert(position, word);
    }

    /// Returns `None` once the message has shown its status in a usual place.
    fn read_tokens(&mut self, all: &[u8], codes: KeptCodes) -> Option<Access> {
        let (mut offset, mut previous) = (0, Previous::Other);
        let mut access = Some(Access::default());
        loop {
            let start = bytes::skip(all, offset, DELIMITER);
            let (end, classes) = scan_token(all, start);
            let Some(token @ [first, ..]) = all.get(start..end) else { return access };
            offset = end;
            if self.list.len() >= MAX_WORDS {
                self.ends_with_value = true;
                return access;
            }
            if previous == Previous::Method && *first == b'/' {
                offset = self.read_route(all, start);
                // After a status and a request comes the size.
                let has_status = access.is_some_and(|it| it.precedes_method(all, start));
                previous = if has_status { Previous::Other } else { Previous::BeforeStatus };
                access.iter_mut().for_each(|access| access.has_route = true);
            } else if matches!(previous, Previous::BeforeStatus | Previous::Protocol)
                && matches!(token, [b'1'..=b'5', b'0'..=b'9', b'0'..=b'9'])
                // IIS writes the port after the route.
                && token != b"443"
            {
                self.push(token, start, Kind::Status);
                access = None;
                // An access log continues with the size, referrer and user agent.
                if previous == Previous::Protocol && all.get(start - 2) == Some(&b'"') {
                    self.ends_with_value = end < all.len();
                    return None;
                }
                previous = Previous::Other;
            } else if classes & (DIGIT | LOCATOR) != 0 {
                let code = token.strip_suffix(b".").unwrap_or(token);
                // A time or a grouped number goes on.
                if !matches!(all.get(end..), Some([b':' | b',', b'0'..=b'9', ..]))
                    && is_code(self.find_adjacent_word(all), code, codes)
                    && !is_quantity(all, start)
                {
                    self.push(code, start, Kind::Code);
                    previous = Previous::Number;
                    continue;
                }
                if let Some(Access { status: status @ None, .. }) = &mut access
                    && is_status(token)
                    && stands_alone(all, start, end)
                {
                    let (kind, follows_value) = (Kind::Status, self.ends_with_value);
                    *status =
                        Some((self.list.len(), Word { hash: 0, start, end, kind, follows_value }));
                }
                self.ends_with_value = true;
                let has_status = || {
                    previous == Previous::Other
                        && access.is_some_and(|it| it.has_route && it.status.is_some())
                };
                let is_protocol = token.starts_with(b"HTTP/") && !has_status();
                previous = if is_protocol { Previous::Protocol } else { Previous::Number };
            } else if classes & LETTER != 0 {
                let dots = token.iter().rev().take_while(|byte| **byte == b'.').count();
                let word = token.get(..token.len() - dots).unwrap_or(token);
                let is_assigned = matches!(all.get(..start), Some([.., b'=' | b':']));
                let has_port = matches!(all.get(end..), Some([b':', b'0'..=b'9', ..]));
                if is_value(word, classes, is_assigned)
                    || has_port && classes & DOT != 0
                    || previous == Previous::Number && is_unit(word)
                {
                    self.ends_with_value = true;
                } else {
                    let is_name =
                        codes == KeptCodes::All && names_code(self.find_adjacent_word(all));
                    self.push(word, start, if is_name { Kind::Name } else { Kind::Text });
                    previous = self.classify(word);
                }
            }
        }
    }

    /// The last word so far. It is empty if a value has followed it.
    fn find_adjacent_word<'a>(&self, message: &'a [u8]) -> &'a [u8] {
        let last = self.list.last().filter(|_| !self.ends_with_value);
        last.and_then(|word| message.get(word.start..word.end)).unwrap_or_default()
    }

    /// Masks the strings and numbers of the SQL that was read. Its other words are names.
    pub(crate) fn mask_literals(&mut self, statement: &str) {
        for position in (0..self.list.len()).rev() {
            let Some(word) = self.list.get_mut(position) else { continue };
            let earlier = statement.get(..word.start).unwrap_or_default();
            let quotes = earlier.matches('\'').count() - earlier.matches("\\'").count();
            if quotes % 2 == 1 || matches!(word.kind, Kind::Status | Kind::Code) {
                self.mask(position);
            } else {
                word.kind = Kind::Name;
            }
        }
    }

    /// Masks the last word if it ends at `length`, where the message was cut.
    pub(crate) fn mask_cut_word(&mut self, length: usize) {
        self.list.pop_if(|word| word.end >= length);
        self.ends_with_value = true;
    }

    /// Turns a word into a value.
    pub fn mask(&mut self, position: usize) {
        self.list.remove(position);
        match self.list.get_mut(position) {
            Some(next) => next.follows_value = true,
            None => self.ends_with_value = true,
        }
    }

    /// Whether a value comes before the word at `position`, or at the end if there is no such word.
    pub(crate) fn has_value_at(&self, position: usize) -> bool {
        self.list.get(position).map_or(self.ends_with_value, |word| word.follows_value)
    }

    /// Notes the values of another message with the same words.
    pub(crate) fn include_values(&mut self, other: &Self) {
        for (word, other) in self.list.iter_mut().zip(&other.list) {
            word.follows_value |= other.follows_value;
        }
        self.ends_with_value |= other.ends_with_value;
    }

    fn push(&mut self, word: &[u8], start: usize, kind: Kind) {
        let follows_value = std::mem::take(&mut self.ends_with_value);
        let (hash, end) = (bytes::hash(word), start + word.len());
        self.list.push(Word { hash, start, end, kind, follows_value });
    }

    /// Keeps the segments of a path that are not identifiers. Returns the end of the path.
    fn read_route(&mut self, message: &[u8], mut start: usize) -> usize {
        let (end, _) = bytes::scan(message, start, SEPARATOR | bytes::QUOTE);
        let target = message.get(start..end).unwrap_or_default();
        let path = target.split(|byte| *byte == b'?').next().unwrap_or_default();
        for segment in path.split(|byte| *byte == b'/') {
            let (length, classes) = bytes::scan(segment, 0, DELIMITER | DIGIT | LOCATOR);
            let is_name = length == segment.len() && classes & LETTER != 0;
            let is_version = matches!(segment, [b'v', b'0'..=b'9']);
            if (is_name || is_version) && self.list.len() < MAX_WORDS {
                self.push(segment, start, Kind::Route);
            } else {
                self.ends_with_value |= !segment.is_empty();
            }
            start += segment.len() + 1;
        }
        self.ends_with_value |= path.len() < target.len();
        end
    }

    fn classify(&self, word: &[u8]) -> Previous {
        match word {
            _ if is_method(word) && self.list.len() <= MAX_WORDS_BEFORE_ROUTE => Previous::Method,
            b"status" | b"Status" | b"status_code" | b"statusCode" | b"StatusCode" | b"code"
            | b"HTTP" | b"responded" => Previous::BeforeStatus,
            _ => Previous::Other,
        }
    }
}

/// Whether spaces or bars surround a number, and no unit follows it.
fn stands_alone(message: &[u8], start: usize, end: usize) -> bool {
    let sides = [start.checked_sub(1).and_then(|before| message.get(before)), message.get(end)];
    sides.into_iter().flatten().all(|byte| bytes::classify(*byte) & SEPARATOR != 0)
        && !message.get(end + 1).is_some_and(u8::is_ascii_lowercase)
}

/// Whether the token at `start` is a number before a unit or a plural, as in `returned 500 rows`.
fn is_quantity(message: &[u8], start: usize) -> bool {
    let number_end = bytes::skip(message, start, DIGIT);
    let (word_end, _) = bytes::scan(message, number_end + 1, DELIMITER | DOT);
    let Some([b' ', word @ ..]) = message.get(number_end..word_end) else { return false };
    let is_in_pair = matches!(message.get(..start), Some([.., b'=']))
        || matches!(message.get(word_end), Some(b'=' | b':'));
    !is_in_pair && (is_unit(word) || is_plural(word))
}

/// Whether the word looks like a plural. `was`, `access`, `status` and `this` do not.
fn is_plural(word: &[u8]) -> bool {
    matches!(word, [_, _, .., letter, b's'] if !b"isu".contains(letter))
        && word.iter().all(u8::is_ascii_lowercase)
}

/// Returns the end and the classes of the token at `start`.
fn scan_token(message: &[u8], start: usize) -> (usize, u16) {
    let (end, classes) = bytes::scan(message, start, DELIMITER);
    if classes & (NON_ASCII | DIGIT | LOCATOR) != NON_ASCII | DIGIT {
        return (end, classes);
    }
    // Scripts without spaces join numbers to words.
    match bytes::skip(message, start, NON_ASCII) {
        end if end > start => (end, NON_ASCII),
        _ => bytes::scan(message, start, DELIMITER | NON_ASCII),
    }
}

/// Whether a token without digits is a value all the same.
fn is_value(word: &[u8], classes: u16, is_assigned: bool) -> bool {
    bytes::is_calendar_name(word)
        || is_assigned && matches!(word, b"true" | b"false" | b"null")
        || word.len() >= MIN_HEX_LETTERS && word.iter().all(u8::is_ascii_hexdigit)
        || classes & DOT != 0 && is_qualified_name(word)
}

/// Whether the word is a host or package name, as opposed to a class or a file.
fn is_qualified_name(word: &[u8]) -> bool {
    let mut parts = word.rsplit(|byte| *byte == b'.');
    let is_lowercase = |part: &[u8]| !part.is_empty() && part.iter().all(u8::is_ascii_lowercase);
    parts.next().is_some_and(is_lowercase) && parts.filter(|part| !part.is_empty()).count() >= 2
}

/// Units that programs choose by the size of the number.
fn is_unit(word: &[u8]) -> bool {
    matches!(
        word,
        [b'B' | b's']
            | [b'k' | b'K' | b'M' | b'G' | b'T', b'B']
            | [b'K' | b'M' | b'G' | b'T', b'i', b'B']
            | [b'n' | b'u' | b'm', b's']
            | b"sec"
            | b"min"
    )
}
