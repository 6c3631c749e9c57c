//! Restricts a search source to some indices.
//!
//! Names are compared as text, without asking the source. A query whose indices cannot be
//! determined is refused.

mod lookups;

use super::esql;
use crate::QueryRejection;
use evidence::query::QuerySpec;

/// The parts of an index expression. An exclusion applies to the parts before it.
#[derive(Clone, Debug)]
pub(super) struct AllowList(Vec<String>);

impl AllowList {
    pub fn new(patterns: &[String]) -> Result<Self, String> {
        if patterns.is_empty() {
            return Err("is empty; write [\"*\"] to allow all indices".to_owned());
        }
        match patterns.iter().find(|pattern| split_cluster(pattern).is_none()) {
            Some(pattern) => Err(format!(
                "contains \"{pattern}\"; write one name or pattern per entry, without exclusions or date math"
            )),
            None => Ok(Self(patterns.to_vec())),
        }
    }

    /// Allows what a source's `index` selects.
    pub(crate) fn of_index(expression: &str) -> Self {
        let parts = expression.split(',').map(str::trim).filter(|part| !part.is_empty());
        Self(parts.map(|part| resolve_all(part).to_owned()).collect())
    }

    /// A lone `*` stands for everything, including other clusters and queries that hide their indices.
    pub(crate) fn is_restrictive(&self) -> bool {
        !self.0.is_empty() && self.0 != ["*"]
    }

    /// An index expression that selects everything on the list.
    pub(crate) fn to_expression(&self) -> String {
        self.0.join(",")
    }

    pub(crate) fn check_query(&self, spec: &QuerySpec) -> Result<(), QueryRejection> {
        let named_in_text = match spec {
            QuerySpec::QueryDsl { text, .. } => lookups::list_indices(text),
            QuerySpec::Esql { text, .. } => esql::list_indices(text),
            QuerySpec::QueryString { .. }
            | QuerySpec::PromqlRange { .. }
            | QuerySpec::PromqlInstant { .. } => Ok(Vec::new()),
            // The text of any other language could name an index, so it is refused.
            QuerySpec::Statement(_) => Err("this query language"),
        };
        let named_in_text = named_in_text.map_err(|part| {
            self.refuse(format!("{part} cannot be checked against the allowed indices"))
        })?;
        let mut expressions =
            spec.index().into_iter().chain(named_in_text.iter().map(String::as_str));
        expressions.try_for_each(|expression| self.check_index(expression))
    }

    /// Checks a comma-separated index expression.
    pub(crate) fn check_index(&self, expression: &str) -> Result<(), QueryRejection> {
        // The source does not trim the parts, so one that begins with a space excludes nothing.
        let parts: Vec<_> = expression.trim().split(',').collect();
        if parts == self.0 {
            return Ok(());
        }
        for (position, part) in parts.iter().map(|part| resolve_all(part.trim())).enumerate() {
            // A leading exclusion can mean "everything except".
            let only_narrows = position > 0
                && read_exclusion(part).is_some_and(|name| split_cluster(&name).is_some());
            if !only_narrows && !self.allows(part, parts.get(position + 1..).unwrap_or_default()) {
                return Err(
                    self.refuse(format!("the index \"{part:.100}\" is not allowed on this source"))
                );
            }
        }
        Ok(())
    }

    /// `later` are the parts that follow in the query. A pattern that reaches an index which the list
    /// excludes needs that exclusion among them.
    fn allows(&self, part: &str, later: &[&str]) -> bool {
        let Some(name) = widen_date_math(part) else { return false };
        let stays_out = |excluded: String| {
            let mut own = later.iter().filter_map(|part| read_exclusion(part));
            // The source applies an exclusion only after a wildcard.
            !may_overlap(&excluded, &name)
                || part.contains('*') && own.any(|own| covers_name(&own, &excluded))
        };
        self.0.iter().enumerate().any(|(position, entry)| {
            let mut exclusions =
                self.0.iter().skip(position).filter_map(|part| read_exclusion(part));
            (entry == part || covers_name(entry, &name))
                && read_exclusion(entry).is_none()
                && exclusions.all(stays_out)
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

fn resolve_all(part: &str) -> &str {
    if part == "_all" { "*" } else { part }
}

/// What `-index`, `-cluster:*` or `cluster:-index` excludes. `None` for any other part.
fn read_exclusion(part: &str) -> Option<String> {
    let in_cluster = || part.split_once(":-").map(|(cluster, index)| format!("{cluster}:{index}"));
    part.strip_prefix('-').map(str::to_owned).or_else(in_cluster)
}

/// Like [`covers`], for names that may have a cluster.
fn covers_name(pattern: &str, name: &str) -> bool {
    compare_names(pattern, name, covers).unwrap_or(false)
}

/// Whether an index can match both. That is assumed if one of them is not understood.
fn may_overlap(excluded: &str, name: &str) -> bool {
    let compare = |excluded: String| compare_names(&excluded, name, overlaps);
    widen_date_math(excluded).and_then(compare).unwrap_or(true)
}

/// Whether both the clusters and the indices pass the `test`. `None` unless both are names or patterns.
fn compare_names(left: &str, right: &str, test: fn(&str, &str) -> bool) -> Option<bool> {
    let (left_cluster, left_index) = split_cluster(left)?;
    let (right_cluster, right_index) = split_cluster(right)?;
    Some(
        left_cluster.is_empty() == right_cluster.is_empty()
            && test(left_cluster, right_cluster)
            && test(left_index, right_index),
    )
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

/// Whether some name matches both. Between two wildcards anything fits, so only the ends matter.
fn overlaps(left: &str, right: &str) -> bool {
    let starts = left.split_once('*').zip(right.split_once('*'));
    let ends = left.rsplit_once('*').zip(right.rsplit_once('*'));
    let Some((((left_start, _), (right_start, _)), ((_, left_end), (_, right_end)))) =
        starts.zip(ends)
    else {
        return covers(left, right) || covers(right, left);
    };
    (left_start.starts_with(right_start) || right_start.starts_with(left_start))
        && (left_end.ends_with(right_end) || right_end.ends_with(left_end))
}
