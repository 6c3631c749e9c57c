//! Lets long work wait when a source asks for a pause, where a single query reports the refusal at once.

use super::Response;
use std::time::Duration;

/// The delay after a first refusal that names none. Each further one doubles the time waited.
const MIN_DELAY: Duration = Duration::from_secs(1);

tokio::task_local! {
    static IS_PATIENT: ();
}

/// Makes each HTTP request of `work` wait as `Retry-After` says and try again, for at most the source's
/// timeout. The request keeps its permit meanwhile, so that no other takes its place.
pub fn wait_out_rate_limits<F: Future>(work: F) -> impl Future<Output = F::Output> {
    IS_PATIENT.scope((), work)
}

/// `None` if the request must not be sent again.
pub(super) fn choose_delay(
    response: &Response,
    waited: Duration,
    limit: Duration,
) -> Option<Duration> {
    let asked = response.annotations.retry_after_secs.map(|secs| Duration::from_secs(secs.into()));
    // Without the header, a 503 is an outage or a query that has timed out.
    let is_pause = response.status == Some(429) || response.status == Some(503) && asked.is_some();
    IS_PATIENT.try_with(|()| ()).ok().filter(|()| is_pause)?;
    let delay = asked.unwrap_or(waited).max(MIN_DELAY);
    (waited + delay <= limit).then_some(delay)
}
