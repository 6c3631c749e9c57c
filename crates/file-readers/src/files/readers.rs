//! The file formats. Each is a module that declares a [`Reader`], and an entry in [`READERS`].

pub(crate) mod election;
pub mod entries;
mod failure;
pub mod gc_log;
mod goroutines;
pub mod groups;
mod hot_threads;
mod jvm_crash;
pub mod kubectl;
pub mod log;
mod out_of_memory;
pub mod request_log;
pub mod thread_dump;
pub mod topics;
mod traces;
mod unread_json;

pub use crate::input::Options;
pub use kubectl::read_kubernetes_reply;

use crate::files::dumps::Dump;
use crate::files::report::{Content, FileAnalysis, Report};
use crate::input::{Decoder, Input, Sample};
use crate::logs::patterns::{Miner, Patterns, mine_while_reading};
use evidence::logs::entries::Entries;
use evidence::time::Micros;
use ledger::id::EvidenceId;
use serde::{Serialize, Serializer};
use std::io::{self, Read};
use std::str::FromStr;

/// The readers that a user can choose. The first that detects a file reads it, so specific formats
/// come before general ones.
pub const READERS: &[Reader] = &[
    traces::READER,
    jvm_crash::READER,
    thread_dump::READER,
    topics::READER,
    groups::READER,
    election::READER,
    request_log::READER,
    gc_log::READER,
    out_of_memory::READER,
    log::BROKER_READER,
    log::READER,
    goroutines::READER,
    hot_threads::READER,
    kubectl::READER,
    entries::READER,
    TEXT,
];

pub(crate) const TEXT: Reader = Reader::new(
    "text",
    "Plain text",
    |_| true,
    |input| input.read_lines(|_| Ok(())).map(|()| None),
);
pub(crate) const BINARY: Reader = Reader { name: "binary", label: "Binary file", ..TEXT };

type Detect = fn(&Sample<'_>) -> bool;
/// Returns `None` if the file has nothing in the format.
type Parse = fn(&mut Input<'_>) -> io::Result<Option<Content>>;
type ListDumps = fn(&FileAnalysis) -> Vec<Box<dyn Dump + '_>>;

/// A file format. It is compared, parsed and serialized by its name.
#[derive(Clone, Copy, Debug)]
pub struct Reader {
    /// The identifier on the command line, in JSON and in the ledger.
    pub name: &'static str,
    pub label: &'static str,
    detect: Detect,
    read: Parse,
    /// Whether its result has [timeline entries](crate::files::report::Present::list_entries).
    has_entries: bool,
    /// For the Thread dumps page.
    list_dumps: Option<ListDumps>,
    /// The title of another page that shows such a file, and its path up to the evidence ID.
    page: Option<(&'static str, &'static str)>,
    marks: Option<Marks>,
}

/// Identifies output that contains times, and would otherwise pass for a log.
#[derive(Clone, Copy, Debug)]
struct Marks {
    is_start: fn(&str) -> bool,
    /// Whether a line above the start belongs to the output.
    is_preamble: fn(&str) -> bool,
    /// Whether a line with a time and a level below the start is a log entry, and not a value.
    may_precede_log: bool,
}

impl Reader {
    const fn new(name: &'static str, label: &'static str, detect: Detect, read: Parse) -> Self {
        let (has_entries, list_dumps, page, marks) = (false, None, None, None);
        Self { name, label, detect, read, has_entries, list_dumps, page, marks }
    }

    /// The title and path of the page that shows a file of this format in depth.
    pub fn find_page(&self, evidence: EvidenceId) -> Option<(&'static str, String)> {
        let dumps = self.list_dumps.map(|_| ("Thread dumps", "thread-dumps?dump="));
        self.page.or(dumps).map(|(title, path)| (title, format!("{path}{evidence}")))
    }
}

impl Marks {
    const fn new(is_start: fn(&str) -> bool) -> Self {
        Self { is_start, is_preamble: |_| false, may_precede_log: false }
    }
}

impl PartialEq for Reader {
    fn eq(&self, other: &Self) -> bool {
        self.name == other.name
    }
}

impl Serialize for Reader {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.name.serialize(serializer)
    }
}

#[derive(Debug, thiserror::Error)]
#[error("\"{0}\" is not a file kind; use one of {names}", names = list_names().join(", "))]
pub struct UnknownFileKind(pub(crate) String);

impl FromStr for Reader {
    type Err = UnknownFileKind;

    fn from_str(name: &str) -> Result<Self, Self::Err> {
        let known = READERS.iter().find(|reader| reader.name == name);
        known.copied().ok_or_else(|| UnknownFileKind(name.to_owned()))
    }
}

pub fn list_names() -> Vec<&'static str> {
    READERS.iter().map(|reader| reader.name).collect()
}

/// Decodes a file, detects its kind, and parses it.
///
/// # Errors
/// Fails only if `source` does. Problems with the content are part of the result.
pub fn analyze(mut source: impl Read, options: &Options) -> io::Result<FileAnalysis> {
    analyze_as(None, &mut source, options)
}

/// Like [`analyze`], but `chosen` takes the place of the detected reader.
///
/// # Errors
/// Fails only if `source` does.
pub fn analyze_as(
    chosen: Option<Reader>,
    source: &mut dyn Read,
    options: &Options,
) -> io::Result<FileAnalysis> {
    analyze_input(chosen, Input::open(source, options)?)
}

/// Like [`analyze_as`], for output that was captured before it was recorded. Ages such as `5m` are
/// counted back from `captured_at`.
///
/// # Errors
/// Fails only if `source` does.
pub fn analyze_capture(
    chosen: Option<Reader>,
    source: &mut dyn Read,
    options: &Options,
    captured_at: Micros,
) -> io::Result<FileAnalysis> {
    let mut input = Input::open(source, options)?;
    input.captured_at = captured_at;
    analyze_input(chosen, input)
}

/// Like [`analyze_as`], but also gives the entries to `miner`, in the same pass.
///
/// # Errors
/// Fails only if `source` does.
pub fn analyze_with_patterns(
    reader: Option<Reader>,
    source: &mut dyn Read,
    options: &Options,
    miner: Miner,
) -> io::Result<(FileAnalysis, Patterns)> {
    mine_while_reading(source, options, miner, |input| analyze_input(reader, input))
}

/// The timeline entries that only the file's own reader finds, such as Kubernetes events.
pub fn list_entries(
    chosen: Option<Reader>,
    mut text: &[u8],
    options: &Options,
    captured_at: Micros,
) -> Option<Entries> {
    let mut input = Input::open(&mut text, options).ok()?;
    input.captured_at = captured_at;
    let reader = chosen.unwrap_or_else(|| detect(&input.sample()));
    if !reader.has_entries {
        return None;
    }
    let entries = analyze_input(Some(reader), input).ok()?.list_entries();
    (!entries.is_empty()).then_some(Entries { form: reader.label, entries, left_out: 0 })
}

/// The result view that numbers the rows of a file with this start, if its lines do not.
pub fn find_view(mut head: &[u8]) -> Option<&'static str> {
    let text = Decoder::open(&mut head).ok()?.read_chunk().ok()??;
    evidence::traces::is_trace_json(&text).then_some(traces::READER.name)
}

/// The dumps of a file, in its order.
pub fn list_dumps(analysis: &FileAnalysis) -> Vec<Box<dyn Dump + '_>> {
    analysis.reader.list_dumps.map(|list| list(analysis)).unwrap_or_default()
}

pub(crate) fn analyze_input(
    chosen: Option<Reader>,
    mut input: Input<'_>,
) -> io::Result<FileAnalysis> {
    let mut reader = chosen.unwrap_or_else(|| detect(&input.sample()));
    let is_general = [log::READER, log::BROKER_READER, TEXT].contains(&reader);
    // A user who says that the file is a log or text is believed.
    let failure =
        if is_general && chosen.is_some() { None } else { failure::find(&input.sample()) };
    if failure.is_some() && is_general {
        reader = TEXT;
    }
    let unread_json = if is_general && chosen.is_none() {
        unread_json::find(&input.sample(), reader != TEXT)
    } else {
        None
    };
    if unread_json.as_ref().is_some_and(|json| !json.follows_entry) {
        reader = TEXT;
    }
    let may_be_traces = match chosen {
        Some(chosen) => chosen == traces::READER,
        None => is_general || [traces::READER, entries::READER].contains(&reader),
    };
    let other_traces =
        if may_be_traces { traces::describe_other_format(&input.sample()) } else { None };
    // SIGQUIT writes a thread dump into the log, possibly far below the sample.
    if chosen.is_none() && reader != thread_dump::READER {
        input.pause_at(thread_dump::TITLE);
    }
    let mut content = (reader.read)(&mut input)?;
    if input.resume(thread_dump::OUTSIDE_DUMP)
        && let Some(dumps) = (thread_dump::READER.read)(&mut input)?
    {
        (reader, content) = (thread_dump::READER, Some(dumps));
    }
    let (input, mut warnings) = input.finish();
    warnings.extend(unread_json.map(|json| json.warning));
    if let Some(cause) = failure {
        match &content {
            None => {
                warnings.insert(0, "The command failed, so the file shows no result.".to_owned());
                let mut analysis = FileAnalysis::new(TEXT, None, input, warnings);
                analysis.summary = format!("The command failed: {cause}");
                return Ok(analysis);
            }
            Some(Content { report: Report::Topics(_), .. }) => {
                warnings.insert(
                    0,
                    format!("The command failed, so the result may be incomplete: {cause}"),
                );
            }
            Some(_) => {}
        }
    }
    if content.is_none() {
        if chosen.is_some_and(|reader| reader != TEXT) {
            warnings.insert(0, format!("The file could not be read as \"{}\".", reader.label));
        }
        reader = if input.is_binary() { BINARY } else { TEXT };
    }
    if reader != traces::READER {
        warnings.extend(other_traces);
    }
    Ok(FileAnalysis::new(reader, content, input, warnings))
}

fn detect(sample: &Sample<'_>) -> Reader {
    READERS.iter().copied().find(|reader| (reader.detect)(sample)).unwrap_or(TEXT)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::files::report::{Present, Section, row};

    #[derive(Debug, Default, Serialize)]
    struct Restarts {
        pods: Vec<String>,
    }

    impl Present for Restarts {
        fn summarize(&self) -> String {
            format!("{} pods restarted.", self.pods.len())
        }

        fn build_sections(&self) -> Vec<Section<'_>> {
            vec![Section::table("Pods", ["Name"], self.pods.iter().map(|pod| row![*pod]))]
        }
    }

    fn read(input: &mut Input<'_>) -> io::Result<Option<Content>> {
        let mut restarts = Restarts::default();
        input.read_lines(|line| {
            let pod = line.content().strip_prefix("Restarted ").ok_or("without a restart")?;
            restarts.pods.push(pod.to_owned());
            Ok(())
        })?;
        Ok(Some(Content::new(restarts)))
    }

    #[test]
    fn a_reader_needs_no_file_kind_or_report_variant() {
        let reader = Reader::new("restarts", "Restarts", |_| false, read);
        let mut text = "Restarted a\nOther\nRestarted b\n".as_bytes();
        let analysis = analyze_as(Some(reader), &mut text, &Options::default()).unwrap();
        assert!(analysis.is_recognized());
        assert_eq!(analysis.build_sections()[0].title, "Pods");
        let json = serde_json::to_value(&analysis).unwrap();
        assert_eq!(json["kind"], "restarts");
        assert_eq!(json["summary"], "2 pods restarted.");
        assert_eq!(json["pods"], serde_json::json!(["a", "b"]));
        assert_eq!(json["input"]["lines_skipped"], 1);
    }
}
