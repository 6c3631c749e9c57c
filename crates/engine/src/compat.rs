//! Items of earlier releases that Inquest itself no longer uses, unless a setting asks for them.

mod loops;
pub(crate) mod modules;
mod ranked_proof;

use crate::access::auth::{Auth, AuthError, Upload};
use crate::exports::charts::effect_chart;
use crate::exports::drawing::{ChartRenderer, Size};
use crate::{CachedIncident, Engine, failed};
use api::backend::Session;
use api::error::ApiError;
use api::records::{SourceCard, TimelineImportForm, TimestampedEntries};
use evidence::time::{Micros, Window};
use futures::TryStreamExt;
use ledger::id::{ActionId, ActorId, AnyId, CommandId, EvidenceId, LedgerId, Slug, StreamKey};
use ledger::model::actor::{Actor, Names};
use ledger::model::command::CommandResult;
use ledger::model::state::State;
use ledger::post_mortem::{Charts, Document};
use std::sync::Arc;

impl Engine {
    #[doc(hidden)]
    pub async fn supervise_first_passes(self, stopped: impl Future<Output = ()>) {
        self.supervise_first_looks(stopped).await;
    }

    #[doc(hidden)]
    pub async fn sweep_bodies(&self) -> Result<u64, ApiError> {
        self.sweep_blobs().await
    }

    #[doc(hidden)]
    pub async fn chart(
        &self,
        ledger: &LedgerId,
        state: &State,
        id: AnyId,
        omit_annotations: bool,
        zoom: Option<Window>,
    ) -> Result<String, ApiError> {
        Ok(self.load_chart(ledger, state, id, omit_annotations, zoom).await?.to_json())
    }

    #[doc(hidden)]
    pub async fn series_chart(
        &self,
        ledger: &LedgerId,
        state: &State,
        id: ActionId,
        series: &str,
    ) -> Result<String, ApiError> {
        Ok(effect_chart(self.bodies.as_ref(), ledger, state, id, Some(series)).await?.to_json())
    }

    #[doc(hidden)]
    pub async fn csv(
        &self,
        ledger: &LedgerId,
        state: &State,
        id: EvidenceId,
    ) -> Result<Vec<u8>, ApiError> {
        self.stream_csv(ledger, state, id).await?.try_concat().await.map_err(failed)
    }

    #[doc(hidden)]
    pub async fn readable(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<(LedgerId, Arc<State>, Names), ApiError> {
        self.authorize_read(session, slug).await
    }

    #[doc(hidden)]
    pub async fn drawn(&self, option: String, size: Size) -> Result<Arc<str>, ApiError> {
        self.render_svg(option, size).await
    }

    #[doc(hidden)]
    pub async fn render_document_charts(
        &self,
        ledger: &LedgerId,
        state: &State,
        document: &Document,
    ) -> Charts {
        crate::draw_all(&self.0.renderer, self.bodies.as_ref(), ledger, state, document).await
    }

    #[doc(hidden)]
    pub async fn drawings(&self, ledger: &LedgerId, state: &State, document: &Document) -> Charts {
        self.render_document_charts(ledger, state, document).await
    }

    #[doc(hidden)]
    pub fn room_figures(&self) -> (usize, usize) {
        self.cache_metrics()
    }

    #[doc(hidden)]
    pub async fn note_start(&self, config_digest: &str) -> Result<(), ApiError> {
        self.record_start(config_digest).await
    }

    #[doc(hidden)]
    pub fn cards(&self, incident: Option<(&LedgerId, &Slug)>) -> Vec<SourceCard> {
        self.list_sources(incident)
    }

    #[doc(hidden)]
    pub fn cards_for(&self, ledger: &LedgerId, slug: &Slug, state: &State) -> Vec<SourceCard> {
        self.list_incident_sources(ledger, slug, state)
    }

    #[doc(hidden)]
    pub async fn room(&self, ledger: &LedgerId) -> Result<Arc<CachedIncident>, ApiError> {
        self.load_incident(ledger).await
    }

    #[doc(hidden)]
    pub async fn refresh_live_rooms(&self) {
        self.refresh_live_incidents().await
    }

    #[doc(hidden)]
    pub async fn timed(
        &self,
        ledger: &LedgerId,
        state: &State,
        evidence: EvidenceId,
        filter: &str,
    ) -> Result<TimestampedEntries, ApiError> {
        self.list_entries(ledger, state, evidence, filter).await
    }

    #[doc(hidden)]
    pub async fn take_over(
        &self,
        actor: &Actor,
        ledger: &LedgerId,
        command_id: &CommandId,
        form: &TimelineImportForm,
    ) -> Result<CommandResult, ApiError> {
        self.import_entries(actor, ledger, command_id, form).await
    }
}

impl Auth {
    #[doc(hidden)]
    pub async fn end_uploads(
        &self,
        ledger: &LedgerId,
        stream: &StreamKey,
        now: Micros,
    ) -> Result<u64, AuthError> {
        self.revoke_upload_tokens(ledger, stream, now).await
    }

    #[doc(hidden)]
    pub async fn make_upload(
        &self,
        ledger: &LedgerId,
        stream: &StreamKey,
        made_by: &ActorId,
        latest: Micros,
    ) -> Result<(String, Micros), AuthError> {
        self.create_upload_token(ledger, stream, made_by, latest).await
    }

    #[doc(hidden)]
    pub async fn upload(&self, token: &str, now: Micros) -> Result<Option<Upload>, AuthError> {
        self.find_upload_token(token, now).await
    }
}

impl ChartRenderer {
    #[doc(hidden)]
    pub fn forget(&self) {
        self.clear_cache()
    }
}

pub(crate) mod root {
    pub use crate::{
        CachedIncident as Room, RoutedIncident as Episode, compare_windows as compared,
        is_redacted as is_gone,
    };
}

pub(crate) mod auth {
    pub use crate::access::auth::GuestSession as Entered;
}

pub(crate) mod csv {
    pub use crate::exports::csv::{escape_formula as text, write_rows as file_of};
}

pub(crate) mod drawing {
    pub use crate::exports::drawing::{
        ChartRenderer as Drawings, RenderError as NotDrawn, add_caption as captioned,
        add_title_and_caption as framed, to_standalone_svg as as_file, to_themed_svg as as_picture,
    };
}

pub(crate) mod ids {
    pub use crate::requests::ids::derive_command as following;
}

pub(crate) mod system_ledger {
    pub use crate::audit::system_ledger::{SystemLedgerError as HouseError, append as note};
}
