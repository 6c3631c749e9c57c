//! An operation on one incident, with its types erased so that transports need no generics.

use crate::client::{Client, Role};
use crate::context::Context;
use crate::operations::seats::join_for;
use crate::paging::PageParams;
use crate::problem::{Problem, ProblemCode};
use crate::schema::{InputSchema, NamedSchema, Object, decode};
use crate::shorten::{remove_nulls, shorten_except};
use evidence::secrets::mask_in_place;
use futures::future::BoxFuture;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use service_types::analyses::Field;
use tokio::task::AbortHandle;
use utoipa::ToSchema;

pub(crate) const PAGE_FIELDS: [&str; 3] = ["cursor", "limit", "max_bytes"];

type Handler = dyn Fn(Context, Object) -> BoxFuture<'static, Result<Value, Problem>> + Send + Sync;

/// The REST method, and the path below `/api/v1/incidents/{incident}`.
#[derive(Clone, Copy)]
pub(crate) enum Route<'a> {
    Get(&'a str),
    Post(&'a str),
}

/// Which agents are offered an operation. This only narrows what the engine permits.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Access {
    Read,
    /// Reads for everyone. The operation checks for `Query` before it uses a source.
    ReadOrQuery,
    Contribute,
    Query,
    Coordinate,
    PeopleOnly,
    /// Only for a credential.
    Join,
}

pub(crate) struct Operation {
    /// The tool name and OpenAPI operation ID.
    pub name: String,
    pub description: String,
    pub path: String,
    /// Whether the REST method is GET rather than POST.
    pub is_read_only: bool,
    pub access: Access,
    pub is_tool: bool,
    /// Whether it replaces or withdraws something, instead of only adding.
    pub is_destructive: bool,
    /// Whether it may contact a source.
    pub is_open_world: bool,
    /// Whether the result may contain the names of people or agents.
    shows_names: bool,
    /// Whether it ends when its client leaves. The engine then has to finish a write that has begun.
    is_cancellable: bool,
    /// A field of the result that the size limit never cuts. The operation must keep it small.
    kept_field: Option<&'static str>,
    pub input: InputSchema,
    /// Only the OpenAPI document needs the result, so the server starts without it.
    pub describe_output: fn() -> NamedSchema,
    handler: Box<Handler>,
}

impl Access {
    pub fn check(self, client: &Client) -> Result<(), Problem> {
        let (detail, hint) = match (self, client.role()) {
            (Self::Join, _) if client.holds_credential() => return Ok(()),
            (Self::Join, _) => {
                ("only an agent credential joins incidents", "Call get_briefing instead.")
            }
            (_, Role::Person)
            | (Self::Read | Self::ReadOrQuery, _)
            | (Self::Contribute | Self::Query, Role::Investigator | Role::Solo)
            | (Self::Contribute | Self::Coordinate, Role::Coordinator | Role::Solo) => {
                return Ok(());
            }
            (Self::PeopleOnly, _) => return client.require_person().map(drop),
            (_, Role::Reader) if client.holds_credential() => {
                ("you may only read this incident", "Ask the person in command for another role.")
            }
            (_, Role::Reader) => ("this token is read-only", "Ask for a token with another role."),
            (Self::Query, _) => {
                ("the coordinator cannot query sources", "Ask a stream with ask_question.")
            }
            (Self::Coordinate, _) => (
                "only the coordinator may do this",
                "Report to the coordinator with record_finding.",
            ),
        };
        Err(Problem::new(ProblemCode::Forbidden, detail, hint))
    }
}

impl Operation {
    pub fn new<Input, Output, Reply>(
        name: &str,
        route: Route<'_>,
        access: Access,
        run: impl Fn(Context, Input) -> Reply + Clone + Send + Sync + 'static,
    ) -> Self
    where
        Input: DeserializeOwned + ToSchema + Send + 'static,
        Output: Serialize + ToSchema,
        Reply: Future<Output = Result<Output, Problem>> + Send + 'static,
    {
        let (Route::Get(path) | Route::Post(path)) = route;
        Self {
            name: name.to_owned(),
            description: String::new(),
            path: path.to_owned(),
            is_read_only: matches!(route, Route::Get(_)),
            access,
            is_tool: true,
            is_destructive: false,
            is_open_world: matches!(access, Access::Query | Access::ReadOrQuery | Access::Join),
            shows_names: true,
            is_cancellable: access == Access::ReadOrQuery,
            kept_field: None,
            input: NamedSchema::of::<Input>().into_input(),
            describe_output: NamedSchema::of::<Output>,
            handler: Box::new(move |context, arguments| {
                let run = run.clone();
                Box::pin(async move {
                    let reply = run(context, decode(arguments)?);
                    serde_json::to_value(reply.await?).map_err(Problem::internal)
                })
            }),
        }
    }

    pub fn describe(self, description: &str) -> Self {
        Self { description: description.to_owned(), ..self }
    }

    /// Adds optional text inputs, for an input type that flattens them into a map.
    pub(crate) fn with_fields(mut self, fields: &[Field]) -> Self {
        for field in fields {
            let schema = json!({ "type": "string", "description": field.label });
            self.input.properties.entry(&field.name).or_insert(schema);
        }
        self
    }

    /// Masks likely secrets in the result. Use this for results that quote evidence which nobody
    /// has selected.
    pub(crate) fn masking_secrets(self) -> Self {
        let handler = self.handler;
        let masking: Box<Handler> = Box::new(move |context, arguments| {
            let reply = handler(context, arguments);
            Box::pin(async move {
                let mut result = reply.await?;
                mask_texts(&mut result);
                Ok(result)
            })
        });
        Self { handler: masking, ..self }
    }

    pub(crate) fn keeping_whole(self, field: &'static str) -> Self {
        Self { kept_field: Some(field), ..self }
    }

    pub(crate) fn rest_only(self) -> Self {
        Self { is_tool: false, ..self }
    }

    pub(crate) fn destructive(self) -> Self {
        Self { is_destructive: true, ..self }
    }

    pub(crate) fn open_world(self) -> Self {
        Self { is_open_world: true, ..self }
    }

    pub(crate) fn cancellable(self) -> Self {
        Self { is_cancellable: true, ..self }
    }

    /// Skips loading the names of people and agents, for a result that shows none.
    pub(crate) fn without_names(self) -> Self {
        Self { shows_names: false, ..self }
    }

    pub(crate) fn paged(self) -> Self {
        self.with_page_fields(&PAGE_FIELDS)
    }

    /// Accepts `max_bytes`, for a result that can be large but has no pages.
    pub(crate) fn sized(self) -> Self {
        self.with_page_fields(&["max_bytes"])
    }

    pub(crate) fn with_page_fields(mut self, names: &[&str]) -> Self {
        let fields = NamedSchema::of::<PageParams>().into_input().properties.into_iter();
        self.input.properties.extend(fields.filter(|(name, _)| names.contains(&name.as_str())));
        self
    }

    pub async fn call(&self, mut context: Context, arguments: Object) -> Result<Value, Problem> {
        self.access.check(&context.client)?;
        self.input.check(&arguments)?;
        let (page, mut arguments): (Object, Object) =
            arguments.into_iter().partition(|(name, _)| PAGE_FIELDS.contains(&name.as_str()));
        context.pager = context.pager.with_params(decode(page)?)?;
        let max_bytes = context.pager.max_bytes;
        join_for(self, &mut context, &mut arguments).await?;
        if self.shows_names {
            context.load_names().await?;
        }
        // In its own task, a write runs to its end even if the client disconnects.
        let task = tokio::spawn((self.handler)(context, arguments));
        let _abort = self.is_cancellable.then(|| AbortOnDrop(task.abort_handle()));
        let mut result = task.await.map_err(Problem::internal)??;
        remove_nulls(&mut result);
        Ok(shorten_except(result, max_bytes, self.kept_field))
    }
}

struct AbortOnDrop(AbortHandle);

impl Drop for AbortOnDrop {
    fn drop(&mut self) {
        self.0.abort();
    }
}

fn mask_texts(value: &mut Value) {
    match value {
        Value::String(text) => mask_in_place(text),
        Value::Array(items) => items.iter_mut().for_each(mask_texts),
        Value::Object(members) => members.values_mut().for_each(mask_texts),
        Value::Null | Value::Bool(_) | Value::Number(_) => {}
    }
}
