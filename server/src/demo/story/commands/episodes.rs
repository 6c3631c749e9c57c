//! Entries that set a level, and compare a result with its episodes. The replay computes both.

use super::{EntryParser, find_field, parse_variant};
use evidence::query::{Query, QuerySpec};
use evidence::time::Window;
use ledger::model::command::{Command, EvidenceCommand};
use ledger::rules::episodes::LevelChoice;

impl EntryParser<'_> {
    pub(super) fn parse_level(&self) -> Result<LevelChoice, String> {
        let require = |name| {
            find_field(self.body, &["name", "level"], name)
                .ok_or_else(|| format!("the entry has no line \"{name}\""))
        };
        let (evidence, side) =
            (self.options.value("on")?, parse_variant(self.options.word("as")?)?);
        Ok(LevelChoice::new(evidence, &require("name")?, side, &require("level")?))
    }

    /// Until the replay, the query's text is the level above which a value counts as raised.
    pub(super) fn parse_comparison(&self) -> Result<Command, String> {
        Ok(Command::Evidence(EvidenceCommand::AskQuery {
            stream: self.author.stream.clone().ok_or("a comparison needs a stream")?,
            source: evidence::query::calculation::SOURCE.to_owned(),
            query: Query {
                ask: QuerySpec::tally(self.options.word("at")?, self.options.word("on")?),
                window: Window::default(),
            },
            policy: String::new(),
            question: None,
            rerun_of: None,
            control_of: None,
            expects: None,
        }))
    }
}
