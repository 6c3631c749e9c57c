//! Patterns with wildcards, for terms and for the names of fields and indices.

use wildmatch::WildMatchPattern;

// The matcher has no escapes, so its wildcards are two of the noncharacters that Unicode reserves
// for a program's internal use. That leaves `*` and `?` free to stand for themselves.
const ANY_TEXT: char = '\u{fdd0}';
const ANY_CHARACTER: char = '\u{fdd1}';

#[derive(Clone, Debug)]
pub struct Glob(WildMatchPattern<ANY_TEXT, ANY_CHARACTER>);

impl Glob {
    /// Reads a pattern of names, in which only `*` is special.
    pub fn of_names(pattern: &str) -> Self {
        Self(WildMatchPattern::new(&pattern.replace('*', &ANY_TEXT.to_string())))
    }

    /// Reads the pattern of a `wildcard` query, which also has `?` and escapes.
    pub(crate) fn of_terms(pattern: &str) -> Self {
        let mut letters = pattern.chars();
        let mut translated = String::new();
        while let Some(letter) = letters.next() {
            translated.push(match letter {
                '*' => ANY_TEXT,
                '?' => ANY_CHARACTER,
                '\\' => letters.next().unwrap_or('\\'),
                _ => letter,
            });
        }
        Self(WildMatchPattern::new(&translated))
    }

    pub fn exact(text: &str) -> Self {
        Self(WildMatchPattern::new(text))
    }

    pub fn prefix(text: &str) -> Self {
        Self(WildMatchPattern::new(&format!("{text}{ANY_TEXT}")))
    }

    pub(crate) fn ignore_case(self, ignores_case: bool) -> Self {
        if ignores_case {
            Self(WildMatchPattern::new_case_insensitive(&self.0.pattern()))
        } else {
            self
        }
    }

    pub fn matches(&self, text: &str) -> bool {
        self.0.matches(text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sign_is_a_wildcard_only_where_the_syntax_says_so() {
        let find = |glob: Glob| ["a*", "a?", "ab", "abc"].map(|text| glob.matches(text));
        assert_eq!(find(Glob::of_terms("a?")), [true, true, true, false]);
        assert_eq!(find(Glob::of_terms(r"a\*")), [true, false, false, false]);
        assert_eq!(find(Glob::of_names("*?")), [false, true, false, false]);
        assert_eq!(find(Glob::exact("a*")), [true, false, false, false]);
        assert_eq!(find(Glob::prefix("AB").ignore_case(true)), [false, false, true, true]);
    }
}
