//! Tells the lasting words of an annotation from the values that its template filled in.
//!
//! An alert carries only the rendered text, so a number counts as a passing value unless something
//! shows that it is fixed. A wrong guess costs little: the title then has the alert's name.

/// A number after one of these is the rule's limit or range, as in `above 5%`.
const WORDS_BEFORE_CONSTANTS: [&str; 16] = [
    ">",
    "<",
    "above",
    "below",
    "exceeded",
    "exceeding",
    "exceeds",
    "last",
    "least",
    "most",
    "next",
    "over",
    "past",
    "than",
    "under",
    "within",
];
/// Three digits after one of these are a status code, as in `answers 504`.
const WORDS_BEFORE_CODES: [&str; 5] = ["answers", "code", "http", "returns", "status"];
/// Nobody writes a limit with more decimals than in `99.95`.
const MAX_CONSTANT_DECIMALS: usize = 2;
/// A number with one of these endings is a name, as `5xx` and `99th` are.
const NAME_ENDINGS: [&str; 5] = ["xx", "th", "st", "nd", "rd"];
/// Where the common collections of rules begin to dump `$value` and `$labels`.
const DUMP_HEADINGS: [&str; 4] = ["VALUE =", "VALUE:", "LABELS =", "LABELS:"];
/// How Go prints labels, how Grafana prints its values, and what a failed template leaves.
const RAW_MARKS: [&str; 6] =
    ["map[", "[ var='", "<no value>", "[no value]", "%!", "<error expanding template"];

/// The annotation without its dumps of values and labels. It may be empty.
pub fn remove_raw_values(annotation: &str) -> String {
    let mut lines = Vec::new();
    for line in annotation.lines() {
        let dump = DUMP_HEADINGS.iter().filter_map(|heading| line.find(heading)).min();
        // In YAML without double quotes, the `\n` before a dump stays as it was typed.
        let kept = dump.and_then(|start| line.get(..start)).map_or(line, |before| {
            before.trim_end().trim_end_matches("\\n").trim_end_matches([' ', ',', '('])
        });
        let was_only_dump = dump.is_some() && kept.is_empty();
        if !was_only_dump && !RAW_MARKS.iter().any(|mark| kept.contains(mark)) {
            lines.push(kept);
        }
    }
    lines.join("\n").trim().to_owned()
}

/// Whether the text has a number that may differ at the rule's next evaluation. Numbers that come
/// from `labels` are fixed.
pub(super) fn has_passing_value(text: &str, labels: &[(String, String)]) -> bool {
    let is_from_label =
        |word: &str| labels.iter().any(|(_, value)| split_words(value).any(|own| own == word));
    let mut previous = "";
    for word in split_words(text) {
        if let Some(number) = find_number(word) {
            let decimals = number.split_once('.').map_or(0, |(_, decimals)| decimals.len());
            let follows = |all: &[&str]| all.iter().any(|one| one.eq_ignore_ascii_case(previous));
            let is_constant = decimals <= MAX_CONSTANT_DECIMALS && follows(&WORDS_BEFORE_CONSTANTS);
            let is_code = word.len() == 3
                && word.bytes().all(|byte| byte.is_ascii_digit())
                && follows(&WORDS_BEFORE_CODES);
            if !is_constant && !is_code && !is_from_label(word) {
                return true;
            }
        }
        previous = word;
    }
    false
}

/// Whether the text has `value` as a whole word, in any case.
pub(super) fn mentions(text: &str, value: &str) -> bool {
    let (text, value) = (text.to_lowercase(), value.to_lowercase());
    let continues_name = |letter: char| letter.is_alphanumeric() || matches!(letter, '-' | '_');
    text.match_indices(&value).any(|(start, found)| {
        let (before, rest) = text.split_at(start);
        let after = rest.strip_prefix(found).unwrap_or_default();
        !before.ends_with(continues_name) && !after.starts_with(continues_name)
    })
}

fn split_words(text: &str) -> impl Iterator<Item = &str> {
    let separates = |letter: char| letter.is_whitespace() || "()[]{}=:;/\"'`*".contains(letter);
    let words = text.split(separates).map(|word| word.trim_end_matches(['.', ',', '!', '?']));
    words.filter(|word| !word.is_empty())
}

/// The number that a word starts with, as `1.5` of `1.5GiB`. An address or a version is none.
fn find_number(word: &str) -> Option<&str> {
    let unsigned = word.trim_start_matches(['+', '-', '~', '$']);
    if matches!(unsigned.trim_end_matches('%'), "NaN" | "Inf") {
        return Some(unsigned);
    }
    let end = unsigned.find(|letter: char| !letter.is_ascii_digit() && !".,".contains(letter));
    let (number, ending) = unsigned.split_at(end.unwrap_or(unsigned.len()));
    let is_name = ending.starts_with('-')
        || NAME_ENDINGS.iter().any(|known| known.eq_ignore_ascii_case(ending));
    (!is_name && number.replace(',', "").parse::<f64>().is_ok()).then_some(number)
}
