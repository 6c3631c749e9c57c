//! Sends a query whose response is used once and not stored, for a watch or a reading of the present.

use super::Queries;
use crate::parsing::parse_blob;
use crate::results::effects::series_of;
use crate::results::redacted::reject_redacted;
use evidence::query::Query;
use evidence::reading::{Outcome, Reading, Series, Summary};
use evidence::responses::prometheus::{self, Endpoint};
use kafka::reduce_to_measurement;
use ledger::id::{ActorId, LedgerId, StreamKey};
use ledger::model::state::State;
use sources::{Initiator, QueryOutcome, QueryRequest};
use store::blobs::{BlobStore, TransientBlobStore};
use tokio_util::sync::CancellationToken;

const PARTIAL: &str = "the result is partial";

/// On whose behalf a query is sent, and where to.
#[derive(Clone, Copy)]
pub struct Reader<'a> {
    pub ledger: &'a LedgerId,
    pub who: &'a ActorId,
    pub stream: &'a StreamKey,
    pub source: &'a str,
}

/// The outcome of a query, and the store that holds its response until it is discarded.
pub struct Peeked {
    pub outcome: QueryOutcome,
    pub blobs: TransientBlobStore,
}

pub struct PeekedSeries {
    pub series: Vec<Series>,
    /// Whether the source may have left data out, as it may while one of its stores is down.
    pub is_partial: bool,
}

impl Peeked {
    pub async fn discard(&self, ledger: &LedgerId) {
        if let QueryOutcome::Answered(answer) = &self.outcome
            && let Some(raw) = &answer.raw
        {
            // After a failure here, the next sweep removes the response.
            let _ = self.blobs.remove(ledger, &raw.body).await;
        }
    }
}

impl Queries {
    pub async fn peek(&self, state: &State, request: QueryRequest) -> Peeked {
        let blobs = TransientBlobStore::new(self.bodies.clone());
        if let Some(rejection) = reject_redacted(state, &request.query) {
            return Peeked { outcome: QueryOutcome::Refused(rejection.reason), blobs };
        }
        let run = self.sources.run_query(request, &blobs, CancellationToken::new());
        Peeked { outcome: Initiator::Inquest.scope(run).await, blobs }
    }

    /// Sends PromQL that is not split into pieces. The error says why there is no complete answer.
    pub async fn peek_series(
        &self,
        reader: Reader<'_>,
        query: Query,
    ) -> Result<Vec<Series>, String> {
        let peeked = self.peek_partial_series(reader, query).await?;
        if peeked.is_partial { Err(PARTIAL.to_owned()) } else { Ok(peeked.series) }
    }

    /// Like [`Self::peek_series`], but accepts a partial answer.
    pub async fn peek_partial_series(
        &self,
        reader: Reader<'_>,
        query: Query,
    ) -> Result<PeekedSeries, String> {
        let request = QueryRequest {
            source: reader.source.to_owned(),
            query: query.clone(),
            ledger: reader.ledger.clone(),
            evidence: String::new(),
            stream: reader.stream.clone(),
            who: reader.who.clone(),
        };
        let state = self.incidents.state(reader.ledger).await.map_err(|error| error.to_string())?;
        let peeked = Box::pin(self.peek(&state, request)).await;
        let answer = match &peeked.outcome {
            QueryOutcome::Answered(answer) => answer,
            QueryOutcome::Refused(reason) => return Err(reason.what.clone()),
            QueryOutcome::Cancelled | QueryOutcome::ServerStopped => {
                return Err("the server is stopping".to_owned());
            }
        };
        let Some(raw) = &answer.raw else {
            return accept_series(&answer.summary, Vec::new());
        };
        let (status, media_type) = (answer.status.unwrap_or(200), raw.media_type.clone());
        let mut summary = answer.summary.clone();
        let parse = move |bytes: &[u8]| {
            // `sources::parse_response` would also parse the query for its unit, which costs far more.
            let endpoint = query.ask.step_secs().map_or(Endpoint::Query, |_| Endpoint::QueryRange);
            let reading = prometheus::read(endpoint, status, Some(&media_type), bytes);
            if !summary.missing.is_empty() {
                let shortfalls = list_shortfalls(&reading, &query);
                summary.missing.retain(|remark| !shortfalls.contains(remark));
            }
            accept_series(&summary, series_of(reading.data))
        };
        let series = parse_blob(&peeked.blobs, reader.ledger, raw.into(), parse).await;
        peeked.discard(reader.ledger).await;
        series
            .map_err(|error| find_failure(&answer.summary).unwrap_or_else(|| error.to_string()))?
    }
}

/// Why leader counts give no total. That describes the cluster, and is no flaw of the response.
fn list_shortfalls(reading: &Reading, query: &Query) -> Vec<String> {
    let mut reduced = Reading { missing: Vec::new(), ..reading.clone() };
    reduce_to_measurement(&mut reduced, query.ask.text());
    reduced.missing
}

fn accept_series(summary: &Summary, series: Vec<Series>) -> Result<PeekedSeries, String> {
    match find_failure(summary) {
        Some(why) => Err(why),
        None => Ok(PeekedSeries { series, is_partial: !summary.missing.is_empty() }),
    }
}

fn find_failure(summary: &Summary) -> Option<String> {
    let why = summary.reason.as_ref().map_or("no reason given", |reason| &reason.what);
    (summary.outcome == Outcome::CouldNotAsk).then(|| why.to_owned())
}

/// Why a result cannot prove anything. Missing data would look like a drop in the metric.
pub fn find_flaw(summary: &Summary) -> Option<String> {
    find_failure(summary).or_else(|| (!summary.missing.is_empty()).then(|| PARTIAL.to_owned()))
}
