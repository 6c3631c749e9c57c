//! Queries whose result is shown but not recorded.

use crate::completion::{into_reason, reason};
use crate::execute::fetch_query;
use crate::offload::offload_response;
use crate::{Source, parse_response};
use evidence::query::Query;
use evidence::reading::{Reading, Reason};
use evidence::responses::transport;

impl Source {
    /// Runs a query in the background. Returns `None` if it is refused or gets no complete
    /// response, or if the source is busy or stressed.
    pub async fn look_up(&self, query: Query) -> Option<Reading> {
        self.try_look_up(query).await.ok()
    }

    /// Like [`Self::look_up`], with the cause. Its code is `busy` if no permit was free.
    pub(crate) async fn try_look_up(&self, query: Query) -> Result<Reading, Reason> {
        let name = &self.config.name;
        self.check_configured(&query).map_err(|refused| refused.reason)?;
        if !self.allows_background_requests().await {
            let what = format!("{name} is stressed or paused");
            return Err(reason("stressed", what, "Try again when it is back to normal."));
        }
        let Some(_ticket) = self.queue.try_enter().await else {
            return Err(reason(
                "busy",
                format!("{name} is busy with queries"),
                "Try again shortly.",
            ));
        };
        let mut fetched = fetch_query(self, &query).await;
        if let Some(refusal) = fetched.refusal.take() {
            return Err(refusal);
        }
        if let Some(failure) = &fetched.failure {
            return Err(into_reason(transport::reading(name, failure)));
        }
        let (status, max_series) = (fetched.as_parts().status, self.config.policy.max_series);
        let size_bytes = fetched.body.len() as u64;
        let parse =
            move || parse_response(&query, status, &fetched.media_type, &fetched.body, max_series);
        offload_response(size_bytes, parse).await.map_err(|_| {
            let what = "the response could not be parsed".to_owned();
            reason("reader_failed", what, "Please report this bug.")
        })
    }
}
