//! Carries out a task on a result or a file. Its failure affects only the part that shows it.

use crate::api::explore::{explore, read_exploration};
use crate::glue;
use crate::ui::error::describe;
use crate::ui::form::{CommandSeed, command_id};
use crate::ui::reactive::{effect, spawn_local};
use crate::ui::status::{Tone, notice};
use evidence::time::Micros;
use futures::future::LocalBoxFuture;
use ledger::id::{CommandId, EvidenceId, Slug};
use leptos::prelude::*;
use serde::Serialize;
use service_types::error::ApiError;
use service_types::explore::{Content, Exploration, Language, LogQuery, Status, Task};
use service_types::records::RunStarted;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Outcome {
    /// Nothing was asked, or the viewer cannot query and nobody else has run the task.
    NotRun,
    Loading,
    /// The cause and the next step.
    Failed(String),
    Ready(Arc<Exploration>),
}

impl Outcome {
    pub(super) fn ready(&self) -> Option<&Exploration> {
        if let Self::Ready(result) = self { Some(result) } else { None }
    }

    /// Why there is no result, or else the result's notices.
    pub(super) fn render_status(&self) -> AnyView {
        let quiet = |text: &'static str| view! { <p class="meta">{text}</p> }.into_any();
        let warn = |text: &String| notice(Tone::Warning, text.clone());
        match self {
            Self::NotRun => quiet("Not run yet."),
            Self::Loading => quiet("Loading…"),
            Self::Failed(reason) => warn(reason),
            Self::Ready(result) => result.notices.iter().map(warn).collect::<Vec<_>>().into_any(),
        }
    }
}

impl From<Result<Exploration, ApiError>> for Outcome {
    fn from(response: Result<Exploration, ApiError>) -> Self {
        match response {
            Ok(Exploration { status: Status::Failed(reason), .. }) => Self::Failed(reason),
            Ok(Exploration { status: Status::Pending, content: Content::Nothing, .. }) => {
                Self::Loading
            }
            Ok(result) => Self::Ready(Arc::new(result)),
            Err(error) => Self::Failed(format!("{} {}", describe(&error), error.hint())),
        }
    }
}

pub(super) type Request = LocalBoxFuture<'static, Outcome>;

/// What tasks are about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Subject {
    pub(super) slug: Slug,
    pub(super) evidence: EvidenceId,
    /// The search within the evidence, if that is an uploaded log.
    pub(super) file_query: Option<LogQuery>,
    /// The earlier time that the page shows.
    pub(super) at: Option<Micros>,
}

impl Subject {
    /// Queries the source, unless the subject is a file or the task has run before.
    pub(super) fn run(self, task: &Task) -> Request {
        let task = to_json(task);
        let command = next_command_id();
        Box::pin(async move {
            let Self { slug, evidence, file_query, at } = self.clone();
            if let Some(query) = file_query {
                return read_exploration(slug, evidence, to_json(&query), task, at).await.into();
            }
            // The search is that of `evidence`, so the fields of the search form stay blank.
            let blank = String::new;
            let started = explore(
                slug,
                command,
                task,
                Some(evidence),
                blank(),
                blank(),
                blank(),
                Language::default(),
                blank(),
                blank(),
                blank(),
                blank(),
                blank(),
                blank(),
                false,
            );
            match started.await {
                Ok(RunStarted::InLine { evidence, .. }) => self.read(evidence).await,
                Ok(refused) => Outcome::Failed(refused.message()),
                Err(error) => Outcome::from(Err(error)),
            }
        })
    }

    /// Reads a stored result.
    pub(super) fn read(self, evidence: EvidenceId) -> Request {
        let response = read_exploration(self.slug, evidence, String::new(), String::new(), self.at);
        Box::pin(async move { response.await.into() })
    }
}

/// Calls `request` whenever its signals change, and ignores outdated responses.
pub(super) fn follow(outcome: RwSignal<Outcome>, request: Box<dyn Fn() -> Option<Request>>) {
    effect(move |_| {
        let Some(request) = request() else { return };
        // The next run of this effect disposes the marker.
        let marker = StoredValue::new(());
        spawn_local(async move {
            let response = request.await;
            if !marker.is_disposed() {
                outcome.try_set(response);
            }
        });
    });
}

/// For a request that no form sends. Call it only in the browser.
pub(super) fn next_command_id() -> CommandId {
    static SENT: AtomicU64 = AtomicU64::new(0);
    let seed = use_context::<CommandSeed>().map(|seed| seed.0).unwrap_or_default();
    let name = format!("explore-{}", glue::now_us());
    command_id(&seed, &name, SENT.fetch_add(1, Ordering::Relaxed))
}

/// The explorer's types have no maps, so they always serialize.
pub(super) fn to_json(value: &impl Serialize) -> String {
    serde_json::to_string(value).unwrap_or_default()
}
