//! Keeps likely secrets out of a proof.

use super::{Proof, ProofContent, TableProof};
use evidence::secrets::{Masker, mask_in_place};

impl Proof {
    /// Masks the values of passwords, tokens and keys. This sees only what the proof shows, so whoever
    /// chooses or shortens lines, or draws labels, masks them before that too.
    pub fn mask_secrets(&mut self) {
        self.further.iter_mut().for_each(Self::mask_secrets);
        mask_in_place(&mut self.title);
        mask_in_place(&mut self.detail);
        mask_in_place(&mut self.sentence);
        mask_in_place(&mut self.origin);
        let mut masker = Masker::default();
        match &mut self.content {
            ProofContent::Code(lines) => {
                lines.iter_mut().for_each(|line| masker.mask_in_place(&mut line.text));
            }
            ProofContent::Reported(paragraphs) => {
                paragraphs.iter_mut().for_each(|text| masker.mask_in_place(text));
            }
            ProofContent::Log(entries) => {
                for entry in entries {
                    masker.mask_in_place(&mut entry.message);
                    if let Some(exception) = &mut entry.exception {
                        mask_in_place(&mut exception.message);
                    }
                }
            }
            ProofContent::Trace(spans) => {
                for span in spans {
                    mask_in_place(&mut span.operation);
                    span.marks.iter_mut().for_each(|mark| mask_in_place(&mut mark.label));
                }
            }
            ProofContent::Table(TableProof { columns, rows }) => {
                for row in rows {
                    for (column, cell) in columns.iter().zip(&mut row.cells) {
                        masker.mask_named(column, cell);
                    }
                }
            }
            ProofContent::Unavailable(reason) => mask_in_place(reason),
            ProofContent::Chart(_)
            | ProofContent::Picture
            | ProofContent::Outcome
            | ProofContent::NoMatchingLines
            | ProofContent::Unreadable => {}
        }
    }
}
