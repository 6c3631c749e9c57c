//! Searches the day before the first episode or the start of a climb for changes.
//!
//! It is recorded as a scan of metrics, with a setting that limits it to changes. It compares no
//! metrics, so it does not replace the latest scan on the page.

use super::fetch::client::{Client, Range, Transport};
use super::fetch::report::Report;
use super::fetch::request::{ScanRequest, refuse_setting};
use super::find::events::find_changes;
use super::find::limits::add_limits;
use super::find::search::Search;
use super::interpret::catalog::CustomEntries;
use super::interpret::listing::Listing;
use super::interpret::spacing::find_scrape_interval;
use super::scan::{Limits, write_report};
use evidence::display::format_count;
use evidence::query::Query;
use evidence::telemetry::Roles;
use evidence::time::{Micros, Window};
use service_types::changes::{Event, Windows};
use service_types::error::ApiError;

const SETTING: &str = "changes_only";

/// A scan of metrics that looks only for deploys, new jobs, and changed limits and settings.
pub struct EarlierSearch(ScanRequest);

impl EarlierSearch {
    /// `window` runs from the estimated start of the fault to the latest time at which it may have
    /// begun. `matchers` are as in a [`ScanRequest`].
    pub fn new(window: Window, matchers: String) -> Self {
        // Only the names of metrics are read from the baseline.
        let baseline = Window { start: window.start.plus_secs(-window.secs()), end: window.start };
        Self(ScanRequest { windows: Windows { baseline, incident: window }, matchers })
    }

    pub fn to_query(&self) -> Result<Query, ApiError> {
        let window = self.0.windows.incident;
        let text = format!("Deploys and other changes before {}", window.end.rfc3339());
        let search = self.0.to_statement(text)?.try_with(SETTING, &true).map_err(refuse_setting)?;
        Ok(Query { ask: search.into(), window })
    }

    /// `None` for a whole scan, and for any other query.
    pub fn from_query(query: &Query) -> Option<Self> {
        let request = ScanRequest::from_query(query)?;
        query.ask.statement()?.require::<bool>(SETTING).ok()?.then_some(Self(request))
    }

    /// Blocks until it is done. Returns the report, and the body to store.
    pub fn run(
        &self,
        roles: Roles,
        custom: &CustomEntries,
        limits: Limits,
        transport: &mut dyn Transport,
    ) -> (Report, Vec<u8>) {
        write_report(&self.0, roles, custom, transport, |client, listing| {
            self.search(client, listing, limits)
        })
    }

    fn search(&self, client: &mut Client<'_>, listing: &Listing, limits: Limits) -> Report {
        let request = &self.0;
        let window = request.windows.incident;
        let edges = Range {
            start: window.start.secs(),
            end: window.end.secs(),
            step: window.secs().max(1),
        };
        let scrape_secs = find_scrape_interval(client, "up", &request.matchers, edges);
        let mut search =
            Search::new(listing, request, scrape_secs, limits.max_secs(), limits.max_points.into());
        search.is_for_origin = true;
        let mut events = find_changes(client, &search).to_events(&[]);
        add_limits(client, &search, &mut events);
        client.record_unused();
        let start = Micros::from_secs(search.far.unwrap_or(search.near).start);
        Report {
            coverage: format!(
                "Searched {} for changes, in {}. No metrics were compared.",
                Window { start, ..window }.text(),
                format_count(client.requests, "request"),
            ),
            skipped: client.skipped.clone(),
            stopped: client.stopped.clone(),
            changes: events.iter().filter_map(Event::to_change).collect(),
            events,
            has_only_changes: true,
            ..Report::default()
        }
    }
}
