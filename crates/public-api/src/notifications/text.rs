//! Makes text fit for the chat: masked, escaped and short enough, in that order.
//!
//! A secret is recognized by what surrounds it, such as `<password>`, which each later step can destroy.

use evidence::secrets::mask;
use ledger::text::one_line;

/// Discord refuses a longer message. It is measured in UTF-16 units, which are never fewer than the
/// characters.
const MAX_MESSAGE_LENGTH: usize = 2_000;
/// Escaping can make a title five times as long, and the news must still have room.
const MAX_TITLE_LENGTH: usize = 500;
const SHORTENED: &str = "… (shortened)";

/// One line of somebody's Markdown, of about `max_chars` at most.
pub(super) fn quote(markdown: &str, max_chars: usize) -> String {
    // Removing the markup can hide a secret's name, or reveal it, as in `**token**: …`.
    let line = mask(&one_line(&mask(markdown), usize::MAX)).into_owned();
    match line.char_indices().nth(max_chars) {
        Some((end, _)) => format!("{}…", cut_at_word(&line, end)),
        None => line,
    }
}

/// A link to the incident, followed by the news.
pub(super) fn write_message(url: &str, title: &str, news: &str) -> String {
    // Mattermost shows no link whose text has a vertical bar.
    let title = escape_within(&mask(title), MAX_TITLE_LENGTH).replace('|', "¦");
    let link = format!("<{url}|{title}>: ");
    let room = MAX_MESSAGE_LENGTH.saturating_sub(measure(&link));
    link + &escape_within(mask(news).trim_end(), room)
}

fn measure(text: &str) -> usize {
    text.encode_utf16().count()
}

/// Cuts the text before it is escaped, so that no entity is split.
fn escape_within(text: &str, max_length: usize) -> String {
    let whole = escape(text);
    if measure(&whole) <= max_length {
        return whole;
    }
    let write = |end: usize| escape(cut_at_word(text, end)) + SHORTENED;
    let ends: Vec<_> = text.char_indices().map(|(end, _)| end).take(max_length).collect();
    let fitting = ends.partition_point(|end| measure(&write(*end)) <= max_length);
    write(ends.get(fitting.saturating_sub(1)).copied().unwrap_or_default())
}

/// The text before the byte `end`, without a last word that goes on, because part of a number would
/// mislead. A word that takes half of that text is split.
fn cut_at_word(text: &str, end: usize) -> &str {
    let (kept, rest) = text.split_at(end);
    let is_in_word = !rest.starts_with(char::is_whitespace);
    let space = kept.rfind(char::is_whitespace).filter(|space| is_in_word && *space > end / 2);
    kept.split_at(space.unwrap_or(end)).0.trim_end()
}

/// Keeps user text from becoming a link or a mention: `<!channel>` in Slack, or `@channel` in
/// Mattermost, which a zero-width space breaks. Email addresses stay intact.
fn escape(text: &str) -> String {
    let mut escaped = String::new();
    for letter in html_escape::encode_text(text).chars() {
        let is_mention =
            letter == '@' && !escaped.ends_with(|last: char| last.is_ascii_alphanumeric());
        escaped.push(letter);
        escaped.extend(is_mention.then_some('\u{200b}'));
    }
    escaped
}
