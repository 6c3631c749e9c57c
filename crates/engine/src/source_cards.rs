//! Describes the sources, their health and their queues to clients.

use crate::Engine;
use api::records::{ACTIVITY, Health, NOTES, QueuedQuery, SourceCard, UNSUPPORTED};
use ledger::id::{LedgerId, Slug};
use ledger::state::State;
use sources::HealthState;

impl Engine {
    /// Lists the sources of an incident's streams, with that incident's queued queries.
    pub fn list_incident_sources(
        &self,
        ledger: &LedgerId,
        slug: &Slug,
        state: &State,
    ) -> Vec<SourceCard> {
        let is_used = |card: &SourceCard| {
            state.streams.iter().any(|stream| stream.source.as_ref() == Some(&card.name))
        };
        self.list_sources(Some((ledger, slug))).into_iter().filter(is_used).collect()
    }

    /// Lists all sources, with the queued queries of `incident`. Other incidents' queries are
    /// hidden but count towards queue positions.
    pub fn list_sources(&self, incident: Option<(&LedgerId, &Slug)>) -> Vec<SourceCard> {
        let line = |source: &str| {
            let Some((ledger, slug)) = incident else { return Vec::new() };
            let own = self
                .sources
                .list_queue(source)
                .into_iter()
                .filter(|waiting| waiting.ledger == *ledger);
            let own = own.filter_map(|waiting| {
                let evidence = waiting.evidence.parse().ok()?;
                let sources::QueuedQuery { stream, since, place, .. } = waiting;
                Some(QueuedQuery {
                    slug: slug.clone(),
                    evidence,
                    stream,
                    since,
                    place,
                    unsaved: false,
                })
            });
            own.chain(self.0.runs.unsaved(ledger, slug, source)).collect()
        };
        let cards = self.sources.cards().into_iter();
        let read_progress = |name: &str| self.sources.find(name)?.progress().read();
        let read_notes = |name: &str| {
            let notes = self.sources.find(name)?.notes();
            (!notes.is_empty()).then(|| (NOTES.to_owned(), notes.to_owned()))
        };
        cards
            .map(|card| SourceCard {
                policy: (read_notes(&card.name).into_iter())
                    .chain(list_limits(&card))
                    .chain(read_progress(&card.name).map(|text| (ACTIVITY.to_owned(), text)))
                    .collect(),
                line: line(&card.name),
                health: health_of(&card.health),
                build: card.health.build,
                name: card.name,
                kind: card.kind,
                recording: card.recording,
                index: card.index,
                time_field: card.time_field,
                max_points: card.max_points,
            })
            .collect()
    }
}

fn list_limits(card: &sources::SourceCard) -> impl Iterator<Item = (String, String)> {
    let names = card.descriptor().languages.into_iter().map(|language| language.label);
    let unsupported = names.filter(|name| !card.languages.contains(name));
    card.policy.iter().cloned().chain(unsupported.map(|name| (UNSUPPORTED.to_owned(), name)))
}

fn health_of(health: &sources::Health) -> Health {
    match &health.state {
        HealthState::Unknown => Health::Unknown,
        HealthState::Answers { millis } => Health::Answers {
            millis: *millis,
            at: health.checked_at.unwrap_or_default(),
            skew_millis: health.clock_skew_ms,
        },
        HealthState::Fails { reason, since } => {
            Health::Fails { reason: reason.clone(), since: *since }
        }
    }
}
