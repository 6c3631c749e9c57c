//! What the tabs of a result share.

use super::search::{Search, Tab, to_query};
use super::task::{Outcome, Subject, follow};
use super::view::lists_lines;
use crate::api::explore::read_exploration;
use crate::live::Live;
use crate::ui::item::context::{ShownResult, can_write};
use crate::ui::reactive::effect;
use crate::ui::stream_context::StreamContext;
use evidence::time::Micros;
use ledger::id::{EvidenceId, Slug};
use ledger::model::state::{Progress, State};
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use service_types::explore::{Content, Exploration, Filter, LinesView, LogQuery, Status, Task};
use std::mem::discriminant;
use views::evidence::EvidencePage;

/// The result that was loaded with the page, so the server can render it. Provided as context.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct PreloadedLines(Option<Exploration>);

impl PreloadedLines {
    pub(crate) async fn load(
        slug: &Slug,
        record: Option<&EvidencePage>,
        at: Option<Micros>,
    ) -> Self {
        let Some(record) = record.filter(|record| lists_lines(record)) else { return Self(None) };
        Self(read_exploration(slug.clone(), record.id, String::new(), String::new(), at).await.ok())
    }
}

#[derive(Clone, Copy)]
pub(super) struct LogContext {
    /// The search's result, or the uploaded log.
    pub(super) evidence: EvidenceId,
    pub(super) subject: Memo<Subject>,
    pub(super) result: Memo<Outcome>,
    /// The lines of the last result that had any.
    pub(super) lines: Memo<Option<LinesView>>,
    /// Whether the viewer may start searches and tasks. Anyone may search an uploaded log.
    pub(super) can_query: Memo<bool>,
    /// Appends a citation such as `E-28:4` to the finding being written.
    pub(super) cite: Signal<Option<Callback<String>>>,
    pub(super) search: Search,
    /// Changes when a later request of the stream starts or ends.
    activity: Memo<Option<Activity>>,
    /// Whether the result is limited to the incident's scope. `None` until the incident has loaded.
    is_scoped: Memo<Option<bool>>,
}

/// The runs of a result's stream, from that result on.
#[derive(Default, PartialEq)]
struct Activity {
    runs: usize,
    pending: usize,
}

impl LogContext {
    /// Loads the result, and keeps it up to date.
    pub(super) fn new(
        evidence: EvidenceId,
        search: Search,
        cite: Signal<Option<Callback<String>>>,
    ) -> Self {
        let live = use_context::<Live>().unwrap_or_default();
        let stream = expect_context::<StreamContext>();
        let slug = expect_context::<Slug>();
        let subject = Memo::new(move |_| Subject {
            slug: slug.clone(),
            evidence,
            file_query: search.file_query.map(|query| query.get()),
            at: live.past.at.get(),
        });
        let activity = Memo::new(move |_| {
            live.with_displayed(|incident| measure_activity(&incident?.state, evidence))
        });
        let is_scoped = Memo::new(move |_| {
            live.with_displayed(|incident| {
                Some(incident?.state.find_run(evidence)?.query.ask.is_scoped_exploration())
            })
        });
        let preloaded = use_context::<PreloadedLines>().and_then(|preloaded| preloaded.0);
        let preloaded = preloaded.filter(|result| result.evidence == evidence);
        let loaded =
            RwSignal::new(preloaded.map_or(Outcome::Loading, |result| Outcome::from(Ok(result))));
        let request = move || {
            if search.is_file() {
                return Some(subject.get().run(&Task::Lines));
            }
            // Any later request may be a part or a page of this result, so it is read again.
            activity.with(|_| ());
            Some(subject.get().read(evidence))
        };
        follow(loaded, Box::new(request));
        let result = Memo::new(move |_| loaded.get());
        // A failed reload keeps the lines on screen.
        let lines = Memo::new(move |previous: Option<&Option<LinesView>>| {
            match result.read().ready().map(|result| &result.content) {
                Some(Content::Lines(lines)) => Some(lines.clone()),
                _ => previous.cloned().flatten(),
            }
        });
        let can_query = Memo::new(move |_| search.is_file() || (can_write() && stream.can_query()));
        Self { evidence, subject, result, lines, can_query, cite, search, activity, is_scoped }
    }

    /// Makes a finding cite `outcome` for as long as the calling tab is open.
    pub(super) fn show(self, outcome: Memo<Outcome>) {
        let Some(ShownResult(shown)) = use_context::<ShownResult>() else { return };
        let search = self.evidence;
        effect(move |_| {
            let outcome = outcome.get();
            let result = outcome.ready().filter(|result| result.status == Status::Complete);
            shown.try_set(result.map(|result| (search, result.evidence)));
        });
        on_cleanup(move || {
            shown.try_set(None);
        });
    }

    /// Carries out the task whenever it changes. A viewer who cannot query gets the result that
    /// someone else has recorded, if any.
    pub(super) fn load(self, task: impl Into<Signal<Option<Task>>>) -> Memo<Outcome> {
        let task = task.into();
        let outcome = RwSignal::new(Outcome::Loading);
        // A memo, so that setting the same task again does not repeat it.
        let task = Memo::new(move |_| task.get());
        let request = move || {
            let task = task.get();
            if let Some(task) = &task
                && self.can_query.get()
            {
                outcome.set(Outcome::Loading);
                return Some(self.subject.get().run(task));
            }
            // Someone else may run the task later.
            self.activity.with(|_| ());
            let recorded = task.and_then(|task| self.find_recorded(&task));
            if recorded.is_none() {
                outcome.set(Outcome::NotRun);
            }
            Some(self.subject.get().read(recorded?))
        };
        follow(outcome, Box::new(request));
        Memo::new(move |_| outcome.get())
    }

    /// The latest result of the task. For a comparison, one with other settings stands in if need be.
    fn find_recorded(self, task: &Task) -> Option<EvidenceId> {
        let outcome = self.result.read();
        let recorded = &outcome.ready()?.supporting;
        let mut found = recorded.iter().rfind(|(other, _)| other == task);
        if found.is_none() && matches!(task, Task::Patterns { .. } | Task::Fields { .. }) {
            found = recorded.iter().rfind(|(other, _)| discriminant(other) == discriminant(task));
        }
        found.map(|(_, id)| *id)
    }

    /// Starts a new search: this one after `change`.
    pub(super) fn refine(self, change: &dyn Fn(&mut LogQuery)) {
        let recorded = || {
            let result = self.result.get_untracked();
            result.ready().map(|result| to_query(result.search.clone(), result.window))
        };
        let query = self.search.file_query.map(|query| query.get_untracked()).or_else(recorded);
        if let Some(mut query) = query {
            change(&mut query);
            if let Some(is_scoped) = self.is_scoped.get_untracked() {
                self.search.is_scoped.set(is_scoped);
            }
            self.search.refine(query);
        }
    }

    /// Lists the lines of this search that also pass `filters`.
    pub(super) fn show_lines(self, filters: &[Filter]) {
        self.refine(&|query| super::filters::add_filters(&mut query.search.filters, filters));
        self.search.tab.try_set(Tab::Lines);
    }
}

fn measure_activity(state: &State, result: EvidenceId) -> Option<Activity> {
    let stream = &state.evidence.get(&result)?.stream;
    let mut activity = Activity::default();
    for record in state.evidence.values().rev().take_while(|record| record.id >= result) {
        if record.stream == *stream
            && let Some(run) = state.find_run(record.id)
        {
            activity.runs += 1;
            activity.pending += usize::from(run.progress == Progress::Pending);
        }
    }
    Some(activity)
}
