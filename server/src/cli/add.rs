//! `inquest add`.

use super::EXIT_SUCCESS;
use super::error::CliError;
use super::read::read_input;
use clap::Args;
use reqwest::header::CONTENT_TYPE;
use reqwest::{Client, Method, Url};
use serde_json::Value;
use std::path::PathBuf;
use std::time::Duration;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// Long enough to upload the largest file over a slow connection.
const TIMEOUT: Duration = Duration::from_secs(300);
/// API tokens work only with the REST API, and upload tokens only with the stream's upload route.
const API_TOKEN_PREFIX: &str = "inq_";

/// Upload a file to a stream as evidence.
///
/// The stream's page provides an upload token for that stream. Prints the ID and URL of the
/// evidence.
#[derive(Args)]
#[command(after_help = "\
Examples:
  jstack 4711 | INQUEST_TOKEN=... inquest add lock-convoy --stream broker-logs --name broker-3.txt --server http://127.0.0.1:3000
  inquest add lock-convoy --stream broker-logs dump.txt --server http://127.0.0.1:3000 --token T
  echo 'Deployed broker image 3.9.1' | inquest add lock-convoy --stream code --timeline changes --server http://127.0.0.1:3000

Exit codes: 0 added, 1 not added; the reason is on standard error.")]
pub(super) struct Arguments {
    /// Incident slug, as in its URL
    slug: String,
    /// Stream key, as in its URL
    #[arg(long, value_name = "S")]
    stream: String,
    /// File to add; - is standard input
    #[arg(default_value = "-")]
    file: PathBuf,
    /// Name of the evidence [default: the file name]
    #[arg(long)]
    name: Option<String>,
    /// Also import timestamped log lines, table rows or chat messages into the timeline; a sentence
    /// without a timestamp gets the current time
    #[arg(long, value_name = "AS", value_parser = ["changes", "alerts", "moments"])]
    timeline: Option<String>,
    /// Server URL
    #[arg(long, value_name = "URL", env = "INQUEST_SERVER")]
    server: Url,
    /// Upload token or API token; prefer INQUEST_TOKEN, because other users of this machine can see arguments
    #[arg(long, value_name = "T", env = "INQUEST_TOKEN", hide_env_values = true)]
    token: String,
}

pub(super) async fn run(arguments: Arguments) -> Result<u8, CliError> {
    let context = format!(
        "could not add {} to stream {} of {}",
        arguments.display_name(),
        arguments.stream,
        arguments.slug
    );
    let url = arguments.url().ok_or_else(|| {
        CliError::with_cause(
            &context,
            format!("{} is not a valid server URL", arguments.server),
            "Give http://HOST:PORT with --server.",
        )
    })?;
    let body = read_input(&arguments.file)?;
    if body.is_empty() {
        return Err(CliError::with_cause(
            context,
            "it is empty",
            "Check the command that produces it.",
        ));
    }
    store::tls::install_provider();
    let unreachable = |error: reqwest::Error| {
        // The hint already names the URL.
        let hint = format!(
            "Check that {} is the server's address, and that this machine reaches it.",
            arguments.server
        );
        CliError::new(&context, &error.without_url(), hint)
    };
    let client = Client::builder()
        .no_proxy()
        .connect_timeout(CONNECT_TIMEOUT)
        .timeout(TIMEOUT)
        .build()
        .map_err(unreachable)?;
    let request = client
        .request(if arguments.has_api_token() { Method::POST } else { Method::PUT }, url)
        .bearer_auth(arguments.token.trim())
        .header(CONTENT_TYPE, "application/octet-stream")
        .body(body);
    let response = request.send().await.map_err(unreachable)?;
    let status = response.status();
    let response_text = response.text().await.map_err(unreachable)?;
    if status.is_success() {
        println!("{}", arguments.format_receipt(&response_text));
        return Ok(EXIT_SUCCESS);
    }
    let excerpt: String = response_text.trim().chars().take(500).collect();
    let hint = match status.as_u16() {
        401 | 403 => {
            "Copy a new token from the stream's page: a token is valid for one stream until it expires or is revoked."
        }
        413 => "Add only the relevant part, or compress the file with gzip.",
        404 => {
            "Check the incident and the stream; a token is valid for one stream of one incident."
        }
        _ => "Correct the problem and try again.",
    };
    Err(CliError::with_cause(context, format!("the server answered {status}: {excerpt}"), hint))
}

impl Arguments {
    fn url(&self) -> Option<Url> {
        let mut url = self.server.clone();
        let path: &[&str] = if self.has_api_token() {
            &["api", "v1", "incidents", &self.slug, "streams", &self.stream, "files"]
        } else {
            &["i", &self.slug, "s", &self.stream, "upload"]
        };
        url.path_segments_mut().ok()?.pop_if_empty().extend(path);
        url.query_pairs_mut().append_pair("name", &self.display_name());
        if let Some(timeline) = &self.timeline {
            url.query_pairs_mut().append_pair("timeline", timeline);
        }
        Some(url)
    }

    fn has_api_token(&self) -> bool {
        self.token.trim().starts_with(API_TOKEN_PREFIX)
    }

    /// Prints the REST API's JSON as the upload route's lines.
    fn format_receipt(&self, response: &str) -> String {
        let receipt: Value = serde_json::from_str(response).unwrap_or_default();
        let Some(id) = receipt.get("id").and_then(Value::as_str) else {
            return response.trim_end().to_owned();
        };
        let url = format!("{}/i/{}/{id}", self.server.as_str().trim_end_matches('/'), self.slug);
        let warnings = receipt.get("warnings").and_then(Value::as_array).into_iter().flatten();
        let lines = [id, url.as_str()].into_iter().chain(warnings.filter_map(Value::as_str));
        lines.collect::<Vec<_>>().join("\n")
    }

    fn display_name(&self) -> String {
        let file_name = || self.file.file_name().filter(|_| self.file.as_os_str() != "-");
        match &self.name {
            Some(name) => name.clone(),
            None => file_name().map_or_else(
                || "standard input".to_owned(),
                |name| name.to_string_lossy().into_owned(),
            ),
        }
    }
}
