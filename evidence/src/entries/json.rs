//! Parses chat exports and other timestamped records from JSON or JSON Lines.
//!
//! Slack, Mattermost, Microsoft Teams, Discord, Matrix, Rocket.Chat, Telegram, annotations and
//! alerts differ only in field names. Each list below gives the paths to try, in order of
//! preference.

use super::messages::{Messages, parse_bounded};
use super::timestamp::{Days, Stamp};
use super::{Entry, about, address, links, short};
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
const PEOPLE: [&str; 15] = [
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

pub(super) fn read(text: &str, days: Days, visit: &mut dyn FnMut(Entry)) -> Option<usize> {
    let messages = Messages::locate(text)?;
    let channel = links::discord(&messages.envelope);
    let names = collect_names(&messages);
    let (mut index, mut left_out) = (0, 0);
    messages.for_each(|text| {
        index += 1;
        let parsed = parse_bounded(text);
        match parsed
            .as_ref()
            .and_then(message)
            .and_then(|object| Some((object, entry(object, &names, days)?)))
        {
            Some((object, mut entry)) => {
                if let Some((channel, id)) =
                    channel.as_ref().zip(object.get("id").and_then(Json::text))
                {
                    entry.link = format!("{channel}/{id}");
                }
                visit(Entry { index, ..entry });
            }
            None => left_out += 1,
        }
    });
    Some(left_out)
}

/// Unwraps a message. Bulk exports wrap each one and mix in other records, such as users.
fn message(object: &Json) -> Option<&Json> {
    match object.get("type").and_then(Json::text) {
        Some(kind @ ("post" | "direct_post")) => Some(object.get(kind).unwrap_or(object)),
        _ => matches!(object, Json::Object(_)).then_some(object),
    }
}

fn entry(object: &Json, names: &BTreeMap<String, String>, days: Days) -> Option<Entry> {
    let parse_stamp = |json: &Json| parse_stamp(json, days);
    let subtype = object.get("subtype").and_then(Json::text).unwrap_or_default();
    // Skip join and leave notices, and deleted messages.
    if subtype.ends_with("_join")
        || subtype.ends_with("_leave")
        || first(object, &["deletedDateTime"], parse_stamp).is_some()
    {
        return None;
    }
    let stamp = first(object, &TIMES, parse_stamp)?;
    let summary = first(object, &TEXTS, |json| {
        Some(words(json, names)).filter(|text| !text.trim().is_empty())
    });
    let alert = alert(object, summary.as_deref());
    let who = first(object, &PEOPLE, |json| json.text().map(str::to_owned)).unwrap_or_default();
    let who = names.get(&who).cloned().unwrap_or(who);
    let until = first(object, &ENDS, parse_stamp).map(|end| end.at).filter(|end| *end > stamp.at);
    let link =
        first(object, &LINKS, |json| Some(address(json.text()?)).filter(|link| !link.is_empty()))
            .unwrap_or_default();
    let edited = first(object, &EDITS, parse_stamp).map(|edited| edited.at);
    let open = alert.is_some() && fires(object, until);
    let id = object
        .get("fingerprint")
        .and_then(Json::text)
        .filter(|_| alert.is_some())
        .unwrap_or_default()
        .to_owned();
    let text = short(&alert.or(summary)?);
    let place = links::slack(object).unwrap_or_default();
    Some(Entry {
        until: until.filter(|_| !open),
        open,
        text,
        who: short(&who),
        link,
        place,
        edited,
        id,
        ..stamp.entry()
    })
}

/// Describes an Alertmanager or Grafana alert. Labels distinguish alerts with the same summary.
fn alert(object: &Json, summary: Option<&str>) -> Option<String> {
    let labels = object.get("labels")?;
    let name = labels.get("alertname")?.text()?;
    let about = about(
        labels.entries().iter().filter_map(|(name, value)| Some((name.as_str(), value.text()?))),
    );
    let summary = summary.map_or_else(String::new, |summary| format!(": {summary}"));
    Some(if about.is_empty() {
        format!("Alert {name}{summary}")
    } else {
        format!("Alert {name}{summary} ({about})")
    })
}

/// Whether an alert still fired when this was written.
fn fires(alert: &Json, until: Option<Micros>) -> bool {
    match alert.get("status") {
        Some(Json::Text(status)) => status == "firing",
        // Alertmanager lists only firing alerts. Their end time is the resolve timeout.
        Some(Json::Object(_)) => true,
        _ => until.is_none(),
    }
}

/// Returns the first value among `paths` that `read` accepts.
fn first<T>(object: &Json, paths: &[&str], read: impl Fn(&Json) -> Option<T>) -> Option<T> {
    paths.iter().find_map(|path| read(path.split('.').try_fold(object, Json::get)?))
}

/// Parses a timestamp. Some tools write zero for "never".
fn parse_stamp(json: &Json, days: Days) -> Option<Stamp> {
    match json {
        Json::Text(text) => days.read(text),
        Json::Number(number) => days.read(number.text()),
        Json::Object(_) => parse_stamp(json.get("$date")?, days),
        _ => None,
    }
}

/// Extracts text from a string, a list of fragments or a typed object.
fn words(json: &Json, names: &BTreeMap<String, String>) -> String {
    match json {
        Json::Text(text) => plain(text, names),
        Json::List(pieces) => pieces.iter().map(|piece| words(piece, names)).collect(),
        Json::Object(_) => match (json.get("content"), json.get("body"), json.get("text")) {
            (Some(inner), _, _) | (None, Some(inner), _) | (None, None, Some(inner)) => {
                words(inner, names)
            }
            _ => String::new(),
        },
        _ => String::new(),
    }
}

/// Strips Slack markup (`<https://x|label>`, `<@U1>`) and HTML tags, and decodes entities.
fn plain(text: &str, names: &BTreeMap<String, String>) -> String {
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
    let named = |object: &Json| {
        let id = object.get("user")?.text()?;
        let name =
            first(object, &["user_profile.real_name", "user_profile.display_name"], |json| {
                json.text().filter(|name| !name.is_empty()).map(str::to_owned)
            })?;
        Some((id.to_owned(), name))
    };
    let mut names = BTreeMap::new();
    messages.for_each(|text| {
        if text.contains("user_profile") {
            names.extend(parse_bounded(text).as_ref().and_then(message).and_then(named));
        }
    });
    names
}
