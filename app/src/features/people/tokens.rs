//! Connecting an agent, and the form parts that all API tokens share.

use super::connection::{Connection, show_connection};
use super::dialogs::describe_stream;
use super::secret::reveal_once;
use crate::api::people::{ConnectAgent, RevokeToken};
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::field::{SelectField, TextField, hidden, options};
use crate::ui::form::FormResponse;
use crate::ui::submission::Submission;
use leptos::prelude::*;
use service_types::records::{IssuedToken, NewToken, TokenInfo};

impl FormResponse for IssuedToken {}

pub(super) fn connect_agent(request: &DialogRequest<'_>) -> Dialog {
    let mut streams: Vec<_> = request.state.streams.iter().collect();
    streams.sort_by_key(|stream| stream.owner.is_some());
    let investigators = streams.iter().map(|stream| {
        (
            format!("stream:{}", stream.key),
            format!("Investigate {}", describe_stream(request, stream)),
        )
    });
    let others = options(&[
        ("coordinator", "Coordinate: ask questions and write the note"),
        ("reader", "Read only"),
    ]);
    let options: Vec<_> = investigators.chain(others).collect();
    let stream = request.param("stream").and_then(|key| request.state.stream(&key.into()));
    let (name, role) = stream
        .map(|stream| (format!("{} agent", stream.name), format!("stream:{}", stream.key)))
        .unwrap_or_default();
    let action = Submission::to::<ConnectAgent>();
    let form = view! {
        <DialogForm action name="connect-agent" submit="Create token">
            <TextField name="name" label="Name" value=name placeholder="Log agent" required=true/>
            <SelectField name="role" label="Role" options value=role/>
            {limit_fields(&[("24", "1 day"), ("72", "3 days"), ("168", "7 days")])}
            <p class="meta">
                "Agents can propose actions. Only people approve and take them. "
                <a class="link" href="/account#agent">"Connect your own agent to all incidents"</a>
            </p>
        </DialogForm>
    };
    Dialog::new("Connect an agent", reveal_once(action, form.into_any(), show_configuration)).wide()
}

fn show_configuration(token: IssuedToken) -> AnyView {
    let IssuedToken { secret, info, server_url } = &token;
    show_connection(&Connection { agent: &info.name, url: server_url, secret, is_lasting: false })
}

/// The expiry and budget of a new token. `lifetimes` pairs hours with their labels.
pub(crate) fn limit_fields(lifetimes: &[(&str, &str)]) -> AnyView {
    let options = options(lifetimes);
    view! {
        <div class="columns">
            <SelectField name="hours" label="Expires after" options/>
            <label class="field">
                <b>"Query budget"</b>
                <input
                    class="input"
                    type="number"
                    name="query_budget"
                    value=NewToken::DEFAULT_QUERY_BUDGET
                    min=0
                    max=u32::MAX
                    required
                />
            </label>
        </div>
    }
    .into_any()
}

pub(crate) fn describe_limits(token: &TokenInfo) -> String {
    let expiry = format!("Expires {} UTC", token.expires.short());
    match token.scope.stream() {
        Some(_) => {
            format!("{expiry} · {} of {} queries used", token.queries_used, token.query_budget)
        }
        None => expiry,
    }
}

/// A token or credential in a list, with the button that opens its revocation.
pub(crate) fn revocable_row(
    name: String,
    limits: String,
    on_revoke: impl Fn() + 'static,
) -> AnyView {
    let label = format!("Revoke {name}");
    let revoke = move |_| on_revoke();
    view! {
        <li class="row">
            <div class="grow"><p>{name}</p> <p class="meta">{limits}</p></div>
            <button class="button needs-script" aria-label=label on:click=revoke>"Revoke"</button>
        </li>
    }
    .into_any()
}

pub(crate) fn revoke_form(id: &str, name: &str) -> AnyView {
    show_revocation(Submission::to::<RevokeToken>(), id, name)
}

/// Confirms the end of a token or credential. `action` takes its `id`.
pub(crate) fn show_revocation(action: Submission<()>, id: &str, name: &str) -> AnyView {
    let id = id.to_owned();
    let effect = format!("{name} loses access at once. Everything it recorded stays.");
    view! {
        <DialogForm action name="revoke-token" submit="Revoke" danger=true>
            {hidden("id", id)} <p>{effect}</p>
        </DialogForm>
    }
    .into_any()
}
