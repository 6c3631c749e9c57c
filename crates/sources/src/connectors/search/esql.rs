//! Finds the indices and the row limit of an ES|QL query. Errors describe the part that is not
//! understood.

use evidence::query::scanner::{self, TokenKind};
use evidence::reading::Reading;

const DEFAULT_ROW_LIMIT: u64 = 1_000;
const MAX_ROW_LIMIT: u64 = 10_000;

type Result<T> = std::result::Result<T, &'static str>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Token<'a> {
    Word(&'a str),
    /// The content of a string, still escaped.
    Quoted(&'a str),
    /// A name in backticks.
    Identifier,
    Symbol(char),
}

impl Token<'_> {
    fn is_any(self, keywords: &[&str]) -> bool {
        matches!(self, Self::Word(word) if keywords.iter().any(|keyword| word.eq_ignore_ascii_case(keyword)))
    }

    fn is_operator(self) -> bool {
        self.is_any(&["is", "in", "not", "like", "rlike", "-", "<", "<="])
            || matches!(self, Self::Word(word) if word.starts_with(['=', '!', '>', '+', '/', ':']))
    }
}

/// The number of rows at which Elasticsearch cuts the result with its default settings.
pub(super) fn find_row_limit(text: &str) -> u64 {
    let tokens = tokenize(text).unwrap_or_default();
    let is_limit = |pair: &[Token<'_>]| matches!(pair, [Token::Symbol('|'), command] if command.is_any(&["limit"]));
    if tokens.windows(2).any(is_limit) { MAX_ROW_LIMIT } else { DEFAULT_ROW_LIMIT }
}

/// Marks a result that reached the row limit, which the response itself does not say.
pub(super) fn mark_truncation(reading: &mut Reading, limit: u64) {
    if reading.reason.is_none() && reading.data.counts().1 == limit {
        reading.headline.unit = "rows or more".to_owned();
        reading.truncated = Some(format!("at least {limit} rows matched; ES|QL stops there"));
    }
}

/// Lists the index expressions of `FROM` or `TS`, then of each `JOIN` and `ENRICH`. An enrich policy
/// appears as `.enrich-POLICY`.
pub(super) fn list_indices(text: &str) -> Result<Vec<String>> {
    let tokens = tokenize(text)?;
    let mut indices = match tokens.as_slice() {
        [command, rest @ ..] if command.is_any(&["from", "ts"]) => vec![read_expression(rest)?],
        [command, ..] if command.is_any(&["row", "show"]) => Vec::new(),
        _ => return Err("a query that does not start with FROM, TS, ROW or SHOW"),
    };
    for start in 0..tokens.len() {
        let Some([before, command, rest @ ..]) = tokens.get(start..) else { break };
        let starts_command = match (before, rest.first()) {
            (Token::Symbol('|'), _) => true,
            // After a parenthesis, the word may be a field, as in `MAX(ts)`.
            (Token::Symbol('('), Some(next)) => {
                !matches!(next, Token::Symbol(',' | ')')) && !next.is_operator()
            }
            _ => false,
        };
        if command.is_any(&["join"]) && before.is_any(&["lookup", "left", "right", "full", "inner"])
        {
            indices.push(read_expression(rest)?);
        } else if starts_command && command.is_any(&["enrich"]) {
            indices.push(format!(".enrich-{}", read_expression(rest)?));
        } else if starts_command && command.is_any(&["from", "ts", "promql"]) {
            return Err("a subquery");
        }
    }
    Ok(indices)
}

/// Splits a query at its top-level pipes, dropping comments.
pub(super) fn split_commands(text: &str) -> Result<Vec<String>> {
    let (mut commands, mut command, mut depth) = (Vec::new(), String::new(), 0);
    let mut is_after_blank = false;
    for written in scanner::esql(text) {
        let token = read_token(written)?;
        match token {
            Some(Token::Symbol('|')) if depth == 0 => commands.push(std::mem::take(&mut command)),
            Some(_) => command.extend([if is_after_blank { " " } else { "" }, written.text]),
            None => {}
        }
        depth += i32::from(written.text == "(") - i32::from(written.text == ")");
        is_after_blank = token.is_none();
    }
    commands.push(command);
    Ok(commands.iter().map(|command| command.trim().to_owned()).collect())
}

/// Reads comma-separated names up to the end of their clause.
fn read_expression(mut tokens: &[Token<'_>]) -> Result<String> {
    let mut names = Vec::new();
    while let [Token::Word(name) | Token::Quoted(name), rest @ ..] = tokens {
        names.push(*name);
        match rest {
            [Token::Symbol(','), more @ ..] => tokens = more,
            [] | [Token::Symbol('|'), ..] => return Ok(names.join(",")),
            [next, ..] if next.is_any(&["metadata", "on", "with"]) => return Ok(names.join(",")),
            _ => break,
        }
    }
    Err("this list of indices")
}

fn tokenize(text: &str) -> Result<Vec<Token<'_>>> {
    scanner::esql(text).filter_map(|token| read_token(token).transpose()).collect()
}

/// `None` for whitespace and comments.
fn read_token(token: scanner::Token<'_>) -> Result<Option<Token<'_>>> {
    let text = token.text;
    Ok(match token.kind {
        TokenKind::Space | TokenKind::Comment => None,
        TokenKind::Word => Some(Token::Word(text)),
        TokenKind::Identifier => Some(Token::Identifier),
        TokenKind::Symbol => text.chars().next().map(Token::Symbol),
        TokenKind::Quoted => {
            let quotes = if text.starts_with(r#"""""#) { 3 } else { 1 };
            text.get(quotes..text.len() - quotes).map(Token::Quoted)
        }
        _ if text.starts_with("/*") => return Err("a nested or unclosed comment"),
        _ => return Err("an unclosed quote"),
    })
}
