//! Entries that set optional fields.

use super::{EntryParser, parse_variant};
use ledger::id::{ActionId, FindingId, NotAnId};
use ledger::model::command::{
    Command, EvidenceCommand, FollowUpCommand, HypothesisChange, HypothesisCommand,
    IncidentCommand, ItemCommand, ReportCommand, ReportField, ResolutionCommand, TimelineCommand,
};
use serde::Deserialize;
use std::collections::BTreeMap;

/// An entry sets its fields in this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Field {
    NextStep,
    KeyFigures,
    Resolution,
    PostMortemOwner,
    Title,
    EntryType,
    Priority,
    Unit,
    Steps,
    RuledOutBy,
    Conclusion,
    Fixes,
}

impl EntryParser<'_> {
    /// Each line has an attribute's name and value. Repeating a name adds a line to its value.
    pub(super) fn parse_attributes(&self) -> Result<Vec<Command>, String> {
        let mut lines = BTreeMap::<Field, Vec<&str>>::new();
        for line in self.body {
            let (name, value) = line.split_once(' ').ok_or("an attribute has no value")?;
            lines.entry(parse_variant(name)?).or_default().push(value);
        }
        lines
            .into_iter()
            .map(|(name, lines)| self.parse_attribute(name, lines.join("\n")))
            .collect()
    }

    fn parse_attribute(&self, attribute: Field, text: String) -> Result<Command, String> {
        let options = &self.options;
        let describe = |error: NotAnId| error.to_string();
        Ok(match attribute {
            Field::NextStep => Command::Incident(IncidentCommand::SetNextStep { text }),
            Field::KeyFigures => ReportField::KeyFigures.to_command(text),
            Field::Resolution => ReportField::Resolution.to_command(text),
            Field::PostMortemOwner => ReportField::Owner.to_command(text),
            Field::Title => {
                Command::Item(ItemCommand::SetTitle { item: options.value("")?, title: text })
            }
            Field::Unit => Command::Evidence(EvidenceCommand::SetUnit {
                evidence: options.value("")?,
                unit: text,
            }),
            Field::Priority => {
                Command::Report(ReportCommand::FollowUp(FollowUpCommand::Prioritize {
                    follow_up: options.value("")?,
                    priority: text,
                }))
            }
            Field::EntryType => Command::Timeline(TimelineCommand::SetType {
                moment: options.value("")?,
                entry_type: Some(parse_variant(&text)?),
            }),
            Field::Conclusion => Command::Hypothesis(HypothesisCommand::Change(
                options.value("")?,
                HypothesisChange::Conclude { text },
            )),
            Field::RuledOutBy => {
                let finding: FindingId = text.parse().map_err(describe)?;
                Command::Hypothesis(HypothesisCommand::Change(
                    options.value("")?,
                    HypothesisChange::RuleOut(finding),
                ))
            }
            Field::Steps => {
                let steps: Option<Vec<_>> = text.lines().map(ledger_format::parse_step).collect();
                let steps = steps.ok_or("a step is not written as role | time | finding | text")?;
                Command::write_steps(options.value("")?, &steps)
            }
            Field::Fixes => {
                let fixes: Result<Vec<ActionId>, _> =
                    text.split_whitespace().map(str::parse).collect();
                Command::Incident(IncidentCommand::Resolution(ResolutionCommand::NameFixes(
                    fixes.map_err(describe)?,
                )))
            }
        })
    }
}
