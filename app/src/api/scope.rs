//! Seeing and changing where the scans of an incident look.

#![expect(clippy::too_many_arguments, reason = "one argument per form field")]

use super::codec::Text;
#[cfg(feature = "ssr")]
use super::request::{invalid, request_context};
use crate::markup::fragments::{ScopeForm, ScopeLines};
#[cfg(feature = "ssr")]
use crate::markup::scope::{draw_lines, fill_form};
use evidence::time::Micros;
use ledger::id::Slug;
use ledger::model::command::CommandResult;
#[cfg(feature = "ssr")]
use ledger::model::state::State;
#[cfg(feature = "ssr")]
use ledger::rules::scope::{FilterEdit, Member, ScopeChange, ScopeEdit};
use leptos::prelude::*;
use server_fn::codec::GetUrl;
use service_types::error::ApiError;
#[cfg(feature = "ssr")]
use service_types::scope::{Elsewhere, NextScan};
#[cfg(feature = "ssr")]
use services::Services;
#[cfg(feature = "ssr")]
use services::caller::Session;

#[server(prefix = "/rpc", endpoint = "scope-lines", input = GetUrl, output = Text)]
pub async fn load_scope_lines(
    slug: Slug,
    #[server(default)] at: Option<Micros>,
) -> Result<ScopeLines, ApiError> {
    let state = super::load_snapshot(&slug, at).await?.state;
    let (backend, session) = request_context().await?;
    draw_scope_lines(backend.as_ref(), &session, &slug, at.map(|_| &*state)).await
}

#[server(prefix = "/rpc", endpoint = "scope-form", input = GetUrl, output = Text)]
pub async fn load_scope_form(slug: Slug) -> Result<ScopeForm, ApiError> {
    let (backend, session) = request_context().await?;
    Ok(fill_form(backend.alerts.list_scope_choices(&session, &slug).await?))
}

/// Changes the scope, and scans it. `how` is `everything`, `cancel` to undo that, or else empty.
///
/// The fields that start with `seen` hold what the form began with. Only the differences to them are
/// written, so that saving does not undo what a colleague has just done.
#[server(prefix = "/rpc", endpoint = "change-scope")]
pub async fn change_scope(
    slug: Slug,
    #[server(default)] how: String,
    #[server(default)] seen_change: u64,
    #[server(default)] members: Vec<String>,
    #[server(default)] seen_members: Vec<String>,
    #[server(default)] namespace: String,
    #[server(default)] service: String,
    #[server(default)] labels: String,
    #[server(default)] seen_labels: String,
    #[server(default)] logs: String,
    #[server(default)] seen_logs: String,
    #[server(default)] remember: bool,
) -> Result<CommandResult, ApiError> {
    let change = match how.as_str() {
        "" => {
            let mut edit = ScopeEdit {
                seen_change,
                added: parse_difference(&members, &seen_members)?,
                ..ScopeEdit::default()
            };
            edit.added.extend(parse_typed(&namespace, &service));
            edit.removed = parse_difference(&seen_members, &members)?;
            edit.label_filter = FilterEdit { seen: seen_labels, wanted: labels };
            edit.log_filter = FilterEdit { seen: seen_logs, wanted: logs };
            edit.is_remembered = remember;
            ScopeChange::Edit(edit)
        }
        "everything" => ScopeChange::SearchEverything,
        "cancel" => ScopeChange::CancelEverything,
        _ => return Err(invalid("change the scope", "`how` must be empty, everything or cancel")),
    };
    let (backend, session) = request_context().await?;
    let mut hint = None;
    if let NextScan::Caller(windows) = backend.alerts.change_scope(&session, &slug, change).await? {
        let failure = super::changes::scan_scope(&slug, windows).await.err();
        hint = failure.map(|error| format!("The scope was saved, but Inquest {error}."));
    }
    confirm(&slug, hint).await
}

#[server(prefix = "/rpc", endpoint = "forget-scope")]
pub async fn forget_scope(slug: Slug) -> Result<CommandResult, ApiError> {
    let (backend, session) = request_context().await?;
    backend.alerts.forget_scope(&session, &slug).await?;
    confirm(&slug, Some("Later alerts of this rule no longer get that scope.".to_owned())).await
}

#[cfg(feature = "ssr")]
async fn confirm(slug: &Slug, hint: Option<String>) -> Result<CommandResult, ApiError> {
    let seq = super::load_snapshot(slug, None).await?.state.seq;
    Ok(CommandResult { seq, hint, ..CommandResult::default() })
}

/// The member that a person has named, because the source could not list it.
#[cfg(feature = "ssr")]
fn parse_typed(namespace: &str, service: &str) -> Option<Member> {
    let [namespace, service] =
        [namespace, service].map(|name| Some(name.trim()).filter(|name| !name.is_empty()));
    namespace.or(service).map(|_| Member::new(namespace, service))
}

/// The members in `values` that are not in `others`.
#[cfg(feature = "ssr")]
fn parse_difference(values: &[String], others: &[String]) -> Result<Vec<Member>, ApiError> {
    let others = std::collections::BTreeSet::from_iter(others);
    let parse = |value: &String| {
        serde_json::from_str(value).map_err(|_| {
            invalid("change the scope", "a choice names neither a namespace nor a service")
        })
    };
    values.iter().filter(|value| !others.contains(value)).map(parse).collect()
}

/// A page of an earlier time gets the scope of that time, without controls or counts.
#[cfg(feature = "ssr")]
pub(super) async fn draw_scope_lines(
    backend: &Services,
    session: &Session,
    slug: &Slug,
    earlier: Option<&State>,
) -> Result<ScopeLines, ApiError> {
    let scopes = &backend.alerts;
    let Some(report) = scopes.report_scope(session, slug, earlier).await? else {
        return Ok(ScopeLines::default());
    };
    let elsewhere = if report.may_change {
        scopes.count_elsewhere(session, slug).await?
    } else {
        Elsewhere::Omitted
    };
    Ok(draw_lines(slug, &report, &elsewhere))
}
