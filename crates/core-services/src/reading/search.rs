//! Searches the incidents that a user may read.

use super::IncidentReader;
use crate::failed;
use crate::incidents::listing::Summary;
use evidence::time::Micros;
use ledger::id::{AnyId, LedgerId};
use ledger::model::event::Event;
use ledger::model::search::{contains_all, split_terms};
use ledger::replay::apply::Content;
use ledger::text::{citations, one_line};
use ledger_format::decode;
use service_types::error::ApiError;
use service_types::records::{Hit, HitSection, Hits};
use services::caller::Session;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use store::{SearchHit, SearchScope};
use views::chip::{Chip, ItemStatus};

pub(crate) const MAX_HITS: usize = 60;

const EXCERPT_CHARS: usize = 200;

const MAX_QUERY_CHARS: usize = 200;

/// A hit whose preview is not loaded yet.
pub(crate) struct Match {
    incident: Arc<Summary>,
    item: Option<AnyId>,
    /// `None` to show the item's own text.
    text: Option<MatchedText>,
}

/// The text of the event that has the words.
struct MatchedText {
    seq: u64,
    /// `None` for the text of an item, which has its own time.
    saved: Option<Micros>,
    section: Option<HitSection>,
    whole: String,
    /// The line to show.
    line: String,
    cited: Vec<AnyId>,
}

type Previews = HashMap<(LedgerId, AnyId), Chip>;

impl Match {
    fn list_preview_keys(&self) -> impl Iterator<Item = (LedgerId, AnyId)> {
        let cited = self.text.iter().flat_map(|text| text.cited.iter().copied());
        self.item.into_iter().chain(cited).map(|id| (self.incident.ledger.clone(), id))
    }

    fn find_preview<'a>(&self, previews: &'a Previews, id: AnyId) -> Option<&'a Chip> {
        previews.get(&(self.incident.ledger.clone(), id))
    }

    /// A status or a section of the post-mortem is no item, and a comment, an answer or an earlier
    /// version does not share the status of its item. Such a text is judged by its citations.
    fn find_warning(&self, previews: &Previews) -> Option<String> {
        let text = self.text.as_ref()?;
        let mut cited = text.cited.iter().filter_map(|id| self.find_preview(previews, *id));
        let cites_retracted =
            cited.any(|chip| matches!(chip.standing, ItemStatus::Fallen | ItemStatus::CitesFallen));
        match self.item {
            None if cites_retracted => Some("Depends on a retracted claim".to_owned()),
            // An author can give the root cause in their own words, without a citation.
            None => {
                let mut periods = self.incident.withdrawn_causes.iter();
                Some(periods.find(|period| period.events.contains(&text.seq))?.warning.clone())
            }
            Some(id) => {
                let own = self.find_preview(previews, id)?.text.trim_end_matches('…');
                let is_own = one_line(&text.whole, usize::MAX).starts_with(own);
                (cites_retracted && !is_own).then(|| "Cites a retracted claim".to_owned())
            }
        }
    }
}

impl IncidentReader {
    /// IDs are unique only within an incident, so this returns one hit per incident, newest first.
    pub(crate) async fn find_by_id(&self, session: &Session, id: AnyId) -> Result<Hits, ApiError> {
        let (incidents, _) = self.list_searchable(session).await?;
        let matches: Vec<Match> = incidents
            .into_iter()
            .filter(|incident| incident.may_contain(id))
            .map(|incident| Match { incident, item: Some(id), text: None })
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
        let keys: HashSet<_> = matches.iter().flat_map(Match::list_preview_keys).collect();
        let previews = self.incidents.find_previews(keys.into_iter().collect()).await?;
        let hits = matches.iter().filter_map(|found| {
            let chip = found.item.and_then(|id| found.find_preview(&previews, id));
            let line = found.text.as_ref().map(|text| &text.line);
            let text = line.or(chip.map(|chip| &chip.text))?;
            let saved = found.text.as_ref().and_then(|text| text.saved);
            let row = &found.incident.row;
            Some(Hit {
                slug: row.slug.clone(),
                title: row.title.clone(),
                closed: row.closed.is_some(),
                at: chip.map(|chip| chip.at).or(saved).unwrap_or(row.opened),
                thing: found.item,
                section: found.text.as_ref().and_then(|text| text.section.clone()),
                excerpt: one_line(text, EXCERPT_CHARS),
                chip: chip.cloned(),
                warning: found.find_warning(&previews),
            })
        });
        Ok(hits.collect())
    }

    /// Keeps one match per item, even if several of its texts match.
    pub(crate) async fn select_matches(
        &self,
        found: &[SearchHit],
        incidents: &[Arc<Summary>],
        terms: &[String],
    ) -> Result<Vec<Match>, ApiError> {
        let incidents: HashMap<_, _> = incidents.iter().map(|one| (&one.ledger, one)).collect();
        let (mut seen, mut matches) = (HashSet::new(), Vec::new());
        for hit in found {
            // The index does not check the words that are too short for it.
            if matches.len() <= MAX_HITS
                && contains_all(&hit.text, terms)
                && seen.insert((&hit.ledger, hit.thing.ok_or(hit.seq)))
                && let Some(incident) = incidents.get(&hit.ledger).copied()
                && let Some(text) = self.locate_text(hit, incident, terms).await?
            {
                let incident = Arc::clone(incident);
                matches.push(Match { incident, item: hit.thing, text: Some(text) });
            }
        }
        Ok(matches)
    }

    /// `None` for an earlier text of the post-mortem, which no page shows.
    async fn locate_text(
        &self,
        hit: &SearchHit,
        incident: &Summary,
        terms: &[String],
    ) -> Result<Option<MatchedText>, ApiError> {
        let in_report = incident.report_texts.iter().find(|text| text.seq == hit.seq);
        let mut saved = None;
        if hit.thing.is_none() {
            let read = self.store.read_after(&hit.ledger, hit.seq.saturating_sub(1), 1);
            let Some(record) = read.await.map_err(failed)?.pop() else { return Ok(None) };
            let event = decode::<Event>(&record).event;
            if in_report.is_none() && matches!(event, Content::Event(Event::Report(_))) {
                return Ok(None);
            }
            saved = Some(record.at);
        }
        let line = hit.text.lines().find(|line| contains_all(line, terms)).unwrap_or(&hit.text);
        let cited = citations(&hit.text).into_iter().map(|(id, _)| id);
        Ok(Some(MatchedText {
            seq: in_report.map_or(hit.seq, |text| text.written_seq),
            saved,
            section: in_report.map(|text| text.section.clone()),
            whole: hit.text.clone(),
            line: line.to_owned(),
            // The preview of an ID that does not exist would cost a replay of its incident.
            cited: cited.filter(|id| incident.may_contain(*id)).collect(),
        }))
    }
}

pub(crate) fn limit_hits(mut hits: Vec<Hit>, has_more_candidates: bool) -> Hits {
    let more = has_more_candidates || hits.len() > MAX_HITS;
    hits.truncate(MAX_HITS);
    Hits { hits, more, too_short: false }
}

pub(crate) fn read_terms(text: &str) -> Vec<String> {
    // SQLite would take a NUL for the end of the query.
    let text: String =
        text.chars().take(MAX_QUERY_CHARS).filter(|letter| *letter != '\0').collect();
    split_terms(&text)
}
