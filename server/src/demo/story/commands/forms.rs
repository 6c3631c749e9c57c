//! Entries that submit the form of an analysis. The replay sends the queries that the form was recorded with.

use super::EntryParser;
use crate::demo::story::FORM;
use evidence::query::{Query, Statement};
use evidence::time::Window;
use ledger::model::command::{Command, EvidenceCommand};

impl EntryParser<'_> {
    /// Until the replay, the query's text is the form's name and its fields, one on each line.
    pub(super) fn parse_form(&self) -> Result<Command, String> {
        let text = format!("{}\n{}", self.options.word("named")?, self.body.join("\n"));
        Ok(Command::Evidence(EvidenceCommand::AskQuery {
            stream: self.stream()?,
            source: self.author.source.clone().ok_or("the stream of this script has no source")?,
            query: Query { ask: Statement::new(FORM, &text).into(), window: Window::default() },
            policy: String::new(),
            question: None,
            rerun_of: None,
            control_of: None,
            expects: None,
        }))
    }
}
