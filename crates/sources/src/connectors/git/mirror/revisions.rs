//! Resolves names to commits.

use crate::connectors::git::problem::{Cause, Problem};
use crate::connectors::git::program::Repository;
use evidence::query::code::is_hash;

pub(in crate::connectors::git) struct Commit {
    pub hash: String,
    /// The name that matched.
    pub name: String,
}

impl Commit {
    /// If so, no fetch can change what the name means.
    pub(crate) fn is_named_by_hash(&self) -> bool {
        is_hash(&self.name) && self.hash.starts_with(&self.name)
    }
}

pub(super) async fn resolve(
    repository: &Repository,
    names: &[String],
) -> Result<Vec<Commit>, Problem> {
    let candidates: Vec<Vec<String>> = names.iter().map(|name| list_candidates(name)).collect();
    let peeled: Vec<String> =
        candidates.iter().flatten().map(|name| format!("{name}^{{commit}}")).collect();
    let mut objects = repository.find_objects(&peeled).await?.into_iter();
    let choose = |(name, candidates): (&String, Vec<String>)| {
        let own: Vec<_> = candidates.into_iter().zip(objects.by_ref()).collect();
        let found =
            own.into_iter().find_map(|(name, object)| Some(Commit { hash: object?.hash, name }));
        let unknown = || format!("No commit, tag or branch matches \"{name}\".");
        found.ok_or_else(|| Cause::UnknownRevision.with(unknown()))
    };
    names.iter().zip(candidates).map(choose).collect()
}

/// The name itself and, for `SERVICE@VERSION`, the usual names of that release's tag and any hash
/// in the version, as in the image tags `sha-HASH`, `main-HASH-42` and `1.3.0-2-gHASH`.
fn list_candidates(name: &str) -> Vec<String> {
    let mut candidates = vec![name.to_owned()];
    candidates.extend(name.strip_prefix("sha-").filter(|it| is_hash(it)).map(str::to_owned));
    let release = name.rsplit_once('@').filter(|(_, version)| !version.is_empty());
    let Some((service, version)) = release else { return candidates };
    let number = version.strip_prefix('v').unwrap_or(version);
    let own = ["-", "/", "@", "_"].map(|separator| format!("{service}{separator}"));
    let shared = ["", "release-", "release/"].map(str::to_owned);
    for prefix in own.into_iter().filter(|_| !service.is_empty()).chain(shared) {
        candidates.extend([format!("tags/{prefix}v{number}"), format!("tags/{prefix}{number}")]);
    }
    let words = version.rsplit(['-', '_', '.', '+']).map(|word| word.trim_start_matches('g'));
    candidates.extend(words.filter(|word| is_hash(word)).map(str::to_owned));
    candidates
}
