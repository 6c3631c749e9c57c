//! Patterns with wildcards, for terms and for the names of fields and indices.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Piece {
    Literal(char),
    AnyCharacter,
    AnyText,
}

#[derive(Clone, Debug)]
pub struct Glob {
    pieces: Vec<Piece>,
    ignores_case: bool,
}

impl Glob {
    /// Reads a pattern of names, in which only `*` is special.
    pub fn of_names(pattern: &str) -> Self {
        let read = |letter| if letter == '*' { Piece::AnyText } else { Piece::Literal(letter) };
        Self::new(pattern.chars().map(read).collect())
    }

    /// Reads the pattern of a `wildcard` query, which also has `?` and escapes.
    pub(crate) fn of_terms(pattern: &str) -> Self {
        let mut letters = pattern.chars();
        let mut pieces = Vec::new();
        while let Some(letter) = letters.next() {
            pieces.push(match letter {
                '*' => Piece::AnyText,
                '?' => Piece::AnyCharacter,
                '\\' => Piece::Literal(letters.next().unwrap_or('\\')),
                _ => Piece::Literal(letter),
            });
        }
        Self::new(pieces)
    }

    pub fn exact(text: &str) -> Self {
        Self::new(text.chars().map(Piece::Literal).collect())
    }

    pub fn prefix(text: &str) -> Self {
        Self::new(text.chars().map(Piece::Literal).chain([Piece::AnyText]).collect())
    }

    fn new(mut pieces: Vec<Piece>) -> Self {
        pieces.dedup_by(|right, left| *left == Piece::AnyText && *right == Piece::AnyText);
        Self { pieces, ignores_case: false }
    }

    /// As in Elasticsearch, only ASCII letters match in either case.
    pub(crate) fn ignore_case(self, ignores_case: bool) -> Self {
        Self { ignores_case, ..self }
    }

    pub fn matches(&self, text: &str) -> bool {
        let (mut pieces, mut letters) = (self.pieces.iter(), text.chars());
        // After a mismatch, the latest `*` takes one more character. Earlier ones need no second try.
        let mut retry = None;
        loop {
            let fits = match pieces.next() {
                Some(Piece::AnyText) => {
                    retry = Some((pieces.clone(), letters.clone()));
                    true
                }
                Some(Piece::AnyCharacter) => letters.next().is_some(),
                Some(Piece::Literal(wanted)) => letters.next().is_some_and(|letter| {
                    letter == *wanted || (self.ignores_case && letter.eq_ignore_ascii_case(wanted))
                }),
                None if letters.as_str().is_empty() => return true,
                None => false,
            };
            if !fits {
                let Some((after_star, rest)) = &mut retry else { return false };
                if rest.next().is_none() {
                    return false;
                }
                (pieces, letters) = (after_star.clone(), rest.clone());
            }
        }
    }
}
