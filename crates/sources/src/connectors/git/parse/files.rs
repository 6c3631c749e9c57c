//! Parses files, folders, blame and searches.

use super::{Listing, add_field, count, unquote};
use evidence::query::code::{field, is_hash};
use evidence::reading::Headline;
use evidence::time::Micros;
use std::collections::HashMap;

pub(super) fn read_file(output: &str, path: &str, first: u32, listing: &mut Listing) -> Headline {
    listing.start_file(path.to_owned());
    for (number, text) in (first..=u32::MAX).zip(output.lines()) {
        if let Some(line) = listing.push(text) {
            line.index = number;
            add_field(line, field::LINE, number);
        }
    }
    count(listing.total, "line")
}

/// Reads the output of `git ls-tree`.
pub(super) fn read_folder(output: &str, listing: &mut Listing) -> Headline {
    for (object, name) in output.lines().filter_map(|text| text.split_once('\t')) {
        listing.push(&format!(
            "{}{}",
            unquote(name),
            if object.contains("tree") { "/" } else { "" }
        ));
    }
    count(listing.total, "path")
}

/// Reads the output of `git grep --heading -n`.
pub(super) fn read_matches(output: &str, listing: &mut Listing) -> Headline {
    for (start, text) in output.lines().filter_map(|text| text.split_once(':')) {
        if start == listing.commit {
            listing.start_file(unquote(text));
        } else if let Some(line) = listing.push(text) {
            let path = line.origin.1.clone();
            add_field(line, field::PATH, path);
            add_field(line, field::LINE, start);
        }
    }
    count(listing.total, "matching line")
}

#[derive(Default)]
struct Authorship<'a> {
    author: &'a str,
    subject: &'a str,
    at: Option<Micros>,
}

/// Reads the porcelain format, which describes each commit once. Of consecutive lines from one
/// commit, the first names it.
pub(super) fn read_blame(output: &str, path: &str, listing: &mut Listing) -> Headline {
    listing.start_file(path.to_owned());
    let mut commits: HashMap<&str, Authorship<'_>> = HashMap::new();
    let (mut hash, mut previous, mut number) = ("", "", 0);
    for text in output.lines() {
        let commit = commits.entry(hash).or_default();
        if let Some(text) = text.strip_prefix('\t') {
            let Some(line) = listing.push(text) else { continue };
            line.index = number;
            add_field(line, field::LINE, number);
            if std::mem::replace(&mut previous, hash) != hash {
                line.at = commit.at;
                add_field(line, field::COMMIT, hash);
                add_field(line, field::AUTHOR, commit.author);
                add_field(line, field::SUBJECT, commit.subject);
            }
            continue;
        }
        match text.split_once(' ') {
            Some(("author", author)) => commit.author = author,
            Some(("summary", subject)) => commit.subject = subject,
            Some(("committer-time", secs)) => commit.at = secs.parse().ok().map(Micros::from_secs),
            Some((next, numbers)) if is_hash(next) => {
                let last = numbers.split(' ').nth(1).and_then(|number| number.parse().ok());
                (hash, number) = (next, last.unwrap_or(0));
            }
            _ => {}
        }
    }
    count(listing.total, "line")
}
