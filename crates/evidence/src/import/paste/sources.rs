//! Matches a pasted URL to a configured source.

use super::{Context, KnownSource};
use crate::query::SourceKind;
use std::collections::BTreeSet;
use url::Url;

const DEFAULT_TIME_FIELD: &str = "@timestamp";

impl Context<'_> {
    /// Selects a source by its URL and by `hint`, a data source name or an index. Returns `None` if several sources fit equally well.
    pub(super) fn find_source(
        &self,
        kind: SourceKind,
        url: &Url,
        hint: &str,
        notes: &mut Vec<String>,
    ) -> Option<String> {
        let of_kind: Vec<_> = self.sources.iter().filter(|source| source.kind == kind).collect();
        let longest = of_kind.iter().filter_map(|source| match_length(source, url)).max();
        let candidates: Vec<_> =
            of_kind.into_iter().filter(|source| match_length(source, url) == longest).collect();
        let hinted: Vec<_> =
            candidates.iter().filter(|source| self.fits_hint(source, hint)).copied().collect();
        let source = match (hinted.as_slice(), candidates.as_slice()) {
            ([only], _) | (_, [only]) => Some(only.name.clone()),
            _ => None,
        };
        match (&source, longest) {
            (Some(_), Some(_)) => {}
            (Some(name), None) => notes.push(format!(
                "The URL does not belong to a configured source; {name} is the closest match."
            )),
            (None, Some(_)) => notes.push(
                "Several sources share this URL; check that this is the right one.".to_owned(),
            ),
            (None, None) => notes.push(
                "The URL does not belong to a configured source; check that this is the right one."
                    .to_owned(),
            ),
        }
        source
    }

    /// Returns the time field of `source` or, if the source is unknown, the one that all search sources share.
    pub(super) fn find_time_field(&self, source: Option<&str>, notes: &mut Vec<String>) -> String {
        let candidates = self
            .search_defaults
            .iter()
            .filter(|(name, _)| source.is_none_or(|source| source == name.as_str()));
        let fields: BTreeSet<&str> =
            candidates.map(|(_, defaults)| defaults.time_field.as_str()).collect();
        let field = fields
            .first()
            .copied()
            .filter(|field| fields.len() == 1 && !field.is_empty())
            .unwrap_or(DEFAULT_TIME_FIELD);
        notes.push(format!("The URL does not name a time field; {field} is used."));
        field.to_owned()
    }

    fn fits_hint(&self, source: &KnownSource, hint: &str) -> bool {
        let covers = |index: &str| {
            index == hint || index.strip_suffix('*').is_some_and(|prefix| hint.starts_with(prefix))
        };
        let has_index =
            self.search_defaults.get(&source.name).is_some_and(|defaults| covers(&defaults.index));
        !hint.is_empty() && (source.name.eq_ignore_ascii_case(hint) || has_index)
    }
}

/// Returns the path length of the source's longest base URL that `url` lies under.
fn match_length(source: &KnownSource, url: &Url) -> Option<usize> {
    let length = |base: Url| {
        let path = base.path().trim_end_matches('/');
        let same_host = base.host_str() == url.host_str()
            && base.port_or_known_default() == url.port_or_known_default();
        let rest = url.path().strip_prefix(path)?;
        (same_host && (rest.is_empty() || rest.starts_with('/'))).then_some(path.len())
    };
    source.base_urls.iter().filter_map(|base| length(Url::parse(base).ok()?)).max()
}
