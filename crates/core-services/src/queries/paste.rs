//! Reads pasted text with the user's sources and time zone.

use super::Queries;
use super::runs::intervals::mentions_interval;
use crate::failed;
use crate::requests::actors::signed_in;
use crate::requests::zones;
use crate::tasks::spawn_blocking;
use evidence::import::paste::{Context, Pasted, SearchDefaults, read_with};
use evidence::query::SourceKind;
use service_types::error::ApiError;
use services::caller::Session;
use std::collections::BTreeMap;

impl Queries {
    /// A link with Grafana's intervals is read twice, because its query says which series to measure.
    pub(crate) async fn translate_paste(
        &self,
        session: &Session,
        text: String,
    ) -> Result<Pasted, ApiError> {
        let mut scrape_intervals: BTreeMap<_, _> = self.sources.list_scrape_intervals().collect();
        if !mentions_interval(&text) {
            return self.read_paste(session, text, scrape_intervals).await;
        }
        let pasted = self.read_paste(session, text.clone(), scrape_intervals.clone()).await?;
        let Pasted::Query { source, query, .. } = &pasted else { return Ok(pasted) };
        if !query.ask.is_promql() {
            return Ok(pasted);
        }
        let actor = &signed_in(session)?.actor.id;
        for known in self.access.visible_source_urls(session).await? {
            if known.kind == SourceKind::Prometheus
                && source.as_ref().is_none_or(|name| *name == known.name)
                && let Some(secs) =
                    Box::pin(self.find_scrape_interval(actor, &known.name, query)).await
            {
                scrape_intervals.insert(known.name, secs);
            }
        }
        self.read_paste(session, text, scrape_intervals).await
    }

    /// Parses on a blocking thread, because the text can be large.
    async fn read_paste(
        &self,
        session: &Session,
        text: String,
        scrape_intervals: BTreeMap<String, u32>,
    ) -> Result<Pasted, ApiError> {
        let (sources, described) = (
            self.access.visible_source_urls(session).await?,
            self.access.visible_sources(session).await?,
        );
        let (zone, now) = (session.zone.clone(), self.clock.now());
        let translate = move || {
            let mut context = Context::new(&sources, now);
            for source in described.into_iter().filter(|source| source.descriptor().has_documents())
            {
                context.search_defaults.insert(
                    source.name,
                    SearchDefaults { index: source.index, time_field: source.time_field },
                );
            }
            context.scrape_intervals = scrape_intervals;
            context.zone = zone.and_then(|name| zones::zone(&name, now));
            context.find_zone = zones::zone;
            read_with(&text, &context)
        };
        spawn_blocking(translate).await.map_err(failed)
    }
}
