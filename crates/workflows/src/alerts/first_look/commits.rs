//! Lists the commits before the onset, in each git source of the incident.

use super::{FirstLook, Skip};
use crate::alerts::lanes::Lane;
use analysis::framework::registry::Source;
use core_services::queries::targets::SourceFacts;
use core_services::requests::actors::system_caller;
use core_services::requests::ids;
use evidence::query::Query;
use evidence::query::connector::View;
use futures::future::join_all;
use ledger::id::StreamKey;
use scan::changes::write_commit_search;
use service_types::changes::{NAME, Windows};
use service_types::error::ApiError;
use service_types::records::RunStarted;
use std::collections::BTreeMap;

/// The query for one source, and the first stream that uses the source.
struct Search {
    stream: StreamKey,
    query: Query,
}

impl FirstLook {
    /// Records one query of each source, or notes why it could not. A recording has no answer to it.
    pub(super) async fn list_commits(&self, windows: Windows) {
        let Ok(state) = self.service.incidents.state(&self.ledger).await else { return };
        let sources = &self.service.sources;
        let mut searches = BTreeMap::new();
        for stream in &state.streams {
            if let Some(name) = stream.source.as_deref()
                && sources.is_live_for(&state, name)
                && let Some(source) = sources.find(name)
                && let Some(language) =
                    source.descriptor().languages.iter().find(|one| one.view == View::Code)
            {
                let query = write_commit_search(&language.key, windows.incident);
                searches.entry(name).or_insert(Search { stream: stream.key.clone(), query });
            }
        }
        join_all(searches.iter().map(|(source, search)| self.search_commits(source, search))).await;
    }

    async fn search_commits(&self, source: &str, search: &Search) {
        let run = async {
            let permit = self.acquire_lane(source, Lane::Scans).await?;
            self.run_query(&permit, || self.submit_commit_search(search)).await?;
            Ok::<(), Skip>(())
        };
        match run.await {
            Ok(()) => self.scan_ended.notify_one(),
            Err(skip) => {
                self.omissions().commits.insert(source.to_owned(), skip);
            }
        }
    }

    async fn submit_commit_search(&self, search: &Search) -> Result<RunStarted, ApiError> {
        let Self { service, ledger, .. } = self;
        let state = service.incidents.state(ledger).await?;
        let (caller, command_id) = (system_caller(), ids::command());
        let source = service
            .queries
            .open_source(&caller, (ledger, &state), &command_id, &search.stream)
            .await?;
        source.for_analysis(NAME).submit("", search.query.clone()).await
    }
}
