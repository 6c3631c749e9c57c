//! Titles a query with its own words, because a paraphrase that misses one operator describes another
//! measurement. The browser needs titles too, so this scans the text instead of parsing it.

mod search;

use crate::display::shorten;
use crate::query::scanner::{self, Token, TokenKind};
use crate::query::zero_fill::strip_zero_fill;
use crate::query::{DslOrigin, QueryKind, QuerySpec, calculation};
use crate::telemetry::{LabelRole, POD_SUFFIX, name_subject, workload_of_pod};

/// A ratio of two metrics with long names fits.
const MAX_TITLE_CHARS: usize = 120;

/// Keywords that are followed by a list of labels.
const LABEL_LISTS: [&str; 6] = ["by", "without", "on", "ignoring", "group_left", "group_right"];
/// Functions whose result is still the quantity that the metric names. A rate shows in the unit.
const PLAIN_FUNCTIONS: [&str; 7] = ["sum", "avg", "min", "max", "rate", "irate", "last_over_time"];

/// A title such as `http_requests_total by code`.
pub fn query_title(spec: &QuerySpec) -> String {
    let title = match spec.kind() {
        QueryKind::PromqlRange { text, .. } if lists_broker_scrapes(text) => {
            "Successful scrapes per broker".to_owned()
        }
        QueryKind::PromqlRange { text, .. } if covers_request_path(text) => {
            "Request path metrics".to_owned()
        }
        QueryKind::PromqlRange { text, .. } | QueryKind::PromqlInstant { text }
            if text.contains("count_values") && text.contains("partition_leader") =>
        {
            "Partitions led per broker".to_owned()
        }
        QueryKind::PromqlRange { text, .. } | QueryKind::PromqlInstant { text } => {
            abridge(text, |_| true) + &name_groups(text)
        }
        QueryKind::Lucene { text, .. } => format!("Logs matching {text}"),
        QueryKind::Dsl(dsl) => match dsl.origin() {
            DslOrigin::Explorer { task, .. } => task.title,
            DslOrigin::Kql(kql) => format!("Logs matching {}", kql.text),
            DslOrigin::Written => {
                search::describe(dsl.text).unwrap_or_else(|| format!("Search of {}", dsl.index))
            }
        },
        QueryKind::Statement(statement) if statement.language == calculation::LANGUAGE => {
            spec.name_calculation()
        }
        QueryKind::Statement(_) | QueryKind::Esql { .. } => spec.text().to_owned(),
    };
    shorten(&title.split_whitespace().collect::<Vec<_>>().join(" "), MAX_TITLE_CHARS)
}

/// The title of one line of a query, such as `free_bytes (mount point /data, node db-1)`. `labels`
/// are those that select the line.
pub fn title_line(spec: &QuerySpec, labels: &[(String, String)]) -> String {
    title_line_with(spec, labels, |_| None)
}

/// Like [`title_line`]. If the query only reads a metric, `find_title` may replace the metric's name.
pub fn title_line_with(
    spec: &QuerySpec,
    labels: &[(String, String)],
    find_title: impl Fn(&str) -> Option<String>,
) -> String {
    let text = spec.text();
    // The line of a workload covers more pods than the one that alerted.
    let mut labels = labels.to_vec();
    for (label, value) in &mut labels {
        if LabelRole::Pod.includes(label) && text.contains(POD_SUFFIX) {
            *value = format!("{}-*", workload_of_pod(value));
        }
    }
    let is_telling = |label: &str| {
        !LabelRole::AlertPlace.includes(label) && labels.iter().all(|(own, _)| own != label)
    };
    let mut title = abridge(text, is_telling);
    let mut metric = abridge(text, |_| false);
    if let Some((own, bare)) = strip_default(&title).zip(strip_default(&metric))
        && find_title(bare).is_some()
    {
        (title, metric) = (own.to_owned(), bare.to_owned());
    }
    if let Some(known) = find_title(&metric) {
        title = title.replacen(&metric, &known, 1).replacen('{', " {", 1);
    }
    title = shorten(&title, MAX_TITLE_CHARS);
    title.extend(name_subject(&labels).map(|subject| format!(" ({subject})")));
    title
}

/// The start of an abridged query such as `leaders or 0 * count(up)`, whose rest only fills gaps with zero.
fn strip_default(abridged: &str) -> Option<&str> {
    let enclosed = abridged.strip_prefix('(').and_then(|rest| rest.strip_suffix(')'));
    let (measurement, default) = enclosed.unwrap_or(abridged).split_once(" or ")?;
    let is_one_term = |term: &str| !term.replace(", ", ",").contains(' ');
    (default == "vector(0)" || default.strip_prefix("0 * ").is_some_and(is_one_term))
        .then_some(measurement)
}

fn covers_request_path(query: &str) -> bool {
    let query = query.to_ascii_lowercase();
    // A generated query is recognized even if the source lacks some of the timers.
    query.starts_with("label_replace(last_over_time(") && query.contains("request=~\"")
        || ["requestqueuetime", "localtime", "remotetime"].iter().all(|stage| query.contains(stage))
}

fn lists_broker_scrapes(query: &str) -> bool {
    query.starts_with("group by (pod, ")
        && query.contains(") (count_over_time(")
        && query.contains("request=~\"")
}

/// The query without its ranges, its lists of labels and its plain functions. Of its matchers, those
/// remain whose label `is_telling`.
fn abridge(query: &str, is_telling: impl Fn(&str) -> bool) -> String {
    let mut tokens = tokenize(strip_zero_fill(query)).peekable();
    let mut group = Group::default();
    let mut outer_groups = Vec::new();
    while let Some(token) = tokens.next() {
        let next = tokens.peek().copied().unwrap_or_default();
        let mut take_until =
            |end| Vec::from_iter(tokens.by_ref().take_while(|token| *token != end));
        match token {
            "[" => drop(take_until("]")),
            "{" => group.text += &quote_matchers(&take_until("}"), &is_telling),
            "(" => outer_groups.push(std::mem::take(&mut group)),
            ")" => group = outer_groups.pop().unwrap_or_default().enclose(&group),
            _ if LABEL_LISTS.contains(&token) && next == "(" => drop(take_until(")")),
            _ if PLAIN_FUNCTIONS.contains(&token) && ["(", "by", "without"].contains(&next) => {}
            _ => group.push(token),
        }
    }
    if outer_groups.is_empty() { group.text } else { query.to_owned() }
}

/// The abridged text between two parentheses.
#[derive(Default)]
struct Group {
    text: String,
    has_operator: bool,
}

impl Group {
    fn push(&mut self, token: &str) {
        let is_operator = token.starts_with(|first| "+-*/%^<>=!".contains(first))
            || ["and", "or", "unless", "offset", "bool", "atan2", "group_left", "group_right"]
                .contains(&token);
        self.has_operator |= is_operator;
        if token == "=" {
            // The scanner splits `>=` in two.
            self.text.pop();
        } else if is_operator && !self.text.is_empty() && !self.text.ends_with(' ') {
            self.text.push(' ');
        }
        self.text += token;
        if is_operator || token == "," {
            self.text.push(' ');
        }
    }

    /// Parentheses stay after the name of a function, and around an operation.
    fn enclose(mut self, inner: &Self) -> Self {
        if inner.has_operator || self.text.ends_with(char::is_alphanumeric) {
            self.text += &format!("({})", inner.text);
        } else {
            self.text += &inner.text;
        }
        self
    }
}

/// Inquest's own patterns for a workload's pods and for an optional label are shortened.
fn quote_matchers(tokens: &[&str], is_telling: impl Fn(&str) -> bool) -> String {
    let matchers = tokens.split(|token| *token == ",");
    let telling = matchers.filter(|matcher| matcher.first().is_some_and(|label| is_telling(label)));
    let text = Vec::from_iter(telling.map(<[&str]>::concat)).join(", ");
    if text.is_empty() {
        return text;
    }
    format!("{{{}}}", text.replace(POD_SUFFIX, ".*").replace("|\"", "\""))
}

/// Such as ` by code`, from the query's first grouping. Empty without one.
fn name_groups(query: &str) -> String {
    let list = tokenize(query).skip_while(|token| *token != "by").take_while(|token| *token != ")");
    let labels = Vec::from_iter(list.filter(|token| !["by", "(", ",", "le"].contains(token)));
    if labels.is_empty() { String::new() } else { format!(" by {}", labels.join(", ")) }
}

/// Splits PromQL into words, strings and punctuation, and drops comments.
fn tokenize(text: &str) -> impl Iterator<Item = &str> {
    let is_code = |token: &Token<'_>| !matches!(token.kind, TokenKind::Space | TokenKind::Comment);
    scanner::promql(text).filter(is_code).map(|token| token.text)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn title(query: &str) -> String {
        query_title(&QuerySpec::promql_instant(query))
    }

    #[test]
    fn a_title_is_the_name_of_the_metric_with_its_filters_and_groups() {
        for (query, expected) in [
            ("sum by (code) (rate(calls_total[1m]))", "calls_total by code"),
            (
                r#"sum(rate(calls{code=~"5.."}[1m])) / sum(rate(calls[1m]))"#,
                r#"calls{code=~"5.."} / calls"#,
            ),
            (
                "histogram_quantile(0.9, sum(rate(wait[5m])) by (le))",
                "histogram_quantile(0.9, wait)",
            ),
            ("# a comment\nsum(a + b) / on (job) c", "(a + b) / c"),
            (r#"calls{cluster=~"eu|"}"#, r#"calls{cluster=~"eu"}"#),
        ] {
            assert_eq!(title(query), expected);
        }
    }

    #[test]
    fn whatever_changes_the_meaning_of_a_metric_stays_as_written() {
        for query in [
            "absent(up)",
            "1 - free / size",
            "time() - started",
            "count(depth >= 5)",
            "up offset 5m",
            "sum(é",
        ] {
            assert_eq!(title(query), query);
        }
    }
}
