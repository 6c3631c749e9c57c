//! Explores uploaded logs, and the log lines of a tool's reply.

use crate::files::text::read_times_near;
use crate::files::{Corrections, StoredFile};
use crate::parsing::{SEARCHES, hold_memory, require_reads};
use crate::queries::Queries;
use crate::requests::refusal::refuse;
use evidence::reading::{Data, Line};
use evidence::time::{Micros, Window};
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::state::State;
use log_explorer::{FileExplorer, FileRequest};
use serde_json::json;
use service_types::error::ApiError;
use service_types::explore::{Exploration, LogQuery, Task};
use services::caller::Session;
use std::io;
use std::time::{Duration, Instant};

/// Shorter than for a file, because other results wait while a reply is searched.
const REPLY_TIME_LIMIT: Duration = Duration::from_secs(10);

impl Queries {
    /// The caller has authorized the reader.
    pub(crate) async fn explore_uploaded_log(
        &self,
        session: &Session,
        (ledger, state): (&LedgerId, &State),
        id: EvidenceId,
        LogQuery { search, mut from, mut to }: LogQuery,
        task: Task,
    ) -> Result<Exploration, ApiError> {
        // A redaction applies to earlier times too.
        StoredFile::find(&*self.incidents.state(ledger).await?, id)?;
        let file = StoredFile::find(state, id)?;
        let span = self.find_file_span(ledger, state, &file).await?;
        self.times.convert_local_range(session, state, &mut from, &mut to)?;
        let window = parse_window(&from, &to, span)?;
        let onset = ledger::rules::milestone_times(state)[0].at;
        let key = (Corrections::find(state, id), json!([search, task, window, onset]).to_string());
        let explore = async {
            let (blobs, options) = (self.bodies.as_ref(), file.build_options(state));
            let layout = self.files.survey_file(ledger, state, id).await?;
            let anchor = match task {
                Task::Surrounding { line } | Task::Trace { line } if line.evidence == id => {
                    let options = file.build_options(state);
                    let layout = layout.clone();
                    SEARCHES
                        .run(blobs, ledger, file.blob.raw, move |body, _| {
                            layout.find_entry(body, &options, line)
                        })
                        .await?
                }
                _ => None,
            };
            let request = FileRequest { evidence: id, search, task, span, window, onset, anchor };
            // A wrong request is refused without waiting for a permit.
            FileExplorer::new(request.clone()).map_err(refuse_search)?;
            let search = SEARCHES.run(blobs, ledger, file.blob.raw, move |body, cancel| {
                let explorer = FileExplorer::new(request.clone()).map_err(io::Error::other)?;
                explorer.read_with_layout(&layout, body, &options, &|| cancel.is_cancelled())
            });
            search.await
        };
        self.memory.explorations.get_or_parse(ledger, state, id, key, explore).await
    }

    /// The caller has authorized the reader.
    pub(crate) async fn explore_reply(
        &self,
        session: &Session,
        (ledger, state): (&LedgerId, &State),
        id: EvidenceId,
        LogQuery { search, mut from, mut to }: LogQuery,
        task: Task,
    ) -> Result<Exploration, ApiError> {
        // A redaction applies to earlier times too.
        let latest = self.incidents.state(ledger).await?;
        let roles = self.results.find_roles(state.evidence.get(&id).ok_or(ApiError::Missing)?);
        self.times.convert_local_range(session, state, &mut from, &mut to)?;
        let onset = ledger::rules::milestone_times(state)[0].at;
        let explore = move |data: Data| {
            let what = "could not search the reply";
            let lines = if let Data::Lines { lines, .. } = data { lines } else { Vec::new() };
            let span = find_reply_span(&lines).ok_or_else(|| {
                refuse(what, format!("{id} has no lines with a time"), "Use a calculation instead.")
            })?;
            let window = parse_window(&from, &to, span)?;
            let request =
                FileRequest { evidence: id, search, task, span, window, onset, anchor: None };
            let started = Instant::now();
            request
                .explore_reply(lines, &roles, &|| started.elapsed() > REPLY_TIME_LIMIT)
                .map_err(|reason| refuse(what, reason, "Change the search or the window."))
        };
        let exploring = self.results.reduce_response(ledger, &latest, id, explore);
        require_reads(hold_memory(exploring)).await?.ok_or(ApiError::Missing)?
    }

    /// A file without times spans the second in which it was added.
    async fn find_file_span(
        &self,
        ledger: &LedgerId,
        state: &State,
        file: &StoredFile<'_>,
    ) -> Result<Window, ApiError> {
        let (id, options) = (file.record.id, file.build_options(state));
        let added = Window { start: options.recorded_at, end: options.recorded_at.plus_secs(1) };
        let scan = async {
            let layout = self.files.survey_file(ledger, state, id).await?;
            let scan = SEARCHES.run(self.bodies.as_ref(), ledger, file.blob.raw, move |body, _| {
                Ok(layout.find_span(body, &options)?.unwrap_or(added))
            });
            scan.await
        };
        self.memory
            .file_spans
            .get_or_parse(ledger, state, id, Corrections::find(state, id), scan)
            .await
    }
}

/// The whole seconds that contain the times of all lines.
fn find_reply_span(lines: &[Line]) -> Option<Window> {
    let seconds = || lines.iter().filter_map(|line| Some(Micros::from_secs(line.at?.secs())));
    Window::new(seconds().min()?, seconds().max()?.plus_secs(1))
}

/// `None` if neither end is given. Relative times count from the end of the file.
fn parse_window(from: &str, to: &str, span: Window) -> Result<Option<Window>, ApiError> {
    let times = read_times_near(span.end);
    let window = match (times.parse_optional("from", from)?, times.parse_optional("to", to)?) {
        (None, None) => return Ok(None),
        (Some(start), None) => Window { start, end: span.end.max(start) },
        (None, Some(end)) => Window { start: span.start.min(end), end },
        (Some(_), Some(_)) => times.parse_window(from, to)?,
    };
    Ok(Some(window))
}

fn refuse_search(reason: String) -> ApiError {
    refuse("could not search the file", reason, "Change the search or the window.")
}
