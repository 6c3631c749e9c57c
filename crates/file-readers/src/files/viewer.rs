//! Pages through the decoded text of a file.

mod entries;

pub use entries::find_span;

use crate::input::text::truncate;
use crate::input::{Input, Line, Options, Prefix};
use crate::logs::level::Level;
use crate::logs::record::{Layout, Part, PartKind, Splitter, may_report_crash};
use evidence::logs::entries::LogTimeParser;
use evidence::time::Micros;
use std::collections::VecDeque;
use std::io::{self, Read};

const PAGE_LINES: usize = 200;
/// A page ends early at this size. Longer lines are truncated.
const PAGE_BYTES: usize = 256 * 1024;
/// The headings of Loki's tools, which may give every entry its level, end before this line.
const HEADING_LINES: u32 = 10;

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

/// How the lines of one file are read. Finding that out takes longer than reading a page, so keep it
/// for the next page or search.
#[derive(Clone, Debug)]
pub struct FileLayout {
    layout: Layout,
    prefix: Prefix,
    parser: LogTimeParser,
}

impl FileLayout {
    /// Reads only the start of a large file.
    pub fn survey(source: &mut dyn Read, options: &Options) -> io::Result<Self> {
        let mut input = Input::open_verbatim(source, options)?;
        let layout = Layout::decide(&mut input)?;
        Ok(Self { layout, prefix: input.prefix, parser: input.times.parser })
    }

    /// Opens the surveyed file to read its entries.
    pub fn open<'a>(
        &self,
        source: &'a mut dyn Read,
        options: &'a Options,
    ) -> io::Result<Input<'a>> {
        let mut input = Input::open(source, options)?;
        // The survey of a response of Loki's API has also seen its JSON, so the entries need their own.
        if input.is_at_start() {
            input.prefix = self.prefix;
            input.times.parser = self.parser;
            self.layout.keep_in(&mut input);
        }
        Ok(input)
    }

    /// Like [`read_page`], for the file and the options that were surveyed.
    pub fn read_page(
        &self,
        source: &mut dyn Read,
        options: &Options,
        filter: &Filter,
        start: u32,
    ) -> io::Result<Page> {
        let mut input = Input::open_verbatim(source, options)?;
        input.prefix = self.prefix;
        input.times.parser = self.parser;
        collect_page(input, self.layout.clone(), filter, start)
    }
}

/// Returns the matching lines from line `start` on.
pub fn read_page(
    source: &mut dyn Read,
    options: &Options,
    filter: &Filter,
    start: u32,
) -> io::Result<Page> {
    let mut input = Input::open_verbatim(source, options)?;
    let layout = Layout::decide(&mut input)?;
    collect_page(input, layout, filter, start)
}

fn collect_page(
    mut input: Input<'_>,
    layout: Layout,
    filter: &Filter,
    start: u32,
) -> io::Result<Page> {
    let mut splitter = Splitter::new(layout);
    let is_filtered = *filter != Filter::default();
    let needs_every_part =
        filter.min_level.is_some() || filter.from.is_some() || filter.to.is_some();
    let mut matcher = Matcher {
        filter,
        search: filter.search.to_lowercase(),
        at: None,
        level: None,
        own_level: None,
    };
    let mut builder = PageBuilder { start, ..PageBuilder::default() };
    let mut has_more = true;
    while has_more && (is_filtered || builder.page.next.is_none()) {
        has_more = input.read_chunk(|line| {
            if !needs_every_part && !matcher.has_text(line) {
                return Ok(());
            }
            let is_shown = builder.would_show(line);
            if needs_every_part || is_shown || line.number < HEADING_LINES {
                matcher.advance(line, split(&mut splitter, line));
            }
            if needs_every_part && !(matcher.is_in_range() && matcher.has_text(line)) {
                return Ok(());
            }
            builder.add(line, matcher.own_level);
            Ok(())
        })?;
    }
    Ok(Page {
        matches: is_filtered.then_some(builder.matches),
        previous: builder.find_previous(),
        ..builder.page
    })
}

/// A line with several records stands for the first time and the highest level among them.
fn split(splitter: &mut Splitter, line: &Line<'_>) -> Part {
    let records = line.parse_json();
    let parts = records.iter().map(|record| splitter.read_record(line, record));
    let part = parts.reduce(|mut first, next| {
        first.level = first.level.max(next.level);
        first
    });
    part.unwrap_or_else(|| splitter.read_text(line))
}

struct Matcher<'a> {
    filter: &'a Filter,
    search: String,
    /// The time and level of the last line, which may be inherited from the lines above.
    at: Option<Micros>,
    level: Option<Level>,
    /// The level that the last line states.
    own_level: Option<Level>,
}

impl Matcher<'_> {
    fn advance(&mut self, line: &Line<'_>, part: Part) {
        self.at = part.at.or(self.at);
        if matches!(part.kind, PartKind::Start | PartKind::Message) {
            let of_crash = || may_report_crash(line.content()).then_some(Level::Error);
            self.own_level = part.level.or_else(of_crash);
            self.level = self.own_level;
        } else {
            // A filter must not hide a line with `ERROR` because it continues a harmless entry.
            self.own_level = part.level.or_else(|| Level::find(line.text));
            self.level = self.own_level.or(self.level);
        }
    }

    fn is_in_range(&self) -> bool {
        let Filter { min_level, from, to, .. } = *self.filter;
        self.level >= min_level
            && self.at >= from
            && to.is_none_or(|to| self.at.is_some_and(|at| at.secs() <= to.secs()))
    }

    fn has_text(&self, line: &Line<'_>) -> bool {
        self.search.is_empty() || line.text.to_lowercase().contains(&self.search)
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
    fn would_show(&self, line: &Line<'_>) -> bool {
        line.number >= self.start && self.page.lines.len() < PAGE_LINES && self.bytes < PAGE_BYTES
    }

    fn add(&mut self, line: &Line<'_>, level: Option<Level>) {
        let text = truncate(line.text, PAGE_BYTES);
        self.matches += 1;
        if line.number < self.start {
            self.earlier.push_front((line.number, text.len()));
            self.earlier.truncate(PAGE_LINES);
        } else if self.would_show(line) {
            self.bytes += text.len();
            self.page.lines.push(PageLine {
                number: line.number,
                text: text.replace('\r', " "),
                level,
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
