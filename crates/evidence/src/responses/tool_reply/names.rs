//! Says what the name of a member means, in any of the usual spellings.

pub(super) use crate::formats::text_table::is_among;

/// Members that say that there is more data.
pub(super) const CUT_KEYS: &str = "hasmore hasnext hasnextpage incomplete incompleteresults \
    ispartial istruncated limitreached more nextcursor nextpage nextpagetoken nexttoken partial \
    resultstruncated truncated wastruncated";
pub(super) const ERROR_KEYS: &str = "err error errormessage errors";
pub(super) const WARNING_KEYS: &str = "error errors warning warnings";
const METADATA_KEYS: &str =
    "hints infos links meta metadata pageinfo pagination responsemetadata statistics stats";
/// Names that say only that their member is the content.
const CONTENT_KEYS: &str = "content data entries hits items lines logs logscontent output records \
    response result results rows stdout text";
/// Words in the names of members that describe a call, its scope or a page of its result.
const CALL_WORDS: &str = "cluster columns count cursor database duration elapsed end fields filter \
    from index limit message metrics namespace next offset ok page pages query region request \
    returned schema size sql start success summary time timestamp to took total";

/// Whether a text such as `retryAfter`, `retry_after` or `Polling Timeout` has one of the words.
pub(super) fn has_word(text: &str, words: &str) -> bool {
    let is_one_word = |letter: &u8, next: &u8| {
        letter.is_ascii_alphabetic() && next.is_ascii_lowercase()
            || letter.is_ascii_uppercase() && next.is_ascii_uppercase()
    };
    let mut own_words = text.as_bytes().chunk_by(is_one_word);
    own_words.any(|own| words.split(' ').any(|word| own.eq_ignore_ascii_case(word.as_bytes())))
}

pub(super) fn is_content(key: &str) -> bool {
    is_among(key, CONTENT_KEYS)
}

/// Whether a member describes the result, and so is never its data.
pub(super) fn is_about_result(key: &str) -> bool {
    [CUT_KEYS, WARNING_KEYS, METADATA_KEYS].iter().any(|names| is_among(key, names))
}

/// Whether a member is usual beside the data.
pub(super) fn is_about_call(key: &str) -> bool {
    is_about_result(key) || has_word(key, CALL_WORDS)
}
