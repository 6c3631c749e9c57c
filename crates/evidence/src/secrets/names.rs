//! Tells from its name whether a value is a secret.

/// A name ends in one of these, even without a separator, as in `PGPASSWORD`.
const ENDINGS: [&str; 13] = [
    "password",
    "passwd",
    "passphrase",
    "secret",
    "token",
    "apikey",
    "accesskey",
    "secretkey",
    "privatekey",
    "credential",
    "credentials",
    "authorization",
    "cookie",
];
/// These are the last word of a secret's name only after another word: `DB_PASS`, but not `bypass`
/// or the shell's `PWD`.
const LAST_WORDS: [&str; 3] = ["pass", "pwd", "key"];
/// After one of these words, `key` means an identifier of data and not a credential.
const DATA_KEYS: [&str; 17] = [
    "cache",
    "dedup",
    "duplicate",
    "flag",
    "foreign",
    "group",
    "idempotency",
    "lock",
    "message",
    "object",
    "partition",
    "primary",
    "public",
    "record",
    "routing",
    "sort",
    "topology",
];
/// A longer text is a sentence or data, and not a name.
const MAX_NAME_BYTES: usize = 200;

/// Only the end of the name counts, so `token_expiry` and `secretName` are not secrets.
pub fn is_secret_name(name: &str) -> bool {
    if name.len() > MAX_NAME_BYTES || name.contains(char::is_whitespace) {
        return false;
    }
    let (before, last) = split_last_word(name);
    let qualifier = split_last_word(before).1;
    let is_among =
        |words: &[&str], word: &str| words.iter().any(|one| one.eq_ignore_ascii_case(word));
    let has_ending = |ending: &&str| {
        let end = last.len().checked_sub(ending.len()).and_then(|start| last.get(start..));
        end.is_some_and(|end| end.eq_ignore_ascii_case(ending))
    };
    ENDINGS.iter().any(has_ending)
        || (is_among(&LAST_WORDS, last)
            && !qualifier.is_empty()
            && !is_among(&DATA_KEYS, qualifier))
}

/// This name is a password in a connection string, and the current folder in a shell.
pub(super) fn is_pwd(name: &str) -> bool {
    name.trim_start_matches('-').eq_ignore_ascii_case("pwd")
}

/// Splits `db.api_key` and `dbApiKey` alike before their last word.
fn split_last_word(name: &str) -> (&str, &str) {
    let name = name.trim_end_matches(|letter: char| !letter.is_ascii_alphanumeric());
    let mut start = name.len();
    let mut follows_capital = false;
    for (position, letter) in name.char_indices().rev() {
        if !letter.is_ascii_alphanumeric() || (follows_capital && letter.is_ascii_lowercase()) {
            break;
        }
        follows_capital = letter.is_ascii_uppercase();
        start = position;
    }
    name.split_at(start)
}
