//! Whom a number is about: the service, broker or host that a sentence names, and that a value has.
//!
//! A value's subjects come from its labels. A sentence's are the names that the evidence knows, and
//! those that its wording marks. For each kind, the clause closest to the number decides.
//!
//! For example, in `Broker 3 restarted, and broker 22 led 864 partitions`, the number is about
//! broker 22. So a value with `broker="3"` does not confirm it, whereas one without a broker may.

use claims::names::is_in_token;
use claims::words::strip_domain;
use evidence::telemetry::{MACHINE_NOUNS, SUBJECT_NOUNS, find_subject_noun};
use std::collections::BTreeSet;

/// Before these, a word is usually a name, as in `the payments service`.
const NAMED_KINDS: [&str; 4] = ["app", "database", "service", "topic"];
/// These describe a service or the like instead of naming it, as in `the slow service`.
const ADJECTIVES: [&str; 14] = [
    "average", "entire", "failing", "first", "last", "main", "new", "old", "one", "only", "same",
    "slow", "whole", "worst",
];
/// These end like `affected` or `slowest`, but are nouns, as in `the ingest service`.
const NOUN_ENDINGS: [&str; 6] = ["digest", "feed", "guest", "ingest", "manifest", "request"];
/// A clause with one of these is not about the subject of an earlier one. Like the [`ADJECTIVES`],
/// they are never names: `the other service`.
const OTHERS: [&str; 10] =
    ["all", "another", "each", "elsewhere", "every", "next", "other", "others", "overall", "rest"];
/// A longer value is a text, which no sentence uses as a name.
const MAX_NAME_BYTES: usize = 100;

#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Subject {
    /// One of the [`SUBJECT_NOUNS`].
    pub kind: &'static str,
    /// One token, in lower case.
    pub name: Box<str>,
}

/// A subject that a sentence names.
pub(super) struct Mention {
    pub subject: Subject,
    /// Whether the evidence has this very name. Otherwise it may be part of a longer one.
    is_known: bool,
}

impl Subject {
    /// A port is not part of the name, and neither is the domain of a machine.
    pub(crate) fn of_label(key: &str, value: &str) -> Option<Self> {
        let kind = find_subject_noun(key)?;
        let name = value.split(':').next()?.trim_end_matches('.');
        let name = if MACHINE_NOUNS.contains(&kind) { strip_domain(name) } else { name };
        let is_token = (1..=MAX_NAME_BYTES).contains(&name.len()) && name.chars().all(is_in_token);
        if is_token { Some(Self { kind, name: name.to_lowercase().into() }) } else { None }
    }

    /// The subjects of pairs such as `pod="web-1"` and `"service": "cart"` in a query or a line.
    pub fn find_labels(text: &str) -> impl Iterator<Item = Self> {
        memchr::memchr2_iter(b'=', b':', text.as_bytes()).filter_map(|at| {
            let before = text.get(..at)?;
            // Most colons are in times and addresses, and no label of a subject ends with a digit.
            if before.ends_with(|letter: char| letter.is_ascii_digit()) {
                return None;
            }
            let after = text.get(at + 1..)?;
            let key = before.trim_end_matches('"').rsplit(|letter| !is_in_token(letter)).next()?;
            let value = after.trim_start_matches([' ', '"']);
            // A `*` is kept so that `of_label` rejects `web-*` instead of reading the name `web-`.
            let value = value.split(|letter| !is_in_token(letter) && letter != '*').next()?;
            Self::of_label(key, value)
        })
    }

    /// Whether a clause names it. A name that is a bare number needs its kind too, as in
    /// `brokers 1 and 2`. `names` has the clause's tokens with and without their domains.
    fn is_named_in(&self, tokens: &[&str], names: &BTreeSet<&str>) -> bool {
        let is_kind = |token: &&str| token.trim_end_matches('s') == self.kind;
        names.contains(&*self.name) && (!is_numeral(&self.name) || tokens.iter().any(is_kind))
    }
}

impl Mention {
    /// Whether it may mean `other`. Only names are compared, so the kinds must be the same.
    pub fn matches(&self, other: &Subject) -> bool {
        let name = &*self.subject.name;
        if self.is_known {
            *other.name == *name
        } else if is_numeral(name) {
            other.name.split(|letter: char| !letter.is_ascii_digit()).any(|part| part == name)
        } else {
            has_part(&other.name, name)
        }
    }
}

/// Whether `name` contains `part` without going on with its number. `web-1` is a part of
/// `shop-web-1`, but not of `web-12`.
fn has_part(name: &str, part: &str) -> bool {
    let is_digit = |letter: char| letter.is_ascii_digit();
    name.match_indices(part).any(|(start, _)| {
        let rest = name.get(start + part.len()..).unwrap_or_default();
        !(part.ends_with(is_digit) && rest.starts_with(is_digit))
    })
}

/// For each kind, the subjects in the first of the `clauses` that names one. They are in lower case,
/// with the one closest to the number first.
pub(super) fn list_mentions<'a>(
    clauses: &[String],
    known: &(impl Iterator<Item = &'a Subject> + Clone),
) -> Vec<Mention> {
    let mut mentions: Vec<Mention> = Vec::new();
    for clause in clauses {
        let tokens =
            clause.split(|letter| !is_in_token(letter)).map(|token| token.trim_end_matches('.'));
        let tokens: Vec<&str> = tokens.filter(|token| !token.is_empty()).collect();
        let settled_kinds: Vec<&str> =
            mentions.iter().map(|mention| mention.subject.kind).collect();
        let names: BTreeSet<&str> =
            tokens.iter().flat_map(|&token| [token, strip_domain(token)]).collect();
        let named = known.clone().filter(|subject| subject.is_named_in(&tokens, &names));
        let named = named.map(|subject| Mention { subject: subject.clone(), is_known: true });
        let marked = list_stated(&tokens).chain(list_renumbered(&tokens, known.clone()));
        for mention in named.chain(marked.map(|subject| Mention { subject, is_known: false })) {
            let is_new = mentions.iter().all(|earlier| earlier.subject != mention.subject);
            if is_new && !settled_kinds.contains(&mention.subject.kind) {
                mentions.push(mention);
            }
        }
        if tokens.iter().any(|token| OTHERS.contains(token)) {
            break;
        }
    }
    mentions
}

/// The subjects that the wording itself marks, as in `broker 7`, `pod web-c` and
/// `the cart service`.
fn list_stated(tokens: &[&str]) -> impl Iterator<Item = Subject> {
    let after_kind = tokens.windows(2).filter_map(|pair| match *pair {
        [kind, name]
            if SUBJECT_NOUNS.contains(&kind) && (is_numeral(name) || name.contains('-')) =>
        {
            Subject::of_label(kind, name)
        }
        _ => None,
    });
    let before_kind = tokens.windows(3).filter_map(|triple| match *triple {
        ["the", name, kind] if NAMED_KINDS.contains(&kind) && !is_adjective(name) => {
            Subject::of_label(kind, name)
        }
        _ => None,
    });
    after_kind.chain(before_kind)
}

/// The tokens that differ from a known subject only in their number, as `web-3` does from `web-1`.
fn list_renumbered<'a>(tokens: &[&str], known: impl Iterator<Item = &'a Subject>) -> Vec<Subject> {
    /// `web-` for `web-3`. A single letter, as in the ID `E-3`, is no stem.
    fn find_stem(name: &str) -> Option<&str> {
        let stem = name.trim_end_matches(|letter: char| letter.is_ascii_digit());
        let is_numbered = stem.len() < name.len() && stem.ends_with('-');
        if is_numbered && stem.len() > "x-".len() { Some(stem) } else { None }
    }
    let numbered: Vec<&str> =
        tokens.iter().copied().filter(|token| find_stem(token).is_some()).collect();
    let mut found: Vec<Subject> = Vec::new();
    for sibling in known {
        for token in numbered.iter().filter(|token| find_stem(token) == find_stem(&sibling.name)) {
            let subject = Subject { kind: sibling.kind, name: (*token).into() };
            if !found.contains(&subject) {
                found.push(subject);
            }
        }
    }
    found
}

fn is_adjective(word: &str) -> bool {
    let has_adjective_ending = word.ends_with("ed") || word.ends_with("est");
    let is_noun = NOUN_ENDINGS.iter().any(|ending| word.ends_with(ending));
    ADJECTIVES.contains(&word) || OTHERS.contains(&word) || (has_adjective_ending && !is_noun)
}

fn is_numeral(token: &str) -> bool {
    token.bytes().all(|byte| byte.is_ascii_digit())
}
