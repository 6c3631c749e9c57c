//! Entries that edit the post-mortem, with the commands that its editor sends.

use super::EntryParser;
use crate::demo::story::body::{join_lines, join_paragraphs};
use ledger::model::authoring::{ReportEdit, SectionKey};
use ledger::model::command::Command;

impl EntryParser<'_> {
    pub(super) fn parse_report_edit(&self, verb: &str) -> Result<Command, String> {
        let edit = match verb {
            "write-section" => ReportEdit::Write {
                section: SectionKey::from(self.options.word("")?),
                text: join_paragraphs(self.body),
                base: None,
                basis: String::new(),
            },
            "add-section" => {
                let (heading, text) =
                    self.body.split_first().ok_or("the section has no heading")?;
                ReportEdit::Add {
                    heading: (*heading).to_owned(),
                    text: join_paragraphs(text),
                    before: Some(SectionKey::from(self.options.word("before")?)),
                }
            }
            _ => serde_json::from_str(&join_lines(self.body)).map_err(|error| error.to_string())?,
        };
        Ok(edit.to_command())
    }
}
