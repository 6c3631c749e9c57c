//! Verifies all sessions in one query, for the many readers of a live incident.

use crate::sql::sql;
use crate::{People, StoreError};
use evidence::time::Micros;
use std::collections::HashSet;

const ACTIVE_SESSIONS: &str = "
    with recursive admitted (actor_id) as (
        select actor_id from people where not disabled
        union
        select guests.actor_id from admitted
        join links on links.made_by = admitted.actor_id and links.expires_at_us > $1
        join guests on guests.link_id = links.link_id
    )
    select token_sha256 from sessions
    where expires_at_us > $1 and actor_id in (select actor_id from admitted)";

impl People {
    /// The token hashes of the unexpired sessions of enabled accounts, and of guests whose links
    /// lead back to one.
    pub async fn list_active_session_hashes(
        &self,
        now: Micros,
    ) -> Result<HashSet<Vec<u8>>, StoreError> {
        let query = sql("list the active sessions", ACTIVE_SESSIONS).bind(now);
        let rows: Vec<(Vec<u8>,)> = query.fetch_all(&self.database).await?;
        Ok(rows.into_iter().map(|(hash,)| hash).collect())
    }
}
