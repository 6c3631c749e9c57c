//! Reads a setting from named values: the fields of a line, and `key=value` in its message.
//!
//! One pair must name the setting, and another give its new value. For example, the message
//! `flag changed` with `flag=beta old=5 new=50` is read, but `flag evaluated` with `flag=beta
//! value=true` is not, because it has neither a verb of change nor an old value.

use super::line::{Assignment, Noun};
use super::tokens::Token;
use super::words::{
    DENIALS, FLAG_NOUNS, PEOPLE, is_change_verb, is_in, is_name_of_setting, is_name_of_state,
    is_noun, is_verb, split_words,
};

/// Keys are compared without case and separators, and each list is in order of preference.
pub(super) const OLD_KEYS: &str =
    "oldvalue previousvalue prevvalue oldval old previous prev before was from";
const NEW_KEYS: &str = "newvalue newval new after to currentvalue current value enabled";
/// They name a setting only if something else in the line shows that it is one.
const PLAIN_NAME_KEYS: &str = "key name";
/// Their values say what happened, as the message does.
const EVENT_KEYS: &str = "event action type eventtype eventname operation";

struct Pair<'a> {
    /// The dotted key without its last part, such as `attr` in `attr.newValue`.
    parent: &'a str,
    /// The words of that last part.
    key: Vec<String>,
    value: &'a str,
}

impl<'a> Pair<'a> {
    fn new(path: &'a str, value: &'a str) -> Self {
        let (parent, key) = path.rsplit_once('.').unwrap_or(("", path));
        Self { parent, key: split_words(key), value }
    }

    /// The noun in a key such as `flag`, `settingName` or `feature_flag.key`.
    fn find_noun(&self) -> Option<Noun> {
        let mut words = self.key.clone();
        if words.pop_if(|last| is_in(PLAIN_NAME_KEYS, last)).is_some() && words.is_empty() {
            words = split_words(self.parent);
        }
        // A plural, such as `trace_flags`, holds several things or none.
        words.last().filter(|word| !word.ends_with('s')).and_then(|word| Noun::of(word))
    }
}

pub(super) fn read(tokens: &[Token], fields: &[(String, String)]) -> Option<Assignment> {
    let mut pairs: Vec<Pair<'_>> =
        fields.iter().map(|(key, value)| Pair::new(key, value)).collect();
    let mut words = Vec::new();
    let mut rest = tokens;
    while let [first, after @ ..] = rest {
        rest = after;
        match after {
            [mark, value, later @ ..] if is_pair(first, mark, value) => {
                pairs.push(Pair::new(&first.text, &value.text));
                rest = later;
            }
            _ => words.extend(split_words(&first.word)),
        }
    }
    for pair in pairs.iter().filter(|pair| is_in(EVENT_KEYS, &pair.key.concat())) {
        words.extend(split_words(pair.value));
    }
    let has = |accepts: &dyn Fn(&str) -> bool| words.iter().any(|word| accepts(word));
    let find = |keys: &str| {
        keys.split(' ').find_map(|key| pairs.iter().find(|pair| pair.key.concat() == key))
    };
    let new = find(NEW_KEYS)?;
    let old = find(OLD_KEYS);
    let is_personal = has(&|word| is_in(PEOPLE, word)) && !has(&|word| is_in(FLAG_NOUNS, word));
    if has(&|word| is_in(DENIALS, word)) || is_personal || old.is_none() && !has(&is_verb) {
        return None;
    }
    let named = pairs.iter().find_map(|pair| Some((pair.value, pair.find_noun()?)));
    let (name, noun) = named.or_else(|| {
        // `host.name` is not the name that belongs to `new`.
        let is_name = |pair: &&Pair<'_>| {
            pair.parent == new.parent && is_in(PLAIN_NAME_KEYS, &pair.key.concat())
        };
        let name = pairs.iter().find(is_name)?.value;
        let noun = words.iter().find_map(|word| Noun::of(word));
        let is_setting = noun.is_some() || is_name_of_setting(name) && !is_name_of_state(name);
        is_setting.then_some((name, noun.unwrap_or(Noun::Setting)))
    })?;
    Some(Assignment {
        noun,
        name: name.to_owned(),
        old: old.map(|pair| pair.value.to_owned()),
        new: Some(new.value.to_owned()),
        is_change: old.is_some() || has(&is_change_verb),
    })
}

/// A colon also follows ordinary words, as in `Flag updated: beta`, so it needs a known key.
fn is_pair(key: &Token, mark: &Token, value: &Token) -> bool {
    let joined = split_words(&key.text).concat();
    let is_known = [OLD_KEYS, NEW_KEYS, PLAIN_NAME_KEYS].iter().any(|keys| is_in(keys, &joined))
        || is_noun(&joined);
    !value.is_mark && (mark.word == "=" || mark.word == ":" && is_known && !is_verb(&value.word))
}
