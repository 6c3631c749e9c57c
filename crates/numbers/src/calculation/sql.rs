//! Splits SQL into tokens, to see how it uses columns and to make it compare times correctly.
//!
//! There is no syntax tree. From each mention of a column, [`Sql::list_uses`] widens outwards through
//! parentheses and functions that keep the value, and looks at the operators on both sides.
//!
//! For example, in `SELECT max(p99) AS worst FROM E_1 ORDER BY worst * 2`, `max` orders `p99`. The
//! search goes on with its alias `worst`, which is used in arithmetic and to order the rows.

use super::times;
use std::collections::{HashMap, HashSet};
use std::ops::Range;

const COLLATE: &str = " COLLATE [time]";
/// Where one begins with another, the longer comes first.
const LONG_OPERATORS: [&str; 9] = ["->>", "->", "||", "<=", ">=", "<>", "!=", "==", "<<"];
const ORDERINGS: [&str; 5] = ["<", "<=", ">", ">=", "between"];
const EQUALITIES: [&str; 5] = ["=", "==", "!=", "<>", "is"];
const OPERATORS: [&str; 5] = ["+", "-", "*", "/", "%"];
const ARITHMETIC_FUNCTIONS: [&str; 5] = ["abs", "avg", "round", "sum", "total"];
/// These return a value of the same kind as their first argument.
const SELECTING_FUNCTIONS: [&str; 10] = [
    "coalesce",
    "datetime",
    "first_value",
    "ifnull",
    "lag",
    "last_value",
    "lead",
    "max",
    "min",
    "time_bucket",
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// A keyword, a name without quotes, or punctuation.
    Plain,
    QuotedName,
    Text,
    Number,
}

#[derive(Debug)]
pub(super) struct Token {
    pub kind: Kind,
    /// Without quotes. In lower case, unless it is text.
    pub value: String,
    /// In bytes of the SQL.
    end: usize,
    /// For an opening parenthesis, the index of the closing one.
    closer: Option<usize>,
    is_in_order_by: bool,
}

/// What SQL does with the values of a column.
#[derive(Clone, Copy, Debug)]
pub(super) enum Use<'a> {
    Arithmetic,
    Order,
    /// With the token on the other side.
    Comparison(&'a Token),
}

pub(super) struct Sql<'a> {
    text: &'a str,
    pub tokens: Vec<Token>,
    /// The indexes of the tokens that may be each name.
    names: HashMap<String, Vec<usize>>,
}

impl<'a> Sql<'a> {
    /// Accepts any text, since SQLite reports the errors.
    pub fn parse(text: &'a str) -> Self {
        let mut tokens: Vec<Token> = Vec::new();
        let mut names: HashMap<String, Vec<usize>> = HashMap::new();
        let mut open_parentheses = Vec::new();
        let mut is_in_order_by = false;
        let mut rest = text;
        while let Some((kind, value, after)) = split_token(skip_comments(rest)) {
            let index = tokens.len();
            let end = text.len() - after.len();
            tokens.push(Token { kind, value: value.clone(), end, closer: None, is_in_order_by });
            match (kind, value.as_str()) {
                (Kind::Plain, "(") => {
                    open_parentheses.push(index);
                    is_in_order_by = false;
                }
                (Kind::Plain, ")") => {
                    if let Some(opener) =
                        open_parentheses.pop().and_then(|index| tokens.get_mut(index))
                    {
                        opener.closer = Some(index);
                        is_in_order_by = opener.is_in_order_by;
                    }
                }
                (Kind::Plain, "order") => is_in_order_by = true,
                (Kind::Plain, "limit") => is_in_order_by = false,
                (Kind::Plain | Kind::QuotedName, _) => names.entry(value).or_default().push(index),
                (Kind::Text | Kind::Number, _) => {}
            }
            rest = after;
        }
        Self { text, tokens, names }
    }

    /// The keyword or punctuation at a distance from a token; empty for anything else.
    pub fn word(&self, index: usize, distance: isize) -> &str {
        self.token(index, distance)
            .filter(|token| token.kind == Kind::Plain)
            .map_or("", |token| &token.value)
    }

    fn token(&self, index: usize, distance: isize) -> Option<&Token> {
        self.tokens.get(index.checked_add_signed(distance)?)
    }

    /// `name` is in lower case.
    pub fn find(&self, name: &str) -> &[usize] {
        self.names.get(name).map_or(&[], Vec::as_slice)
    }

    pub(crate) fn selects_all_columns(&self) -> bool {
        let is_all =
            |&index: &usize| matches!(self.word(index, -1), "select" | "distinct" | "," | ".");
        self.find("*").iter().any(is_all)
    }

    pub(crate) fn orders_by_position(&self) -> bool {
        self.tokens.iter().any(|token| token.is_in_order_by && token.kind == Kind::Number)
    }

    /// Where the name is that of a column.
    pub(crate) fn find_column(&self, name: &str) -> Vec<usize> {
        let is_column = |&index: &usize| {
            self.word(index, -1) != "as" && !matches!(self.word(index, 1), "." | "(")
        };
        self.find(name).iter().copied().filter(is_column).collect()
    }

    /// Follows the columns or calls at these indexes through aliases and functions such as `max`.
    pub fn list_uses(&self, mut pending: Vec<usize>) -> Vec<Use<'_>> {
        let mut uses = Vec::new();
        let mut seen_aliases = HashSet::new();
        while let Some(index) = pending.pop() {
            let (start, end) = self.widen(index, &mut uses);
            for (edge, step) in [(start, -1), (end, 1)] {
                let word = self.word(edge, step);
                if OPERATORS.contains(&word) {
                    uses.push(Use::Arithmetic);
                }
                if ORDERINGS.contains(&word) {
                    uses.push(Use::Order);
                }
                if is_comparison(word)
                    && let Some(other) = self.token(edge, 2 * step)
                {
                    uses.push(Use::Comparison(other));
                }
            }
            if self.token(start, 0).is_some_and(|token| token.is_in_order_by) {
                uses.push(Use::Order);
            }
            if self.word(end, 1) == "as"
                && let Some(alias) = self.token(end, 2)
                && seen_aliases.insert(&alias.value)
            {
                pending.extend(self.find_column(&alias.value));
            }
        }
        uses
    }

    /// The first and last token of the widest expression that still has the value at `index`. Adds to
    /// `uses` what the functions around it do.
    fn widen(&self, index: usize, uses: &mut Vec<Use<'_>>) -> (usize, usize) {
        let mut start = if self.word(index, -1) == "." { index.saturating_sub(2) } else { index };
        let mut end = self.find_closer(index + 1).unwrap_or(index);
        while matches!(self.word(end, 1), ")" | ",") {
            let opener = start.saturating_sub(1 + usize::from(self.word(start, -1) == "distinct"));
            if opener == start {
                break;
            }
            let Some(closer) = self.find_closer(opener) else { break };
            let function = self.word(opener, -1);
            if ARITHMETIC_FUNCTIONS.contains(&function) {
                uses.push(Use::Arithmetic);
            } else if matches!(function, "min" | "max") {
                uses.push(Use::Order);
            }
            if SELECTING_FUNCTIONS.contains(&function) {
                (start, end) = (opener - 1, closer);
            } else if function.starts_with(char::is_alphabetic) {
                break;
            } else {
                (start, end) = (opener, closer);
            }
        }
        (start, end)
    }

    /// The tokens of each two names or calls that are compared, added or subtracted as they are.
    pub(crate) fn list_operand_pairs(&self) -> impl Iterator<Item = [Range<usize>; 2]> {
        let skip_operand = move |start: usize| {
            let name = if self.word(start, 1) == "." { start + 2 } else { start };
            self.find_closer(name + 1).unwrap_or(name) + 1
        };
        (0..self.tokens.len()).filter_map(move |start| {
            let sign = skip_operand(start);
            let (operator, end) = (self.word(sign, 0), skip_operand(sign + 1));
            let is_whole = !matches!(self.word(start, -1), "." | "*" | "/")
                && !matches!(self.word(end, 0), "*" | "/");
            let is_pair = is_whole && (is_comparison(operator) || matches!(operator, "+" | "-"));
            is_pair.then_some([start..sign, sign + 1..end])
        })
    }

    pub(crate) fn find_closer(&self, opener: usize) -> Option<usize> {
        self.tokens.get(opener)?.closer
    }

    /// Gives the collation of a time column to literal and computed times too, which SQLite would
    /// compare byte by byte. `columns` are the names of time columns, in lower case.
    pub fn collate_times(&self, columns: &HashSet<String>) -> String {
        let mut sql = String::new();
        let mut copied = 0;
        let mut places: Vec<_> = (0..self.tokens.len())
            .filter_map(|index| self.place_collation(index, columns))
            .collect();
        places.sort_unstable();
        for end in places.into_iter().filter_map(|index| Some(self.tokens.get(index)?.end)) {
            sql.extend([self.text.get(copied..end).unwrap_or_default(), COLLATE]);
            copied = end;
        }
        sql + self.text.get(copied..).unwrap_or_default()
    }

    /// The token after which the collation goes, if the one at `index` calls for it.
    fn place_collation(&self, index: usize, columns: &HashSet<String>) -> Option<usize> {
        let token = self.tokens.get(index)?;
        let before = self.word(index, -1);
        match (token.kind, token.value.as_str()) {
            (Kind::Text, text) if !times::is_comparable(text) => None,
            // The left side decides how a list is compared.
            (Kind::Text, _) if before == "(" && self.word(index, -2) == "in" => {
                index.checked_sub(if self.word(index, -3) == "not" { 4 } else { 3 })
            }
            (Kind::Text, _) => {
                let is_operand = is_comparison(before)
                    || matches!(before, "and" | "when" | "then" | "select" | "(" | ",")
                    || is_comparison(self.word(index, 1));
                is_operand.then_some(index)
            }
            (Kind::Plain, "time_bucket" | "datetime")
                if self.word(index, 1) == "(" && before != "as" =>
            {
                self.find_closer(index + 1)
            }
            (Kind::Plain, "min" | "max") => {
                let last = self.find_closer(index + 1)? - 1;
                // The argument is `column` or `table.column`.
                let is_column =
                    last == index + 2 || last == index + 4 && self.word(last, -1) == ".";
                (is_column && columns.contains(&self.tokens.get(last)?.value)).then_some(last)
            }
            _ => None,
        }
    }

    /// SQLite names a result column by its expression, which [`Self::collate_times`] has changed.
    pub(crate) fn restore_name(name: &str) -> String {
        name.replace(COLLATE, "")
    }
}

fn is_comparison(word: &str) -> bool {
    ORDERINGS.contains(&word) || EQUALITIES.contains(&word)
}

fn skip_comments(mut text: &str) -> &str {
    loop {
        text = text.trim_start();
        let end = match text.get(..2) {
            Some("--") => "\n",
            Some("/*") => "*/",
            _ => return text,
        };
        text = text.get(2..).and_then(|rest| rest.split_once(end)).map_or("", |(_, rest)| rest);
    }
}

/// Returns the kind and value of the first token, and the remaining text.
fn split_token(text: &str) -> Option<(Kind, String, &str)> {
    let first = text.chars().next()?;
    if let '\'' | '"' | '`' | '[' = first {
        let (value, rest) = split_quoted(text.get(1..)?, if first == '[' { ']' } else { first })?;
        return Some(match first {
            '\'' => (Kind::Text, value, rest),
            _ => (Kind::QuotedName, value.to_lowercase(), rest),
        });
    }
    let is_number = first.is_ascii_digit();
    let continues = |letter: char| {
        letter.is_ascii_alphanumeric()
            || !letter.is_ascii()
            || matches!(letter, '_' | '$')
            || is_number && letter == '.'
    };
    let length = match text.len() - text.trim_start_matches(continues).len() {
        0 => {
            LONG_OPERATORS.iter().find(|sign| text.starts_with(**sign)).map_or(1, |sign| sign.len())
        }
        length => length,
    };
    let (value, rest) = text.split_at_checked(length)?;
    Some((if is_number { Kind::Number } else { Kind::Plain }, value.to_lowercase(), rest))
}

/// A doubled quote stands for itself.
fn split_quoted(mut text: &str, quote: char) -> Option<(String, &str)> {
    let mut value = String::new();
    loop {
        let (part, rest) = text.split_once(quote)?;
        value.push_str(part);
        let Some(rest) = rest.strip_prefix(quote) else { return Some((value, rest)) };
        value.push(quote);
        text = rest;
    }
}
