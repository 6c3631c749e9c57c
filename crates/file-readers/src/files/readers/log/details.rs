//! What the log reader finds that the released [`Log`](super::Log) has no place for.

use super::{KafkaVersions, Quorum};
use crate::files::report::{Present, Section, row};
use evidence::reading::Line;
use serde::Serialize;

#[derive(Debug, Serialize)]
pub struct LogDetails {
    /// How the lines were read.
    pub layout: String,
    /// For playbooks; not shown with the log.
    #[serde(skip)]
    pub kafka_versions: KafkaVersions,
    #[serde(skip)]
    pub(super) quorum: Quorum,
    /// The first entries of a JSON log, whose text is hard to read.
    #[serde(skip)]
    pub(super) records: Vec<Line>,
    #[serde(skip)]
    pub(super) has_more_records: bool,
}

impl Present for LogDetails {
    fn summarize(&self) -> String {
        self.quorum.describe_loss().map(|sentence| format!(" {sentence}")).unwrap_or_default()
    }

    fn build_sections(&self) -> Vec<Section<'_>> {
        let rows = self.records.iter().map(|line| {
            let (level, others) = match line.fields.split_first() {
                Some(((name, level), others)) if name == "level" => (level.as_str(), others),
                _ => ("", line.fields.as_slice()),
            };
            let fields: Vec<_> =
                others.iter().map(|(name, value)| format!("{name}={value}")).collect();
            row![line.at, level, line.message, fields.join(" "), line.index]
        });
        let title = if self.has_more_records { "First entries" } else { "Entries" };
        vec![
            self.quorum.build_section(),
            Section::table(title, ["Time", "Level", "Message", "Fields", "Line"], rows),
        ]
    }
}
