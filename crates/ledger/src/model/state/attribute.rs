//! Getters for optional fields.

use super::{AuthoredText, State};
use crate::id::AnyId;
use crate::model::event::Attribute;
use std::sync::Arc;

/// The fields that are set on an item or on the incident.
pub type Attributes = Vec<(Attribute, Arc<AuthoredText>)>;

impl State {
    /// Looks up a field of `item`, or of the incident if `item` is `None`.
    pub fn attribute(&self, item: Option<AnyId>, attribute: Attribute) -> Option<&str> {
        self.authored_attribute(item, attribute).map(|value| value.text.as_str())
    }

    /// Like [`Self::attribute`], with the author and citations.
    pub fn authored_attribute(
        &self,
        item: Option<AnyId>,
        attribute: Attribute,
    ) -> Option<&AuthoredText> {
        let attributes = match item {
            Some(id) => self.item_attributes.get(&id)?,
            None => &self.attributes,
        };
        attributes.iter().find(|(name, _)| *name == attribute).map(|(_, value)| value.as_ref())
    }
}

pub(crate) fn parse_key_figure(line: &str) -> Option<(&str, &str)> {
    let (value, label) = line.split_once('|')?;
    Some((value.trim(), label.trim()))
        .filter(|(value, label)| !value.is_empty() && !label.is_empty())
}

pub(crate) fn is_web_url(text: &str) -> bool {
    let rest = text.strip_prefix("https://").or_else(|| text.strip_prefix("http://"));
    rest.is_some_and(|rest| !rest.is_empty() && !rest.contains(char::is_whitespace))
}
