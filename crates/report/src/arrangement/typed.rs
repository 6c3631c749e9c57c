//! Turns what an author typed and chose into the content of a section.

use crate::model::{Content, KeyFigure, PlacedProof, Statement, SummaryRow, Tag, TagTone};
use crate::placed_figures::{describe_as_figure, request_figure, share_time_axes};
use crate::references::place_proof;
use crate::sections::prose;
use crate::{Block, is_image};
use ledger::id::AnyId;
use ledger::model::actor::Names;
use ledger::model::authoring::{FigureSlot, Layout, SectionEdits, SectionKey};
use ledger::model::event::Profile;
use ledger::model::state::State;
use ledger::rules::{HypothesisState, state_of};
use ledger::subjects::report::fields::parse_key_figure;
use ledger::text::document::{Footnotes, convert_document};
use ledger::text::figure::{Figure, FoundFigure, find_figures};
use ledger::text::{Prose, citations, escape_markdown};

#[derive(Clone, Copy)]
pub(crate) struct Compiler<'a> {
    pub state: &'a State,
    pub names: &'a Names,
    pub profile: Profile,
}

impl Compiler<'_> {
    /// The typed text of a section, or else its `generated` content.
    pub(super) fn compile_section(
        self,
        edits: &SectionEdits,
        generated: &[Content],
    ) -> Vec<Content> {
        let Some(text) = &edits.text else { return generated.to_vec() };
        let mut content = self.compile_text(&edits.key, text);
        let figures = content.iter_mut().filter_map(|content| match content {
            Content::Proof(placed) => Some(placed),
            _ => None,
        });
        for (position, placed) in figures.enumerate() {
            placed.slot = Some(FigureSlot::Typed { position, written_at: edits.written_at });
        }
        if edits.key.layout() == Layout::Row && !content.is_empty() {
            // A figure needs the page's width, so the row ends at the first one.
            let opening = match content.first() {
                Some(Content::Block(Block::Prose(opening))) => Some(opening.clone()),
                _ => None,
            };
            let replaced = usize::from(opening.is_some());
            let row = self.build_row(&edits.key, opening.unwrap_or_default(), generated);
            content.splice(..replaced, [Content::Summary(vec![row])]);
        }
        content
    }

    /// The paragraphs and figures of a text for the section `key`.
    pub(crate) fn compile_text(self, key: &SectionKey, text: &str) -> Vec<Content> {
        let key_figures = (key.as_str() == SectionKey::KEY_FIGURES).then(|| read_key_figures(text));
        match key_figures.flatten() {
            Some(figures) => vec![Content::KeyFigures(figures)],
            None => {
                let text = convert_document(text, &self.list_footnotes(text)).text;
                self.split_at_figures(&text, find_figures(&text))
            }
        }
    }

    /// A document has its footnotes at its end, so `text` may refer to those of any section.
    fn list_footnotes(self, text: &str) -> Footnotes {
        if !text.contains("[^") {
            return Footnotes::default();
        }
        let sections = self.state.list_section_edits();
        let texts = sections.filter_map(|stored| stored.value.text.as_deref());
        Footnotes::collect(texts.chain([text]))
    }

    /// The commands of actions stay out of the typed text, because management may read that.
    fn build_row(self, key: &SectionKey, text: Prose, generated: &[Content]) -> SummaryRow {
        let of_record = || generated.iter().flat_map(Content::statements);
        let mut statement = Statement { text, ..Statement::default() };
        if key.as_str() == SectionKey::ROOT_CAUSE {
            let doubt = of_record().find_map(|statement| statement.tag.clone());
            statement.tag = self.tag_refuted_cause(&statement.text).or(doubt);
        }
        let commands = of_record().filter(|statement| statement.is_command).cloned();
        let statements = std::iter::once(statement).chain(commands).collect();
        SummaryRow { anchor: key.to_string(), label: String::new(), statements }
    }

    /// Warns of a text that cites a root cause which has since failed a test.
    fn tag_refuted_cause(self, text: &Prose) -> Option<Tag> {
        let cited = citations(&text.0);
        let is_refuted = self.state.hypotheses.values().any(|hypothesis| {
            hypothesis.cause.is_some()
                && cited.iter().any(|(id, _)| *id == AnyId::from(hypothesis.id))
                && state_of(self.state, hypothesis) == HypothesisState::Refuted
        });
        is_refuted.then(|| Tag::new("Cites a cause that was ruled out", TagTone::Bad))
    }

    /// A figure within a table, quote, heading or emphasis leaves its caption there, and follows that
    /// block.
    fn split_at_figures(self, text: &str, figures: Vec<FoundFigure>) -> Vec<Content> {
        let to_content = |passage: Option<&str>| {
            let passage = passage.map(str::trim).filter(|passage| !passage.is_empty())?;
            Some(Content::Block(prose(passage)))
        };
        let mut content = Vec::new();
        let mut start = 0;
        let mut figures = figures.into_iter().peekable();
        while let Some(end) = figures.peek().map(|found| found.next_break) {
            let mut passage = String::new();
            let mut placed = Vec::new();
            while let Some(found) = figures.next_if(|found| found.range.start < end) {
                passage.extend(text.get(start..found.range.start));
                if found.range.end < end {
                    passage.push_str(&escape_markdown(&found.figure.caption));
                }
                placed.push(Content::Proof(self.place(&found.figure)));
                start = found.range.end;
            }
            passage.extend(text.get(start..end));
            content.extend(to_content(Some(passage.as_str())));
            content.append(&mut placed);
            start = end;
        }
        content.extend(to_content(text.get(start..)));
        share_time_axes(self.state, &mut content);
        content
    }

    fn place(self, figure: &Figure) -> PlacedProof {
        place_proof(self.state, self.names, self.profile, request_figure(self.state, figure))
    }

    /// Draws the figures in texts that were written outside the editor. An uploaded image stays
    /// within its text, where it has always been shown.
    pub(super) fn draw_written_figures(self, generated: Vec<Content>) -> Vec<Content> {
        if self.state.predates_editor() {
            return generated;
        }
        let mut drawn = Vec::new();
        for content in generated {
            match content {
                Content::Block(Block::Prose(Prose(text))) => match self.find_drawn_figures(&text) {
                    figures if figures.is_empty() => drawn.push(Content::Block(prose(text))),
                    figures => drawn.extend(self.split_at_figures(&text, figures)),
                },
                Content::Summary(mut rows) => {
                    let statements = rows.iter_mut().flat_map(|row| &mut row.statements);
                    let figures = statements.flat_map(|found| self.take_figures(&mut found.text));
                    let figures: Vec<_> = figures.collect();
                    drawn.push(Content::Summary(rows));
                    drawn.extend(figures);
                }
                other => drawn.push(other),
            }
        }
        drawn
    }

    fn find_drawn_figures(self, text: &str) -> Vec<FoundFigure> {
        let is_upload =
            |subject| matches!(subject, AnyId::EvidenceId(id) if is_image(self.state, id));
        let mut figures = find_figures(text);
        figures.retain(|found| !is_upload(found.figure.subject));
        figures
    }

    fn take_figures(self, Prose(text): &mut Prose) -> Vec<Content> {
        let figures = self.find_drawn_figures(text);
        for found in figures.iter().rev() {
            text.replace_range(found.range.clone(), "");
        }
        figures.iter().map(|found| Content::Proof(self.place(&found.figure))).collect()
    }

    /// Replaces or removes the generated figures that an author has changed.
    pub(crate) fn apply_figure_choices(self, generated: &mut Vec<Content>, edits: &SectionEdits) {
        let choose = |proof: &mut Option<PlacedProof>| {
            proof.take_if(|placed| !self.apply_choice(placed, edits));
        };
        generated.retain_mut(|content| {
            match content {
                Content::Proof(placed) => return self.apply_choice(placed, edits),
                Content::Steps(steps) => steps.iter_mut().for_each(|step| choose(&mut step.proof)),
                Content::Timeline(rows) => rows.iter_mut().for_each(|row| choose(&mut row.proof)),
                _ => {}
            }
            true
        });
    }

    /// Returns whether a figure remains.
    fn apply_choice(self, placed: &mut PlacedProof, edits: &SectionEdits) -> bool {
        let Some(own) = describe_as_figure(self.state, &placed.request) else { return true };
        if let Some(choice) = edits.find_figure_choice(own.subject) {
            let Some(chosen) = Figure::parse(&choice.figure) else { return false };
            *placed = self.place(&chosen);
        }
        placed.slot = Some(FigureSlot::Generated(own.subject));
        true
    }
}

/// `None` unless every line is `value | label`. Such a text is printed as it was typed.
fn read_key_figures(text: &str) -> Option<Vec<KeyFigure>> {
    let lines = text.lines().filter(|line| !line.trim().is_empty());
    let figures = lines.map(|line| {
        let (value, label) = parse_key_figure(line)?;
        Some(KeyFigure { label: label.into(), value: value.into() })
    });
    figures.collect::<Option<Vec<_>>>().filter(|figures| !figures.is_empty())
}
