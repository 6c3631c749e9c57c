//! The form of an MCP source's tool.

#![expect(clippy::too_many_arguments, reason = "one argument per form field")]

use super::codec::Text;
use ledger::id::{CommandId, Slug, StreamKey};
use leptos::prelude::*;
use server_fn::codec::GetUrl;
use service_types::error::ApiError;
use service_types::records::RunStarted;
use service_types::tools::{ToolForm, TypedArgument};

#[cfg(feature = "ssr")]
use super::request::{non_blank, parse_expectation, parse_id, redirect_locally, request_context};

/// With a field's position, the URL parameter that returns its text after a refusal.
pub(crate) const TYPED_PARAM: &str = "typed-";

/// `text` is a call, a tool's name, or empty for the first tool.
#[server(prefix = "/rpc", endpoint = "tool-form", input = GetUrl, output = Text)]
pub async fn read_tool_form(
    slug: Slug,
    stream: StreamKey,
    #[server(default)] text: String,
) -> Result<ToolForm, ApiError> {
    let (backend, session) = request_context().await?;
    backend.queries.load_tool_form(&session, &slug, &stream, &text).await
}

/// Queues a call. The arguments' names are values here, so they cannot collide with other fields.
#[server(prefix = "/rpc", endpoint = "call-tool")]
pub async fn call_tool(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    tool: String,
    #[server(default)] arguments: Vec<TypedArgument>,
    #[server(default)] question: String,
    #[server(default)] expects: String,
    #[server(default)] follows_from: String,
) -> Result<RunStarted, ApiError> {
    let (backend, session) = request_context().await?;
    let mut form = build_run_form(stream.clone());
    let run = async {
        form.question = parse_id(&question)?;
        form.expects =
            non_blank(expects).map(|text| parse_expectation(&text, &follows_from)).transpose()?;
        form.text =
            backend.queries.write_tool_call(&session, &slug, &stream, &tool, &arguments).await?;
        backend.queries.run_query(&session, &slug, command_id, form.clone()).await
    };
    let outcome = run.await;
    let mut params = vec![("text".to_owned(), non_blank(form.text).unwrap_or(tool))];
    if outcome.is_err() {
        params.extend(non_blank(question).map(|question| ("q".to_owned(), question)));
        for (position, argument) in arguments.into_iter().enumerate() {
            params.push((format!("{TYPED_PARAM}{position}"), argument.value));
        }
    }
    return_to_form(&format!("/i/{slug}/s/{stream}"), &params, outcome.as_ref().err());
    outcome
}

#[cfg(feature = "ssr")]
fn build_run_form(stream: StreamKey) -> service_types::records::RunForm {
    service_types::records::RunForm::new(
        stream,
        evidence::query::mcp::LANGUAGE.to_owned(),
        String::new(),
    )
}

/// Without JavaScript the page loads again, so its URL has to carry what was typed.
#[cfg(feature = "ssr")]
fn return_to_form(path: &str, params: &[(String, String)], error: Option<&ApiError>) {
    use axum::http::{header::ACCEPT, request::Parts};
    use leptos_router::location::Url;
    use server_fn::{ServerFn, error::ServerFnUrlError};

    let accepted = use_context::<Parts>().and_then(|request| request.headers.get(ACCEPT).cloned());
    if !accepted.is_some_and(|types| types.to_str().is_ok_and(|types| types.contains("text/html")))
    {
        return;
    }
    let mut pairs: Vec<_> =
        params.iter().map(|(name, value)| format!("{name}={}", Url::escape(value))).collect();
    // Leptos encodes an error only into a whole URL, of which this needs the query.
    let with_error = error.and_then(|error| {
        ServerFnUrlError::new(CallTool::PATH, error.clone()).to_url("http://localhost/").ok()
    });
    pairs.extend(with_error.and_then(|url| url.query().map(str::to_owned)));
    redirect_locally(&format!("{path}?{}", pairs.join("&")));
}
