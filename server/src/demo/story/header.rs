//! Parses the first line of an entry: a timestamp, a verb and named options.

use super::Author;
use evidence::time::{Micros, parse_timestamp};
use ledger::id::{ActorId, EvidenceId, StreamKey};
use std::str::FromStr;

/// Each option name with the words that follow it. Positional words have the empty name.
pub(super) struct Options<'a>(Vec<(&'a str, Vec<&'a str>)>);

/// Reads the first line of a script: `metrics queries prometheus-main by demo-metrics`, or
/// `coordinator by demo-coordinator`.
pub(super) fn parse_author(line: &str) -> Result<Author, String> {
    let options = Options::read(line.split_whitespace().collect(), &["queries", "by"])?;
    let name = options.word("")?;
    Ok(Author {
        actor: ActorId(options.word("by")?.to_owned()),
        stream: (name != "coordinator").then(|| StreamKey(name.to_owned())),
        source: options.words("queries").first().map(|source| (*source).to_owned()),
    })
}

/// Accepts only absolute UTC timestamps, so that a replay does not depend on the current time.
pub(super) fn parse_time(word: &str) -> Result<Micros, String> {
    let is_absolute = word.starts_with(|first: char| first.is_ascii_digit()) && word.ends_with('Z');
    let read = is_absolute.then(|| parse_timestamp(word, Micros(0)).ok()).flatten();
    read.ok_or_else(|| format!("\"{word}\" is not a timestamp; write it like 2026-09-10T13:30:00Z"))
}

impl<'a> Options<'a> {
    /// Groups words under the preceding option name.
    pub(super) fn read(words: Vec<&'a str>, names: &[&'static str]) -> Result<Self, String> {
        let mut options: Vec<(&str, Vec<&str>)> = vec![("", Vec::new())];
        for word in words {
            if names.contains(&word) {
                if options.iter().any(|(name, _)| *name == word) {
                    return Err(format!("\"{word}\" appears twice"));
                }
                options.push((word, Vec::new()));
            } else if let Some((_, words)) = options.last_mut() {
                words.push(word);
            }
        }
        Ok(Self(options))
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.0.iter().any(|(known, _)| *known == name)
    }

    /// Empty if the option is absent.
    pub(super) fn words(&self, name: &str) -> &[&'a str] {
        self.0.iter().find(|(known, _)| *known == name).map_or(&[], |(_, words)| words)
    }

    /// Fails unless the option has exactly one word.
    pub(super) fn word(&self, name: &str) -> Result<&'a str, String> {
        match self.words(name) {
            [word] => Ok(word),
            words => Err(format!(
                "one word is expected {}, there are {}",
                describe_position(name),
                words.len()
            )),
        }
    }

    /// Parses the option's single word.
    pub(super) fn value<T: FromStr>(&self, name: &str) -> Result<T, String> {
        let word = self.word(name)?;
        word.parse().map_err(|_| format!("\"{word}\" cannot be read {}", describe_position(name)))
    }

    /// Like [`Self::value`], but the option may be absent.
    pub(super) fn optional<T: FromStr>(&self, name: &str) -> Result<Option<T>, String> {
        if self.has(name) { self.value(name).map(Some) } else { Ok(None) }
    }

    pub(super) fn time(&self, name: &str) -> Result<Micros, String> {
        parse_time(self.word(name)?)
    }

    pub(super) fn evidence(&self, name: &str) -> Result<Vec<EvidenceId>, String> {
        self.ids(name)
    }

    pub(super) fn ids<T: FromStr>(&self, name: &str) -> Result<Vec<T>, String> {
        self.words(name)
            .iter()
            .map(|word| {
                word.parse().map_err(|_| format!("\"{word}\" is not an ID of the expected kind"))
            })
            .collect()
    }
}

fn describe_position(name: &str) -> String {
    if name.is_empty() { "after the verb".to_owned() } else { format!("after \"{name}\"") }
}
