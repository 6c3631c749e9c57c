//! Finds the stream that an operation works on.
//!
//! A given key always wins, and an investigating agent defaults to its own stream. An agent that
//! works alone has several, so its default follows from the other arguments. For example, a finding
//! that cites E-3 goes to the stream of E-3, and a query in the language `promql` to the only stream
//! with metrics. If two streams fit, the call is refused and both are named.

use crate::context::{Context, to_strings};
use crate::problem::{Problem, ProblemCode};
use ledger::id::{EvidenceId, QuestionId, StreamKey};
use ledger::model::state::Stream;
use sources::Source;
use std::sync::Arc;

/// What an operation's arguments say about its stream.
#[derive(Clone, Copy)]
pub(crate) enum StreamClue<'a> {
    /// The stream of the first of these.
    Evidence(&'a [EvidenceId]),
    Question(QuestionId),
    /// The only queryable stream whose source fits.
    Source(&'a (dyn Fn(&Source) -> bool + Sync)),
    /// The stream only stores the result, so any will do.
    Any,
}

impl Context {
    /// The stream that an investigating agent is limited to.
    pub(crate) fn own_stream(&self) -> Option<&StreamKey> {
        self.client.own_stream()
    }

    /// Whether the agent's own stream has a source to query.
    pub(crate) fn has_source(&self) -> bool {
        if self.works_alone() {
            return !self.list_queryable_streams().is_empty();
        }
        let stream = self.own_stream().and_then(|key| self.state.stream(key));
        stream.is_some_and(|stream| stream.source.is_some())
    }

    /// The streams that a credential may query. Empty for a token.
    pub(crate) fn list_queryable_streams(&self) -> Vec<Arc<Stream>> {
        let keys = self.client.seat().into_iter().flat_map(|seat| &seat.queryable);
        keys.filter_map(|key| self.state.stream(key).cloned()).collect()
    }

    pub(crate) fn find_source_of(&self, stream: &Stream) -> Option<&Source> {
        self.engine().sources.find(stream.source.as_ref()?)
    }

    /// Defaults to the agent's own stream, or to the only one that it can query.
    pub(crate) fn find_stream(&self, key: Option<String>) -> Result<Arc<Stream>, Problem> {
        self.choose_stream(key, StreamClue::Source(&|_| true))
    }

    pub(crate) fn find_stream_key(&self, key: Option<String>) -> Result<StreamKey, Problem> {
        Ok(self.find_stream(key)?.key.clone())
    }

    /// Uses `clue` only for an agent that works alone and gave no key.
    pub(crate) fn choose_stream(
        &self,
        key: Option<String>,
        clue: StreamClue<'_>,
    ) -> Result<Arc<Stream>, Problem> {
        let key = match key.map(StreamKey).or_else(|| self.own_stream().cloned()) {
            Some(key) => key,
            None if self.works_alone() => self.infer_stream(clue)?,
            None => return Err(self.refuse_missing_stream()),
        };
        self.state.stream(&key).cloned().ok_or_else(|| {
            let detail = format!("there is no stream \"{key}\"");
            Problem::new(ProblemCode::NotFound, detail, self.offer_streams(&self.state.streams))
        })
    }

    fn infer_stream(&self, clue: StreamClue<'_>) -> Result<StreamKey, Problem> {
        let state = &self.state;
        match clue {
            StreamClue::Evidence([id, ..]) => {
                let record = state.evidence.get(id).ok_or_else(|| Problem::missing_item(id))?;
                Ok(record.stream.clone())
            }
            StreamClue::Question(id) => {
                let question = state.questions.get(&id).ok_or_else(|| Problem::missing_item(id))?;
                Ok(question.stream.clone())
            }
            StreamClue::Evidence([]) | StreamClue::Any => {
                // Another agent's stream, or one of a restricted source, is the last resort.
                let queryable = self.list_queryable_streams();
                let first = queryable.first().or(state.streams.first());
                first.map(|stream| stream.key.clone()).ok_or_else(|| self.refuse_missing_stream())
            }
            StreamClue::Source(fits) => {
                let mut streams = self.list_queryable_streams();
                streams.retain(|stream| self.find_source_of(stream).is_some_and(fits));
                match (streams.as_slice(), state.streams.as_slice()) {
                    ([only], _) | ([], [only]) => Ok(only.key.clone()),
                    ([], _) => Err(self.refuse_missing_stream()),
                    (several, _) => Err(Problem::new(
                        ProblemCode::InvalidInput,
                        "`stream` is missing, and several streams fit",
                        self.offer_streams(several),
                    )),
                }
            }
        }
    }

    fn refuse_missing_stream(&self) -> Problem {
        match self.client.seat() {
            Some(seat) if !self.works_alone() => Problem::new(
                ProblemCode::InvalidInput,
                "you have no stream in this incident",
                offer_takeable(&seat.takeable),
            ),
            _ => Problem::new(
                ProblemCode::InvalidInput,
                "`stream` is missing",
                self.offer_streams(&self.state.streams),
            ),
        }
    }

    fn offer_streams(&self, streams: &[Arc<Stream>]) -> String {
        let keys = to_strings(streams.iter().map(|stream| &stream.key));
        let offer = format!("Set `stream` to one of: {}.", keys.join(", "));
        match self.client.seat() {
            Some(seat) if self.works_alone() && !seat.unopened_sources.is_empty() => {
                format!(
                    "{offer} join_incident opens one for: {}.",
                    seat.unopened_sources.join(", ")
                )
            }
            _ => offer,
        }
    }
}

/// How a credential in a team gets a stream.
pub(crate) fn offer_takeable(keys: &[StreamKey]) -> String {
    if keys.is_empty() {
        return "No stream is free for you. You can read, ask questions and propose.".to_owned();
    }
    format!("Call join_incident with `stream` set to one of: {}.", to_strings(keys).join(", "))
}
