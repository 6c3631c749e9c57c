//! Post-mortem entries: pass summaries, section text, pins, aliases and follow-ups.

use super::{EntryParser, parse_variant};
use crate::demo::story::body::{find_field, join_lines};
use ledger::model::command::{Command, FollowUpCommand, NoteCommand, PassEnd, ReportCommand};

impl EntryParser<'_> {
    pub(super) fn parse_document(&self, verb: &str) -> Result<Command, String> {
        let optional = |names: &[&str], name: &str| find_field(self.body, names, name);
        let required = |names: &[&str], name: &str| {
            optional(names, name).ok_or_else(|| format!("there is no line \"{name}\""))
        };
        Ok(match verb {
            "end-pass" => {
                let names = ["believed", "retracted", "next"];
                Command::Note(NoteCommand::EndPass(PassEnd {
                    believed: required(&names, "believed")?,
                    fell: optional(&names, "retracted").unwrap_or_default(),
                    next: optional(&names, "next").unwrap_or_default(),
                }))
            }
            "section" => Command::Report(ReportCommand::Write {
                part: parse_variant(self.options.word("")?)?,
                text: join_lines(self.body),
            }),
            "pin" => {
                Command::Report(ReportCommand::Pin { id: self.options.value("")?, pinned: true })
            }
            "alias" => {
                let names = ["name", "reads"];
                Command::Report(ReportCommand::SetAlias {
                    name: required(&names, "name")?,
                    alias: required(&names, "reads")?,
                })
            }
            _ => {
                let names = ["text", "ticket"];
                let due = self.options.has("until").then(|| self.options.time("until"));
                Command::Report(ReportCommand::FollowUp(FollowUpCommand::Record {
                    text: required(&names, "text")?,
                    answers: self.options.optional("of")?,
                    owner: self.options.words("by").join(" "),
                    due: due.transpose()?,
                    ticket: optional(&names, "ticket").unwrap_or_default(),
                }))
            }
        })
    }
}
