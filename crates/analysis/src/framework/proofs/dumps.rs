//! The proof of a claim that cites dumps: the cards of the Thread dumps page, or its largest stacks.

use super::{TitledTable, Wording, build_proof_table};
use crate::framework::registry::Context;
use evidence::display::{format_count, format_grouped};
use file_readers::files::dumps::Dump;
use file_readers::files::readers::list_dumps;
use file_readers::files::report::FileAnalysis;
use ledger::claim::Claim;
use ledger::id::EvidenceId;
use ledger::rules::evidence_title::title_evidence;
use service_types::thread_dumps::{
    Activity, DumpCard, LockSummary, MarkedStack, StackRow, name_frame,
};
use std::cmp::Reverse;
use std::collections::VecDeque;
use std::sync::Arc;
use views::proof::{CodeLine, CodeLineKind, Proof, ProofContent, TableRow};

/// The usual series has three dumps. Of a longer one, the worst are shown.
const MAX_DUMPS: usize = 4;
/// The callers that are shown beneath the frame that matters most. They say what the thread was doing.
const MAX_CALLERS: usize = 7;
const LOCKS_TITLE: &str = "The lock that most threads wait for";

struct CitedFile {
    id: EvidenceId,
    title: String,
    analysis: Arc<FileAnalysis>,
}

struct CitedDump<'a> {
    file: EvidenceId,
    label: String,
    dump: Box<dyn Dump + 'a>,
}

/// Covers all dumps that the claim cites, of which `first` is one.
pub(super) async fn prove_with_dumps(
    context: &dyn Context,
    claim: &Claim,
    first: EvidenceId,
) -> Option<Proof> {
    let state = context.evidence().state();
    let mut ids: Vec<EvidenceId> = claim.evidence.iter().map(|cited| cited.id).collect();
    ids.push(first);
    ids.sort_unstable();
    ids.dedup();
    let mut files = Vec::new();
    for id in ids {
        if let Ok(analysis) = context.analyze_file(id).await {
            let title = title_evidence(state, state.evidence.get(&id)?);
            files.push(CitedFile { id, title, analysis });
        }
    }
    let wording = Wording::of(state, claim);
    // A dump that an author placed for its own sake has no words that would choose a part of it.
    let needs_stacks = claim.text.is_empty()
        && claim.presentation.as_ref().is_some_and(|presentation| presentation.figure.is_some());
    let prove = move || {
        let stacks = files.iter().filter(|_| needs_stacks).flat_map(quote_stacks);
        Proof::join(choose_proof(&files, &wording).into_iter().chain(stacks))
    };
    context.evidence().compute(prove).await.ok()?
}

/// The stacks on both sides of the worst lock in the file's worst dump, or else its first stack.
fn quote_stacks(file: &CitedFile) -> Vec<Proof> {
    let dumps = label_dumps(file);
    let worst = dumps.iter().min_by_key(|cited| Reverse(cited.dump.severity()));
    let Some(details) = worst.map(|cited| cited.dump.build_details(file.id)) else {
        return Vec::new();
    };
    let introduce = |stack: Option<MarkedStack>, words: &str| {
        stack.map(|stack| MarkedStack { caption: format!("{words} {}", stack.caption), ..stack })
    };
    let mut stacks: Vec<_> = introduce(details.waiters, "Stack of").into_iter().collect();
    stacks.extend(introduce(details.holder, "Stack of the lock's holder,"));
    if stacks.is_empty() {
        stacks.extend(details.stacks.into_iter().take(1).map(|stack| MarkedStack {
            caption: format!("Stack of {}", format_count(stack.count, "thread")),
            line: stack.line,
            marked: stack.frames.iter().position(|frame| name_frame(frame) == stack.title),
            frames: stack.frames,
        }));
    }
    stacks.into_iter().map(|stack| quote_stack(file.id, stack)).collect()
}

fn quote_stack(file: EvidenceId, stack: MarkedStack) -> Proof {
    let MarkedStack { caption, frames, marked, .. } = stack;
    let shown = marked.unwrap_or(0) + 1 + MAX_CALLERS;
    let detail = if shown < frames.len() {
        format!("Innermost {shown} of {} frames", frames.len())
    } else {
        String::new()
    };
    let lines = frames.into_iter().take(shown).enumerate().map(|(position, frame)| {
        CodeLine::new(None, CodeLineKind::Unchanged, frame, Some(position) == marked)
    });
    Proof::new(file, caption, detail, ProofContent::Code(lines.collect()))
}

fn choose_proof(files: &[CitedFile], wording: &Wording) -> Option<Proof> {
    let dumps: Vec<CitedDump<'_>> = files.iter().flat_map(label_dumps).collect();
    let mut ranked: Vec<usize> = (0..dumps.len()).collect();
    ranked.sort_by_key(|index| Reverse(dumps.get(*index).map(|cited| cited.dump.severity())));
    let worst = dumps.get(*ranked.first()?)?;
    ranked.truncate(MAX_DUMPS);
    ranked.sort_unstable();
    let shown: Vec<&CitedDump<'_>> = ranked.iter().filter_map(|index| dumps.get(*index)).collect();

    // The page leads with a deadlock, and then with the locks.
    let tables = [tabulate_deadlocks(worst), tabulate_locks(&shown), tabulate_stacks(worst)];
    let mut tables: Vec<TitledTable> = tables.into_iter().flatten().collect();
    if tables.is_empty() {
        return None;
    }
    let chosen = TitledTable::find_best(&tables, wording).unwrap_or(0);
    let TitledTable { title, table } = tables.swap_remove(chosen);
    if title == LOCKS_TITLE {
        let detail = if shown.len() < dumps.len() {
            format!("The {} worst of {} thread dumps", shown.len(), dumps.len())
        } else if dumps.len() == 1 {
            worst.label.clone()
        } else {
            format_count(dumps.len(), "thread dump")
        };
        return Some(Proof::new(shown.first()?.file, title, detail, ProofContent::Table(table)));
    }
    let content = ProofContent::Table(wording.crop(table)?);
    Some(Proof::new(worst.file, title, worst.label.clone(), content))
}

fn label_dumps(file: &CitedFile) -> Vec<CitedDump<'_>> {
    let dumps = list_dumps(&file.analysis);
    let is_alone = dumps.len() == 1;
    let mut labelled = Vec::new();
    for (index, dump) in dumps.into_iter().enumerate() {
        let title = &file.title;
        let label = if is_alone { title.clone() } else { format!("{title}, dump {}", index + 1) };
        labelled.push(CitedDump { file: file.id, label, dump });
    }
    labelled
}

/// `None` unless a dump has a contended lock. Go names no locks, so its stacks are shown instead.
fn tabulate_locks(dumps: &[&CitedDump<'_>]) -> Option<TitledTable> {
    let labels = shorten_labels(dumps.iter().map(|cited| cited.label.as_str()).collect());
    let rows = dumps.iter().zip(labels).map(|(cited, label)| describe_lock(cited, label));
    let rows: Vec<TableRow> = rows.collect();
    if !rows.iter().any(|row| row.is_cited) {
        return None;
    }
    let table = build_proof_table(&["Dump", "Waiting", "Waiting in", "Holder is in"], rows);
    Some(TitledTable { title: LOCKS_TITLE.to_owned(), table })
}

/// Drops the words that all labels start or end with: `Dump 2 of web` becomes `2`. A single label
/// becomes empty, since the caption has it.
fn shorten_labels(labels: Vec<&str>) -> Vec<String> {
    let mut words: Vec<VecDeque<&str>> =
        labels.into_iter().map(|label| label.split(' ').collect()).collect();
    let is_shared = |mut ends: Vec<Option<&&str>>| {
        ends.dedup();
        matches!(ends.as_slice(), [Some(_)])
    };
    while is_shared(words.iter().map(VecDeque::front).collect()) {
        for label in &mut words {
            label.pop_front();
        }
    }
    while is_shared(words.iter().map(VecDeque::back).collect()) {
        for label in &mut words {
            label.pop_back();
        }
    }
    words.into_iter().map(|label| Vec::from(label).join(" ")).collect()
}

fn describe_lock(CitedDump { file, dump, .. }: &CitedDump<'_>, label: String) -> TableRow {
    let DumpCard { lock, shows_locks, .. } = dump.build_card(*file);
    let Some(lock) = lock.filter(|lock| !lock.id.is_empty()) else {
        let waiting = if shows_locks { "None" } else { "Unknown" };
        let cells = vec![label, waiting.to_owned(), String::new(), String::new()];
        return TableRow::new(cells, false);
    };
    let waiting_in = dump.build_details(*file).waiters.as_ref().and_then(find_marked_frame);
    let cells = vec![
        label,
        count_waiters(&lock),
        waiting_in.unwrap_or_default(),
        lock.holder_frame.unwrap_or_default(),
    ];
    TableRow::new(cells, true)
}

fn count_waiters(lock: &LockSummary) -> String {
    let LockSummary { pool, pool_size, pool_waiters, other_waiters, .. } = lock;
    match (pool_size, other_waiters) {
        (..=1, _) => format_count(pool_waiters + other_waiters, "thread"),
        (_, 0) => format!("{pool_waiters} of {pool_size} {pool}"),
        _ => format!("{pool_waiters} of {pool_size} {pool}, and {other_waiters} more"),
    }
}

fn find_marked_frame(stack: &MarkedStack) -> Option<String> {
    Some(name_frame(stack.frames.get(stack.marked?)?).to_owned())
}

fn tabulate_deadlocks(cited: &CitedDump<'_>) -> Option<TitledTable> {
    let to_row = |threads: Vec<String>| {
        let size = format!("Deadlock of {}", format_count(threads.len(), "thread"));
        TableRow::new(vec![size, threads.join(", ")], false)
    };
    let deadlocks = cited.dump.build_card(cited.file).deadlocks;
    title_rows("Deadlocks", &["Size", "Threads"], deadlocks.into_iter().map(to_row).collect())
}

fn tabulate_stacks(cited: &CitedDump<'_>) -> Option<TitledTable> {
    let to_row = |stack: StackRow| {
        let state = match stack.activity {
            Activity::Waiting => "Waiting",
            Activity::Running => "Running",
            Activity::Idle => "Idle",
            Activity::Unknown => "Unknown",
        };
        let example = stack.names.into_iter().next().unwrap_or_default();
        let count = format_grouped(stack.count as u64);
        TableRow::new(vec![stack.title, state.to_owned(), count, example], false)
    };
    let rows = cited.dump.build_details(cited.file).stacks.into_iter().map(to_row).collect();
    title_rows("Threads with the same stack", &["In", "State", "Threads", "Example"], rows)
}

/// `None` without rows.
fn title_rows(title: &str, columns: &[&str], rows: Vec<TableRow>) -> Option<TitledTable> {
    if rows.is_empty() {
        return None;
    }
    Some(TitledTable { title: title.to_owned(), table: build_proof_table(columns, rows) })
}
