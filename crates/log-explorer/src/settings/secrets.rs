//! Decides whether the values of a setting may be repeated outside its line.
//!
//! They may not if the line mentions a secret, or if either is anything but short and plain. For
//! example, `50`, `2.5 s` and `eu-west` are shown, but no URL is, since one can hold a password.

use super::words::{is_in, split_words};

/// They mark a secret even inside a word, as in `PGPASSWORD`.
const SECRET_STEMS: &str = "pass pwd secret token credential apikey accesskey private auth cert signing \
    signature cookie webhook licen jaas keystore hmac bearer encrypt";
/// They mark a secret as a whole word of a name.
const SECRET_WORDS: &str = "key keys pin pw salt seed dsn otp psk jwt code string";
/// A longer value would not fit a title, and is more likely to hold a secret.
const MAX_VALUE_CHARS: usize = 40;
/// Words and numbers in ordinary values are shorter than this, and generated secrets are longer.
const MIN_GENERATED_CHARS: usize = 16;
/// From this length, a mix of letters and digits is taken for generated, unlike `500ms` or `v2`.
const MIN_MIXED_CHARS: usize = 8;

pub(super) fn may_show(value: &str, name: &str, message: &str) -> bool {
    if is_in("true false on off enabled disabled", &value.to_lowercase()) {
        return true;
    }
    let is_plain = value.chars().all(|char| char.is_alphanumeric() || " .,_-%/*".contains(char));
    !mentions_secret(name, message)
        && is_plain
        && value.chars().count() <= MAX_VALUE_CHARS
        && !looks_generated(value)
}

pub(super) fn mentions_secret(name: &str, message: &str) -> bool {
    let text = format!("{name} {message}").to_lowercase();
    SECRET_STEMS.split(' ').any(|stem| text.contains(stem))
        || split_words(name).iter().any(|word| is_in(SECRET_WORDS, word) || word.ends_with("key"))
}

/// Whether what was read as a name may be the secret itself, as in `Password changed: swordfish`.
pub(super) fn may_be_secret(name: &str, message: &str) -> bool {
    let Some((introduction, _)) = message.split_once(name) else { return false };
    let letters = introduction.to_lowercase().replace(|char: char| !char.is_alphabetic(), "");
    let is_announced =
        introduction.trim_end_matches([' ', '"', '\'', '`', '[']).ends_with([':', '=']);
    is_announced && SECRET_STEMS.split(' ').any(|stem| letters.contains(stem))
}

fn looks_generated(value: &str) -> bool {
    value.split(|char: char| !char.is_alphanumeric()).any(|part| {
        let is_mixed = part.contains(char::is_alphabetic) && part.contains(char::is_numeric);
        part.len() >= if is_mixed { MIN_MIXED_CHARS } else { MIN_GENERATED_CHARS }
    })
}
