//! Requests to the lab's own servers.

use std::time::Duration;

use ureq::Agent;
use ureq::http::Response;

use crate::error::LabError;

/// Generous, because bulk loads are slow on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(120);
/// How much of an unexpected response an error includes.
const MAX_ERROR_CHARS: usize = 500;

/// Creates a client that ignores proxy environment variables.
pub fn client() -> Agent {
    Agent::new_with_config(
        Agent::config_builder()
            .http_status_as_error(false)
            .timeout_global(Some(TIMEOUT))
            .proxy(None)
            .build(),
    )
}

/// Whether a GET of `url` returns 200.
pub fn is_ready(client: &Agent, url: &str) -> bool {
    client.get(url).call().is_ok_and(|answer| answer.status() == 200)
}

/// Sends JSON or NDJSON and returns the body of a successful response.
pub fn send(
    client: &Agent,
    method: &str,
    url: &str,
    body: &str,
    attempt: &'static str,
) -> Result<String, LabError> {
    let request = ureq::http::Request::builder()
        .method(method)
        .uri(url)
        .header("content-type", "application/x-ndjson");
    let failed = |answer: String| LabError::Request { attempt, url: url.to_owned(), answer };
    let request = request.body(body).map_err(|problem| failed(problem.to_string()))?;
    let mut answer: Response<ureq::Body> =
        client.run(request).map_err(|problem| failed(problem.to_string()))?;
    let text = answer.body_mut().read_to_string().map_err(|problem| failed(problem.to_string()))?;
    if answer.status().is_success() {
        return Ok(text);
    }
    Err(failed(format!(
        "{}: {}",
        answer.status(),
        text.chars().take(MAX_ERROR_CHARS).collect::<String>()
    )))
}
