//! Groups an incident's thread dumps into series, and compares the dumps of one.

use super::StoredFile;
use analysis::framework::selection::captured_at;
use evidence::time::Micros;
use file_readers::FileAnalysis;
use file_readers::files::dumps::{Changes, Dump};
use ledger::id::EvidenceId;
use ledger::model::state::{Evidence, State};
use service_types::analyses::Draft;
use service_types::thread_dumps::{DumpCard, DumpComparison, DumpDetails, FramePrediction};
use std::sync::Arc;

const MAX_SERIES_LENGTH: usize = 12;

struct StoredDump<'a> {
    key: String,
    record: &'a Evidence,
    reader: &'static str,
    dump: Box<dyn Dump + 'a>,
    title: &'a str,
    taken_at: Option<Micros>,
}

impl StoredDump<'_> {
    fn estimate_time(&self) -> Micros {
        self.taken_at.unwrap_or(self.record.recorded.at)
    }

    fn identify_series(&self) -> (&str, (Option<u32>, Option<&str>)) {
        (self.reader, self.dump.identify_process())
    }

    fn is_followed_by(&self, next: &Self) -> bool {
        self.identify_series() == next.identify_series()
            && next.estimate_time() <= self.estimate_time().plus_secs(self.dump.max_gap_secs())
    }

    fn label_series(&self) -> (String, String) {
        let origin = self.dump.name_process().unwrap_or_else(|| self.title.to_owned());
        (self.key.clone(), format!("{origin}, {}", self.estimate_time().short()))
    }

    fn to_card(&self) -> DumpCard {
        let (key, title) = (self.key.clone(), self.title.to_owned());
        DumpCard { key, title, taken_at: self.taken_at, ..self.dump.build_card(self.record.id) }
    }

    fn to_details(&self, state: &State) -> DumpDetails {
        let (key, prediction) = (self.key.clone(), self.match_prediction(state));
        DumpDetails { key, prediction, ..self.dump.build_details(self.record.id) }
    }

    /// Uses the latest prediction that names frames and precedes the dump.
    fn match_prediction(&self, state: &State) -> Option<FramePrediction> {
        let mut earlier = state.predictions.values().rev().filter(|it| {
            it.sealed.seq < self.record.recorded.seq
                && it.sealed.at.secs() <= self.estimate_time().secs()
        });
        earlier.find_map(|it| {
            let (matched, missing) = self.dump.match_frames(&it.text);
            (matched.len() + missing.len() > 0).then_some(FramePrediction {
                id: it.id,
                at: it.sealed.at,
                matched,
                missing,
            })
        })
    }
}

pub(super) fn compare(
    state: &State,
    files: &[(EvidenceId, Arc<FileAnalysis>)],
    selected: &str,
) -> Option<DumpComparison> {
    let mut dumps: Vec<_> = files
        .iter()
        .filter_map(|(id, analysis)| list_dumps(state, *id, analysis))
        .flatten()
        .collect();
    let anchor = dumps.iter().find(|it| it.key == selected).or(dumps.last())?.key.clone();
    dumps.sort_by(|a, b| {
        (a.identify_series(), a.estimate_time()).cmp(&(b.identify_series(), b.estimate_time()))
    });
    let runs = dumps.chunk_by(StoredDump::is_followed_by);
    let all: Vec<_> = runs.flat_map(|run| run.chunks(MAX_SERIES_LENGTH)).collect();
    let members = all.iter().find(|members| members.iter().any(|it| it.key == anchor))?;
    let shown = members.iter().rev().max_by_key(|it| (it.key == selected, it.dump.severity()))?;
    let series: Vec<&dyn Dump> = members.iter().map(|it| it.dump.as_ref()).collect();
    let Changes { pools, unchanged, finding, remark, .. } = shown.dump.compare(&series);
    let caption = [Some(describe_spacing(members)), remark.map(str::to_owned)];
    Some(DumpComparison {
        series: all.iter().filter_map(|members| Some(members.first()?.label_series())).collect(),
        caption: caption.into_iter().flatten().collect::<Vec<_>>().join(" \u{b7} "),
        dumps: members.iter().map(StoredDump::to_card).collect(),
        details: shown.to_details(state),
        pool_changes: pools,
        unchanged,
        finding,
        stream: shown.record.stream.clone(),
    })
}

/// The findings that the page offers for the first dumps of `files`, whichever of them is selected.
pub fn list_dump_drafts(state: &State, files: &[(EvidenceId, Arc<FileAnalysis>)]) -> Vec<Draft> {
    let dumps =
        files.iter().filter_map(|(id, analysis)| list_dumps(state, *id, analysis)).flatten();
    let draft = |dump: StoredDump<'_>| {
        Some(Draft::new(compare(state, files, &dump.key)?.finding, dump.record.id, None))
    };
    dumps.take(2 * MAX_SERIES_LENGTH).filter_map(draft).collect()
}

fn list_dumps<'a>(
    state: &'a State,
    id: EvidenceId,
    analysis: &'a FileAnalysis,
) -> Option<Vec<StoredDump<'a>>> {
    let dumps = file_readers::files::readers::list_dumps(analysis);
    let StoredFile { record, title, name, .. } = StoredFile::find(state, id).ok()?;
    let (stated, first) = (captured_at(state, record), dumps.first()?.taken_at());
    let dumps = (1..).zip(dumps).map(|(number, dump)| {
        // A stated time is that of the first dump, and the others keep their distance from it.
        let delay = dump.taken_at().zip(first).map_or(0, |(own, first)| own.secs() - first.secs());
        StoredDump {
            key: if number == 1 { id.to_string() } else { format!("{id}.{number}") },
            record,
            reader: analysis.reader.name,
            title: if name.is_empty() { title } else { name },
            taken_at: stated.map(|at| at.plus_secs(delay)).or(dump.taken_at()),
            dump,
        }
    });
    Some(dumps.collect())
}

fn describe_spacing(dumps: &[StoredDump<'_>]) -> String {
    let [first, .., last] = dumps else { return "1 dump".to_owned() };
    let span = first
        .taken_at
        .zip(last.taken_at)
        .map(|(first, last)| format!(" in {} s", last.secs() - first.secs()));
    format!("{} dumps{}", dumps.len(), span.unwrap_or_default())
}
