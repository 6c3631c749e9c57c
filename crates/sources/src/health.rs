//! Health checks: a real query, the version, the accepted languages and clock skew.

use super::Source;
use super::fetch::Response;
use crate::clock::Clock;
use evidence::reading::Reason;
use evidence::responses::transport;
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use std::time::{Instant, UNIX_EPOCH};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Health {
    pub state: HealthState,
    /// The last reported product and version.
    pub build: Option<String>,
    /// How far, at least, the source's clock is ahead. Negative if it is behind.
    pub clock_skew_ms: Option<i64>,
    pub checked_at: Option<Micros>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "is", rename_all = "snake_case")]
pub enum HealthState {
    /// Not checked yet.
    Unknown,
    /// Healthy, with the response time.
    Answers { millis: u32 },
    Fails {
        reason: Reason,
        /// The first of the consecutive failed checks.
        since: Micros,
    },
}

impl Health {
    pub(super) fn unknown() -> Self {
        Self { state: HealthState::Unknown, build: None, clock_skew_ms: None, checked_at: None }
    }
}

/// Checks a source's health. Returns the previous result if the source is busy or stressed.
pub(super) async fn probe(target: &Source, clock: &Clock) -> Health {
    if let Some(replay) = target.replay() {
        let state = HealthState::Answers { millis: 0 };
        return target.set_health(Health {
            state,
            build: replay.build(),
            clock_skew_ms: None,
            checked_at: Some(clock.now()),
        });
    }
    if !target.allows_background_requests().await {
        return target.health();
    }
    let Some(_ticket) = target.queue.try_enter().await else { return target.health() };
    let started = Instant::now();
    let fetched = match target.limit_time(target.client.probe(target)).await {
        Ok(Some(fetched)) if fetched.refusal.is_none() => fetched,
        Ok(_) => return target.health(),
        Err(failure) => Response::failed(failure),
    };
    let millis = u32::try_from(started.elapsed().as_millis()).unwrap_or(u32::MAX);
    let now = clock.now();
    let build = if fetched.failure.is_none() { fetch_version(target).await } else { None };
    if build.is_some() {
        target.check_languages().await;
    }
    let before = target.health();
    let state = match find_failure(target, &fetched).await {
        None => HealthState::Answers { millis },
        Some(reason) => {
            let since =
                if let HealthState::Fails { since, .. } = before.state { since } else { now };
            HealthState::Fails { reason, since }
        }
    };
    log_change(&target.config.name, &before.state, &state);
    target.set_health(Health {
        state,
        build: build.or(before.build),
        clock_skew_ms: skew(&fetched, now, millis),
        checked_at: Some(now),
    })
}

fn log_change(source: &str, before: &HealthState, after: &HealthState) {
    match (matches!(before, HealthState::Fails { .. }), after) {
        (false, HealthState::Fails { reason: Reason { code, what, detail, .. }, .. }) => {
            tracing::warn!(source, code, cause = what, detail, "source failed its health check");
        }
        (true, HealthState::Answers { .. }) => tracing::info!(source, "source recovered"),
        _ => {}
    }
}

/// The version is optional, because read-only credentials may not be allowed to see it.
async fn fetch_version(target: &Source) -> Option<String> {
    target.limit_time(target.client.fetch_version(target)).await.ok()?
}

async fn find_failure(target: &Source, fetched: &Response) -> Option<Reason> {
    if let Some(failure) = &fetched.failure {
        return transport::reading(&target.config.name, failure).reason;
    }
    target.limit_time(target.client.find_probe_failure(target, fetched)).await.ok()?
}

fn skew(fetched: &Response, received: Micros, request_ms: u32) -> Option<i64> {
    let date = fetched.date?.duration_since(UNIX_EPOCH).ok()?;
    let date_ms = i64::try_from(date.as_millis()).ok()?;
    Some(find_least_skew(date_ms.saturating_sub(received.millis()), request_ms))
}

/// The smallest skew that explains how far a `Date` header was ahead when it arrived. The header is
/// rounded down to the second, and was written at some time during the request.
fn find_least_skew(ahead_ms: i64, request_ms: u32) -> i64 {
    0_i64.clamp(ahead_ms, ahead_ms.saturating_add(1_000 + i64::from(request_ms)))
}

#[cfg(test)]
mod tests {
    use super::find_least_skew;

    #[test]
    fn the_rounding_of_a_date_and_a_slow_response_are_no_skew() {
        // Equal clocks: the source answers at 12:00:00.990, and that arrives 30 ms or 3 s later.
        assert_eq!(find_least_skew(-1_020, 40), 0);
        assert_eq!(find_least_skew(-3_990, 3_010), 0);
        assert_eq!(find_least_skew(-6_000, 0), -5_000);
        assert_eq!(find_least_skew(5_000, 40), 5_000);
    }
}
