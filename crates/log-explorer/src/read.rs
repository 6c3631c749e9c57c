//! Builds the result of a task from its stored responses.
//!
//! Without its main response, a result has no content, and its status says why. Most other parts are
//! optional: one that is still running makes the result `Pending`, and one that failed adds a notice.

mod fields;
mod lines;
mod patterns;

use super::annotation::{Annotation, Part};
use super::filter::append_hint;
use super::sample::Sample;
use super::scope::LogScope;
use super::stored::{Loaded, find_annotation, find_part, list_supporting, load, load_sample};
use super::values::{read_values, tabulate};
use analysis::framework::registry::EvidenceStore;
use analysis::framework::views::read_stored;
use evidence::display::capitalize;
use evidence::responses::elasticsearch::fields::describe_unknown;
use evidence::time::Window;
use ledger::id::EvidenceId;
use ledger::model::linked_runs::RunLink;
use ledger::model::state::State;
use service_types::error::ApiError;
use service_types::explore::{Content, Exploration, Status, Task};

/// Reads the result that a request of the explorer belongs to.
///
/// # Errors
/// `Missing` for any other evidence.
pub async fn read(store: &dyn EvidenceStore, id: EvidenceId) -> Result<Exploration, ApiError> {
    let state = store.state();
    let id = find_result(state, id);
    let mut reader = Reader::new(store, id).ok_or(ApiError::Missing)?;
    let supporting = list_supporting_tasks(state, id);
    let content = match state.find_stored_rows(id) {
        Some(rows) => match read_stored::<Exploration>(store, rows).await {
            Ok(stored) => return Ok(Exploration { supporting, ..stored }),
            Err(ApiError::Missing) => {
                Err(Status::Failed(format!("the rows of {id} were redacted")))
            }
            Err(error) => return Err(error),
        },
        None => reader.read_content(&supporting).await,
    };
    Ok(reader.finish(content, supporting))
}

/// A sentence about what the samples of a result do not cover, such as shards that failed.
pub fn describe_missing(state: &State, result: EvidenceId) -> Option<String> {
    let mut samples = [result].into_iter().chain(find_part(state, result, Part::Companion));
    let gap = samples.find_map(|id| list_missing(state, id).first())?;
    Some(format!("{}.", capitalize(gap)))
}

fn list_missing(state: &State, id: EvidenceId) -> &[String] {
    let summary = state.evidence.get(&id).and_then(|record| record.summary());
    summary.map(|summary| summary.missing.as_slice()).unwrap_or_default()
}

/// The result of which `id` is a part, or else `id` itself.
fn find_result(state: &State, id: EvidenceId) -> EvidenceId {
    let is_part = find_annotation(state, id).is_some_and(|own| !own.part.is_result());
    match state.find_link(id) {
        Some(RunLink::ProbeOf(result)) if is_part => result,
        _ => id,
    }
}

/// The tasks that were started on a result, such as its next page, each with its own result.
fn list_supporting_tasks(state: &State, result: EvidenceId) -> Vec<(Task, EvidenceId)> {
    let mut tasks = Vec::new();
    for (id, run) in list_supporting(state, result) {
        if let Some(annotation) = Annotation::find(&run.query)
            && annotation.part.is_result()
        {
            tasks.push((annotation.task, id));
        }
    }
    tasks
}

/// Loads the parts of one result, and collects what the user must know about them.
struct Reader<'a> {
    store: &'a dyn EvidenceStore,
    /// The main request, with its window and annotation below.
    id: EvidenceId,
    window: Window,
    annotation: Annotation,
    notices: Vec<String>,
    /// `Pending` if a part of the content is still to come.
    status: Status,
}

impl<'a> Reader<'a> {
    /// `None` unless the explorer recorded `id`.
    fn new(store: &'a dyn EvidenceStore, id: EvidenceId) -> Option<Self> {
        let query = &store.state().find_run(id)?.query;
        let annotation = Annotation::find(query)?;
        let unknown = annotation.unknown_fields.iter();
        let gap = annotation.scope.as_ref().and_then(LogScope::describe_gap);
        let hint = annotation.search.find_hint();
        let notices = unknown.map(|field| describe_unknown(field)).chain(hint).chain(gap).collect();
        let status = Status::Complete;
        Some(Self { store, id, window: query.window, annotation, notices, status })
    }

    async fn read_content(&mut self, supporting: &[(Task, EvidenceId)]) -> Loaded<Content> {
        let task = self.annotation.task.clone();
        // Most indices of a cluster lack the time field, which is no news in a list of log indices.
        if task != Task::Indices {
            self.note_gaps(self.id);
        }
        match task {
            Task::Lines => self.read_lines(supporting).await.map(Content::Lines),
            Task::More { offset } => self.read_later_page(offset).await.map(Content::Lines),
            Task::Trace { line } | Task::Surrounding { line } => {
                self.read_context(line).await.map(Content::Lines)
            }
            Task::TopValues { .. } | Task::Complete { .. } | Task::Indices => {
                let values = load(self.store, self.id, move |_, _, body| read_values(&task, body));
                values.await.map(Content::Values)
            }
            Task::Count { .. } | Task::Percentiles { .. } => {
                let table = load(self.store, self.id, move |_, reading, _| {
                    Some(tabulate(&task, &reading.data))
                });
                table.await.map(Content::Table)
            }
            Task::Patterns { baseline } => {
                self.read_patterns(baseline).await.map(Content::Patterns)
            }
            Task::PatternValues { template, wildcard, .. } => {
                self.read_wildcard(&template, wildcard).await.map(Content::Values)
            }
            Task::Fields { selection } => self.read_fields(selection).await.map(Content::Fields),
        }
    }

    fn finish(self, content: Loaded<Content>, supporting: Vec<(Task, EvidenceId)>) -> Exploration {
        let (status, content) = match content {
            Ok(content) => (self.status, content),
            // A failure is shown in the place of the notices.
            Err(Status::Failed(why)) => {
                let why = append_hint(why, self.annotation.search.find_hint());
                (Status::Failed(why), Content::Nothing)
            }
            Err(status) => (status, Content::Nothing),
        };
        Exploration {
            evidence: self.id,
            search: self.annotation.search,
            window: self.window,
            task: self.annotation.task,
            status,
            notices: self.notices,
            supporting,
            content,
        }
    }

    /// Adds a notice for each way in which a response is incomplete.
    fn note_gaps(&mut self, id: EvidenceId) {
        self.note_missing(id);
        let summary = self.store.state().evidence.get(&id).and_then(|record| record.summary());
        // A list of values says itself how many it omits.
        if !matches!(self.annotation.task, Task::TopValues { .. } | Task::Complete { .. })
            && let Some(gap) = summary.and_then(|summary| summary.truncated.as_ref())
        {
            self.note(&format!("Incomplete result: {gap}."));
        }
    }

    /// Adds a notice for each part of the source that a response does not cover.
    fn note_missing(&mut self, id: EvidenceId) {
        for gap in list_missing(self.store.state(), id) {
            self.note(&format!("Incomplete result: {gap}."));
        }
    }

    /// Adds a notice, unless the result already has it.
    fn note(&mut self, notice: &str) {
        if !self.notices.iter().any(|known| known == notice) {
            self.notices.push(notice.to_owned());
        }
    }

    /// Unwraps a part without which the result can still be shown. `name` begins the notice of a failure.
    fn accept_optional<T>(&mut self, part: Loaded<T>, name: &str) -> Option<T> {
        match &part {
            Ok(_) => {}
            Err(Status::Failed(why)) => self.note(&format!("{name} could not be loaded: {why}.")),
            Err(_) => self.status = Status::Pending,
        }
        part.ok()
    }

    /// Finds the request with the role [`Part::Companion`], and notes its gaps.
    fn find_companion(&mut self) -> Loaded<EvidenceId> {
        let Some(id) = find_part(self.store.state(), self.id, Part::Companion) else {
            return Err(Status::Failed("its request failed or was not permitted".to_owned()));
        };
        self.note_gaps(id);
        Ok(id)
    }

    async fn load_baseline(&mut self) -> Loaded<Sample> {
        let baseline = load_sample(self.store, self.find_companion()?).await?;
        if baseline.total == 0 {
            self.note("The baseline has no matching lines.");
        }
        Ok(baseline)
    }
}
