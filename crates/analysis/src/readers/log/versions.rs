//! Results that a reader adds to its [`Report`], whose public types cannot gain fields.

use crate::gc_log::Stops;
use crate::input::Line;
use crate::text::{after, copy_field};
use crate::{Analysis, Report};
use evidence::time::Micros;
use serde::Serialize;

const MAX_VERSIONS: usize = 100;

#[derive(Clone, Debug, Default, Serialize)]
pub(crate) struct Details {
    #[serde(flatten)]
    pub stops: Option<Stops>,
    #[serde(skip)]
    pub kafka_versions: KafkaVersions,
}

/// Each change of the version that Kafka logs when it starts, in the order of the file.
#[derive(Clone, Debug, Default)]
pub(crate) struct KafkaVersions(pub Vec<(Option<Micros>, String)>);

impl KafkaVersions {
    pub fn read_line(&mut self, line: &Line<'_>) {
        let rest = after(line.text, "Kafka version").and_then(|it| it.trim().strip_prefix(':'));
        if let Some(version) =
            rest.and_then(|rest| rest.split([' ', '"']).find(|it| !it.is_empty()))
            && self.0.len() < MAX_VERSIONS
            && self.0.last().is_none_or(|(_, last)| last != version)
        {
            self.0.push((line.parse_time(), copy_field(version)));
        }
    }
}

impl Analysis {
    pub(crate) fn with_details(mut self, mut details: Details) -> Self {
        // A thread dump further down replaces the report of a GC log.
        details.stops = details.stops.filter(|_| matches!(self.report, Report::GcLog(_)));
        self.summary.extend(details.stops.as_ref().map(Stops::describe));
        Self { details, ..self }
    }
}
