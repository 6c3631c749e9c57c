//! Tells which sources Inquest can query by itself, and which only replay a recording.

use crate::access::drills::suits_incident;
use ledger::id::StreamKey;
use ledger::model::event::Effect;
use ledger::model::state::State;
use sources::Sources;
use sources::config::Connection;
use sources::recording::RecordedFix;

/// A source with metrics, logs or traces, and the first stream that uses it.
#[derive(Clone)]
pub struct Target {
    pub stream: StreamKey,
    pub source: String,
    pub has_metrics: bool,
    /// Whether it replays recorded responses.
    pub is_recording: bool,
}

pub trait SourceFacts {
    fn list_scan_targets(&self, state: &State) -> Vec<Target>;
    fn is_live_source(&self, source: &str) -> bool;
    /// Whether what the source shows now is the present of this incident.
    fn is_live_for(&self, state: &State, source: &str) -> bool;
    fn find_recorded_fix(&self, effect: &Effect) -> Option<RecordedFix>;
}

impl SourceFacts for Sources {
    fn list_scan_targets(&self, state: &State) -> Vec<Target> {
        let mut targets: Vec<Target> = Vec::new();
        for stream in &state.streams {
            let source = stream.source.as_deref().and_then(|name| self.find(name));
            let Some(source) = source.filter(|source| suits_incident(source, state)) else {
                continue;
            };
            let config = source.config();
            let is_recording = source.recorded_until().is_some();
            let kind = source.descriptor();
            let has_metrics = kind.has_metrics();
            let has_traces = kind.find_language(service_types::traces::NAME).is_some();
            let is_new = targets.iter().all(|target| target.source != config.name);
            if is_new && (has_metrics || kind.has_documents() || has_traces) {
                targets.push(Target {
                    stream: stream.key.clone(),
                    source: config.name.clone(),
                    has_metrics,
                    is_recording,
                });
            }
        }
        targets
    }

    fn is_live_source(&self, source: &str) -> bool {
        let source = self.find(source);
        source.is_some_and(|source| matches!(source.config().reach, Connection::Live(_)))
    }

    fn is_live_for(&self, state: &State, source: &str) -> bool {
        self.is_live_source(source)
            && self.find(source).is_some_and(|source| suits_incident(source, state))
    }

    fn find_recorded_fix(&self, effect: &Effect) -> Option<RecordedFix> {
        self.find(&effect.source)?.find_recorded_fix()
    }
}
