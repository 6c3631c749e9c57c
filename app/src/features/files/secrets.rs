//! Points out likely credentials before text leaves the browser.

use crate::ui::status::{Tone, notice};
use leptos::prelude::*;

const MAX_LISTED: usize = 3;
const SECRET_KEYS: [&str; 9] = [
    "password",
    "passwd",
    "secret",
    "token",
    "apikey",
    "api_key",
    "api-key",
    "access_key",
    "secret_key",
];
const TOKEN_PREFIXES: [&str; 8] =
    ["AKIA", "ghp_", "github_pat_", "glpat-", "xoxb-", "xoxp-", "glsa_", "eyJhbGci"];

#[component]
pub(crate) fn SecretWarning(#[prop(into)] text: Signal<String>) -> impl IntoView {
    let warning = Memo::new(move |_| describe_secrets(&text.read()));
    view! {
        <div class="secret-warning" role="status">
            {move || warning.get().map(|warning| notice(Tone::Warning, warning))}
        </div>
    }
}

/// Names the first likely secrets and their lines, without repeating them.
pub(super) fn describe_secrets(text: &str) -> Option<String> {
    let found = (1..)
        .zip(text.lines())
        .filter_map(|(number, line)| Some(format!("{} on line {number}", classify(line)?)));
    let found: Vec<String> = found.take(MAX_LISTED).collect();
    (!found.is_empty()).then(|| format!("This may contain a secret: {}.", found.join(", ")))
}

fn classify(line: &str) -> Option<&'static str> {
    let lowercase = line.to_ascii_lowercase();
    let follows = |marker: &str, test: fn(&str) -> bool| lowercase.split(marker).skip(1).any(test);
    if line.contains("PRIVATE KEY-----") {
        Some("a private key")
    } else if follows("bearer ", starts_with_token)
        || follows("authorization: basic ", is_real_value)
        || follows("authorization: apikey ", is_real_value)
        || TOKEN_PREFIXES.iter().any(|prefix| line.split(prefix).skip(1).any(starts_with_token))
    {
        Some("an access token")
    } else if follows("://", has_password) {
        Some("a password in a URL")
    } else {
        SECRET_KEYS.iter().any(|key| follows(key, assigns_value)).then_some("a password or key")
    }
}

fn starts_with_token(text: &str) -> bool {
    text.bytes().take_while(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(byte)).count()
        >= 16
}

fn has_password(url: &str) -> bool {
    let authority = url.split(['/', ' ', '"', ',']).next().unwrap_or_default();
    let user = authority.split_once('@').and_then(|(user, _)| user.split_once(':'));
    user.is_some_and(|(_, password)| is_real_value(password))
}

fn assigns_value(after_key: &str) -> bool {
    const QUOTES: [char; 4] = [' ', '"', '\'', '\\'];
    let value = after_key.trim_start_matches(QUOTES).strip_prefix(['=', ':']);
    value.is_some_and(|value| is_real_value(value.trim_start_matches(QUOTES)))
}

/// Rejects placeholders and masked values.
fn is_real_value(text: &str) -> bool {
    let value = text.split([' ', '"', '\'', ',', ';', '}']).next().unwrap_or_default();
    value.len() >= 4
        && !value.starts_with(['[', '<', '*', '$', '{', '('])
        && !matches!(value, "null" | "none" | "true" | "false" | "redacted")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn credentials_are_found_but_masked_values_are_not() {
        for (line, expected) in [
            (
                "PlainLoginModule required username=\"a\" password=\"hunter22\";",
                Some("a password or key"),
            ),
            ("{\"client_secret\": \"s3cr3t\"}", Some("a password or key")),
            ("postgres://app:hunter22@db/orders", Some("a password in a URL")),
            ("Authorization: Bearer 0123456789abcdef01", Some("an access token")),
            ("-----BEGIN EC PRIVATE KEY-----", Some("a private key")),
            ("ssl.key.password = null", None),
            ("ssl.keystore.password = [hidden]", None),
            ("delegation.token.expiry.time.ms = 86400000", None),
            ("Authorization: Bearer $TOKEN", None),
            ("PLAINTEXT://broker:9092,1@controller:9093", None),
        ] {
            assert_eq!(classify(line), expected, "{line}");
        }
    }
}
