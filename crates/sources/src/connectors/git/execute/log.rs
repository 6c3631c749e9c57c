//! Lists commits.
//!
//! A merged commit keeps its earlier date, so a time range selects by the date at which a change
//! reached the branch, which is that of a commit on its line of first parents.

use super::{COMMIT_FORMAT, DIFF_OPTIONS, FIRST_PARENT_DIFFS, list_paths};
use crate::connectors::git::command::Command;
use crate::connectors::git::problem::{Cause, Problem};
use crate::connectors::git::program::Repository;
use crate::connectors::git::record::{self, Record};
use evidence::time::{Micros, Window};

const DEFAULT_COMMITS: u32 = 200;
/// The end of 2099, after which git reads no dates.
const MAX_SECS: i64 = 4_102_444_799;
/// A merge cannot stand for its commits under these options.
const COMMIT_FILTERS: [&str; 3] = ["--no-merges", "--author=", "--grep="];

pub(super) async fn read(
    command: &Command,
    repository: &Repository,
    hashes: &[&str],
    window: Window,
    record: &mut Record,
) -> Result<Vec<u8>, Problem> {
    if command.limit.is_none() {
        record.add(record::LIMIT, DEFAULT_COMMITS);
    }
    let mut selection = vec![hashes.join(if command.is_symmetric { "..." } else { ".." })];
    if command.uses_window {
        record.add(record::WINDOW, window.text());
        selection = select_window(command, repository, &selection.concat(), window).await?;
        if selection.is_empty() {
            return Ok(Vec::new());
        }
    }
    let limit = format!("--max-count={}", command.limit.unwrap_or(DEFAULT_COMMITS + 1));
    // `%m` is `<` or `>`, for the end of the range that has the commit.
    let format = COMMIT_FORMAT.replace("%H", if command.is_symmetric { "%m%H" } else { "%H" });
    let mut options = vec!["log", "--name-only", &format, &limit];
    options.extend(DIFF_OPTIONS);
    options.extend(command.options.iter().chain(&selection).map(String::as_str));
    let (options, paths) = (options.as_slice(), list_paths(command));
    match repository.read(&[options, &paths].concat()).await {
        // Git reads whole files to find those that were both renamed and changed.
        Err(problem) if problem.cause == Cause::Memory => {
            repository.read_large(&[options, &["--find-renames=100%"], &paths].concat()).await
        }
        output => output,
    }
}

/// The arguments that select what reached `tip` in the window. Empty if it had no commit yet.
async fn select_window(
    command: &Command,
    repository: &Repository,
    tip: &str,
    window: Window,
) -> Result<Vec<String>, Problem> {
    let (start, end) = (window.start.secs(), window.end.secs());
    let has = |name: &str| command.options.iter().any(|option| option.starts_with(name));
    let merges = if has("--all") {
        // Keeps the commits of every branch, and the merges that brought a change to a path.
        "--show-pulls"
    } else if COMMIT_FILTERS.into_iter().any(has) {
        let Some(last) = find_tip(repository, tip, end).await? else { return Ok(Vec::new()) };
        let earlier = find_tip(repository, &last, start - 1).await?;
        let mut selection = vec![FIRST_PARENT_DIFFS.to_owned(), last];
        selection.extend(earlier.map(|hash| format!("^{hash}")));
        return Ok(selection);
    } else {
        "--first-parent"
    };
    let (since, until) = (format_limit("--since", start), format_limit("--until", end));
    Ok(vec![merges.to_owned(), FIRST_PARENT_DIFFS.to_owned(), since, until, tip.to_owned()])
}

/// The commit that a branch was at, at that time.
async fn find_tip(
    repository: &Repository,
    branch: &str,
    secs: i64,
) -> Result<Option<String>, Problem> {
    let until = format_limit("--until", secs);
    let arguments = ["rev-list", "--max-count=1", "--first-parent", &until, branch, "--"];
    let listed = repository.read(&arguments).await?;
    Ok(String::from_utf8_lossy(&listed).lines().next().map(str::to_owned))
}

fn format_limit(option: &str, secs: i64) -> String {
    format!("{option}={}", Micros::from_secs(secs.clamp(0, MAX_SECS)).rfc3339())
}
