//! Builds an incident's palette from its results, oldest first, so that new ones change no colour.

use super::Charts;
use charts::{Palette, distinguishing_names};
use core_services::parsing::{ParseCache, parse_evidence, parse_measurement, raw_of};
use evidence::reading::Data;
use ledger::id::LedgerId;
use ledger::model::state::{Evidence, State};
use std::sync::Arc;
use store::blobs::BlobStore;

/// Limits on what is read for a palette. Series of other results are still coloured if it has their names.
const MAX_RESULTS: usize = 100;
const MAX_RESULT_BYTES: u64 = 512 * 1024;

impl Charts {
    pub(super) async fn load_palette(&self, ledger: &LedgerId, state: &State) -> Palette {
        load_palette(self.bodies.as_ref(), ledger, state, &self.memory.series_names).await
    }
}

pub(super) async fn load_palette(
    blobs: &dyn BlobStore,
    ledger: &LedgerId,
    state: &State,
    cache: &ParseCache<(), Vec<String>>,
) -> Palette {
    let has_few_lines = |record: &&Arc<Evidence>| {
        let is_small = raw_of(record).is_some_and(|raw| raw.size_bytes <= MAX_RESULT_BYTES);
        is_small
            && record.summary().is_some_and(|summary| {
                (2..=Palette::MAX_NAMES as u64).contains(&summary.series)
                    && summary.items > summary.series
            })
    };
    let records = state.primary_evidence().filter(has_few_lines).take(MAX_RESULTS);
    let ids: Vec<_> = records.map(|record| record.id).collect();
    let mut palette = Palette::default();
    for id in ids {
        let parse = parse_evidence(blobs, ledger, state, id, list_names);
        // A result that cannot be read has no chart either.
        palette.add(&cache.get_or_parse(ledger, state, id, (), parse).await.unwrap_or_default());
    }
    palette
}

fn list_names(record: &Evidence, bytes: &[u8]) -> Option<Vec<String>> {
    Some(match parse_measurement(record, bytes)?.1.data {
        Data::Series { series } => distinguishing_names(&series),
        _ => Vec::new(),
    })
}
