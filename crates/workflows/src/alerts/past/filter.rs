//! Selects past alerts by the words that a person typed.

use sources::alert_history::AlertLabels;

/// An alert must match every term, in any case.
pub(crate) struct Filter(Vec<Term>);

enum Term {
    /// The name of a label, or a part of any value, including the rule's name.
    Word(String),
    /// A whole label, written as `env=prod` or `env="prod"`.
    Label { name: String, value: String },
}

impl Filter {
    pub fn parse(text: &str) -> Self {
        let to_term = |word: &str| match word.split_once('=') {
            Some((name, value)) => {
                Term::Label { name: name.to_owned(), value: value.trim_matches('"').to_owned() }
            }
            None => Term::Word(word.to_owned()),
        };
        Self(text.to_lowercase().replace(',', " ").split_whitespace().map(to_term).collect())
    }

    pub fn accepts(&self, labels: &AlertLabels) -> bool {
        self.0.iter().all(|term| {
            labels
                .iter()
                .any(|(name, value)| term.matches(&name.to_lowercase(), &value.to_lowercase()))
        })
    }
}

impl Term {
    fn matches(&self, own_name: &str, own_value: &str) -> bool {
        match self {
            Self::Word(word) => own_name == word || own_value.contains(word),
            Self::Label { name, value } => own_name == name && own_value == value,
        }
    }
}
