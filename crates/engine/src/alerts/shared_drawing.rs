//! Draws an alert once for each event and each reading, however many viewers poll it.
//!
//! Each caller is still authorized, and gets the present that they may see now. The last drawing is
//! reused only if it shows that present. It is kept with the incident's cached state, so a redaction, a
//! deletion or an eviction drops it.

use crate::Engine;
use crate::incidents::alert_drawing::{Inputs, SharedDrawing};
use crate::requests::actors::signed_in;
use api::alerts::{AlertDrawing, Alerts, DrawAlert};
use api::caller::Session;
use api::error::ApiError;
use ledger::id::{LedgerId, Slug};
use ledger::model::state::State;
use std::collections::HashMap;

impl Engine {
    pub(super) async fn draw_alert_once(
        &self,
        session: &Session,
        slug: &Slug,
        draw: DrawAlert,
    ) -> Result<Option<AlertDrawing>, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        // Without a recorded status of the first look, the report also depends on the time.
        if state.first_look_status().is_none() {
            return Ok(None);
        }
        let incident = self.load_incident_through(&ledger, state.seq).await?;
        let (engine, viewer) = (self.clone(), signed_in(session)?.actor.id.clone());
        let present =
            engine.follower().read_alert_present(ledger.clone(), state.clone(), viewer).await;
        let Ok(Some(present)) = present else { return Ok(None) };
        let inputs = Inputs {
            slug: slug.clone(),
            seq: state.seq,
            read_at: present.read_at,
            problem: present.problem.clone(),
            lanes: present.lanes.clone(),
            resolved: self.identify_resolved(session, &state).await,
        };
        let last = incident.lock().await.alert_drawing.clone();
        if let Some(last) = last.filter(|last| last.inputs == inputs) {
            return Ok(Some(last.drawing));
        }

        let Some(report) = self.report_alert(session, slug, &state).await? else { return Ok(None) };
        let chart = Box::pin(self.summarize_alert_chart(&ledger, &state)).await;
        let is_complete =
            chart.is_ok() && inputs.resolved == self.identify_resolved(session, &state).await;
        let drawing = draw(slug, &state, report, chart.unwrap_or_default(), present);
        let mut folded = incident.lock().await;
        if is_complete && folded.state.seq == state.seq {
            folded.alert_drawing = Some(SharedDrawing { inputs, drawing: drawing.clone() });
        }
        Ok(Some(drawing))
    }

    /// Viewers share a drawing only if they may read the same earlier incidents.
    async fn identify_resolved(&self, session: &Session, state: &State) -> HashMap<LedgerId, u64> {
        let mut readable = HashMap::new();
        for summary in self.list_resolved_before(session, state) {
            if let Ok((ledger, other)) = self.authorize_incident(session, &summary.row.slug).await {
                readable.insert(ledger, other.seq);
            }
        }
        readable
    }
}
