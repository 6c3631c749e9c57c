//! The words by which a line about a setting is found and recognized. Each list is in lower case.

/// They call something a flag.
pub(super) const FLAG_NOUNS: &str =
    "flag flags feature features toggle toggles killswitch experiment";
/// They call something a setting.
pub(super) const SETTING_NOUNS: &str = "setting settings config configs configuration property \
    properties parameter parameters param option tunable sysctl";
/// They say that a value differs from the one before.
pub(super) const CHANGE_VERBS: &str = "changed changing updated updating modified switched toggled \
    flipped increased decreased raised lowered reduced ramped overridden overriding adjusted \
    reconfigured bumped reverted";
/// They say the same, but are too common in other lines to be searched for alone.
pub(super) const COMMON_CHANGE_VERBS: &str =
    "change changes update override reloaded saved turned rolled now";
/// They give a value that may be the same as before, as a program does when it starts.
pub(super) const ASSIGNING_VERBS: &str = "set setting enabled disabled enabling disabling";

/// Parts of the names of settings. They identify one in a line that has none of the nouns.
pub(super) const TUNING_WORDS: &str = "timeout limit max maximum min minimum ttl threshold \
    retries retry interval backoff concurrency workers threads enabled rollout sampling \
    loglevel verbosity maintenance";
/// These do so only with `size` or `capacity`, since their contents change all the time.
const SIZED_THINGS: &str = "pool batch buffer cache queue heap";
/// The last words of names whose values a program or a customer changes in ordinary operation.
pub(super) const STATE_WORDS: &str = "status state phase stage offset leader epoch generation owner \
    price balance quantity address email count id usage";
/// What a setting can apply to. Any other word before an ID names a record, such as `order 7`.
pub(super) const SCOPES: &str = "tenant env environment region zone cluster node broker controller \
    service host instance pod project namespace topic queue route pool index database version revision";
/// Whose preferences are not settings of the system.
pub(super) const PEOPLE: &str = "user users customer account profile member player subscriber";
/// They show that the line reports no change: it failed or is only planned, or something is being
/// read, sent or set up.
pub(super) const DENIALS: &str = "not no cannot can't couldn't failed failure unable invalid \
    unchanged ignored ignoring rejected denied refused skipped skipping would will should must if \
    dry-run requested evaluated evaluating evaluation checking polling watching waiting using \
    defaulting deprecated sent sending pushed published copied wrote written select where up";
/// They are neither a name nor a value.
pub(super) const FILLERS: &str = "a an the be is was were are has have been value values of for in \
    on off by at to from with and new successfully dynamic runtime remote key keys found detected";
/// They stay with the number before them.
pub(super) const UNITS: &str = "% percent ms s sec secs seconds milliseconds min minutes h hours days kb mb gb kib mib gib rps";

pub(super) fn is_in(list: &str, word: &str) -> bool {
    list.split(' ').any(|listed| listed == word)
}

pub(super) fn is_noun(word: &str) -> bool {
    is_in(FLAG_NOUNS, word) || is_in(SETTING_NOUNS, word)
}

pub(super) fn is_change_verb(word: &str) -> bool {
    is_in(CHANGE_VERBS, word) || is_in(COMMON_CHANGE_VERBS, word)
}

pub(super) fn is_verb(word: &str) -> bool {
    is_change_verb(word) || is_in(ASSIGNING_VERBS, word)
}

/// The words of any text in lower case: `db.maxPoolSize` has `db`, `max`, `pool` and `size`.
pub(super) fn split_words(text: &str) -> Vec<String> {
    let mut spaced = String::new();
    let mut previous = ' ';
    for letter in text.chars() {
        if letter.is_uppercase() && previous.is_lowercase() {
            spaced.push(' ');
        }
        spaced.push(if letter.is_alphanumeric() { letter } else { ' ' });
        previous = letter;
    }
    spaced.split_whitespace().map(str::to_lowercase).collect()
}

/// Whether a name alone shows that it is a setting: it has a word such as `timeout`, or is a key of
/// three or more parts, such as `cluster.routing.allocation`.
pub(super) fn is_name_of_setting(name: &str) -> bool {
    let words = split_words(name);
    let has = |wanted: &str| words.iter().any(|word| word == wanted);
    let is_log_level = has("level") && (has("log") || has("logging") || has("logger"));
    let is_long_key = !name.contains([' ', '/']) && name.split('.').count() >= 3;
    let is_size =
        (has("size") || has("capacity")) && words.iter().any(|word| is_in(SIZED_THINGS, word));
    is_log_level || is_size || is_long_key || words.iter().any(|word| is_in(TUNING_WORDS, word))
}

pub(super) fn is_name_of_state(name: &str) -> bool {
    let words = split_words(name);
    let is_tuned = words.iter().any(|word| matches!(word.as_str(), "max" | "min" | "retry"));
    !is_tuned && words.last().is_some_and(|word| is_in(STATE_WORDS, word))
}
