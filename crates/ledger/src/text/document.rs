//! Reads the Markdown of a document, such as a post-mortem that was drafted in a repository.
//!
//! Inquest's texts are written like chat messages: each line end counts, and they have no task lists
//! or footnotes. A document is converted to such a text before it enters a report. A published version
//! stores the result, so no later change to these rules alters it.

use super::scan::{is_web_url, split_citation};
use super::tokens::{GUARD, LINE_SEPARATOR, Prepared, unguard};
use super::{escape_markdown, truncate_words};
use pulldown_cmark::{Event, LinkType, Tag, TagEnd};
use std::collections::BTreeMap;
use std::ops::Range;

/// Editors wrap at 60 to 100 columns. If all lines are far shorter, their author broke them.
const MIN_WRAP_COLUMNS: usize = 40;
/// A label such as `Time to detect:` has at most this many words.
const MAX_LABEL_WORDS: usize = 3;
/// The further paragraphs of a footnote are indented by this much.
const FOOTNOTE_INDENTS: [&str; 2] = ["\n    ", "\n\t"];
/// Bounds the search for the end of a tag or of a footnote's label.
const MAX_TAG_BYTES: usize = 500;
/// Enough to recognize an image by its address, which may hold all its data.
const MAX_ADDRESS_CHARS: usize = 80;
const SUPERSCRIPT_DIGITS: &str = "⁰¹²³⁴⁵⁶⁷⁸⁹";

/// The number of each footnote of a report, by its label in lower case.
#[derive(Default)]
pub struct Footnotes(BTreeMap<String, usize>);

impl Footnotes {
    /// A label that is a number keeps it, and the other labels get the numbers above those.
    pub fn collect<'a>(texts: impl Iterator<Item = &'a str>) -> Self {
        let find_label = |line: &str| {
            let (label, _) = line.trim_start().strip_prefix("[^")?.split_once("]:")?;
            Some(label.to_lowercase())
        };
        let labels: Vec<String> = texts.flat_map(str::lines).filter_map(find_label).collect();
        let read_number = |label: &String| label.parse::<u16>().ok().map(usize::from);
        let mut last = labels.iter().filter_map(read_number).max().unwrap_or(0);
        let mut numbers = BTreeMap::new();
        for label in labels {
            numbers.entry(label).or_insert_with_key(|label| {
                read_number(label).unwrap_or_else(|| {
                    last += 1;
                    last
                })
            });
        }
        Self(numbers)
    }

    /// The length of a leading `[^label]`, and its mark. The parentheses tell a mark from a power.
    fn read_mark(&self, text: &str) -> Option<(usize, String)> {
        let label = text.strip_prefix("[^")?;
        let label = label.get(..find_nearby(label, b']')?)?;
        let number = self.0.get(&label.to_lowercase())?.to_string();
        let raise = |digit: u8| SUPERSCRIPT_DIGITS.chars().nth(usize::from(digit - b'0'));
        let digits: String = number.bytes().filter_map(raise).collect();
        Some((label.len() + "[^]".len(), format!("⁽{digits}⁾")))
    }
}

pub struct Converted {
    pub text: String,
    /// The addresses of the images that a report cannot show, because they are no evidence.
    pub missing_images: Vec<String>,
}

/// Joins wrapped lines, and rewrites `<br>`, task lists, footnotes and missing images. Everything else
/// stays as it was typed.
pub fn convert_document(source: &str, footnotes: &Footnotes) -> Converted {
    let prepared = Prepared::for_document(source);
    let mut converter = Converter {
        source: &prepared.source,
        footnotes,
        edits: Vec::new(),
        missing_images: Vec::new(),
        lines: Vec::new(),
        line_end: None,
        is_in_code: false,
    };
    for (event, range) in prepared.parse() {
        converter.track_lines(&event, &range);
        converter.convert(&event, range);
    }
    converter.finish()
}

struct Edit {
    range: Range<usize>,
    replacement: String,
}

struct Line<'a> {
    /// From its first word on.
    text: &'a str,
    /// The soft line break and the indentation in front of it.
    gap: Option<Range<usize>>,
}

struct Converter<'a> {
    source: &'a str,
    footnotes: &'a Footnotes,
    edits: Vec<Edit>,
    missing_images: Vec<String>,
    /// The lines of the current paragraph.
    lines: Vec<Line<'a>>,
    /// The soft line break that the last event was.
    line_end: Option<Range<usize>>,
    is_in_code: bool,
}

impl<'a> Converter<'a> {
    fn read_from(&self, offset: usize) -> &'a str {
        self.source.get(offset..).unwrap_or_default()
    }

    fn replace(&mut self, range: Range<usize>, replacement: impl Into<String>) {
        self.edits.push(Edit { range, replacement: replacement.into() });
    }

    fn track_lines(&mut self, event: &Event<'_>, range: &Range<usize>) {
        let ends_lines = match event {
            Event::Start(tag) => !is_inline(tag.to_end()),
            Event::End(tag) => !is_inline(*tag),
            other => matches!(other, Event::HardBreak),
        };
        if ends_lines {
            return self.join_wrapped_lines();
        }
        let gap = self.line_end.take().map(|end| {
            let rest = self.read_from(end.end).trim_start_matches([' ', '\t', '>']);
            end.start..(self.source.len() - rest.len()).min(range.start).max(end.end)
        });
        if gap.is_some() || self.lines.is_empty() {
            let rest = self.read_from(gap.as_ref().map_or(range.start, |gap| gap.end));
            self.lines.push(Line { text: rest.lines().next().unwrap_or_default(), gap });
        }
        self.line_end = matches!(event, Event::SoftBreak).then(|| range.clone());
    }

    /// Short lines keep their ends. So do several lines with labels, as in a chat or a list of times.
    fn join_wrapped_lines(&mut self) {
        let lines = std::mem::take(&mut self.lines);
        let is_wrapped = lines.iter().zip(lines.iter().skip(1)).any(|(line, next)| {
            let word = next.text.split(' ').next().unwrap_or_default();
            line.text.chars().count() + word.chars().count() >= MIN_WRAP_COLUMNS
        });
        let has_labels = lines.iter().filter(|line| has_label(line.text)).count() > 1;
        for Line { text, gap } in lines {
            let Some(gap) = gap else { continue };
            // After `<br>`, the line end would be a second break.
            let follows_break = self.source.get(..gap.start).is_some_and(ends_with_break);
            if follows_break {
                self.replace(gap, "");
            } else if is_wrapped && !(has_labels && has_label(text)) {
                self.replace(gap, " ");
            }
        }
    }

    fn convert(&mut self, event: &Event<'_>, range: Range<usize>) {
        match event {
            Event::Start(Tag::CodeBlock(_)) => self.is_in_code = true,
            Event::End(TagEnd::CodeBlock) => self.is_in_code = false,
            Event::Text(_) | Event::FootnoteReference(_) if !self.is_in_code => {
                self.convert_text(range);
            }
            Event::TaskListMarker(is_done) => {
                let indent = self.read_from(range.start).find('[').unwrap_or(0);
                let start = range.start + indent;
                self.replace(start..start + "[ ]".len(), if *is_done { "☑" } else { "☐" });
            }
            Event::Start(Tag::FootnoteDefinition(_)) => self.convert_footnote(range),
            Event::Start(Tag::Image { link_type, dest_url, .. }) => {
                self.convert_image(range, *link_type, &unguard(dest_url));
            }
            _ => {}
        }
    }

    /// The parser leaves HTML as text, and so the mark of a footnote that another section defines.
    fn convert_text(&mut self, range: Range<usize>) {
        let text = self.source.get(range.clone()).unwrap_or_default();
        for (offset, _) in text.match_indices(['<', '[']) {
            let start = range.start + offset;
            let Some((before, rest)) = self.source.split_at_checked(start) else { continue };
            if before.ends_with('\\') {
                continue;
            }
            if let Some((length, mark)) = self.footnotes.read_mark(rest) {
                self.replace(start..start + length, mark);
            } else if let Some(tag) = read_tag(rest) {
                if is_break(tag) {
                    self.replace(start..start + tag.len(), LINE_SEPARATOR);
                } else if let Some(address) = find_image_address(tag) {
                    self.missing_images.push(truncate_words(address, MAX_ADDRESS_CHARS));
                }
            }
        }
    }

    /// A footnote becomes a paragraph that starts with its mark.
    fn convert_footnote(&mut self, range: Range<usize>) {
        let text = self.source.get(range.clone()).unwrap_or_default();
        let start = range.start + text.find('[').unwrap_or(0);
        let Some((length, mark)) = self.footnotes.read_mark(self.read_from(start)) else { return };
        self.replace(start..start + length + ":".len(), format!("\n{mark}"));
        for indent in FOOTNOTE_INDENTS {
            for (offset, _) in text.match_indices(indent) {
                let line_end = range.start + offset;
                self.replace(line_end + 1..line_end + indent.len(), "");
            }
        }
    }

    /// A figure stays, and so does a remote image, which is printed as a link.
    fn convert_image(&mut self, range: Range<usize>, link_type: LinkType, address: &str) {
        if link_type == LinkType::Inline && split_citation(address).is_some() {
            return;
        }
        let name = truncate_words(address, MAX_ADDRESS_CHARS);
        if !is_web_url(address) {
            let image = self.source.get(range.start + "![".len()..range.end).unwrap_or_default();
            let end = image.rfind("](").or_else(|| image.find(']')).unwrap_or(0);
            let caption = match image.get(..end).unwrap_or_default().trim() {
                "" => escape_markdown(&name),
                caption => caption.to_owned(),
            };
            self.replace(range, format!("\\[Missing image: {caption}\\]"));
        }
        self.missing_images.push(name);
    }

    /// Of two edits that overlap, the one that starts first applies.
    fn finish(mut self) -> Converted {
        self.edits.sort_by_key(|edit| edit.range.start);
        let mut text = String::with_capacity(self.source.len());
        let mut end = 0;
        for Edit { range, replacement } in &self.edits {
            if let Some(unchanged) = self.source.get(end..range.start) {
                text.extend([unchanged, replacement.as_str()]);
                end = range.end;
            }
        }
        text.push_str(self.read_from(end));
        Converted { text: unguard(&text), missing_images: self.missing_images }
    }
}

fn is_inline(tag: TagEnd) -> bool {
    matches!(
        tag,
        TagEnd::Emphasis | TagEnd::Strong | TagEnd::Strikethrough | TagEnd::Link | TagEnd::Image
    )
}

/// Whether a line starts like `Impact:`, `**Time to detect:**` or `13:05`.
fn has_label(line: &str) -> bool {
    let words = line.split(' ').map(|word| word.trim_matches(['*', '_', '[', ']']));
    let is_clock = |word: &str| word.starts_with(char::is_numeric) && word.contains(':');
    words.clone().next().is_some_and(is_clock)
        || words.take(MAX_LABEL_WORDS).any(|word| word.ends_with(':'))
}

fn find_nearby(text: &str, wanted: u8) -> Option<usize> {
    text.bytes().take(MAX_TAG_BYTES).position(|byte| byte == wanted)
}

/// The HTML tag that starts `text`, with its angle brackets.
fn read_tag(text: &str) -> Option<&str> {
    text.get(..=find_nearby(text, b'>')?).filter(|tag| tag.starts_with('<'))
}

fn is_break(tag: &str) -> bool {
    let name = tag.trim_start_matches(['<', GUARD]).trim_end_matches(['>', '/', ' ']);
    name.eq_ignore_ascii_case("br")
}

fn ends_with_break(text: &str) -> bool {
    let text = text.trim_end_matches(' ');
    let length = text.bytes().rev().take(MAX_TAG_BYTES).position(|byte| byte == b'<');
    let tag = length.and_then(|length| text.get(text.len() - length - 1..));
    tag.is_some_and(|tag| tag.ends_with('>') && is_break(tag))
}

fn find_image_address(tag: &str) -> Option<&str> {
    let attributes = tag.trim_start_matches(['<', GUARD]).strip_prefix("img")?;
    let (_, address) = attributes.split_once("src=")?;
    address.trim_start_matches(['"', '\'']).split(['"', '\'', ' ', '>']).next()
}
