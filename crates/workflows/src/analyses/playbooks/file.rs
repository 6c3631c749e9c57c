//! Adds a playbook's hypotheses, tests and questions to an incident.

use crate::analyses::Analyses;
use ledger::id::StreamKey;
use ledger::model::command::{Command, HypothesisCommand, NewRefuter, QuestionCommand};
use ledger::model::state::State;
use playbooks::{Playbook, StreamRole, Test};
use service_types::playbooks::{CheckStatus, PlaybookReport};

const MAX_CITATIONS: usize = 12;

impl Analyses {
    /// Returns `None` if the incident has no stream.
    pub(crate) fn build_filing(
        &self,
        state: &State,
        playbook: &Playbook,
        report: &PlaybookReport,
    ) -> Option<Vec<Command>> {
        let stream = |role| match &report.run {
            Some(run) if role == StreamRole::Metrics => Some(run.stream.clone()),
            _ => self.find_stream_for(state, role),
        };
        let to_refuter = |test: &Test| {
            let observation = test.refuted_if.clone();
            Some(NewRefuter::Ask {
                observation,
                stream: stream(test.stream)?,
                component: None,
                window: None,
            })
        };
        let hypotheses = playbook.hypotheses.iter().map(|hypothesis| {
            Some(Command::Hypothesis(HypothesisCommand::Propose {
                hunch: None,
                text: format!("{}{}", hypothesis.text.trim(), cite_matches(playbook, report)),
                refuters: hypothesis.tests.iter().map(to_refuter).collect::<Option<_>>()?,
            }))
        });
        let questions = playbook.questions.iter().map(|question| {
            Some(Command::Question(QuestionCommand::Ask {
                stream: stream(question.stream)?,
                text: question.text.clone(),
                window: report.run.as_ref().map(|run| run.window),
                component: None,
                metric: None,
            }))
        });
        hypotheses.chain(questions).collect()
    }

    /// Prefers a stream with the right kind of source, then one without a source, then one that has
    /// an owner.
    fn find_stream_for(&self, state: &State, role: StreamRole) -> Option<StreamKey> {
        let best = state.streams.iter().min_by_key(|stream| {
            let source =
                stream.source.as_ref().and_then(|name| self.catalog.find_source(name).ok());
            let fits = match (role, &source) {
                (StreamRole::Metrics, Some(source)) => source.descriptor().has_metrics(),
                (StreamRole::Logs, Some(source)) => source.descriptor().has_documents(),
                (StreamRole::Manual, None) => true,
                _ => false,
            };
            (!fits, source.is_some(), stream.owner.is_none())
        });
        best.map(|stream| stream.key.clone())
    }
}

fn cite_matches(playbook: &Playbook, report: &PlaybookReport) -> String {
    let checks = report
        .playbooks
        .iter()
        .filter(|result| result.id == playbook.id)
        .flat_map(|result| &result.checks);
    let matched = checks.filter(|check| check.key && check.status == CheckStatus::Matched);
    let ids: Vec<String> = matched
        .flat_map(|check| &check.evidence)
        .take(MAX_CITATIONS)
        .map(ToString::to_string)
        .collect();
    if ids.is_empty() { String::new() } else { format!(" ({})", ids.join(", ")) }
}
