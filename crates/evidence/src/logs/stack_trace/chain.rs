//! Puts the exceptions of a trace in one order, from the outermost to the root cause.
//!
//! | Runtime | Prints the root cause | Prints its innermost frame |
//! |---|---|---|
//! | JVM, Node.js | Last, after `Caused by:` or `[cause]:` | First |
//! | .NET | Last, after `--->`, but its frames before all others | First |
//! | Python | First | Last |
//! | Go | First, as the first `panic:` | Below the last call of `panic` |

use super::call::{Call, Runtime};
use super::line::{Kind, Title, find_go_function, is_go_source};
use std::ops::Range;

/// Separates exceptions that .NET Framework prints on one line.
const INNER_MARK: &str = " ---> ";
/// More than any logger's header and sentence have. It bounds the time that a long line takes.
const MAX_WORDS_BEFORE_TITLE: usize = 40;

#[derive(Default)]
pub(super) struct Exception<'a> {
    /// Empty if only frames were printed.
    pub title: Title<'a>,
    /// The bytes of the title's line within the trace.
    pub span: Range<usize>,
    /// The innermost first.
    pub calls: Vec<Call<'a>>,
}

impl<'a> Exception<'a> {
    fn new(title: Title<'a>, line: &Line<'a>) -> Self {
        Self { title, span: line.span.clone(), calls: Vec::new() }
    }
}

#[derive(Default)]
pub(super) struct Chain<'a> {
    /// The root cause is the last.
    pub exceptions: Vec<Exception<'a>>,
    /// The frames that did not lead to the failure, such as those of suppressed exceptions.
    pub other_calls: Vec<Call<'a>>,
}

struct Line<'a> {
    text: &'a str,
    /// With the line break.
    span: Range<usize>,
}

fn list_lines(text: &str) -> impl Iterator<Item = Line<'_>> {
    let mut end = 0;
    text.split_inclusive('\n').map(move |line| {
        let start = end;
        end += line.len();
        Line { text: line.trim_end(), span: start..end }
    })
}

fn measure_indent(line: &str) -> usize {
    line.len() - line.trim_start().len()
}

impl<'a> Chain<'a> {
    /// The first frame decides whose syntax is read.
    pub fn read(text: &'a str) -> Self {
        for line in text.lines() {
            match Kind::of(strip_group_margin(line).unwrap_or(line)) {
                Kind::At(_) => break,
                Kind::Traceback | Kind::PythonFrame(_) => return read_python(text),
                Kind::Goroutine => return read_go(text),
                Kind::Text if is_go_source(line) => return read_go(text),
                _ => {}
            }
        }
        let mut reader = AtReader::default();
        list_lines(text).for_each(|line| reader.read(&line));
        reader.finish()
    }
}

/// How surely a line above the frames names their exception.
#[derive(Clone, Copy, Default, PartialEq, PartialOrd)]
enum Evidence {
    #[default]
    None,
    /// It starts with a capitalized word and a colon.
    AnyClass,
    /// It has an exception after other words, as in `Exception in thread "main" a.BException`.
    Mention,
    Exception,
    /// It starts with an exception and its package, which a log's own message seldom does.
    QualifiedException,
}

/// Reads the JVM, .NET and Node.js, whose frames start with `at`.
#[derive(Default)]
struct AtReader<'a> {
    chain: Chain<'a>,
    /// The exception that the next frame belongs to.
    current: usize,
    /// The best title so far, until the chain begins.
    outermost: Exception<'a>,
    evidence: Evidence,
    has_frames: bool,
    /// The indentation of the suppressed exception that is being read. Its own causes have at least
    /// as much.
    aside_indent: Option<usize>,
}

impl<'a> AtReader<'a> {
    fn read(&mut self, line: &Line<'a>) {
        let indent = measure_indent(line.text);
        let is_aside = self.aside_indent.is_some_and(|aside| indent >= aside);
        match Kind::of(line.text) {
            Kind::At(frame) => self.add_frame(frame, line),
            Kind::CausedBy(titles) if !is_aside => self.add_causes(titles, line),
            Kind::WrappedBy(title) if !is_aside => {
                self.begin();
                let title = Title::parse(title).unwrap_or_default();
                self.chain.exceptions.insert(0, Exception::new(title, line));
                self.current = 0;
                self.aside_indent = None;
            }
            Kind::EndOfInner => self.current = self.current.saturating_sub(1),
            Kind::Aside if !is_aside => self.aside_indent = Some(indent),
            Kind::EndOfAside => self.aside_indent = None,
            Kind::Omission => {
                if let Some(call) = self.select_calls().and_then(|calls| calls.last_mut())
                    && call.span.end == line.span.start
                {
                    call.span.end = line.span.end;
                }
            }
            // Few lines have the mark, and testing for it is much faster than splitting.
            Kind::Text if !self.has_frames && !line.text.contains(INNER_MARK) => {
                self.offer_title(line.text.trim_start(), line);
            }
            Kind::Text if !self.has_frames => {
                let (outer, inner) = line.text.split_once(INNER_MARK).unwrap_or((line.text, ""));
                self.offer_title(outer.trim_start(), line);
                self.add_causes(inner, line);
            }
            _ => {}
        }
    }

    fn offer_title(&mut self, text: &'a str, line: &Line<'a>) {
        let (evidence, title) = weigh_title(text);
        // Any message can look like a class name, so a later line always replaces such a weak
        // match.
        if evidence > self.evidence || self.evidence == Evidence::AnyClass {
            self.evidence = evidence;
            self.outermost = Exception::new(title, line);
        }
    }

    fn begin(&mut self) {
        if self.chain.exceptions.is_empty() {
            self.chain.exceptions.push(std::mem::take(&mut self.outermost));
        }
    }

    fn add_causes(&mut self, titles: &'a str, line: &Line<'a>) {
        for text in titles.split(INNER_MARK) {
            // Node.js puts an error without frames in brackets. Its cause may also be any value.
            let title = Title::parse(text.trim_start_matches('['));
            if let Some(title) = title.filter(|title| !title.is_keyword()) {
                self.begin();
                self.current = self.chain.exceptions.len();
                self.chain.exceptions.push(Exception::new(title, line));
                self.aside_indent = None;
            }
        }
    }

    fn add_frame(&mut self, frame: &'a str, line: &Line<'a>) {
        self.begin();
        self.has_frames = true;
        if let Some(calls) = self.select_calls() {
            calls.push(Call::parse_at(frame, line.span.clone(), calls.last()));
        }
    }

    fn select_calls(&mut self) -> Option<&mut Vec<Call<'a>>> {
        if self.aside_indent.is_some() {
            return Some(&mut self.chain.other_calls);
        }
        Some(&mut self.chain.exceptions.get_mut(self.current)?.calls)
    }

    fn finish(mut self) -> Chain<'a> {
        // Without frames, only a line that starts with an exception is a trace.
        if self.evidence >= Evidence::Exception {
            self.begin();
        }
        self.chain
    }
}

fn weigh_title(text: &str) -> (Evidence, Title<'_>) {
    let title = Title::parse(text).filter(|title| !title.is_keyword());
    if let Some(title) = title.filter(|title| title.is_exception()) {
        let is_qualified = title.class.contains('.');
        return (
            if is_qualified { Evidence::QualifiedException } else { Evidence::Exception },
            title,
        );
    }
    // A class with a package is accepted at once, because its message may quote another exception.
    if let Some(title) = title.filter(|title| title.class.contains('.')) {
        return (Evidence::Mention, title);
    }
    let words = text.split_inclusive(' ').scan(0, |end, word| {
        let start = *end;
        *end += word.len();
        text.get(start..)
    });
    let mut mentions = words.take(MAX_WORDS_BEFORE_TITLE).filter_map(Title::parse);
    let mention =
        mentions.find(|title| title.is_exception() && title.class.contains(char::is_uppercase));
    match (mention, title) {
        (Some(mention), _) => (Evidence::Mention, mention),
        (None, Some(title)) => (Evidence::AnyClass, title),
        (None, None) => (Evidence::None, Title::default()),
    }
}

/// Removes the border that Python draws beside an exception group.
fn strip_group_margin(line: &str) -> Option<&str> {
    let rest = line.trim_start().strip_prefix(['|', '+'])?;
    Some(rest.strip_prefix(' ').unwrap_or(rest))
}

fn read_python(text: &str) -> Chain<'_> {
    let mut reader = PythonReader::default();
    list_lines(text).for_each(|line| reader.read(&line));
    reader.close();
    reader.chain
}

#[derive(Default)]
struct PythonReader<'a> {
    chain: Chain<'a>,
    /// The traceback whose exception is still to come. Its outermost frame is first.
    open: Exception<'a>,
    frame_indent: usize,
    /// The index at which the next exception is inserted. An exception wraps those printed before
    /// it, unless it is a member of a group.
    position: usize,
    /// Whether the last exception was a group of one, whose member is then its cause.
    has_sole_member: bool,
    /// Whether the members of a larger group are being read.
    is_aside: bool,
}

impl<'a> PythonReader<'a> {
    fn read(&mut self, line: &Line<'a>) {
        let inner = strip_group_margin(line.text);
        let text = inner.unwrap_or(line.text);
        match Kind::of(text) {
            Kind::Traceback => {
                self.close();
                if inner.is_none() {
                    self.position = 0;
                    self.is_aside = false;
                }
            }
            Kind::PythonFrame(frame) => {
                self.frame_indent = measure_indent(text);
                self.open.calls.push(Call::parse_python(frame, line.span.clone()));
            }
            _ if text.starts_with("-+-") => {
                self.position = self.chain.exceptions.len();
                self.is_aside |= !self.has_sole_member;
            }
            _ => self.read_text(text, line),
        }
    }

    /// Reads the code of a frame, or the exception, which is indented less.
    fn read_text(&mut self, text: &'a str, line: &Line<'a>) {
        let Some(call) = self.open.calls.last_mut() else { return };
        if measure_indent(text) >= self.frame_indent.max(1) {
            if call.span.end == line.span.start {
                call.span.end = line.span.end;
            }
        } else if let Some(title) = Title::parse(text.trim_start()) {
            self.open.title = title;
            self.open.span = line.span.clone();
            self.has_sole_member = title.message.ends_with("(1 sub-exception)");
            self.close();
        }
    }

    fn close(&mut self) {
        let mut exception = std::mem::take(&mut self.open);
        exception.calls.reverse();
        if self.is_aside {
            self.chain.other_calls.append(&mut exception.calls);
        } else if !exception.calls.is_empty() {
            self.chain.exceptions.insert(self.position, exception);
        }
    }
}

fn read_go(text: &str) -> Chain<'_> {
    let mut panic = Exception::default();
    let mut other_calls = Vec::new();
    let mut goroutines = 0_usize;
    let mut previous = Line { text: "", span: 0..0 };
    for line in list_lines(text) {
        if Kind::of(line.text) == Kind::Goroutine {
            goroutines += 1;
        } else if !is_go_source(line.text) {
            if panic.title.class.is_empty()
                && panic.calls.is_empty()
                && let Some(title) = find_panic(line.text)
            {
                panic = Exception::new(title, &line);
            }
        } else if let Some(function) = find_go_function(previous.text) {
            let span = previous.span.start..line.span.end;
            let call = Call::new(Runtime::Go, function, line.text, span);
            if goroutines > 1 {
                other_calls.push(call);
            } else {
                // The frames above a call of `panic` ran after it, to recover or to clean up.
                if matches!(function, "panic" | "runtime.gopanic") {
                    other_calls.append(&mut panic.calls);
                }
                panic.calls.push(call);
            }
        }
        previous = line;
    }
    Chain { exceptions: vec![panic], other_calls }
}

fn find_panic(line: &str) -> Option<Title<'_>> {
    // `net/http` writes `http: panic serving ADDRESS: message`.
    if let Some((_, served)) = line.split_once("panic serving ") {
        return Some(Title { class: "panic", message: served.split_once(": ")?.1 });
    }
    ["panic", "fatal error"].into_iter().find_map(|class| {
        let (_, rest) = line.split_once(class)?;
        Some(Title { class, message: rest.strip_prefix(": ")? })
    })
}
