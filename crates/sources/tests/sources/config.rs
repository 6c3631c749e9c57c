//! Configuration parsing, validation and handling of secrets.

use super::fixture::{Fixture, ONE_SERIES, parse, range};
use super::stub::Stub;
use sources::config::{Connection, Policy};

const SOURCE: &str =
    "[[source]]\nname = \"metrics\"\nkind = \"prometheus\"\nurl = \"http://127.0.0.1:9090\"\n";

fn error_of(config: &str) -> String {
    parse(config).unwrap_err().to_string()
}

#[test]
fn limits_have_defaults() {
    let policy = &parse(SOURCE).unwrap().sources[0].policy;
    assert_eq!((policy.permits, policy.timeout.as_secs(), policy.max_window_hours), (4, 30, None));
    assert_eq!((policy.max_points, policy.max_body_mib, policy.stressed), (11_000, 32, false));
}

#[test]
fn a_stressed_source_takes_one_query_at_a_time() {
    let config = parse(&format!("{SOURCE}policy = {{ stressed = true }}\n")).unwrap();
    assert_eq!(
        config.sources[0].policy,
        Policy { permits: 1, stressed: true, ..Policy::default() }
    );
}

#[test]
fn a_full_configuration_is_parsed() {
    let text = r#"
[server]
public_url = "https://inquest.example"

[[source]]
name = "logs"
kind = "search"
url = "https://search.example:9200/es"
ui_url = ["https://kibana.example", "https://old-kibana.example/app"]
index = "kafka-*"
time_field = "ts"
auth = { basic = { user = "reader", password_env = "TOKEN" } }
policy = { permits = 2, timeout_secs = 20, max_window_hours = 24, max_points = 500, max_series = 50, max_body_mib = 8 }
"#;
    let config = parse(text).unwrap();
    let source = &config.sources[0];
    assert_eq!(config.public_url.unwrap().as_str(), "https://inquest.example/");
    assert_eq!(
        (source.index.as_str(), source.time_field.as_str(), source.ui_urls.len()),
        ("kafka-*", "ts", 2)
    );
    assert_eq!(
        (source.policy.permits, source.policy.max_window_hours, source.policy.max_series),
        (2, Some(24), 50)
    );
    assert!(
        matches!(&source.reach, Connection::Live(live) if live.url.as_str() == "https://search.example:9200/es")
    );
}

#[test]
fn the_time_field_defaults_to_timestamp() {
    let text = "[[source]]\nname = \"logs\"\nkind = \"search\"\nurl = \"http://127.0.0.1:9200\"\n";
    assert_eq!(parse(text).unwrap().sources[0].time_field, "@timestamp");
}

#[test]
fn an_unknown_key_error_has_the_line_and_valid_keys() {
    let error = error_of(&format!("{SOURCE}uri = \"x\"\n"));
    assert!(
        error.contains("inquest.toml")
            && error.contains("line 5")
            && error.contains("`uri`")
            && error.contains("`url`"),
        "{error}"
    );
}

#[test]
fn an_unknown_kind_error_lists_valid_kinds() {
    let error = error_of("[[source]]\nname = \"x\"\nkind = \"graphite\"\n");
    assert!(
        error.contains("line 3")
            && error.contains("`prometheus`, `search`, `git`, `jaeger`, `mcp`, `recording`"),
        "{error}"
    );
}

#[test]
fn a_source_without_a_url_is_refused() {
    let error = error_of(&format!("{SOURCE}\n[[source]]\nname = \"logs\"\nkind = \"search\"\n"));
    assert_eq!(
        error,
        "inquest.toml line 6, source \"logs\": url is missing; set it to the source's base URL"
    );
}

#[test]
fn a_public_url_with_a_path_prefix_is_refused() {
    let error = error_of("[server]\npublic_url = \"https://ops.example/inquest\"\n");
    assert!(
        error.contains("public_url") && error.contains("\"/inquest\"") && error.contains("root"),
        "{error}"
    );
}

#[test]
fn duplicate_source_names_are_refused() {
    assert!(error_of(&format!("{SOURCE}{SOURCE}")).contains("source \"metrics\": name is taken"));
}

#[test]
fn a_limit_out_of_range_is_refused_with_the_range() {
    let error = error_of(&format!("{SOURCE}policy = {{ timeout_secs = 0 }}\n"));
    assert_eq!(
        error,
        "inquest.toml line 1, source \"metrics\": policy.timeout_secs must be 1 to 600"
    );
}

#[test]
fn a_variable_that_is_not_set_is_named() {
    let error = error_of(&format!("{SOURCE}auth = {{ bearer_env = \"NOT_SET\" }}\n"));
    assert!(error.contains("auth names $NOT_SET, which is not set"), "{error}");
}

#[test]
fn a_password_in_a_url_is_refused_and_not_echoed() {
    let error = error_of(&SOURCE.replace("127.0.0.1", "admin:hunter2@127.0.0.1"));
    assert!(error.contains("auth") && !error.contains("hunter2"), "{error}");
}

#[test]
fn the_digest_is_that_of_the_file() {
    // The SHA-256 of empty input.
    assert_eq!(
        parse("").unwrap().digest,
        "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"
    );
}

#[tokio::test]
async fn configured_headers_are_sent() {
    let stub = Stub::with_json(ONE_SERIES).await;
    let own = format!(
        "[[source]]\nname = \"metrics\"\nkind = \"prometheus\"\nurl = \"{}\"\nheaders = {{ X-Scope-OrgID = \"team-a\" }}\n",
        stub.url
    );
    let fixture = Fixture::new(&own);
    fixture.answer().await;
    assert!(
        stub.arrived().iter().all(|arrived| arrived.tenant == "team-a"),
        "{:?}",
        stub.arrived()
    );
    let shown = format!("{:?}", fixture.sources.preview_request("metrics", &range("up")).unwrap());
    assert!(shown.contains("X-Scope-OrgID: team-a"), "{shown}");
}

#[test]
fn a_credential_header_is_refused_and_not_echoed() {
    for name in ["Authorization", "Cookie", "X-Api-Key", "X-Auth-Token"] {
        let error = error_of(&format!("{SOURCE}headers = {{ {name} = \"hunter2\" }}\n"));
        assert!(
            error.contains("auth") && error.contains(name) && !error.contains("hunter2"),
            "{error}"
        );
    }
}

fn with_auth(url: &str, auth: &str) -> String {
    format!(
        "[[source]]\nname = \"metrics\"\nkind = \"prometheus\"\nurl = \"{url}\"\nauth = {auth}\n"
    )
}

#[test]
fn debug_output_omits_secrets() {
    let text = format!(
        "{:?}",
        parse(&with_auth("http://127.0.0.1:9", "{ bearer_env = \"TOKEN\" }")).unwrap()
    );
    assert!(text.contains("$TOKEN") && !text.contains("s3cret"), "{text}");
}

#[test]
fn the_address_and_limits_of_a_source_omit_secrets() {
    let fixture = Fixture::new(&with_auth("http://127.0.0.1:9", "{ api_key_env = \"TOKEN\" }"));
    let source = &fixture.sources.list()[0];
    let text = format!("{} {:?}", source.address(), source.list_limits());
    assert!(text.contains("127.0.0.1:9") && !text.contains("s3cret"), "{text}");
}

#[tokio::test]
async fn query_results_omit_secrets() {
    let fixture = Fixture::new(&with_auth("http://127.0.0.1:9", "{ bearer_env = \"TOKEN\" }"));
    let text = format!("{:?}", fixture.answer().await);
    assert!(text.contains("refused") && !text.contains("s3cret"), "{text}");
}

#[test]
fn a_copied_request_names_the_variable_in_place_of_the_secret() {
    let fixture = Fixture::new(&with_auth("http://127.0.0.1:9", "{ bearer_env = \"TOKEN\" }"));
    let shown = fixture.sources.preview_request("metrics", &range("up")).unwrap();
    let line = "curl -H \"Authorization: Bearer $TOKEN\" -sS -X POST 'http://127.0.0.1:9/api/v1/query_range' \
                --data-urlencode 'query=up' --data-urlencode 'start=1789045200' --data-urlencode 'end=1789056000' --data-urlencode 'step=60'";
    assert_eq!(shown.curl, line);
}

async fn authorization_for(auth: &str) -> String {
    let stub = Stub::with_json(ONE_SERIES).await;
    Fixture::new(&with_auth(&stub.url, auth)).answer().await;
    stub.arrived()[0].authorization.clone()
}

#[tokio::test]
async fn a_bearer_token_is_sent() {
    assert_eq!(authorization_for("{ bearer_env = \"TOKEN\" }").await, "Bearer s3cret");
}

#[tokio::test]
async fn an_api_key_is_sent() {
    assert_eq!(authorization_for("{ api_key_env = \"TOKEN\" }").await, "ApiKey s3cret");
}

#[tokio::test]
async fn user_and_password_are_sent() {
    // base64 of reader:s3cret
    assert_eq!(
        authorization_for("{ basic = { user = \"reader\", password_env = \"TOKEN\" } }").await,
        "Basic cmVhZGVyOnMzY3JldA=="
    );
}
