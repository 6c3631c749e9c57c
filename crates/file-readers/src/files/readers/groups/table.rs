//! Splits the tables of Kafka's tools, whose columns differ between versions.

use crate::input::text::copy_field;
use std::str::FromStr;

/// No tool prints as many, so further words are ignored.
const MAX_COLUMNS: usize = 64;

pub(super) struct Header(Vec<String>);

impl Header {
    pub fn parse(line: &str) -> Option<Self> {
        if !matches!(
            split_words(line).next()?,
            "GROUP" | "TOPIC" | "CONSUMER-ID" | "COORDINATOR" | "BROKER"
        ) {
            return None;
        }
        // Kafka 0.9 writes these names with spaces.
        let line = line
            .replace("CURRENT OFFSET", "CURRENT-OFFSET")
            .replace("LOG END OFFSET", "LOG-END-OFFSET");
        let header = Self(split_words(&line).map(str::to_owned).collect());
        let is_known = ["LAG", "#PARTITIONS", "#MEMBERS"].iter().any(|name| header.has(name))
            || header.has("GROUP")
                && ["STATE", "TYPE", "PARTITION"].iter().any(|name| header.has(name));
        is_known.then_some(header)
    }

    pub fn has(&self, name: &str) -> bool {
        self.find(name).is_some()
    }

    fn find(&self, name: &str) -> Option<usize> {
        self.0.iter().position(|known| known == name)
    }

    /// `group` is the current group, which reveals a name with spaces.
    pub fn split<'a>(&'a self, line: &'a str, group: &'a str) -> Row<'a> {
        let rest = line.strip_prefix(group).filter(|_| group.contains(' '));
        let mut cells: Vec<&str> =
            rest.map(|_| group).into_iter().chain(split_words(rest.unwrap_or(line))).collect();
        // In old versions, a long member ID runs into the host.
        if let Some(index) = self.find("CONSUMER-ID").filter(|_| cells.len() < self.0.len())
            && let Some((id, host)) =
                cells.get(index).and_then(|cell| cell.split_at_checked(cell.rfind('/')?))
        {
            cells.splice(index..=index, [id, host]);
        }
        // These columns may be blank instead of holding a dash.
        for index in ["ASSIGNMENT-STRATEGY", "GROUP-INSTANCE-ID", "INSTANCE-ID"]
            .iter()
            .filter_map(|name| self.find(name))
        {
            if (index..self.0.len()).contains(&cells.len()) {
                cells.insert(index, "-");
            }
        }
        Row { header: self, cells }
    }
}

/// Whether a line is the rule below the header of a Markdown table.
pub(super) fn is_rule(line: &str) -> bool {
    line.contains('-') && line.chars().all(|ch| matches!(ch, '-' | '|' | ':' | '+' | ' ' | '\t'))
}

/// Rewrites a row of a Markdown table as the tool would print it, with a dash for an empty cell.
pub(super) fn remove_pipes(line: &str) -> String {
    let line = line.strip_prefix('|').unwrap_or(line);
    let cells = line.strip_suffix('|').unwrap_or(line).split('|').take(MAX_COLUMNS);
    let cells = cells.map(|cell| cell.trim().trim_matches(['*', '`']));
    cells.map(|cell| if cell.is_empty() { "-" } else { cell }).collect::<Vec<_>>().join(" ")
}

fn split_words(line: &str) -> impl Iterator<Item = &str> {
    let separators: &[char] =
        if line.contains([' ', '\t']) { &[' ', '\t', '|'] } else { &[',', ';', '|'] };
    line.split(separators)
        .map(|word| word.trim_matches([',', '"', '*', '`']))
        .filter(|word| !word.is_empty())
        .take(MAX_COLUMNS)
}

pub(super) struct Row<'a> {
    header: &'a Header,
    cells: Vec<&'a str>,
}

impl Row<'_> {
    /// The cell as printed; `None` if the table or the row lacks it.
    pub fn get(&self, name: &str) -> Option<&str> {
        self.cells.get(self.header.find(name)?).copied()
    }

    pub fn text(&self, name: &str) -> Option<String> {
        self.get(name).filter(|cell| !matches!(*cell, "-" | "none")).map(copy_field)
    }

    pub fn number<N: FromStr>(&self, name: &str) -> Option<N> {
        self.get(name)?.parse().ok()
    }

    /// Whether a column that the table has holds neither a number nor a placeholder.
    pub(crate) fn lacks_number(&self, name: &str) -> bool {
        self.header.has(name)
            && self.number::<i64>(name).is_none()
            && !matches!(self.get(name), Some("-" | "unknown"))
    }

    pub fn is_complete(&self) -> bool {
        self.cells.len() == self.header.0.len()
    }
}
