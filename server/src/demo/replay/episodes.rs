//! Replays the entries that set a level or compare with its episodes, by the engine's own analyses.

use super::{Place, ReplayError, Replayer, locate};
use evidence::query::{Query, QuerySpec};
use evidence::time::Micros;
use ledger::decide::decide_system;
use ledger::id::{ActorId, EvidenceId};
use ledger::model::command::SystemCommand;
use ledger::model::event::Event;
use ledger::rules::episodes::{ChartLevel, LevelChoice};
use recovery::episode_comparison::{self, Signals, StoredTally};
use service_types::tally::NewTally;
use sources::parse_response;

impl Replayer<'_> {
    pub(super) fn decide_level(
        &self,
        place: Place,
        choice: &LevelChoice,
    ) -> Result<Vec<Event>, ReplayError> {
        let (state, signals) = (&self.incident.state, self.load_signals(place, choice.evidence)?);
        let crossings =
            episode_comparison::find_crossings(&signals, choice, state.find_unit(choice.evidence))
                .map_err(locate(place))?;
        Ok(ChartLevel::new(state, choice.clone(), crossings).list_events(state))
    }

    /// Makes the comparison, and gives its query the text and the window that follow from it.
    pub(super) fn compare(
        &self,
        place: Place,
        query: &mut Query,
    ) -> Result<StoredTally, ReplayError> {
        let input: EvidenceId =
            query.ask.inputs().next().unwrap_or_default().parse().map_err(locate(place))?;
        let state = &self.incident.state;
        let episodes = episode_comparison::list_episodes(state, state.at).map_err(locate(place))?;
        let mut request = NewTally::new(input);
        request.level = Some(query.ask.text().parse().map_err(locate(place))?);
        let stored =
            episode_comparison::compare(self.load_signals(place, input)?, &episodes, &request)
                .map_err(locate(place))?;
        query.ask = QuerySpec::tally(
            &episode_comparison::describe_query(&stored.tally),
            &input.to_string(),
        );
        query.window = stored.tally.covered;
        Ok(stored)
    }

    pub(super) fn store_comparison(
        &mut self,
        place: Place,
        actor: &ActorId,
        evidence: EvidenceId,
        stored: &StoredTally,
        at: Micros,
    ) -> Result<(), ReplayError> {
        let body = serde_json::to_vec(stored).map_err(locate(place))?;
        let answer = SystemCommand::RecordAnswer {
            evidence,
            summary: Box::new(stored.reading.summary()),
            raw: Some(self.add_blob(evidence, "application/json", &body)),
            executed_at: at,
            took_us: 0,
            status: None,
            source_build: None,
            replayed: None,
        };
        self.write(place, actor, at, &decide_system(&self.incident.state, &answer))
    }

    fn load_signals(&self, place: Place, evidence: EvidenceId) -> Result<Signals, ReplayError> {
        let signals = self.incident.state.find_run(evidence).and_then(|run| {
            let recorded = self.recording.find(&run.source, &run.query)?;
            let body = recorded.body.as_bytes();
            let reading =
                parse_response(&run.query, recorded.status, &recorded.media_type, body, usize::MAX);
            Signals::read(&run.query, &reading.summary(), &reading, body)
        });
        signals.ok_or(episode_comparison::TallyError::NotOverTime).map_err(locate(place))
    }
}
