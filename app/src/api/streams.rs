//! The data of stream pages and item pages. The browser rebuilds it from the live state.

use super::codec::Text;
use evidence::query::Query;
use evidence::query::mcp::ToolCall;
use evidence::time::Micros;
use ledger::access::team::can_start_solo;
use ledger::id::{ActorId, AnyId, CommandId, ContradictionId, EvidenceId, Slug, StreamKey};
use ledger::model::actor::Names;
use ledger::model::command::CommandResult;
use ledger::model::state::State;
use ledger::rules::evidence_title::title_evidence;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;
use service_types::error::ApiError;
use service_types::records::Page;
use service_types::results::ResultLinks;
use views::discussion::{Discussion, build_discussion};
use views::evidence::{EvidencePage, evidence_card};
use views::hypothesis_review::{HypothesisReview, review_hypothesis};
use views::item::{ItemPage, item_page};
use views::paging::PageRequest;
use views::record::{Record, RecordFilter, build_record};
use views::workspace::{Workspace, build_workspace};

#[cfg(feature = "ssr")]
use super::request::{parse_any_ids, request_context};

const PREVIEW_ROWS: usize = 6;
/// An entry has several lines, so more would make the page over three screens tall.
const PAGE_ENTRIES: usize = 20;

const FILTER_NAMES: [(&str, RecordFilter); 7] = [
    ("all", RecordFilter::Everything),
    ("findings", RecordFilter::Findings),
    ("queries", RecordFilter::Queries),
    ("hypotheses", RecordFilter::Hypotheses),
    ("retractions", RecordFilter::Retractions),
    ("questions", RecordFilter::Questions),
    ("resolved", RecordFilter::Questions),
];

/// Reads a filter's name in a URL. The ID of a run selects all the runs of its query.
pub(crate) fn parse_filter(name: &str) -> Option<RecordFilter> {
    let named = FILTER_NAMES.into_iter().find(|(own, _)| *own == name);
    named.map(|(_, filter)| filter).or_else(|| name.parse().ok().map(RecordFilter::RunsOf))
}

pub(crate) fn name_filter(filter: RecordFilter) -> String {
    if let RecordFilter::RunsOf(id) = filter {
        return id.to_string();
    }
    let named = FILTER_NAMES.into_iter().find(|(_, own)| *own == filter);
    named.map(|(name, _)| name.to_owned()).unwrap_or_default()
}

/// The visible part of a stream.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct StreamSelection {
    pub(crate) stream: StreamKey,
    pub(crate) filter: RecordFilter,
    /// The page of the record.
    pub(crate) entries: Option<usize>,
    /// The result to expand; the latest by default.
    pub(crate) evidence: Option<EvidenceId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamData {
    pub workspace: Workspace,
    /// Its chips are among those of `workspace`.
    pub record: Record,
    /// The expanded result and its title.
    pub expanded: Option<(EvidencePage, String)>,
    /// Those of the expanded result.
    pub links: ResultLinks,
    pub can_start_solo: bool,
}

impl StreamData {
    pub(crate) fn build(
        state: &State,
        names: &Names,
        viewer: &ActorId,
        selection: &StreamSelection,
    ) -> Option<Self> {
        let preview = PageRequest::new(1, PREVIEW_ROWS);
        let mut workspace =
            build_workspace(state, names, viewer, &selection.stream, preview, preview)?;
        for row in &mut workspace.history {
            if let Some(title) = row.id.and_then(|id| state.title(id)) {
                title.clone_into(&mut row.title);
            }
        }
        let page = PageRequest::new(selection.entries.unwrap_or(1), PAGE_ENTRIES);
        let mut record =
            build_record(state, names, viewer, &selection.stream, selection.filter, page);
        workspace.chips.append(&mut record.chips);
        let expanded = (selection.evidence.into_iter().chain(workspace.latest))
            .filter_map(|id| evidence_card(state, names, viewer, id))
            .find(|record| record.stream.key == selection.stream)
            .map(|record| {
                let title = choose_title(state, record.id.into());
                (record, title)
            });
        let links = expanded
            .as_ref()
            .map(|(record, _)| ResultLinks::find(state, record.id))
            .unwrap_or_default();
        Some(Self { workspace, record, expanded, links, can_start_solo: can_start_solo(state) })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ItemData {
    pub id: AnyId,
    pub page: ItemPage,
    /// Empty for an untitled item other than evidence.
    pub title: String,
    pub links: ResultLinks,
    /// Whether it is evidence that rests on simulated data.
    pub is_simulated: bool,
    pub discussion: Discussion,
    /// Only a hypothesis has one.
    pub review: Option<HypothesisReview>,
}

impl ItemData {
    pub(crate) fn build(state: &State, names: &Names, viewer: &ActorId, id: AnyId) -> Option<Self> {
        Some(Self {
            id,
            page: item_page(state, names, viewer, id)?,
            title: choose_title(state, id),
            links: match id {
                AnyId::EvidenceId(id) => ResultLinks::find(state, id),
                _ => ResultLinks::default(),
            },
            is_simulated: matches!(id, AnyId::EvidenceId(id) if state.is_simulated(id)),
            discussion: build_discussion(state, names, viewer, id),
            review: match id {
                AnyId::HypothesisId(id) => {
                    Some(review_hypothesis(state, state.hypotheses.get(&id)?))
                }
                _ => None,
            },
        })
    }
}

/// The title that a user gave the item. Evidence without one gets one derived from its content.
pub(crate) fn choose_title(state: &State, id: AnyId) -> String {
    let AnyId::EvidenceId(id) = id else { return state.title(id).unwrap_or_default().to_owned() };
    let Some(record) = state.evidence.get(&id) else { return String::new() };
    match record.run().map(|run| &run.query.ask) {
        // The card shows the whole call beneath its result.
        Some(spec) if spec.is_tool_call() && state.title(id).is_none() => {
            let (name, _) = ToolCall::split(spec.text());
            format!("Reply of the tool “{name}”")
        }
        _ => title_evidence(state, record),
    }
}

/// A stream, with example queries if its source is a recording.
#[server(prefix = "/rpc", endpoint = "workspace", input = GetUrl, output = Text)]
pub async fn read_workspace(
    slug: Slug,
    stream: StreamKey,
    #[server(default)] list: Option<String>,
    #[server(default)] entries: Option<usize>,
    #[server(default)] evidence: Option<EvidenceId>,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<(StreamData, Vec<Query>)>, ApiError> {
    let (backend, session) = request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, at).await?;
    let examples =
        pick_examples(backend.queries.list_recorded_queries(&session, &slug, &stream).await?);
    let filter = list.as_deref().and_then(parse_filter).unwrap_or_default();
    let selection = StreamSelection { stream, filter, entries, evidence };
    let viewer = &snapshot.frame.me.actor.id;
    // A stream created after `at` is loaded anyway; the page hides it behind a notice.
    let data = [&snapshot.state, &snapshot.now]
        .into_iter()
        .find_map(|state| StreamData::build(state, &snapshot.names, viewer, &selection))
        .ok_or(ApiError::Missing)?;
    Ok(Page { frame: snapshot.frame, view: (data, examples) })
}

/// Keeps one readable query per title, preferring short range queries.
#[cfg(feature = "ssr")]
fn pick_examples(mut queries: Vec<Query>) -> Vec<Query> {
    const MAX_EXAMPLES: usize = 12;
    const MAX_TEXT_BYTES: usize = 500;
    let mut titles = std::collections::BTreeSet::new();
    queries.sort_by_key(|query| (query.ask.is_instant(), query.ask.entered_text().len()));
    queries.retain(|Query { ask: spec, .. }| {
        spec.entered_text().len() <= MAX_TEXT_BYTES
            && titles.insert(evidence::query::query_title(spec))
    });
    queries.truncate(MAX_EXAMPLES);
    queries
}

/// An item with its comments.
#[server(prefix = "/rpc", endpoint = "item", input = GetUrl, output = Text)]
pub async fn read_item(
    slug: Slug,
    id: AnyId,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<ItemData>, ApiError> {
    let snapshot = super::load_snapshot(&slug, at).await?;
    let view = [&snapshot.state, &snapshot.now]
        .into_iter()
        .find_map(|state| ItemData::build(state, &snapshot.names, &snapshot.frame.me.actor.id, id))
        .ok_or(ApiError::Missing)?;
    Ok(Page { frame: snapshot.frame, view })
}

/// Explains a contradiction, appending citations of `evidence` to the text.
#[server(prefix = "/rpc", endpoint = "explain-with-evidence")]
pub async fn explain_with_evidence(
    slug: Slug,
    command_id: CommandId,
    contradiction: ContradictionId,
    text: String,
    evidence: String,
) -> Result<CommandResult, ApiError> {
    let ids: Vec<_> = parse_any_ids(&evidence)?.iter().map(AnyId::to_string).collect();
    let is_incomplete = ids.is_empty() || text.trim().is_empty();
    let text = if is_incomplete { text } else { format!("{text}\n\nSee {}.", ids.join(", ")) };
    let command = ledger::model::command::Command::Hypothesis(
        ledger::model::command::HypothesisCommand::ExplainContradiction { contradiction, text },
    );
    super::request::execute(slug, command_id, command).await
}
