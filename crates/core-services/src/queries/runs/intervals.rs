//! Finds the values of Grafana's `$__interval` and `$__rate_interval`, which depend on how often a source
//! scrapes.

use crate::queries::Queries;
use evidence::query::variables::fill_intervals;
use evidence::query::{Query, QuerySpec};
use evidence::reading::Data;
use ledger::id::ActorId;
use scan::changes::{plan_scrape_probe, read_scrape_probe};
use std::time::Duration;

/// Prometheus's default, for a source that cannot be asked now. A guess that is too long only smooths a
/// rate, whereas one that is too short leaves it empty.
const UNMEASURED_SCRAPE_SECS: u32 = 60;
/// The query itself waits for the probe.
const PROBE_TIMEOUT: Duration = Duration::from_secs(5);

/// Whether a query or a URL may have a variable that depends on the scrape interval.
pub(in crate::queries) fn mentions_interval(text: &str) -> bool {
    text.contains("__interval") || text.contains("__rate_interval")
}

/// Fills in Grafana's variables in the `typed` text again, for the query's present step and window.
pub(super) fn refill_intervals(typed: &str, query: Query, scrape_secs: Option<u32>) -> Query {
    let fill = |step_secs| fill_intervals(typed, query.window, step_secs, scrape_secs);
    let spec = match query.ask {
        QuerySpec::PromqlRange { step_secs, piece_secs, .. } => {
            QuerySpec::promql_range(fill(Some(step_secs)), step_secs).with_pieces(piece_secs)
        }
        QuerySpec::PromqlInstant { .. } => QuerySpec::promql_instant(fill(None)),
        _ => return query,
    };
    Query { ask: spec, ..query }
}

impl Queries {
    pub(super) fn find_configured_interval(&self, source: &str) -> Option<u32> {
        self.sources.list_scrape_intervals().find(|(name, _)| name == source).map(|(_, secs)| secs)
    }

    /// The configured scrape interval, or else that of the series that `query` reads. `None` if it
    /// reads none.
    pub(in crate::queries) async fn find_scrape_interval(
        &self,
        actor: &ActorId,
        source: &str,
        query: &Query,
    ) -> Option<u32> {
        if let Some(secs) = self.find_configured_interval(source) {
            return Some(secs);
        }
        self.access.authorize_source(actor, source).await.ok()?;
        let probe = self.sources.find(source)?.look_up(plan_scrape_probe(query));
        let reading = self.tasks.timeout(PROBE_TIMEOUT, probe).await.ok().flatten();
        match reading.filter(|reading| reading.reason.is_none()).map(|reading| reading.data) {
            Some(Data::Series { series }) => read_scrape_probe(&series),
            _ => Some(UNMEASURED_SCRAPE_SECS),
        }
    }
}
