//! Parser for demo scripts, one file per stream.
//!
//! `server/demo/README.md` describes the format. An entry is an unindented header (timestamp, verb and
//! options) followed by an indented body. Errors name the file and line.

mod body;
mod commands;
mod header;

use evidence::time::Micros;
use ledger::id::{ActorId, AnyId, StreamKey};
use ledger::model::command::Command;
use ledger::rules::episodes::LevelChoice;

/// The language of the query that stands for a submitted form until the replay.
pub(super) const FORM: &str = "form";

/// One entry of a script.
#[derive(Clone, Debug)]
pub struct Entry {
    pub at: Micros,
    pub place: Place,
    pub actor: ActorId,
    /// The ID the entry is expected to create.
    pub makes: Option<AnyId>,
    /// The policy, failure reason, blob reference and base versions are filled in during replay.
    pub commands: Vec<Command>,
    /// The level to set, in an entry that has no commands.
    pub level: Option<LevelChoice>,
    /// Content to store as a blob.
    pub attached: Option<Attached>,
    /// The query is cancelled while queued, so it has no result.
    pub unanswered: bool,
}

/// Content of a file, paste or image.
#[derive(Clone, Debug)]
pub struct Attached {
    pub media_type: &'static str,
    pub bytes: Vec<u8>,
}

/// A source location in a script.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Place {
    pub file: &'static str,
    /// Starts at 1.
    pub line: usize,
}

/// An embedded script file.
#[derive(Clone, Copy, Debug)]
pub struct Script {
    pub file: &'static str,
    pub text: &'static str,
}

/// The user who performs the entries below the line that declares them.
struct Author {
    actor: ActorId,
    /// `None` for the coordinator.
    stream: Option<StreamKey>,
    /// The source that the stream queries.
    source: Option<String>,
}

/// A syntax error in a script.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{} line {}: {what}", place.file, place.line)]
pub struct SyntaxError {
    pub place: Place,
    /// The error message.
    pub what: String,
}

/// Looks up an attachment by file name.
pub type FileLookup<'a> = &'a dyn Fn(&str) -> Option<&'static [u8]>;

pub fn parse(script: Script, files: FileLookup<'_>) -> Result<Vec<Entry>, SyntaxError> {
    let mut author = None;
    let mut entries = Vec::new();
    let mut lines = script.text.lines().enumerate().peekable();
    while let Some((index, line)) = lines.next() {
        let place = Place { file: script.file, line: index + 1 };
        let syntax_error = |what: String| SyntaxError { place, what };
        if line.trim().is_empty() || line.starts_with('#') {
            continue;
        }
        let names_author = line.starts_with(char::is_alphabetic) && line.contains(" by ");
        let Some(current_author) = author.as_ref().filter(|_| !names_author) else {
            author = Some(header::parse_author(line).map_err(syntax_error)?);
            continue;
        };
        if line.starts_with(' ') {
            return Err(syntax_error(
                "this line is indented, but does not follow an entry".to_owned(),
            ));
        }
        let mut body = Vec::new();
        while let Some((_, line)) =
            lines.next_if(|(_, line)| line.is_empty() || line.starts_with("    "))
        {
            body.push(line.get(4..).unwrap_or_default().trim_end());
        }
        while body.last() == Some(&"") {
            body.pop();
        }
        entries.push(
            commands::parse(current_author, place, line, &body, files).map_err(syntax_error)?,
        );
    }
    Ok(entries)
}

#[cfg(test)]
mod tests {
    use super::*;
    use ledger::model::command::NoteCommand;

    fn parse_error(text: &'static str) -> String {
        parse(Script { file: "a.story", text }, &|_| None).unwrap_err().to_string()
    }

    fn parse_first(text: &'static str) -> Entry {
        parse(Script { file: "a.story", text }, &|_| None).unwrap().remove(0)
    }

    #[test]
    fn an_unknown_verb_is_rejected_with_its_line() {
        assert_eq!(
            parse_error("metrics by m\n\n2026-09-10T13:00:00Z dance\n"),
            "a.story line 3: \"dance\" is not a known verb"
        );
    }

    #[test]
    fn a_time_that_depends_on_now_is_refused() {
        assert!(
            parse_error("metrics by m\nnow-1h join\n").contains("\"now-1h\" is not a timestamp")
        );
    }

    #[test]
    fn a_script_may_change_its_author() {
        let text = "a by x\n2026-09-10T13:00:00Z join\nb by y\n2026-09-10T13:00:00Z join\n";
        let entries = parse(Script { file: "a.story", text }, &|_| None).unwrap();
        assert_eq!(
            entries.iter().map(|entry| entry.actor.0.as_str()).collect::<Vec<_>>(),
            ["x", "y"]
        );
    }

    #[test]
    fn an_indented_line_needs_an_entry() {
        assert!(parse_error("metrics by m\n    text\n").contains("does not follow an entry"));
    }

    #[test]
    fn a_stream_without_a_source_cannot_query() {
        let text = "war-room by w\n2026-09-10T13:00:00Z run E-1\n    at 2026-09-10T13:00:00Z\n    promql up\n";
        assert!(parse_error(text).contains("has no source"));
    }

    #[test]
    fn lines_of_a_text_are_joined_and_items_stay_lines() {
        let entry =
            parse_first("c by c\n2026-09-10T13:00:00Z summary\n    One\n    two.\n    - three\n");
        assert_eq!(
            entry.commands,
            [Command::Note(NoteCommand::WriteStatus { text: "One two.\n- three".to_owned() })]
        );
    }

    #[test]
    fn quoted_lines_are_the_bytes_of_a_paste() {
        let entry =
            parse_first("w by w\n2026-09-10T13:00:00Z paste E-1\n    Title\n    | a\n    |   b\n");
        assert_eq!(entry.attached.unwrap().bytes, b"a\n  b\n");
    }
}
