//! Makes filters from the phrases of a pattern, which are the runs of constant words in its template.
//!
//! Each phrase is sought in the field where the source has it. That is usually the message's field,
//! but the pattern's text may also come from an attached error, or from the fields of a request.

use evidence::logs::entries::list_request_fields;
use evidence::logs::headline::find_detail;
use file_readers::logs::patterns::Pattern;
use file_readers::logs::record;
use service_types::explore::{Condition, Filter, LogLine};
use std::cmp::Reverse;

/// Keeps a request that counts many patterns short enough to record.
const MAX_PHRASE_BYTES: usize = 200;

/// The filters for a pattern's phrases, longest first. `example` is one of its lines, and
/// `message_field` is `None` if that line's message was composed from fields.
pub(super) fn list_phrase_filters(
    pattern: &Pattern,
    example: &LogLine,
    message_field: Option<&str>,
) -> Vec<Filter> {
    let mut phrases: Vec<_> = pattern.phrases.iter().filter_map(|phrase| shorten(phrase)).collect();
    phrases.sort_by_key(|phrase| Reverse(phrase.len()));
    let Some(message_field) = message_field else { return list_word_filters(&phrases, example) };
    let to_filter = |phrase: &str| {
        let field = find_cause_field(example, phrase).unwrap_or(message_field);
        Filter::new(field, Condition::Contains, phrase)
    };
    phrases.into_iter().map(to_filter).collect()
}

/// No field holds a composed message such as `GET /cart 200`, so each word is sought in the request's
/// field that has it. If the line is no request, each is sought in all fields.
fn list_word_filters(phrases: &[&str], example: &LogLine) -> Vec<Filter> {
    let words = phrases.iter().flat_map(|phrase| phrase.split(' '));
    let request_fields = list_request_fields(&example.fields);
    if request_fields.is_empty() {
        return words
            .map(|word| Filter::new(Filter::ANY_FIELD, Condition::Contains, word))
            .collect();
    }
    let to_filter = |word: &str| {
        let Some((name, value)) = request_fields.iter().find(|(_, value)| value.contains(word))
        else {
            return Some(Filter::new(find_cause_field(example, word)?, Condition::Contains, word));
        };
        // The path of another line may go on, such as with a query string.
        let is_path = word.starts_with('/');
        if *value == word
            && !is_path
            && let Some(whole_value) = record::match_field(example, name)
        {
            return Some(whole_value);
        }
        Some(Filter::new(find_source_field(example, name), Condition::Contains, word))
    };
    words.filter_map(to_filter).collect()
}

/// The pattern's longest phrase, apart from those of an attached error.
pub(super) fn find_longest_in_message<'a>(
    pattern: &'a Pattern,
    example: &LogLine,
) -> Option<&'a str> {
    let phrases = pattern.phrases.iter();
    phrases
        .filter(|phrase| find_cause_field(example, phrase).is_none())
        .filter_map(|phrase| shorten(phrase))
        .max_by_key(|phrase| phrase.len())
}

/// The field `name` itself, or the source's field in whose text it was found.
pub(super) fn find_source_field<'a>(line: &'a LogLine, name: &'a str) -> &'a str {
    record::find_carrier(line, name).map_or(name, |(carrier, _)| carrier)
}

/// The source's field of a phrase that is only in the line's attached error.
fn find_cause_field<'a>(line: &'a LogLine, phrase: &str) -> Option<&'a str> {
    let detail = find_detail(&line.message, &line.fields)?;
    if !detail.text.contains(phrase) || line.message.contains(phrase) {
        return None;
    }
    Some(find_source_field(line, detail.field))
}

/// Cuts between words, because part of a word matches nothing. `None` if the first word is too long.
fn shorten(phrase: &str) -> Option<&str> {
    if phrase.len() <= MAX_PHRASE_BYTES {
        return Some(phrase);
    }
    file_readers::input::text::truncate(phrase, MAX_PHRASE_BYTES)
        .rsplit_once(' ')
        .map(|(head, _)| head)
}
