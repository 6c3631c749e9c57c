//! Matches the path of a stack frame to a file of the repository.
//!
//! A frame can have the folders of a deployment before the path, lack the folders of the sources,
//! or both: `/app/src/cart.js` may be `services/cart/src/cart.js`.

use crate::connectors::git::problem::{Cause, Problem};
use crate::connectors::git::program::{Object, Repository};
use evidence::query::code::abbreviate;
use std::collections::HashSet;

/// Files that mark a folder from which a program is built.
const MANIFESTS: [&str; 12] = [
    "Dockerfile",
    "Containerfile",
    "package.json",
    "go.mod",
    "Cargo.toml",
    "pyproject.toml",
    "requirements.txt",
    "pom.xml",
    "build.gradle",
    "build.gradle.kts",
    "Gemfile",
    "composer.json",
];

pub(super) struct Match {
    pub path: String,
    pub object: Object,
    /// Another path with the same ending, if there is one.
    pub rival: Option<String>,
}

/// `service` is empty unless the revision names one.
pub(super) async fn find_path(
    repository: &Repository,
    commit: &str,
    requested: &str,
    service: &str,
) -> Result<Match, Problem> {
    if let Some(object) = find_object(repository, commit, requested).await? {
        return Ok(Match { path: requested.to_owned(), object, rival: None });
    }
    let unknown = |detail: &str| {
        let commit = abbreviate(commit);
        Cause::UnknownPath.with(format!("{commit} has no path \"{requested}\".{detail}"))
    };
    let listed = repository.read(&["ls-tree", "-r", "-t", "-z", "--name-only", commit]).await?;
    if listed.len() as u64 > repository.max_bytes {
        return Err(unknown(" It has too many paths to look for a similar one."));
    }
    let listed = String::from_utf8_lossy(&listed);
    let (ending, folders) = find_longest_ending(&listed, requested).ok_or_else(|| unknown(""))?;
    let folder = match choose_folders(&listed, folders.clone(), service).as_slice() {
        [only] => *only,
        [first, second, ..] => {
            let paths = format!("{first}{ending} and {second}{ending}");
            return Err(unknown(&format!(" Several end in {ending}, such as {paths}.")));
        }
        [] => return Err(unknown("")),
    };
    let path = format!("{folder}{ending}");
    let rival = folders.iter().find(|own| **own != folder).map(|own| format!("{own}{ending}"));
    let object = find_object(repository, commit, &path).await?.ok_or_else(|| unknown(""))?;
    Ok(Match { path, object, rival })
}

/// The longest ending of `requested` that any path has, with what precedes it in each.
fn find_longest_ending<'a>(listed: &'a str, requested: &'a str) -> Option<(&'a str, Vec<&'a str>)> {
    let name = requested.rsplit('/').next()?;
    let paths: Vec<&str> = listed.split('\0').filter(|path| path.ends_with(name)).collect();
    let tails = requested.match_indices('/').filter_map(|(at, _)| requested.get(at + 1..));
    // A bare file name says too little, unless the path is plainly that of a deployment.
    let tails = tails.filter(|tail| tail.contains('/') || requested.starts_with('/'));
    std::iter::once(requested).chain(tails).find_map(|ending| {
        let starts = paths.iter().filter_map(|path| path.strip_suffix(ending));
        let folders: Vec<&str> = starts.filter(|it| it.is_empty() || it.ends_with('/')).collect();
        (!folders.is_empty()).then_some((ending, folders))
    })
}

/// Prefers the folders that are named after the service, and then those that hold a project.
fn choose_folders<'a>(listed: &str, mut folders: Vec<&'a str>, service: &str) -> Vec<&'a str> {
    let find_project = |path| MANIFESTS.iter().find_map(|name| str::strip_suffix(path, name));
    let projects: HashSet<&str> = listed.split('\0').filter_map(find_project).collect();
    let preferences: [&dyn Fn(&str) -> bool; 3] = [
        &|folder| !service.is_empty() && folder.split('/').any(|name| name == service),
        &|folder| !service.is_empty() && folder.contains(service),
        &|folder| projects.contains(folder),
    ];
    for is_preferred in preferences {
        if folders.iter().any(|folder| is_preferred(folder)) {
            folders.retain(|folder| is_preferred(folder));
        }
    }
    folders
}

async fn find_object(
    repository: &Repository,
    commit: &str,
    path: &str,
) -> Result<Option<Object>, Problem> {
    // Git would take a line break as the start of the next name.
    if path.contains('\n') {
        return Ok(None);
    }
    Ok(repository.find_objects(&[format!("{commit}:{path}")]).await?.pop().flatten())
}
