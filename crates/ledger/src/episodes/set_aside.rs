//! What a person has declared unrelated to the incident.

use super::Episode;
use crate::event::Attribute;
use crate::id::MomentId;
use crate::state::State;
use evidence::time::{Micros, parse_timestamp};

const WHOLE_RULE: &str = "rule";

/// The value of [`Attribute::SetAside`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum SetAside {
    Rule,
    /// The episodes that include these times. With no times, nothing is set aside.
    Episodes(Vec<Micros>),
}

impl SetAside {
    /// Reads the word `rule`, or RFC 3339 times that are separated by spaces.
    pub fn parse(value: &str) -> Option<Self> {
        if value == WHOLE_RULE {
            return Some(Self::Rule);
        }
        let times = value.split_whitespace().map(|time| parse_timestamp(time, Micros(0)).ok());
        times.collect::<Option<_>>().map(Self::Episodes)
    }

    pub fn to_value(&self) -> String {
        match self {
            Self::Rule => WHOLE_RULE.to_owned(),
            Self::Episodes(times) => Vec::from_iter(times.iter().map(|at| at.rfc3339())).join(" "),
        }
    }

    pub(super) fn covers(&self, episode: &Episode) -> bool {
        match self {
            Self::Rule => true,
            Self::Episodes(times) => times.iter().any(|at| episode.includes(*at)),
        }
    }
}

impl State {
    pub fn find_set_aside(&self, rule: MomentId) -> Option<SetAside> {
        SetAside::parse(self.attribute(Some(rule.into()), Attribute::SetAside)?)
    }
}
