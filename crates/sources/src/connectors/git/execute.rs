//! Runs a parsed query on the mirror.
//!
//! Revisions reach git as hashes, and paths only after `--`.

mod large_files;
mod log;
mod paths;

use super::command::{Command, Form};
use super::mirror::Snapshot;
use super::problem::{Cause, Problem};
use super::program::Repository;
use super::record::{self, Record};
use evidence::display::format_count;
use evidence::query::code::abbreviate;
use evidence::time::Window;
use large_files::LISTING_OPTIONS;
use paths::{Match, find_path};

/// Shown before and after a single line.
const CONTEXT_LINES: u32 = 20;
/// Every repository has this tree.
const EMPTY_TREE: &str = "4b825dc642cb6eb9a060e54bf8d69288fbee4904";

/// Git quotes a path that has a tab, so none looks like this.
const COMMIT_FORMAT: &str = "--format=commit %H%x09%ct%x09%aN%x09%D%x09%s";
const DIFF_OPTIONS: [&str; 3] = ["--no-ext-diff", "--no-textconv", "--find-renames"];
const FIRST_PARENT_DIFFS: &str = "--diff-merges=first-parent";

pub(super) async fn run(
    command: &Command,
    snapshot: &Snapshot,
    window: Window,
) -> Result<Record, Problem> {
    let mut record = Record::default();
    for commit in &snapshot.commits {
        let name = commit.name.strip_prefix("tags/").unwrap_or(&commit.name);
        record.add(record::COMMIT, format!("{} {name}", commit.hash));
    }
    if let Some(cause) = snapshot.stale {
        record.add(record::STALE, cause.code());
    }
    let hashes: Vec<&str> = snapshot.commits.iter().map(|commit| commit.hash.as_str()).collect();
    let (repository, first) = (&snapshot.repository, hashes.first().copied().unwrap_or_default());
    if lacks_history(command, repository, first).await? {
        record.add(record::SHALLOW, true);
    }
    let (form, output) = match command.form {
        Form::File | Form::Blame => return read_file(command, repository, first, record).await,
        Form::Log => ("log", log::read(command, repository, &hashes, window, &mut record).await?),
        Form::Show | Form::Diff => {
            ("diff", compare(command, repository, &hashes, &mut record).await?)
        }
        Form::Grep => ("grep", search(command, repository, first, &mut record).await?),
    };
    record.add(record::FORM, form);
    record.output = output;
    if record.output.is_empty() {
        check_paths(repository, &hashes, &command.paths).await?;
    }
    Ok(record)
}

/// Whether the result depends on commits that a shallow repository may lack.
async fn lacks_history(
    command: &Command,
    repository: &Repository,
    commit: &str,
) -> Result<bool, Problem> {
    let oldest = repository.list_shallow_commits().await?;
    Ok(match command.form {
        Form::Log | Form::Blame => !oldest.is_empty(),
        Form::Diff => command.is_symmetric && !oldest.is_empty(),
        Form::Show => oldest.iter().any(|hash| hash == commit),
        Form::File | Form::Grep => false,
    })
}

fn list_paths(command: &Command) -> Vec<&str> {
    std::iter::once("--").chain(command.paths.iter().map(String::as_str)).collect()
}

async fn compare(
    command: &Command,
    repository: &Repository,
    hashes: &[&str],
    record: &mut Record,
) -> Result<Vec<u8>, Problem> {
    // The message is indented, so that none of its lines can pass for a diff.
    let message = format!("{COMMIT_FORMAT}%n%w(0,4,4)%b");
    let (start, format): (&[&str], &[&str]) = match command.form {
        Form::Show => (&["show", FIRST_PARENT_DIFFS], &[&message]),
        // Unlike `diff`, this never compares files outside the repository.
        _ if command.is_symmetric => (&["diff-tree", "-r", "--merge-base"], &[]),
        _ => (&["diff-tree", "-r"], &[]),
    };
    let changes = if command.is_stat { "--stat=160" } else { "--patch" };
    let options = [start, format, &DIFF_OPTIONS, &[changes]].concat();
    let operands = [hashes, &list_paths(command)].concat();
    match repository.read(&[&options[..], &operands].concat()).await {
        Err(problem) if problem.cause == Cause::Memory => {}
        output => return output,
    }
    // Shows the commit even if all its files are left out.
    let arguments = [&options[..], &["--sparse", "--always"], &operands].concat();
    let listing = [start, &["--format="], &LISTING_OPTIONS, &operands].concat();
    large_files::read_without(repository, &arguments, &listing, record).await
}

async fn search(
    command: &Command,
    repository: &Repository,
    commit: &str,
    record: &mut Record,
) -> Result<Vec<u8>, Problem> {
    let paths = list_paths(command);
    let mut arguments = vec!["grep", "--no-textconv", "--heading", "-n", "-I"];
    arguments.extend(command.options.iter().map(String::as_str));
    arguments.push(commit);
    arguments.extend(&paths);
    // A repetition takes memory for each character that it spans. If the C library runs out, it
    // reports no match instead of an error.
    let output = if command.options.iter().any(|option| option.contains(['*', '+', '{'])) {
        repository.read_large(&arguments).await
    } else {
        repository.read(&arguments).await
    };
    match output {
        Err(problem) if problem.cause == Cause::Memory => {}
        output => return output,
    }
    let listing =
        [&["diff-tree", "-r"][..], &LISTING_OPTIONS, &[EMPTY_TREE, commit], &paths].concat();
    large_files::read_without(repository, &arguments, &listing, record).await
}

/// Git finds nothing in a misspelled path, which must not pass for an empty result. Patterns are
/// alternatives, such as `*.yml *.yaml`, so one of them is enough.
async fn check_paths(
    repository: &Repository,
    commits: &[&str],
    paths: &[String],
) -> Result<(), Problem> {
    let (patterns, literals): (Vec<&str>, Vec<&str>) =
        paths.iter().map(String::as_str).partition(|path| path.contains('*'));
    let groups = literals.chunks(1).chain((!patterns.is_empty()).then_some(patterns.as_slice()));
    for group in groups.collect::<Vec<_>>() {
        let arguments = [&["rev-list", "--max-count=1"], commits, &["--"], group].concat();
        if repository.read(&arguments).await?.is_empty() {
            let named = group.join("\" or \"");
            return Err(Cause::UnknownPath.with(format!("No commit has a path \"{named}\".")));
        }
    }
    Ok(())
}

async fn read_file(
    command: &Command,
    repository: &Repository,
    commit: &str,
    mut record: Record,
) -> Result<Record, Problem> {
    let requested = command.paths.first().map_or("", String::as_str);
    let requested = if requested == "." { "" } else { requested.trim_end_matches('/') };
    let release = command.revisions.first().and_then(|name| name.rsplit_once('@'));
    let service = release.map_or("", |(service, _)| service);
    let Match { path, object, rival } = find_path(repository, commit, requested, service).await?;
    record.add(record::PATH, &path);
    if path != requested {
        record.add(record::REQUESTED_PATH, requested);
    }
    if let Some(rival) = rival {
        record.add(record::RIVAL_PATH, rival);
    }
    if object.is_tree {
        if command.form == Form::Blame || command.lines.is_some() {
            return Err(Cause::UnknownPath.with(format!("\"{path}\" is a folder.")));
        }
        record.add(record::FORM, "folder");
        record.output = repository.read(&["ls-tree", &object.hash]).await?;
        return Ok(record);
    }
    // Git streams a file above this size instead of loading it.
    let arguments = ["-c", "core.bigFileThreshold=1m", "cat-file", "blob", &object.hash];
    let content = repository.read(&arguments).await?;
    // Git's own rule.
    if content.iter().take(8_000).any(|byte| *byte == 0) {
        return Err(Cause::Binary.with(format!("{path} at {}", abbreviate(commit))));
    }
    // The rest of a file that exceeds the size limit is unknown.
    let lines = command.lines.filter(|_| content.len() as u64 <= repository.max_bytes);
    let lines = lines.map(|lines| fit_lines(lines, &content, &path)).transpose()?;
    if command.form == Form::Blame {
        drop(content);
        let range = lines.map(|(first, last)| format!("-L{first},{last}"));
        let mut arguments = vec!["blame", "--porcelain", "--no-textconv"];
        arguments.extend(range.as_deref());
        arguments.extend([commit, "--", &path]);
        record.add(record::FORM, "blame");
        record.output = repository.read(&arguments).await?;
        return Ok(record);
    }
    record.add(record::FORM, "file");
    record.output = match lines {
        Some((first, last)) => {
            record.add(record::FIRST_LINE, first);
            let wanted = split_lines(&content).take(last as usize).skip(first as usize - 1);
            wanted.flatten().copied().collect()
        }
        None => content,
    };
    Ok(record)
}

fn split_lines(content: &[u8]) -> impl Iterator<Item = &[u8]> {
    content.split_inclusive(|byte| *byte == b'\n')
}

fn fit_lines((first, last): (u32, u32), content: &[u8], path: &str) -> Result<(u32, u32), Problem> {
    let total = u32::try_from(split_lines(content).count()).unwrap_or(u32::MAX);
    if first > total {
        return Err(Cause::UnknownLine.with(format!("{path} has {}.", format_count(total, "line"))));
    }
    let context = if first == last { CONTEXT_LINES } else { 0 };
    Ok((first.saturating_sub(context).max(1), last.saturating_add(context).min(total)))
}

/// Lists the paths below `folder` on the default branch, or else tags and branches, newest first.
pub(super) async fn list_names(
    snapshot: &Snapshot,
    folder: Option<&str>,
) -> Result<Record, Problem> {
    let arguments: &[&str] = match folder {
        Some(folder) => &["ls-tree", "-r", "-t", "--name-only", "HEAD", "--", folder],
        None => &["for-each-ref", "--sort=-creatordate", "--format=%(refname:lstrip=2)"],
    };
    let mut record = Record::default();
    record.output = snapshot.repository.read(arguments).await?;
    Ok(record)
}
