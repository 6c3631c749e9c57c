//! Reads what one line says about a change: its kind, the names in it and its revision.

use evidence::query::code::is_hash;
use evidence::telemetry::normalize_service;
use log_explorer::kubernetes::{DEPLOY_PHRASES, EXIT_PHRASES};

/// They show that nothing was deployed, or that a database speaks.
const DENIALS: [&str; 10] = [
    "no",
    "not",
    "nothing",
    "will",
    "would",
    "skipped",
    "skipping",
    "dry-run",
    "transaction",
    "savepoint",
];
/// The statuses of a process that ended by itself or was asked to stop.
const CLEAN_EXITS: [&str; 3] = ["0/success", "15/term", "143/n/a"];
/// After one of these, even a hash without a letter or without a digit is a commit.
const COMMIT_NOUNS: [&str; 3] = ["commit", "sha", "revision"];

pub(super) struct Words<'a>(Vec<&'a str>);

impl<'a> Words<'a> {
    pub fn new(text: &'a str) -> Self {
        let words =
            text.split(|letter: char| !letter.is_alphanumeric() && !"-_./".contains(letter));
        Self(words.map(|word| word.trim_matches('.')).filter(|word| !word.is_empty()).collect())
    }

    pub(crate) fn announce_deploy(&self) -> bool {
        self.have_any(&DEPLOY_PHRASES) && !self.have_any(&DENIALS)
    }

    pub(crate) fn report_exit(&self) -> bool {
        self.have_any(&EXIT_PHRASES) && !self.have_any(&CLEAN_EXITS)
    }

    fn have_any(&self, phrases: &[&str]) -> bool {
        let text = format!(" {} ", self.0.join(" ").to_lowercase());
        phrases.iter().any(|phrase| text.contains(&format!(" {phrase} ")))
    }

    /// The words as names of services. A deploy tool may itself be called `deploy`.
    pub fn list_names(&self) -> impl Iterator<Item = String> {
        let names = self.0.iter().map(|word| normalize_service(word.trim_end_matches(".service")));
        names.filter(|name| !name.is_empty() && !DEPLOY_PHRASES.contains(&name.as_str()))
    }

    /// The words that are no values.
    pub(crate) fn to_wording(&self) -> String {
        self.0.iter().copied().filter(|word| !word.contains(char::is_numeric)).collect()
    }

    /// The commit, or else the version or tag. Of several, the last one is taken for the new one,
    /// unless the line calls it the old one.
    pub(crate) fn find_revision(&self) -> Option<&'a str> {
        let (mut commit, mut version) = (None, None);
        for (previous, &word) in std::iter::once(&"").chain(&self.0).zip(&self.0) {
            let previous = previous.to_lowercase();
            let is_old = matches!(&*previous, "from" | "was" | "old" | "previous" | "replacing");
            let is_named = COMMIT_NOUNS.contains(&previous.as_str());
            if is_old || previous == "id" || previous.ends_with("_id") {
                continue;
            }
            if is_hash(word) && (is_named || looks_like_commit(word)) {
                commit = Some(word);
            } else if is_version(word) {
                version = Some(word);
            }
        }
        commit.or(version)
    }
}

/// The IDs of spans, traces and images have other lengths.
fn looks_like_commit(hash: &str) -> bool {
    matches!(hash.len(), 7..=12 | 40)
        && hash.contains(char::is_numeric)
        && hash.contains(char::is_alphabetic)
}

/// Such as `1.2.0` or `mail/v1.2`. Two plain numbers may be a duration, and four an address.
fn is_version(word: &str) -> bool {
    word.split(['-', '_', '/']).any(|part| {
        let numbers: Vec<_> = part.strip_prefix('v').unwrap_or(part).split('.').collect();
        numbers.iter().all(|number| number.parse::<u32>().is_ok())
            && (numbers.len() == 3 || numbers.len() == 2 && part.starts_with('v'))
    })
}

#[cfg(test)]
mod tests {
    use super::Words;

    #[test]
    fn the_revision_is_the_new_commit_or_else_the_new_version() {
        for (text, expected) in [
            ("Deployed mail 1.5.0 (commit 1234567).", Some("1234567")),
            ("rolled out mail 4f2a91c7 -> 9b1e03aa", Some("9b1e03aa")),
            ("deploy version=1.3.0 previous=1.2.0 run_id=77ab01cd", Some("1.3.0")),
            ("mail rolled back to mail/v1.2 from mail/v1.3", Some("mail/v1.2")),
            ("deployed to 10.0.0.7 in 3.2 s, build 20260910, span 4f2a91c79b1e03aa", None),
        ] {
            assert_eq!(Words::new(text).find_revision(), expected, "{text}");
        }
    }
}
