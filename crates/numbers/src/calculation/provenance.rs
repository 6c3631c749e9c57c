//! Finds the columns of a calculation's result that were typed instead of read from its inputs.
//!
//! Each `SELECT` is read after those inside and before it, so the names that they define are known.
//! An expression is typed if it counts no rows and names only typed columns. Names have no scope:
//! one that is defined in both ways is mixed, as is a column of a `UNION` whose parts differ.
//!
//! For example, in `SELECT sum(value) AS total, 100.0 * 105 / 428 AS pct FROM E_1`, `total` is read
//! and `pct` is typed.

use super::sql::{Kind, Sql, Token};
use std::collections::{HashMap, HashSet};
use std::ops::Range;

/// The words of an expression that name no column.
const KEYWORDS: [&str; 20] = [
    "and", "as", "between", "case", "distinct", "else", "end", "false", "float", "in", "int",
    "integer", "is", "not", "null", "numeric", "or", "real", "then", "when",
];
/// These end the list of a `SELECT`.
const CLAUSES: [&str; 10] = [
    "except",
    "from",
    "group",
    "having",
    "intersect",
    "limit",
    "order",
    "union",
    "where",
    "window",
];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Provenance {
    Typed,
    /// Some of its values may be typed.
    Mixed,
    Read,
}

impl Provenance {
    fn merge(self, other: Self) -> Self {
        if self == other { self } else { Self::Mixed }
    }
}

/// Where the columns of a result come from.
#[derive(Default)]
pub(crate) struct Lineage {
    /// By name, in lower case.
    names: HashMap<String, Provenance>,
    /// The bits of the numbers that the SQL has outside of its typed result columns.
    literals: HashSet<u64>,
}

/// One column of a `SELECT` or of `VALUES`.
struct Item {
    name: String,
    tokens: Range<usize>,
    provenance: Provenance,
}

impl Lineage {
    /// The last statement gave the result. It may read the results of those before it.
    pub fn trace(statements: &[&str]) -> Self {
        let mut lineage = Self::default();
        for statement in statements {
            // Another input may have a measured column of the same name.
            lineage.names.retain(|_, provenance| *provenance != Provenance::Read);
            for provenance in lineage.names.values_mut() {
                *provenance = Provenance::Mixed;
            }
            lineage.add_statement(&Sql::parse(statement));
        }
        lineage
    }

    pub fn find(&self, column: &str) -> Provenance {
        let by_expression = || self.names.get(&name_expression(&Sql::parse(column).tokens));
        let found = self.names.get(&column.to_lowercase()).or_else(by_expression);
        found.copied().unwrap_or(Provenance::Read)
    }

    /// Whether a column that reads data could also have this number from the SQL.
    pub(crate) fn has_literal(&self, number: f64) -> bool {
        self.literals.contains(&number.abs().to_bits())
    }

    fn add_statement(&mut self, sql: &Sql<'_>) {
        let mut reader = Reader { sql, names: &mut self.names, subqueries: HashMap::new() };
        let mut subqueries: Vec<Range<usize>> = (0..sql.tokens.len())
            .filter(|index| matches!(sql.word(*index, 1), "select" | "with" | "values"))
            .filter_map(|opener| Some(opener + 1..sql.find_closer(opener)?))
            .collect();
        subqueries.sort_by_key(|tokens| tokens.end);
        for tokens in subqueries {
            reader.add_subquery(tokens);
        }
        let columns = reader.list_columns(0..sql.tokens.len());
        let typed = columns.iter().filter(|column| column.provenance == Provenance::Typed);
        let typed: HashSet<usize> = typed.flat_map(|column| column.tokens.clone()).collect();
        let others = sql.tokens.iter().enumerate().filter(|(index, _)| !typed.contains(index));
        let words = others.flat_map(|(_, token)| token.value.split_whitespace());
        let numbers = words.filter_map(|word| word.parse::<f64>().ok());
        self.literals.extend(numbers.map(f64::to_bits));

        let mut result = HashMap::new();
        define(&mut result, columns);
        self.names.extend(result);
    }
}

fn define(names: &mut HashMap<String, Provenance>, columns: Vec<Item>) {
    for Item { name, provenance, .. } in columns {
        let known = names.entry(name).or_insert(provenance);
        *known = known.merge(provenance);
    }
}

struct Reader<'a> {
    sql: &'a Sql<'a>,
    names: &'a mut HashMap<String, Provenance>,
    /// The first column of each subquery, by the position of its opening parenthesis.
    subqueries: HashMap<usize, Provenance>,
}

impl Reader<'_> {
    fn add_subquery(&mut self, tokens: Range<usize>) {
        let opener = tokens.start.saturating_sub(1);
        let mut columns = self.list_columns(tokens);
        for (column, name) in columns.iter_mut().zip(self.list_declared_names(opener)) {
            column.name = name;
        }
        self.subqueries.extend(columns.first().map(|first| (opener, first.provenance)));
        define(self.names, columns);
    }

    /// The names in `WITH t(a, b) AS (`, given its last parenthesis.
    fn list_declared_names(&self, opener: usize) -> Vec<String> {
        let sql = self.sql;
        if sql.word(opener, -1) != "as" || sql.word(opener, -2) != ")" {
            return Vec::new();
        }
        let before = sql.tokens.iter().take(opener).rev();
        let list = before.take_while(|token| token.value != "(");
        let mut names: Vec<String> =
            list.filter(|token| is_name(token)).map(|token| token.value.clone()).collect();
        names.reverse();
        names
    }

    /// The first part of a compound query names the columns, and all parts supply their values.
    fn list_columns(&self, tokens: Range<usize>) -> Vec<Item> {
        let sql = self.sql;
        let mut parts = Vec::new();
        let mut is_in_values = false;
        let mut index = tokens.start;
        while index < tokens.end {
            let closer = sql.find_closer(index);
            match (sql.word(index, 0), closer) {
                ("select", _) => {
                    is_in_values = false;
                    let modifiers = usize::from(matches!(sql.word(index, 1), "distinct" | "all"));
                    parts.push(self.list_items(index + 1 + modifiers..tokens.end));
                }
                ("values", _) => is_in_values = true,
                (_, Some(closer)) if is_in_values => {
                    let mut row = self.list_items(index + 1..closer);
                    for (position, item) in row.iter_mut().enumerate() {
                        item.name = format!("column{}", position + 1);
                    }
                    parts.push(row);
                }
                _ => {}
            }
            index = closer.unwrap_or(index) + 1;
        }
        let mut parts = parts.into_iter();
        let mut columns = parts.next().unwrap_or_default();
        for part in parts {
            for (column, item) in columns.iter_mut().zip(part) {
                column.provenance = column.provenance.merge(item.provenance);
            }
        }
        columns
    }

    /// Splits at commas, up to the next clause.
    fn list_items(&self, tokens: Range<usize>) -> Vec<Item> {
        let mut items = Vec::new();
        let mut start = tokens.start;
        let mut index = start;
        loop {
            let word = self.sql.word(index, 0);
            let is_last = index >= tokens.end || word == ";" || CLAUSES.contains(&word);
            if is_last || word == "," {
                items.push(self.read_item(start..index));
                start = index + 1;
            }
            if is_last {
                return items;
            }
            index = self.sql.find_closer(index).unwrap_or(index) + 1;
        }
    }

    fn read_item(&self, tokens: Range<usize>) -> Item {
        let all = self.sql.tokens.get(tokens.clone()).unwrap_or_default();
        let (name, end) = match all {
            [.., before, last] if is_alias(before, last) => {
                (last.value.to_lowercase(), tokens.end - 1)
            }
            _ => (name_expression(all), tokens.end),
        };
        Item { name, provenance: self.trace_expression(tokens.start..end), tokens }
    }

    fn trace_expression(&self, tokens: Range<usize>) -> Provenance {
        let mut found = Provenance::Typed;
        let mut index = tokens.start;
        while index < tokens.end {
            if let Some(subquery) = self.subqueries.get(&index) {
                found = found.max(*subquery);
                index = self.sql.find_closer(index).unwrap_or(index);
            } else {
                found = found.max(self.trace_token(index));
            }
            index += 1;
        }
        found
    }

    fn trace_token(&self, index: usize) -> Provenance {
        let sql = self.sql;
        let is_of_rows = match (sql.word(index, 0), sql.word(index, 1)) {
            ("count" | "exists" | "over", "(") => true,
            // `sum(1)` counts rows.
            ("sum" | "total", "(")
                if sql.word(index, 3) == ")"
                    && sql
                        .tokens
                        .get(index + 2)
                        .is_some_and(|token| token.kind == Kind::Number) =>
            {
                true
            }
            // Even of typed values, these depend on the rows that were selected.
            ("avg" | "median" | "percentile" | "stddev" | "sum" | "total", "(") => {
                return Provenance::Mixed;
            }
            // A function or a table's name.
            (_, "(" | ".") => return Provenance::Typed,
            // All columns, unless it multiplies.
            ("*", _) => matches!(sql.word(index, -1), "select" | "distinct" | "all" | "," | "."),
            _ => false,
        };
        if is_of_rows {
            return Provenance::Read;
        }
        match sql.tokens.get(index).filter(|token| is_name(token)) {
            Some(name) => self.names.get(&name.value).copied().unwrap_or(Provenance::Read),
            None => Provenance::Typed,
        }
    }
}

fn is_name(token: &Token) -> bool {
    let is_word = token.value.starts_with(|first: char| first.is_alphabetic() || first == '_');
    token.kind == Kind::QuotedName
        || (token.kind == Kind::Plain && is_word && !KEYWORDS.contains(&token.value.as_str()))
}

/// Whether the last token of an item names it. `AS` is optional.
fn is_alias(before: &Token, last: &Token) -> bool {
    let ends_expression = before.kind != Kind::Plain
        || is_name(before)
        || matches!(before.value.as_str(), ")" | "end" | "null");
    before.value == "as" || (ends_expression && is_name(last))
}

/// Without an alias, SQLite names a column by its expression, or by its own name without a table's.
fn name_expression(tokens: &[Token]) -> String {
    match tokens {
        [_, dot, column] if dot.value == "." => column.value.clone(),
        _ => tokens.iter().map(|token| token.value.as_str()).collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::Lineage;
    use super::Provenance::{Mixed, Read, Typed};

    #[test]
    fn a_column_is_typed_unless_it_depends_on_an_input() {
        for (sql, column, expected) in [
            ("SELECT sum(value) n, round(100.0*105/428,1) pct FROM E_1", "n", Read),
            ("SELECT sum(value) n, round(100.0*105/428,1) pct FROM E_1", "pct", Typed),
            ("SELECT (SELECT sum(value) FROM E_1) AS n, 3 * 4;", "n", Read),
            ("SELECT (SELECT sum(value) FROM E_1) AS n, 3 * 4;", "3 * 4", Typed),
            ("SELECT (SELECT 7 FROM E_1 WHERE value > 0) AS n", "n", Typed),
            ("SELECT 105.0 / count(*) AS n FROM E_1", "n", Read),
            ("SELECT sum(1) AS n FROM E_1", "n", Read),
            ("SELECT sum(one) AS n FROM (SELECT 1 AS one FROM E_1)", "n", Mixed),
            ("SELECT 5 AS value, max(value) AS n FROM E_1", "n", Read),
            ("SELECT * FROM (SELECT 2 + 2 AS \"N\", value FROM E_1)", "N", Typed),
            ("WITH t(a, b) AS (VALUES (1, 2)) SELECT t.a / b AS n FROM t, E_1", "n", Typed),
            ("SELECT count(*) AS n FROM E_1 UNION ALL SELECT 6 * 7", "n", Mixed),
        ] {
            assert_eq!(Lineage::trace(&[sql]).find(column), expected, "{column} in {sql}");
        }
    }

    #[test]
    fn another_calculation_does_not_make_a_typed_column_read() {
        let first = "SELECT count(*) AS n, 6 * 7 AS pct FROM E_1";
        let lineage = Lineage::trace(&[first, "SELECT n AS a, pct + 1 AS b FROM E_2"]);
        assert_eq!([lineage.find("a"), lineage.find("b")], [Read, Mixed]);
    }
}
