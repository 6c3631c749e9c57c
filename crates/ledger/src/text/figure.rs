//! Figures in Markdown. `![Caption](E-55)` shows evidence, the proof of a finding, or the measured
//! effect of an action. Its options belong to this one placement:
//!
//! | Destination | Shows |
//! |---|---|
//! | `E-28:4-9,12` | Only these lines |
//! | `E-91?from=2026-09-10T13:00:00Z&to=2026-09-10T14:00:00Z` | This part of a chart |
//! | `E-91?hide=web-1&hide=web-2` | A chart without these series |
//! | `E-91?marks=trigger,impact,alert,fix,A-2` | Only these marks, or none with `marks=none` |
//! | `E-91?mark=2026-09-10T13:20:00Z,Cache%20full` | One more mark |
//! | `E-91?style=key` | A higher chart, with the impact, the alert and its threshold |
//! | `F-3?of=E-7` | This evidence of a finding, without the choices of the finding's author |
//! | `E-28 "timed out after 4000 ms"` | The lines or series that match these words |
//! | `E-91?sentence=own` | What follows the caption's first `;`, in place of Inquest's sentence |
//!
//! Texts are escaped only with backslashes and percent-encoding, which a redaction sees through.

mod destination;

pub use destination::{format_lines, parse_lines};

use super::scan::split_citation;
use super::tokens::{GUARD, Prepared, unguard};
use crate::id::{AnyId, EvidenceId};
use evidence::time::{Micros, Window};
use pulldown_cmark::{Event, LinkType, Tag, TagEnd};
use serde::{Deserialize, Serialize};
use std::ops::Range;

/// A longer caption is a paragraph, which belongs in the text.
const MAX_CAPTION_CHARS: usize = 500;
/// This many characters fit on one line beneath a printed chart.
pub(crate) const MAX_LABEL_CHARS: usize = 60;
/// An author's sentence follows the caption and this, where a search and the number check find it.
const SENTENCE_SEPARATOR: char = ';';

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Figure {
    /// Evidence, a finding or an action. A redaction knows its stored name as that of an ID.
    #[serde(rename = "id")]
    pub subject: AnyId,
    /// Which evidence of a finding is shown. Without it, any option that is not given is as the
    /// finding's author saw it.
    pub evidence: Option<EvidenceId>,
    /// Plain text. It is empty for the usual title.
    pub caption: String,
    /// Plain text that takes the place of Inquest's sentence about what the figure shows.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sentence: Option<String>,
    /// Words that choose the lines or series, as those of a finding do. They are not printed.
    pub about: String,
    pub from: Option<Micros>,
    pub to: Option<Micros>,
    pub hidden_series: Vec<String>,
    /// In ascending order.
    pub lines: Vec<u32>,
    /// `None` for the usual marks, which follow the record.
    pub marks: Option<Vec<MarkName>>,
    pub added_marks: Vec<LabelledTime>,
    pub is_key_chart: bool,
    /// Why an option could not be read, as may happen after a redaction.
    pub problem: Option<String>,
}

/// A time of the record that a chart can mark.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MarkName {
    Trigger,
    Impact,
    Alert,
    Fix,
    /// A timeline entry or an action.
    #[serde(rename = "id")]
    Item(AnyId),
}

impl MarkName {
    pub const KEY_TIMES: [Self; 4] = [Self::Trigger, Self::Impact, Self::Alert, Self::Fix];
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct LabelledTime {
    pub at: Micros,
    /// Plain text.
    pub label: String,
}

impl LabelledTime {
    pub fn new(at: Micros, label: String) -> Self {
        Self { at, label }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FoundFigure {
    /// The bytes of its Markdown.
    pub range: Range<usize>,
    pub figure: Figure,
    /// The first offset after it at which the text can be divided without breaking its markup.
    pub next_break: usize,
}

impl Figure {
    pub fn new(subject: AnyId) -> Self {
        Self {
            subject,
            evidence: None,
            caption: String::new(),
            sentence: None,
            about: String::new(),
            from: None,
            to: None,
            hidden_series: Vec::new(),
            lines: Vec::new(),
            marks: None,
            added_marks: Vec::new(),
            is_key_chart: false,
            problem: None,
        }
    }

    /// Returns `None` unless `markdown` is one figure and nothing else.
    pub fn parse(markdown: &str) -> Option<Self> {
        let markdown = markdown.trim();
        let found = find_figures(markdown).pop()?;
        (found.range == (0..markdown.len())).then_some(found.figure)
    }

    pub fn to_markdown(&self) -> String {
        let about = match escape(&self.about, "\\`\"&|") {
            words if words.is_empty() => words,
            words => format!(" \"{words}\""),
        };
        let special = "\\`[]<|";
        let words = match &self.sentence {
            Some(sentence) => {
                let caption = escape(&self.caption, &format!("{special}{SENTENCE_SEPARATOR}"));
                format!("{caption}{SENTENCE_SEPARATOR} {}", escape(sentence, special))
            }
            None => escape(&self.caption, special),
        };
        format!("![{words}]({}{about})", self.write_destination())
    }

    /// All that its author wrote for the reader: the caption and the sentence.
    pub fn join_typed_texts(&self) -> String {
        format!("{}\n{}", self.caption, self.sentence.as_deref().unwrap_or_default())
    }

    /// Takes the caption and the sentence from the source of an image, instead of the parser's events,
    /// which would lose the stars of `2*3*4`.
    fn read_typed_texts(&mut self, image: &str) {
        let mut letters = find_bracketed(image).unwrap_or_default().chars().peekable();
        let (mut caption, mut sentence) = (String::new(), None::<String>);
        while let Some(letter) = letters.next() {
            if letter == SENTENCE_SEPARATOR && self.sentence.is_some() && sentence.is_none() {
                sentence = Some(String::new());
                continue;
            }
            let escaped = letters.next_if(|next| letter == '\\' && next.is_ascii_punctuation());
            sentence.as_mut().unwrap_or(&mut caption).push(escaped.unwrap_or(letter));
        }
        self.caption = join_words(&caption);
        self.sentence = sentence.map(|text| join_words(&text)).filter(|text| !text.is_empty());
    }

    /// The chosen range, which is unbounded at an end that is not given.
    pub fn find_range(&self) -> Option<Window> {
        self.from.or(self.to)?;
        Window::new(self.from.unwrap_or(Micros(i64::MIN)), self.to.unwrap_or(Micros(i64::MAX)))
    }

    /// Says what is wrong with the options, whatever the record holds.
    pub fn find_problem(&self) -> Option<String> {
        let has_bad_label =
            |mark: &LabelledTime| !(1..=MAX_LABEL_CHARS).contains(&mark.label.chars().count());
        if self.from.zip(self.to).is_some_and(|(from, to)| to <= from) {
            Some("the range must end after it starts".to_owned())
        } else if self.added_marks.iter().any(has_bad_label) {
            Some(format!("a mark needs a label of at most {MAX_LABEL_CHARS} characters"))
        } else {
            self.problem.clone()
        }
    }
}

/// Lists the figures in order. Code and links have none.
pub fn find_figures(source: &str) -> Vec<FoundFigure> {
    search(source).figures
}

/// Fails with the reason if a figure cannot be read.
pub(crate) fn check_figures(source: &str) -> Result<(), String> {
    let Search { figures, broken } = search(source);
    if let Some(id) = broken {
        return Err(format!(
            "the figure of {id} cannot be read; write it like ![Caption]({id}), with %20 for a \
             space in an option"
        ));
    }
    for FoundFigure { figure, .. } in figures {
        // Only typed captions have a limit, because a report adds the marks of doubtful numbers.
        let typed = [("caption", Some(&figure.caption)), ("sentence", figure.sentence.as_ref())];
        let excess = typed.into_iter().find_map(|(name, text)| {
            (text?.chars().count() > MAX_CAPTION_CHARS)
                .then(|| format!("the {name} has more than {MAX_CAPTION_CHARS} characters"))
        });
        if let Some(problem) = figure.find_problem().or(excess) {
            return Err(format!("in the figure of {}, {problem}", figure.subject));
        }
    }
    Ok(())
}

#[derive(Default)]
struct Search {
    figures: Vec<FoundFigure>,
    /// The subject of the first text that is meant as a figure, but is no image in Markdown.
    broken: Option<AnyId>,
}

fn search(source: &str) -> Search {
    let mut search = Search::default();
    if !source.contains("![") {
        return search;
    }
    // The replacement has the same length, and leaves only the guards that shift the offsets.
    let prepared = Prepared::new(&source.replace(GUARD, "\u{fffd}"));
    let guards: Vec<_> = prepared.source.match_indices(GUARD).map(|(offset, _)| offset).collect();
    let locate =
        |offset: usize| offset - GUARD.len_utf8() * guards.partition_point(|at| *at < offset);
    let mut depth = 0_usize;
    let mut block_end = 0;
    let mut unbreakable_end = 0;
    for (event, range) in prepared.parse() {
        let range = locate(range.start)..locate(range.end);
        block_end = range.end.max(block_end);
        match event {
            Event::Start(
                Tag::Table(_)
                | Tag::BlockQuote(_)
                | Tag::Heading { .. }
                | Tag::Emphasis
                | Tag::Strong
                | Tag::Strikethrough,
            ) => unbreakable_end = range.end.max(unbreakable_end),
            Event::Start(Tag::Image { link_type: LinkType::Inline, dest_url, title, .. })
                if depth == 0 =>
            {
                depth += 1;
                let Some(figure) = Figure::read_destination(&unguard(&dest_url)) else { continue };
                let mut figure = Figure { about: unguard(&title), ..figure };
                figure.read_typed_texts(source.get(range.clone()).unwrap_or_default());
                let next_break = if range.start < unbreakable_end { block_end } else { range.end };
                search.figures.push(FoundFigure { range, figure, next_break });
            }
            Event::Start(Tag::Image { .. } | Tag::Link { .. } | Tag::CodeBlock(_)) => depth += 1,
            Event::End(TagEnd::Image | TagEnd::Link | TagEnd::CodeBlock) => depth -= 1,
            Event::Text(_) if depth == 0 && search.broken.is_none() => {
                search.broken = find_broken_subject(source, range.start);
            }
            _ => {}
        }
    }
    search
}

fn find_broken_subject(source: &str, offset: usize) -> Option<AnyId> {
    let (before, text) = source.split_at_checked(offset)?;
    let (cited, _) = split_citation(text.strip_prefix("](")?)?;
    (!before.ends_with('\\')).then_some(cited.id)
}

/// What stands in the square brackets of an image, as it was typed.
fn find_bracketed(image: &str) -> Option<&str> {
    let inner = image.strip_prefix("![")?;
    let starts_destination = |offset: &usize| {
        inner
            .get(offset + "](".len()..)
            .and_then(|rest| split_citation(rest.trim_start()))
            .is_some()
    };
    let ends = || inner.rmatch_indices("](").map(|(offset, _)| offset);
    let end = ends().find(starts_destination).or_else(|| ends().next())?;
    inner.get(..end)
}

/// Puts `text` on one line, with a backslash before each of the `special` characters.
fn escape(text: &str, special: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for letter in join_words(text).chars() {
        escaped.extend(special.contains(letter).then_some('\\'));
        escaped.push(letter);
    }
    escaped
}

fn join_words(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::id::{ActionId, FindingId};

    #[test]
    fn every_option_survives_its_markdown() {
        let text = r#"2*3*4 <b> `a` [x](y) &amp; "größe" 5%20 | \ a=b,c"#;
        let figure = Figure {
            evidence: Some(EvidenceId(7)),
            caption: text.to_owned(),
            sentence: Some(text.to_owned()),
            about: text.to_owned(),
            from: Some(Micros(1_789_047_000_250_000)),
            hidden_series: vec![text.to_owned(), "web-1".to_owned()],
            lines: vec![4, 5, 6, 12],
            marks: Some(vec![MarkName::Fix, MarkName::Item(ActionId(2).into())]),
            added_marks: vec![LabelledTime::new(Micros::from_secs(1_789_047_060), text.to_owned())],
            is_key_chart: true,
            ..Figure::new(FindingId(3).into())
        };
        assert_eq!(Figure::parse(&figure.to_markdown()), Some(figure));
    }

    #[test]
    fn a_semicolon_starts_a_sentence_only_with_its_option() {
        let read = |markdown| Figure::parse(markdown).map(|shown| (shown.caption, shown.sentence));
        assert_eq!(read("![a; b](E-1)"), Some(("a; b".to_owned(), None)));
        let sentence = Some("b; c".to_owned());
        assert_eq!(read("![a; b; c](E-1?sentence=own)"), Some(("a".to_owned(), sentence)));
    }

    #[test]
    fn a_figure_is_found_after_html_but_not_in_code() {
        let source = "<div>\n`![a](E-1)` \u{ffff} ![b < c](E-2:4-9)\n\n```\n![d](E-3)\n```";
        let found = find_figures(source).into_iter().map(|found| source.get(found.range));
        assert_eq!(found.collect::<Vec<_>>(), [Some("![b < c](E-2:4-9)")]);
    }
}
