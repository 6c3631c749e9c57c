//! Measures the effects of actions.

use crate::caller::Session;
use crate::error::ApiError;
use crate::records::EffectForm;
use async_trait::async_trait;
use evidence::time::Window;
use ledger::id::{ActionId, CommandId, EvidenceId, Slug};
use ledger::model::command::CommandResult;
use ledger::model::event::Effect;

#[async_trait]
pub trait Effects {
    /// Parses the expected effect of an action.
    async fn parse_effect(
        &self,
        session: &Session,
        slug: &Slug,
        form: EffectForm,
    ) -> Result<Effect, ApiError>;
    /// Queries an action's metric before and after it, and records the comparison.
    async fn measure_action(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        action: ActionId,
    ) -> Result<CommandResult, ApiError>;
    /// Summarizes the change in a result between two windows.
    async fn describe_change(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
        windows: (Window, Window),
    ) -> Result<String, ApiError>;
}
