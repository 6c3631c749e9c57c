//! curl commands, as copied from a terminal, a browser or a runbook.

use super::shell::{self, Word};
use super::{
    Context, Params, Pasted, Result, Translation, Untranslatable, prometheus, search,
    translate_or_link,
};
use url::{Position, Url, form_urlencoded};

/// Options without a value that do not affect the query.
const IGNORED_FLAGS: &str = "-s -S -k -v -i -L -f -g -N -n -O -q -0 -4 -6 -# -- --silent --show-error --insecure --verbose --include \
    --show-headers --location --location-trusted --fail --fail-with-body --globoff --compressed --no-buffer --no-progress-meter \
    --progress-bar --http1.0 --http1.1 --http2 --http3 --ipv4 --ipv6 --tlsv1.2 --tlsv1.3 --path-as-is --netrc --basic --digest --ntlm \
    --negotiate --anyauth --retry-connrefused --retry-all-errors --ssl-no-revoke";

/// Options with a value that do not affect the query.
const IGNORED_SETTINGS: &str = "-o -m -A -e -w -x -D -c --output --max-time --connect-timeout --user-agent --referer --write-out --proxy \
    --noproxy --socks5 --socks5-hostname --dump-header --cookie-jar --cacert --capath --cert-type --key-type --resolve --connect-to \
    --retry --retry-delay --retry-max-time --max-redirs --limit-rate";

const CREDENTIAL_OPTIONS: &str = "-u -U -b -E --user --proxy-user --cookie --cert --key --pass --oauth2-bearer --aws-sigv4 --netrc-file";

/// Parts of header names that indicate credentials.
const CREDENTIAL_HEADERS: &[&str] =
    &["authorization", "cookie", "api-key", "apikey", "token", "secret"];

/// Prefixes of headers that do not affect the result.
const IGNORED_HEADERS: &[&str] = &[
    "accept",
    "content-",
    "user-agent",
    "sec-",
    "origin",
    "referer",
    "connection",
    "cache-control",
    "pragma",
    "priority",
    "kbn-",
];

/// Reads the arguments of a curl command. Returns `None` if they include no URL.
pub(super) fn read(arguments: &str, context: &Context<'_>) -> Option<Pasted> {
    let command = shell::split(arguments);
    let mut request = Request::parse(command.words);
    let url = request.take_url()?;
    Some(translate_or_link(&url, |notes| {
        if command.has_unclosed_quote {
            return Err("the command has an unclosed quote; it may have been cut off".into());
        }
        if command.skipped_input {
            notes.push("Only the curl command was read; pipes, redirections and further commands were ignored.".to_owned());
        }
        request.translate(&url, context, notes)
    }))
}

#[derive(Default)]
struct Request {
    /// Arguments that are not options.
    operands: Vec<Word>,
    /// The parts of the body, as curl would send them.
    data: Vec<String>,
    /// `--get`: the data is appended to the URL.
    data_in_url: bool,
    /// Where credentials were found, never their values.
    credentials: Vec<String>,
    unsent_headers: Vec<String>,
    /// Parsing continues after an error in order to find the URL, which is kept as a link.
    errors: Vec<Untranslatable>,
}

impl Request {
    fn parse(words: Vec<Word>) -> Self {
        let mut request = Self::default();
        let mut words = words.into_iter();
        while let Some(word) = words.next() {
            let applied = if word.text.starts_with("--") {
                request.apply_long_option(&word, &mut words)
            } else if word.text.starts_with('-') {
                request.apply_short_options(&word, &mut words)
            } else {
                request.operands.push(word);
                Ok(())
            };
            request.errors.extend(applied.err());
        }
        request
    }

    fn apply_long_option(
        &mut self,
        word: &Word,
        rest: &mut impl Iterator<Item = Word>,
    ) -> Result<()> {
        match word.text.split_once('=') {
            Some((option, value)) => self.apply_option(option, || {
                Some(Word { text: value.to_owned(), expands: word.expands })
            }),
            None => self.apply_option(&word.text, || rest.next()),
        }
    }

    /// In `-sXPOST` or `-sX POST`, the first option that needs a value takes the rest of the word, or else the next word.
    fn apply_short_options(
        &mut self,
        word: &Word,
        rest: &mut impl Iterator<Item = Word>,
    ) -> Result<()> {
        let mut letters = word.text.chars().skip(1);
        while let Some(letter) = letters.next() {
            self.apply_option(&format!("-{letter}"), || {
                let text: String = letters.by_ref().collect();
                if text.is_empty() {
                    rest.next()
                } else {
                    Some(Word { text, expands: word.expands })
                }
            })?;
        }
        Ok(())
    }

    fn apply_option(
        &mut self,
        option: &str,
        take_value: impl FnOnce() -> Option<Word>,
    ) -> Result<()> {
        let value = || take_value().ok_or_else(|| format!("the curl option {option} has no value"));
        let is_in = |options: &str| options.split(' ').any(|known| known == option);
        match option {
            "-d" | "--data" | "--data-raw" | "--data-binary" | "--data-ascii" | "--json" => {
                self.data.push(require_literal(value()?)?)
            }
            "--data-urlencode" => self.data.push(encode_field(&require_literal(value()?)?)?),
            "-G" | "--get" => self.data_in_url = true,
            "-H" | "--header" => self.add_header(&value()?.text),
            "-X" | "--request" => check_method(&value()?.text)?,
            "--url" => self.operands.push(value()?),
            _ if is_in(CREDENTIAL_OPTIONS) => {
                self.credentials.push(value().map(|_| option.to_owned())?)
            }
            _ if is_in(IGNORED_SETTINGS) => drop(value()?),
            _ if is_in(IGNORED_FLAGS) => {}
            _ => return Err(format!("the curl option {option} is not supported").into()),
        }
        Ok(())
    }

    fn add_header(&mut self, header: &str) {
        let name = header.trim().split([':', ' ']).next().unwrap_or_default();
        let lowercase = name.to_ascii_lowercase();
        if CREDENTIAL_HEADERS.iter().any(|part| lowercase.contains(part)) {
            self.credentials.push(format!("header {name}"));
        } else if !IGNORED_HEADERS.iter().any(|prefix| lowercase.starts_with(prefix)) {
            self.unsent_headers.push(name.to_owned());
        }
    }

    /// Removes the operand that looks most like a URL. As in curl, the scheme defaults to HTTP.
    fn take_url(&mut self) -> Option<Url> {
        let position = ["://", "/", ":", "."]
            .iter()
            .find_map(|sign| self.operands.iter().position(|word| word.text.contains(sign)))?;
        let Word { text, expands } = self.operands.remove(position);
        // Browsers escape the brackets that curl would treat as a pattern.
        let text = ["[", "]", "{", "}"]
            .iter()
            .fold(text, |text, bracket| text.replace(&format!("\\{bracket}"), bracket));
        let has_scheme = text
            .split_once("://")
            .is_some_and(|(scheme, _)| scheme.chars().all(char::is_alphanumeric));
        let url = Url::parse(&if has_scheme { text } else { format!("http://{text}") }).ok()?;
        if expands
            && ["$", "`", "%60"].iter().any(|sign| url[Position::BeforePath..].contains(sign))
        {
            self.errors.push(
                "the URL contains a shell variable or command; replace it with its value".into(),
            );
        }
        if !url.username().is_empty() || url.password().is_some() {
            self.credentials.push("user and password in the URL".to_owned());
        }
        matches!(url.scheme(), "http" | "https").then_some(url)
    }

    fn translate(
        self,
        url: &Url,
        context: &Context<'_>,
        notes: &mut Vec<String>,
    ) -> Result<Translation> {
        if let Some(error) = self.errors.into_iter().next() {
            return Err(error);
        }
        if !self.operands.is_empty() {
            return Err(
                "the command has an extra argument besides the URL; check its quotes".into()
            );
        }
        if !self.credentials.is_empty() {
            notes.push(format!(
                "Credentials were dropped ({}); the source's own are used.",
                self.credentials.join(", ")
            ));
        }
        if !self.unsent_headers.is_empty() {
            notes.push(format!(
                "These headers are not sent, so the result may differ: {}.",
                self.unsent_headers.join(", ")
            ));
        }
        let (query, body) = (url.query().unwrap_or_default(), self.data.join("&"));
        let (query, body) = if self.data_in_url {
            (format!("{query}&{body}"), String::new())
        } else {
            (query.to_owned(), body)
        };
        if prometheus::is_api(url) {
            // Prometheus prefers a form field to a URL parameter of the same name.
            prometheus::translate_api(
                url,
                Params::parse(&format!("{body}&{query}")),
                context,
                notes,
            )
        } else if search::is_api(url) {
            search::translate(url, Params::parse(&query), &body, context, notes)
        } else {
            Err("only the query, query_range, _search, _count and _query endpoints are supported"
                .into())
        }
    }
}

fn check_method(method: &str) -> Result<()> {
    match method.to_ascii_uppercase().as_str() {
        "GET" | "POST" => Ok(()),
        _ => Err("only GET and POST requests are supported".into()),
    }
}

fn require_literal(data: Word) -> Result<String> {
    if data.expands {
        Err("the data contains a shell variable or command; replace it with its value".into())
    } else if data.text.starts_with('@') {
        Err("the data is read from a file; put it into the command".into())
    } else {
        Ok(data.text)
    }
}

fn encode_field(field: &str) -> Result<String> {
    let (name, value) =
        field.split_once('=').ok_or("--data-urlencode needs name=value; a file cannot be read")?;
    Ok(format!("{name}={}", form_urlencoded::byte_serialize(value.as_bytes()).collect::<String>()))
}
