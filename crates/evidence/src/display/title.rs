//! Derives a readable title from a query. The browser needs titles too, so this scans the text
//! instead of using the PromQL parser.

mod search;

use super::shorten;
use crate::calculation;
use crate::query::{Ask, DslOrigin, QueryKind};
use crate::scanner::{self, Token, TokenKind};
use crate::telemetry::{LabelRole, POD_SUFFIX, find_subject, is_instance_label, names_exporter};

const MAX_TITLE_CHARS: usize = 80;
const MAX_FILTERS: usize = 2;
const MAX_ALTERNATIVES: usize = 2;

/// Keywords that are followed by a list of labels.
const LABEL_LISTS: [&str; 6] = ["by", "without", "on", "ignoring", "group_left", "group_right"];
const KEYWORDS: [&str; 5] = ["bool", "offset", "atan2", "inf", "nan"];
const ACRONYMS: [&str; 12] =
    ["api", "cpu", "db", "dns", "gc", "http", "io", "jvm", "sql", "tcp", "tls", "tsdb"];
/// Trailing words that give a metric's type or unit.
const SUFFIXES: [&str; 5] = ["total", "bucket", "value", "seconds", "milliseconds"];

/// Parts of Kafka metric names, whose words the JMX exporter runs together.
const KAFKA_NAMES: [(&str, &str); 20] = [
    ("leadercount", "partitions led"),
    ("underreplicatedpartitions", "under-replicated partitions"),
    ("offlinepartitionscount", "offline partitions"),
    ("requestqueuetimems", "request queue time"),
    ("responsequeuetimems", "response queue time"),
    ("responsesendtimems", "response send time"),
    ("localtimems", "local time"),
    ("remotetimems", "remote time"),
    ("totaltimems", "total request time"),
    ("requestqueuesize", "request queue size"),
    ("requestmetrics_requests", "requests"),
    ("requesthandleravgidle", "request handler idle ratio"),
    ("processoravgidle", "network thread idle ratio"),
    ("processor_idlepercent", "network thread idle ratio"),
    ("processor_idle_percent", "network thread idle ratio"),
    ("purgatorysize", "purgatory size"),
    ("messagesin", "messages in"),
    ("_bytesin", "bytes in"),
    ("_bytesout", "bytes out"),
    ("consumergroup_lag", "consumer lag"),
];

/// A title such as "HTTP requests per second by code".
pub fn query_title(ask: &Ask) -> String {
    let title = match ask.kind() {
        QueryKind::PromqlRange { text, .. } if lists_broker_scrapes(text) => {
            "Successful scrapes per broker".to_owned()
        }
        QueryKind::PromqlRange { text, .. } if covers_request_path(text) => {
            "Request path metrics".to_owned()
        }
        QueryKind::PromqlRange { text, .. } | QueryKind::PromqlInstant { text } => {
            Outline::scan(text)
                .title()
                .unwrap_or_else(|| text.replace(POD_SUFFIX, ".*").replace("|\"", "\""))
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
            ask.name_calculation()
        }
        QueryKind::Statement(_) | QueryKind::Esql { .. } => ask.text().to_owned(),
    };
    shorten(&title.split_whitespace().collect::<Vec<_>>().join(" "), MAX_TITLE_CHARS)
}

/// The title of one line of a query, such as "Free bytes (mount point /data, node db-1)". `labels`
/// are those that select the line, and its subject among them comes before the query's own filters.
pub fn title_line(ask: &Ask, labels: &[(String, String)]) -> String {
    let mut outline = Outline::scan(ask.text());
    let subject = find_subject(labels);
    let mut details: Vec<String> = (subject.iter())
        .map(|part| outline.name_workload(part.label).unwrap_or_else(|| part.to_string()))
        .collect();
    if !subject.is_empty() {
        let only_locates = |label: &str, value: &str| {
            let is_own = labels.iter().any(|own| own.0 == label && own.1 == value);
            let is_place = is_instance_label(label)
                || LabelRole::Deployable.includes(label)
                || matches!(label, "endpoint" | "device" | "fstype");
            names_exporter(label, value) || is_own && is_place
        };
        // An exporter writes a condition that holds as `status="true"`, which adds nothing to its name.
        outline.matchers.retain(|&[label, operator, value]| {
            let is_noise = only_locates(label, value) || value == "true";
            subject.iter().all(|part| part.label != label)
                && !(operator.starts_with('=') && is_noise)
        });
    }
    let Some(mut title) = outline.name_measure() else { return query_title(ask) };
    let room = if details.is_empty() { MAX_FILTERS } else { 1 };
    details.extend(outline.list_filters().into_iter().take(room));
    title = shorten(&title, MAX_TITLE_CHARS);
    if !details.is_empty() {
        title += &format!(" ({})", shorten(&details.join(", "), 2 * MAX_TITLE_CHARS));
    }
    title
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

/// The parts of a PromQL query before its first set operator.
#[derive(Default)]
struct Outline<'a> {
    metrics: Vec<&'a str>,
    functions: Vec<&'a str>,
    groups: Vec<&'a str>,
    /// The first selector's label, operator and value triples.
    matchers: Vec<[&'a str; 3]>,
    quantile: Option<&'a str>,
    /// The first arithmetic operator between two metrics.
    operator: Option<&'a str>,
    /// Whether the result is subtracted from a constant, which inverts its meaning.
    is_inverted: bool,
    /// Whether it is subtracted from the current time.
    is_age: bool,
    /// The operator and the number with which the first selector itself is compared.
    comparison: Option<[&'a str; 2]>,
}

impl<'a> Outline<'a> {
    fn scan(text: &'a str) -> Self {
        let mut outline = Self::default();
        let mut tokens = tokenize(text).peekable();
        let mut follows_selector = false;
        while let Some(token) = tokens.next() {
            let next = tokens.peek().copied().unwrap_or_default();
            let mut until =
                |end: &str| tokens.by_ref().take_while(|token| *token != end).collect::<Vec<_>>();
            match token {
                "or" | "and" | "unless" => {
                    // In `(errors or zero) / requests`, the first part is not what is measured.
                    if outline.operator.is_none() && tokens.any(|later| later == "/") {
                        return Self::default();
                    }
                    break;
                }
                "[" => drop(until("]")),
                "{" => outline.add_matchers(&until("}")),
                "histogram_quantile" => outline.quantile = until(",").last().copied(),
                "==" | "!=" | "<" | ">" if follows_selector => {
                    outline.comparison = next.parse::<f64>().is_ok().then_some([token, next]);
                }
                "-" if outline.metrics.is_empty() && outline.calls(&["time"]) => {
                    outline.is_age = true;
                }
                "-" if outline.metrics.is_empty() => outline.is_inverted = true,
                "+" | "-" | "*" | "/" if outline.metrics.len() == 1 => {
                    outline.operator = Some(token)
                }
                _ if LABEL_LISTS.contains(&token) => {
                    let mut labels = if next == "(" { until(")") } else { Vec::new() };
                    labels.retain(|label| is_name(label) && *label != "le");
                    if token == "by" && outline.groups.is_empty() {
                        outline.groups = labels;
                    }
                }
                _ if !is_name(token) || KEYWORDS.contains(&token.to_lowercase().as_str()) => {}
                _ if ["(", "by", "without"].contains(&next) => outline.functions.push(token),
                _ => outline.metrics.push(token),
            }
            follows_selector = outline.metrics == [token] || follows_selector && token == "{";
        }
        outline
    }

    fn add_matchers(&mut self, tokens: &[&'a str]) {
        for matcher in tokens.split(|token| *token == ",") {
            let &[label, operator, value] = matcher else { continue };
            let value = value.trim_matches(['"', '\'', '`']);
            match (label, operator) {
                ("__name__", "=") => self.metrics.push(value),
                ("quantile", "=") => self.quantile = Some(value),
                _ if self.metrics.len() == 1 => self.matchers.push([label, operator, value]),
                _ => {}
            }
        }
    }

    fn calls(&self, names: &[&str]) -> bool {
        self.functions.iter().any(|function| names.contains(function))
    }

    fn title(&self) -> Option<String> {
        if self.calls(&["count_values"]) && self.metrics.first()?.ends_with("partition_leader") {
            return Some("Partitions led per broker".to_owned());
        }
        let mut title = self.name_measure()?;
        if !self.groups.is_empty() {
            title.push_str(&format!(" by {}", self.groups.join(", ")));
        }
        append_filters(&mut title, self.list_filters());
        Some(title)
    }

    /// `None` unless the query selects all pods of a workload by this label.
    fn name_workload(&self, label: &str) -> Option<String> {
        let mut own = self.matchers.iter().filter(|[name, ..]| *name == label);
        let pattern = own.find_map(|[.., value]| value.strip_suffix(POD_SUFFIX))?;
        Some(format!("pods of {}", describe_pattern(pattern)?))
    }

    fn list_filters(&self) -> Vec<String> {
        self.matchers.iter().filter_map(|matcher| self.describe_matcher(matcher)).collect()
    }

    /// The title without groups and filters.
    fn name_measure(&self) -> Option<String> {
        let mut title = self.describe_measure()?;
        if self.is_age {
            let event = title.trim_end_matches(" timestamp").trim_end_matches(" time");
            title = format!("time since {event}");
        }
        if self.calls(&["predict_linear"]) {
            title.push_str(", forecast");
        }
        if self.is_inverted {
            title.push_str(", inverted");
        }
        if let Some(digits) = self.quantile.and_then(|quantile| quantile.strip_prefix("0.")) {
            let (whole, fraction) = digits.split_at_checked(2).unwrap_or((digits, ""));
            title.push_str(format!(", p{whole:0<2}.{fraction}").trim_end_matches('.'));
        }
        title.get_mut(..1)?.make_ascii_uppercase();
        Some(title)
    }

    /// `None` for a matcher that the legend explains better, or that says nothing.
    fn describe_matcher(&self, &[label, operator, value]: &[&str; 3]) -> Option<String> {
        let negation = if operator.starts_with('!') { "not " } else { "" };
        let value = match (operator.ends_with('~'), value) {
            (_, "") | (true, ".*" | ".+") => return None,
            (false, _) => value.to_owned(),
            (true, _) => match describe_pattern(value) {
                Some(plain) => plain,
                None if self.groups.contains(&label) => return None,
                None => return Some(format!("filtered by {label}")),
            },
        };
        let label = if is_name(&value) { String::new() } else { format!("{label} ") };
        Some(format!("{label}{negation}{value}"))
    }

    fn describe_measure(&self) -> Option<String> {
        let first = *self.metrics.first()?;
        let name = describe_metric(first);
        if let Some([operator, limit]) = self.comparison.filter(|_| self.calls(&["count"])) {
            let counted = match (first, operator, limit) {
                ("up", "==", "0") => "targets that are down".to_owned(),
                _ => format!("series with {name} {operator} {limit}"),
            };
            match (self.metrics.get(1), self.operator) {
                (None, _) => return Some(counted),
                (Some(second), Some("/")) if *second == first => {
                    return Some(format!("share of {counted}"));
                }
                _ => {}
            }
        }
        Some(match self.metrics.get(1).copied().zip(self.operator) {
            Some((second, "/")) if second == first => format!("ratio of {name}"),
            Some((second, "/")) if first.ends_with("_sum") && second.ends_with("_count") => {
                format!("average {}", describe_metric(first.trim_end_matches("_sum")))
            }
            // Multiplying by an info metric only adds its labels.
            Some((second, "*")) if second.ends_with("_info") && self.functions.is_empty() => name,
            Some((second, operator)) => {
                let second = describe_metric(second);
                format!("{name} {operator} {}", drop_shared_words(&second, &name))
            }
            None if self.quantile.is_some() => name,
            None if self.calls(&["absent", "absent_over_time"]) => format!("absence of {name}"),
            None if self.calls(&["count", "count_values"]) => format!("series of {name}"),
            None if self.calls(&["count_over_time"]) => format!("samples of {name}"),
            None if self.calls(&["delta", "deriv", "changes"]) => format!("change in {name}"),
            None if self.calls(&["increase"]) => format!("increase in {name}"),
            None if self.calls(&["rate", "irate"]) => match self.operator {
                Some(_) => format!("rate of {name}"),
                None => format!("{name} per second"),
            },
            None => name,
        })
    }
}

/// Adds as many of the first filters as fit.
fn append_filters(title: &mut String, mut filters: Vec<String>) {
    filters.truncate(MAX_FILTERS);
    while !filters.is_empty() {
        let suffix = format!(" ({})", filters.join(", "));
        if title.chars().count() + suffix.chars().count() <= MAX_TITLE_CHARS {
            title.push_str(&suffix);
            return;
        }
        filters.pop();
    }
}

/// Rewrites a simple regular expression: `5..` as `5xx`, `web-.*` as `web-*` and `a|b` as `a or b`.
/// The suffix of a workload's pods is left out, and so is an empty last alternative.
fn describe_pattern(pattern: &str) -> Option<String> {
    let pattern = pattern.trim_end_matches('|').replace(POD_SUFFIX, "");
    let is_simple = !pattern.contains(['(', '[', '{', '\\', '?', '^', '$'])
        && pattern.split('|').count() <= MAX_ALTERNATIVES;
    let text = pattern.replace(".*", "*").replace(".+", "*").replace("..", "xx");
    is_simple.then(|| text.replace('|', " or "))
}

/// Removes the leading words that `name` shares with `other`, but never its last word.
fn drop_shared_words<'a>(mut name: &'a str, other: &str) -> &'a str {
    for word in other.split(' ') {
        match name.split_once(' ') {
            Some((first, rest)) if first == word => name = rest,
            _ => break,
        }
    }
    name
}

fn describe_metric(metric: &str) -> String {
    let metric = metric.to_lowercase();
    let is_known = |(part, _): &&(&str, &str)| metric.contains("kafka") && metric.contains(part);
    if let Some((_, name)) = KAFKA_NAMES.iter().find(is_known) {
        let suffix = if metric.ends_with("_count") { " count" } else { "" };
        return format!("{name}{suffix}");
    }
    let mut words: Vec<&str> = metric.split(['_', ':', '.']).collect();
    while words.len() > 1 && words.pop_if(|word| SUFFIXES.contains(word)).is_some() {}
    let spell =
        |word: &str| if ACRONYMS.contains(&word) { word.to_uppercase() } else { word.to_owned() };
    words.into_iter().map(spell).collect::<Vec<_>>().join(" ")
}

fn is_name(token: &str) -> bool {
    token.starts_with(|first: char| first.is_alphabetic() || first == '_')
}

/// Splits PromQL into words, strings and punctuation, and drops comments.
fn tokenize(text: &str) -> impl Iterator<Item = &str> {
    let is_code = |token: &Token<'_>| !matches!(token.kind, TokenKind::Space | TokenKind::Comment);
    scanner::promql(text).filter(is_code).map(|token| token.text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_title_names_the_measure_its_groups_and_its_filters() {
        for (text, expected) in [
            ("sum by (code) (rate(http_requests_total[1m]))", "HTTP requests per second by code"),
            ("sum(rate(orders_total[5m])) by (shop) * 60", "Rate of orders by shop"),
            (
                "histogram_quantile(0.999, sum by (le) (rate(db_wait_seconds_bucket[5m])))",
                "DB wait, p99.9",
            ),
            (
                r#"sum(rate(calls{code=~"5.."}[1m])) / sum(rate(calls[1m]))"#,
                "Ratio of calls (code 5xx)",
            ),
            ("rate(wait_seconds_sum[1m]) / rate(wait_seconds_count[1m])", "Average wait"),
            (
                r#"kafka_network_requestmetrics_localtimems{request="Produce",quantile="0.5"} or up"#,
                "Local time, p50 (Produce)",
            ),
            ("# a comment\nup{job!=\"a}\"} offset 5m", "Up (not a})"),
            ("1 - disk_free / disk_size", "Disk free / size, inverted"),
            (r#"sum by (route) (calls{route=~"/a/(b|c.*)",job="api"})"#, "Calls by route (api)"),
            (r#"sum(calls{route=~"/a/(b|c.*)",pod!=""})"#, "Calls (filtered by route)"),
            (r#"calls{pod=~"web-.*",zone!~"a|b"}"#, "Calls (web-*, not a or b)"),
            ("predict_linear(free_bytes[1h], 86400)", "Free bytes, forecast"),
            ("free_bytes * on (instance) group_left (nodename) node_uname_info", "Free bytes"),
            ("(rate(a[1m]) or vector(0)) / b", "(rate(a[1m]) or vector(0)) / b"),
            ("time() - round_start_time_seconds", "Time since round start"),
            (
                r#"100 * count(up{job="post"} == 0) / count(up{job="post"})"#,
                "Share of targets that are down (post)",
            ),
            ("count(depth > 5)", "Series with depth > 5"),
            ("count(up) == 0", "Series of up"),
            (r#"calls{cluster=~"eu|"}"#, "Calls (eu)"),
            ("vector(1)", "vector(1)"),
            ("up{job=\"é", "Up (é)"),
        ] {
            assert_eq!(query_title(&Ask::PromqlInstant { text: text.to_owned() }), expected);
        }
    }
}
