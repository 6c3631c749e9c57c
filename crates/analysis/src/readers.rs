//! Detects the kind of a file and runs its reader.

use crate::input::{Input, Sample};
use crate::{Analysis, FileKind, Report};
use crate::{election, entries, failure, gc_log, groups, log, request_log, thread_dump, topics};
use evidence::time::{Micros, Zone};
use std::io::{self, Read};

#[derive(Clone, Debug, Default)]
pub struct Options {
    /// `None` detects the kind.
    pub kind: Option<FileKind>,
    /// The file name or title, which identifies an empty file.
    pub name: String,
    /// A date without a year precedes this time.
    pub recorded_at: Micros,
    /// The zone of times that state none. The default is UTC.
    pub zone: Option<Zone>,
}

type Detect = fn(&Sample<'_>) -> bool;
/// Returns `None` if the file has nothing of its kind.
type Reader = fn(&mut Input<'_>) -> io::Result<Option<Report>>;

/// The first match wins, so specific formats come before general ones.
const READERS: &[(FileKind, Detect, Reader)] = &[
    (FileKind::ThreadDump, thread_dump::detect, thread_dump::read),
    (FileKind::Topics, topics::detect, topics::read),
    (FileKind::Groups, groups::detect, groups::read),
    (FileKind::LeaderElection, election::detect, election::read),
    (FileKind::RequestLog, request_log::detect, request_log::read),
    (FileKind::GcLog, gc_log::detect, gc_log::read),
    (FileKind::BrokerLog, log::detect_broker, log::read),
    (FileKind::Entries, entries::detect, entries::read),
    (FileKind::Log, log::detect, log::read),
];

/// Decodes a file, detects its kind unless `options` names one, and parses it.
///
/// # Errors
/// Fails only if `source` does. Problems with the content are part of the result.
pub fn analyze(mut source: impl Read, options: &Options) -> io::Result<Analysis> {
    analyze_input(Input::open(&mut source, options)?, options)
}

fn analyze_input(mut input: Input<'_>, options: &Options) -> io::Result<Analysis> {
    let mut kind = options.kind.unwrap_or_else(|| detect(&input.sample()));
    let failure = find_failure(kind, &input.sample());
    if failure.is_some() && matches!(kind, FileKind::Log | FileKind::BrokerLog) {
        kind = FileKind::Text;
    }
    // SIGQUIT writes a thread dump into the log, possibly far below the sample.
    if options.kind.is_none() && kind != FileKind::ThreadDump {
        input.pause_at(thread_dump::TITLE);
    }
    let mut report = read(kind, &mut input)?;
    if input.resume(thread_dump::OUTSIDE_DUMP)
        && let Some(dumps) = read(FileKind::ThreadDump, &mut input)?
    {
        (kind, report) = (FileKind::ThreadDump, Some(dumps));
    }
    let details = std::mem::take(&mut input.details);
    let (input, mut warnings) = input.finish();
    if let Some(cause) = failure {
        match report {
            None => {
                warnings.insert(0, "The command failed, so the file shows no result.".to_owned());
                let analysis = Analysis::new(FileKind::Text, Report::Text {}, input, warnings);
                return Ok(Analysis {
                    summary: format!("The command failed: {cause}"),
                    ..analysis
                });
            }
            Some(Report::Topics(_)) => {
                warnings.insert(
                    0,
                    format!("The command failed, so the result may be incomplete: {cause}"),
                );
            }
            Some(_) => {}
        }
    }
    if report.is_none() {
        if options.kind.is_some_and(|kind| kind != FileKind::Text) {
            warnings.insert(0, format!("The file could not be read as \"{}\".", kind.label()));
        }
        kind = if input.is_binary() { FileKind::Binary } else { FileKind::Text };
    }
    Ok(Analysis::new(kind, report.unwrap_or(Report::Text {}), input, warnings)
        .with_details(details))
}

/// A user who names the kind of a log or text overrides this.
fn find_failure(kind: FileKind, sample: &Sample<'_>) -> Option<String> {
    let is_general = matches!(kind, FileKind::Log | FileKind::BrokerLog | FileKind::Text);
    if is_general && sample.options.kind.is_some() { None } else { failure::find(sample) }
}

fn detect(sample: &Sample<'_>) -> FileKind {
    READERS.iter().find(|(_, detect, _)| detect(sample)).map_or(FileKind::Text, |reader| reader.0)
}

fn read(kind: FileKind, input: &mut Input<'_>) -> io::Result<Option<Report>> {
    match READERS.iter().find(|reader| reader.0 == kind) {
        Some((_, _, read)) => read(input),
        None => input.read_lines(|_| Ok(())).map(|()| None),
    }
}
