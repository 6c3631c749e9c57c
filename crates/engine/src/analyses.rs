//! Authorizes the registered analyses, and gives them access to evidence and sources. The log
//! explorer, calculations, playbooks and the check of numbers are here too.

mod cache;
pub(crate) mod calculations;
mod context;
pub(crate) mod explore;
mod kafka;
pub(crate) mod numbers;
pub(crate) mod playbooks;
pub(crate) mod registry;
mod source;

pub(crate) use cache::ResultCache;
pub(crate) use context::{IncidentContext, ParsedBlobs, create_parsed_blobs};

use crate::parsing::{hold_memory, require_reads};
use crate::requests::actors::signed_in;
use crate::{Engine, Registry};
use analysis_base::framework::registry::{Analysis, RegistrationError};
use api::analyses::{Analyses, AnalysisResult, Descriptor, Params, QueryRequest};
use api::caller::Session;
use api::error::ApiError;
use api::records::RunStarted;
use async_trait::async_trait;
use ledger::id::{CommandId, Slug};
use ledger::model::state::State;
use std::sync::{Arc, PoisonError};

impl Engine {
    /// Adds an analysis to the pages, REST and MCP. Call it before building the router.
    pub fn register_analysis(&self, analysis: Arc<dyn Analysis>) -> Result<(), RegistrationError> {
        self.0.analyses.write().unwrap_or_else(PoisonError::into_inner).register(analysis)
    }

    pub(crate) fn registry(&self) -> Registry {
        self.0.analyses.read().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

#[async_trait]
impl Analyses for Engine {
    fn list_analyses(&self) -> Vec<Descriptor> {
        self.registry().all().iter().map(|analysis| analysis.describe()).collect()
    }

    async fn analyze(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        name: &str,
        params: &Params,
    ) -> Result<AnalysisResult, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        let analysis = self.registry().find(name).ok_or(ApiError::Missing)?;
        let context = self.open_context(&ledger, state).in_zone_of(session);
        let mut result = require_reads(hold_memory(analysis.analyze(&context, params))).await?;
        if name == api::changes::NAME {
            Box::pin(self.explain_changes_in(session, state, &mut result.details)).await?;
        }
        Ok(result)
    }

    async fn run_analysis_queries(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        name: &str,
        request: QueryRequest,
    ) -> Result<Vec<RunStarted>, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let (caller, stream) = (&session.caller()?, request.stream.clone());
        let state = Box::pin(self.settle_requested_scope(caller, &ledger, state, &request)).await?;
        let source = self.open_source(caller, (&ledger, &state), command_id, &stream).await?;
        let analysis = self.registry().find(name).ok_or(ApiError::Missing)?;
        let source = source.in_zone_of(session).for_filtered_analysis(name, &request.matchers);
        analysis.run_queries(&source, request).await
    }
}
