//! Builds message links for chat exports that lack them.

use super::Entry;
use crate::formats::json::Json;

/// The channel URL of a Discord export. For direct messages, the server is 0 in exports and `@me`
/// in URLs.
pub(super) fn build_discord_url(export: &Json) -> Option<String> {
    // An ID is a 64-bit number, and every message's link repeats both.
    let find_id = |key| export.at(&[key, "id"])?.text().filter(|id| id.len() <= 20);
    let (server, channel) = (find_id("guild")?, find_id("channel")?);
    Some(format!(
        "https://discord.com/channels/{}/{channel}",
        if server == "0" { "@me" } else { server }
    ))
}

/// A Slack message's path within its channel, as in `chat.getPermalink`: `p1789046280000200`. A
/// reply includes its thread.
pub(super) fn build_slack_path(message: &Json) -> Option<String> {
    let ts = message
        .get("ts")?
        .text()
        .filter(|_| message.get("type").and_then(Json::text) == Some("message"))?;
    let (secs, micros) = ts.split_once('.')?;
    let thread = message.get("thread_ts").and_then(Json::text).filter(|thread| *thread != ts);
    Some(format!(
        "p{secs}{micros}{}",
        thread.map_or_else(String::new, |thread| format!("?thread_ts={thread}"))
    ))
}

/// Extracts `https://example.slack.com/archives/C012AB3CD` from a channel or message URL.
pub fn slack_channel(text: &str) -> Option<String> {
    let (server, rest) = text.trim().split_once("/archives/")?;
    let id = rest.split(['/', '?']).next()?;
    let is_channel = server.starts_with("https://")
        && !id.is_empty()
        && id.bytes().all(|byte| byte.is_ascii_alphanumeric());
    is_channel.then(|| format!("{server}/archives/{id}"))
}

impl Entry {
    /// The exported link, or else one built from the `channel` URL, which may be empty.
    pub fn link_in(&self, channel: &str) -> String {
        match channel.rsplit_once('/') {
            Some((_, id)) if self.link.is_empty() && !self.place.is_empty() => {
                let thread =
                    if self.place.contains('?') { format!("&cid={id}") } else { String::new() };
                format!("{channel}/{}{thread}", self.place)
            }
            _ => self.link.clone(),
        }
    }
}
