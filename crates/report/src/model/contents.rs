//! Visits the texts and proofs of a report in reading order.

use super::{Content, PlacedProof, Report, ReportSection, RetractedClaim, Statement, Tag};
use crate::Block;
use ledger::id::AnyId;
use ledger::text::Prose;
use std::collections::BTreeSet;
use views::proof::ProofRequest;

/// A part of a report that can refer to evidence.
#[derive(Clone, Copy)]
pub(crate) enum Piece<'a> {
    Text(&'a Prose),
    Proof(&'a PlacedProof),
}

impl Report {
    /// What the engine must load before the report is rendered. Each request is listed once.
    pub fn list_proof_requests(&self) -> Vec<ProofRequest> {
        let mut seen = BTreeSet::new();
        let proofs = self.sections.iter().flat_map(ReportSection::proofs);
        proofs
            .map(|proof| &proof.request)
            .filter(|request| seen.insert(*request))
            .cloned()
            .collect()
    }

    /// All Markdown.
    pub fn texts(&self) -> impl Iterator<Item = &Prose> {
        self.sections.iter().flat_map(ReportSection::texts)
    }

    pub(crate) fn texts_mut(&mut self) -> impl Iterator<Item = &mut Prose> {
        self.sections.iter_mut().flat_map(ReportSection::texts_mut)
    }

    /// The title, facts, headings, tags and remarks, which are not Markdown.
    pub(crate) fn plain_texts_mut(&mut self) -> Vec<&mut String> {
        let mut texts = vec![&mut self.title];
        texts.extend(self.facts.iter_mut().flat_map(|(name, value)| [name, value]));
        for section in &mut self.sections {
            texts.push(&mut section.heading);
            texts.extend(section.content.iter_mut().flat_map(Content::plain_texts_mut));
        }
        texts
    }
}

impl ReportSection {
    pub(crate) fn pieces(&self) -> impl Iterator<Item = Piece<'_>> {
        self.content.iter().flat_map(Content::pieces)
    }

    pub(crate) fn texts(&self) -> impl Iterator<Item = &Prose> {
        self.content.iter().flat_map(Content::texts)
    }

    pub(crate) fn texts_mut(&mut self) -> impl Iterator<Item = &mut Prose> {
        self.content.iter_mut().flat_map(Content::texts_mut)
    }

    /// The IDs that start a row of a table.
    pub(crate) fn row_ids(&self) -> impl Iterator<Item = AnyId> {
        let tables = self.content.iter().filter_map(|content| match content {
            Content::Block(Block::Table { rows, .. }) => Some(rows),
            _ => None,
        });
        tables.flatten().filter_map(|row| row.first()?.0.parse().ok())
    }

    pub(crate) fn proofs(&self) -> impl Iterator<Item = &PlacedProof> {
        self.pieces().filter_map(|piece| match piece {
            Piece::Text(_) => None,
            Piece::Proof(proof) => Some(proof),
        })
    }
}

impl Content {
    pub(crate) fn texts(&self) -> impl Iterator<Item = &Prose> {
        self.pieces().into_iter().filter_map(|piece| match piece {
            Piece::Text(text) => Some(text),
            Piece::Proof(_) => None,
        })
    }

    /// The statements in the rows of page one.
    pub(crate) fn statements(&self) -> impl Iterator<Item = &Statement> {
        let rows = if let Self::Summary(rows) = self { rows.as_slice() } else { &[] };
        rows.iter().flat_map(|row| &row.statements)
    }

    pub(crate) fn list_retracted_claims(&self) -> Vec<&RetractedClaim> {
        match self {
            Self::Retracted(claim) => vec![claim],
            Self::Steps(steps) => steps.iter().flat_map(|step| &step.retracted).collect(),
            _ => Vec::new(),
        }
    }

    pub(crate) fn is_table(&self) -> bool {
        matches!(self, Self::Timeline(_) | Self::Block(Block::Table { .. }))
    }

    pub(crate) fn pieces(&self) -> Vec<Piece<'_>> {
        let mut pieces = Vec::new();
        match self {
            Self::Block(block) => pieces.extend(block.texts().into_iter().map(Piece::Text)),
            Self::Summary(rows) => {
                let statements = rows.iter().flat_map(|row| &row.statements);
                pieces.extend(statements.map(|statement| Piece::Text(&statement.text)));
            }
            Self::KeyFigures(figures) => {
                let texts = figures.iter().flat_map(|figure| [&figure.value, &figure.label]);
                pieces.extend(texts.map(Piece::Text));
            }
            Self::Proof(proof) => pieces.push(Piece::Proof(proof)),
            Self::Steps(steps) => {
                for step in steps {
                    pieces.push(Piece::Text(&step.text));
                    pieces.extend(step.reasoning.iter().map(Piece::Text));
                    pieces.extend(step.proof.iter().map(Piece::Proof));
                    let retracted = step.retracted.iter().flat_map(RetractedClaim::texts);
                    pieces.extend(retracted.map(Piece::Text));
                }
            }
            Self::Verdicts { rows, .. } => {
                let texts = rows.iter().flat_map(|row| [&row.subject, &row.reason]);
                pieces.extend(texts.map(Piece::Text));
            }
            Self::Retracted(claim) => pieces.extend(claim.texts().map(Piece::Text)),
            Self::Timeline(rows) => {
                for row in rows {
                    pieces.push(Piece::Text(&row.text));
                    pieces.extend(row.proof.iter().map(Piece::Proof));
                }
            }
            Self::References => {}
        }
        pieces
    }

    pub(crate) fn texts_mut(&mut self) -> Vec<&mut Prose> {
        match self {
            Self::Block(block) => block.texts_mut(),
            Self::Summary(rows) => {
                let statements = rows.iter_mut().flat_map(|row| &mut row.statements);
                statements.map(|statement| &mut statement.text).collect()
            }
            Self::KeyFigures(figures) => {
                let figures = figures.iter_mut();
                figures.flat_map(|figure| [&mut figure.value, &mut figure.label]).collect()
            }
            Self::Steps(steps) => {
                let mut texts = Vec::new();
                for step in steps {
                    texts.push(&mut step.text);
                    texts.extend(&mut step.reasoning);
                    texts.extend(step.retracted.iter_mut().flat_map(RetractedClaim::texts_mut));
                }
                texts
            }
            Self::Verdicts { rows, .. } => {
                rows.iter_mut().flat_map(|row| [&mut row.subject, &mut row.reason]).collect()
            }
            Self::Retracted(claim) => claim.texts_mut().into(),
            Self::Timeline(rows) => rows.iter_mut().map(|row| &mut row.text).collect(),
            Self::Proof(_) | Self::References => Vec::new(),
        }
    }

    /// Those that the internal and the management version can both have.
    fn plain_texts_mut(&mut self) -> Vec<&mut String> {
        let mut texts = Vec::new();
        match self {
            Self::Block(Block::Heading(text)) => texts.push(text),
            Self::Summary(rows) => {
                for row in rows {
                    texts.push(&mut row.label);
                    for statement in &mut row.statements {
                        texts.extend(statement.tag.iter_mut().map(Tag::text_mut));
                        texts.push(&mut statement.remark);
                    }
                }
            }
            Self::Timeline(rows) => {
                texts.extend(rows.iter_mut().flat_map(|row| &mut row.tags).map(Tag::text_mut));
            }
            Self::Verdicts { rows, .. } => {
                texts.extend(rows.iter_mut().flat_map(|row| &mut row.tag).map(Tag::text_mut));
            }
            Self::Retracted(claim) => texts.push(&mut claim.origin),
            _ => {}
        }
        texts
    }
}

impl Tag {
    fn text_mut(&mut self) -> &mut String {
        &mut self.text
    }
}

impl RetractedClaim {
    fn texts(&self) -> [&Prose; 2] {
        [&self.text, &self.reason]
    }

    fn texts_mut(&mut self) -> [&mut Prose; 2] {
        [&mut self.text, &mut self.reason]
    }
}
