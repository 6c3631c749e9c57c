//! Describes the sources, their health and their queues to clients.

use crate::auth::Auth;
use crate::handle::Handle;
use crate::incidents::open_runs::Runs;
use ledger::id::{LedgerId, Slug};
use ledger::model::refusal::{Refusal, RefusalKind};
use ledger::model::state::State;
use service_types::error::ApiError;
use service_types::records::{Health, QueuedQuery, SourceDescription};
use sources::{HealthState, Source, Sources};

/// Describes the configured sources.
#[derive(Clone)]
pub struct SourceCatalog {
    pub auth: Handle<Auth>,
    pub sources: Sources,
    pub runs: Handle<Runs>,
}

impl SourceCatalog {
    /// Lists the sources of an incident's streams, with that incident's queued queries.
    pub(crate) fn list_incident_sources(
        &self,
        ledger: &LedgerId,
        slug: &Slug,
        state: &State,
    ) -> Vec<SourceDescription> {
        let is_used = |source: &&Source| {
            state.streams.iter().any(|stream| stream.source.as_ref() == Some(&source.config().name))
        };
        let describe = |source: &Source| self.describe_with_queue(source, Some((ledger, slug)));
        self.sources.list().iter().filter(is_used).map(describe).collect()
    }

    /// Lists all sources, with the queued queries of `incident`. Other incidents' queries are
    /// hidden but count towards queue positions.
    pub fn list_sources(&self, incident: Option<(&LedgerId, &Slug)>) -> Vec<SourceDescription> {
        self.sources
            .list()
            .iter()
            .map(|source| self.describe_with_queue(source, incident))
            .collect()
    }

    fn describe_with_queue(
        &self,
        source: &Source,
        incident: Option<(&LedgerId, &Slug)>,
    ) -> SourceDescription {
        let mut description = self.describe_with_access(source);
        if let Some((ledger, slug)) = incident {
            description.queue = self.list_queued(&description.name, ledger, slug);
        }
        description
    }

    /// Describes a configured source, without its queue.
    pub fn describe_source(&self, name: &str) -> Option<SourceDescription> {
        self.sources.find(name).map(|source| self.describe_with_access(source))
    }

    fn describe_with_access(&self, source: &Source) -> SourceDescription {
        let mut description = describe_source(source);
        description.is_limited_to_groups = self.find_source_groups(&description.name).is_some();
        description
    }

    fn list_queued(&self, source: &str, ledger: &LedgerId, slug: &Slug) -> Vec<QueuedQuery> {
        let own = self.sources.list_queue(source).into_iter();
        let own = own.filter(|waiting| waiting.ledger == *ledger).filter_map(|waiting| {
            let evidence = waiting.evidence.parse().ok()?;
            let sources::QueuedQuery { stream, since, place, .. } = waiting;
            Some(QueuedQuery { slug: slug.clone(), evidence, stream, since, place, unsaved: false })
        });
        own.chain(self.runs.unsaved(ledger, slug, source)).collect()
    }

    pub fn find_source(&self, source: &str) -> Result<SourceDescription, ApiError> {
        self.describe_source(source).ok_or_else(|| no_source(source))
    }

    /// The groups that may query a source. `None` if everybody may.
    pub fn find_source_groups(&self, source: &str) -> Option<&[String]> {
        self.auth.oidc()?.source_groups.get(source).map(Vec::as_slice)
    }
}

fn describe_source(source: &Source) -> SourceDescription {
    let config = source.config();
    let health = source.health();
    let mut description =
        SourceDescription::new(&config.name, source.descriptor().clone(), |language| {
            source.accepts(language)
        });
    description.health = health_of(&health);
    description.build = health.build;
    description.recording = source.is_recording();
    description.simulated = source.is_simulated();
    description.index.clone_from(&config.index);
    description.time_field = source.time_field().to_owned();
    description.limits = source.list_limits();
    description.max_points = config.policy.max_points;
    description.notes = Some(source.notes().to_owned()).filter(|notes| !notes.is_empty());
    description.activity = source.progress().read();
    description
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

pub(crate) fn no_source(source: &str) -> ApiError {
    let why = format!("the source {source} is not configured on this server");
    let hint = "Ask the server's administrator to add it to the configuration file.";
    Refusal::new(RefusalKind::Missing, "could not run the query", why, hint).into()
}
