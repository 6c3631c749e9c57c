//! Reads pasted text with the user's sources and time zone.

use crate::requests::zones;
use crate::tasks::spawn_blocking;
use crate::{Engine, failed};
use api::backend::Session;
use api::error::ApiError;
use evidence::import::paste::{Context, Pasted, SearchDefaults, read_with};

impl Engine {
    /// Parses on a blocking thread, because the text can be large.
    pub(crate) async fn translate_paste(
        &self,
        session: &Session,
        text: String,
    ) -> Result<Pasted, ApiError> {
        let (sources, cards) =
            (self.visible_source_urls(session).await?, self.visible_sources(session).await?);
        let (zone, now) = (session.zone.clone(), self.clock.now());
        let scrape_intervals = self.sources.list_scrape_intervals().collect();
        let translate = move || {
            let mut context = Context::new(&sources, now);
            let described = cards.iter().map(|card| card.describe());
            for source in described.filter(|source| source.descriptor().has_documents()) {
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
