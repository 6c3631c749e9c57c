//! Reads settings from the wording of a message.
//!
//! 1. Find the values: `from A to B`, `A -> B`, `to B (was A)`, `is now B` or `= B`.
//! 2. Find the name in the words before them. Beside a noun such as `flag`, any name will do. Without
//!    one, the name itself must be that of a setting, such as `pool size`.
//! 3. A line without such values may still switch a flag, or say that something has changed.
//!
//! For example, `Raised the rate limit from 10 to 50` sets `rate limit`. `Credit limit of customer 7
//! raised from 10 to 50` sets nothing, because it is about a record.

use super::line::{Assignment, Noun};
use super::tokens::{ARROW, Token};
use super::words::{
    DENIALS, PEOPLE, SCOPES, is_change_verb, is_in, is_name_of_setting, is_name_of_state, is_noun,
    is_verb,
};

/// More words than this are a sentence, and not a name.
const MAX_NAME_WORDS: usize = 5;

/// The values that a run of tokens gives.
struct Values<'a> {
    old: Option<&'a Token>,
    new: &'a Token,
    /// How many tokens the run has.
    length: usize,
}

/// What the whole line says.
struct Sentence<'a> {
    tokens: &'a [Token],
    /// The first noun of the line, or else that of its logger.
    noun: Option<Noun>,
    has_change_verb: bool,
    has_verb: bool,
}

/// `logger_noun` is set if the name of the logger has one, as `com.shop.FeatureFlags` does.
pub(super) fn read(tokens: &[Token], logger_noun: Option<Noun>) -> Vec<Assignment> {
    let has = |accepts: &dyn Fn(&str) -> bool| tokens.iter().any(|token| accepts(&token.word));
    let has_other_verb = has(&|word| is_verb(word) && word != "setting");
    // Without another verb, `Setting a to b` has no noun.
    let is_setting_a_verb = !has_other_verb && has(&|word| word == "to");
    let nouns = tokens.iter().filter(|token| !is_setting_a_verb || token.word != "setting");
    let noun = nouns.filter_map(|token| Noun::of(&token.word)).min();
    let has_change_verb = has(&is_change_verb);
    let sentence = Sentence {
        tokens,
        noun: if has_change_verb { noun.or(logger_noun) } else { noun },
        has_change_verb,
        has_verb: has(&is_verb),
    };
    if sentence.is_denied() || sentence.is_about_record() {
        return Vec::new();
    }
    let assignments = sentence.read_assignments();
    if assignments.is_empty() {
        return sentence
            .read_switch()
            .or_else(|| sentence.read_notice())
            .into_iter()
            .collect::<Vec<_>>();
    }
    assignments
}

impl Sentence<'_> {
    /// A word such as `no` denies nothing where it is a value.
    fn is_denied(&self) -> bool {
        let mut previous = "";
        self.tokens.iter().any(|token| {
            let is_value = matches!(previous, "from" | "to" | "=" | ARROW);
            previous = &token.word;
            !is_value && is_in(DENIALS, &token.word)
        })
    }

    /// Whether it begins like `Order 7`, or has a phrase like `for order 7`.
    fn is_about_record(&self) -> bool {
        // A person who changes a flag is an operator.
        let is_by_operator = self.noun == Some(Noun::Flag)
            && self.tokens.first().is_some_and(|first| first.word == "user");
        let mut phrases = (0..self.tokens.len()).filter_map(|start| self.tokens.get(start..));
        names_record(self.tokens) && !is_by_operator
            || phrases.any(|phrase| match phrase {
                [first, rest @ ..] if is_in("for of on", &first.word) => names_record(rest),
                _ => false,
            })
    }

    /// A line may list several, each with its name after the values of the one before.
    fn read_assignments(&self) -> Vec<Assignment> {
        let mut assignments = Vec::new();
        let mut head_start = 0;
        let mut position = 0;
        while let Some(rest) = self.tokens.get(position..).filter(|rest| !rest.is_empty()) {
            let head = self.tokens.get(head_start..position).unwrap_or_default();
            let found = self.read_values(rest).and_then(|values| {
                Some((self.assign(head, &values, !assignments.is_empty())?, values.length))
            });
            match found {
                Some((assignment, length)) => {
                    assignments.push(assignment);
                    position += length;
                    head_start = position;
                }
                None => position += 1,
            }
        }
        assignments
    }

    /// The values at the start of `tokens`.
    fn read_values<'t>(&self, tokens: &'t [Token]) -> Option<Values<'t>> {
        let may_compare = self.has_verb || self.noun.is_some();
        let values = match tokens {
            [from, old, to, new, ..] if from.word == "from" && is_in("to ->", &to.word) => {
                Values { old: Some(old), new, length: 4 }
            }
            [old, arrow, new, ..] if arrow.word == ARROW => {
                Values { old: Some(old), new, length: 3 }
            }
            [to, new, rest @ ..] if self.has_verb && is_in("to now", &to.word) => {
                Values { old: find_former(rest), new, length: 2 }
            }
            [equals, new, rest @ ..] if equals.word == "=" && self.has_change_verb => {
                self.noun?;
                Values { old: find_former(rest), new, length: 2 }
            }
            [equals, new, ..] if equals.word == "=" && self.tokens.first()?.word == "set" => {
                Values { old: None, new, length: 2 }
            }
            [colon, new, rest @ ..]
                if colon.word == ":" && self.noun.is_some() && rest.first()?.word == "(" =>
            {
                Values { old: Some(find_former(rest)?), new, length: 2 }
            }
            _ => return None,
        };
        let is_value = |token: &Token| !token.is_mark && !is_in("a an the be", &token.word);
        (may_compare && is_value(values.new) && values.old.is_none_or(is_value)).then_some(values)
    }

    /// `head` has the tokens before the values. `is_listed` says that they follow other values.
    fn assign(&self, head: &[Token], values: &Values<'_>, is_listed: bool) -> Option<Assignment> {
        let last_word = head.iter().rfind(|token| !token.is_mark);
        let follows_noun = last_word.map_or(is_listed, |token| is_noun(&token.word));
        let (name, old) = match values.old {
            // In `new configuration: retention.ms -> 60000`, the arrow leads from a name to its value.
            Some(key) if values.length == 3 && key.is_key() && follows_noun => {
                (key.text.clone(), None)
            }
            // What follows the first values is often their circumstances, as in `by=alice`.
            _ if is_listed && (values.old.is_none() || !last_word?.is_content()) => return None,
            old => (self.find_name(head)?, old),
        };
        Some(Assignment {
            noun: self.noun.unwrap_or(Noun::Setting),
            name,
            old: old.map(|token| token.text.clone()),
            new: Some(values.new.text.clone()),
            is_change: old.is_some() || self.has_change_verb,
        })
    }

    fn find_name(&self, head: &[Token]) -> Option<String> {
        let name = match self.noun {
            Some(_) => find_after_noun(head, Token::is_key)
                .or_else(|| find_key(head))
                .map(|token| token.text.clone())
                .or_else(|| find_phrase(head))?,
            None => {
                let key = find_key(head).map(|token| token.text.clone());
                let phrase = find_phrase(head);
                // In `log level of com.shop.db`, the key alone would not say what was set.
                let is_scoped = phrase
                    .as_ref()
                    .is_some_and(|text| text.contains(" of ") || text.contains(" for "));
                let names = if is_scoped { [phrase, key] } else { [key, phrase] };
                names.into_iter().flatten().find(|name| is_name_of_setting(name))?
            }
        };
        // A flag may have any name, such as `show-price`.
        let is_flag_key = self.noun == Some(Noun::Flag) && !name.contains(' ');
        (is_flag_key || !is_name_of_state(&name)).then_some(name)
    }

    /// Such as `Feature beta was turned off` and `Disabled flag beta`.
    fn read_switch(&self) -> Option<Assignment> {
        let is_turned =
            self.tokens.iter().any(|token| is_in("turned toggled switched", &token.word));
        let new = self.tokens.iter().find_map(|token| match token.word.as_str() {
            "enabled" | "enabling" => Some("on"),
            "disabled" | "disabling" => Some("off"),
            state @ ("on" | "off") if is_turned => Some(state),
            _ => None,
        })?;
        // `Feature beta is enabled` states what holds, and is often logged for each request.
        if !self.has_change_verb && self.tokens.iter().any(|token| is_in("is are =", &token.word)) {
            return None;
        }
        let name = find_after_noun(self.tokens, Token::is_key)
            .or_else(|| find_after_noun(self.tokens, Token::is_content))?;
        Some(Assignment {
            noun: self.noun?,
            name: name.text.clone(),
            old: None,
            new: Some(new.to_owned()),
            is_change: self.has_change_verb,
        })
    }

    /// Such as `Flag new-menu updated`, `Refresh keys changed: [a.b]` and `Proxy settings saved`.
    fn read_notice(&self) -> Option<Assignment> {
        let position = self
            .tokens
            .iter()
            .position(|token| is_in("changed updated modified saved", &token.word))?;
        let (head, tail) = self.tokens.split_at_checked(position)?;
        let last_word = head.last().map_or("", |token| token.word.as_str());
        let listed = match tail {
            [_, colon, keys] if colon.word == ":" && keys.is_content() => Some(keys),
            _ => None,
        };
        let is_person = |token: &Token| is_in(PEOPLE, &token.word);
        let (noun, name) = if let Some(key) = find_after_noun(self.tokens, Token::is_key) {
            (self.noun?, key.text.clone())
        } else if let Some(keys) = listed.filter(|_| is_noun(last_word) || last_word == "keys") {
            (self.noun.or(keys.text.contains('.').then_some(Noun::Setting))?, keys.text.clone())
        } else if is_noun(last_word)
            && head.len() <= MAX_NAME_WORDS
            && head.iter().all(|token| token.text.chars().all(char::is_alphabetic))
            && !self.tokens.iter().any(is_person)
        {
            (Noun::Unnamed, join(self.tokens.get(..=position)?))
        } else {
            return None;
        };
        Some(Assignment { noun, name, old: None, new: None, is_change: true })
    }
}

/// Whether the tokens begin like `order 7` or `order=7`. In `timeout 5 -> 9`, the number is a value.
fn names_record(tokens: &[Token]) -> bool {
    let mut words = tokens.iter().filter(|token| !is_in("= :", &token.word));
    let (Some(kind), Some(id)) = (words.next(), words.next()) else { return false };
    let is_kind = kind.is_content() && !kind.is_key() && !is_in(SCOPES, &kind.word);
    is_kind && id.is_id() && words.next().is_none_or(|next| next.word != ARROW)
}

/// The value in `(was 5)`, `, previously 5` or `from 5` at the start of `tokens`.
fn find_former(tokens: &[Token]) -> Option<&Token> {
    let mut words = tokens.iter().filter(|token| !token.is_mark && token.word != "value");
    let first = words.next()?;
    if is_in("was previously previous old from", &first.word) { words.next() } else { None }
}

/// The first token that follows a noun, apart from marks and a verb, if `accepts` takes it.
fn find_after_noun(tokens: &[Token], accepts: fn(&Token) -> bool) -> Option<&Token> {
    let mut follows_noun = false;
    for token in tokens {
        if follows_noun && accepts(token) {
            return Some(token);
        }
        let is_skipped = token.is_mark || is_verb(&token.word) || is_in("key value", &token.word);
        follows_noun = is_noun(&token.word) || follows_noun && is_skipped;
    }
    None
}

/// The last key that is not who made the change or where, as in `by deploy-bot`.
fn find_key(head: &[Token]) -> Option<&Token> {
    let mut previous = "";
    let mut found = None;
    for token in head {
        if token.is_key() && !is_in("by in on at", previous) && !is_in(SCOPES, previous) {
            found = Some(token);
        }
        previous = &token.word;
    }
    found
}

/// The last run of plain words, with what they apply to: `log level for com.shop`.
fn find_phrase(head: &[Token]) -> Option<String> {
    let end = head.iter().position(|token| token.word == "by").unwrap_or(head.len());
    let is_part = |token: &Token| token.is_content() || is_in("for of", &token.word);
    let mut runs = head.get(..end)?.rsplit(|token| !is_part(token));
    let mut run = runs.find(|run| run.iter().any(Token::is_content))?;
    while let [first, rest @ ..] = run
        && !first.is_content()
    {
        run = rest;
    }
    while let [rest @ .., last] = run
        && !last.is_content()
    {
        run = rest;
    }
    (run.len() <= MAX_NAME_WORDS).then(|| join(run))
}

fn join(tokens: &[Token]) -> String {
    tokens.iter().map(|token| token.text.as_str()).collect::<Vec<_>>().join(" ")
}
