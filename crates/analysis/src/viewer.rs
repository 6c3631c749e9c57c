//! Pages through the decoded text of a file.

use crate::Options;
use crate::input::{Input, Line};
use crate::readers::log::Level;
use crate::record::{PartKind, Splitter};
use crate::text::truncate;
use evidence::time::Micros;
use std::collections::VecDeque;
use std::io::{self, Read};

const PAGE_LINES: usize = 200;
/// A page ends early at this size. Longer lines are truncated.
const PAGE_BYTES: usize = 256 * 1024;

/// A line without a timestamp, such as a stack frame, has the time and level of the line above.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Filter {
    /// Matched without regard to case.
    pub search: String,
    pub min_level: Option<Level>,
    pub from: Option<Micros>,
    pub to: Option<Micros>,
}

#[derive(Clone, Debug, Default)]
pub struct Page {
    pub lines: Vec<PageLine>,
    /// The matching lines in the whole file; `None` without a filter.
    pub matches: Option<usize>,
    /// The first line of the previous page.
    pub previous: Option<u32>,
    /// The first line of the next page.
    pub next: Option<u32>,
}

#[derive(Clone, Debug)]
pub struct PageLine {
    pub number: u32,
    pub text: String,
    pub level: Option<Level>,
    pub is_truncated: bool,
}

/// Returns the matching lines from line `start` on.
pub fn read_page(
    source: &mut dyn Read,
    options: &Options,
    filter: &Filter,
    start: u32,
) -> io::Result<Page> {
    let mut input = Input::open_verbatim(source, options)?;
    let is_filtered = *filter != Filter::default();
    let mut matcher = Matcher {
        filter,
        search: filter.search.to_lowercase(),
        splitter: Splitter::default(),
        at: None,
        level: None,
    };
    let mut builder = PageBuilder { start, ..PageBuilder::default() };
    let mut has_more = true;
    while has_more && (is_filtered || builder.page.next.is_none()) {
        has_more = input.read_chunk(|line| {
            if matcher.matches(line) {
                builder.add(line);
            }
            Ok(())
        })?;
    }
    Ok(Page {
        matches: is_filtered.then_some(builder.matches),
        previous: builder.find_previous(),
        ..builder.page
    })
}

struct Matcher<'a> {
    filter: &'a Filter,
    search: String,
    splitter: Splitter,
    at: Option<Micros>,
    level: Option<Level>,
}

impl Matcher<'_> {
    fn matches(&mut self, line: &Line<'_>) -> bool {
        let Filter { min_level, from, to, .. } = *self.filter;
        if min_level.is_some() || from.is_some() || to.is_some() {
            let records = line.parse_json();
            let (at, level) = match records.first() {
                Some(first) => (
                    Some(line.times.resolve(first.timestamp)),
                    records.iter().filter_map(Level::of_record).max(),
                ),
                None => {
                    let part = self.splitter.read(line);
                    let is_continued = part.kind == PartKind::Continuation;
                    let inherited =
                        || Level::find(line.text).or(self.level).filter(|_| is_continued);
                    (part.at, part.level.or_else(inherited))
                }
            };
            (self.at, self.level) = (at.or(self.at), level);
        }
        self.level >= min_level
            && self.at >= from
            && to.is_none_or(|to| self.at.is_some_and(|at| at.secs() <= to.secs()))
            && (self.search.is_empty() || line.text.to_lowercase().contains(&self.search))
    }
}

#[derive(Default)]
struct PageBuilder {
    start: u32,
    page: Page,
    bytes: usize,
    matches: usize,
    /// The number and size of the last matches before `start`.
    earlier: VecDeque<(u32, usize)>,
}

impl PageBuilder {
    fn add(&mut self, line: &Line<'_>) {
        let text = truncate(line.text, PAGE_BYTES);
        self.matches += 1;
        if line.number < self.start {
            self.earlier.push_front((line.number, text.len()));
            self.earlier.truncate(PAGE_LINES);
        } else if self.page.lines.len() < PAGE_LINES && self.bytes < PAGE_BYTES {
            self.bytes += text.len();
            self.page.lines.push(PageLine {
                number: line.number,
                text: text.replace('\r', " "),
                level: Level::of_line(line),
                is_truncated: text.len() < line.text.len(),
            });
        } else {
            self.page.next.get_or_insert(line.number);
        }
    }

    fn find_previous(&self) -> Option<u32> {
        let mut bytes = 0;
        let fitting = self.earlier.iter().take_while(|(_, size)| {
            bytes += size;
            bytes <= PAGE_BYTES
        });
        fitting.last().map(|(number, _)| *number)
    }
}
