//! What goes with the post-mortem: ends of passes, prose of its parts, pins, names for outside, follow-ups.

use super::{Words, word_of};
use crate::demo::story::body::{field, text};
use ledger::command::{Command, DocumentCommand, FollowUpCommand, PassEnd};

impl Words<'_> {
    pub(super) fn document(&self, act: &str) -> Result<Command, String> {
        let below = |names: &[&str], name: &str| field(self.below, names, name);
        let needed = |names: &[&str], name: &str| below(names, name).ok_or_else(|| format!("there is no line \"{name}\""));
        Ok(match act {
            "end-pass" => {
                let names = ["believed", "fell", "next"];
                Command::EndPass(PassEnd {
                    believed: needed(&names, "believed")?,
                    fell: below(&names, "fell").unwrap_or_default(),
                    next: below(&names, "next").unwrap_or_default(),
                })
            }
            "part" => Command::Document(DocumentCommand::Write { part: word_of(self.options.word("")?)?, text: text(self.below) }),
            "pin" => Command::Document(DocumentCommand::Pin { id: self.options.value("")?, pinned: true }),
            "alias" => {
                let names = ["name", "reads"];
                Command::Document(DocumentCommand::SetAlias { name: needed(&names, "name")?, alias: needed(&names, "reads")? })
            }
            _ => {
                let names = ["text", "ticket"];
                Command::FollowUp(FollowUpCommand::Record {
                    text: needed(&names, "text")?,
                    answers: self.options.optional("of")?,
                    owner: self.options.words("by").join(" "),
                    due: Some(self.options.time("until")?),
                    ticket: below(&names, "ticket").unwrap_or_default(),
                })
            }
        })
    }
}
