//! The agent tokens that a personal token, their parent, created. A child is active only while its
//! parent is.

use super::{People, StoreError};
use crate::sql::sql;
use ledger::id::{ActorId, CommandId, LedgerId};

/// A child token, active or not.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChildToken {
    pub id: String,
    pub agent: ActorId,
    pub ledger: LedgerId,
    pub created_by: ActorId,
    /// The request that created it.
    pub command: CommandId,
    /// Who owned the agent's stream before it.
    pub previous_owner: Option<ActorId>,
    pub is_revoked: bool,
}

macro_rules! select_children {
    ($condition:literal) => {
        concat!(
            "select token_id, actor_id, ledger_id, created_by, command_id, previous_owner, ",
            "expires_at_us from tokens where parent_token_id is not null and ",
            $condition
        )
    };
}

impl People {
    /// Makes `token` a child of `parent`, and shortens its lifetime to the parent's.
    pub async fn set_parent_token(
        &self,
        token: &str,
        parent: &str,
        command: &CommandId,
        previous_owner: Option<&ActorId>,
    ) -> Result<(), StoreError> {
        sql(
            "tie a token to its parent",
            "update tokens set parent_token_id = $2, command_id = $3, previous_owner = $4, \
                 expires_at_us = (select min(t.expires_at_us) from tokens t \
                     where t.token_id in ($1, $2)) \
             where token_id = $1",
        )
        .bind(token)
        .bind(parent)
        .bind(&command.0)
        .bind(previous_owner.map(|owner| &owner.0))
        .execute(&self.database)
        .await
        .map(drop)
    }

    /// Counts one query against a token's parent, if it has one, and then against the token.
    /// Returns `false` if either budget is used up.
    pub async fn charge_query_with_parent(&self, token: &str) -> Result<bool, StoreError> {
        // Most tokens have no parent, and need only this statement.
        let update = sql(
            "count a token's query",
            "update tokens set queries_used = queries_used + 1 \
             where token_id = $1 and queries_used < query_budget and parent_token_id is null",
        );
        if update.bind(token).execute_unsynced(&self.database).await? == 1 {
            return Ok(true);
        }
        let Some(parent) = self.find_parent_token(token).await? else { return Ok(false) };
        Ok(self.charge_query(&parent).await? && self.charge_query(token).await?)
    }

    pub(crate) async fn find_parent_token(
        &self,
        token: &str,
    ) -> Result<Option<String>, StoreError> {
        let found: Option<(Option<String>,)> = sql(
            "look up a token's parent",
            "select parent_token_id from tokens where token_id = $1",
        )
        .bind(token)
        .fetch_optional(&self.database)
        .await?;
        Ok(found.and_then(|(parent,)| parent))
    }

    /// `None` if the token is unknown or has no parent.
    pub async fn find_child_token(&self, token: &str) -> Result<Option<ChildToken>, StoreError> {
        let found = sql("look up an agent's token", select_children!("token_id = $1"))
            .bind(token)
            .fetch_optional(&self.database)
            .await?;
        Ok(found.map(to_child))
    }

    pub async fn list_child_tokens(&self, parent: &str) -> Result<Vec<ChildToken>, StoreError> {
        let rows = sql("list a token's agents", select_children!("parent_token_id = $1"))
            .bind(parent)
            .fetch_all(&self.database)
            .await?;
        Ok(rows.into_iter().map(to_child).collect())
    }
}

type ChildColumns = (String, String, String, String, String, Option<String>, i64);

fn to_child(row: ChildColumns) -> ChildToken {
    let (id, agent, ledger, created_by, command, previous_owner, expires_at_us) = row;
    ChildToken {
        id,
        agent: ActorId(agent),
        ledger: LedgerId(ledger),
        created_by: ActorId(created_by),
        command: CommandId(command),
        previous_owner: previous_owner.map(ActorId),
        is_revoked: expires_at_us == 0,
    }
}
