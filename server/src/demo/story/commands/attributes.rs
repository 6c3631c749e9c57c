//! Entries that set optional fields.

use super::{EntryParser, parse_variant};
use ledger::model::command::Command;
use ledger::model::event::Attribute;
use std::collections::BTreeMap;

impl EntryParser<'_> {
    /// Each line has an attribute's name and value. Repeating a name adds a line to its value.
    pub(super) fn parse_attributes(&self) -> Result<Command, String> {
        let mut lines = BTreeMap::<Attribute, Vec<&str>>::new();
        for line in self.body {
            let (name, value) = line.split_once(' ').ok_or("an attribute has no value")?;
            lines.entry(parse_variant(name)?).or_default().push(value);
        }
        let has_item = !self.options.words("").is_empty();
        Ok(Command::SetAttributes {
            item: has_item.then(|| self.options.value("")).transpose()?,
            values: lines.into_iter().map(|(name, lines)| (name, lines.join("\n"))).collect(),
        })
    }
}
