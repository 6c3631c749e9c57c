//! Searches the incidents that a user may read.

use super::backend::signed_in;
use super::{Engine, failed};
use api::backend::Session;
use api::error::ApiError;
use api::records::{Hit, Hits};
use ledger::actor::Actor;
use ledger::id::{AnyId, Slug};
use ledger::may::{Act, Audience, may};
use ledger::state::{Incident, State};
use ledger::text::one_line;
use ledger::view::chip::{Chip, chip};
use std::collections::{BTreeMap, BTreeSet};

/// Matches read from the index. The result indicates if there are more.
const MAX_CANDIDATES: u32 = 400;
const MAX_HITS: usize = 60;
const MAX_QUERY_CHARS: usize = 200;
/// The index cannot find shorter words.
const MIN_WORD_CHARS: usize = 3;
const EXCERPT_CHARS: usize = 200;

impl Engine {
    /// Finds the items that contain every search word, best match first.
    pub(super) async fn search_incidents(
        &self,
        session: &Session,
        text: &str,
    ) -> Result<Hits, ApiError> {
        let actor = &signed_in(session)?.actor;
        if let Ok(id) = text.trim().to_uppercase().parse::<AnyId>() {
            return self.find_by_id(session, actor, id).await;
        }
        let words: Vec<String> = text
            .chars()
            .take(MAX_QUERY_CHARS)
            // SQLite would take a NUL for the end of the query.
            .filter(|letter| *letter != '\0')
            .collect::<String>()
            .split_whitespace()
            .map(str::to_owned)
            .collect();
        if !words.iter().any(|word| word.chars().count() >= MIN_WORD_CHARS) {
            return Ok(Hits { too_short: !words.is_empty(), ..Hits::default() });
        }
        let found = self.store.search(&words, MAX_CANDIDATES).await.map_err(failed)?;
        let more = found.len() >= MAX_CANDIDATES as usize;
        let slugs: BTreeMap<_, _> = self
            .store
            .list_ledgers()
            .await
            .map_err(failed)?
            .into_iter()
            .map(|row| (row.ledger.clone(), row.slug))
            .collect();
        let mut states: BTreeMap<_, Option<std::sync::Arc<State>>> = BTreeMap::new();
        let mut seen = BTreeSet::new();
        let mut hits = Vec::new();
        for candidate in found {
            let Some(slug) = slugs.get(&candidate.ledger) else { continue };
            if session.only.as_ref().is_some_and(|only| only != slug)
                || !contains_all(&candidate.text, &words)
            {
                continue;
            }
            if !states.contains_key(&candidate.ledger) {
                let state = self.state(&candidate.ledger).await?;
                let readable = self.is_visible(session, slug, &Audience::of(&state))
                    && may(&state, actor, Act::ReadIncident).is_ok();
                states.insert(candidate.ledger.clone(), readable.then_some(state));
            }
            let Some(Some(state)) = states.get(&candidate.ledger) else { continue };
            let Some(incident) = &state.incident else { continue };
            // Report each item once, even if several of its texts match.
            if !seen.insert((
                candidate.ledger.clone(),
                candidate.thing.map_or_else(|| candidate.seq.to_string(), |id| id.to_string()),
            )) {
                continue;
            }
            let line = candidate
                .text
                .lines()
                .find(|line| contains_all(line, &words))
                .unwrap_or(&candidate.text);
            let chip = candidate.thing.and_then(|id| chip(state, id));
            hits.push(build_hit(slug, incident, candidate.thing, chip, line));
            if hits.len() == MAX_HITS {
                return Ok(Hits { hits, more: true, too_short: false });
            }
        }
        Ok(Hits { hits, more, too_short: false })
    }

    /// IDs are unique only within an incident, so this returns one hit per incident, newest first.
    async fn find_by_id(
        &self,
        session: &Session,
        actor: &Actor,
        id: AnyId,
    ) -> Result<Hits, ApiError> {
        let mut hits = Vec::new();
        let mut candidates = self.list_summaries(session).await?;
        candidates.retain(|summary| summary.may_contain(id));
        for summary in candidates {
            if hits.len() > MAX_HITS {
                break;
            }
            let state = self.state(&summary.ledger).await?;
            if may(&state, actor, Act::ReadIncident).is_ok()
                && let (Some(incident), Some(chip)) = (&state.incident, chip(&state, id))
            {
                let text = chip.text.clone();
                hits.push(build_hit(&summary.row.slug, incident, Some(id), Some(chip), &text));
            }
        }
        let more = hits.len() > MAX_HITS;
        hits.truncate(MAX_HITS);
        Ok(Hits { hits, more, too_short: false })
    }
}

fn build_hit(
    slug: &Slug,
    incident: &Incident,
    thing: Option<AnyId>,
    chip: Option<Chip>,
    text: &str,
) -> Hit {
    Hit {
        slug: slug.clone(),
        title: incident.title.clone(),
        closed: incident.closed.is_some(),
        opened: incident.opened.at,
        thing,
        chip,
        excerpt: one_line(text, EXCERPT_CHARS),
    }
}

/// Also checks the words that are too short for the index.
fn contains_all(text: &str, words: &[String]) -> bool {
    let text = text.to_lowercase();
    words.iter().all(|word| text.contains(&word.to_lowercase()))
}
