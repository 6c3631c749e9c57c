//! The version that Kafka logs when it starts.

use crate::input::Line;
use crate::input::text::{after, copy_field};
use evidence::time::Micros;

const MAX_VERSIONS: usize = 100;

#[derive(Clone, Debug, Default)]
pub struct KafkaVersions {
    /// In the order of the file.
    pub changes: Vec<(Option<Micros>, String)>,
}

impl KafkaVersions {
    pub fn read_line(&mut self, line: &Line<'_>) {
        let rest = after(line.text, "Kafka version").and_then(|rest| rest.trim().strip_prefix(':'));
        if let Some(version) =
            rest.and_then(|rest| rest.split([' ', '"']).find(|word| !word.is_empty()))
            && self.changes.len() < MAX_VERSIONS
            && self.changes.last().is_none_or(|(_, last)| last != version)
        {
            self.changes.push((line.parse_time(), copy_field(version)));
        }
    }
}
