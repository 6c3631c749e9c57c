//! Implements [`Administration`].

use crate::access::auth::{NewPerson, SignIn};
use crate::audit::{AuditAction, Entry, system_ledger};
use crate::requests::actors::signed_in;
use crate::requests::refusal::refuse;
use crate::{Engine, failed};
use api::administration::Administration;
use api::audit::{AuditFilter, AuditPage};
use api::caller::Session;
use api::error::ApiError;
use api::records::{
    Account, AccountChange, AlertTokenInfo, Colleague, InvitationPreview, IssuedAlertToken,
    IssuedToken, NewToken, Roster, SourceStatus, TokenInfo, TokenScope,
};
use api::restrictions::SourceRestriction;
use api::sign_in::{AccountAccess, SignInMethods};
use api::storage::StoredIncident;
use async_trait::async_trait;
use evidence::time::Micros;
use futures::future::join_all;
use ledger::access::authorization::{Act, may};
use ledger::id::{ActorId, CommandId, Slug, StreamKey};
use ledger::model::command::CommandResult;
use ledger::model::event::Role;
use ledger::model::state::State;
use ledger::model::system_event::SystemEvent;

#[async_trait]
impl Administration for Engine {
    async fn load_roster(
        &self,
        session: &Session,
        slug: &Slug,
        at: Option<Micros>,
    ) -> Result<Roster, ApiError> {
        self.build_roster(session, slug, at).await
    }

    async fn set_member(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        member: ActorId,
        role: Option<Role>,
    ) -> Result<CommandResult, ApiError> {
        self.assign_role(session, slug, &command_id, member, role).await
    }

    async fn check_stream_owner(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        owner: &ActorId,
    ) -> Result<(), ApiError> {
        self.check_new_owner(session, slug, stream, owner).await
    }

    async fn list_colleagues(&self, session: &Session) -> Result<Vec<Colleague>, ApiError> {
        signed_in(session)?;
        if session.account().is_none() {
            return Ok(Vec::new());
        }
        let enabled = self.load_accounts().await?.into_iter().filter(|account| !account.disabled);
        Ok(enabled.map(|Account { id, name, .. }| Colleague { id, name }).collect())
    }

    async fn preview_invitation(
        &self,
        session: &Session,
        secret: &str,
    ) -> Result<InvitationPreview, ApiError> {
        self.describe_link(session, secret).await
    }

    async fn create_token(
        &self,
        session: &Session,
        new: NewToken,
    ) -> Result<IssuedToken, ApiError> {
        Engine::create_token(self, session, new).await
    }

    async fn revoke_token(&self, session: &Session, id: &str) -> Result<(), ApiError> {
        Engine::revoke_token(self, session, id).await
    }

    async fn list_personal_tokens(&self, session: &Session) -> Result<Vec<TokenInfo>, ApiError> {
        let me = self.require_account(session, "open the account settings")?;
        let mut tokens = self.list_tokens().await?;
        tokens.retain(|token| token.scope == TokenScope::Personal && token.actor == me.actor.id);
        Ok(tokens)
    }

    async fn create_alert_token(
        &self,
        session: &Session,
        name: &str,
        runs_first_pass: bool,
    ) -> Result<IssuedAlertToken, ApiError> {
        self.issue_alert_token(session, name, runs_first_pass).await
    }

    async fn list_alert_tokens(&self, session: &Session) -> Result<Vec<AlertTokenInfo>, ApiError> {
        self.load_alert_tokens(session).await
    }

    async fn change_password(
        &self,
        session: &Session,
        current: &str,
        new: &str,
    ) -> Result<String, ApiError> {
        let operation = "change the password";
        let (me, now) = (self.require_account(session, operation)?, self.clock.now());
        self.require_password_account(&me.actor.id, operation).await?;
        // Signing in applies the same delay to repeated guesses as the sign-in page does.
        let attempt = self.auth.sign_in(&me.name.name, current, now).await.map_err(failed)?;
        if matches!(attempt, SignIn::No) {
            self.audit_wrong_password(Some(me.actor.id.clone())).await;
            return Err(refuse(operation, "the current password is incorrect", "Enter it again."));
        }
        let changed = self.auth.set_password(&me.actor.id, new).await;
        changed.map_err(|error| error.into_api_error(operation))?;
        self.audit(Entry::new(AuditAction::PasswordChanged, &me.actor.id)).await;
        self.auth.session_for(&me.actor.id, now).await.map_err(failed)
    }

    fn sign_in_methods(&self) -> SignInMethods {
        SignInMethods {
            passwords: self.auth.allows_passwords(),
            provider: self.auth.oidc().map(|oidc| oidc.name.clone()),
        }
    }

    async fn label_session(&self, cookie: &str, user_agent: &str) {
        self.auth.label_session(cookie, user_agent).await;
    }

    async fn load_account_access(
        &self,
        session: &Session,
        cookie: &str,
    ) -> Result<AccountAccess, ApiError> {
        let me = &self.require_account(session, "open the account settings")?.actor.id;
        let identity = self.auth.find_identity(me).await.map_err(failed)?;
        Ok(AccountAccess {
            provider: self.sign_in_methods().provider,
            groups: identity.map(|identity| identity.groups),
            sessions: self
                .auth
                .list_sessions(me, cookie, self.clock.now())
                .await
                .map_err(failed)?,
        })
    }

    async fn end_other_sessions(
        &self,
        session: &Session,
        cookie: &str,
        id: Option<&str>,
    ) -> Result<(), ApiError> {
        let me = &self.require_account(session, "end the sign-in")?.actor.id;
        let ended =
            self.auth.end_other_sessions(me, cookie, id, self.clock.now()).await.map_err(failed)?;
        if ended > 0 {
            let entry = Entry::new(AuditAction::SignedOut, me);
            self.audit(entry.detail(format!("Other sign-ins: {ended}"))).await;
        }
        Ok(())
    }

    async fn load_audit_log(
        &self,
        session: &Session,
        filter: &AuditFilter,
    ) -> Result<AuditPage, ApiError> {
        self.require_admin(session)?;
        self.build_audit_page(session, filter).await
    }

    async fn list_accounts(&self, session: &Session) -> Result<Vec<Account>, ApiError> {
        self.require_admin(session)?;
        self.load_accounts().await
    }

    async fn create_account(
        &self,
        session: &Session,
        name: &str,
        password: &str,
        admin: bool,
    ) -> Result<(), ApiError> {
        self.require_admin(session)?;
        let new = NewPerson { name, admin, agent: false };
        self.require_passwords("could not create the account")?;
        let account = self.add_account(new, password, "create the account").await?;
        self.audit(Entry::account_created(&signed_in(session)?.actor.id, &account, admin)).await;
        Ok(())
    }

    async fn change_account(
        &self,
        session: &Session,
        account: &ActorId,
        change: AccountChange,
    ) -> Result<(), ApiError> {
        self.authorize_account_change(session, account).await?;
        if matches!(change, AccountChange::Promote | AccountChange::Demote) {
            self.require_local_rights(account).await?;
        }
        let people = &self.auth.people;
        let allowed = match change {
            AccountChange::Disable => Ok(self.try_disable_account(account).await?),
            AccountChange::Enable => people.enable(account).await.map(|()| true),
            AccountChange::Promote => people.try_set_admin(account, true).await,
            AccountChange::Demote => people.try_set_admin(account, false).await,
            AccountChange::Unlink => people.unlink_identity(account).await.map(|_| true),
        };
        if !allowed.map_err(failed)? {
            let hint = "Make somebody else an administrator first.";
            return Err(refuse(
                "could not change the account",
                "it is the last administrator",
                hint,
            ));
        }
        self.audit(Entry::new(change.into(), &signed_in(session)?.actor.id).target(account)).await;
        Ok(())
    }

    async fn reset_password(
        &self,
        session: &Session,
        account: &ActorId,
        password: &str,
    ) -> Result<(), ApiError> {
        self.authorize_account_change(session, account).await?;
        self.require_password_account(account, "reset the password").await?;
        let changed = self.auth.set_password(account, password).await;
        changed.map_err(|error| error.into_api_error("reset the password"))?;
        let entry = Entry::new(AuditAction::PasswordChanged, &signed_in(session)?.actor.id);
        self.audit(entry.target(account)).await;
        Ok(())
    }

    async fn list_source_statuses(&self, session: &Session) -> Result<Vec<SourceStatus>, ApiError> {
        self.require_admin(session)?;
        let mut statuses = Vec::new();
        for source in self.list_sources(None) {
            statuses.push(SourceStatus {
                url: self.sources.find(&source.name).ok_or(ApiError::Missing)?.address(),
                pending_queries: self.sources.list_queue(&source.name).len(),
                restriction: self.explain_restriction(session, &source.name).await?,
                source,
            });
        }
        Ok(statuses)
    }

    async fn load_restriction(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
    ) -> Result<SourceRestriction, ApiError> {
        let (_, state) = self.authorize_incident(session, slug).await?;
        match &state.stream(stream).ok_or(ApiError::Missing)?.source {
            Some(source) => self.explain_restriction(session, source).await,
            None => Ok(SourceRestriction::default()),
        }
    }

    async fn lift_restrictions(&self, session: &Session, source: &str) -> Result<(), ApiError> {
        self.require_admin(session)?;
        self.lift_all_restrictions(&signed_in(session)?.actor.id, source).await
    }

    async fn check_sources(&self, session: &Session) -> Result<(), ApiError> {
        self.require_admin(session)?;
        let sources = self.sources.list().iter();
        join_all(sources.map(|source| self.sources.probe(&source.config().name))).await;
        Ok(())
    }

    async fn list_stored_incidents(
        &self,
        session: &Session,
    ) -> Result<Vec<StoredIncident>, ApiError> {
        self.require_admin(session)?;
        self.measure_incidents(session).await
    }

    async fn delete_incident(
        &self,
        session: &Session,
        slug: &Slug,
        confirmation: &str,
    ) -> Result<(), ApiError> {
        self.require_admin(session)?;
        self.delete_confirmed(session, slug, confirmation).await
    }
}

impl Engine {
    /// Creates an account and records that in the system ledger.
    pub(crate) async fn add_account(
        &self,
        new: NewPerson<'_>,
        password: &str,
        operation: &str,
    ) -> Result<ActorId, ApiError> {
        let now = self.clock.now();
        let added = self.auth.add_person(new, password, now).await;
        let actor = added.map_err(|error| error.into_api_error(operation))?;
        let event = SystemEvent::PersonAdded { actor: actor.clone() };
        system_ledger::append(self.store.as_ref(), now, &event).await.map_err(failed)?;
        Ok(actor)
    }

    async fn load_accounts(&self) -> Result<Vec<Account>, ApiError> {
        let disabled = self.auth.people.list_disabled().await.map_err(failed)?;
        let linked = self.auth.people.list_linked_accounts().await.map_err(failed)?;
        let people = self.auth.people.list_people().await.map_err(failed)?;
        let accounts = people.into_iter().map(|person| Account {
            disabled: disabled.contains(&person.actor),
            linked: linked.contains(&person.actor),
            id: person.actor,
            name: person.name,
            admin: person.admin,
            agent: person.agent,
            created: person.created_at,
        });
        Ok(accounts.collect())
    }

    fn require_admin(&self, session: &Session) -> Result<(), ApiError> {
        may(&State::default(), &signed_in(session)?.actor, Act::RunHouse)?;
        session.limits.reject_token("administer the server")
    }

    /// Excludes the administrator's own account, so that the last one cannot lock everybody out.
    async fn authorize_account_change(
        &self,
        session: &Session,
        account: &ActorId,
    ) -> Result<(), ApiError> {
        self.require_admin(session)?;
        if signed_in(session)?.actor.id == *account {
            return Err(refuse(
                "could not change the account",
                "it is your own",
                "Ask another administrator.",
            ));
        }
        let found = self.auth.people.find_person(account).await.map_err(failed)?;
        found.map(drop).ok_or(ApiError::Missing)
    }
}
