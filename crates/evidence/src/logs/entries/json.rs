//! Parses chat exports and other timestamped records from JSON or JSON Lines.
//!
//! Slack, Mattermost, Microsoft Teams, Discord, Matrix, Rocket.Chat, Telegram, annotations and
//! alerts differ only in field names. Each list below gives the paths to try, in order of
//! preference.

use super::messages::{Messages, parse_bounded};
use super::overview::Collector;
use super::timestamp::{Timestamp, TimestampParser};
use super::{Entry, format_labels, links, sanitize_url, shorten};
use crate::formats::json::Json;
use crate::telemetry::fields::Role;
use crate::time::Micros;
use std::collections::BTreeMap;

/// Even with markup, this is more text than an entry keeps.
const MAX_INPUT_CHARS: usize = 8_000;
/// A name is repeated in every message and mention of its user.
const MAX_NAME_CHARS: usize = 100;
const TIMES: &[&str] = &[
    "ts",
    "createdDateTime",
    "create_at",
    "origin_server_ts",
    "date_unixtime",
    "@timestamp",
    "timestamp",
    "startsAt",
    "activeAt",
    "timeMillis",
    "lastTimestamp",
    "created_at",
    "createdAt",
    "time",
    "date",
    "at",
    "start",
];
pub(super) const ENDS: &[&str] = &["endsAt", "timeEnd", "ended_at", "resolved_at", "until", "end"];
const TEXTS: &[&str] = &[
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
    "log",
];
const AUTHORS: &[&str] = &[
    "user_profile.real_name",
    "user_profile.display_name",
    "from.user.displayName",
    "from.application.displayName",
    "props.override_username",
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
    "user_id",
];
/// Where bots put their content.
const ATTACHMENTS: &[&str] = &["attachments", "props.attachments", "embeds"];
const LINKS: &[&str] = &["permalink", "webUrl", "html_url", "url", "link"];
const EDITS: &[&str] = &[
    "edited.ts",
    "lastEditedDateTime",
    "timestampEdited",
    "edited_unixtime",
    "edit_at",
    "editedAt",
];

pub(super) fn read(text: &str, parser: TimestampParser, out: &mut Collector<'_>) -> Option<()> {
    let messages = Messages::locate(text.trim())?;
    let channel = links::build_discord_url(&messages.envelope);
    let names = collect_names(&messages);
    if let Some(count @ 1..) = messages.envelope.get("truncatedAlerts").and_then(Json::count) {
        out.overview
            .warnings
            .push(format!("{count} alerts are missing: the sender truncated the list."));
    }
    let (mut index, mut alerts) = (0, 0);
    let mut add = |object: &Json| {
        index += 1;
        alerts += u32::from(object.at(&["labels", "alertname"]).is_some());
        match parse_entry(object, &names, parser) {
            Ok((timestamp, mut entry)) => {
                if let Some((channel, id)) =
                    channel.as_ref().zip(object.get("id").and_then(Json::text))
                {
                    entry.link = format!("{channel}/{id}");
                }
                out.add(timestamp, Entry { index, ..entry });
            }
            Err(reason) => out.skip(index, reason),
        }
    };
    messages.for_each(|text| {
        add(parse_bounded(text).as_ref().and_then(unwrap_message).unwrap_or(&Json::Null))
    });
    // Replies are numbered last, so that a citation of a message is its position in the list.
    if text.contains("\"replies\"") {
        messages.for_each(|text| {
            let parsed = parse_bounded(text);
            let replies =
                parsed.as_ref().and_then(unwrap_message).and_then(|post| post.get("replies"));
            // Slack lists only references here, and the replies themselves as messages.
            let is_reply = |reply: &&Json| TEXTS.iter().any(|key| reply.get(key).is_some());
            replies.into_iter().flat_map(Json::items).filter(is_reply).for_each(&mut add);
        });
    }
    if alerts > 0 && alerts == index {
        out.overview.form = "list of alerts";
    }
    Some(())
}

fn is_system_event(object: &Json) -> bool {
    let mut kinds =
        ["subtype", "type", "messageType"].into_iter().filter_map(|key| object.get(key)?.text());
    kinds.any(|kind| {
        kind.ends_with("_join")
            || kind.ends_with("_leave")
            || kind.starts_with("system_")
            || matches!(kind, "systemEventMessage" | "GuildMemberJoin")
    })
}

/// Joins the text of a message and of its attachments. `None` if there is none.
fn extract_content(object: &Json, names: &BTreeMap<String, String>) -> Option<String> {
    let read = |json: &Json| Some(extract_text(json, names)).filter(|text| !text.trim().is_empty());
    let text = find_first(object, TEXTS, read).or_else(|| {
        // `event` and `m` are often the kind of a record or any short name.
        let is_message = |key: &str| {
            !matches!(key, "event" | "m") && matches!(Role::of(key), Some(Role::Message(_)))
        };
        find_named(object, is_message, read)
    });
    let mut parts = Vec::new();
    // Slack's blocks repeat the text, if there is one.
    let blocks = object.get("blocks").filter(|_| text.is_none());
    let attachments =
        ATTACHMENTS.iter().filter_map(|path| path.split('.').try_fold(object, Json::get));
    for attachment in attachments.chain(blocks).flat_map(Json::items) {
        // Link previews are not part of the message.
        if attachment.get("from_url").is_none() {
            // Teams stores a card as JSON inside a string.
            let card = attachment.get("content").and_then(Json::text).and_then(parse_bounded);
            collect_card_text(card.as_ref().unwrap_or(attachment), &mut parts);
            if parts.is_empty() {
                parts.extend(attachment.get("fallback").map(Json::plain));
            }
        }
    }
    let mut parts: Vec<String> =
        text.into_iter().chain(parts.iter().map(|part| strip_markup(part, names))).collect();
    parts.dedup();
    Some(parts.join(": ")).filter(|content| !content.trim().is_empty())
}

fn collect_card_text(card: &Json, parts: &mut Vec<String>) {
    const KEYS: &[&str] = &[
        "pretext",
        "title",
        "text",
        "description",
        "value",
        "fields",
        "blocks",
        "body",
        "sections",
        "items",
        "elements",
    ];
    match card {
        Json::Text(text) if !text.trim().is_empty() => parts.push(text.clone()),
        Json::List(items) => items.iter().for_each(|item| collect_card_text(item, parts)),
        _ => {
            KEYS.iter().filter_map(|key| card.get(key)).for_each(|it| collect_card_text(it, parts))
        }
    }
}

/// Unwraps a message. Bulk exports wrap each one and mix in other records, such as users.
fn unwrap_message(object: &Json) -> Option<&Json> {
    match object.get("type").and_then(Json::text) {
        Some(kind @ ("post" | "direct_post")) => Some(object.get(kind).unwrap_or(object)),
        _ => matches!(object, Json::Object(_)).then_some(object),
    }
}

/// Fails with the reason for skipping the message.
fn parse_entry(
    object: &Json,
    names: &BTreeMap<String, String>,
    parser: TimestampParser,
) -> Result<(Timestamp, Entry), &'static str> {
    let parse_time = |json: &Json| parse_time(json, parser);
    if is_system_event(object) {
        return Err("generated by the chat system");
    }
    if find_first(object, &["deletedDateTime"], parse_time).is_some() {
        return Err("marked as deleted");
    }
    let is_time = |key: &str| matches!(Role::of(key), Some(Role::Time(_)));
    let timestamp = find_first(object, TIMES, parse_time)
        .or_else(|| find_named(object, is_time, parse_time))
        .ok_or("without a readable time")?;
    let summary = extract_content(object, names);
    let alert = describe_alert(object, summary.as_deref());
    let who =
        find_first(object, AUTHORS, |json| json.text().map(str::to_owned)).unwrap_or_default();
    let who = names.get(&who).cloned().unwrap_or(who);
    let until =
        find_first(object, ENDS, parse_time).map(|end| end.at).filter(|end| *end > timestamp.at);
    let link = find_first(object, LINKS, |json| {
        Some(sanitize_url(json.text()?)).filter(|link| !link.is_empty())
    })
    .unwrap_or_default();
    let edited = find_first(object, EDITS, parse_time).map(|edited| edited.at);
    let open = alert.is_some() && is_firing(object, until);
    let id = object
        .get("fingerprint")
        .and_then(Json::text)
        .filter(|_| alert.is_some())
        .unwrap_or_default()
        .to_owned();
    let text = shorten(&alert.or(summary).ok_or("without text")?);
    let place = links::build_slack_path(object).unwrap_or_default();
    let entry = Entry {
        until: until.filter(|_| !open),
        open,
        text,
        who: shorten(&who),
        link,
        place,
        edited,
        id,
        ..timestamp.to_entry()
    };
    Ok((timestamp, entry))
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

/// Returns the first member that `read` accepts among those with a name that logs use.
fn find_named<T>(
    object: &Json,
    is_wanted: impl Fn(&str) -> bool,
    read: impl Fn(&Json) -> Option<T>,
) -> Option<T> {
    object.entries().iter().filter(|(key, _)| is_wanted(key)).find_map(|(_, value)| read(value))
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
            Some((target, "")) => out.push_str(target),
            Some((target, label)) if target.starts_with('#') => out.extend(["#", label]),
            Some((_, label)) => out.push_str(label),
            None if inside.starts_with("http") || inside.starts_with("mailto:") => {
                out.push_str(inside)
            }
            None => match inside.strip_prefix(['@', '#', '!']) {
                Some(name) => {
                    out.push(if inside.starts_with('#') { '#' } else { '@' });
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
    html_escape::decode_html_entities(&out.replace("&nbsp;", " ")).into_owned()
}

/// Whether the text between angle brackets is an HTML tag that chats use for formatting.
fn is_element(inside: &str) -> bool {
    const NAMES: &[&str] = &[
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
        "tbody",
        "td",
        "th",
        "thead",
        "tr",
        "systemeventmessage",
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
        Some((id.to_owned(), name.chars().take(MAX_NAME_CHARS).collect::<String>()))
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
