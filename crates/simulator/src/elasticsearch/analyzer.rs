//! The standard analyzer: the word boundaries of Unicode's annex 29, then lower case.

use std::borrow::Cow;

use unicode_segmentation::UnicodeSegmentation;

/// Splits text into terms.
pub fn analyze(text: &str) -> impl Iterator<Item = Cow<'_, str>> {
    text.unicode_words().map(|word| {
        if word.chars().any(char::is_uppercase) { word.to_lowercase().into() } else { word.into() }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The example in Elasticsearch's reference of the standard analyzer.
    #[test]
    fn a_sentence_is_split_as_documented() {
        let terms: Vec<_> =
            analyze("The 2 QUICK Brown-Foxes jumped over the lazy dog's bone.").collect();
        assert_eq!(terms.join(" "), "the 2 quick brown foxes jumped over the lazy dog's bone");
    }
}
