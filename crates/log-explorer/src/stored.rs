//! Finds the recorded requests of a result, and loads their responses.

use super::annotation::{Annotation, Part};
use super::sample::Sample;
use analysis::framework::registry::{BlobContent, EvidenceStore, Shared};
use evidence::query::Query;
use evidence::reading::{Data, Line, Reading, Total};
use evidence::responses::elasticsearch::{read_documents, sample};
use file_readers::logs::record::read_document;
use ledger::id::EvidenceId;
use ledger::model::linked_runs::RunLink;
use ledger::model::state::{Progress, Run, State};
use service_types::error::ApiError;
use service_types::explore::{LineRef, LogLine, Status, Task};
use std::sync::Arc;

/// A response, or why there is none. The status is never `Complete`.
pub(super) type Loaded<T> = Result<T, Status>;

/// The probes of a result that have not failed or been retracted, oldest first.
pub fn list_supporting(
    state: &State,
    parent: EvidenceId,
) -> impl Iterator<Item = (EvidenceId, &Run)> {
    let probes = state.run_links.iter().filter(move |(_, link)| *link == RunLink::ProbeOf(parent));
    let unretracted = probes.filter(|(id, _)| !state.is_retracted(*id));
    let runs = unretracted.filter_map(|(id, _)| Some((*id, state.find_run(*id)?)));
    runs.filter(|(_, run)| !matches!(find_status(run), Status::Failed(_)))
}

/// The supporting requests with this role in a result's task, oldest first.
pub(super) fn list_parts(state: &State, result: EvidenceId, part: Part) -> Vec<(EvidenceId, &Run)> {
    let has_role = |run: &Run| Annotation::find(&run.query).is_some_and(|own| own.part == part);
    list_supporting(state, result).filter(|(_, run)| has_role(run)).collect()
}

/// The latest of [`list_parts`].
pub(super) fn find_part(state: &State, result: EvidenceId, part: Part) -> Option<EvidenceId> {
    list_parts(state, result, part).last().map(|(id, _)| *id)
}

pub(super) fn find_annotation(state: &State, id: EvidenceId) -> Option<Annotation> {
    Annotation::find(&state.find_run(id)?.query)
}

fn find_status(run: &Run) -> Status {
    let answered = match &run.progress {
        Progress::Pending => return Status::Pending,
        Progress::Ended { why, .. } => return Status::Failed(why.clone()),
        Progress::Answered(answered) => answered,
    };
    let Some(failure) = &answered.summary.reason else { return Status::Complete };
    let sentences: Vec<_> = [&failure.what, &failure.detail, &failure.todo]
        .into_iter()
        .map(|sentence| sentence.trim_end_matches('.'))
        .filter(|sentence| !sentence.is_empty())
        .collect();
    Status::Failed(sentences.join(". "))
}

/// Parses a successful response on a blocking thread. `parse` gets the request, the response as it
/// is usually read, and its bytes. If it returns `None`, the response counts as unreadable.
pub(super) async fn load<T: Send + 'static>(
    store: &dyn EvidenceStore,
    id: EvidenceId,
    parse: impl FnOnce(&Query, Reading, &[u8]) -> Option<T> + Send + 'static,
) -> Loaded<T> {
    check_complete(store.state(), id)?;
    let parsed = store.parse(id, move |body| {
        let bytes = body.bytes;
        let (query, mut reading) = body.response()?;
        if let Data::Lines { lines, .. } = &mut reading.data {
            *lines = read_documents(bytes, query.ask.time_field().unwrap_or_default());
        }
        parse(query, reading, bytes)
    });
    parsed.await.map_err(|error| explain_unread(id, error))
}

fn check_complete(state: &State, id: EvidenceId) -> Loaded<&Run> {
    let run = state.find_run(id).ok_or_else(|| Status::Failed(format!("{id} is not a search")))?;
    match find_status(run) {
        Status::Complete => Ok(run),
        status => Err(status),
    }
}

fn explain_unread(id: EvidenceId, error: ApiError) -> Status {
    match error {
        ApiError::Missing => Status::Failed(format!("{id} is redacted or cannot be read")),
        error => Status::Failed(error.to_string()),
    }
}

/// Does heavy work on loaded responses, on a blocking thread.
pub(super) async fn compute<T: Send + 'static>(
    store: &dyn EvidenceStore,
    work: impl FnOnce() -> T + Send + 'static,
) -> Loaded<T> {
    store.compute(work).await.map_err(|error| Status::Failed(error.to_string()))
}

/// Identifies a document at the source, whichever response it is in.
#[derive(PartialEq, Eq, Hash)]
pub(super) struct DocumentId {
    index: String,
    /// Empty if the response has none.
    pub id: String,
}

/// A document of a response, read as a log line.
pub(super) struct Hit {
    pub document: DocumentId,
    pub line: LogLine,
}

/// The lines of one response.
pub(super) struct Page {
    /// How many lines match, on all pages.
    pub total: Total,
    pub hits: Vec<Hit>,
}

impl Page {
    /// `None` unless the data is lines, or only their total.
    pub fn new(evidence: EvidenceId, query: &Query, data: Data) -> Option<Self> {
        let (total, lines) = match data {
            Data::Lines { total, lines } => (total, lines),
            Data::Total(total) => (total, Vec::new()),
            _ => return None,
        };
        let roles = query.ask.roles();
        let to_hit = |line: Line| {
            let (index, id) = line.origin.clone();
            Hit { document: DocumentId { index, id }, line: read_document(evidence, line, &roles) }
        };
        Some(Self { total, hits: lines.into_iter().map(to_hit).collect() })
    }
}

pub(super) async fn load_page(store: &dyn EvidenceStore, id: EvidenceId) -> Loaded<Page> {
    load(store, id, move |query, reading, _| Page::new(id, query, reading.data)).await
}

/// The line that a citation such as `E-28:4` refers to.
pub(super) async fn load_hit(store: &dyn EvidenceStore, cited: LineRef) -> Option<Hit> {
    let page = load_page(store, cited.evidence).await.ok()?;
    page.hits.into_iter().find(|hit| hit.line.id == cited)
}

/// The two groups that a request sampled apart: the selected lines, and then the others.
pub(super) async fn load_groups(store: &dyn EvidenceStore, id: EvidenceId) -> Loaded<[Sample; 2]> {
    let roles = check_complete(store.state(), id)?.query.ask.roles();
    let groups = load_whole_groups(store, id).await.map_err(|error| explain_unread(id, error))?;
    compute(store, move || Sample::drop_fragments(Arc::unwrap_or_clone(groups), &roles)).await
}

/// Like [`load_groups`], with the lines of stack traces that were shipped one by one.
pub(super) async fn load_whole_groups(
    store: &dyn EvidenceStore,
    id: EvidenceId,
) -> Result<Arc<[Sample; 2]>, ApiError> {
    // Patterns read their samples in every round, and other tasks only once.
    let groups = match find_annotation(store.state(), id) {
        Some(Annotation { part, .. }) if part.is_page() => {
            store.parse_shared(id, "page", parse_page).await?
        }
        Some(Annotation { task: Task::Patterns { .. }, .. }) => {
            store.parse_shared(id, "sample", parse_groups).await?
        }
        _ => store.parse(id, parse_groups).await?.0,
    };
    groups.downcast().map_err(|_| ApiError::Missing)
}

fn parse_groups(blob: BlobContent<'_>) -> Option<(Shared, usize)> {
    let query = &blob.record.run()?.query;
    let roles = query.ask.roles();
    let groups = sample::read(blob.bytes, query.ask.time_field()?)?;
    let groups =
        groups.map(|slices| Sample::from_slices(blob.record.id, query.window, slices, &roles));
    let bytes = groups.iter().map(Sample::count_bytes).sum();
    Some((Arc::new(groups) as Shared, bytes))
}

/// A page has the first group to itself.
fn parse_page(blob: BlobContent<'_>) -> Option<(Shared, usize)> {
    let (id, bytes) = (blob.record.id, blob.bytes);
    let (query, reading) = blob.response()?;
    let (Data::Lines { total, .. } | Data::Total(total)) = reading.data else { return None };
    let (Total::Exact(total) | Total::AtLeast(total)) = total else { return None };
    let (window, roles) = (query.window, query.ask.roles());
    let documents = read_documents(bytes, query.ask.time_field()?);
    let weight = (total as f64 / documents.len() as f64).max(1.0);
    let lines = documents.into_iter().map(|line| (read_document(id, line, &roles), weight));
    let page = Sample { window, total, lines: lines.collect() };
    let bytes = page.count_bytes();
    Some((Arc::new([page, Sample { window, total: 0, lines: Vec::new() }]) as Shared, bytes))
}

/// All lines of a request for a sample or a page, with those of stack traces.
pub(super) async fn load_whole_sample(store: &dyn EvidenceStore, id: EvidenceId) -> Loaded<Sample> {
    check_complete(store.state(), id)?;
    let groups = load_whole_groups(store, id).await.map_err(|error| explain_unread(id, error))?;
    let [selected, others] = Arc::unwrap_or_clone(groups);
    Ok(selected.join(others))
}

/// The pages with this role in a result of patterns, oldest first.
pub(super) async fn load_pages(
    store: &dyn EvidenceStore,
    result: EvidenceId,
    part: Part,
) -> Vec<Loaded<Sample>> {
    let mut pages = Vec::new();
    for (id, _) in list_parts(store.state(), result, part) {
        pages.push(load_whole_sample(store, id).await);
    }
    pages
}

/// The first sample of the result's window or baseline, with those of its pages that can be read.
pub(super) async fn load_known_lines(
    store: &dyn EvidenceStore,
    result: EvidenceId,
    first: EvidenceId,
) -> Option<Sample> {
    let sample = load_whole_sample(store, first).await.ok()?;
    let parts: &[Part] =
        if first == result { &[Part::RareSevere, Part::RareOthers] } else { &[Part::Usual] };
    let mut pages = Vec::new();
    for part in parts {
        pages.extend(load_pages(store, result, *part).await.into_iter().flatten());
    }
    store.compute(move || pages.into_iter().fold(sample, Sample::add_page)).await.ok()
}

/// Both of [`load_groups`] as one sample.
pub(super) async fn load_sample(store: &dyn EvidenceStore, id: EvidenceId) -> Loaded<Sample> {
    let [selected, others] = load_groups(store, id).await?;
    Ok(selected.join(others))
}
