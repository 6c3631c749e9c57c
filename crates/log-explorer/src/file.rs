//! Carries out the explorer's tasks on a log file, in one pass and in bounded memory.
//!
//! Each entry is tested against the window and the search, and then handed to the task's [`Collector`],
//! which keeps only what its result needs. For example, the one for top values keeps a count for each
//! value, and no entries.

mod context;
mod entries;
mod groups;
mod kql;
mod listing;
mod mining;
mod reply;
mod sampling;

use super::filter::passes;
use super::values::WildcardValues;
use analysis::framework::baseline::choose_windows;
use evidence::time::{Micros, Window};
use file_readers::files::viewer::FileLayout;
use file_readers::input::{Input, Options};
use file_readers::logs::patterns::PatternFields;
use file_readers::logs::record::{Entry, visit_in_parallel};
use kql::Matcher;
use ledger::id::EvidenceId;
use service_types::explore::{
    Baseline, Content, Exploration, Language, LogLine, LogSearch, Selection, Status, Task,
};
use std::io::{self, Read};

const NO_BASELINE: &str = "the baseline is outside the file";

/// A task on the entries of a file.
#[derive(Clone, Debug)]
pub struct FileRequest {
    pub evidence: EvidenceId,
    pub search: LogSearch,
    pub task: Task,
    /// From [`find_span`](file_readers::files::viewer::find_span).
    pub span: Window,
    /// `None` selects the whole file, including entries without a time.
    pub window: Option<Window>,
    pub onset: Option<Micros>,
    /// The entry that the task refers to, from
    /// [`find_entry`](file_readers::files::viewer::FileLayout::find_entry).
    pub anchor: Option<LogLine>,
}

/// Builds the result of one task.
trait Collector {
    /// Receives the selected entries in the order of the file.
    fn add(&mut self, line: LogLine);

    /// Receives the matching entries of the baseline, if the task has one.
    fn add_to_baseline(&mut self, _line: &LogLine) {}

    fn finish(self: Box<Self>, notices: &mut Vec<String>) -> Result<Content, String>;
}

/// A request that has been checked.
pub struct FileExplorer {
    /// Without its content so far.
    result: Exploration,
    matcher: Matcher,
    /// Unset for the tasks that ignore the search: context and completion.
    has_search: bool,
    /// `None` selects all entries, including those without a time.
    window: Option<Window>,
    baseline: Option<Window>,
    collector: Box<dyn Collector + Send>,
}

impl FileExplorer {
    /// # Errors
    /// Why the task cannot be carried out.
    pub fn new(request: FileRequest) -> Result<Self, String> {
        let (window, baseline) = request.choose_windows();
        let FileRequest { evidence, search, mut task, span, anchor, .. } = request;
        if search.language != Language::Kql && !search.text.trim().is_empty() {
            return Err("a file can be searched only with KQL".to_owned());
        }
        let matcher = Matcher::parse(&search.text, span.end)
            .map_err(|cause| format!("the KQL cannot be read: {cause}"))?;
        let shown = window.unwrap_or(span);
        let mut notices: Vec<_> = search.find_hint().into_iter().collect();
        if let Some(requested) = find_baseline(&mut task) {
            if baseline.is_none() && *requested != Baseline::Omitted {
                notices.push(format!(
                    "Nothing is compared, because {NO_BASELINE}. Start the window later."
                ));
            }
            *requested = baseline.map_or(Baseline::Omitted, Baseline::Window);
        }
        let is_context = matches!(task, Task::Surrounding { .. } | Task::Trace { .. });
        Ok(Self {
            matcher,
            has_search: !is_context && !matches!(task, Task::Complete { .. }),
            window: if is_context { None } else { window },
            baseline,
            collector: create_collector(&task, &search, shown, baseline, anchor)?,
            result: Exploration {
                evidence,
                search,
                window: shown,
                task,
                status: Status::Complete,
                notices,
                supporting: Vec::new(),
                content: Content::Nothing,
            },
        })
    }

    /// # Errors
    /// Fails only if `source` does.
    pub fn read(self, source: &mut dyn Read, options: &Options) -> io::Result<Exploration> {
        self.read_input(Input::open(source, options)?, &|| false)
    }

    /// Like [`read`](Self::read), for a file whose layout is known. Asks `is_cancelled` before it matches
    /// an entry.
    ///
    /// # Errors
    /// Fails if `source` does, or if it was cancelled.
    pub fn read_with_layout(
        self,
        layout: &FileLayout,
        source: &mut dyn Read,
        options: &Options,
        is_cancelled: &dyn Fn() -> bool,
    ) -> io::Result<Exploration> {
        self.read_input(layout.open(source, options)?, is_cancelled)
    }

    fn read_input(
        mut self,
        input: Input<'_>,
        is_cancelled: &dyn Fn() -> bool,
    ) -> io::Result<Exploration> {
        let evidence = self.result.evidence;
        let only = self.choose_fields();
        let is_done = |_: u32| is_cancelled();
        let warnings = if let Some(mut fields) = only.clone() {
            // Without a search, no entry takes long, so it is enough to stop the reading.
            let mut mine = |entry: &mut Entry| self.add(fields.read(entry, evidence));
            visit_in_parallel(&mut mine, |visit| {
                entries::read_entries(input, only, &is_done, visit)
            })?
        } else {
            entries::read_entries(input, None, &is_done, &mut |mut entry| {
                if !is_cancelled() {
                    self.add(entry.read(evidence));
                }
            })?
        };
        if is_cancelled() {
            return Err(io::Error::other("the search was cancelled"));
        }
        Ok(self.finish(warnings))
    }

    fn finish(self, warnings: Vec<String>) -> Exploration {
        let Self { mut result, collector, .. } = self;
        result.notices.extend(warnings);
        match collector.finish(&mut result.notices) {
            Ok(content) => result.content = content,
            Err(reason) => result.status = Status::Failed(reason),
        }
        result
    }

    /// Patterns need few fields, but a search may name any. `None` stands for all.
    fn choose_fields(&self) -> Option<PatternFields> {
        let search = &self.result.search;
        let is_unfiltered = search.text.trim().is_empty() && search.filters.is_empty();
        if is_unfiltered && matches!(self.result.task, Task::Patterns { .. }) {
            Some(PatternFields::default())
        } else {
            None
        }
    }

    fn add(&mut self, line: LogLine) {
        let is_within =
            |window: Window| line.at.is_some_and(|at| (window.start..window.end).contains(&at));
        let is_current = self.window.is_none_or(is_within);
        let is_baseline = self.baseline.is_some_and(is_within);
        let is_match = || {
            let filters = &self.result.search.filters;
            filters.iter().all(|filter| passes(&line, filter)) && self.matcher.matches(&line)
        };
        if !(is_current || is_baseline) || (self.has_search && !is_match()) {
            return;
        }
        if is_baseline {
            self.collector.add_to_baseline(&line);
        }
        if is_current {
            self.collector.add(line);
        }
    }
}

impl FileRequest {
    /// The window and its baseline, without the time outside the file, which would distort rates.
    fn choose_windows(&self) -> (Option<Window>, Option<Window>) {
        let window = self.window.map(|window| self.clamp(window).unwrap_or(window));
        let Some(requested) = find_baseline(&mut self.task.clone()).copied() else {
            return (window, None);
        };
        // If the file has nothing before the onset, the baseline is chosen as if there were no onset.
        for onset in [self.onset, None] {
            let (current, baseline) = choose_windows(window.unwrap_or(self.span), onset, requested);
            if let Some(baseline) = baseline.and_then(|baseline| self.clamp(baseline)) {
                return (Some(current), Some(baseline));
            }
        }
        (window, None)
    }

    /// The part of a window that the file covers, if any.
    fn clamp(&self, window: Window) -> Option<Window> {
        let start = window.start.max(self.span.start);
        let end = window.end.min(self.span.end);
        if start < end { Some(Window { start, end }) } else { None }
    }
}

fn find_baseline(task: &mut Task) -> Option<&mut Baseline> {
    match task {
        Task::Patterns { baseline } | Task::Fields { selection: Selection::Window(baseline) } => {
            Some(baseline)
        }
        _ => None,
    }
}

fn create_collector(
    task: &Task,
    search: &LogSearch,
    window: Window,
    baseline: Option<Window>,
    anchor: Option<LogLine>,
) -> Result<Box<dyn Collector + Send>, String> {
    let anchor = anchor.ok_or("there is no such line");
    Ok(match task {
        Task::Lines => Box::new(listing::Listing::new(&search.sort, 0, Some(window))?),
        Task::More { offset } => Box::new(listing::Listing::new(&search.sort, *offset, None)?),
        Task::Surrounding { .. } => Box::new(context::Context::surround(&anchor?)),
        Task::Trace { .. } => Box::new(context::Context::trace(&anchor?)?),
        Task::Indices => return Err("a file has no indices".to_owned()),
        Task::TopValues { .. }
        | Task::Complete { .. }
        | Task::Count { .. }
        | Task::Percentiles { .. } => Box::new(groups::Groups::new(task, window)?),
        Task::Patterns { .. } => Box::new(mining::Mining::new(window, baseline)),
        Task::PatternValues { template, wildcard, filters } => {
            let values = WildcardValues::new(template, *wildcard)?;
            Box::new(mining::PatternValues { values, filters: filters.clone() })
        }
        Task::Fields { selection: Selection::Window(_) } if baseline.is_none() => {
            return Err(NO_BASELINE.to_owned());
        }
        Task::Fields { selection } => Box::new(sampling::Samples::new(selection, window, baseline)),
    })
}
