//! Lists, reads and searches the items of an incident.

mod describe;
mod hypothesis;

pub(super) use describe::{Item, Kind, Preview, Status, describe_item};

use super::numbers::check_item;
use super::results::{Reference, open_citation};
use crate::context::Context;
use crate::incident_list::warn_of_hit;
use crate::operation::{Access, Operation, Route};
use crate::problem::Problem;
use ledger::id::AnyId;
use ledger::model::state::State;
use serde::{Deserialize, Serialize};
use services::IncidentService;
use services::caller::Session;
use std::collections::BTreeMap;
use utoipa::ToSchema;
use views::hypothesis_board::hypothesis_summaries;

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new("list_items", Route::Get("/items"), Access::Read, list_items)
            .describe("List the items of one kind, oldest first.")
            .paged(),
        Operation::new("get_item", Route::Get("/items/{id}"), Access::Read, get_item)
            .describe("Read one item of any kind. For evidence's data, use get_evidence.")
            .sized(),
        Operation::new("search", Route::Get("/search"), Access::Read, search)
            .describe("Search this incident's record, not its sources.")
            .paged(),
        list_kind("list_questions", "/questions", Kind::Question),
        list_kind("list_evidence", "/evidence", Kind::Evidence),
        list_kind("list_findings", "/findings", Kind::Finding),
        list_kind("list_hypotheses", "/hypotheses", Kind::Hypothesis),
        list_kind("list_predictions", "/predictions", Kind::Prediction),
        list_kind("list_retractions", "/retractions", Kind::Retraction),
        list_kind("list_actions", "/actions", Kind::Action),
        list_kind("list_timeline_entries", "/timeline", Kind::TimelineEntry),
        list_kind("list_paragraphs", "/note", Kind::Paragraph),
    ]
}

/// Makes each collection that accepts POST readable at the same path.
fn list_kind(name: &'static str, path: &'static str, kind: Kind) -> Operation {
    let list = move |context, Filter { stream, status }| {
        list_items(context, ListItems { kind, stream, status })
    };
    Operation::new(name, Route::Get(path), Access::Read, list)
        .describe("In the order of recording.")
        .paged()
        .rest_only()
}

#[derive(Deserialize, ToSchema)]
struct Filter {
    stream: Option<String>,
    status: Option<Status>,
}

#[derive(Deserialize, ToSchema)]
struct ListItems {
    kind: Kind,
    /// A stream's key. Default: all.
    stream: Option<String>,
    status: Option<Status>,
}

#[derive(Serialize, ToSchema)]
struct ItemPage {
    items: Vec<Item>,
    next_cursor: Option<String>,
}

async fn list_items(context: Context, input: ListItems) -> Result<ItemPage, Problem> {
    if input.stream.is_some() {
        context.find_stream(input.stream.clone())?;
    }
    let ids = context.pager.skip(list_ids(&context.state, input.kind));
    let items = ids
        .filter_map(|(key, id)| Some((key, describe_item(&context, id)?.with_short_query())))
        .filter(|(_, item)| input.stream.is_none() || item.stream == input.stream)
        .filter(|(_, item)| input.status.is_none_or(|status| item.status == status));
    let (items, next_cursor) = context.pager.fill(items);
    Ok(ItemPage { items, next_cursor })
}

/// The best come first, so that they remain when a result is shortened.
pub(super) fn preview_hypotheses(context: &Context, limit: usize) -> Vec<Preview> {
    let best = hypothesis_summaries(&context.state).into_iter().take(limit);
    best.filter_map(|summary| describe_item(context, summary.id.into()))
        .map(Preview::from)
        .collect()
}

pub(super) fn list_ids(state: &State, kind: Kind) -> Vec<AnyId> {
    fn keys<Id: Copy + Into<AnyId>, T>(items: &BTreeMap<Id, T>) -> Vec<AnyId> {
        items.keys().map(|id| (*id).into()).collect()
    }
    match kind {
        Kind::Question => keys(&state.questions),
        Kind::Evidence => keys(&state.evidence),
        Kind::Finding => keys(&state.findings),
        Kind::Hypothesis => keys(&state.hypotheses),
        Kind::Prediction => keys(&state.predictions),
        Kind::Contradiction => keys(&state.contradictions),
        Kind::Retraction => keys(&state.retractions),
        Kind::Action => keys(&state.actions),
        Kind::TimelineEntry => keys(&state.moments),
        Kind::Paragraph => keys(&state.paragraphs),
        Kind::FollowUp => keys(&state.follow_ups),
    }
}

#[derive(Deserialize, ToSchema)]
struct GetItem {
    /// Such as F-2, H-1 or E-3:26.
    #[schema(value_type = String)]
    id: Reference,
}

async fn get_item(mut context: Context, input: GetItem) -> Result<Item, Problem> {
    let id = match &input.id {
        Reference::Item(id) => *id,
        Reference::Citation(id, _) => AnyId::from(*id),
    };
    let mut item = describe_item(&context, id).ok_or_else(|| Problem::missing_item(id))?;
    item.numbers = check_item(&context, id).await;
    if let Reference::Citation(id, part) = input.id {
        item = item.with_short_query();
        context.pager = context.pager.reserve(&item);
        item.cited = Some(Box::new(open_citation(&mut context, id, part).await?));
    }
    Ok(item)
}

#[derive(Deserialize, ToSchema)]
struct Search {
    /// Words that must all occur.
    #[schema(min_length = 3)]
    text: String,
}

#[derive(Serialize, ToSchema)]
struct SearchPage {
    items: Vec<SearchHit>,
    next_cursor: Option<String>,
    /// There may be matches beyond the last page. Add a word to narrow the search.
    incomplete: bool,
}

#[derive(Serialize, ToSchema)]
struct SearchHit {
    /// Absent if the incident's own text matches.
    id: Option<String>,
    status: Option<Status>,
    excerpt: String,
    /// Why the excerpt should not be relied on.
    #[serde(skip_serializing_if = "Option::is_none")]
    warning: Option<String>,
}

async fn search(context: Context, input: Search) -> Result<SearchPage, Problem> {
    let session = Session { only: Some(context.slug.clone()), ..context.session().clone() };
    let found = context.engine().reader.search_incidents(&session, &input.text).await?;
    if found.too_short || input.text.trim().is_empty() {
        return Err(Problem::invalid("`text` needs a word of at least three characters"));
    }
    let (items, next_cursor) = context.pager.page(found.hits.into_iter().map(|hit| SearchHit {
        id: hit.thing.map(String::from),
        warning: warn_of_hit(&hit),
        status: hit.thing.and_then(|id| describe_item(&context, id)).map(|item| item.status),
        excerpt: hit.excerpt,
    }));
    Ok(SearchPage { items, next_cursor, incomplete: found.more })
}
