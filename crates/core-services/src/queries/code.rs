//! Finds the content of a code reference, which stores none.
//!
//! Reading it is a query of the source, so it needs somebody who may run one: the viewer, or the
//! author, who thereby shares those lines as they would share a result.

use super::Queries;
use evidence::query::code::{format_file_query, is_hash};
use evidence::query::{Query, Statement};
use evidence::reading::{Data, Reading};
use evidence::time::Window;
use ledger::access::authorization::{Act, may};
use ledger::id::{ActorId, EvidenceId};
use ledger::model::actor::{Actor, ActorKind, AuthMethod};
use ledger::model::event::Material;
use ledger::model::state::{EvidenceKind, State};
use service_types::error::ApiError;
use services::caller::{Caller, Limits, Session};
use std::time::Duration;

/// A page waits for the lookup. A fetch that takes longer continues without it.
const MAX_WAIT: Duration = Duration::from_secs(3);

impl Queries {
    /// Reads the referenced lines from the first source that has them and that the caller may see.
    /// Returns them with a sentence about their origin.
    pub async fn read_code_reference(
        &self,
        session: &Session,
        state: &State,
        evidence: EvidenceId,
    ) -> Result<Option<(Data, String)>, ApiError> {
        let Some((record, viewer)) = state.evidence.get(&evidence).zip(session.caller().ok())
        else {
            return Ok(None);
        };
        let EvidenceKind::Material { material, .. } = &record.what else { return Ok(None) };
        let Material::Code { repository, commit, path, lines } = material else { return Ok(None) };
        let text = format_file_query(commit, path, *lines);
        let window = Window { start: self.clock.now(), end: self.clock.now() };
        for source in self.sources.list() {
            let name = &source.config().name;
            let descriptor = source.descriptor();
            // Only a hash means the same in every repository.
            let may_have_it = descriptor.has_code() && (is_hash(commit) || repository == name);
            if !may_have_it
                || self.access.check_reach(state, name).is_err()
                || !self.permit_code_lookup(state, &viewer, &record.recorded.by, name).await?
            {
                continue;
            }
            let language = descriptor.languages.first().map_or("", |language| &language.key);
            let spec = Statement::new(language, &text).into();
            let found =
                self.tasks.timeout(MAX_WAIT, source.look_up(Query { ask: spec, window })).await;
            if let Ok(Some(Reading { reason: None, data, remarks, truncated, missing, .. })) = found
            {
                let origin = format!("Read from {name} just now, and not stored with the incident");
                let notes = remarks.into_iter().map(|remark| remark.text);
                let parts: Vec<String> =
                    [origin].into_iter().chain(notes).chain(truncated).chain(missing).collect();
                return Ok(Some((data, format!("{}.", parts.join("; ")))));
            }
        }
        Ok(None)
    }

    /// Decides whether `viewer` may see what `author` refers to. A token that reads on its own
    /// authority pays one query.
    async fn permit_code_lookup(
        &self,
        state: &State,
        viewer: &Caller,
        author: &ActorId,
        source: &str,
    ) -> Result<bool, ApiError> {
        if !self.access.has_source_access(&viewer.actor.id, source).await? {
            return Ok(false);
        }
        // The lines may have redacted text, which only a query could bring back.
        if state.redactions.is_empty()
            && *author != viewer.actor.id
            && self.can_share(state, &viewer.limits, author, source).await?
        {
            return Ok(true);
        }
        Ok(may_query(state, &viewer.actor, source)
            && self.access.charge_query(&viewer.limits).await?)
    }

    async fn can_share(
        &self,
        state: &State,
        viewer_limits: &Limits,
        author: &ActorId,
        source: &str,
    ) -> Result<bool, ApiError> {
        if !identify_member(state, author).is_some_and(|actor| may_query(state, &actor, source)) {
            return Ok(false);
        }
        // An agent whose budget is used up must not go on reading through another token.
        if viewer_limits.id().is_some() && self.has_spent_budget(author).await? {
            return Ok(false);
        }
        self.access.has_source_access(author, source).await
    }

    async fn has_spent_budget(&self, agent: &ActorId) -> Result<bool, ApiError> {
        let has_spent_token = self.access.list_tokens().await?.iter().any(|token| {
            token.actor == *agent && token.scope.stream().is_some() && token.queries_left() == 0
        });
        let has_spent_credential = (self.access.list_active_credentials().await?.iter())
            .any(|credential| credential.agent == *agent && credential.queries_left() == 0);
        Ok(has_spent_token || has_spent_credential)
    }
}

fn may_query(state: &State, actor: &Actor, source: &str) -> bool {
    let mut streams = state.streams.iter().filter(|it| it.source.as_deref() == Some(source));
    streams.any(|stream| may(state, actor, Act::GetHelp(&stream.key)).is_ok())
}

/// A member who is not the caller, with the rights of their role and no others.
fn identify_member(state: &State, id: &ActorId) -> Option<Actor> {
    let member = state.members.get(id)?;
    let via = if member.by_link {
        AuthMethod::Link { role: member.role }
    } else {
        AuthMethod::Account { admin: false }
    };
    Some(Actor { id: id.clone(), nature: ActorKind::Person, via })
}
