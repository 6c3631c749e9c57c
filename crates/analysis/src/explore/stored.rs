//! Finds the recorded requests of a result, and loads their responses.

use super::annotation::{Annotation, Part};
use super::sample::Sample;
use crate::record::read_document;
use crate::registry::EvidenceStore;
use api::error::ApiError;
use api::explore::{LineRef, LogLine, Status};
use evidence::query::Query;
use evidence::reading::{Data, Line, Reading, Total};
use evidence::search::{read_documents, sample};
use ledger::id::EvidenceId;
use ledger::linked_runs::RunLink;
use ledger::state::{Progress, Run, State};

/// A response, or why there is none. The status is never `Complete`.
pub(super) type Loaded<T> = Result<T, Status>;

/// The probes of a result that have not failed or been retracted, oldest first.
pub fn list_supporting(
    state: &State,
    parent: EvidenceId,
) -> impl Iterator<Item = (EvidenceId, &Run)> {
    let probes = state.run_links.iter().filter(move |(_, link)| *link == RunLink::ProbeOf(parent));
    let active = probes.filter(|(id, _)| !state.fallen.contains_key(&(*id).into()));
    let runs = active.filter_map(|(id, _)| Some((*id, state.find_run(*id)?)));
    runs.filter(|(_, run)| !matches!(find_status(run), Status::Failed(_)))
}

/// The latest request with this role in a result's task, for which `is_wanted` holds.
pub(super) fn find_part(
    state: &State,
    result: EvidenceId,
    part: Part,
    is_wanted: &dyn Fn(&Query) -> bool,
) -> Option<EvidenceId> {
    let has_role = |query: &Query| Annotation::find(query).is_some_and(|it| it.part == part);
    let parts = list_supporting(state, result);
    parts.filter(|(_, run)| is_wanted(&run.query) && has_role(&run.query)).last().map(|(id, _)| id)
}

pub(super) fn find_status(run: &Run) -> Status {
    match &run.progress {
        Progress::Pending => Status::Pending,
        Progress::Ended { why, .. } => Status::Failed(why.clone()),
        Progress::Answered(answered) => match &answered.summary.reason {
            Some(reason) => {
                let parts = [&reason.what, &reason.detail, &reason.todo].map(String::as_str);
                let parts = parts.map(|part| part.trim_end_matches('.'));
                let parts: Vec<_> = parts.into_iter().filter(|part| !part.is_empty()).collect();
                Status::Failed(parts.join(". "))
            }
            None => Status::Complete,
        },
    }
}

/// Parses a successful response on a blocking thread.
pub(super) async fn load<T: Send + 'static>(
    store: &dyn EvidenceStore,
    id: EvidenceId,
    parse: impl FnOnce(&Query, Reading, &[u8]) -> Option<T> + Send + 'static,
) -> Loaded<T> {
    match store.state().find_run(id).map(find_status) {
        Some(Status::Complete) => {}
        Some(status) => return Err(status),
        None => return Err(Status::Failed(format!("{id} is not a search"))),
    }
    let parsed = store.parse(id, move |body| {
        let bytes = body.bytes;
        let (query, mut reading) = body.response()?;
        if let Data::Lines { lines, .. } = &mut reading.data {
            *lines = read_documents(bytes, query.ask.time_field().unwrap_or_default());
        }
        parse(query, reading, bytes)
    });
    parsed.await.map_err(|error| match error {
        ApiError::Missing => Status::Failed(format!("{id} is redacted or cannot be read")),
        error => Status::Failed(error.to_string()),
    })
}

/// The lines of one response.
pub(super) struct Page {
    pub total: Total,
    /// Each with its index and ID at the source.
    pub lines: Vec<((String, String), LogLine)>,
}

impl Page {
    pub fn new(id: EvidenceId, query: &Query, data: Data) -> Option<Self> {
        let (total, lines) = match data {
            Data::Lines { total, lines } => (total, lines),
            Data::Total(total) => (total, Vec::new()),
            _ => return None,
        };
        let roles = query.ask.roles();
        let read = |line: Line| (line.origin.clone(), read_document(id, line, &roles));
        Some(Self { total, lines: lines.into_iter().map(read).collect() })
    }
}

pub(super) async fn load_page(store: &dyn EvidenceStore, id: EvidenceId) -> Loaded<Page> {
    load(store, id, move |query, reading, _| Page::new(id, query, reading.data)).await
}

/// A line, with its index and ID at the source.
pub(super) async fn load_line(
    store: &dyn EvidenceStore,
    id: LineRef,
) -> Option<((String, String), LogLine)> {
    let page = load_page(store, id.evidence).await.ok()?;
    page.lines.into_iter().find(|(_, line)| line.id == id)
}

/// The samples of the selected and of the other lines.
pub(super) async fn load_groups(store: &dyn EvidenceStore, id: EvidenceId) -> Loaded<[Sample; 2]> {
    load(store, id, move |query, _, body| {
        let (groups, roles) = (sample::read(body, query.ask.time_field()?)?, query.ask.roles());
        let groups = groups.map(|slices| Sample::from_slices(id, query.window, slices, &roles));
        Some(Sample::drop_fragments(groups, &roles))
    })
    .await
}

pub(super) async fn load_sample(store: &dyn EvidenceStore, id: EvidenceId) -> Loaded<Sample> {
    load_groups(store, id).await.map(|[selected, others]| selected.join(others))
}
