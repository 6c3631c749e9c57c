//! Lists and searches the incidents that a client may see, for REST and MCP alike.

use crate::client::Client;
use crate::operation::PAGE_FIELDS;
use crate::operations::incidents::{Incident, IncidentMatch};
use crate::operations::lessons::{Lessons, describe_lessons};
use crate::paging::{PageParams, Pager};
use crate::problem::Problem;
use crate::schema::{InputSchema, NamedSchema, Object, decode};
use core_services::members::seats::CredentialHolder;
use engine::Engine;
use ledger::id::Slug;
use serde::{Deserialize, Serialize};
use service_types::records::{Hit, IncidentSummary};
use services::IncidentService;
use utoipa::ToSchema;
use views::chip::ItemStatus;

/// Enough to tell why an incident was found. Its own search has the rest.
const MAX_MATCHES: usize = 3;

#[derive(Deserialize, ToSchema)]
struct ListIncidents {
    /// Words that must all occur in the title or in one item.
    text: Option<String>,
}

#[derive(Serialize, ToSchema)]
pub(crate) struct IncidentPage {
    items: Vec<Incident>,
    #[serde(skip_serializing_if = "Option::is_none")]
    next_cursor: Option<String>,
    /// With `text`: more incidents may match. Add a word to narrow the search.
    #[serde(skip_serializing_if = "Option::is_none")]
    incomplete: Option<bool>,
}

pub(crate) fn describe_input() -> InputSchema {
    let mut input = NamedSchema::of::<ListIncidents>().into_input();
    input.properties.extend(NamedSchema::of::<PageParams>().into_input().properties);
    input
}

/// `pager` holds the transport's default size.
pub(crate) async fn list_incidents(
    client: &Client,
    pager: Pager,
    arguments: Object,
) -> Result<IncidentPage, Problem> {
    describe_input().check(&arguments)?;
    let (page, arguments): (Object, Object) =
        arguments.into_iter().partition(|(name, _)| PAGE_FIELDS.contains(&name.as_str()));
    let pager = pager.with_params(decode(page)?)?;
    let ListIncidents { text } = decode(arguments)?;
    let engine = client.engine();
    let summaries = engine.reader.summarize_incidents(client.session()).await?;
    if let Some(text) = text.filter(|text| !text.trim().is_empty()) {
        return search(client, pager, &text, &summaries).await;
    }
    // Counted from the oldest, so that a new incident does not shift the pages.
    let keyed = (0..summaries.len() as u64).rev().zip(summaries);
    let rest = keyed.filter(|(key, _)| pager.cursor.is_none_or(|cursor| *key <= cursor));
    let (items, next_cursor) =
        pager.fill(rest.map(|(key, one)| (key, Incident::from_summary(engine, one))));
    Ok(IncidentPage { items, next_cursor, incomplete: None })
}

/// Orders the incidents by their best match.
async fn search(
    client: &Client,
    pager: Pager,
    text: &str,
    summaries: &[IncidentSummary],
) -> Result<IncidentPage, Problem> {
    let found = client.engine().reader.search_incidents(client.session(), text).await?;
    if found.too_short {
        return Err(Problem::invalid("`text` needs a word of at least three characters"));
    }
    let mut slugs: Vec<&Slug> = Vec::new();
    for hit in &found.hits {
        if !slugs.contains(&&hit.slug) {
            slugs.push(&hit.slug);
        }
    }
    let mut rows = Vec::new();
    for (position, slug) in pager.skip(slugs) {
        let Some(summary) = summaries.iter().find(|summary| summary.row.slug == *slug) else {
            continue;
        };
        let hits = found.hits.iter().filter(|hit| hit.slug == *slug);
        let matches = hits.take(MAX_MATCHES).map(describe_match).collect();
        let incident = Incident::from_summary(client.engine(), summary.clone());
        rows.push((position, incident.with_matches(matches, load_lessons(client, slug).await?)));
        // One row beyond the page is enough for the cursor, and saves loading the other incidents.
        if pager.limit.is_some_and(|limit| rows.len() > limit) {
            break;
        }
    }
    let (items, next_cursor) = pager.fill(rows.into_iter());
    Ok(IncidentPage { items, next_cursor, incomplete: Some(found.more) })
}

async fn load_lessons(client: &Client, slug: &Slug) -> Result<Option<Lessons>, Problem> {
    let (_, state) = client.engine().access.authorize_incident(client.session(), slug).await?;
    Ok(describe_lessons(&state))
}

fn describe_match(hit: &Hit) -> IncidentMatch {
    let id = hit.thing.map(String::from);
    IncidentMatch { id, excerpt: hit.excerpt.clone(), warning: warn_of_hit(hit) }
}

/// What is wrong with the item, or else with the text that matched.
pub(crate) fn warn_of_hit(hit: &Hit) -> Option<String> {
    let of_item = hit.chip.as_ref().and_then(|chip| match chip.standing {
        ItemStatus::Fallen => Some("Retracted"),
        ItemStatus::Refuted => Some("Refuted"),
        ItemStatus::CitesFallen => Some("Depends on a retracted claim"),
        ItemStatus::Stands | ItemStatus::Amended | ItemStatus::Pending => None,
    });
    of_item.or(hit.warning.as_deref()).map(|warning| format!("{warning}."))
}

/// The incidents in which a credential could work, newest first.
pub(crate) async fn list_unclosed(
    engine: &Engine,
    caller: &CredentialHolder,
) -> Result<Vec<Slug>, Problem> {
    let summaries = engine.reader.summarize_incidents(&caller.session).await?;
    let rows = summaries.into_iter().map(|summary| summary.row);
    Ok(rows.filter(|row| row.closed.is_none()).map(|row| row.slug).collect())
}

/// Whether a call without `incident` can only mean this one: no other is open, and the agent has
/// worked in no other. A conversation can be resumed long after its incident was closed.
pub(crate) async fn is_default(
    engine: &Engine,
    caller: &CredentialHolder,
    slug: &Slug,
) -> Result<bool, Problem> {
    let is_only_open =
        matches!(list_unclosed(engine, caller).await?.as_slice(), [only] if only == slug);
    Ok(is_only_open && engine.reader.has_joined_only(&caller.credential.agent, slug).await?)
}
