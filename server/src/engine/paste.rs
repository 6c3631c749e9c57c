//! Reads pasted text with this server's sources and the user's time zone.

use super::{Engine, failed};
use crate::zones;
use app::api::error::ApiError;
use evidence::paste::{Context, Pasted, SearchDefaults, read_with};
use evidence::query::SourceKind;

impl Engine {
    /// Parses on a blocking thread, because the text can be large.
    pub(super) async fn translate_paste(&self, text: String, zone: Option<String>) -> Result<Pasted, ApiError> {
        let (sources, cards, now) = (self.sources.known(), self.sources.cards(), self.clock.now());
        let translate = move || {
            let mut context = Context::new(&sources, now);
            for card in cards.into_iter().filter(|card| card.kind == SourceKind::Search) {
                context.search_defaults.insert(card.name, SearchDefaults { index: card.index, time_field: card.time_field });
            }
            context.zone = zone.and_then(|name| zones::zone(&name, now));
            context.find_zone = zones::zone;
            read_with(&text, &context)
        };
        tokio::task::spawn_blocking(translate).await.map_err(failed)
    }
}
