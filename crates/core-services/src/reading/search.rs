//! Searches the incidents that a user may read.

use super::IncidentReader;
use crate::incidents::listing::Summary;
use ledger::id::{AnyId, LedgerId};
use ledger::text::one_line;
use service_types::error::ApiError;
use service_types::records::{Hit, Hits};
use services::caller::Session;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use store::{SearchHit, SearchScope};

pub(crate) const MAX_HITS: usize = 60;

const EXCERPT_CHARS: usize = 200;

const MAX_QUERY_CHARS: usize = 200;

/// A hit whose preview is not loaded yet.
pub(crate) struct Match {
    incident: Arc<Summary>,
    item: Option<AnyId>,
    /// `None` to show the item's own text.
    line: Option<String>,
}

impl Match {
    fn preview_key(&self) -> Option<(LedgerId, AnyId)> {
        Some((self.incident.ledger.clone(), self.item?))
    }
}

impl IncidentReader {
    /// IDs are unique only within an incident, so this returns one hit per incident, newest first.
    pub(crate) async fn find_by_id(&self, session: &Session, id: AnyId) -> Result<Hits, ApiError> {
        let (incidents, _) = self.list_searchable(session).await?;
        let matches: Vec<Match> = incidents
            .into_iter()
            .filter(|incident| incident.may_contain(id))
            .map(|incident| Match { incident, item: Some(id), line: None })
            .collect();
        let mut hits = Vec::new();
        for batch in matches.chunks(MAX_HITS + 1) {
            hits.extend(self.build_hits(batch).await?);
            if hits.len() > MAX_HITS {
                break;
            }
        }
        Ok(limit_hits(hits, false))
    }

    /// The index applies the scope before its limit, so hidden matches cannot displace others.
    pub(crate) async fn list_searchable(
        &self,
        session: &Session,
    ) -> Result<(Vec<Arc<Summary>>, SearchScope), ApiError> {
        let (mut visible, hidden) = self.access.partition_incidents(session).await?;
        if session.only.is_none() {
            return Ok((visible, SearchScope::Except(hidden)));
        }
        // A guest or agent may have been removed from their incident.
        if let Some(own) = visible.first()
            && !self.access.can_read(session, &own.ledger).await?
        {
            visible.clear();
        }
        let ledgers = visible.iter().map(|incident| incident.ledger.clone()).collect();
        Ok((visible, SearchScope::Only(ledgers)))
    }

    pub(crate) async fn build_hits(&self, matches: &[Match]) -> Result<Vec<Hit>, ApiError> {
        let keys = matches.iter().filter_map(Match::preview_key).collect();
        let mut previews = self.incidents.find_previews(keys).await?;
        let hits = matches.iter().filter_map(|found| {
            let chip = found.preview_key().and_then(|key| previews.remove(&key));
            let text = found.line.as_ref().or(chip.as_ref().map(|chip| &chip.text))?;
            let row = &found.incident.row;
            Some(Hit {
                slug: row.slug.clone(),
                title: row.title.clone(),
                closed: row.closed.is_some(),
                opened: row.opened,
                thing: found.item,
                excerpt: one_line(text, EXCERPT_CHARS),
                chip,
            })
        });
        Ok(hits.collect())
    }
}

pub(crate) fn limit_hits(mut hits: Vec<Hit>, has_more_candidates: bool) -> Hits {
    let more = has_more_candidates || hits.len() > MAX_HITS;
    hits.truncate(MAX_HITS);
    Hits { hits, more, too_short: false }
}

pub(crate) fn split_words(text: &str) -> Vec<String> {
    // SQLite would take a NUL for the end of the query.
    let text: String =
        text.chars().take(MAX_QUERY_CHARS).filter(|letter| *letter != '\0').collect();
    text.split_whitespace().map(str::to_owned).collect()
}

/// Keeps one match per item, even if several of its texts match.
pub(crate) fn select_matches(
    found: &[SearchHit],
    incidents: &[Arc<Summary>],
    words: &[String],
) -> Vec<Match> {
    let incidents: HashMap<_, _> = incidents.iter().map(|one| (&one.ledger, one)).collect();
    let mut seen = HashSet::new();
    found
        .iter()
        .filter(|hit| contains_all(&hit.text, words))
        .filter(|&hit| seen.insert((&hit.ledger, hit.thing.ok_or(hit.seq))))
        .filter_map(|hit| {
            let line = hit.text.lines().find(|line| contains_all(line, words)).unwrap_or(&hit.text);
            let incident = Arc::clone(*incidents.get(&hit.ledger)?);
            Some(Match { incident, item: hit.thing, line: Some(line.to_owned()) })
        })
        .take(MAX_HITS + 1)
        .collect()
}

/// Also checks the words that are too short for the index.
fn contains_all(text: &str, words: &[String]) -> bool {
    let text = text.to_lowercase();
    words.iter().all(|word| text.contains(&word.to_lowercase()))
}
