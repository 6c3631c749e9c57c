//! The playbook file format and its validation.

use super::query::expand_variables;
use super::version::{Version, parse_version};
use evidence::query::promql;
use serde::Deserialize;
use std::collections::BTreeSet;

const MAX_ID_CHARS: usize = 40;
/// Leaves room for citations within the length limit of a hypothesis.
const MAX_TEXT_CHARS: usize = 1_000;
const MAX_TESTS: usize = 12;

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Playbook {
    pub id: String,
    pub title: String,
    pub description: String,
    #[serde(rename = "check")]
    pub checks: Vec<Check>,
    #[serde(rename = "hypothesis")]
    pub hypotheses: Vec<Hypothesis>,
    #[serde(default, rename = "question")]
    pub questions: Vec<Question>,
    #[serde(default)]
    pub mitigations: Vec<String>,
    #[serde(default)]
    pub follow_ups: Vec<String>,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Check {
    pub id: String,
    pub title: String,
    /// Whether a match suggests the playbook. Other checks only add context.
    #[serde(default)]
    pub key: bool,
    above: Option<f64>,
    at_least: Option<f64>,
    below: Option<f64>,
    #[serde(default)]
    pub unit: String,
    /// A caveat shown with the result.
    #[serde(default)]
    pub note: String,
    /// The same measurement in PromQL, once per exporter naming scheme.
    #[serde(default)]
    pub queries: Vec<String>,
    /// Compares the increase within five minutes instead of the value.
    #[serde(default)]
    pub counter: bool,
    /// For metrics that read zero when they are broken.
    #[serde(default)]
    pub zero_is_unverified: bool,
    pub file: Option<FileMeasure>,
    /// A match counts only if one of these checks matches too, or if none of them has data.
    #[serde(default)]
    pub(super) requires: Vec<String>,
    /// Like `requires`, but a match does not count if none of these checks has data.
    #[serde(default)]
    pub(super) confirmed_by: Vec<String>,
    /// A match does not count while one of these checks matches.
    #[serde(default)]
    pub(super) unless: Vec<String>,
    /// The broker that reports the value is not what the value is about.
    #[serde(default)]
    pub(super) cluster_wide: bool,
    /// Measures 1 if uploaded files show this Kafka version or a later one.
    min_kafka_version: Option<String>,
}

/// A measurement taken from uploaded files. Rebalances are also read from connected logs.
#[derive(Clone, Debug, Deserialize)]
#[serde(tag = "measure", rename_all = "kebab-case", deny_unknown_fields)]
pub enum FileMeasure {
    /// Threads waiting for one lock, with `frame` on their stack.
    LockWaiters {
        frame: String,
    },
    /// Milliseconds that logged requests waited for other brokers.
    RemoteTime {
        api: String,
    },
    /// Rebalances that one group started within five minutes.
    Rebalances,
    PartitionsPerMember,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Hypothesis {
    pub text: String,
    pub tests: Vec<Test>,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Test {
    pub stream: StreamRole,
    pub refuted_if: String,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Question {
    pub stream: StreamRole,
    pub text: String,
}

/// The kind of stream that should answer a question.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum StreamRole {
    Metrics,
    Logs,
    /// A stream without a source.
    Manual,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Threshold {
    Above(f64),
    AtLeast(f64),
    Below(f64),
}

impl Threshold {
    pub(super) fn is_met_by(self, value: f64) -> bool {
        match self {
            Self::Above(limit) => value > limit,
            Self::AtLeast(limit) => value >= limit,
            Self::Below(limit) => value < limit,
        }
    }

    /// The PromQL comparison operator and its right-hand side.
    pub(super) fn comparison(self) -> (&'static str, f64) {
        match self {
            Self::Above(limit) => (">", limit),
            Self::AtLeast(limit) => (">=", limit),
            Self::Below(limit) => ("<", limit),
        }
    }
}

#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct InvalidPlaybook(pub(super) String);

impl Playbook {
    /// Parses and validates a playbook in TOML.
    pub fn parse(text: &str) -> Result<Self, InvalidPlaybook> {
        let playbook: Self =
            toml::from_str(text).map_err(|error| InvalidPlaybook(error.to_string()))?;
        playbook.validate().map_err(InvalidPlaybook)?;
        Ok(playbook)
    }

    fn validate(&self) -> Result<(), String> {
        validate_id(&self.id)?;
        validate_text("title", &self.title)?;
        let mut ids = BTreeSet::new();
        for check in &self.checks {
            require(ids.insert(&check.id), "its ID is used twice")
                .and_then(|()| check.validate())
                .and_then(|()| self.validate_references(check))
                .map_err(|problem| format!("check \"{}\": {problem}", check.id))?;
        }
        require(self.checks.iter().any(|check| check.key), "no check has `key = true`")?;
        require(!self.hypotheses.is_empty(), "there is no hypothesis")?;
        for Hypothesis { text, tests } in &self.hypotheses {
            validate_text("hypothesis.text", text)?;
            let problem = format!("a hypothesis needs 1 to {MAX_TESTS} tests");
            require((1..=MAX_TESTS).contains(&tests.len()), &problem)?;
            tests.iter().try_for_each(|test| validate_text("refuted_if", &test.refuted_if))?;
        }
        self.questions
            .iter()
            .try_for_each(|question| validate_text("question.text", &question.text))?;
        self.mitigations.iter().try_for_each(|text| validate_text("mitigations", text))?;
        self.follow_ups.iter().try_for_each(|text| validate_text("follow_ups", text))
    }

    fn validate_references(&self, check: &Check) -> Result<(), String> {
        check.requires.iter().chain(&check.confirmed_by).chain(&check.unless).try_for_each(|id| {
            let exists = *id != check.id && self.checks.iter().any(|other| other.id == *id);
            require(exists, &format!("there is no other check with the ID \"{id}\""))
        })
    }
}

impl Check {
    pub fn threshold(&self) -> Threshold {
        match (self.at_least, self.below) {
            (Some(limit), _) => Threshold::AtLeast(limit),
            (_, Some(limit)) => Threshold::Below(limit),
            _ => Threshold::Above(self.above.unwrap_or_default()),
        }
    }

    pub(super) fn min_kafka_version(&self) -> Option<Version> {
        parse_version(self.min_kafka_version.as_deref()?)
    }

    fn validate(&self) -> Result<(), String> {
        validate_id(&self.id)?;
        validate_text("title", &self.title)?;
        let has_version = self.min_kafka_version().is_some();
        require(
            self.min_kafka_version.is_none() || has_version && self.file.is_none(),
            "`min_kafka_version` must look like \"2.7\" and cannot be used with `file`",
        )?;
        let limits: Vec<f64> =
            [self.above, self.at_least, self.below].into_iter().flatten().collect();
        require(
            matches!(limits[..], [limit] if limit.is_finite()),
            "set exactly one of `above`, `at_least` and `below` to a number",
        )?;
        require(
            !self.queries.is_empty() || self.file.is_some() || has_version,
            "set `queries` or `file`",
        )?;
        require(
            self.below.is_none() || (!self.counter && self.file.is_none()),
            "`counter` and `file` measure peaks, so they cannot be used with `below`",
        )?;
        self.queries.iter().map(|query| expand_variables(query)).try_for_each(|query| {
            promql::check(&query).map_err(|error| error.to_string())?;
            require(!promql::metric_names(&query).is_empty(), "a query names no metric")?;
            require(
                promql::check(&format!("abs({query})")).is_ok(),
                "a query must return an instant vector and must not end with a comment",
            )
        })
    }
}

fn require(condition: bool, problem: &str) -> Result<(), String> {
    if condition { Ok(()) } else { Err(problem.to_owned()) }
}

fn validate_id(id: &str) -> Result<(), String> {
    let is_valid = id.len() <= MAX_ID_CHARS
        && id.starts_with(|letter: char| letter.is_ascii_lowercase())
        && id.chars().all(|letter| matches!(letter, 'a'..='z' | '0'..='9' | '-'));
    let rule = format!("at most {MAX_ID_CHARS} lowercase letters, digits and hyphens");
    require(is_valid, &format!("the ID \"{id}\" must start with a letter and have {rule}"))
}

fn validate_text(key: &str, text: &str) -> Result<(), String> {
    let is_valid = (1..=MAX_TEXT_CHARS).contains(&text.trim().chars().count());
    require(is_valid, &format!("`{key}` must have 1 to {MAX_TEXT_CHARS} characters"))
}
