//! Which partitions a count of leaders is about.

use evidence::query::pattern::escape_pattern;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::fmt;

/// Neither this text nor the prefix can be a topic's name.
const CLUSTER: &str = "*";
const GROUP_PREFIX: &str = "group:";
/// A longer list of topics would push the rest of a headline off its line.
const MAX_NAMED_TOPICS: usize = 3;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum PartitionChoice {
    #[default]
    Cluster,
    /// Never empty.
    Topics(BTreeSet<String>),
    /// The topics whose whole name matches a regular expression.
    Pattern(String),
    /// The partitions that a consumer group reads.
    Group(String),
}

impl PartitionChoice {
    /// Reads `*`, `group:NAME`, a `/regex/`, or topics that commas or spaces separate. `None` if the
    /// text names nothing.
    pub fn parse(text: &str) -> Option<Self> {
        let text = text.trim();
        if text == CLUSTER {
            return Some(Self::Cluster);
        }
        if let Some(group) = text.strip_prefix(GROUP_PREFIX).map(str::trim) {
            return (!group.is_empty()).then(|| Self::Group(group.to_owned()));
        }
        if let Some(pattern) = text.strip_prefix('/') {
            let pattern = pattern.strip_suffix('/').unwrap_or(pattern);
            return (!pattern.is_empty()).then(|| Self::from_pattern(pattern));
        }
        let names = text.split([',', ' ', '\n']).filter(|name| !name.is_empty());
        let names: BTreeSet<String> = names.map(str::to_owned).collect();
        (!names.is_empty()).then_some(Self::Topics(names))
    }

    /// A pattern that only lists names becomes those topics, so that both forms are one choice.
    pub fn from_pattern(pattern: &str) -> Self {
        let is_literal = |name: &str| {
            let is_plain = |letter: char| letter.is_ascii_alphanumeric() || "_-".contains(letter);
            !name.is_empty() && name.split(r"\.").all(|part| part.chars().all(is_plain))
        };
        if pattern.split('|').all(is_literal) {
            Self::Topics(pattern.split('|').map(|name| name.replace('\\', "")).collect())
        } else {
            Self::Pattern(pattern.to_owned())
        }
    }

    /// The regular expression for its topics. Empty for the cluster and for a group.
    pub fn write_pattern(&self) -> String {
        match self {
            Self::Cluster | Self::Group(_) => String::new(),
            Self::Pattern(pattern) => pattern.clone(),
            Self::Topics(names) => {
                names.iter().map(|name| escape_pattern(name)).collect::<Vec<_>>().join("|")
            }
        }
    }

    pub fn group(&self) -> Option<&str> {
        if let Self::Group(group) = self { Some(group) } else { None }
    }

    /// The words that follow "the partitions of", such as `the topic orders`.
    pub fn describe(&self) -> String {
        match self {
            Self::Cluster => "the whole cluster".to_owned(),
            Self::Group(group) => format!("the group {group}"),
            Self::Pattern(pattern) => format!("the topics /{pattern}/"),
            Self::Topics(names) => {
                let names: Vec<&str> = names.iter().map(String::as_str).collect();
                match names.split_last() {
                    Some((only, [])) => format!("the topic {only}"),
                    Some((last, others)) if names.len() <= MAX_NAMED_TOPICS => {
                        format!("the topics {} and {last}", others.join(", "))
                    }
                    _ => {
                        let named = names.iter().copied().take(MAX_NAMED_TOPICS);
                        let named = named.collect::<Vec<_>>().join(", ");
                        let more = names.len().saturating_sub(MAX_NAMED_TOPICS);
                        format!("the topics {named} and {more} more")
                    }
                }
            }
        }
    }

    /// What a PromQL query of leaders selects. `None` if it leaves out partitions in a way that no
    /// choice describes.
    #[cfg(feature = "readers")]
    pub fn of_query(query: &str) -> Option<Self> {
        use evidence::query::promql::{parse, selectors};

        let (mut groups, mut topics) = (Vec::new(), Vec::new());
        for selector in selectors(&parse(query).ok()?) {
            for matcher in selector.matchers.matchers {
                let value = matcher.value;
                match (matcher.name.as_str(), matcher.op.to_string().as_str()) {
                    ("consumergroup", "=") => groups.push(Self::Group(value)),
                    ("topic", "=") => topics.push(Self::Topics([value].into())),
                    ("topic", "=~") => topics.push(Self::from_pattern(&value)),
                    ("consumergroup" | "topic" | "partition", _) => return None,
                    _ => {}
                }
            }
        }
        // A group's query lists its topics too, which spares the source the others.
        let mut named = if groups.is_empty() { topics } else { groups };
        named.dedup();
        (named.len() <= 1).then(|| named.pop().unwrap_or_default())
    }
}

/// The text that [`PartitionChoice::parse`] reads.
impl fmt::Display for PartitionChoice {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Cluster => formatter.write_str(CLUSTER),
            Self::Group(group) => write!(formatter, "{GROUP_PREFIX}{group}"),
            Self::Pattern(pattern) => write!(formatter, "/{pattern}/"),
            Self::Topics(names) => {
                formatter.write_str(&names.iter().cloned().collect::<Vec<_>>().join(","))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> PartitionChoice {
        PartitionChoice::parse(text).unwrap()
    }

    #[test]
    fn a_choice_survives_its_url() {
        for text in ["*", "group:eta calculator", "/core.*/", "audit,core.events"] {
            assert_eq!(parse(text).to_string(), text);
        }
        assert_eq!(PartitionChoice::parse(" group: "), None);
    }

    #[test]
    fn a_dot_in_a_name_matches_only_itself() {
        assert_eq!(parse("core.events audit").write_pattern(), r"audit|core\.events");
        assert_eq!(parse(r"/audit|core\.events/"), parse("core.events, audit"));
    }

    #[test]
    fn a_long_list_of_topics_says_how_many_it_leaves_out() {
        assert_eq!(parse("a").describe(), "the topic a");
        assert_eq!(parse("a b c").describe(), "the topics a, b and c");
        assert_eq!(parse("a b c d e").describe(), "the topics a, b, c and 2 more");
    }

    #[test]
    fn a_query_says_what_it_counts() {
        let read = PartitionChoice::of_query;
        assert_eq!(read(r#"leader{job="kafka"}"#), Some(parse("*")));
        assert_eq!(
            read(r#"leader{topic=~"a|b"} or stddev(leader{topic=~"a|b"})"#),
            Some(parse("a,b"))
        );
        assert_eq!(
            read(r#"leader{topic=~"a"} and lag{consumergroup="g"}"#),
            Some(parse("group:g"))
        );
        assert_eq!(read(r#"leader{topic!~"__.*"}"#), None);
        assert_eq!(read(r#"leader{topic="a"} or leader{topic="b"}"#), None);
    }
}
