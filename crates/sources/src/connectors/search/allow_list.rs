//! Restricts a search source to some indices.
//!
//! Names are compared as text, without asking the source. A query whose indices cannot be
//! determined is refused.

mod lookups;

use super::esql;
use crate::QueryRejection;
use evidence::query::{QueryKind, QuerySpec};

#[derive(Clone, Debug)]
pub(super) struct AllowList(Vec<String>);

impl AllowList {
    pub fn new(patterns: &[String]) -> Result<Self, String> {
        if patterns.is_empty() {
            return Err("is empty; omit it to allow all indices".to_owned());
        }
        match patterns.iter().find(|pattern| split_cluster(pattern).is_none()) {
            Some(pattern) => Err(format!(
                "contains \"{pattern}\"; write one name or pattern per entry, without exclusions or date math"
            )),
            None => Ok(Self(patterns.to_vec())),
        }
    }

    /// An index expression that selects everything on the list.
    pub fn to_expression(&self) -> String {
        self.0.join(",")
    }

    pub fn check_query(&self, spec: &QuerySpec) -> Result<(), QueryRejection> {
        let named_in_text = match spec.kind() {
            QueryKind::Dsl(dsl) => lookups::list_indices(dsl.text),
            QueryKind::Esql { text, .. } => esql::list_indices(text),
            QueryKind::Lucene { .. }
            | QueryKind::PromqlRange { .. }
            | QueryKind::PromqlInstant { .. } => Ok(Vec::new()),
            // The text of any other language could name an index, so it is refused.
            _ => Err("this query language"),
        };
        let named_in_text = named_in_text.map_err(|part| {
            self.refuse(format!("{part} cannot be checked against the allowed indices"))
        })?;
        let mut expressions =
            spec.index().into_iter().chain(named_in_text.iter().map(String::as_str));
        expressions.try_for_each(|expression| self.check_index(expression))
    }

    /// Checks a comma-separated index expression.
    pub fn check_index(&self, expression: &str) -> Result<(), QueryRejection> {
        for (position, part) in expression.split(',').map(str::trim).enumerate() {
            // A leading exclusion can mean "everything except".
            let only_narrows =
                position > 0 && part.strip_prefix('-').and_then(split_cluster).is_some();
            if !only_narrows && !self.allows(part) {
                return Err(
                    self.refuse(format!("the index \"{part:.100}\" is not allowed on this source"))
                );
            }
        }
        Ok(())
    }

    fn allows(&self, part: &str) -> bool {
        let Some(name) = widen_date_math(if part == "_all" { "*" } else { part }) else {
            return false;
        };
        let Some((cluster, index)) = split_cluster(&name) else { return false };
        self.0.iter().filter_map(|pattern| split_cluster(pattern)).any(|(clusters, indices)| {
            clusters.is_empty() == cluster.is_empty()
                && covers(clusters, cluster)
                && covers(indices, index)
        })
    }

    fn refuse(&self, what: String) -> QueryRejection {
        let detail = format!("allowed: {}", self.0.join(", "));
        QueryRejection::new(
            "index_not_allowed",
            what,
            detail,
            "Query only the allowed indices. Nothing was sent.",
        )
    }
}

/// Splits `cluster:index`; the local cluster is empty. `None` unless both are names or patterns.
fn split_cluster(name: &str) -> Option<(&str, &str)> {
    let is_name = |text: &str| {
        !text.is_empty()
            && !text.starts_with(['-', '_', '+'])
            && text.chars().all(|char| char.is_alphanumeric() || "*-_.+@".contains(char))
    };
    match name.split_once(':') {
        Some((cluster, index)) => (is_name(cluster) && is_name(index)).then_some((cluster, index)),
        None => is_name(name).then_some(("", name)),
    }
}

/// Turns `<logs-{now/d}>` into `logs-*`. Other names are unchanged.
fn widen_date_math(name: &str) -> Option<String> {
    let Some((cluster, template)) = name.split_once('<') else { return Some(name.to_owned()) };
    let mut widened = cluster.to_owned();
    let mut depth = 0_usize;
    for char in template.strip_suffix('>')?.chars() {
        match char {
            '{' => depth += 1,
            '}' => {
                depth = depth.checked_sub(1)?;
                widened.extend((depth == 0).then_some('*'));
            }
            _ if depth == 0 => widened.push(char),
            _ if char.is_ascii_alphanumeric() || "/+-_.|:".contains(char) => {}
            _ => return None,
        }
    }
    (depth == 0 && (cluster.is_empty() || cluster.ends_with(':'))).then_some(widened)
}

/// Whether `pattern` matches everything that `name` can match. A `*` in `name` is compared as a
/// character, so only a `*` in `pattern` covers it.
fn covers(pattern: &str, name: &str) -> bool {
    let mut literals = pattern.split('*');
    let Some(rest) = literals.next().and_then(|first| name.strip_prefix(first)) else {
        return false;
    };
    let Some(last) = literals.next_back() else { return rest.is_empty() };
    literals
        .try_fold(rest, |rest, literal| Some(rest.split_once(literal)?.1))
        .is_some_and(|rest| rest.ends_with(last))
}
