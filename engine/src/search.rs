//! Searching all incidents: what is found obeys the reader's rights and shows what has fallen.

use super::backend::signed_in;
use super::{Engine, failed};
use api::backend::Session;
use api::error::ApiError;
use api::records::{Hit, Hits};
use ledger::actor::Actor;
use ledger::id::{AnyId, Slug};
use ledger::may::{Act, may};
use ledger::state::{Incident, State};
use ledger::text::one_line;
use ledger::view::chip::{Chip, chip};
use std::collections::{BTreeMap, BTreeSet};

/// How many texts are looked at; what is left over is said.
const FOUND: u32 = 400;
/// How many hits are shown.
const SHOWN: usize = 60;
/// The most characters of a search.
const LONGEST: usize = 200;
/// The shortest word that the index finds.
const SHORTEST: usize = 3;
/// The most characters of an excerpt.
const EXCERPT: usize = 200;

impl Engine {
    /// The things whose texts hold all words of a search, the best first.
    pub(super) async fn hits(&self, session: &Session, text: &str) -> Result<Hits, ApiError> {
        let actor = &signed_in(session)?.actor;
        if let Ok(id) = text.trim().to_uppercase().parse::<AnyId>() {
            return self.named(session, actor, id).await;
        }
        let words: Vec<String> = text.chars().take(LONGEST).collect::<String>().split_whitespace().map(str::to_owned).collect();
        if !words.iter().any(|word| word.chars().count() >= SHORTEST) {
            return Ok(Hits { too_short: !words.is_empty(), ..Hits::default() });
        }
        let found = self.store.search(&words, FOUND).await.map_err(failed)?;
        let more = found.len() >= FOUND as usize;
        let slugs: BTreeMap<_, _> =
            self.store.list_ledgers().await.map_err(failed)?.into_iter().map(|row| (row.ledger.clone(), row.slug)).collect();
        let mut states: BTreeMap<_, Option<std::sync::Arc<State>>> = BTreeMap::new();
        let mut seen = BTreeSet::new();
        let mut hits = Vec::new();
        for one in found {
            let Some(slug) = slugs.get(&one.ledger) else { continue };
            if session.only.as_ref().is_some_and(|only| only != slug) || !holds_all(&one.text, &words) {
                continue;
            }
            if !states.contains_key(&one.ledger) {
                let state = self.state(&one.ledger).await?;
                let readable = may(&state, actor, Act::ReadIncident).is_ok();
                states.insert(one.ledger.clone(), readable.then_some(state));
            }
            let Some(Some(state)) = states.get(&one.ledger) else { continue };
            let Some(incident) = &state.incident else { continue };
            // A thing is one hit, however many of its texts were found.
            if !seen.insert((one.ledger.clone(), one.thing.map_or_else(|| one.seq.to_string(), |id| id.to_string()))) {
                continue;
            }
            let line = one.text.lines().find(|line| holds_all(line, &words)).unwrap_or(&one.text);
            let chip = one.thing.and_then(|id| chip(state, id));
            hits.push(hit(slug, incident, one.thing, chip, line));
            if hits.len() == SHOWN {
                return Ok(Hits { hits, more: true, too_short: false });
            }
        }
        Ok(Hits { hits, more, too_short: false })
    }

    /// What has an id: somebody read it out, or wrote it into a chat. Each incident has its own, the newest first.
    async fn named(&self, session: &Session, actor: &Actor, id: AnyId) -> Result<Hits, ApiError> {
        let mut hits = Vec::new();
        let mut candidates = self.list_summaries(session).await?;
        candidates.retain(|summary| summary.may_contain(id));
        for summary in candidates {
            if hits.len() > SHOWN {
                break;
            }
            let state = self.state(&summary.ledger).await?;
            if may(&state, actor, Act::ReadIncident).is_ok()
                && let (Some(incident), Some(chip)) = (&state.incident, chip(&state, id))
            {
                let says = chip.text.clone();
                hits.push(hit(&summary.row.slug, incident, Some(id), Some(chip), &says));
            }
        }
        let more = hits.len() > SHOWN;
        hits.truncate(SHOWN);
        Ok(Hits { hits, more, too_short: false })
    }
}

fn hit(slug: &Slug, incident: &Incident, thing: Option<AnyId>, chip: Option<Chip>, says: &str) -> Hit {
    Hit {
        slug: slug.clone(),
        title: incident.title.clone(),
        closed: incident.closed.is_some(),
        opened: incident.opened.at,
        thing,
        chip,
        excerpt: one_line(says, EXCERPT),
    }
}

/// Words that are too short for the index are looked for here.
fn holds_all(text: &str, words: &[String]) -> bool {
    let text = text.to_lowercase();
    words.iter().all(|word| text.contains(&word.to_lowercase()))
}
