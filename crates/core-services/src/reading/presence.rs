//! Shares among all servers who has which section of a post-mortem open. No event records it.

use super::IncidentReader;
use crate::failed;
use crate::requests::actors::signed_in;
use evidence::time::Micros;
use ledger::access::authorization::{Act, may};
use ledger::id::{ActorId, Slug};
use ledger::model::authoring::{SectionKey, SuggestedChange};
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;
use service_types::presence::{OpenSection, PRESENCE_INTERVAL};
use services::caller::Session;
use std::collections::BTreeSet;
use std::time::Duration;
use store::coordination::Retention;
use views::context::find_name;

/// A tab counts as closed after this silence, which outlasts a few lost or slow requests.
const LIFETIME: Duration = PRESENCE_INTERVAL.saturating_mul(4);

/// A browser tab with open forms. It holds no typed text, because a redaction could not remove that.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct Tab {
    owner: ActorId,
    number: i64,
    sections: BTreeSet<Option<SectionKey>>,
    expires: Micros,
}

impl IncidentReader {
    pub(super) async fn exchange_presence(
        &self,
        session: &Session,
        slug: &Slug,
        tab: i64,
        sections: &[SectionKey],
    ) -> Result<BTreeSet<OpenSection>, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let me = &signed_in(session)?.actor;
        may(&state, me, Act::Write(&SuggestedChange::default().to_command()))?;
        let (outline, now) = (state.read_outline(), self.clock.now());
        let find_key = |key: &SectionKey| outline.find(key).map(|entry| entry.key.clone());
        let own = Tab {
            owner: me.id.clone(),
            number: tab,
            sections: sections.iter().map(find_key).collect(),
            expires: now.plus_secs(LIFETIME.as_secs().cast_signed()),
        };
        let renew = |tabs: &mut Vec<Tab>, _: &[_]| {
            tabs.retain(|old| old.expires > now && (old.owner != me.id || old.number != tab));
            tabs.extend((!own.sections.is_empty()).then(|| own.clone()));
            tabs.iter().filter(|other| other.owner != me.id).cloned().collect::<Vec<_>>()
        };
        let (key, retention) = (format!("presence/{ledger}"), Retention::Expiring(LIFETIME));
        let others = self.coordination.update(&key, retention, renew).await.map_err(failed)?;
        let mut open = BTreeSet::new();
        if others.is_empty() {
            return Ok(open);
        }
        let names = self.access.visible_names(session, &ledger, &state).await?;
        for Tab { owner, sections, .. } in others {
            // A guest does not learn the name of somebody who has not taken part yet.
            let colleague = find_name(&names, &owner).unwrap_or_else(|| "Somebody".to_owned());
            let describe = |section| OpenSection { section, colleague: colleague.clone() };
            open.extend(sections.into_iter().map(describe));
        }
        Ok(open)
    }
}
