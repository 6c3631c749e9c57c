//! Names a scope for people.

use super::{Extent, Link, Member, Scope};

/// More names would not fit on one line.
const MAX_NAMED_MEMBERS: usize = 6;

impl Scope {
    /// Such as `cart and postgres in prod`. `mark` writes each name, and must escape it if necessary.
    pub fn describe(&self, mark: &dyn Fn(&str) -> String) -> String {
        let named = self.members.iter().take(MAX_NAMED_MEMBERS);
        let mut names: Vec<_> = named.map(|member| mark(&member.to_string())).collect();
        if self.members.len() > names.len() {
            names.push(format!("{} more", self.members.len() - names.len()));
        }
        let mut text = match names.as_slice() {
            [] if self.extent == Extent::Undecided => return "nothing yet".to_owned(),
            [] => "everything".to_owned(),
            [only] => only.clone(),
            [others @ .., last] => format!("{} and {last}", others.join(", ")),
        };
        if !self.places.is_empty() {
            let places: Vec<_> = self.places.iter().map(|place| mark(&place.value)).collect();
            text += &format!(" in {}", places.join(", "));
        }
        if self.members.is_empty()
            && self.contents.iter().any(|contents| !contents.other_stages.is_empty())
        {
            text += ", apart from other stages";
        }
        for (subject, filter) in [("metrics", &self.label_filter), ("logs", &self.log_filter)] {
            if !filter.is_empty() {
                text += &format!(", with {subject} limited to {}", mark(filter));
            }
        }
        text
    }
}

/// A service is named with its namespace, because several teams may have an `api`.
impl std::fmt::Display for Member {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match (&self.namespace, &self.service) {
            (Some(namespace), Some(service)) => write!(formatter, "{namespace}/{service}"),
            _ => formatter.write_str(self.name()),
        }
    }
}

impl Link {
    /// The words that follow the name of a member.
    pub fn describe(&self) -> String {
        match self {
            Self::HasAlert => "has the alert".to_owned(),
            Self::CalledBy(caller) => format!("is called by {caller}"),
            Self::FailsWithIngress => "fails behind the ingress".to_owned(),
            Self::Shares(server) => format!("shares {server}"),
            Self::AddsConnections { server, before, after } => {
                format!("went from {before} to {after} connections to {server}")
            }
        }
    }
}
