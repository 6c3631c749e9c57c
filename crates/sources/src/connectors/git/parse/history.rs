//! Parses logs, commits and diffs.

use super::{Listing, add_field, count, unquote};
use evidence::display::format_count;
use evidence::query::code::field;
use evidence::reading::{Headline, Line};
use evidence::time::Micros;

/// Further paths of a commit are counted.
const MAX_PATHS: usize = 5;

/// Lines before a file's first hunk that repeat its heading.
const REDUNDANT: [&str; 5] = ["index ", "--- ", "+++ ", "similarity index ", "rename to "];

struct Commit<'a> {
    hash: &'a str,
    /// Empty outside `log A...B`.
    side: &'static str,
    at: Micros,
    author: &'a str,
    refs: &'a str,
    subject: &'a str,
}

impl<'a> Commit<'a> {
    fn parse(text: &'a str) -> Option<Self> {
        let mut parts = text.strip_prefix("commit ")?.splitn(5, '\t');
        let (hash, at) = (parts.next()?, Micros::from_secs(parts.next()?.parse().ok()?));
        let (side, hash) = match hash.split_at_checked(1) {
            Some(("<", hash)) => (field::LEFT_SIDE, hash),
            Some((">", hash)) => (field::RIGHT_SIDE, hash),
            _ => ("", hash),
        };
        Some(Self {
            hash,
            side,
            at,
            author: parts.next()?,
            refs: parts.next()?,
            subject: parts.next()?,
        })
    }

    fn push<'l>(&self, listing: &'l mut Listing) -> Option<&'l mut Line> {
        self.hash.clone_into(&mut listing.commit);
        listing.url = listing.site.as_ref().map(|site| site.link_commit(self.hash));
        let line = listing.push(self.subject)?;
        line.at = Some(self.at);
        add_field(line, field::COMMIT, self.hash);
        add_field(line, field::AUTHOR, self.author);
        add_field(line, field::REFS, self.refs.replace("HEAD -> ", "").replace("tag: ", ""));
        add_field(line, field::SIDE, self.side);
        Some(line)
    }
}

pub(super) fn read_log(output: &str, limit: Option<u32>, listing: &mut Listing) -> Headline {
    let mut lines = output.lines().filter(|text| !text.is_empty()).peekable();
    while let Some(commit) = lines.next().and_then(Commit::parse) {
        if limit == Some(listing.total) {
            let shown = listing.total;
            listing
                .truncated
                .push(format!("the latest {shown} commits are shown; use -n for more"));
            return Headline::new(shown.to_string(), "commits or more");
        }
        let mut paths = std::iter::from_fn(|| lines.next_if(|text| Commit::parse(text).is_none()));
        let mut named: Vec<String> = paths.by_ref().take(MAX_PATHS).map(unquote).collect();
        let more = paths.count();
        named.extend((more > 0).then(|| format!("and {more} more")));
        if let Some(line) = commit.push(listing) {
            add_field(line, field::FILES, named.join(", "));
        }
    }
    count(listing.total, "commit")
}

/// Reads a diff or its statistics, with the commit if it comes first.
pub(super) fn read_diff(output: &str, listing: &mut Listing) -> Headline {
    let (mut files, mut added, mut removed) = (0_u32, 0_u64, 0_u64);
    // The next old and new line numbers, inside a hunk.
    let mut hunk: Option<(u32, u32)> = None;
    for text in output.lines() {
        if let Some(commit) = Commit::parse(text) {
            commit.push(listing);
        } else if let Some(path) = text.strip_prefix("diff --git ").map(read_new_path) {
            (files, hunk) = (files + 1, None);
            listing.start_file(path.clone());
            if let Some(line) = listing.push(&path) {
                add_field(line, field::PATH, path);
            }
        } else if let Some(starts) = read_hunk_starts(text) {
            hunk = Some(starts);
            listing.push(text);
        } else if let Some((old, new)) = &mut hunk {
            let sign = text.bytes().next();
            let (is_old, is_new) =
                (matches!(sign, Some(b' ' | b'-')), matches!(sign, Some(b' ' | b'+')));
            (added, removed) =
                (added + u64::from(is_new && !is_old), removed + u64::from(is_old && !is_new));
            let mut line = listing.push(text);
            for (applies, name, number) in [(is_old, field::OLD, old), (is_new, field::NEW, new)] {
                if let Some(line) = line.as_mut().filter(|_| applies) {
                    add_field(line, name, *number);
                }
                *number = number.saturating_add(u32::from(applies));
            }
        } else {
            read_note(text, listing);
        }
    }
    match (files, listing.total) {
        (0, 0) => Headline::new("no differences", ""),
        (0, total) => count(total, "line"),
        _ => {
            let files = format_count(files, "file");
            Headline::new(format!("{files} changed, {added} added, {removed} removed"), "")
        }
    }
}

/// Reads a line of a message or of statistics, or one that precedes a file's hunks.
fn read_note(text: &str, listing: &mut Listing) {
    if text.starts_with("deleted file")
        && let Some(heading) = listing.lines.last_mut()
    {
        heading.fields.retain(|(name, _)| name != field::URL);
    }
    let is_redundant = text == "---" || REDUNDANT.iter().any(|start| text.starts_with(start));
    if !is_redundant && !text.trim().is_empty() {
        listing.push(text.strip_prefix("    ").unwrap_or(text));
    }
}

/// Reads `a/OLD b/NEW`, in which a path may have spaces.
fn read_new_path(paths: &str) -> String {
    let halves = paths.split_at_checked(paths.len() / 2 + 1);
    let same = halves
        .filter(|(old, new)| old.strip_suffix(' ').and_then(|old| old.get(1..)) == new.get(1..));
    let start = || paths.rfind(" \"b/").or_else(|| paths.rfind(" b/"));
    let new = same.map(|(_, new)| new).or_else(|| paths.get(start()? + 1..));
    let new = unquote(new.unwrap_or(paths));
    new.strip_prefix("b/").unwrap_or(&new).to_owned()
}

/// Reads `@@ -36,15 +36,16 @@`.
fn read_hunk_starts(text: &str) -> Option<(u32, u32)> {
    let (old, new) = text.strip_prefix("@@ -")?.split_once(" +")?;
    let read_start = |range: &str| range.split([',', ' ']).next()?.parse::<u32>().ok();
    read_start(old).zip(read_start(new))
}
