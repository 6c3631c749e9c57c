//! URL and form parameters. Translators remove the ones they use, so the rest can be reported.

use std::collections::BTreeSet;
use url::{Url, form_urlencoded};

/// Decoded names and values, in input order.
#[derive(Default)]
pub(super) struct Params(pub Vec<(String, String)>);

impl Params {
    pub fn parse(encoded: &str) -> Self {
        Self(form_urlencoded::parse(encoded.as_bytes()).into_owned().collect())
    }

    pub fn from_query(url: &Url) -> Self {
        Self::parse(url.query().unwrap_or_default())
    }

    /// Parses the parameters of a single-page application: `#/route?a=b`.
    pub(crate) fn from_fragment(url: &Url) -> Self {
        url.fragment()
            .and_then(|fragment| fragment.split_once('?'))
            .map_or_else(Self::default, |(_, encoded)| Self::parse(encoded))
    }

    pub fn contains(&self, name: &str) -> bool {
        self.0.iter().any(|(key, _)| key == name)
    }

    /// Removes the first parameter with this name and returns its value, unless that is blank.
    pub fn take(&mut self, name: &str) -> Option<String> {
        let position = self.0.iter().position(|(key, _)| key == name)?;
        Some(self.0.remove(position).1).filter(|value| !value.trim().is_empty())
    }

    /// Names the remaining parameters, except `harmless` ones. Values are omitted because they may be secret.
    pub(crate) fn note_unused(self, harmless: &[&str], notes: &mut Vec<String>) {
        let names: BTreeSet<&str> = self
            .0
            .iter()
            .map(|(name, _)| name.as_str())
            .filter(|name| !harmless.contains(name))
            .collect();
        if !names.is_empty() {
            notes.push(format!(
                "These parameters are not sent, so the result may differ: {}.",
                names.into_iter().collect::<Vec<_>>().join(", ")
            ));
        }
    }
}
