//! Parses chat exports and other timestamped records from JSON or JSON Lines.
//!
//! Slack, Mattermost, Microsoft Teams, Discord, Matrix, Rocket.Chat, Telegram, annotations and
//! alerts differ only in field names. Each list below gives the paths to try, in order of
//! preference.

use super::messages::{Messages, parse_bounded};
use super::timestamp::{Timestamp, TimestampParser};
use super::{Entry, format_labels, links, sanitize_url, shorten};
use crate::json::Json;
use crate::time::Micros;
use std::collections::BTreeMap;

/// Even with markup, this is more text than an entry keeps.
const MAX_INPUT_CHARS: usize = 8_000;
const TIMES: [&str; 15] = [
    "ts",
    "createdDateTime",
    "create_at",
    "origin_server_ts",
    "date_unixtime",
    "@timestamp",
    "timestamp",
    "startsAt",
    "lastTimestamp",
    "created_at",
    "createdAt",
    "time",
    "date",
    "at",
    "start",
];
const ENDS: [&str; 5] = ["endsAt", "timeEnd", "ended_at", "until", "end"];
const TEXTS: [&str; 10] = [
    "text",
    "message",
    "msg",
    "content",
    "body",
    "summary",
    "description",
    "title",
    "annotations.summary",
    "annotations.description",
];
const AUTHORS: [&str; 15] = [
    "user_profile.real_name",
    "user_profile.display_name",
    "from.user.displayName",
    "author.nickname",
    "author.name",
    "u.name",
    "u.username",
    "bot_profile.name",
    "username",
    "user.name",
    "login",
    "sender",
    "from",
    "user",
    "author",
];
const LINKS: [&str; 5] = ["permalink", "webUrl", "html_url", "url", "link"];
const EDITS: [&str; 6] = [
    "edited.ts",
    "lastEditedDateTime",
    "timestampEdited",
    "edited_unixtime",
    "edit_at",
    "editedAt",
];

pub(super) fn read(
    text: &str,
    parser: TimestampParser,
    visit: &mut dyn FnMut(Entry),
) -> Option<usize> {
    let messages = Messages::locate(text)?;
    let channel = links::build_discord_url(&messages.envelope);
    let names = collect_names(&messages);
    let (mut index, mut skipped) = (0, 0);
    messages.for_each(|text| {
        index += 1;
        let parsed = parse_bounded(text);
        match parsed
            .as_ref()
            .and_then(unwrap_message)
            .and_then(|object| Some((object, parse_entry(object, &names, parser)?)))
        {
            Some((object, mut entry)) => {
                if let Some((channel, id)) =
                    channel.as_ref().zip(object.get("id").and_then(Json::text))
                {
                    entry.link = format!("{channel}/{id}");
                }
                visit(Entry { index, ..entry });
            }
            None => skipped += 1,
        }
    });
    Some(skipped)
}

/// Unwraps a message. Bulk exports wrap each one and mix in other records, such as users.
fn unwrap_message(object: &Json) -> Option<&Json> {
    match object.get("type").and_then(Json::text) {
        Some(kind @ ("post" | "direct_post")) => Some(object.get(kind).unwrap_or(object)),
        _ => matches!(object, Json::Object(_)).then_some(object),
    }
}

fn parse_entry(
    object: &Json,
    names: &BTreeMap<String, String>,
    parser: TimestampParser,
) -> Option<Entry> {
    let parse_time = |json: &Json| parse_time(json, parser);
    let subtype = object.get("subtype").and_then(Json::text).unwrap_or_default();
    // Skip join and leave notices, and deleted messages.
    if subtype.ends_with("_join")
        || subtype.ends_with("_leave")
        || find_first(object, &["deletedDateTime"], parse_time).is_some()
    {
        return None;
    }
    let timestamp = find_first(object, &TIMES, parse_time)?;
    let summary = find_first(object, &TEXTS, |json| {
        Some(extract_text(json, names)).filter(|text| !text.trim().is_empty())
    });
    let alert = describe_alert(object, summary.as_deref());
    let who =
        find_first(object, &AUTHORS, |json| json.text().map(str::to_owned)).unwrap_or_default();
    let who = names.get(&who).cloned().unwrap_or(who);
    let until =
        find_first(object, &ENDS, parse_time).map(|end| end.at).filter(|end| *end > timestamp.at);
    let link = find_first(object, &LINKS, |json| {
        Some(sanitize_url(json.text()?)).filter(|link| !link.is_empty())
    })
    .unwrap_or_default();
    let edited = find_first(object, &EDITS, parse_time).map(|edited| edited.at);
    let open = alert.is_some() && is_firing(object, until);
    let id = object
        .get("fingerprint")
        .and_then(Json::text)
        .filter(|_| alert.is_some())
        .unwrap_or_default()
        .to_owned();
    let text = shorten(&alert.or(summary)?);
    let place = links::build_slack_path(object).unwrap_or_default();
    Some(Entry {
        until: until.filter(|_| !open),
        open,
        text,
        who: shorten(&who),
        link,
        place,
        edited,
        id,
        ..timestamp.to_entry()
    })
}

/// Describes an Alertmanager or Grafana alert. Labels distinguish alerts with the same summary.
fn describe_alert(object: &Json, summary: Option<&str>) -> Option<String> {
    let labels = object.get("labels")?;
    let name = labels.get("alertname")?.text()?;
    let subject = format_labels(
        labels.entries().iter().filter_map(|(name, value)| Some((name.as_str(), value.text()?))),
    );
    let summary = summary.map_or_else(String::new, |summary| format!(": {summary}"));
    Some(if subject.is_empty() {
        format!("Alert {name}{summary}")
    } else {
        format!("Alert {name}{summary} ({subject})")
    })
}

/// Whether an alert still fired when this was written.
fn is_firing(alert: &Json, until: Option<Micros>) -> bool {
    match alert.get("status") {
        Some(Json::Text(status)) => status == "firing",
        // Alertmanager lists only firing alerts. Their end time is the resolve timeout.
        Some(Json::Object(_)) => true,
        _ => until.is_none(),
    }
}

/// Returns the first value among `paths` that `read` accepts.
fn find_first<T>(object: &Json, paths: &[&str], read: impl Fn(&Json) -> Option<T>) -> Option<T> {
    paths.iter().find_map(|path| read(path.split('.').try_fold(object, Json::get)?))
}

/// Parses a timestamp. Some tools write zero for "never".
fn parse_time(json: &Json, parser: TimestampParser) -> Option<Timestamp> {
    match json {
        Json::Text(text) => parser.parse(text),
        Json::Number(number) => parser.parse(number.text()),
        Json::Object(_) => parse_time(json.get("$date")?, parser),
        _ => None,
    }
}

/// Extracts text from a string, a list of fragments or a typed object.
fn extract_text(json: &Json, names: &BTreeMap<String, String>) -> String {
    match json {
        Json::Text(text) => strip_markup(text, names),
        Json::List(pieces) => pieces.iter().map(|piece| extract_text(piece, names)).collect(),
        Json::Object(_) => match (json.get("content"), json.get("body"), json.get("text")) {
            (Some(inner), _, _) | (None, Some(inner), _) | (None, None, Some(inner)) => {
                extract_text(inner, names)
            }
            _ => String::new(),
        },
        _ => String::new(),
    }
}

/// Strips Slack markup (`<https://x|label>`, `<@U1>`) and HTML tags, and decodes entities.
fn strip_markup(text: &str, names: &BTreeMap<String, String>) -> String {
    let mut out = String::new();
    // What is cut off here would be cut off anyway.
    let mut rest = text
        .char_indices()
        .nth(MAX_INPUT_CHARS)
        .and_then(|(end, _)| text.get(..end))
        .unwrap_or(text);
    while let Some((before, after)) = rest.split_once('<') {
        out.push_str(before);
        let Some((inside, next)) = after.split_once('>') else {
            out.push('<');
            rest = after;
            continue;
        };
        let is_link = |inside: &str| {
            inside.starts_with(['@', '#', '!'])
                || inside.starts_with("http")
                || inside.starts_with("mailto:")
        };
        match inside.split_once('|').filter(|(target, _)| is_link(target)) {
            Some((_, label)) => out.push_str(label),
            None if inside.starts_with("http") || inside.starts_with("mailto:") => {
                out.push_str(inside)
            }
            None => match inside.strip_prefix(['@', '#', '!']) {
                Some(name) => {
                    out.push('@');
                    out.push_str(names.get(name).map_or(name, String::as_str));
                }
                None if is_element(inside) => out.push(' '),
                None => {
                    out.push('<');
                    rest = after;
                    continue;
                }
            },
        }
        rest = next;
    }
    out.push_str(rest);
    let entities = [
        ("&nbsp;", " "),
        ("&lt;", "<"),
        ("&gt;", ">"),
        ("&quot;", "\""),
        ("&#39;", "'"),
        ("&amp;", "&"),
    ];
    entities.into_iter().fold(out, |text, (entity, letter)| text.replace(entity, letter))
}

/// Whether the text between angle brackets is an HTML tag that chats use for formatting.
fn is_element(inside: &str) -> bool {
    const NAMES: [&str; 27] = [
        "a",
        "at",
        "attachment",
        "b",
        "blockquote",
        "br",
        "code",
        "codeblock",
        "div",
        "em",
        "emoji",
        "h1",
        "h2",
        "h3",
        "hr",
        "i",
        "img",
        "li",
        "ol",
        "p",
        "pre",
        "s",
        "span",
        "strong",
        "table",
        "u",
        "ul",
    ];
    let name = inside.trim_start_matches('/').split([' ', '/']).next().unwrap_or_default();
    NAMES.contains(&name.to_ascii_lowercase().as_str())
}

/// Maps user IDs to the names found in the messages.
fn collect_names(messages: &Messages<'_>) -> BTreeMap<String, String> {
    let parse_user = |object: &Json| {
        let id = object.get("user")?.text()?;
        let name =
            find_first(object, &["user_profile.real_name", "user_profile.display_name"], |json| {
                json.text().filter(|name| !name.is_empty()).map(str::to_owned)
            })?;
        Some((id.to_owned(), name))
    };
    let mut names = BTreeMap::new();
    messages.for_each(|text| {
        if text.contains("user_profile") {
            names
                .extend(parse_bounded(text).as_ref().and_then(unwrap_message).and_then(parse_user));
        }
    });
    names
}
